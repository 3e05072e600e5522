//! Sources that cannot be adopted are refused before anything is created, with commands that
//! migrate their data with downtime.

use crate::adopt::source::await_serving;
use crate::adopt::source::deploy;
use crate::create_failures::run_hint;
use crate::harness::ensemble::write_to;
use crate::harness::namespace::Namespace;

/// Deploys a layout, asserts the refusal, and returns the commands that it suggests.
#[track_caller]
fn assert_refused(namespace: &Namespace, manifest: &str, name: &str, reason: &str) -> Vec<String> {
    deploy(namespace, manifest);
    await_serving(&namespace.ensemble(name), 3);
    let refused = namespace
        .zk(&["adopt", name, "--yes", "--no-backup"])
        .exits_with(1);
    println!("refused {name}: {}", refused.error());
    assert!(refused.error().contains(reason), "{refused:?}");
    assert!(namespace.objects().is_empty());
    refused
        .stderr_contains(&format!("kubectl zk backup {name} "))
        .stderr_contains("kubectl zk create zk --from ")
        .hinted()
}

#[live_test(tier = full, area = adopt, minutes = 1)]
fn altinity_migrates_by_the_printed_commands() {
    let namespace = Namespace::new("adopt-altinity");
    let commands = assert_refused(
        &namespace,
        include_str!("../third_party/altinity.yaml"),
        "zookeeper",
        "weighted quorum",
    );
    let written = write_to(
        &[namespace.field("service", "zookeeper", ".spec.clusterIP")].into(),
        100,
    );
    let folder = tempfile::tempdir().unwrap();
    for command in commands {
        run_hint(&format!("cd {} && {command}", folder.path().display()));
    }
    namespace.ensemble("zk").verify(&written);
}

#[live_test(tier = full, area = adopt, minutes = 1)]
fn strimzi() {
    let namespace = Namespace::new("adopt-strimzi");
    assert_refused(
        &namespace,
        include_str!("../third_party/strimzi.yaml"),
        "my-cluster-zookeeper",
        "Strimzi",
    );
}

#[live_test(tier = full, area = adopt, minutes = 1)]
fn stackable() {
    let namespace = Namespace::new("adopt-stackable");
    assert_refused(
        &namespace,
        include_str!("../third_party/stackable.yaml"),
        "simple-zk-server-default",
        "TLS among themselves",
    );
}

#[live_test(tier = full, area = adopt, minutes = 1)]
fn a_limit_that_the_data_exceeds() {
    let (namespace, name) = (Namespace::new("adopt-limit"), "pinot-zookeeper");
    deploy(&namespace, include_str!("layouts/pinot.yaml"));
    await_serving(&namespace.ensemble(name), 3);
    namespace
        .zk(&["znode", "create", name, "/big", &"x".repeat(30_000)])
        .ok();
    namespace
        .zk(&["adopt", name, "--yes", "--jvm-flags=-Djute.maxbuffer=8192"])
        .exits_with(1)
        .stderr_contains("znode /big has 30000 bytes");
    assert!(namespace.objects().is_empty());
}
