//! Creates and deletes individual servers of an existing ensemble, and sets the disruption budget
//! for their number.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::concurrent_writes::write_all;
use crate::cluster::change::delete;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::delete::owned_of_kind;
use crate::cluster::change::service_ip_config_map::write_addresses;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::manifest;
use crate::manifest::Objects;
use crate::manifest::disruption_budget;
use crate::observation::object_facts;

/// Sets the disruption budget so that all but one of `servers` must stay available.
pub(crate) async fn set_budget(
    cluster: &Cluster,
    ensemble: &Ensemble,
    servers: usize,
    apply_options: ApplyOptions<'_>,
) -> Result<(), Fault> {
    let budget = disruption_budget::budget(ensemble, servers);
    apply_one(cluster, &budget, apply_options).await?;
    Ok(())
}

/// Creates these servers. Configuration and Services come first, because a container sees only
/// those that exist when it is created. Stops at the first error, without rollback.
pub(crate) async fn start_servers(
    cluster: &Cluster,
    ensemble: &Ensemble,
    ids: &BTreeSet<ServerId>,
    apply_options: ApplyOptions<'_>,
) -> Result<(), Fault> {
    let objects = filter_servers(manifest::build(ensemble), ids);
    apply_one(cluster, &objects.config, apply_options).await?;
    let new = apply_options.for_new_object();
    write_all(&objects.services, |it| apply_one(cluster, it, new)).await?;
    write_addresses(cluster, ensemble, apply_options).await?;
    for set in &objects.stateful_sets {
        apply_one(cluster, set, new).await?;
    }
    Ok(())
}

/// Returns the current StatefulSets of these servers.
pub(crate) async fn stateful_sets_of(
    cluster: &Cluster,
    name: &EnsembleName,
    ids: &BTreeSet<ServerId>,
) -> Result<Vec<OwnedObject>, Fault> {
    let names = ids.iter().map(|id| name.stateful_set(*id)).collect();
    owned_by_name::<StatefulSet>(cluster, name, Kind::StatefulSet, names).await
}

/// Returns the Services and claims that these removed servers left behind.
pub(crate) async fn leftover_objects(
    cluster: &Cluster,
    name: &EnsembleName,
    services: &BTreeSet<ServerId>,
    disks: &BTreeSet<ServerId>,
) -> Result<Vec<OwnedObject>, Fault> {
    let both = |id: &ServerId| [name.peer_service(*id), name.election_service(*id)];
    let services = services.iter().flat_map(both).collect();
    let disks = disks.iter().map(|id| name.claim(*id)).collect();
    let mut objects = owned_by_name::<Service>(cluster, name, Kind::Service, services).await?;
    let disks = owned_by_name::<PersistentVolumeClaim>(cluster, name, Kind::Disk, disks);
    objects.extend(disks.await?);
    Ok(objects)
}

/// Deletes the objects. Fails with a conflict if one has changed since it was observed.
pub(crate) async fn remove_all(cluster: &Cluster, objects: &[OwnedObject]) -> Result<(), Fault> {
    for object in objects {
        delete::remove(cluster, object, false).await?;
    }
    Ok(())
}

/// Returns the ensemble's objects that have one of these names.
async fn owned_by_name<K: Object>(
    cluster: &Cluster,
    name: &EnsembleName,
    kind: Kind,
    names: Vec<String>,
) -> Result<Vec<OwnedObject>, Fault> {
    if names.is_empty() {
        return Ok(Vec::new());
    }
    let mut objects = owned_of_kind::<K>(cluster, name, kind).await?;
    objects.retain(|object| names.contains(&object.name));
    Ok(objects)
}

/// Keeps only the Services and StatefulSets of these servers.
fn filter_servers(objects: Objects, ids: &BTreeSet<ServerId>) -> Objects {
    let of_them = |metadata: &ObjectMeta| {
        let id = object_facts::server_id(metadata);
        id.is_some_and(|id| ids.contains(&id))
    };
    let Objects {
        mut services,
        mut stateful_sets,
        ..
    } = objects;
    services.retain(|service| of_them(&service.metadata));
    stateful_sets.retain(|set| of_them(&set.metadata));
    Objects {
        services,
        stateful_sets,
        ..objects
    }
}
