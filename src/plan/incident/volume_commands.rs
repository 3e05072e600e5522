//! The kubectl commands that keep a volume, and that bind it to its server's next claim.

use serde_json::json;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::live_objects::persistent_volumes::REATTACHED;
use crate::ensemble::observed::live_objects::persistent_volumes::VolumesByServer;
use crate::ensemble::suggestion::command;
use crate::text::Text;

fn patch<'a>(names: impl Iterator<Item = &'a str>, patch: &serde_json::Value) -> Text {
    command!("kubectl patch pv")
        .args(names)
        .flag("-p", [patch])
        .in_cluster()
}

pub(super) fn retain(volumes: &VolumesByServer<'_>) -> Text {
    retain_named(volumes.values().map(|it| it.name.as_str()))
}

pub(crate) fn retain_named<'a>(names: impl Iterator<Item = &'a str>) -> Text {
    patch(
        names,
        &json!({"spec": {"persistentVolumeReclaimPolicy": "Retain"}}),
    )
}

/// Each volume keeps the name of its claim, so that no other claim can take it.
pub(super) fn reserve(volumes: &VolumesByServer<'_>) -> Text {
    let reservation = json!({
        "metadata": {"annotations": {REATTACHED: "true"}},
        "spec": {"claimRef": {"uid": null}},
    });
    patch(volumes.values().map(|it| it.name.as_str()), &reservation)
}

/// Changes nothing, and fails unless the claim is as observed, or still absent. The UID is not
/// enough, because a restore keeps the claim of server 1.
fn require_same_claim(seen: &Observed, id: ServerId) -> Text {
    let claim = seen.members.get(&id).and_then(|it| it.claim.as_ref());
    let name = seen.name.claim(id);
    let guard = match claim.filter(|it| !it.is_deleted()) {
        Some(it) => {
            let same = json!({"metadata": {"uid": it.uid, "resourceVersion": it.version}});
            command!("kubectl patch pvc {}", name).flag("-p", [same])
        }
        None => command!("kubectl wait pvc {} --for=delete --timeout=5s", name),
    };
    guard.into()
}

/// Restarts servers on new claims for these volumes, and retains the volumes that they leave. An
/// outdated line, or a user who may not patch volumes, fails while the servers still run.
pub(super) fn reattach(seen: &Observed, volumes: &VolumesByServer<'_>) -> Text {
    let scale = |replicas: u8| {
        command!("kubectl scale statefulset")
            .args(volumes.keys().map(|id| seen.name.stateful_set(*id)))
            .flag("--replicas", [replicas])
    };
    let delete = command!("kubectl delete pvc")
        .args(volumes.keys().map(|id| seen.name.claim(*id)))
        .args(["--ignore-not-found"]);
    let guards: Vec<Text> = volumes
        .keys()
        .map(|id| require_same_claim(seen, *id))
        .collect();
    let bound = volumes
        .iter()
        .filter_map(|(id, it)| seen.volume_name(*id).filter(|name| *name != it.name));
    let steps = [
        Text::join(guards, " && "),
        retain_named(volumes.values().map(|it| it.name.as_str()).chain(bound)),
        scale(0).into(),
        delete.into(),
        reserve(volumes),
        scale(1).into(),
    ];
    Text::join(steps, " && ")
}
