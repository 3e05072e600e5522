//! Manages the claim and the helper pod with which a backup is restored before its ensemble exists.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::PersistentVolumeClaimSpec;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt as _;
use kube::api::DeleteParams;
use kube::api::ListParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use kube::api::Preconditions;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::change::lease_and_fencing;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::intent::labels;
use crate::manifest::restore_pods_and_claims::claim;
use crate::manifest::restore_pods_and_claims::pod_name;
use crate::manifest::user_records::IdentityRecords;

/// The result of preparing the disk for a restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RestoreClaimState {
    /// This run owns the claim and may fill it.
    Acquired,
    /// The claim has just changed or is being deleted. The caller should retry.
    Changing,
    /// An unfinished restore created the claim with another size or StorageClass.
    Mismatched,
    /// The claim already has data.
    Filled,
    /// The claim is of unknown origin.
    Unknown,
}

/// The pod that fills, reads or swaps a disk. All runs use the same name for it, so only its uid tells them apart.
pub(crate) struct HelperPod {
    pub(crate) uid: String,
    pub(crate) is_terminating: bool,
}

/// Creates the claim, or takes over that of an earlier run. The run that marked it last owns
/// it.
pub(crate) async fn prepare_disk(
    cluster: &Cluster,
    claim: &PersistentVolumeClaim,
) -> Result<RestoreClaimState, Fault> {
    let api = cluster.api::<PersistentVolumeClaim>();
    let made = api.create(&PostParams::default(), claim).await;
    match made.map_err(Fault::from) {
        Ok(_) => return Ok(RestoreClaimState::Acquired),
        Err(fault) if fault.is_already_exists() => {}
        Err(fault) => return Err(fault),
    }
    let existing: Option<PersistentVolumeClaim> = cluster.get(&claim.name_any()).await?;
    let Some(existing) = existing else {
        return Ok(RestoreClaimState::Changing);
    };
    let found = classify_claim(&existing, claim);
    if found == RestoreClaimState::Acquired {
        let mark = json!({labels::RESTORING: claim.annotations().get(labels::RESTORING)});
        return if annotate(cluster, &existing, &mark).await? {
            Ok(RestoreClaimState::Acquired)
        } else {
            Ok(RestoreClaimState::Changing)
        };
    }
    Ok(found)
}

/// Returns the state that `prepare_disk` would find. The API server validates the claim and
/// stores nothing.
pub(crate) async fn preview_disk(
    cluster: &Cluster,
    claim: &PersistentVolumeClaim,
) -> Result<RestoreClaimState, Fault> {
    if let Some(existing) = cluster.get(&claim.name_any()).await? {
        return Ok(classify_claim(&existing, claim));
    }
    let params = PostParams {
        dry_run: true,
        ..PostParams::default()
    };
    cluster.api().create(&params, claim).await?;
    Ok(RestoreClaimState::Acquired)
}

/// Annotates a claim. Returns false if it has changed since it was read.
pub(crate) async fn annotate(
    cluster: &Cluster,
    claim: &PersistentVolumeClaim,
    marks: &Value,
) -> Result<bool, Fault> {
    let patch = json!({"metadata": {
        "uid": claim.uid(),
        "resourceVersion": claim.resource_version(),
        "annotations": marks,
    }});
    let (api, patch) = (cluster.api::<PersistentVolumeClaim>(), Patch::Merge(patch));
    let params = PatchParams::default();
    match api
        .patch(&claim.name_any(), &params, &patch)
        .await
        .map_err(Fault::from)
    {
        Err(fault) if fault.is_stale() => Ok(false),
        marked => marked.map(|_| true),
    }
}

pub(crate) async fn create_helper_pod(cluster: &Cluster, pod: &Pod) -> Result<Pod, Fault> {
    Ok(cluster.api().create(&PostParams::default(), pod).await?)
}

/// Deletes the helper pod if it exists and has this UID. `at_once` skips the grace period.
pub(crate) async fn delete_helper_pod(
    cluster: &Cluster,
    name: &EnsembleName,
    uid: &str,
    at_once: bool,
) -> Result<(), Fault> {
    let params = DeleteParams {
        grace_period_seconds: at_once.then_some(0),
        preconditions: Some(Preconditions {
            uid: Some(uid.to_owned()),
            resource_version: None,
        }),
        ..DeleteParams::background()
    };
    match cluster
        .delete_if_exists::<Pod>(&pod_name(name), &params)
        .await
    {
        Err(fault) if !fault.is_stale() => Err(fault),
        _ => Ok(()),
    }
}

/// Returns the helper pod of any run. Ignores a pod of the same name that the plugin did not
/// create.
pub(crate) async fn helper_pod(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<HelperPod>, Fault> {
    let pod: Option<Pod> = cluster.get(&pod_name(name)).await?;
    let ours = |pod: &Pod| {
        pod.labels()
            .get(labels::MANAGED_BY)
            .is_some_and(|it| it == labels::MANAGER)
    };
    Ok(pod.filter(ours).map(|pod| HelperPod {
        uid: pod.uid().unwrap_or_default(),
        is_terminating: pod.metadata.deletion_timestamp.is_some(),
    }))
}

/// Whether a helper pod exists and is not being deleted. It needs only the right to list pods.
pub(crate) async fn has_helper_pod(cluster: &Cluster, name: &EnsembleName) -> bool {
    let named = ListParams::default().fields(&format!("metadata.name={}", pod_name(name)));
    let found = cluster.api::<Pod>().list(&named).await;
    found.is_ok_and(|pods| {
        pods.iter()
            .any(|it| it.metadata.deletion_timestamp.is_none())
    })
}

/// Deletes the helper pod if it blocks the deletion of an unfinished restore's claim. No run
/// owns such a claim.
pub(crate) async fn release_deleted_claim(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<(), Fault> {
    // The pod is read first, so that it cannot belong to a claim that is created later.
    let Some(pod) = helper_pod(cluster, name).await? else {
        return Ok(());
    };
    let is_abandoned = |claim: PersistentVolumeClaim| {
        claim.metadata.deletion_timestamp.is_some()
            && claim.annotations().contains_key(labels::RESTORING)
    };
    let claim = cluster.get(&name.claim(ServerId::any(1))).await?;
    if !pod.is_terminating && claim.is_some_and(is_abandoned) {
        delete_helper_pod(cluster, name, &pod.uid, false).await?;
    }
    Ok(())
}

/// Returns the UUID on the first disk if the disk matches the desired state, holds the backup
/// identified by `mark`, and `create` has not yet started or finished.
pub(crate) async fn awaits_create(
    cluster: &Cluster,
    desired: &Ensemble,
    mark: &str,
) -> Result<Option<String>, Fault> {
    let name = &desired.name;
    let is_it = |it: &PersistentVolumeClaim| {
        it.annotations()
            .get(labels::RESTORED)
            .is_some_and(|its| its == mark)
            && claim(desired, "").is_some_and(|wanted| matches_spec(it, &wanted))
    };
    let Some(disk) = cluster
        .get(&name.claim(ServerId::any(1)))
        .await?
        .filter(is_it)
    else {
        return Ok(None);
    };
    let awaits = match lease_and_fencing::announced(cluster, name).await {
        // A deleted ensemble leaves its Secrets too, but `create` has fenced its disk.
        Err(fault) if fault.is_not_found() => {
            let is_unused = !disk.annotations().contains_key(labels::CHANGE);
            let objects = owned_objects(cluster, name).await?;
            let others = objects
                .iter()
                .filter(|it| !is_unused || it.kind != Kind::Identity);
            others.count() == 1
        }
        change => change?.is_some_and(|it| it.aim.verb == Operation::Create),
    };
    Ok(disk
        .annotations()
        .get(labels::FOUNDED)
        .filter(|_| awaits)
        .cloned())
}

/// Removes the backup's mark from the first disk, because clients will now change the data.
pub(crate) async fn clear_restored_mark(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<(), Fault> {
    let patch = Patch::Merge(json!({"metadata": {"annotations": {labels::RESTORED: null}}}));
    let api = cluster.api::<PersistentVolumeClaim>();
    api.patch(
        &name.claim(ServerId::any(1)),
        &PatchParams::default(),
        &patch,
    )
    .await?;
    Ok(())
}

/// Whether the run with this UUID still owns the claim.
pub(crate) async fn owns_restore_claim(
    cluster: &Cluster,
    claim: &str,
    uuid: &str,
) -> Result<bool, Fault> {
    Ok(owned_restore_claim(cluster, claim, uuid).await?.is_some())
}

async fn owned_restore_claim(
    cluster: &Cluster,
    claim: &str,
    uuid: &str,
) -> Result<Option<PersistentVolumeClaim>, Fault> {
    let existing: Option<PersistentVolumeClaim> = cluster.get(claim).await?;
    let ours = |claim: &PersistentVolumeClaim| {
        let mark = claim.annotations().get(labels::RESTORING);
        claim.metadata.deletion_timestamp.is_none() && mark.is_some_and(|it| it == uuid)
    };
    Ok(existing.filter(ours))
}

/// Marks the disk as bootstrapped with one voter, so that `create` can continue from it.
/// Returns whether the run with the id `run` still owned the claim, or `None` after a concurrent
/// write.
pub(crate) async fn mark_filled(
    cluster: &Cluster,
    ensemble: &Ensemble,
    run: &str,
    uuid: &str,
    mark: &str,
    records: &IdentityRecords,
) -> Result<Option<bool>, Fault> {
    let claim = ensemble.name.claim(ServerId::any(1));
    let Some(existing) = owned_restore_claim(cluster, &claim, run).await? else {
        return Ok(Some(false));
    };
    let intent = serde_json::to_string(ensemble);
    let intent = intent.map_err(|error| Fault::Answer(error.to_string()))?;
    let mut marks = json!({
        labels::FOUNDED: uuid,
        labels::RESTORED: mark,
        labels::VOTERS: "1",
        labels::INTENT: intent,
        labels::RESTORING: Value::Null,
    });
    for (key, value) in records.annotations_for(&existing.metadata) {
        marks[key] = value.into();
    }
    Ok(annotate(cluster, &existing, &marks).await?.then_some(true))
}

/// Adds the ensemble's labels and these records to the version of its identity that was read.
pub(crate) async fn record_in_identity(
    cluster: &Cluster,
    name: &EnsembleName,
    identity: &Secret,
    records: &IdentityRecords,
) -> Result<Secret, Fault> {
    let patch = Patch::Merge(json!({"metadata": {
        "resourceVersion": identity.resource_version(),
        "labels": labels::common(name),
        "annotations": records.annotations_for(&identity.metadata),
    }}));
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    Ok(cluster
        .api()
        .patch(&name.identity(), &params, &patch)
        .await?)
}

fn classify_claim(
    existing: &PersistentVolumeClaim,
    wanted: &PersistentVolumeClaim,
) -> RestoreClaimState {
    let has = |mark| existing.annotations().contains_key(mark);
    match (has(labels::RESTORING), has(labels::FOUNDED)) {
        (true, _) if existing.metadata.deletion_timestamp.is_some() => RestoreClaimState::Changing,
        (true, _) if !matches_spec(existing, wanted) => RestoreClaimState::Mismatched,
        (true, _) => RestoreClaimState::Acquired,
        (false, true) => RestoreClaimState::Filled,
        (false, false) => RestoreClaimState::Unknown,
    }
}

/// Compares size and StorageClass. If no class was requested, any matches, because the cluster
/// fills in its default.
fn matches_spec(existing: &PersistentVolumeClaim, wanted: &PersistentVolumeClaim) -> bool {
    let (Some(existing), Some(wanted)) = (&existing.spec, &wanted.spec) else {
        return false;
    };
    let class = wanted.storage_class_name.as_ref();
    let has_class = class.is_none_or(|class| existing.storage_class_name.as_ref() == Some(class));
    has_class && size(existing) == size(wanted)
}

/// Parses the size, because the API server normalizes it: `1.5Gi` becomes `1536Mi`.
fn size(claim: &PersistentVolumeClaimSpec) -> Option<i128> {
    let requests = claim.resources.as_ref()?.requests.as_ref()?;
    let size: Quantity = requests.get("storage")?.0.parse().ok()?;
    Some(size.units())
}
