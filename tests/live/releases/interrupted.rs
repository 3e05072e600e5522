//! Finishes and undoes the update that a release left after its first server, beside a held change.

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::releases::applied::assert_served;
use crate::releases::recorded::replay;
use crate::security::fixture::password;
use crate::security::fixture::plugin;

#[live_test(tier = full, area = releases, minutes = 4)]
fn finishes_the_update_of_a5971786() {
    resume("a5971786", "release-finish", "update zk", "448Mi");
}

#[live_test(tier = full, area = releases, minutes = 3)]
fn undoes_the_update_of_a5971786() {
    resume("a5971786", "release-undo", "update zk --undo", "384Mi");
}

#[live_test(tier = full, area = releases, minutes = 4)]
fn finishes_the_update_of_7c0efa9b() {
    resume("7c0efa9b", "release-7c0efa9b", "update zk", "448Mi");
}

fn resume(release: &str, namespace: &str, command: &str, memory: &str) {
    let namespace = Namespace::new(namespace);
    let zk = replay(&namespace, release);
    let pods_with = |memory: &str| {
        let limits = "-o=jsonpath={.items[*].spec.containers[0].resources.limits.memory}";
        namespace
            .kubectl(&["get", "pods", limits])
            .ok()
            .matches(memory)
            .count()
    };
    let recorded_password = password(&zk, "kafka");
    await_until("all voters are in sync", || zk.status()["inSync"] == 3);
    assert_eq!(["384Mi", "448Mi"].map(pods_with), [2, 1]);

    plugin(&zk, command).ok();
    assert_eq!(pods_with(memory), 3);
    // The client ports' certificate names the recorded namespace.
    plugin(&zk, "tls rotate zk").ok();
    assert_eq!(plugin(&zk, "diff zk").ok(), "");

    let night = plugin(
        &zk,
        &format!("apply -f tests/releases/{release}/ensemble.yaml --scheduled"),
    );
    assert!(night.stderr.contains("maxClientCnxns"), "{}", night.stderr);
    let running = plugin(&zk, "exec zk conf").ok();
    assert_eq!(running.matches("maxClientCnxns=80").count(), 3, "{running}");
    assert_served(&zk, &recorded_password);
}
