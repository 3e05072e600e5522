//! Observes one ensemble repeatedly during a wait. Pods are listed when they may have changed;
//! other objects and server responses are cached for a while. A decision to act is always based on
//! a full observation. Holds the maximum ages of the lists; `probe_cache` has those of responses.

mod probe_cache;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe;
use crate::cluster::observe::assemble_ensembles;
use crate::cluster::observe::list_and_probe;
use crate::cluster::observe::poller::probe_cache::ProbeCache;
use crate::cluster::observe::probe_pods;
use crate::cluster::observe::scope_of;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed;
use crate::ensemble::observed::Probe;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Pod;
use crate::observation::object_summary::Summary;

/// The maximum age of the cached lists other than pods.
const MAX_LIST_AGE: Duration = Duration::from_secs(8);

/// The maximum age of the pod list while the watch is quiet, in case the watch is dead.
const MAX_POD_LIST_AGE: Duration = Duration::from_secs(2);

/// Observes an ensemble repeatedly, caching results between rounds.
pub struct Poller<'a> {
    cluster: &'a Cluster,
    name: &'a EnsembleName,
    probe_options: ProbeOptions,
    cache: RefCell<Option<Cache>>,
}

/// A decision and the observation that it is based on.
pub struct Decided<T> {
    /// The observation.
    pub(crate) seen: Observed,
    /// The time at which the observation began.
    pub(crate) looked: Instant,
    /// The decision.
    pub(crate) next: T,
}

/// The lists and responses from earlier rounds.
struct Cache {
    lists: ObjectLists,
    listed: Instant,
    pods_listed: Instant,
    answers: ProbeCache,
}

impl<'a> Poller<'a> {
    /// Creates a poller with an empty cache.
    pub fn new(cluster: &'a Cluster, name: &'a EnsembleName, probe_options: ProbeOptions) -> Self {
        Self {
            cluster,
            name,
            probe_options,
            cache: RefCell::default(),
        }
    }

    /// Observes the ensemble and applies `decide`. Returns `None` if the ensemble has no objects.
    ///
    /// An incremental observation suffices if the decision `waits` for a change in a pod or a
    /// server's response. Any other decision is made from a full observation and clears the cache,
    /// unless its effect also `shows` in pods or responses. `is_quiet` means that a watch has
    /// reported no pod change since the last observation.
    ///
    /// # Errors
    /// The pods cannot be listed, or the API server fails.
    pub async fn decided<T>(
        &self,
        is_quiet: bool,
        decide: impl Fn(&Observed) -> T,
        waits: impl Fn(&T) -> bool,
        shows: impl Fn(&T) -> bool,
    ) -> Result<Option<Decided<T>>, Fault> {
        let of = |seen: Observed, looked: Instant| Decided {
            next: decide(&seen),
            seen,
            looked,
        };
        let looked = Instant::now();
        let light = self
            .observe_incrementally(is_quiet)
            .await?
            .map(|seen| of(seen, looked));
        if let Some(light) = light.filter(|light| waits(&light.next)) {
            return Ok(Some(light));
        }
        let looked = Instant::now();
        let whole = self.observe_fully().await?.map(|seen| of(seen, looked));
        let lasts = |decided: &Decided<T>| waits(&decided.next) || shows(&decided.next);
        if !whole.as_ref().is_some_and(lasts) {
            self.cache.replace(None);
        }
        Ok(whole)
    }

    async fn observe_fully(&self) -> Result<Option<Observed>, Fault> {
        let listed = Instant::now();
        let scope = scope_of(self.cluster, self.name);
        let pods = observe::pods(self.cluster, &scope).await?;
        let (lists, probes) =
            list_and_probe(self.cluster, &scope, pods, self.probe_options).await?;
        let mut answers = ProbeCache::default();
        record_probes(&mut answers, &lists.pods, &probes, listed);
        self.cache.replace(Some(Cache {
            lists: lists.clone(),
            listed,
            pods_listed: listed,
            answers,
        }));
        match self.assemble(lists, &probes).await {
            Some(seen) if !seen.lacks_objects() => Ok(Some(seen)),
            _ => {
                self.cache.replace(None);
                observe::observe(self.cluster, self.name, self.probe_options).await
            }
        }
    }

    /// Refreshes the data that may have changed and takes the rest from the cache. Returns `None`
    /// if a full observation is needed.
    async fn observe_incrementally(&self, is_quiet: bool) -> Result<Option<Observed>, Fault> {
        let Some(mut last) = self
            .cache
            .take()
            .filter(|it| it.listed.elapsed() < MAX_LIST_AGE)
        else {
            return Ok(None);
        };
        if !is_quiet || MAX_POD_LIST_AGE <= last.pods_listed.elapsed() {
            last.pods_listed = Instant::now();
            last.lists.pods =
                observe::pods(self.cluster, &scope_of(self.cluster, self.name)).await?;
        }
        if !self
            .refresh_probes(&last.lists.pods, &mut last.answers)
            .await
        {
            return Ok(None);
        }
        let (lists, probes) = (last.lists.clone(), last.answers.probes());
        self.cache.replace(Some(last));
        Ok(self.assemble(lists, &probes).await)
    }

    /// Probes the servers that are due, and the others only if one of those changed its role or
    /// member list. Terminating servers are skipped: they will not serve again and respond slowly.
    /// Returns false when the last server has started serving, which calls for a full observation.
    async fn refresh_probes(&self, pods: &[Summary<Pod>], answers: &mut ProbeCache) -> bool {
        answers.prune(&pods.iter().map(facts).collect::<Vec<_>>());
        let (now, before) = (Instant::now(), answers.clone());
        let staying = pods.iter().filter(|pod| !facts(pod).deleting).cloned();
        let (due, others): (Vec<_>, Vec<_>) = staying.partition(|it| before.is_due(facts(it), now));
        self.probe_pods(&due, answers).await;
        let is_news = answers.differs_from(&before);
        let others = others.into_iter().filter(|_| is_news);
        let (serving, waiting): (Vec<_>, Vec<_>) = others.partition(|it| before.serves(facts(it)));
        self.probe_pods(&waiting, answers).await;
        if answers.all_serve() && !before.all_serve() {
            return false;
        }
        self.probe_pods(&serving, answers).await;
        true
    }

    async fn probe_pods(&self, pods: &[Summary<Pod>], answers: &mut ProbeCache) {
        let began = Instant::now();
        let probes = probe_pods(self.cluster, pods, self.probe_options).await;
        record_probes(answers, pods, &probes, began);
    }

    async fn assemble(
        &self,
        lists: ObjectLists,
        probes: &BTreeMap<String, Probe>,
    ) -> Option<Observed> {
        let wanted = |_: &str, found: &str| found == self.name.as_str();
        let asking = self.probe_options;
        let found = assemble_ensembles(self.cluster, lists, probes, asking, wanted).await;
        found.into_iter().next_back()
    }
}

fn facts(pod: &Summary<Pod>) -> &observed::Pod {
    &pod.fact.facts
}

fn record_probes(
    answers: &mut ProbeCache,
    pods: &[Summary<Pod>],
    probes: &BTreeMap<String, Probe>,
    when: Instant,
) {
    for pod in pods.iter().map(facts) {
        if let Some(probe) = probes.get(&pod.uid) {
            answers.record(pod, probe.clone(), when);
        }
    }
}
