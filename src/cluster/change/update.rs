//! Updates an ensemble's objects to their desired state, expands its disks, and deletes old
//! configuration ConfigMaps. A dry run refuses a volume expansion that the StorageClass forbids.
//! Holds the limit of the wait to recreate a StatefulSet.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::ResourceExt as _;
use kube::api::DeleteParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::Preconditions;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::apply::apply_to_live_version;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::custom_metadata;
use crate::cluster::change::custom_metadata::claim_differences;
use crate::cluster::change::custom_metadata::storage_request;
use crate::cluster::change::delete;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::owned_of_kind;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::lease_and_fencing::check_optional_fence;
use crate::cluster::change::pod_and_claim_deletion::preserve_restart_marks;
use crate::cluster::change::service_ip_config_map::address_file;
use crate::cluster::change::service_ip_config_map::create_at_former_address;
use crate::cluster::change::service_ip_config_map::write_addresses;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::store;
use crate::manifest;
use crate::manifest::config_maps;
use crate::observation::object_facts;
use crate::observation::object_facts::qualified_name;

/// How often and at what interval one step waits for the garbage collector to release StatefulSets.
/// The lease is not renewed meanwhile.
const DELETION_WAITS: u32 = 40;
const DELETION_INTERVAL: Duration = Duration::from_millis(200);

/// Whether a StatefulSet can be applied.
#[derive(PartialEq)]
enum SetState {
    Present,
    /// The old StatefulSet is being deleted.
    Deleting,
    Absent,
}

/// The outcome of updating objects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum UpdateOutcome {
    /// All objects are as desired.
    All,
    /// This object is still being deleted, and must then be recreated.
    Deleting(String),
}

/// Updates the named objects to the desired state. Stops at the first error, without rollback.
pub(crate) async fn apply_changed(
    cluster: &Cluster,
    desired: &Ensemble,
    objects: &[String],
    apply_options: ApplyOptions<'_>,
) -> Result<UpdateOutcome, Fault> {
    let wanted = |described: String| objects.contains(&described);
    let mut changed = manifest::build(desired);
    match changed.wanted_budget() {
        _ if !wanted(qualified_name(&changed.budget)) => {}
        Some(budget) => apply_to_live_version(cluster, budget, apply_options).await?,
        None => {
            remove_own::<PodDisruptionBudget>(cluster, &desired.name, Kind::Budget, apply_options)
                .await?;
        }
    }
    match &changed.network_policy {
        Some(policy) if wanted(qualified_name(policy)) => {
            apply_to_live_version(cluster, policy, apply_options).await?;
        }
        None if objects.iter().any(|it| it.starts_with("networkpolicy")) => {
            remove_own::<NetworkPolicy>(cluster, &desired.name, Kind::NetworkPolicy, apply_options)
                .await?;
        }
        _ => {}
    }
    let former = address_file(cluster, desired).await?.former(&desired.name);
    for service in changed
        .services
        .iter()
        .filter(|it| wanted(qualified_name(*it)))
    {
        let make =
            async |service: &Service| apply_to_live_version(cluster, service, apply_options).await;
        create_at_former_address(service, &former, make).await?;
    }
    if wanted(qualified_name(&changed.config)) {
        apply_to_live_version(cluster, &changed.config, apply_options).await?;
    }
    write_addresses(cluster, desired, apply_options).await?;
    Box::pin(custom_metadata::relabel(
        cluster,
        desired,
        objects,
        apply_options.held,
    ))
    .await?;
    changed
        .stateful_sets
        .retain(|set| wanted(qualified_name(set)));
    let mut waits = 0..DELETION_WAITS;
    // Each is recreated before the next is deleted, so that an interruption leaves at most one
    // pod without its StatefulSet.
    for set in &changed.stateful_sets {
        let state = prepare_stateful_set(cluster, set, apply_options).await?;
        while state == SetState::Deleting
            && cluster.get::<StatefulSet>(&set.name_any()).await?.is_some()
        {
            if waits.next().is_none() {
                return Ok(UpdateOutcome::Deleting(qualified_name(set)));
            }
            tokio::time::sleep(DELETION_INTERVAL).await;
        }
        apply_to_live_version(cluster, set, apply_options).await?;
        let id = object_facts::server_id(&set.metadata).filter(|_| state != SetState::Present);
        preserve_restart_marks(cluster, &desired.name, &id.into_iter().collect()).await?;
    }
    Ok(UpdateOutcome::All)
}

/// Returns the servers whose disks are kept and smaller than `size`. Fails if a dry run shows
/// that their StorageClass does not allow expansion.
pub(crate) async fn undersized_disks(
    cluster: &Cluster,
    desired: &Ensemble,
    size: &Quantity,
    is_kept: impl Fn(ServerId) -> bool,
) -> Result<BTreeSet<ServerId>, Fault> {
    let mut small = BTreeSet::new();
    for (id, claim) in claims(cluster, desired).await? {
        if is_kept(id) && requested_quantity(&claim).is_some_and(|current| current < *size) {
            grow(cluster, &claim, &size.to_string(), true).await?;
            small.insert(id);
        }
    }
    Ok(small)
}

/// Returns the largest storage request of the ensemble's claims, if it has any.
pub(crate) async fn largest_disk(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<Option<Quantity>, Fault> {
    let claims = claims(cluster, ensemble).await?;
    Ok(claims
        .iter()
        .filter_map(|(_, claim)| requested_quantity(claim))
        .max())
}

/// Returns the storage request of each server's claim.
pub(crate) async fn requested_sizes(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<BTreeMap<ServerId, Quantity>, Fault> {
    let claims = cluster.list_own::<PersistentVolumeClaim>(name).await?;
    let sizes = claims
        .iter()
        .filter_map(|it| object_facts::server_id(&it.metadata).zip(requested_quantity(it)));
    Ok(sizes.collect())
}

/// Returns the existing claims of the ensemble's servers.
async fn claims(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<Vec<(ServerId, PersistentVolumeClaim)>, Fault> {
    let mut claims = Vec::new();
    for id in ensemble.roles().into_keys() {
        let found: Option<PersistentVolumeClaim> = cluster.get(&ensemble.name.claim(id)).await?;
        claims.extend(found.map(|claim| (id, claim)));
    }
    Ok(claims)
}

/// Requests the expansion of these servers' disks to `size`.
pub(crate) async fn grow_disks(
    cluster: &Cluster,
    name: &EnsembleName,
    servers: &BTreeSet<ServerId>,
    size: &str,
) -> Result<(), Fault> {
    for claim in cluster.list_all::<PersistentVolumeClaim>().await? {
        if servers.iter().any(|id| name.claim(*id) == claim.name_any()) {
            grow(cluster, &claim, size, false).await?;
        }
    }
    Ok(())
}

/// Returns the desired state before the last `update`.
pub(crate) async fn previous_intent(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<Ensemble>, Fault> {
    let map: Option<ConfigMap> = cluster.get(&name.intent()).await?;
    store::previous_intent(&map.unwrap_or_default()).map_err(|error| {
        Fault::Answer(format!(
            "{} of ConfigMap {}: {error}",
            store::BEFORE,
            name.intent()
        ))
    })
}

/// Deletes all configuration ConfigMaps except the desired one, and returns their names.
pub(crate) async fn remove_old_configs(
    cluster: &Cluster,
    desired: &Ensemble,
    fence: Fence<'_>,
) -> Result<Vec<String>, Fault> {
    let mut used = Vec::from_iter(config_maps::config(desired).metadata.name);
    used.extend(
        desired
            .kept_config()
            .iter()
            .flat_map(|it| it.names.values().cloned()),
    );
    let prefix = desired.name.config_prefix();
    let maps = owned_of_kind::<ConfigMap>(cluster, &desired.name, Kind::ConfigMap).await?;
    let old = |name: &String| name.starts_with(&prefix) && !used.contains(name);
    check_fence(cluster, fence).await?;
    let mut removed = Vec::new();
    for map in maps.into_iter().filter(|map| old(&map.name)) {
        delete::remove(cluster, &map, false).await?;
        removed.push(map.to_string());
    }
    Ok(removed)
}

async fn remove_own<K: Object>(
    cluster: &Cluster,
    name: &EnsembleName,
    kind: Kind,
    apply_options: ApplyOptions<'_>,
) -> Result<(), Fault> {
    let own = owned_of_kind::<K>(cluster, name, kind).await?;
    check_optional_fence(cluster, apply_options.held).await?;
    for object in own {
        delete::remove(cluster, &object, false).await?;
    }
    Ok(())
}

/// A StatefulSet whose claims must have another size, class or labels is recreated; its pod stays, and the new StatefulSet adopts it.
async fn prepare_stateful_set(
    cluster: &Cluster,
    set: &StatefulSet,
    apply_options: ApplyOptions<'_>,
) -> Result<SetState, Fault> {
    let name = set.name_any();
    let live: Option<StatefulSet> = cluster.get(&name).await?;
    let goes = |live: &StatefulSet| {
        let ends = live.metadata.deletion_timestamp.is_some();
        ends || !claim_differences(live, set).is_empty()
    };
    let live = match live {
        None => return Ok(SetState::Absent),
        Some(live) if goes(&live) => live,
        Some(_) => return Ok(SetState::Present),
    };
    check_optional_fence(cluster, apply_options.held).await?;
    let params = DeleteParams {
        preconditions: Some(Preconditions {
            uid: live.uid(),
            resource_version: live.resource_version(),
        }),
        ..DeleteParams::orphan()
    };
    let deleted = cluster.api::<StatefulSet>().delete(&name, &params).await;
    match deleted.map_err(Fault::from) {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(SetState::Deleting),
    }
}

pub(super) async fn grow(
    cluster: &Cluster,
    claim: &PersistentVolumeClaim,
    size: &str,
    dry_run: bool,
) -> Result<(), Fault> {
    let patch = json!({
        "metadata": {"uid": claim.metadata.uid},
        "spec": {"resources": {"requests": {"storage": size}}},
    });
    let params = PatchParams {
        dry_run,
        ..PatchParams::default()
    };
    let api = cluster.api::<PersistentVolumeClaim>();
    api.patch(&claim.name_any(), &params, &Patch::Merge(patch))
        .await?;
    Ok(())
}

/// Returns the storage request of a claim, if it can be parsed.
pub(crate) fn requested_quantity(claim: &PersistentVolumeClaim) -> Option<Quantity> {
    storage_request(claim)?.parse().ok()
}
