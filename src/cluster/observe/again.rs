//! Observes one ensemble repeatedly during a wait. Pods are listed when they may have changed;
//! other objects and server responses are cached for a while. A decision to act is always based on
//! a full observation.

mod answers;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::again::answers::Answers;
use crate::cluster::observe::kept::Kept;
use crate::cluster::observe::kept::Pod;
use crate::cluster::observe::lists::Lists;
use crate::cluster::server::asking::Asking;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed;
use crate::ensemble::observed::Probe;

/// The maximum age of the cached lists other than pods.
const LISTS: Duration = Duration::from_secs(8);

/// The maximum age of the pod list while the watch is quiet, in case the watch is dead.
const PODS: Duration = Duration::from_secs(2);

/// Observes an ensemble repeatedly, caching results between rounds.
pub struct Again<'a> {
    cluster: &'a Cluster,
    name: &'a EnsembleName,
    asking: Asking,
    last: RefCell<Option<Last>>,
}

/// A decision and the observation that it is based on.
pub struct Decided<T> {
    /// The observation.
    pub seen: Observed,
    /// The time at which the observation began.
    pub looked: Instant,
    /// The decision.
    pub next: T,
}

/// The lists and responses from earlier rounds.
struct Last {
    lists: Lists,
    listed: Instant,
    pods_listed: Instant,
    answers: Answers,
}

impl<'a> Again<'a> {
    /// Creates a poller with an empty cache.
    pub fn new(cluster: &'a Cluster, name: &'a EnsembleName, asking: Asking) -> Self {
        Self {
            cluster,
            name,
            asking,
            last: RefCell::default(),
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
        let light = self.light(is_quiet).await?.map(|seen| of(seen, looked));
        if let Some(light) = light.filter(|light| waits(&light.next)) {
            return Ok(Some(light));
        }
        let looked = Instant::now();
        let whole = self.whole().await?.map(|seen| of(seen, looked));
        let lasts = |decided: &Decided<T>| waits(&decided.next) || shows(&decided.next);
        if !whole.as_ref().is_some_and(lasts) {
            self.last.replace(None);
        }
        Ok(whole)
    }

    async fn whole(&self) -> Result<Option<Observed>, Fault> {
        let listed = Instant::now();
        let scope = self.cluster.of(self.name);
        let (lists, probes) = self.cluster.listed(&scope, self.asking).await?;
        let mut answers = Answers::default();
        note(&mut answers, &lists.pods, &probes, listed);
        self.last.replace(Some(Last {
            lists: lists.clone(),
            listed,
            pods_listed: listed,
            answers,
        }));
        match self.joined(lists, &probes).await {
            Some(seen) if !seen.lacks_objects() => Ok(Some(seen)),
            _ => {
                self.last.replace(None);
                self.cluster.observe(self.name, self.asking).await
            }
        }
    }

    /// Refreshes the data that may have changed and takes the rest from the cache. Returns `None`
    /// if a full observation is needed.
    async fn light(&self, is_quiet: bool) -> Result<Option<Observed>, Fault> {
        let Some(mut last) = self.last.take().filter(|it| it.listed.elapsed() < LISTS) else {
            return Ok(None);
        };
        if !is_quiet || PODS <= last.pods_listed.elapsed() {
            last.pods_listed = Instant::now();
            last.lists.pods = self.cluster.pods(&self.cluster.of(self.name)).await?;
        }
        if !self.ask(&last.lists.pods, &mut last.answers).await {
            return Ok(None);
        }
        let (lists, probes) = (last.lists.clone(), last.answers.probes());
        self.last.replace(Some(last));
        Ok(self.joined(lists, &probes).await)
    }

    /// Probes the servers that are due, and the others only if one of those changed its role or
    /// member list. Terminating servers are skipped: they will not serve again and respond slowly.
    /// Returns false when the last server has started serving, which calls for a full observation.
    async fn ask(&self, pods: &[Kept<Pod>], answers: &mut Answers) -> bool {
        answers.keep(&pods.iter().map(facts).collect::<Vec<_>>());
        let (now, before) = (Instant::now(), answers.clone());
        let staying = pods.iter().filter(|pod| !facts(pod).deleting).cloned();
        let (due, others): (Vec<_>, Vec<_>) = staying.partition(|it| before.is_due(facts(it), now));
        self.asked(&due, answers).await;
        let is_news = answers.differ(&before);
        let others = others.into_iter().filter(|_| is_news);
        let (serving, waiting): (Vec<_>, Vec<_>) = others.partition(|it| before.serves(facts(it)));
        self.asked(&waiting, answers).await;
        if answers.all_serve() && !before.all_serve() {
            return false;
        }
        self.asked(&serving, answers).await;
        true
    }

    async fn asked(&self, pods: &[Kept<Pod>], answers: &mut Answers) {
        let began = Instant::now();
        let probes = self.cluster.probe_all(pods, self.asking).await;
        note(answers, pods, &probes, began);
    }

    async fn joined(&self, lists: Lists, probes: &BTreeMap<String, Probe>) -> Option<Observed> {
        let wanted = |_: &str, found: &str| found == self.name.as_str();
        let asking = self.asking;
        let found = self.cluster.told_of(lists, probes, asking, wanted).await;
        found.into_iter().next_back()
    }
}

fn facts(pod: &Kept<Pod>) -> &observed::Pod {
    &pod.fact.facts
}

fn note(
    answers: &mut Answers,
    pods: &[Kept<Pod>],
    probes: &BTreeMap<String, Probe>,
    when: Instant,
) {
    for pod in pods.iter().map(facts) {
        if let Some(probe) = probes.get(&pod.uid) {
            answers.note(pod, probe.clone(), when);
        }
    }
}
