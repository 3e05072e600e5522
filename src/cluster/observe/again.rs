//! Looks at one ensemble again and again, for who waits: at its pods each time, at its other objects and at servers that
//! serve only now and then. What a change is decided from is a whole look; must not know what is decided.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::kept::Kept;
use crate::cluster::observe::kept::Pod;
use crate::cluster::observe::lists::World;
use crate::cluster::server::asking::Asking;
use crate::ensemble::EnsembleName;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::observed;
use crate::ensemble::observed::Probe;

/// How old the lists of the other objects may be.
const LISTS: Duration = Duration::from_secs(8);

/// How old an answer may be while the pod does not change: of a leader, which counts the others;
const LEADER: Duration = Duration::from_millis(1500);

/// of a server that serves otherwise, as others show first what happens to it;
const SERVING: Duration = Duration::from_secs(3);

/// and of one that does not serve yet. Its pod changes, too, when it does.
const OTHER: Duration = Duration::from_millis(500);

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
    /// All but the pods.
    rest: World,
    listed: Instant,
    /// By the pods' uids.
    answers: BTreeMap<String, Said>,
}

/// What a server said, when, and the version of its pod then.
#[derive(Clone)]
struct Said {
    probe: Probe,
    when: Instant,
    version: String,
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
    /// then makes it old, unless it shows there, too. None if no object speaks of the ensemble.
    ///
    /// # Errors
    /// The pods cannot be listed, or the API server fails.
    pub async fn decided<T>(
        &self,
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
        let light = self.light().await?.map(|seen| of(seen, looked));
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
        let (world, probes) = self.cluster.listed(&scope, self.asking).await?;
        self.last.replace(Some(Last {
            answers: said(&world.pods, &probes, listed),
            rest: World {
                pods: Vec::new(),
                ..world.clone()
            },
            listed,
        }));
        match self.joined(world, &probes).await {
            Some(seen) if !seen.lacks_objects() => Ok(Some(seen)),
            _ => {
                self.last.replace(None);
                self.cluster.observe(self.name, self.asking).await
            }
        }
    }

    /// What may have changed, with what is known of the rest; none if that is not enough.
    async fn light(&self) -> Result<Option<Observed>, Fault> {
        let Some((rest, answers)) = self.known() else {
            return Ok(None);
        };
        let scope = self.cluster.of(self.name);
        let pods = self.cluster.pods(&scope).await?;
        let answers = self.ask(&pods, &answers).await;
        let probes = answers.iter();
        let probes = probes.map(|(uid, said)| (uid.clone(), said.probe.clone()));
        let seen = self.joined(World { pods, ..rest }, &probes.collect()).await;
        if let Some(last) = &mut *self.last.borrow_mut() {
            last.answers = answers;
        }
        Ok(seen)
    }

    /// What needs no new look.
    fn known(&self) -> Option<(World, BTreeMap<String, Said>)> {
        let last = self.last.borrow();
        let last = last.as_ref().filter(|last| last.listed.elapsed() < LISTS)?;
        Some((last.rest.clone(), last.answers.clone()))
    }

    /// Asks those of which it is not known well enough what they would say, and the others only if one of these plays another
    /// part than before.
    async fn ask(
        &self,
        pods: &[Kept<Pod>],
        known: &BTreeMap<String, Said>,
    ) -> BTreeMap<String, Said> {
        let now = Instant::now();
        let holds = |pod: &Kept<Pod>| {
            known
                .get(uid(pod))
                .is_some_and(|said| said.holds(&pod.fact.facts, now))
        };
        let (still, open): (Vec<_>, Vec<_>) = pods.iter().cloned().partition(holds);
        let fresh = self.asked(&open).await;
        let differs = |(uid, said): (&String, &Said)| {
            known.get(uid).is_none_or(|before| before.differs(said))
        };
        let others = if fresh.iter().any(differs) {
            self.asked(&still).await
        } else {
            still
                .iter()
                .filter_map(|pod| Some((uid(pod).to_owned(), known.get(uid(pod))?.clone())))
                .collect()
        };
        others.into_iter().chain(fresh).collect()
    }

    async fn asked(&self, pods: &[Kept<Pod>]) -> BTreeMap<String, Said> {
        let began = Instant::now();
        let probes = self.cluster.probe_all(pods, self.asking).await;
        said(pods, &probes, began)
    }

    async fn joined(&self, world: World, probes: &BTreeMap<String, Probe>) -> Option<Observed> {
        let wanted = |_: &str, found: &str| found == self.name.as_str();
        let asking = self.asking;
        let found = self.cluster.told_of(world, probes, asking, wanted).await;
        found.into_iter().next_back()
    }
}

impl Said {
    /// Whether it would say the same now, as far as can be told: it was asked not long ago, and its pod is as it was.
    fn holds(&self, pod: &observed::Pod, now: Instant) -> bool {
        now < self.when + self.lasts(pod.deleting) && pod.version == self.version
    }

    fn lasts(&self, ends: bool) -> Duration {
        match &self.probe {
            Probe::Answered(answer) if answer.mode == Mode::Leader => LEADER,
            Probe::Answered(_) => SERVING,
            // It will not serve any more.
            _ if ends => SERVING,
            _ => OTHER,
        }
    }

    /// Whether another part is played: what the others say may be different as well.
    fn differs(&self, other: &Self) -> bool {
        let part = |said: &Self| match &said.probe {
            Probe::Answered(answer) => Some((answer.mode, answer.config.clone())),
            _ => None,
        };
        part(self) != part(other)
    }
}

fn uid(pod: &Kept<Pod>) -> &str {
    &pod.fact.facts.uid
}

fn said(
    pods: &[Kept<Pod>],
    probes: &BTreeMap<String, Probe>,
    when: Instant,
) -> BTreeMap<String, Said> {
    let said = pods.iter().filter_map(|pod| {
        let said = Said {
            probe: probes.get(uid(pod))?.clone(),
            when,
            version: pod.fact.facts.version.clone(),
        };
        Some((uid(pod).to_owned(), said))
    });
    said.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;

    fn pod(version: &str, deleting: bool) -> observed::Pod {
        observed::Pod {
            version: version.to_owned(),
            deleting,
            ..observed::Pod::default()
        }
    }

    /// What server `id` of three says that serve, or that it does not serve.
    fn said(id: Option<u8>) -> Said {
        let seen = fixture::ensemble(3, 3);
        let probe = |id: u8| {
            let member = seen.members.values().find(|member| member.id.get() == id);
            member.unwrap().probe.clone()
        };
        Said {
            probe: id.map_or(Probe::NotServing, probe),
            when: Instant::now(),
            version: "7".to_owned(),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn how_long_an_answer_holds() {
        let (leader, follower, none) = (said(Some(1)), said(Some(2)), said(None));
        let hold = |version: &str, ends: bool| {
            let (pod, now) = (pod(version, ends), Instant::now());
            [&leader, &follower, &none].map(|said| said.holds(&pod, now))
        };
        assert_eq!(hold("7", false), [true, true, true]);
        assert_eq!(hold("8", false), [false, false, false], "the pod changed");
        tokio::time::advance(OTHER).await;
        assert_eq!(hold("7", false), [true, true, false]);
        assert_eq!(hold("7", true), [true, true, true], "it will not serve");
        tokio::time::advance(LEADER.saturating_sub(OTHER)).await;
        assert_eq!(hold("7", false), [false, true, false]);
        tokio::time::advance(SERVING).await;
        assert_eq!(hold("7", true), [false, false, false]);
    }

    #[tokio::test]
    async fn who_plays_another_part() {
        let (leader, follower, none) = (said(Some(1)), said(Some(2)), said(None));
        assert!(leader.differs(&follower) && follower.differs(&none));
        assert!(!follower.differs(&said(Some(3))) && !none.differs(&said(None)));
        let mut other = said(Some(2));
        if let Probe::Answered(answer) = &mut other.probe {
            answer.config.as_mut().unwrap().version = Some(9);
        }
        assert!(follower.differs(&other), "another list");
    }
}
