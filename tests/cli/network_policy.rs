//! The NetworkPolicy that `create`, `update` and `clone` choose. `tests/live/breaking` enforces it.

use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;

use crate::clone::original;
use crate::closed_by_default::assert_says;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::security::created_unprotected;

fn add_policy(world: &World, name: &str, spec: &Value) {
    let policy = json!({"metadata": {"name": name}, "spec": spec});
    world.api.store(|store| {
        store.put("networkpolicies", "default", policy);
    });
}

fn rules(world: &World, name: &str) -> Vec<Value> {
    let policy = world
        .api
        .object("networkpolicies", name)
        .unwrap_or_default();
    policy["spec"]["ingress"]
        .as_array()
        .cloned()
        .unwrap_or_default()
}

/// Returns the TCP ports that are not open to everyone.
fn closed_ports(world: &World) -> Vec<u64> {
    let rules = rules(world, "zk");
    let open = rules.iter().find(|it| it["from"].is_null()).unwrap();
    let ranges: Vec<_> = open["ports"]
        .as_array()
        .unwrap()
        .iter()
        .filter_map(|it| {
            let first = it["port"].as_u64()?;
            Some(first..=it["endPort"].as_u64().unwrap_or(first))
        })
        .collect();
    (1..=65535)
        .filter(|port| !ranges.iter().any(|it| it.contains(port)))
        .collect()
}

#[tokio::test(start_paused = true)]
async fn the_open_mode_closes_only_the_quorum_ports() {
    let world = World::default();
    add_policy(
        &world,
        "web",
        &json!({"podSelector": {"matchLabels": {"app": "web"}}}),
    );
    add_policy(
        &world,
        "egress",
        &json!({"podSelector": {}, "policyTypes": ["Egress"]}),
    );
    world
        .zk("create zk --metrics --network-policy=open")
        .await
        .succeeded();
    assert_eq!(closed_ports(&world), [2888, 3888]);
    // A network plugin that ignores `endPort` still admits clients, Prometheus and a mesh.
    for port in [2181, 7000, 15008] {
        assert!(
            rules(&world, "zk")[1]["ports"]
                .as_array()
                .unwrap()
                .iter()
                .any(|it| it["port"] == port)
        );
    }
}

#[tokio::test(start_paused = true)]
async fn in_an_isolated_namespace_it_admits_only_members() {
    let world = original().await;
    add_policy(&world, "deny", &json!({"podSelector": {}}));
    world.zk("clone zk new").await.succeeded();
    insta::assert_snapshot!(Value::from(rules(&world, "new")), @r#"[{"from":[{"podSelector":{"matchLabels":{"app.kubernetes.io/instance":"new","name":"zookeeper-pod"}}}],"ports":[{"port":2181,"protocol":"TCP"},{"port":2888,"protocol":"TCP"},{"port":3888,"protocol":"TCP"},{"port":15008,"protocol":"TCP"}]},{"from":[{"ipBlock":{"cidr":"169.254.7.127/32"}}],"ports":[{"port":2181,"protocol":"TCP"}]}]"#);
}

#[tokio::test(start_paused = true)]
async fn another_policy_that_opens_the_quorum_ports_is_named() {
    let world = created_unprotected("").await;
    add_policy(
        &world,
        "neighbours",
        &json!({"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}),
    );
    assert!(
        world
            .zk("check zk")
            .await
            .stdout
            .contains("kubectl describe networkpolicy neighbours")
    );
}

/// `create` and its preflight check give this reason, and the suggested flag creates no policy.
async fn assert_needs_opt_out(world: &World, reason: &str) {
    let refused = world.zk("create zk").await;
    assert_says(refused.failed(), reason);
    assert_says(&refused, "--network-policy=false");
    assert_eq!(world.api.applied_changes(), "");
    let checked = world.zk("check zk --pre --exit-code").await;
    assert_eq!(checked.exit, Exit::Unhealthy, "{checked}");
    assert_says(&checked, "--network-policy=false");
    let opted_out = world.zk("create zk --network-policy=false").await;
    opted_out.succeeded();
    assert!(rules(world, "zk").is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_missing_permission_does_not_leave_an_ensemble_open() {
    for verb in ["list", "get", "patch", "create"] {
        let permission = format!("{verb} networkpolicies.networking.k8s.io");
        let [default, requested] = [World::default(), World::default()];
        default.api.deny(&permission);
        assert_needs_opt_out(&default, &permission.replace(' ', " on ")).await;
        requested.api.deny(&permission);
        requested.zk("create zk --allow-from kafka").await.failed();
    }
}

#[tokio::test(start_paused = true)]
async fn an_outage_of_the_api_server_is_no_critical_preflight_result() {
    let (world, outage) = (
        World::default(),
        ApiFault::Status(503, "ServiceUnavailable"),
    );
    world
        .api
        .fault(Trigger::Always("list networkpolicies"), outage);
    let checked = world.zk("check zk --pre --exit-code").await;
    assert!(!checked.failed().stdout.contains("critical"), "{checked}");
}

#[tokio::test(start_paused = true)]
async fn only_disks_that_stay_remember_the_choice_of_no_policy() {
    let world = World::default();
    let line = "create zk --network-policy=false";
    world.zk(line).await.succeeded();
    world.zk("delete zk --yes").await.succeeded();
    world.api.deny("list networkpolicies.networking.k8s.io");
    let afresh = world.zk("create zk --discard-data --yes").await;
    assert_says(afresh.failed(), "networkpolicies");
    let set_deletion = |time: Value| {
        let set = |it: &mut Value| it["metadata"]["deletionTimestamp"] = time;
        let claim = "data-zk-server-1-0";
        world
            .api
            .store(|it| it.change("persistentvolumeclaims", claim, set));
    };
    set_deletion(json!("2027-01-01T00:00:00Z"));
    assert_says(world.zk("create zk").await.failed(), "networkpolicies");
    set_deletion(Value::Null);
    world.zk("create zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_unrelated_policy_of_the_same_name_is_left_alone() {
    let world = World::default();
    add_policy(&world, "zk", &json!({"podSelector": {}}));
    assert_needs_opt_out(&world, "does not belong to the ensemble").await;
    world.zk("update zk --network-policy=auto").await.failed();
    assert!(rules(&world, "zk").is_empty());
}

#[tokio::test(start_paused = true)]
async fn an_existing_ensemble_gets_one_only_on_request() {
    let world = created_unprotected("--network-policy=false").await;
    for command in [
        "create zk --network-policy=false",
        "create zk --replicas 3",
        "update zk --label a=b",
        "delete zk --yes",
        "create zk --replicas 3",
    ] {
        world.zk(command).await.succeeded();
        assert!(rules(&world, "zk").is_empty(), "{command}");
    }
    let update = "update zk --network-policy=auto";
    assert!(world.zk("check zk").await.stdout.contains(update));
    world.zk(update).await.succeeded();
    assert_eq!(closed_ports(&world), [2888, 3888]);
    assert!(!world.zk("check zk").await.stdout.contains(update));
}

#[tokio::test(start_paused = true)]
async fn allow_from() {
    let world = World::default();
    let sources = [
        "kafka",
        "a.io/b=c,d=e",
        "solr:app=solr",
        "*:zk=client",
        "10.0.0.0/8",
        "fd00::/8",
    ]
    .join(" --allow-from ");
    let create = format!("create zk --config observerMasterPort=2191 --allow-from {sources}");
    world.zk(&create).await.succeeded();
    assert!(
        world
            .zk(&create)
            .await
            .succeeded()
            .stderr
            .contains("ensemble/zk unchanged")
    );
    assert_eq!(closed_ports(&world), [2181, 2191, 2888, 3888, 15008]);
    let peers: Vec<String> = rules(&world, "zk")[1]["from"]
        .as_array()
        .unwrap()
        .iter()
        .map(Value::to_string)
        .collect();
    insta::assert_snapshot!(peers.join("\n"), @r#"
    {"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"kafka"}}}
    {"podSelector":{"matchLabels":{"a.io/b":"c","d":"e"}}}
    {"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"solr"}},"podSelector":{"matchLabels":{"app":"solr"}}}
    {"namespaceSelector":{},"podSelector":{"matchLabels":{"zk":"client"}}}
    {"ipBlock":{"cidr":"10.0.0.0/8"}}
    {"ipBlock":{"cidr":"fd00::/8"}}
    "#);
    assert_eq!(
        world
            .zk("update zk --network-policy=false")
            .await
            .exit
            .code(),
        2
    );
    world
        .zk("update zk --network-policy=false --unset allow-from")
        .await
        .succeeded();
    assert!(rules(&world, "zk").is_empty());
}

#[tokio::test(start_paused = true)]
async fn invalid_flags_change_nothing() {
    let world = World::default();
    for source in [
        "",
        "a,b",
        "ns:",
        ":a=b",
        "a=b,",
        "a=b,a=c",
        "a!=b",
        "10.0.0.1",
        "10.0.0.0/33",
        "ns --dry-run=client",
    ] {
        let refused = world.zk(&format!("create zk --allow-from={source}")).await;
        assert_eq!(refused.exit.code(), 2, "{source}: {refused}");
    }
    assert_eq!(world.api.changes(), "");
    let printed = world
        .zk("create zk --allow-from ns --dry-run=client --network-policy=open")
        .await;
    assert!(printed.succeeded().stdout.contains("kind: NetworkPolicy"));
}

#[tokio::test(start_paused = true)]
async fn choosing_the_mode_again_does_not_cut_off_all_clients() {
    let world = World::with_zk().await;
    add_policy(&world, "deny", &json!({"podSelector": {}}));
    let refused = world.zk("update zk --network-policy=auto").await;
    assert!(
        refused
            .failed()
            .stderr
            .contains("would cut off all clients"),
        "{refused}"
    );
    world
        .zk("update zk --network-policy=auto --allow-from kafka --force")
        .await
        .succeeded();
    let restricted = rules(&world, "zk");
    assert!(restricted.len() == 3 && restricted.iter().all(|it| it["from"].is_array()));
    // The restriction also stays with the retained disks.
    world.zk("delete zk --yes").await.succeeded();
    world.zk("create zk --memory 2Gi").await.succeeded();
    assert_eq!(rules(&world, "zk"), restricted);
}

#[tokio::test(start_paused = true)]
async fn no_mode_suits_a_policy_for_one_server() {
    let world = World::default();
    add_policy(
        &world,
        "one",
        &json!({"podSelector": {"matchLabels": {"server": "2"}}}),
    );
    assert_needs_opt_out(&world, "only some of the servers").await;
}

#[tokio::test(start_paused = true)]
async fn policies_that_cannot_be_read_are_mentioned() {
    let world = World::default();
    world.api.store(|store| store.groups = vec!["cilium.io"]);
    let created = world.zk("create zk").await;
    assert!(
        created
            .succeeded()
            .stderr
            .contains("policies of cilium.io were not read"),
        "{created}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_cidr_needs_a_prefix_and_no_host_bits() {
    let world = World::default();
    for (source, code, text) in [
        ("10.0.0.1", 2, "10.0.0.1/32"),
        ("fd00::1", 2, "fd00::1/128"),
        (
            "10.0.0.1/8",
            2,
            "10.0.0.0/8 for the network, or 10.0.0.1/32",
        ),
        ("fd00::1/64", 2, "fd00::/64 for the network"),
        ("10.0.0.0/0", 2, "use 0.0.0.0/0"),
        ("10.0.0.1/32", 0, "10.0.0.1/32"),
        ("0.0.0.0/0", 0, "0.0.0.0/0"),
        ("fd00::1/128", 0, "fd00::1/128"),
    ] {
        let outcome = world
            .zk(&format!(
                "create zk --allow-from {source} --network-policy --dry-run=client"
            ))
            .await;
        assert_eq!(outcome.exit.code(), code, "{outcome}");
        assert!(outcome.to_string().contains(text), "{outcome}");
    }
}

/// Whether a rule admits the source that has this text to a TCP port.
fn admits(world: &World, source: &str, port: u64) -> bool {
    let has_port = |it: &Value| match it["port"].as_u64() {
        Some(first) => (first..=it["endPort"].as_u64().unwrap_or(first)).contains(&port),
        None => it["port"] == "client" && port == 2181,
    };
    rules(world, "zk").iter().any(|rule| {
        (rule["from"].is_null() || rule["from"].to_string().contains(source))
            && rule["ports"].as_array().unwrap().iter().any(has_port)
    })
}

#[tokio::test(start_paused = true)]
async fn members_clients_and_probes_get_through_an_ambient_mesh() {
    let world = World::with_zk().await;
    let pod = || world.api.object("pods", "zk-server-1-0").unwrap();
    let before = pod();
    for (flags, admitted) in [
        ("open", [true, true]),
        ("true", [false, false]),
        ("isolated", [false, false]),
        ("isolated --allow-from kafka", [true, false]),
        ("open --allow-from kafka", [true, false]),
        ("true --allow-from kafka", [true, false]),
    ] {
        let update = format!("update zk --force --network-policy={flags}");
        world.zk(&update).await.succeeded();
        assert!(admits(&world, "zookeeper-pod", 15008), "{flags}");
        assert!(admits(&world, "169.254.7.127", 2181), "{flags}");
        let clients = ["kafka", "stranger"].map(|it| admits(&world, it, 15008));
        assert_eq!(clients, admitted, "{flags}");
    }
    assert_eq!(pod()["spec"], before["spec"]);
}

#[tokio::test(start_paused = true)]
async fn many_sidecar_ports_fit_into_the_entries_that_amazon_keeps() {
    let ports: Vec<Value> = (0..30)
        .map(|it| json!({"containerPort": 1000 + 2 * it}))
        .collect();
    let sidecar = json!({"name": "sidecar", "image": "sidecar:1", "ports": ports});
    let file = tempfile::NamedTempFile::new().unwrap();
    serde_json::to_writer(&file, &json!({"spec": {"containers": [sidecar]}})).unwrap();
    let world = World::default();
    let create = format!(
        "create zk --tls --metrics --network-policy=open --pod-template {}",
        file.path().display()
    );
    world.zk(&create).await.succeeded();
    let ports = |rule: &Value| rule["ports"].as_array().unwrap().clone();
    let rules = rules(&world, "zk");
    assert_eq!(rules.iter().flat_map(ports).count(), 24);
    assert_eq!(closed_ports(&world), [2888, 3888]);
    for port in [2181, 2182, 7000] {
        assert!(
            ports(&rules[1]).iter().any(|it| it["port"] == port),
            "{port}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_address_range_gets_a_warning_under_cilium() {
    let world = World::default();
    for (group, command, warns) in [
        (
            "cilium.io",
            "create zk --network-policy --allow-from 10.0.0.0/8",
            true,
        ),
        ("cilium.io", "update zk --allow-from kafka --force", false),
        ("cilium.io", "update zk --allow-from 10.1.0.0/16", true),
        ("crd.antrea.io", "update zk --allow-from 10.2.0.0/16", false),
    ] {
        world
            .api
            .store(|store| store.groups = vec!["policy.networking.k8s.io", group]);
        let said = world.zk(command).await;
        assert_eq!(
            said.succeeded().stderr.contains("admits no pod or node"),
            warns,
            "{said}"
        );
    }
}

/// Returns the finding `blocked-clients` of `status`.
async fn blocked(world: &World) -> Option<Value> {
    let status: Value = serde_json::from_str(&world.zk("status zk -o json").await.stdout).unwrap();
    let mut findings = status["findings"].as_array().unwrap().iter();
    findings.find(|it| it["id"] == "blocked-clients").cloned()
}

#[tokio::test(start_paused = true)]
async fn status_reports_that_no_client_is_admitted_and_its_fix_works() {
    for (mode, denies) in [
        ("false", true),
        ("isolated", true),
        ("isolated", false),
        ("open", true),
    ] {
        let world = World::default();
        world
            .zk(&format!("create zk --network-policy={mode}"))
            .await
            .succeeded();
        if denies {
            add_policy(&world, "deny", &json!({"podSelector": {}}));
        }
        if mode == "open" {
            assert_eq!(blocked(&world).await, None);
            world.api.store(|store| {
                store.change("networkpolicies", "zk", |it| {
                    it["spec"]["ingress"] = json!([]);
                });
            });
        }
        let finding = blocked(&world).await.expect(mode);
        assert!(world.zk("status -A").await.stdout.contains("degraded"));
        let fix = finding["fix"].as_str().unwrap();
        world
            .zk(fix.strip_prefix("kubectl zk ").unwrap())
            .await
            .succeeded();
        assert_eq!(blocked(&world).await, None, "{fix}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_ports_of_the_tls_mode_admit_clients() {
    let world = World::default();
    let mut members = Members::new(3, 0, 1);
    members.listed_on_loopback = [1, 2, 3].into();
    world.servers.set_members(members);
    world
        .zk("create zk --tls=only --network-policy=isolated")
        .await
        .succeeded();
    for (port, is_blocked) in [
        (json!(2181), true),
        (json!(2182), false),
        (json!("client-tls"), false),
    ] {
        let spec = json!({"podSelector": {}, "ingress": [{"ports": [{"port": port}]}]});
        add_policy(&world, "clients", &spec);
        assert_eq!(blocked(&world).await.is_some(), is_blocked, "{port}");
    }
}

#[tokio::test(start_paused = true)]
async fn unread_policies_raise_no_alarm() {
    let world = World::default();
    world
        .zk("create zk --network-policy=isolated")
        .await
        .succeeded();
    assert_ne!(world.zk("status zk --exit-code").await.exit.code(), 0);
    world.api.store(|store| store.groups = vec!["cilium.io"]);
    assert_eq!(blocked(&world).await.unwrap()["severity"], "info");
    world.zk("status zk --exit-code").await.succeeded();

    world.api.deny("list networkpolicies.networking.k8s.io");
    assert_eq!(blocked(&world).await, None);
    world.zk("status zk --exit-code").await.succeeded();
    let check = world
        .zk(r#"check zk -o jsonpath={.checks[?(@.id=="blocked-clients")]}"#)
        .await;
    assert!(
        check.stdout.contains("unknown") && check.stdout.contains("list networkpolicies"),
        "{check}"
    );
}

#[tokio::test(start_paused = true)]
async fn the_pods_of_a_helm_release_with_the_same_name_are_clients() {
    let world = World::default();
    world
        .zk("create zk --network-policy=isolated --allow-from app.kubernetes.io/instance=zk")
        .await
        .succeeded();
    assert_eq!(blocked(&world).await, None);
}
