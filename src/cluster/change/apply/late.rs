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
use crate::cluster::change::announce::Held;
use crate::cluster::fault::Fault;
use crate::cluster::observe::assemble;
use crate::cluster::observe::facts::described;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::Intent;
use crate::manifest;

impl Cluster {
    /// A preempting change has not observed an object that was created after its announcement.
    /// Tries to delete such an object, unless the ensemble needs it.
    pub(super) async fn unmake_if_overtaken<K: Object>(
        &self,
        object: &K,
        made: &ObjectMeta,
        held: Held<'_>,
    ) -> Result<(), Fault> {
        let Err(fault) = self.hold(held).await else {
            return Ok(());
        };
        // A server that was created late must not start. If it has already started, its resource
        // version has changed and the delete fails.
        let is_server = K::kind(&()) == StatefulSet::KIND;
        if fault.is_stale() && (is_server || !self.needs(held.name, &described(object)).await) {
            let preconditions = Preconditions {
                uid: made.uid.clone(),
                resource_version: made.resource_version.clone(),
            };
            let params = DeleteParams::background().preconditions(preconditions);
            drop(self.api::<K>().delete(&object.name_any(), &params).await);
        }
        Err(fault)
    }

    /// Whether the ensemble needs the object: a concurrent run of the same command may have found
    /// it and finished. Returns true if in doubt.
    async fn needs(&self, name: &EnsembleName, object: &str) -> bool {
        let Ok(map) = self.get::<ConfigMap>(&name.intent()).await else {
            return true;
        };
        let change = map.as_ref().and_then(assemble::change);
        match assemble::intent(map.as_ref()) {
            _ if change.is_some_and(|it| it.aim.verb == Verb::Delete) => false,
            Intent::Known(ensemble) => relied_on(&ensemble).iter().any(|it| it == object),
            Intent::Unreadable(_) => true,
            Intent::Absent => false,
        }
    }
}

/// Returns the objects that the ensemble's servers depend on.
fn relied_on(ensemble: &Ensemble) -> Vec<String> {
    let objects = manifest::build(ensemble);
    let addresses = format!("configmap/{}", ensemble.name.addresses());
    let mut all = vec![
        described(&objects.budget),
        described(&objects.config),
        addresses,
    ];
    all.extend(objects.network_policy.iter().map(described));
    all.extend(objects.services.iter().map(described));
    all
}
