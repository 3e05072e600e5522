//! The merge patches that detach the source's objects from their tool, and stop its servers.

use serde_json::Value;
use serde_json::json;

use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::SCHEDULING_GATE;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::HELM_RELEASE;

/// Keeps Helm, Argo CD, Flux and the garbage collector from deleting an object. Without its
/// ownership metadata, Helm also refuses any upgrade that would render the object again.
pub(crate) fn detach_patch(name: &EnsembleName) -> Value {
    json!({"metadata": {
        "ownerReferences": null,
        "labels": {ADOPTED_BY: name, labels::MANAGED_BY: null, "argocd.argoproj.io/instance": null},
        "annotations": {
            HELM_RELEASE: null,
            "meta.helm.sh/release-namespace": null,
            "helm.sh/resource-policy": "keep",
            "argocd.argoproj.io/tracking-id": null,
            "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
            "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
            "kustomize.toolkit.fluxcd.io/prune": "disabled",
            "kustomize.toolkit.fluxcd.io/reconcile": "disabled",
        },
    }})
}

/// Returns the patch that leaves a workload only the servers that may still run.
///
/// The scheduling gate keeps a pod from running if the workload is scaled up again. The partition
/// keeps the gate away from the remaining pods, even when they are recreated.
pub(crate) fn fence_patch(adoption: &Adoption, workload: &SourceWorkload) -> Value {
    let servers = adoption
        .source
        .servers
        .iter()
        .filter(|(_, it)| it.workload.as_ref() == Some(workload));
    let running = servers
        .clone()
        .filter(|(id, _)| !adoption.stopped.contains(id))
        .count();
    let mut spec = json!({});
    if running < servers.count() {
        spec = json!({"replicas": running, "template": {"spec": {"schedulingGates": [{"name": SCHEDULING_GATE}]}}});
    }
    if let SourceWorkload::StatefulSet(_) = workload {
        spec["persistentVolumeClaimRetentionPolicy"] =
            json!({"whenDeleted": "Retain", "whenScaled": "Retain"});
        if !adoption.can_undo() {
            spec["updateStrategy"] =
                json!({"type": "RollingUpdate", "rollingUpdate": {"partition": running}});
        }
    }
    json!({"spec": spec})
}

/// Returns the patch that starts a stopped single server again. The annotation makes a delayed
/// request to stop it conflict.
pub(crate) fn restart_patch(change_id: &str) -> Value {
    json!({
        "metadata": {"annotations": {labels::CHANGE: change_id}},
        "spec": {"replicas": 1, "template": {"spec": {"schedulingGates": null}}},
    })
}

/// Returns the patch that adds or removes a StatefulSet's gate without restarting any pod. After a
/// swap, recreated pods with their initial member list would form the old ensemble again.
pub(crate) fn gate_patch(is_gated: bool) -> Value {
    let gates = is_gated.then(|| json!([{"name": SCHEDULING_GATE}]));
    json!({"spec": {
        "updateStrategy": {"type": "OnDelete", "rollingUpdate": null},
        "template": {"spec": {"schedulingGates": gates}},
    }})
}
