//! `create` is idempotent, and completes objects that kubectl applied from its dry run.

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

#[live_test(tier = full, area = create, minutes = 1)]
fn applied_by_kubectl_then_finished_then_unchanged_and_never_another() {
    let namespace = Namespace::new("again");
    let printed = namespace.zk(&create("zk", &["--dry-run=client", "-o", "yaml"]));
    assert!(!printed.stdout.contains("kind: Secret"));
    let applied = namespace.kubectl_with(&["apply", "-f", "-"], Some(&printed.ok()));
    assert_eq!((applied.code, applied.stderr.as_str()), (Some(0), ""));
    let zk = namespace.create("zk", &[]);
    zk.await_healthy();
    // Results vary with scheduling and machine speed, but none may stay unknown.
    await_until("check sees everything", || {
        let results = namespace
            .zk(&[
                "check",
                "--probe-timeout",
                "10s",
                "-o",
                "jsonpath={.checks[*].result}",
            ])
            .ok();
        results.contains("ok") && !results.contains("unknown") && !results.contains("critical")
    });
    namespace
        .zk(&create("zk", &[]))
        .exits_with(0)
        .stderr_contains("ensemble/zk unchanged");
    let other = namespace.zk(&create(
        "zk",
        &["--replicas", "5", "--config", "tickTime=3000"],
    ));
    other
        .exits_with(1)
        .stderr_contains("the ensemble already exists with different settings")
        .stderr_contains("replicas: 3 -> 5")
        .stderr_contains("kubectl zk scale")
        .stderr_contains("tickTime");
    assert_eq!(zk.status()["voters"], 3);
    namespace
        .zk(&["scale", "zk", "--replicas", "1", "--yes"])
        .ok();
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_server_side_dry_run_changes_nothing() {
    let namespace = Namespace::new("dry");
    namespace
        .zk(&create("zk", &["--dry-run=server"]))
        .exits_with(0)
        .stderr_contains("(server dry run)");
    assert_eq!(namespace.objects(), Vec::<String>::new());
}
