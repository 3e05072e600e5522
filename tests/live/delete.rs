//! `status` reports a missing pod, and `delete` prompts and then removes everything.

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;

#[track_caller]
pub(crate) fn a_pod_gone(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    namespace.zk(&["status", "zk", "--exit-code"]).ok();
    zk.scale(3, 0);
    // It may have been the leader.
    assert_ne!(zk.leader(), 3);
    let status = namespace.zk(&["status", "zk", "--exit-code"]).exits_with(3);
    assert!(status.stdout.contains("degraded"), "{}", status.stdout);
    assert!(
        status
            .stdout
            .contains("cause: the StatefulSet of server 3 was scaled to 0"),
        "{}",
        status.stdout
    );
}

#[track_caller]
pub(crate) fn all_gone(namespace: &Namespace) {
    let before = namespace.objects();
    namespace
        .zk(&["delete", "zk"])
        .exits_with(1)
        .stderr_contains("--yes");
    namespace.zk(&["delete", "zk", "--dry-run=server"]).ok();
    assert_eq!(namespace.objects(), before);
    namespace
        .zk(&["delete", "zk", "--delete-data", "--yes"])
        .ok();
    assert_eq!(left(namespace), Vec::<String>::new());
    namespace
        .zk(&["delete", "zk", "--yes"])
        .exits_with(1)
        .stderr_contains("not found");
}

/// The remaining objects, once terminating claims are gone.
#[track_caller]
fn left(namespace: &Namespace) -> Vec<String> {
    namespace
        .kubectl(&["wait", "--for=delete", "--timeout=60s", "pvc", "--all"])
        .ok();
    namespace.objects()
}
