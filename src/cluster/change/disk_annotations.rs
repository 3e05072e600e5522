//! Reads and writes the annotations that record which bootstrapped ensemble a disk belongs to.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Claim;
use crate::manifest::identity_secret;

/// The number of attempts on conflict. Controllers write to claims while they are new.
const MARKING_TRIES: usize = 5;

/// The annotations on the disks of a bootstrapped ensemble.
#[derive(Clone, Debug)]
pub(crate) struct DiskMark<'a> {
    /// The ensemble's UUID.
    pub(crate) uuid: &'a str,
    pub(crate) voters: BTreeSet<ServerId>,
    /// The intent, as JSON: empty if it is not known.
    pub(crate) intent: &'a str,
    /// Whether the voters come from the committed configuration. If not, and any disk is marked,
    /// nothing is written: an unmarked disk was created later and is empty.
    pub(crate) committed: bool,
    /// The names of the claims to leave alone.
    pub(crate) skipped: &'a BTreeSet<String>,
    /// The claim of server 1 when the voters were observed.
    pub(crate) first_claim: Option<&'a Claim>,
}

impl DiskMark<'_> {
    /// Whether another command has given the first disk a new UUID since the voters were observed, as a restore does. The
    /// observed voters then belong to data that has been replaced.
    fn is_outdated_by(&self, claim: &PersistentVolumeClaim) -> bool {
        let Some(observed) = self.first_claim.filter(|it| it.name == claim.name_any()) else {
            return false;
        };
        let (now, ours) = (claim.annotations(), self.annotations());
        let uuid = now.get(labels::FOUNDED);
        let is_our_mark = [labels::FOUNDED, labels::VOTERS]
            .iter()
            .all(|key| now.get(*key) == ours.get(*key));
        uuid.is_some() && uuid != observed.uuid.as_ref() && !is_our_mark
    }

    fn annotations(&self) -> BTreeMap<String, String> {
        let voters = identity_secret::id_list(self.voters.iter().copied());
        BTreeMap::from([
            (labels::FOUNDED.to_owned(), self.uuid.to_owned()),
            (labels::VOTERS.to_owned(), voters),
            (labels::INTENT.to_owned(), self.intent.to_owned()),
        ])
    }
}

/// Marks the disks as bootstrapped, so that `create` never bootstraps a new ensemble on them.
pub(crate) async fn mark_disks(
    cluster: &Cluster,
    name: &EnsembleName,
    disk_mark: &DiskMark<'_>,
) -> Result<(), Fault> {
    for _ in 1..MARKING_TRIES {
        match mark_disks_once(cluster, name, disk_mark).await {
            Err(fault) if fault.is_stale() => {}
            result => return result,
        }
    }
    mark_disks_once(cluster, name, disk_mark).await
}

/// Makes one attempt. A concurrent write to a claim causes a conflict.
async fn mark_disks_once(
    cluster: &Cluster,
    name: &EnsembleName,
    disk_mark: &DiskMark<'_>,
) -> Result<(), Fault> {
    let claims = cluster.list_own::<PersistentVolumeClaim>(name).await?;
    if claims.iter().any(|it| disk_mark.is_outdated_by(it)) {
        return Ok(());
    }
    let uuids = claims
        .iter()
        .filter_map(|it| it.annotations().get(labels::FOUNDED));
    let uuids: BTreeSet<&String> = uuids.collect();
    if !uuids.is_empty() && !disk_mark.committed {
        return Ok(());
    }
    let mut marks = disk_mark.annotations();
    // If all disks agree on a UUID, a differing Secret is wrong, and only these marks can
    // repair it.
    if let Some(agreed) = uuids
        .first()
        .filter(|it| uuids.len() == 1 && !it.is_empty())
    {
        marks.insert(labels::FOUNDED.to_owned(), (*agreed).clone());
    }
    let differs = |claim: &PersistentVolumeClaim| {
        let current = claim.annotations();
        !disk_mark.skipped.contains(&claim.name_any())
            && marks
                .iter()
                .any(|(key, value)| current.get(key) != Some(value))
    };
    for claim in claims.iter().filter(|it| differs(it)) {
        let patch = json!({"metadata": {
            "uid": claim.uid(),
            "resourceVersion": claim.resource_version(),
            "annotations": marks,
        }});
        let (name, params) = (claim.name_any(), PatchParams::default());
        let api = cluster.api::<PersistentVolumeClaim>();
        api.patch(&name, &params, &Patch::Merge(patch)).await?;
    }
    Ok(())
}

/// Returns the ensemble's UUID from its Secret, or else from its disks.
///
/// # Errors
/// [`Fault::NotFound`] if there is neither a Secret nor a marked disk.
pub(crate) async fn uuid(cluster: &Cluster, name: &EnsembleName) -> Result<String, Fault> {
    let found = cluster.api::<Secret>().get(&name.identity()).await;
    let secret = match found.map_err(Fault::from) {
        Err(fault) if fault.is_not_found() => {
            return uuid_on_disks(cluster, name).await?.ok_or(fault);
        }
        found => found?,
    };
    let uuid = secret
        .data
        .as_ref()
        .and_then(|data| data.get(identity_secret::ENSEMBLE));
    Ok(uuid
        .map(|bytes| String::from_utf8_lossy(&bytes.0).into_owned())
        .unwrap_or_default())
}

/// The UUID on any of the ensemble's disks.
async fn uuid_on_disks(cluster: &Cluster, name: &EnsembleName) -> Result<Option<String>, Fault> {
    let claims = cluster.list_own::<PersistentVolumeClaim>(name).await?;
    let mark = |claim: &PersistentVolumeClaim| claim.annotations().get(labels::FOUNDED).cloned();
    Ok(claims.iter().find_map(mark))
}
