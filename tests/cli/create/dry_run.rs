//! `create --dry-run`, and the output formats of `create`.

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::without_hash;
use crate::preflight::world;

#[tokio::test(start_paused = true)]
async fn a_dry_run_of_the_client_needs_no_server() {
    let world = World::default();
    let outcome = world
        .zk("create zk --dry-run=client -o name --with-identity")
        .await;
    let stdout = outcome.succeeded().stdout.clone();
    insta::assert_snapshot!(without_hash(&stdout), @"
    configmap/zk
    poddisruptionbudget.policy/zk
    service/zk-peer-1
    service/zk-election-1
    service/zk-peer-2
    service/zk-election-2
    service/zk-peer-3
    service/zk-election-3
    service/zk-client
    configmap/zk-config-HASH
    secret/zk-identity
    secret/zk-quorum-ca
    secret/zk-quorum-tls
    statefulset.apps/zk-server-1
    statefulset.apps/zk-server-2
    statefulset.apps/zk-server-3
    ");
    let yaml = world.zk("create zk --replicas 3 --dry-run -o yaml").await;
    insta::assert_snapshot!(yaml.succeeded().stderr, @"
    hint: no NetworkPolicy is printed; to admit only some clients, add --network-policy=isolated if other policies select the pods, and --network-policy=namespace otherwise
    hint: each pod requests 250m of CPU; if a LimitRange or quota forbids that, add --cpu 0
    hint: the Secrets that the servers need are not printed: --with-identity prints fresh ones, and `kubectl zk create zk` creates them
    ");
    assert_eq!(yaml.stdout.matches("\n---\n").count(), 12);
    assert!(!yaml.stdout.contains("kind: Secret"));
    assert_eq!(world.api.count(), 0);
}

/// Options that are accepted although they may not work.
#[tokio::test(start_paused = true)]
async fn risky_flags_cause_warnings() {
    let world = World::default();
    let line = "create zk --dry-run=client -o name --image bitnami/zookeeper:3.9.3";
    insta::assert_snapshot!(world.zk(line).await.succeeded().stderr, @"
    Warning: bitnami/zookeeper:3.9.3 is not configured in the way of the official image, and its servers may not start: use docker.io/library/zookeeper:3.9.7
    Warning: ZooKeeper 3.9.3 has 13 published vulnerabilities, such as CVE-2026-115448, CVE-2026-100302, CVE-2026-100300, which 3.9.7 fixes
    hint: no NetworkPolicy is printed; to admit only some clients, add --network-policy=isolated if other policies select the pods, and --network-policy=namespace otherwise
    hint: each pod requests 250m of CPU; if a LimitRange or quota forbids that, add --cpu 0
    hint: the Secrets that the servers need are not printed: --with-identity prints fresh ones, and `kubectl zk create zk` creates them
    ");
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_of_the_server_keeps_nothing() {
    let world = world(3);
    let before = world.api.names();
    let outcome = world.zk("create zk --dry-run=server").await;
    insta::assert_snapshot!(outcome, @r"
    exit 0
    --- stdout
    --- stderr
    ensemble/zk: 16 objects created (server dry run)
    ");
    assert!(world.api.was_dry());
    assert!(
        world.api.changes().lines().count() == 18,
        "{}",
        world.api.changes()
    );
    assert_eq!(world.api.names(), before);
}

/// Quotas and Pod Security Standards apply to pods, not to StatefulSets.
#[tokio::test(start_paused = true)]
async fn a_dry_run_of_the_server_has_it_judge_a_pod() {
    let world = world(3);
    let quota = ApiFault::Message(
        403,
        "pods \"zk-server-1-0\" is forbidden: exceeded quota: small",
    );
    world.api.fault(Trigger::Once("create pods"), quota);
    let outcome = world.zk("create zk --dry-run=server").await;
    insta::assert_snapshot!(outcome.failed().stderr, @r#"Error from server (Forbidden): pods "zk-server-1-0" is forbidden: exceeded quota: small"#);
    world
        .api
        .fault(Trigger::Once("create pods"), ApiFault::Forbidden);
    let outcome = world.zk("create zk --dry-run=server").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @r"
    Warning: whether Kubernetes would accept the servers' pods is unknown; this right is missing: create pods
    ensemble/zk: 16 objects created (server dry run)
    ");
    assert!(world.api.was_dry());
}

#[tokio::test(start_paused = true)]
async fn created_objects_print_as_names_and_json() {
    let outcome = World::default().zk("create zk -o name -q").await;
    insta::assert_snapshot!(without_hash(&outcome.to_string()), @r"
    exit 0
    --- stdout
    configmap/zk
    poddisruptionbudget.policy/zk
    networkpolicy.networking.k8s.io/zk
    service/zk-peer-1
    service/zk-election-1
    service/zk-peer-2
    service/zk-election-2
    service/zk-peer-3
    service/zk-election-3
    service/zk-client
    configmap/zk-config-HASH
    statefulset.apps/zk-server-1
    statefulset.apps/zk-server-2
    statefulset.apps/zk-server-3
    --- stderr
    ");
    let json: serde_json::Value = {
        let outcome = World::default().zk("create zk -o json").await;
        serde_json::from_str(&outcome.succeeded().stdout).unwrap()
    };
    assert_eq!(json["items"].as_array().unwrap().len(), 14);
}

/// Templates and columns take their paths from the list that `-o json` prints.
#[tokio::test(start_paused = true)]
async fn supports_jsonpath_and_custom_columns() {
    let world = World::default();
    let services = r#"-o jsonpath={.items[?(@.kind=="Service")].metadata.name}"#;
    let outcome = world
        .zk(&format!(
            "create zk --replicas 1 --dry-run=client {services}"
        ))
        .await;
    assert_eq!(
        outcome.succeeded().stdout,
        "zk-peer-1 zk-election-1 zk-client"
    );
    let columns = "-o custom-columns=KIND:.kind,NAME:.metadata.name";
    let outcome = world
        .zk(&format!(
            "create zk --replicas 1 --dry-run=client {columns}"
        ))
        .await;
    insta::assert_snapshot!(without_hash(&outcome.succeeded().stdout), @r"
    KIND                  NAME
    ConfigMap             zk
    PodDisruptionBudget   zk
    Service               zk-peer-1
    Service               zk-election-1
    Service               zk-client
    ConfigMap             zk-config-HASH
    StatefulSet           zk-server-1
    ");
}

/// As in kubectl, the argument after a flag is its value, even if it begins with a hyphen.
#[tokio::test(start_paused = true)]
async fn a_value_that_begins_with_a_hyphen() {
    let world = World::default();
    let printed = world
        .zk("create zk --dry-run=client -o yaml --jvm-flags -Xss512k")
        .await;
    assert!(printed.succeeded().stdout.contains("-Xss512k"), "{printed}");
}

/// As with kubectl, the objects have a namespace only if one was given. They have no status.
#[tokio::test(start_paused = true)]
async fn manifests_have_a_namespace_only_on_request() {
    let world = World::default();
    let anywhere = world.zk("create zk --dry-run=client").await;
    let there = world.zk("create zk --dry-run=client -n demo").await;
    let count = |text: &str, line: &str| text.lines().filter(|it| it.trim() == line).count();
    let (anywhere, there) = (&anywhere.succeeded().stdout, &there.succeeded().stdout);
    assert_eq!(count(anywhere, "namespace: demo"), 0);
    let objects = there.split("---\n").count();
    assert_eq!(count(there, "namespace: demo"), objects);
    assert_eq!(count(there, "status:"), 0);
}

#[tokio::test(start_paused = true)]
async fn with_only_a_name_an_existing_ensemble_is_printed_as_it_is() {
    let world = World::default();
    world.zk("create zk --memory 3Gi -q").await.succeeded();
    world.api.reset();
    let said = world.zk("create zk --dry-run -o yaml").await;
    assert!(said.succeeded().stdout.contains("memory: 3Gi"), "{said}");
    assert_eq!(world.api.changes(), "");
    world.api.deny("get configmaps");
    let said = world.zk("create zk --dry-run -o yaml").await;
    assert!(
        said.succeeded().stderr.contains("these are the defaults"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_service_account() {
    let said = World::default()
        .zk("create zk --dry-run --service-account mine")
        .await;
    assert_eq!(
        said.succeeded()
            .stdout
            .matches("serviceAccountName: mine")
            .count(),
        3
    );
}
