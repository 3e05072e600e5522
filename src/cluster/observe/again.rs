//! Looks at one ensemble again and again, for who waits: at its pods when they may have changed, at its other objects and its
//! servers now and then. What a change is decided from is a whole look; must not know what is decided.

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

/// How old the lists of the other objects may be.
const LISTS: Duration = Duration::from_secs(8);

/// How old the list of pods may be while a watch tells of no change: a watch may be dead.
const PODS: Duration = Duration::from_secs(2);

/// An ensemble that is looked at again and again.
pub struct Again<'a> {
    cluster: &'a Cluster,
    name: &'a EnsembleName,
    asking: Asking,
    last: RefCell<Option<Last>>,
}

/// What was decided, and the look that it was decided from.
pub struct Decided<T> {
    /// What was seen.
    pub seen: Observed,
    /// When the look began.
    pub looked: Instant,
    /// What comes next.
    pub next: T,
}

/// What was seen last.
struct Last {
    lists: Lists,
    listed: Instant,
    pods_listed: Instant,
    answers: Answers,
}

impl<'a> Again<'a> {
    /// Nothing was seen yet.
    pub fn new(cluster: &'a Cluster, name: &'a EnsembleName, asking: Asking) -> Self {
        Self {
            cluster,
            name,
            asking,
            last: RefCell::default(),
        }
    }

    /// What is decided from a look: a whole one, unless it is to wait for what shows in a pod or a server's answer. What is done
    /// then makes it old, unless it shows there, too. None if no object speaks of the ensemble. It `is_quiet`
    /// where a watch has told of no change of a pod since the last look.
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

    /// What may have changed, with what is known of the rest; none if that is not enough.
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

    /// Asks those that are due, and the others only if one of these plays another part than before. A server that is being stopped
    /// will not serve again, and is slow to say so. False where the last one has begun to serve: a whole look is due then.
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
