//! A 200 MB backup during which the leader or the API server is killed, and its restore on an older
//! release.

use std::path::Path;

use crate::backup::acknowledged;
use crate::backup::assert_exact;
use crate::breaking::control_plane::is_back;
use crate::harness::ensemble::Written;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// The size of each of the 400 znodes.
const ZNODE_BYTES: u64 = 500_000;

#[live_test(tier = full, area = backup, minutes = 3)]
fn the_leader_and_the_api_server_killed_in_the_middle() {
    let namespace = Namespace::exclusive("large");
    // A server keeps its last 500 transactions in memory, too.
    let large = ["--memory=2Gi", "--storage=2Gi"];
    namespace.zk(&[&["create", "zk"], &large[..]].concat()).ok();
    let zk = namespace.ensemble("zk");
    let written = zk.write(100);
    zk.fill("/large", 400, ZNODE_BYTES);
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("zk.tgz");
    let leader = zk.leader();
    survives(&namespace, &file, &written, || {
        zk.in_pod(leader, &["pkill", "-KILL", "java"]);
    });
    survives(&namespace, &file, &written, || {
        testbed::control_killed("kube-apiserver");
    });
    is_back(&namespace);
    namespace
        .zk(&["delete", "zk", "--delete-data", "--yes"])
        .ok();
    let from = file.to_str().unwrap();
    let older = [
        "create",
        "old",
        "--from",
        from,
        "--image=zookeeper:3.8.6",
        "--replicas=1",
    ];
    namespace.zk(&older).ok();
    namespace.ensemble("old").assert_version("3.8.6");
    let _data = DataCheck;
    assert_eq!(namespace.zk(&["backup", "diff", from, "old"]).ok(), "");
}

/// Pauses the backup while `fault` runs, so that it hits mid-transfer. The backup must start over
/// and succeed.
#[track_caller]
fn survives(namespace: &Namespace, file: &Path, written: &Written, fault: impl FnOnce()) {
    let backup = [
        "backup",
        "zk",
        "--probe-timeout=10s",
        "-o",
        file.to_str().unwrap(),
    ];
    let before = file.metadata().ok().map(|it| it.len());
    let backup = Running::start(namespace.zk_command(testbed::kubeconfig(), &backup));
    await_until("data arrives", || ZNODE_BYTES < backup.bytes_written());
    backup.signal("-STOP");
    fault();
    assert_eq!(
        file.metadata().ok().map(|it| it.len()),
        before,
        "no half file"
    );
    backup.signal("-CONT");
    backup
        .end()
        .exits_with(0)
        .stderr_contains("beginning again");
    let _data = DataCheck;
    let nodes = assert_exact(file, &acknowledged(written));
    assert_eq!(
        nodes.keys().filter(|it| it.starts_with("/large/")).count(),
        400
    );
}
