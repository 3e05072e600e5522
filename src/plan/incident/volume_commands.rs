//! The kubectl commands that keep a volume, and that bind it to its server's next claim.

use serde_json::json;

use crate::ensemble::Observed;
use crate::ensemble::observed::live_objects::persistent_volumes::REATTACHED;
use crate::ensemble::observed::live_objects::persistent_volumes::VolumesByServer;
use crate::ensemble::suggestion::command;

fn patch(volumes: &VolumesByServer<'_>, patch: &serde_json::Value) -> String {
    let names = volumes.values().map(|it| &it.name);
    command!("kubectl patch pv")
        .args(names)
        .flag("-p", [patch])
        .in_cluster()
}

pub(super) fn retain(volumes: &VolumesByServer<'_>) -> String {
    patch(
        volumes,
        &json!({"spec": {"persistentVolumeReclaimPolicy": "Retain"}}),
    )
}

/// Each volume keeps the name of its claim, so that no other claim can take it.
pub(super) fn reserve(volumes: &VolumesByServer<'_>) -> String {
    let reservation = json!({
        "metadata": {"annotations": {REATTACHED: "true"}},
        "spec": {"claimRef": {"uid": null}},
    });
    patch(volumes, &reservation)
}

/// Restarts servers on new claims for these volumes. The first patch changes nothing, but stops a
/// user who may not patch volumes while the servers still run.
pub(super) fn reattach(seen: &Observed, volumes: &VolumesByServer<'_>) -> String {
    let scale = |replicas: u8| {
        command!("kubectl scale statefulset")
            .args(volumes.keys().map(|id| seen.name.stateful_set(*id)))
            .flag("--replicas", [replicas])
            .in_namespace(&seen.namespace)
    };
    let delete = command!("kubectl delete pvc")
        .args(volumes.keys().map(|id| seen.name.claim(*id)))
        .args(["--ignore-not-found"])
        .in_namespace(&seen.namespace);
    [
        retain(volumes),
        scale(0),
        delete,
        reserve(volumes),
        scale(1),
    ]
    .join(" && ")
}
