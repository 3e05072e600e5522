//! Compares the servers' claims with the desired StorageClass and size to find the disks to
//! replace, and writes the records of a move to new disks.

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::Resource as _;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::compare::Compared;
use crate::cluster::change::compare::State;
use crate::cluster::change::delete;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::owned_of_kind;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_optional_fence;
use crate::cluster::change::update;
use crate::cluster::change::update::requested_quantity;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::diff::Difference;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::labels;
use crate::observation::object_facts::qualified_name;

/// Returns the servers' claims that are being deleted, or that no expansion can make as desired.
pub(crate) async fn disks_to_replace(
    cluster: &Cluster,
    desired: &Ensemble,
) -> Result<Vec<(ServerId, PersistentVolumeClaim)>, Fault> {
    let Storage::Claim { size, .. } = &desired.storage else {
        return Ok(Vec::new());
    };
    let mut old = Vec::new();
    for (id, claim) in listed_claims(cluster, desired).await? {
        let stays = claim.metadata.deletion_timestamp.is_none()
            && match &storage_differences(&claim, &desired.storage)[..] {
                [] => true,
                [only] if only.field == SIZE => can_grow(cluster, &claim, size).await?,
                _ => false,
            };
        if !stays {
            old.push((id, claim));
        }
    }
    Ok(old)
}

/// Returns the servers' claims whose class or size is not the desired one.
pub(crate) async fn compare_disks(
    cluster: &Cluster,
    desired: &Ensemble,
) -> Result<Vec<Compared>, Fault> {
    let claims = listed_claims(cluster, desired).await?;
    let compared = claims.iter().map(|(_, claim)| Compared {
        object: qualified_name(claim),
        state: State::Differs,
        fields: storage_differences(claim, &desired.storage),
        loses_fields: false,
        template: None,
    });
    Ok(compared.filter(|it| !it.fields.is_empty()).collect())
}

/// Marks the new disks of the servers that are in sync, other than `leaving`. Otherwise no disk
/// would be marked once the last old one is deleted.
pub(crate) async fn mark_new_disks(
    cluster: &Cluster,
    seen: &Observed,
    leaving: ServerId,
) -> Result<(), Fault> {
    let others = seen
        .serving()
        .map(|(it, _)| it)
        .filter(|it| it.id != leaving);
    let mut all = seen.members.values().filter_map(|it| it.claim.as_ref());
    let Some(marked) = all.find(|it| it.marked) else {
        return Ok(());
    };
    for claim in others
        .filter_map(|it| it.claim.as_ref())
        .filter(|it| !it.marked && seen.name.owns("PersistentVolumeClaim", &it.name))
    {
        let Some(source) = cluster.get::<PersistentVolumeClaim>(&marked.name).await? else {
            break;
        };
        let patch = json!({"metadata": {
            "uid": claim.uid,
            "resourceVersion": claim.version,
            "annotations": {
                labels::FOUNDED: marked.uuid,
                labels::VOTERS: source.annotations().get(labels::VOTERS),
                labels::INTENT: serde_json::to_string(&seen.ensemble()).ok(),
            },
        }});
        let api = cluster.api::<PersistentVolumeClaim>();
        api.patch(&claim.name, &PatchParams::default(), &Patch::Merge(patch))
            .await?;
    }
    Ok(())
}

/// Creates an empty ConfigMap. The intent owns it, so it cannot outlive the ensemble.
pub(crate) async fn create_marker(
    cluster: &Cluster,
    ensemble: &Ensemble,
    name: String,
) -> Result<ConfigMap, Fault> {
    let intent = cluster.get::<ConfigMap>(&ensemble.name.intent()).await?;
    let marker = ConfigMap {
        metadata: labels::tracked_metadata(ensemble, name, labels::common(&ensemble.name)),
        ..ConfigMap::default()
    };
    create_dependent(cluster, &intent.unwrap_or_default(), marker).await
}

/// Creates an object that the garbage collector deletes after `owner`.
pub(crate) async fn create_dependent<K: Object>(
    cluster: &Cluster,
    owner: &ConfigMap,
    mut object: K,
) -> Result<K, Fault> {
    object.owner_references_mut().extend(owner.owner_ref(&()));
    let params = PostParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PostParams::default()
    };
    Ok(cluster.api::<K>().create(&params, &object).await?)
}

/// Deletes one of the ensemble's ConfigMaps if it exists.
pub(crate) async fn remove_marker(
    cluster: &Cluster,
    ensemble: &EnsembleName,
    name: &str,
    fence: Option<Fence<'_>>,
) -> Result<(), Fault> {
    let maps = owned_of_kind::<ConfigMap>(cluster, ensemble, Kind::ConfigMap).await?;
    if let Some(marker) = maps.iter().find(|it| it.name == name) {
        check_optional_fence(cluster, fence).await?;
        delete::remove(cluster, marker, false).await?;
    }
    Ok(())
}

async fn listed_claims(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<Vec<(ServerId, PersistentVolumeClaim)>, Fault> {
    let all: Vec<PersistentVolumeClaim> = cluster.list_all().await?;
    let of = |id| {
        let claim = all
            .iter()
            .find(|it| it.name_any() == ensemble.name.claim(id))?;
        Some((id, claim.clone()))
    };
    Ok(ensemble.roles().into_keys().filter_map(of).collect())
}

async fn can_grow(
    cluster: &Cluster,
    claim: &PersistentVolumeClaim,
    size: &Quantity,
) -> Result<bool, Fault> {
    let phase = claim.status.as_ref().and_then(|it| it.phase.as_deref());
    if phase != Some("Bound") || is_larger(claim, size) {
        return Ok(false);
    }
    match update::grow(cluster, claim, &size.to_string(), true).await {
        Err(fault) if fault.is_resize_unsupported() => Ok(false),
        grown => grown.map(|()| true),
    }
}

const SIZE: &str = "spec.resources.requests.storage";

pub(crate) fn is_larger(claim: &PersistentVolumeClaim, size: &Quantity) -> bool {
    requested_quantity(claim).is_some_and(|it| *size < it)
}

pub(crate) fn class_of(claim: &PersistentVolumeClaim) -> Option<&str> {
    claim.spec.as_ref()?.storage_class_name.as_deref()
}

/// Compares the class, if one is desired, and the request. The capacity may always be larger.
pub(crate) fn storage_differences(
    claim: &PersistentVolumeClaim,
    desired: &Storage,
) -> Vec<Difference> {
    let Storage::Claim { size, class } = desired else {
        return Vec::new();
    };
    let class = class.as_deref().filter(|it| class_of(claim) != Some(it));
    let class = class.map(|want| Difference {
        field: "spec.storageClassName".to_owned(),
        have: class_of(claim).unwrap_or("<none>").to_owned(),
        want: want.to_owned(),
    });
    let request = requested_quantity(claim).filter(|it| it != size);
    let request = request.map(|have| Difference {
        field: SIZE.to_owned(),
        have: have.to_string(),
        want: size.to_string(),
    });
    class.into_iter().chain(request).collect()
}
