//! The NetworkPolicy that `create`, `update` and `clone` choose. `tests/live/breaking` enforces it.

use serde_json::Value;
use serde_json::json;

use crate::clone::original;
use crate::fake::World;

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
async fn the_default_closes_only_the_quorum_ports() {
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
    world.zk("create zk").await.succeeded();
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
    insta::assert_snapshot!(Value::from(rules(&world, "new")), @r#"[{"from":[{"podSelector":{"matchLabels":{"app.kubernetes.io/instance":"new","name":"zookeeper-pod"}}}],"ports":[{"port":2181,"protocol":"TCP"},{"port":2888,"protocol":"TCP"},{"port":3888,"protocol":"TCP"}]}]"#);
}

#[tokio::test(start_paused = true)]
async fn another_policy_that_opens_the_quorum_ports_is_named() {
    let world = World::default();
    add_policy(
        &world,
        "neighbours",
        &json!({"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}),
    );
    let created = world.zk("create zk").await;
    assert!(
        created
            .succeeded()
            .stderr
            .contains("Warning: NetworkPolicy neighbours admits"),
        "{created}"
    );
    assert!(
        world
            .zk("check zk")
            .await
            .stdout
            .contains("kubectl describe networkpolicy neighbours")
    );
}

#[tokio::test(start_paused = true)]
async fn without_a_permission_only_a_requested_policy_is_an_error() {
    for verb in ["list", "get", "patch", "create"] {
        let permission = format!("{verb} networkpolicies.networking.k8s.io");
        let [default, requested] = [World::default(), World::default()];
        default.api.deny(&permission);
        let created = default.zk("create zk").await;
        assert!(
            created.succeeded().stderr.contains(&permission),
            "{created}"
        );
        assert!(rules(&default, "zk").is_empty());
        requested.api.deny(&permission);
        requested.zk("create zk --allow-from kafka").await.failed();
    }
}

#[tokio::test(start_paused = true)]
async fn an_unrelated_policy_of_the_same_name_is_left_alone() {
    let world = World::default();
    add_policy(&world, "zk", &json!({"podSelector": {}}));
    assert!(
        world
            .zk("create zk")
            .await
            .succeeded()
            .stderr
            .contains("does not belong to the ensemble")
    );
    world.zk("update zk --network-policy=auto").await.failed();
    assert!(rules(&world, "zk").is_empty());
}

#[tokio::test(start_paused = true)]
async fn an_existing_ensemble_gets_one_only_on_request() {
    let world = World::default();
    for command in [
        "create zk --network-policy=false",
        "create zk --replicas 3",
        "update zk",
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
    assert_eq!(closed_ports(&world), [2181, 2191, 2888, 3888]);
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
        world.zk("update zk --network-policy=false").await.exit as u8,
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
        assert_eq!(refused.exit as u8, 2, "{source}: {refused}");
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
        .zk("update zk --network-policy=auto --allow-from kafka")
        .await
        .succeeded();
    let restricted = rules(&world, "zk");
    assert!(restricted.len() == 2 && restricted.iter().all(|it| it["from"].is_array()));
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
    assert!(
        world
            .zk("create zk")
            .await
            .succeeded()
            .stderr
            .contains("only some of the servers")
    );
    assert!(rules(&world, "zk").is_empty());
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
        assert_eq!(outcome.exit as u8, code, "{outcome}");
        assert!(outcome.to_string().contains(text), "{outcome}");
    }
}
