//! Commands wait for volumes of the StorageClass `slow`, which binds immediately and provisions in 45 seconds.

use std::time::Instant;

use tempfile::tempdir;

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;

const WAITS: &str = "is waiting for a volume to be provisioned";

/// The seal of `zk` exists, and the first claim is marked.
#[track_caller]
pub(crate) fn is_sealed(namespace: &Namespace) {
    assert!(namespace.get("configmap", "zk-founded").is_object());
    let claim = namespace.get("pvc", "data-zk-server-1-0");
    assert!(claim["metadata"]["annotations"]["kubectl-zk/founded"].is_string());
}

#[live_test(tier = full, area = disks, minutes = 1)]
fn a_volume_that_takes_45_seconds() {
    let namespace = Namespace::new("slow");
    let began = Instant::now();
    let flags = ["--replicas=1", "--storage-class=slow"];
    let created = namespace.zk(&create("zk", &flags)).exits_with(0);
    println!("{}after {:?}", created.stderr, began.elapsed());
    created.stderr_contains(WAITS);
    assert!(45 <= began.elapsed().as_secs());
    is_sealed(&namespace);
}

#[live_test(tier = soak, area = disks, minutes = 4)]
fn restore_clone_scale_and_replace() {
    let namespace = Namespace::new("slow-verbs");
    let first = namespace.create("first", &["--replicas=1"]);
    let written = first.write(20);
    let folder = tempdir().unwrap();
    let file = folder.path().join("backup.tgz");
    let file = file.to_str().unwrap();
    namespace.zk(&["backup", "first", "-o", file]).ok();
    for (name, line) in [
        ("copy", &["clone", "first", "copy"][..]),
        ("zk", &["create", "zk", "--from", file]),
    ] {
        namespace
            .zk(&[line, &["--storage-class=slow"]].concat())
            .ok();
        namespace.ensemble(name).verify(&written);
    }
    let zk = namespace.ensemble("zk");
    zk.scale_to("--replicas 3")
        .exits_with(0)
        .stderr_contains(WAITS);
    zk.roll("replace --id 2")
        .exits_with(0)
        .stderr_contains(WAITS);
    zk.verify_at(2, &written);
}

/// No server starts: the pod that fills the first disk never gets its volume.
#[live_test(tier = full, area = disks, minutes = 1)]
fn a_restore_onto_a_storage_class_that_does_not_exist() {
    let namespace = Namespace::new("no-class");
    let backup = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/restore/zk.tgz");
    let create = ["create", "zk", "--from", backup, "--storage-class=nosuch"];
    let failed = namespace.zk(&create).exits_with(1);
    let failed = failed.stderr_contains("storageclass.storage.k8s.io \"nosuch\" not found");
    let delete = failed.hinted().pop().unwrap();
    crate::harness::subprocess::run(crate::harness::testbed::shell(&delete), None).ok();
    assert!(namespace.get("pvc", "data-zk-server-1-0").is_null());
}
