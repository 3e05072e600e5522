//! Reads and updates the objects of an ensemble that restarts from one disk. Each update is
//! conditional on the observed resource version.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::ByteString;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::delete::owned_object;
use crate::cluster::change::delete::owned_of_kind;
use crate::cluster::change::delete::remaining_pods;
use crate::cluster::change::restore_disk;
use crate::cluster::fault::Fault;
use crate::cluster::observe::preflight::known_identity;
use crate::cluster::observe::preflight::server_of_disk;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Seeded;
use crate::ensemble::intent::labels;
use crate::manifest::identity_secret;
use crate::manifest::restore_pods_and_claims::empty_claim;
use crate::observation::object_facts;
use crate::plan::restore::Disk;
use crate::plan::restore::RestoreState;

/// The objects observed for an in-place restore.
pub(crate) struct RestoreObjects {
    pub(crate) sets: Vec<OwnedObject>,
    pods: Vec<String>,
    claims: BTreeMap<ServerId, PersistentVolumeClaim>,
    secret: Option<Secret>,
}

impl RestoreObjects {
    /// Returns the input of the restore planner.
    pub(crate) fn restore_state(&self) -> RestoreState {
        let disk = |claim: &PersistentVolumeClaim| Disk {
            uid: claim.uid().unwrap_or_default(),
            going: claim.metadata.deletion_timestamp.is_some(),
            lost: claim
                .status
                .as_ref()
                .is_some_and(|it| it.phase.as_deref() == Some("Lost")),
            founded: claim.annotations().get(labels::FOUNDED).cloned(),
        };
        RestoreState {
            has_sets: !self.sets.is_empty(),
            pods: self.pods.clone(),
            disks: self.claims.iter().map(|(id, it)| (*id, disk(it))).collect(),
            identity: self.secret.as_ref().map(|it| known_identity(it).uuid),
        }
    }

    /// Whether the server's claim records voters, and the server is none of them.
    pub(crate) fn is_marked_as_non_voter(&self, id: ServerId) -> bool {
        let voters = self
            .claims
            .get(&id)
            .map(|it| object_facts::ids(&it.metadata, labels::VOTERS));
        voters.is_some_and(|it| !it.is_empty() && !it.contains(&id))
    }

    /// The disks of these servers.
    pub(crate) fn disks(&self, ids: &BTreeSet<ServerId>) -> Vec<OwnedObject> {
        let claims = ids.iter().filter_map(|id| self.claims.get(id));
        claims.map(|it| owned_object(it, Kind::Disk)).collect()
    }
}

/// Reads the StatefulSets first, then their pods, then the claims and the Secret that pods use.
pub(crate) async fn restore_objects(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<RestoreObjects, Fault> {
    let sets = owned_of_kind::<StatefulSet>(cluster, name, Kind::StatefulSet).await?;
    let pods = remaining_pods(cluster, name).await?;
    let claims: Vec<PersistentVolumeClaim> = cluster.list_own(name).await?;
    let claims = claims
        .into_iter()
        .filter_map(|it| Some((server_of_disk(&it, name)?, it)))
        .collect();
    Ok(RestoreObjects {
        sets,
        pods,
        claims,
        secret: cluster.get(&name.identity()).await?,
    })
}

/// Creates the first disk.
pub(crate) async fn create_first_disk(cluster: &Cluster, ensemble: &Ensemble) -> Result<(), Fault> {
    if let Some(claim) = empty_claim(ensemble) {
        cluster.api().create(&PostParams::default(), &claim).await?;
    }
    Ok(())
}

/// Marks the seeded disk, if it still exists, with its UUID and server 1 as the only voter. Returns
/// false if the claim has changed. The disk may be new, so it also gets the intent, which `create`
/// needs if the ensemble is deleted before its servers have started.
pub(crate) async fn mark_seeded(
    cluster: &Cluster,
    found: &RestoreObjects,
    ensemble: &Ensemble,
    seeded: &Seeded,
) -> Result<bool, Fault> {
    let first = found.claims.get(&ServerId::any(1));
    let Some(claim) = first.filter(|it| it.uid().as_ref() == Some(&seeded.disk)) else {
        return Ok(true);
    };
    let intent = serde_json::to_string(ensemble);
    let intent = intent.map_err(|error| Fault::Answer(error.to_string()))?;
    let marks = json!({labels::FOUNDED: seeded.uuid, labels::VOTERS: "1", labels::INTENT: intent});
    restore_disk::annotate(cluster, claim, &marks).await
}

/// Sets the UUID in the identity Secret, and keeps the password.
pub(crate) async fn set_identity_uuid(
    cluster: &Cluster,
    found: &RestoreObjects,
    uuid: &str,
) -> Result<(), Fault> {
    if let Some(secret) = &found.secret {
        let patch = Patch::Merge(json!({
            "metadata": {"uid": secret.uid(), "resourceVersion": secret.resource_version()},
            "data": {identity_secret::ENSEMBLE: ByteString(uuid.into())},
        }));
        cluster
            .api::<Secret>()
            .patch(&secret.name_any(), &PatchParams::default(), &patch)
            .await?;
    }
    Ok(())
}
