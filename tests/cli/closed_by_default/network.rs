//! Whom the NetworkPolicy admits to the client port.

use serde_json::Value;
use serde_json::json;

use crate::apply::applied;
use crate::apply::apply;
use crate::backup::disk_archives::files;
use crate::backup::disk_archives::packed;
use crate::closed_by_default::assert_says;
use crate::closed_by_default::object;
use crate::fake::World;
use crate::fake::members::Members;
use crate::security::created;
use crate::security::created_unprotected;
use crate::security::refusal;

/// Returns the peers that reach this port, apart from members and a mesh's probes. Null is everyone.
fn admitted(world: &World, port: i64) -> Vec<Value> {
    let policy = object(world, "networkpolicies", "zk");
    let has_port = |it: &Value| {
        let first = it["port"].as_i64().unwrap_or(0);
        (first..=it["endPort"].as_i64().unwrap_or(first)).contains(&port)
    };
    let rules = policy["spec"]["ingress"].as_array().unwrap()[1..].iter();
    rules
        .filter(|it| it["ports"].as_array().unwrap().iter().any(has_port))
        .flat_map(|it| it["from"].as_array().cloned().unwrap_or(vec![Value::Null]))
        .filter(|it| it["ipBlock"]["cidr"] != "169.254.7.127/32")
        .collect()
}

fn own_namespace() -> Value {
    json!({"podSelector": {}})
}

fn namespace(name: &str) -> Value {
    json!({"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": name}}})
}

#[tokio::test(start_paused = true)]
async fn only_the_own_namespace_is_admitted_unless_others_are_named() {
    for (flags, peer, line) in [
        ("", own_namespace(), "only the pods of namespace default"),
        (
            "--allow-from apps",
            namespace("apps"),
            "only the pods of namespace apps",
        ),
        ("--network-policy=open", Value::Null, "every client"),
    ] {
        let world = World::default();
        let line = format!("the NetworkPolicy admits {line}");
        assert_says(&world.zk(&format!("create zk {flags}")).await, &line);
        assert_says(&world.zk("connection-string zk").await, &line);
        assert_eq!(admitted(&world, 2181), [peer]);
        assert_eq!(admitted(&world, 7000), [Value::Null]);
    }
}

#[tokio::test(start_paused = true)]
async fn data_without_settings_gets_the_default_clients() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, packed(&files("version-2", 1, 1).await)).unwrap();
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    let line = format!("create zk --replicas 1 --from {}", file.path().display());
    world.zk(&line).await.succeeded();
    assert_eq!(admitted(&world, 2181), [own_namespace()]);
}

#[tokio::test(start_paused = true)]
async fn a_new_external_service_needs_sources_or_a_policy() {
    let world = created("").await;
    for kind in ["NodePort", "LoadBalancer"] {
        for verb in ["update zk", "create other"] {
            let said = refusal(&world, &format!("{verb} --service-type {kind}")).await;
            assert!(said.contains("--allow-from"), "{said}");
        }
        let refused = apply(&world, &format!("serviceType: {kind}"), "--yes").await;
        assert_says(&refused, "allowFrom");
        assert_eq!(world.api.applied_changes(), "");
    }
    let line = "update zk --service-type NodePort --network-policy=open";
    assert_says(world.zk(line).await.succeeded(), "admits every client");
    world.zk("update zk --label a=b").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_sources_of_an_external_service_get_in() {
    let range = json!({"ipBlock": {"cidr": "192.0.2.0/24"}});
    let balancer = "--service-type LoadBalancer --load-balancer-source-range 192.0.2.0/24";
    let file = "serviceType: NodePort, allowFrom: [192.0.2.0/24]";
    let by_file = applied(file).await;
    assert_says(&apply(&by_file, file, "--yes").await, "unchanged");
    for world in [
        created(balancer).await,
        created(&format!("{balancer} --allow-from apps")).await,
        created("--service-type NodePort --allow-from 192.0.2.0/24").await,
        by_file,
    ] {
        assert!(admitted(&world, 2181).contains(&range));
        let service = object(&world, "services", "zk-client");
        assert_eq!(service["spec"]["externalTrafficPolicy"], "Local");
    }
}

#[tokio::test(start_paused = true)]
async fn a_first_file_keeps_the_admitted_clients() {
    let world = created("--allow-from apps").await;
    apply(&world, "", "--yes").await.succeeded();
    assert_eq!(admitted(&world, 2181), [namespace("apps")]);
}

#[tokio::test(start_paused = true)]
async fn a_file_needs_consent_to_admit_every_namespace() {
    let world = applied("").await;
    let refused = apply(&world, "networkPolicy: open", "--yes").await;
    assert_says(refused.failed(), "--weaken-security");
    assert_eq!(admitted(&world, 2181), [own_namespace()]);
}

#[tokio::test(start_paused = true)]
async fn an_existing_external_service_needs_no_sources_and_can_be_closed() {
    let world = created("--service-type NodePort --network-policy=open").await;
    world
        .zk("create zk --service-type NodePort")
        .await
        .succeeded();

    let world = created("--service-type NodePort --allow-from 192.0.2.0/24").await;
    world
        .zk("update zk --service-type ClusterIP")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn detecting_the_mode_again_neither_widens_nor_narrows() {
    for (flags, peer) in [
        (
            "--service-type NodePort --network-policy=namespace",
            own_namespace(),
        ),
        ("--network-policy=false", Value::Null),
    ] {
        let world = created(flags).await;
        world
            .zk("update zk --network-policy=auto")
            .await
            .succeeded();
        assert_eq!(admitted(&world, 2181), [peer], "{flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_policy_of_an_earlier_load_balancer_gets_no_source_ranges() {
    let flags =
        "--service-type LoadBalancer --load-balancer-source-range 10.0.0.0/8 --allow-from apps";
    let world = created_unprotected(flags).await;
    assert_eq!(admitted(&world, 2181), [namespace("apps")]);
}
