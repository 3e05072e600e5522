//! A server refuses a disk with another ensemble's data, and `status` shows the reason.

use serde_json::json;

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

#[live_test(tier = gate, area = disks, minutes = 1)]
fn the_disk_of_another_ensemble_is_refused() {
    let namespace = Namespace::new("foreign");
    let (a, b) = (
        namespace.create("a", &["--replicas", "1"]),
        namespace.create("b", &["--replicas", "1"]),
    );
    let whose = format!("belongs to '{} 1'", b.identity());
    assert_ne!(a.identity(), b.identity());
    for name in ["a", "b"] {
        namespace.zk(&["delete", name, "--yes"]).ok();
    }
    give_disk(&namespace, "data-b-server-1-0", "data-a-server-1-0");
    let refused = namespace
        .zk(&create("a", &["--replicas", "1"]))
        .exits_with(1);
    refused
        .stderr_contains("it refuses to start")
        .stderr_contains(&whose);
    let status = a.status();
    assert_ne!(status["verdict"], "healthy");
    let reason = status["servers"][0]["reason"].as_str().unwrap_or_default();
    assert!(reason.contains(&whose), "{status}");
}

/// The claim `to` gets the volume of the claim `from`; both claims are made anew.
#[track_caller]
fn give_disk(namespace: &Namespace, from: &str, to: &str) {
    let volume = namespace.field("pvc", from, ".spec.volumeName");
    let mut claim = namespace.get("pvc", to);
    let patch = |patch: serde_json::Value| {
        let patch = patch.to_string();
        namespace
            .kubectl(&["patch", "pv", &volume, "--type=merge", "-p", &patch])
            .ok();
    };
    patch(json!({"spec": {"persistentVolumeReclaimPolicy": "Retain"}}));
    namespace.kubectl(&["delete", "pvc", from, to]).ok();
    await_until("the volume is released", || {
        namespace.get("pv", &volume)["status"]["phase"] == "Released"
    });
    // Reserved for that claim: were it free for a moment, another test's claim could take it.
    patch(json!({"spec": {"claimRef": {"name": to, "uid": null, "resourceVersion": null}}}));
    claim["metadata"] = json!({"name": to, "labels": claim["metadata"]["labels"],
        "annotations": {"kubectl-zk/founded": claim["metadata"]["annotations"]["kubectl-zk/founded"],
            "kubectl-zk/voters": "1"}});
    claim["spec"]["volumeName"] = json!(volume);
    claim["status"] = json!({});
    namespace.apply(&claim);
    await_until("the volume is bound", || {
        namespace.get("pvc", to)["status"]["phase"] == "Bound"
    });
    // Delete the volume with its claim when the namespace is deleted.
    patch(json!({"spec": {"persistentVolumeReclaimPolicy": "Delete"}}));
}
