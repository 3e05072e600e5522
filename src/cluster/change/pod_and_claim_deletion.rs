//! Evicts and deletes pods, deletes claims, and marks pod templates for a restart.
//!
//! Deletions are conditional on UID and resource version, so they spare a replacement of the same
//! name and an object that another change has fenced.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use kube::api::DeleteParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use kube::api::Preconditions;
use kube::core::Status;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::objects::ignore_not_found;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed;
use crate::observation::object_facts::stateful_set::RESTARTED;

/// Sets the restart timestamp on these servers' pod templates, which makes their pods outdated.
/// With `OnDelete`, this deletes no pod. Stops at the first error, without rollback.
pub(crate) async fn mark_templates(
    cluster: &Cluster,
    name: &EnsembleName,
    servers: &BTreeSet<ServerId>,
    when: &str,
) -> Result<(), Fault> {
    for id in servers {
        mark_template(cluster, name, *id, when).await?;
    }
    Ok(())
}

/// Copies each pod's restart timestamp to the template of its recreated StatefulSet, so that
/// the pod does not count as outdated.
pub(crate) async fn preserve_restart_marks(
    cluster: &Cluster,
    name: &EnsembleName,
    servers: &BTreeSet<ServerId>,
) -> Result<(), Fault> {
    for id in servers {
        let pod: Option<Pod> = cluster.get(&name.pod(*id)).await?;
        let annotations = pod.and_then(|pod| pod.metadata.annotations);
        if let Some(when) = annotations.as_ref().and_then(|all| all.get(RESTARTED)) {
            mark_template(cluster, name, *id, when).await?;
        }
    }
    Ok(())
}

/// Uses a merge patch. If an apply set the annotation, the next apply without it would remove
/// it.
async fn mark_template(
    cluster: &Cluster,
    name: &EnsembleName,
    id: ServerId,
    when: &str,
) -> Result<(), Fault> {
    let mark = json!({"spec": {"template": {"metadata": {"annotations": {RESTARTED: when}}}}});
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    let api = cluster.api::<StatefulSet>();
    let set = name.stateful_set(id);
    api.patch(&set, &params, &Patch::Merge(&mark)).await?;
    Ok(())
}

/// Evicts a pod if the disruption budget allows. Succeeds if the pod does not exist.
///
/// # Errors
/// `Fault::is_stale` if the pod was modified or replaced.
pub(crate) async fn evict(cluster: &Cluster, pod: &observed::Pod) -> Result<(), Fault> {
    // `Api::evict` in kube 5.0 sends `delete_options`, which the API server ignores, so the UID
    // would not be checked.
    let eviction = json!({
        "apiVersion": "policy/v1",
        "kind": "Eviction",
        "metadata": {"name": pod.name},
        "deleteOptions": {"preconditions": {"uid": pod.uid, "resourceVersion": pod.version}},
    });
    let (api, params) = (cluster.api::<Pod>(), PostParams::default());
    let evicted = api.create_subresource("eviction", &pod.name, &params, &eviction);
    let evicted: Result<Status, kube::Error> = evicted.await;
    ignore_not_found(evicted.map(drop))
}

/// Deletes a pod if it exists. `grace` overrides its grace period in seconds; 0 does not wait
/// for the node to confirm that the containers have stopped.
///
/// # Errors
/// `Fault::is_stale` if the pod was modified or replaced.
pub(crate) async fn delete_pod(
    cluster: &Cluster,
    pod: &observed::Pod,
    grace: Option<u32>,
) -> Result<(), Fault> {
    let params = DeleteParams {
        grace_period_seconds: grace,
        ..delete_preconditions(&pod.uid, &pod.version)
    };
    cluster.delete_if_exists::<Pod>(&pod.name, &params).await
}

/// Removes a terminating pod from the endpoints of its Services by deleting a selector label.
/// Fails if the pod no longer exists or was replaced, which the UID detects.
pub(crate) async fn remove_from_services(
    cluster: &Cluster,
    pod: &observed::Pod,
) -> Result<(), Fault> {
    let patch = json!({"metadata": {"uid": pod.uid, "labels": {labels::APPLICATION: null}}});
    let api = cluster.api::<Pod>();
    api.patch(&pod.name, &PatchParams::default(), &Patch::Merge(&patch))
        .await?;
    Ok(())
}

/// Deletes a claim if it exists. The deletion completes once no pod uses the claim.
///
/// # Errors
/// `Fault::is_stale` if the claim was modified or replaced.
pub(crate) async fn delete_claim(cluster: &Cluster, claim: &observed::Claim) -> Result<(), Fault> {
    let params = delete_preconditions(&claim.uid, &claim.version);
    cluster
        .delete_if_exists::<PersistentVolumeClaim>(&claim.name, &params)
        .await
}

/// Returns delete parameters with UID and resource version preconditions.
pub(crate) fn delete_preconditions(uid: &str, version: &str) -> DeleteParams {
    DeleteParams {
        preconditions: Some(Preconditions {
            uid: Some(uid.to_owned()),
            resource_version: Some(version.to_owned()),
        }),
        ..DeleteParams::background()
    }
}
