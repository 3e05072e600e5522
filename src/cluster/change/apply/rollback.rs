//! Rolls back an object that was created after its change had ended.

use k8s_openapi::Resource as _;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::ResourceExt as _;
use kube::api::DeleteParams;
use kube::api::Preconditions;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::Phase;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::Intent;
use crate::ensemble::store;
use crate::manifest;
use crate::observation::object_facts::qualified_name;

/// A preempting change has not observed an object that was created after its announcement.
/// Tries to delete such an object, unless the ensemble needs it.
pub(super) async fn roll_back_if_preempted<K: Object>(
    cluster: &Cluster,
    object: &K,
    made: &ObjectMeta,
    fence: Fence<'_>,
) -> Result<(), Fault> {
    let Err(fault) = check_fence(cluster, fence).await else {
        return Ok(());
    };
    // A server that was created late must not start. If it has already started, its resource
    // version has changed and the delete fails.
    let is_server = K::kind(&()) == StatefulSet::KIND;
    if fault.is_stale()
        && (is_server || !is_object_needed(cluster, fence.name, &qualified_name(object)).await)
    {
        let preconditions = Preconditions {
            uid: made.uid.clone(),
            resource_version: made.resource_version.clone(),
        };
        let params = DeleteParams::background().preconditions(preconditions);
        drop(cluster.api::<K>().delete(&object.name_any(), &params).await);
    }
    Err(fault)
}

/// Whether the ensemble needs the object: a concurrent run of the same command may have found
/// it and finished. Returns true if in doubt.
async fn is_object_needed(cluster: &Cluster, name: &EnsembleName, object: &str) -> bool {
    let Ok(map) = cluster.get::<ConfigMap>(&name.intent()).await else {
        return true;
    };
    let change = map.as_ref().and_then(store::change);
    match store::intent(map.as_ref()) {
        _ if change.is_some_and(|it| it.aim.verb == Operation::Delete) => false,
        Intent::Known(ensemble) => {
            server_dependencies(&ensemble).iter().any(|it| it == object)
                || adoption_may_need(&ensemble, object)
        }
        Intent::Unreadable(_) => true,
        Intent::Absent => false,
    }
}

/// An adoption has further Services, policies and scripts while it runs, and its inherited names stay.
fn adoption_may_need(ensemble: &Ensemble, object: &str) -> bool {
    match ensemble.adoption.as_ref().map(|it| it.phase) {
        None | Some(Phase::Undoing) => false,
        Some(Phase::Done) => {
            let inherited = ensemble.adoption_record().source.services;
            object.starts_with("endpointslice.")
                || object.starts_with("endpoints/")
                || object == format!("service/{}", ensemble.name.inherited_service())
                || inherited.keys().any(|it| object == format!("service/{it}"))
        }
        Some(_) => true,
    }
}

/// Returns the objects that the ensemble's servers depend on.
fn server_dependencies(ensemble: &Ensemble) -> Vec<String> {
    let objects = manifest::build(ensemble);
    let addresses = format!("configmap/{}", ensemble.name.addresses());
    let mut all = vec![qualified_name(&objects.config), addresses];
    all.extend(objects.wanted_budget().map(qualified_name));
    all.extend(objects.network_policy.iter().map(qualified_name));
    all.extend(objects.services.iter().map(qualified_name));
    all
}
