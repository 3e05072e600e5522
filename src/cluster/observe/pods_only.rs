//! A minimal observation from pods alone, for verbs that only connect to servers and do no
//! planning.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::ConfigMap;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::assemble;
use crate::cluster::observe::assemble::join_one;
use crate::cluster::observe::assemble::names;
use crate::cluster::observe::facts;
use crate::cluster::observe::kept::Kept;
use crate::cluster::observe::kept::Pod;
use crate::cluster::observe::kept::Service;
use crate::cluster::observe::lists;
use crate::cluster::observe::lists::Lists;
use crate::cluster::observe::lists::Scope;
use crate::cluster::server::asking::Asking;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed::Intent;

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
        if let Some(seen) = self.joined(name, pods, Vec::new()) {
            return Ok(Some(seen));
        }
        let (pods, services) = futures::join!(self.pods(&all), self.services());
        match self.joined(name, pods?, services?) {
            Some(seen) => Ok(Some(seen)),
            None => match self.observe(name, Asking::nobody()).await? {
                Some(seen) => Ok(Some(seen)),
                None => self.observe_other(name, Asking::default()).await,
            },
        }
    }

    /// Returns the desired state and the UID of its ConfigMap, in one request.
    pub async fn intent(&self, name: &EnsembleName) -> Result<(Intent, Option<String>), Fault> {
        let map: Option<ConfigMap> = self.get(&name.intent()).await?;
        let ours = map.filter(|map| facts::is_ours(&map.metadata, name));
        let known = |map: ConfigMap| (assemble::intent(Some(&map)), map.metadata.uid);
        Ok(ours.map_or((Intent::Absent, None), known))
    }

    fn joined(
        &self,
        name: &EnsembleName,
        pods: Vec<Kept<Pod>>,
        services: Vec<Kept<Service>>,
    ) -> Option<Observed> {
        let listed = Lists {
            pods,
            services,
            ..Lists::default()
        };
        let key = (self.namespace.clone(), name.to_string());
        let seen = join_one(&listed, &self.namespace, name.clone(), &BTreeMap::new());
        let is_there = seen.members.values().any(|member| member.pod.is_some());
        (names(&listed).contains(&key) && is_there).then_some(seen)
    }

    /// Lists the namespace's Services. Empty if listing is forbidden.
    pub(crate) async fn services(&self) -> Result<Vec<Kept<Service>>, Fault> {
        match lists::facts(&self.api(), &ListParams::default()).await {
            Err(fault) if fault.is_forbidden() => Ok(Vec::new()),
            services => services,
        }
    }
}
