//! Observes ensembles: joins Kubernetes objects and server responses, per server, into
//! [`Observed`].

pub mod again;
pub(crate) mod assemble;
pub(crate) mod by_ensemble;
pub(crate) mod by_hand;
pub(crate) mod causes;
pub mod client_services;
pub(crate) mod facts;
pub(crate) mod foreign;
pub(crate) mod hidden;
pub(crate) mod kept;
pub mod lists;
pub mod logs;
pub(crate) mod names;
pub(crate) mod news;
pub(crate) mod others;
pub mod pods_only;
pub mod preflight;
pub(crate) mod probe_all;
pub(crate) mod relabelled;
pub(crate) mod routes;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::assemble::join_one;
use crate::cluster::observe::assemble::names;
use crate::cluster::observe::by_ensemble::Parts;
use crate::cluster::observe::kept::Kept;
use crate::cluster::observe::kept::Pod;
use crate::cluster::observe::lists::CHUNK;
use crate::cluster::observe::lists::Lists;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::probe_all::probe_all;
use crate::cluster::observe::relabelled::restored;
use crate::cluster::server::asking::Asking;
use crate::cluster::server::probe;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Right;
use crate::ensemble::observed::Probe;
use crate::ensemble::right::each_once;

/// The delay before probing again after seeing two leaders. A hand-off takes about 150 ms.
const SECOND_LOOK: Duration = Duration::from_millis(400);

/// The maximum number of ensembles diagnosed concurrently.
const CLOSER: usize = 16;

impl Cluster {
    /// Observes one ensemble. Returns `None` if it has no objects.
    ///
    /// # Errors
    /// The pods cannot be listed, or the API server fails.
    pub async fn observe(
        &self,
        name: &EnsembleName,
        asking: Asking,
    ) -> Result<Option<Observed>, Fault> {
        let pods = self.pods(&self.of(name)).await?;
        self.observe_with(name, pods, asking).await
    }

    /// Like `observe`, but also finds third-party ensembles. If no managed pod exists, a
    /// third-party ensemble is more likely and is tried first.
    pub(crate) async fn observe_any(
        &self,
        name: &EnsembleName,
        asking: Asking,
    ) -> Result<Option<Observed>, Fault> {
        let pods = self.pods(&self.of(name)).await?;
        let other = if pods.is_empty() {
            Box::pin(self.observe_other(name, asking)).await?
        } else {
            None
        };
        match other.as_ref().and_then(|seen| seen.maker.as_ref()) {
            Some(maker) if maker.reach.is_some() && !maker.has_namesake => Ok(other),
            _ => Ok(self.observe_with(name, pods, asking).await?.or(other)),
        }
    }

    async fn observe_with(
        &self,
        name: &EnsembleName,
        pods: Vec<Kept<Pod>>,
        asking: Asking,
    ) -> Result<Option<Observed>, Fault> {
        let ours = self.of(name);
        let (listed, probes) = self.listed_with(&ours, pods, asking).await?;
        let found = self
            .told_of(listed, &probes, asking, |_, found| found == name.as_str())
            .await
            .pop();
        if found.as_ref().is_some_and(|seen| !seen.lacks_objects()) {
            return Ok(found);
        }
        // The ensemble may be manually created, or its labels may have been edited.
        let all = Scope {
            instance: None,
            ..ours
        };
        let whole = self.look(&all, asking, |_, found| found == name.as_str());
        Ok(whole.await?.pop().or(found))
    }

    /// Returns the error that prevents a complete observation, such as the first forbidden list.
    pub(crate) async fn see_whole(&self, name: &EnsembleName) -> Result<(), Fault> {
        self.of(name).whole(&self.client).await
    }

    fn of(&self, name: &EnsembleName) -> Scope {
        Scope {
            namespace: Some(self.namespace.clone()),
            instance: Some(name.to_string()),
            ..Scope::default()
        }
    }

    /// Observes every ensemble in the scope, sorted by namespace and name.
    pub(crate) async fn observe_all(
        &self,
        scope: &Scope,
        asking: Asking,
    ) -> Result<Vec<Observed>, Fault> {
        let Some(chosen) = self.chosen(scope).await? else {
            return self.look(scope, asking, |_, _| true).await;
        };
        let whole = Scope {
            selector: None,
            ..scope.clone()
        };
        let wanted =
            |namespace: &str, name: &str| chosen.contains(&(namespace.to_owned(), name.to_owned()));
        self.look(&whole, asking, wanted).await
    }

    /// Returns the ensembles with an object that matches the scope's selector, if it has one. Their
    /// other objects need not match, so the caller lists again without the selector.
    async fn chosen(&self, scope: &Scope) -> Result<Option<BTreeSet<(String, String)>>, Fault> {
        if scope.selector.is_none() {
            return Ok(None);
        }
        let pods = scope.pods(&self.client).await?;
        let rest = scope.rest(&self.client).await?;
        Ok(Some(names(&restored(Lists { pods, ..rest }))))
    }

    async fn look(
        &self,
        scope: &Scope,
        asking: Asking,
        wanted: impl Fn(&str, &str) -> bool,
    ) -> Result<Vec<Observed>, Fault> {
        let (listed, probes) = self.listed(scope, asking).await?;
        Ok(self.told_of(listed, &probes, asking, wanted).await)
    }

    /// Fetches all lists while probing the servers.
    async fn listed(
        &self,
        scope: &Scope,
        asking: Asking,
    ) -> Result<(Lists, BTreeMap<String, Probe>), Fault> {
        self.listed_with(scope, self.pods(scope).await?, asking)
            .await
    }

    async fn listed_with(
        &self,
        scope: &Scope,
        pods: Vec<Kept<Pod>>,
        asking: Asking,
    ) -> Result<(Lists, BTreeMap<String, Probe>), Fault> {
        let (rest, probes) =
            futures::join!(scope.rest(&self.client), self.probe_all(&pods, asking));
        let listed = restored(Lists { pods, ..rest? });
        Ok((listed, probes))
    }

    /// Assembles ensembles from lists and probe results, then looks up the causes of any problems.
    async fn told_of(
        &self,
        mut listed: Lists,
        probes: &BTreeMap<String, Probe>,
        asking: Asking,
        wanted: impl Fn(&str, &str) -> bool,
    ) -> Vec<Observed> {
        listed.missing_rights.extend(forbidden(probes));
        let known = names(&listed);
        let mut parts = Parts::of(listed);
        let join = |(namespace, name): (String, String)| {
            let valid = name.parse::<EnsembleName>().ok()?;
            wanted(&namespace, &name).then(|| {
                let part = parts.take(&namespace, &name);
                join_one(&part, &namespace, valid, probes)
            })
        };
        let mut ensembles: Vec<Observed> = known.into_iter().filter_map(join).collect();
        let closer = ensembles.iter_mut().map(|seen| async {
            self.explain(seen).await;
            self.note_events(seen).await;
            self.look_again(seen, asking).await;
        });
        stream::iter(closer)
            .for_each_concurrent(CLOSER, |look| look)
            .await;
        ensembles
    }

    /// Lists the pods, and records the time taken as the API server's latency.
    pub(crate) async fn pods(&self, scope: &Scope) -> Result<Vec<Kept<Pod>>, Fault> {
        let began = Instant::now();
        let mut pods = scope.pods(&self.client).await?;
        for pod in &mut pods {
            pod.fact.facts.admin_port = self.admin_port;
        }
        let parts = 1 + pods.len() / CHUNK as usize;
        self.patience
            .note(began.elapsed() / u32::try_from(parts).unwrap_or(1));
        Ok(pods)
    }

    async fn probe_all(&self, pods: &[Kept<Pod>], asking: Asking) -> BTreeMap<String, Probe> {
        let asking = self.patient(asking);
        let dial = |namespace: &str| self.dial(namespace);
        probe_all(pods, dial, asking).await
    }

    fn patient(&self, asking: Asking) -> Asking {
        let deadline = self.patience.of(asking.deadline);
        Asking { deadline, ..asking }
    }

    /// Probes again if there appear to be two leaders. They count only when seen twice.
    async fn look_again(&self, seen: &mut Observed, asking: Asking) {
        if seen.leaders().len() < 2 {
            return;
        }
        tokio::time::sleep(SECOND_LOOK).await;
        let asking = self.patient(asking);
        let dial = self.dial(&seen.namespace);
        let again = seen.members.values_mut().filter_map(|member| {
            let pod = member.pod.as_ref().filter(|pod| pod.running)?.name.clone();
            let dial = dial.clone();
            Some(async move {
                member.probe = probe::probe(&*dial, &pod, asking.depth, asking.deadline).await;
            })
        });
        join_all(again).await;
    }
}

/// Returns the permissions that the probes lacked.
fn forbidden(probes: &BTreeMap<String, Probe>) -> Vec<Right> {
    let right = |probe: &Probe| match probe {
        Probe::Forbidden(right) => Some(right.clone()),
        _ => None,
    };
    each_once(probes.values().filter_map(right))
}
