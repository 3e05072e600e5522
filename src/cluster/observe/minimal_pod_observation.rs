//! A minimal observation from pods alone, for verbs that only connect to servers and do no
//! planning.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::ConfigMap;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::cluster::observe::lists::Scope;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Intent;
use crate::ensemble::store;
use crate::observation::assemble::assemble_ensemble;
use crate::observation::assemble::ensemble_names;
use crate::observation::object_facts;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Pod;
use crate::observation::object_summary::Service;
use crate::observation::object_summary::Summary;

impl Cluster {
    /// Observes an ensemble's servers and pods. Takes one request, two more in parallel for a
    /// manually created ensemble, and more for a third-party one. Falls back to
    /// [`Cluster::observe`] if there are no pods. Returns `None` if there are no objects.
    pub(crate) async fn observe_pods(
        &self,
        name: &EnsembleName,
    ) -> Result<Option<Observed>, Fault> {
        let all = Scope {
            namespace: Some(self.namespace.clone()),
            ..Scope::default()
        };
        let ours = Scope {
            instance: Some(name.to_string()),
            ..all.clone()
        };
        let pods = self.pods(&ours).await?;
        if let Some(seen) = self.assemble_from_pods(name, pods, Vec::new()) {
            return Ok(Some(seen));
        }
        let (pods, services) = futures::join!(self.pods(&all), self.services());
        match self.assemble_from_pods(name, pods?, services?) {
            Some(seen) => Ok(Some(seen)),
            None => match Box::pin(self.observe(name, ProbeOptions::nobody())).await? {
                Some(seen) => Ok(Some(seen)),
                None => Box::pin(self.observe_third_party(name, ProbeOptions::default())).await,
            },
        }
    }

    /// Returns the desired state and the UID of its ConfigMap, in one request.
    pub async fn intent(&self, name: &EnsembleName) -> Result<(Intent, Option<String>), Fault> {
        let map: Option<ConfigMap> = self.get(&name.intent()).await?;
        let ours = map.filter(|map| object_facts::is_ours(&map.metadata, name));
        let known = |map: ConfigMap| (store::intent(Some(&map)), map.metadata.uid);
        Ok(ours.map_or((Intent::Absent, None), known))
    }

    /// Returns the announced change, for a user who may list ConfigMaps but not get them.
    pub(crate) async fn listed_announcement(
        &self,
        name: &EnsembleName,
    ) -> Result<Option<Announcement>, Fault> {
        let own = ListParams::default().labels(&format!("{}={name}", labels::INSTANCE));
        let maps: Vec<ConfigMap> = lists::list(&self.api(), &own).await?;
        let intent = maps
            .iter()
            .find(|it| it.metadata.name == Some(name.intent()));
        Ok(intent.and_then(store::change))
    }

    fn assemble_from_pods(
        &self,
        name: &EnsembleName,
        pods: Vec<Summary<Pod>>,
        services: Vec<Summary<Service>>,
    ) -> Option<Observed> {
        let listed = ObjectLists {
            pods,
            services,
            ..ObjectLists::default()
        };
        let key = (self.namespace.clone(), name.to_string());
        let seen = assemble_ensemble(
            &listed,
            &self.namespace,
            name.clone(),
            &BTreeMap::new(),
            self.now(),
        );
        let is_there = seen.members.values().any(|member| member.pod.is_some());
        (ensemble_names(&listed).contains(&key) && is_there).then_some(seen)
    }

    /// Lists the namespace's Services. Empty if listing is forbidden.
    pub(crate) async fn services(&self) -> Result<Vec<Summary<Service>>, Fault> {
        match lists::list_summaries(&self.api(), &ListParams::default()).await {
            Err(fault) if fault.is_forbidden() => Ok(Vec::new()),
            services => services,
        }
    }
}
