//! `update --replace-disks` under writers, also when it is killed at every step.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::harness::ensemble::Ensemble;
use crate::harness::holding_proxy::HoldingProxy;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::poll_until;

const MOVE: &str = "update --storage-class local --storage 900Mi --replace-disks";

/// Needs three servers on larger disks of another class.
#[track_caller]
pub(crate) fn moves_to_another_class(zk: &Ensemble<'_>) {
    let missing = zk.roll(&MOVE.replace("local", "nosuch")).exits_with(1);
    missing.stderr_contains("StorageClass \"nosuch\" does not exist");
    zk.roll_as_planned(MOVE);
    assert_moved(zk);
}

#[live_test(tier = full, area = rolling, minutes = 5)]
fn killed_at_every_step() {
    let namespace = Namespace::new("move-cut");
    let zk = namespace.create("zk", &[]);
    let writers = zk.start_writers(1..=3);
    let mut claims = BTreeSet::new();
    // Each run is killed when it sends this request, which never arrives.
    let before_disks = [
        ("POST", "/persistentvolumeclaims?&fieldManager"),
        ("POST", "/pods?&fieldManager"),
        ("GET", "/persistentvolumes/"),
        ("DELETE", "/statefulsets/zk-server-1"),
        (
            "PATCH",
            "/statefulsets/zk-server-2?&fieldManager=kubectl-zk&fieldV",
        ),
        ("DELETE", "/statefulsets/zk-server-3"),
        ("DELETE", "/persistentvolumeclaims/"),
    ];
    // After the deletion of the claim, and after that of the pod.
    let of_each_disk = [("DELETE", "/pods/"), ("PATCH", "/pods/")].repeat(3);
    let last = ("DELETE", "/configmaps/zk-disk-move");
    for (method, path) in before_disks.into_iter().chain(of_each_disk).chain([last]) {
        let proxy = HoldingProxy::holding(method, path);
        let command = namespace.zk_command(proxy.kubeconfig(), &zk.rolling_args(MOVE));
        let mut running = Running::start(command);
        poll_until(Duration::from_secs(500), || {
            proxy.is_caught() || running.is_over()
        });
        let said = running.kill().stderr;
        assert!(proxy.is_caught(), "no request {method} {path}: {said}");
        println!("killed at {method} {path}, after {:?}", said.lines().last());
        claims.extend(of_claims(&zk, ".metadata.uid"));
    }
    zk.roll(MOVE).ok();
    claims.extend(of_claims(&zk, ".metadata.uid"));
    assert_eq!(claims.len(), 6, "each disk is replaced once");
    zk.await_no_findings();
    assert_moved(&zk);
    writers.stop("a move that was killed at every step");
}

#[track_caller]
fn assert_moved(zk: &Ensemble<'_>) {
    assert_eq!(of_claims(zk, ".spec.storageClassName"), ["local"; 3]);
    assert_eq!(
        of_claims(zk, ".spec.resources.requests.storage"),
        ["900Mi"; 3]
    );
    let names = zk
        .namespace
        .kubectl(&["get", "pod,pvc,configmap", "-o", "name"])
        .ok();
    assert!(!names.contains("zk-disk-"), "{names}");
}

/// Returns one field of each server's claim.
#[track_caller]
fn of_claims(zk: &Ensemble<'_>, field: &str) -> Vec<String> {
    let output = format!("jsonpath={{.items[*]{field}}}");
    let all = zk
        .namespace
        .kubectl(&["get", "pvc", "-l", "server", "-o", &output])
        .ok();
    all.split_whitespace().map(str::to_owned).collect()
}
