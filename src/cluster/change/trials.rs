//! Observes and removes the trials of a StorageClass or an image. Their claims and pods are listed,
//! and deleted through their owner, because a Role for one ensemble does not name them.

use k8s_openapi::api::core::v1::PersistentVolume;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::storage::v1::StorageClass;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ListParams;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::disk_move::remove_marker;
use crate::cluster::fault::Fault;
use crate::cluster::observe::failure_causes::explain_claim;
use crate::cluster::observe::lists;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::observed::trouble::error_patterns::is_storage_class_missing;
use crate::observation::object_facts;
use crate::observation::temporary_pod::PodState;
use crate::observation::temporary_pod::Stage;

/// The provisioner of a class whose volumes an administrator creates.
const NO_PROVISIONER: &str = "kubernetes.io/no-provisioner";

/// Where the volumes of a StorageClass come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Provisioning {
    Dynamic,
    Manual,
    /// There is no such class, though manually created volumes may have its name.
    NoClass,
}

pub(crate) async fn class_provisioning(
    cluster: &Cluster,
    class: &str,
) -> Result<Provisioning, Fault> {
    let api = Api::<StorageClass>::all(cluster.client.clone());
    let all = lists::list(&api, &ListParams::default()).await?;
    Ok(match all.iter().find(|it| it.name_any() == class) {
        None => Provisioning::NoClass,
        Some(it) if it.provisioner == NO_PROVISIONER => Provisioning::Manual,
        Some(_) => Provisioning::Dynamic,
    })
}

/// Counts the available volumes that a server's claim of this class and size can bind.
pub(crate) async fn bindable_volumes(
    cluster: &Cluster,
    class: &str,
    size: &Quantity,
) -> Result<usize, Fault> {
    let fits = |volume: PersistentVolume| {
        let spec = volume.spec?;
        let capacity: Quantity = spec.capacity?.get("storage")?.0.parse().ok()?;
        let fits = volume.status?.phase? == "Available"
            && spec.claim_ref.is_none()
            && spec.storage_class_name.unwrap_or_default() == class
            && spec.volume_mode.as_deref() != Some("Block")
            && spec.access_modes?.iter().any(|it| it == "ReadWriteOnce")
            && *size <= capacity;
        fits.then_some(())
    };
    let all = lists::list(&Api::all(cluster.client.clone()), &ListParams::default()).await?;
    Ok(all.into_iter().filter_map(fits).count())
}

/// Adds what the trial's claim says to the state of its pod.
pub(crate) async fn with_trial_claim(
    cluster: &Cluster,
    name: &EnsembleName,
    of_pod: PodState,
) -> Result<PodState, Fault> {
    let Some(claim) = trial_object::<PersistentVolumeClaim>(cluster, name).await? else {
        return Ok((Stage::Gone, "someone else deleted its claim".to_owned()));
    };
    let mut claim = object_facts::claim(&claim);
    explain_claim(cluster, &cluster.namespace, &mut claim).await;
    Ok(match (claim.reason, of_pod) {
        (Some(why), _) if is_storage_class_missing(&why) => (Stage::Stopped, why),
        (Some(why), _) => (Stage::Waits, why),
        (None, (stage, why))
            if claim.phase == "Pending"
                && (stage.is_starting() || stage == Stage::Unschedulable) =>
        {
            (
                Stage::Waits,
                format!("the claim has no volume yet (pod: {why})"),
            )
        }
        (None, state) => state,
    })
}

/// Returns whether Kubernetes has asked a provisioner for the trial's volume.
pub(crate) async fn is_trial_provisioned(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<bool, Fault> {
    let claim = trial_object::<PersistentVolumeClaim>(cluster, name).await?;
    let mut keys = claim.iter().flat_map(|it| it.annotations().keys());
    Ok(keys.any(|it| it.ends_with(".kubernetes.io/storage-provisioner")))
}

/// Starts the deletion of the trial. Returns the name of its volume if that may remain.
pub(crate) async fn remove_trial(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<String>, Fault> {
    let claim = trial_object::<PersistentVolumeClaim>(cluster, name).await?;
    let mut remains = None;
    if let Some((uid, volume)) = claim.and_then(|it| it.uid().zip(it.spec?.volume_name))
        && !delete_with_claim(cluster, &volume, &uid)
            .await
            .unwrap_or(false)
    {
        remains = Some(volume);
    }
    remove_marker(cluster, name, &name.disk_trial(), None).await?;
    Ok(remains)
}

pub(crate) async fn is_trial_gone(cluster: &Cluster, name: &EnsembleName) -> Result<bool, Fault> {
    Ok(trial_object::<PersistentVolumeClaim>(cluster, name)
        .await?
        .is_none()
        && trial_object::<Pod>(cluster, name).await?.is_none())
}

/// Returns whether the volume will be deleted with its claim. Overrides the reclaim policy only
/// if it was provisioned for that claim, whose UID is then part of its name.
async fn delete_with_claim(cluster: &Cluster, name: &str, claim_uid: &str) -> Result<bool, Fault> {
    let api = Api::<PersistentVolume>::all(cluster.client.clone());
    let spec = api.get_opt(name).await?.and_then(|it| it.spec);
    if spec
        .and_then(|it| it.persistent_volume_reclaim_policy)
        .as_deref()
        != Some("Retain")
    {
        return Ok(true);
    }
    if !name.ends_with(claim_uid) {
        return Ok(false);
    }
    let patch = json!({"spec": {"persistentVolumeReclaimPolicy": "Delete"}});
    api.patch(name, &PatchParams::default(), &Patch::Merge(patch))
        .await?;
    Ok(true)
}

/// Ignores an object that merely has the trial's name.
async fn trial_object<K: Object>(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<K>, Fault> {
    let name = name.disk_trial();
    let found = cluster.listed::<K>(&name).await?;
    Ok(found.filter(|it| it.owner_references().iter().any(|owner| owner.name == name)))
}
