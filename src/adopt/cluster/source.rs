//! Detaches the source of an adoption from its tool, stops its servers, and restarts a stopped
//! single server. It never deletes a disk.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ApiResource;
use kube::api::DeleteParams;
use kube::api::DynamicObject;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::Preconditions;
use serde_json::Value;

use crate::adopt::manifest::helm_release;
use crate::adopt::manifest::source_patches::detach_patch;
use crate::adopt::manifest::source_patches::fence_patch;
use crate::adopt::manifest::source_patches::gate_patch;
use crate::adopt::manifest::source_patches::restart_patch;
use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::fault::Fault;
use crate::cluster::observe::adoption::gated_source_pods;
use crate::cluster::observe::adoption::helm_revisions;
use crate::cluster::observe::adoption::source_pods;
use crate::cluster::observe::adoption::source_workload;
use crate::cluster::observe::adoption::workload_api;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::RELEASE_EDITED;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::intent::labels;
use crate::manifest::credential_secrets;

/// The key of a revision in one of Helm's Secrets.
const RELEASE_KEY: &str = "release";

/// Returns the Secrets of the source's Helm release that name its objects, each with its new content.
pub(crate) async fn helm_edits(
    cluster: &Cluster,
    adoption: &Adoption,
) -> Result<Vec<(Secret, Secret)>, Fault> {
    let Some(release) = &adoption.source.helm_release else {
        return Ok(Vec::new());
    };
    let mut edits: Vec<(Secret, Secret)> = Vec::new();
    for secret in helm_revisions(cluster, release).await? {
        let edited = helm_release::without_source(
            credential_secrets::bytes(&secret, RELEASE_KEY),
            &adoption.source,
        );
        let edited = edited.map_err(|why| {
            Fault::Answer(format!(
                "Helm's Secret {} cannot be edited: {why}",
                secret.name_any()
            ))
        })?;
        if let Some(text) = edited {
            let desired = credential_secrets::with_values(&secret, &[(RELEASE_KEY, Some(&text))]);
            edits.push((secret, desired));
        }
    }
    Ok(edits)
}

pub(crate) async fn detach_source(
    cluster: &Cluster,
    name: &EnsembleName,
    adoption: &Adoption,
) -> Result<(), Fault> {
    let (source, mut patch) = (&adoption.source, detach_patch(name));
    for (existing, desired) in helm_edits(cluster, adoption).await? {
        write_secret(cluster, Some(&existing), &desired).await?;
        patch["metadata"]["annotations"][RELEASE_EDITED] = "true".into();
    }

    for workload in source.workloads() {
        patch_if_exists(
            &workload_api(cluster, workload),
            workload.kind_and_name().1,
            &patch,
        )
        .await?;
    }
    for service in source.services.keys() {
        merge_patch::<Service>(cluster, service, &patch).await?;
    }
    for claim in &source.claims {
        merge_patch::<PersistentVolumeClaim>(cluster, claim, &patch).await?;
    }
    Ok(())
}

/// Stops the servers that the record lists as stopped. Their pods are deleted directly, because
/// a StatefulSet with `OrderedReady` does not scale down while a pod is unready.
pub(crate) async fn fence_source(
    cluster: &Cluster,
    adoption: &Adoption,
    fence: Fence<'_>,
) -> Result<(), Fault> {
    let source = &adoption.source;
    if adoption.stopped == source.ids() && !adoption.can_undo() {
        for budget in &source.overlapping_budgets {
            cluster
                .delete_if_exists::<PodDisruptionBudget>(budget, &DeleteParams::default())
                .await?;
        }
    }
    patch_workloads(cluster, adoption, fence, |workload, _| {
        Some(fence_patch(adoption, workload))
    })
    .await?;
    let pods = source_pods(cluster, source).await?;
    check_fence(cluster, fence).await?;
    for (_, pod) in pods.iter().filter(|(id, pod)| {
        adoption.stopped.contains(id) && pod.metadata.deletion_timestamp.is_none()
    }) {
        delete_old_pod(cluster, pod).await?;
    }
    Ok(())
}

/// Starts a stopped single server again.
pub(crate) async fn restart_source(
    cluster: &Cluster,
    adoption: &Adoption,
    fence: Fence<'_>,
) -> Result<(), Fault> {
    patch_workloads(cluster, adoption, fence, |_, live| {
        let mut patch = restart_patch(fence.id);
        // A StatefulSet could otherwise create the pod from its current revision, which has the gate.
        if live["spec"]["updateStrategy"]["type"] == "RollingUpdate" {
            patch["spec"]["updateStrategy"]["rollingUpdate"]["partition"] = 0.into();
        }
        Some(patch)
    })
    .await
}

/// Sets whether the source's StatefulSets can replace a deleted pod.
pub(crate) async fn gate_source(
    cluster: &Cluster,
    adoption: &Adoption,
    is_gated: bool,
    fence: Fence<'_>,
) -> Result<(), Fault> {
    patch_workloads(cluster, adoption, fence, |workload, _| {
        matches!(workload, SourceWorkload::StatefulSet(_)).then(|| gate_patch(is_gated))
    })
    .await?;
    if is_gated {
        Ok(())
    } else {
        delete_gated_pods(cluster, adoption).await
    }
}

/// A pod keeps its gate when the template loses it.
pub(crate) async fn delete_gated_pods(cluster: &Cluster, adoption: &Adoption) -> Result<(), Fault> {
    for pod in gated_source_pods(cluster, &adoption.source).await? {
        delete_old_pod(cluster, &pod).await?;
    }
    Ok(())
}

async fn delete_old_pod(cluster: &Cluster, pod: &Pod) -> Result<(), Fault> {
    let params = DeleteParams {
        preconditions: Some(Preconditions {
            uid: pod.uid(),
            resource_version: None,
        }),
        ..DeleteParams::default()
    };
    cluster
        .delete_if_exists::<Pod>(&pod.name_any(), &params)
        .await
}

/// Patches the version of each workload that existed while the lease was held.
async fn patch_workloads(
    cluster: &Cluster,
    adoption: &Adoption,
    fence: Fence<'_>,
    build: impl Fn(&SourceWorkload, &Value) -> Option<Value>,
) -> Result<(), Fault> {
    for workload in adoption.source.workloads() {
        let Some(live) = source_workload(cluster, workload).await? else {
            continue;
        };
        let Some(mut patch) = build(workload, &live) else {
            continue;
        };
        check_fence(cluster, fence).await?;
        patch["metadata"]["resourceVersion"] = live["metadata"]["resourceVersion"].clone();
        patch_if_exists(
            &workload_api(cluster, workload),
            workload.kind_and_name().1,
            &patch,
        )
        .await?;
    }
    Ok(())
}

/// Patches an object, unless it was deleted.
pub(super) async fn merge_patch<K: Object>(
    cluster: &Cluster,
    name: &str,
    patch: &Value,
) -> Result<(), Fault> {
    patch_if_exists(
        &cluster.dynamic_api(&ApiResource::erase::<K>(&())),
        name,
        patch,
    )
    .await
}

async fn patch_if_exists(api: &Api<DynamicObject>, name: &str, patch: &Value) -> Result<(), Fault> {
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    match api
        .patch(name, &params, &Patch::Merge(patch))
        .await
        .map_err(Fault::from)
    {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}
