//! Caches probe results and decides which servers must be probed again.
//! Holds the probe intervals during a wait, and the maximum ages of responses.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use crate::ensemble::Mode;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;

/// The maximum age of a response while its pod is unchanged. A change to a serving server shows
/// elsewhere first.
const MAX_AGE: Duration = Duration::from_secs(3);

/// The maximum age of the leader's response once all servers serve. Only its follower count is then
/// left to wait for.
const LEADER_MAX_AGE: Duration = Duration::from_millis(1500);

/// The probe interval for an unresponsive server. A server takes longer than this from opening its
/// port to serving.
const UNRESPONSIVE_INTERVAL: Duration = Duration::from_millis(700);

/// The probe interval for short-lived states: an election, or a member list older than another
/// server's.
const TRANSIENT_INTERVAL: Duration = Duration::from_millis(200);

/// The latest probe results, by pod UID.
#[derive(Clone, Default)]
pub(super) struct ProbeCache(BTreeMap<String, CachedProbe>);

/// A probe result, with its time and the pod's resource version at that time.
#[derive(Clone)]
struct CachedProbe {
    probe: Probe,
    when: Instant,
    version: String,
    /// Whether the pod is being deleted.
    terminating: bool,
}

impl ProbeCache {
    pub(super) fn record(&mut self, pod: &Pod, probe: Probe, when: Instant) {
        let version = pod.version.clone();
        let said = CachedProbe {
            probe,
            when,
            version,
            terminating: pod.deleting,
        };
        self.0.insert(pod.uid.clone(), said);
    }

    /// Drops the results of pods that no longer run, and serving responses that predate a pod's
    /// deletion.
    pub(super) fn prune(&mut self, pods: &[&Pod]) {
        self.0.retain(|uid, said| {
            let pod = pods.iter().find(|pod| pod.uid == *uid && pod.running);
            let ended =
                std::mem::replace(&mut said.terminating, pod.is_none_or(|pod| pod.deleting));
            pod.is_some() && (ended == said.terminating || !said.serves())
        });
    }

    /// Whether the pod's cached result is missing or stale.
    pub(super) fn is_due(&self, pod: &Pod, now: Instant) -> bool {
        let holds = |said: &CachedProbe| {
            let has_turn = self.next_in_turn(now) == Some(&pod.uid);
            said.version == pod.version && now < said.when + self.max_age(said) && !has_turn
        };
        !self.0.get(&pod.uid).is_some_and(holds)
    }

    /// Whether any server's role or member list has changed, in which case the other responses may
    /// be stale too.
    pub(super) fn differs_from(&self, before: &Self) -> bool {
        let part = |all: &Self, uid: &String| {
            let answer = all.0.get(uid)?.answer()?;
            Some((answer.mode, answer.config.clone()))
        };
        self.0
            .keys()
            .any(|uid| part(self, uid) != part(before, uid))
    }

    /// Whether the pod's server was serving at its last probe.
    pub(super) fn serves(&self, pod: &Pod) -> bool {
        self.0.get(&pod.uid).is_some_and(CachedProbe::serves)
    }

    /// Whether all probed servers are serving, and no member list has more servers than were
    /// probed.
    pub(super) fn all_serve(&self) -> bool {
        let listed = |it: &ProbeResponse| it.config.as_ref().map_or(0, |list| list.servers.len());
        let serves =
            |said: &CachedProbe| said.answer().is_some_and(|it| listed(it) <= self.0.len());
        !self.0.is_empty() && self.0.values().all(serves)
    }

    pub(super) fn probes(&self) -> BTreeMap<String, Probe> {
        let probe = |(uid, said): (&String, &CachedProbe)| (uid.clone(), said.probe.clone());
        self.0.iter().map(probe).collect()
    }

    fn max_age(&self, said: &CachedProbe) -> Duration {
        let newest = self
            .0
            .values()
            .map(CachedProbe::list_version)
            .max()
            .flatten();
        match said.answer() {
            Some(_) if said.list_version().is_some_and(|it| Some(it) < newest) => {
                TRANSIENT_INTERVAL
            }
            Some(it) if it.mode == Mode::Leader && self.all_serve() => LEADER_MAX_AGE,
            _ => MAX_AGE,
        }
    }

    /// Servers that are not serving are probed round-robin: they usually start together, and probes
    /// slow their startup.
    fn next_in_turn(&self, now: Instant) -> Option<&String> {
        let waiting = || {
            self.0
                .iter()
                .filter(|(_, it)| !it.serves() && !it.terminating)
        };
        let (_, last) = waiting().max_by_key(|(_, said)| said.when)?;
        let pause = match last.probe {
            Probe::NotServing => TRANSIENT_INTERVAL,
            _ => UNRESPONSIVE_INTERVAL,
        };
        let (uid, _) = waiting().min_by_key(|(_, said)| said.when)?;
        (last.when + pause <= now).then_some(uid)
    }
}

impl CachedProbe {
    fn answer(&self) -> Option<&ProbeResponse> {
        match &self.probe {
            Probe::Answered(answer) => Some(answer),
            _ => None,
        }
    }

    fn serves(&self) -> bool {
        self.answer().is_some()
    }

    fn list_version(&self) -> Option<u64> {
        self.answer()?.config.as_ref()?.version
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::ServerId;
    use crate::ensemble::observed::fixture;

    fn pod(number: u8) -> Pod {
        Pod {
            uid: number.to_string(),
            running: true,
            ..Pod::default()
        }
    }

    /// The response of a server in an ensemble of three, led by server 1.
    fn serving(number: u8) -> Probe {
        let seen = fixture::ensemble(3, 3);
        seen.members[&ServerId::any(number)].probe.clone()
    }

    fn said(probes: [Probe; 3]) -> ProbeCache {
        let mut answers = ProbeCache::default();
        for (number, probe) in (1..).zip(probes) {
            answers.record(&pod(number), probe, Instant::now());
        }
        answers
    }

    fn due(answers: &ProbeCache, after: Duration) -> Vec<u8> {
        let is_due = |number: &u8| answers.is_due(&pod(*number), Instant::now() + after);
        (1..=3).filter(is_due).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn how_long_an_answer_holds() {
        let all = said([1, 2, 3].map(serving));
        assert!(due(&all, UNRESPONSIVE_INTERVAL).is_empty());
        assert_eq!(due(&all, LEADER_MAX_AGE), [1]);
        assert_eq!(due(&all, MAX_AGE), [1, 2, 3]);
        let silent = said([serving(1), serving(2), Probe::Refused]);
        assert!(due(&silent, TRANSIENT_INTERVAL).is_empty());
        assert_eq!(due(&silent, LEADER_MAX_AGE), [3]);
        let changed = Pod {
            version: "8".to_owned(),
            ..pod(2)
        };
        assert!(all.is_due(&changed, Instant::now()));
    }

    #[tokio::test(start_paused = true)]
    async fn servers_that_do_not_serve_take_turns() {
        let mut answers = said([0; 3].map(|_| Probe::NotServing));
        for number in [1, 2, 3, 1] {
            assert!(due(&answers, Duration::ZERO).is_empty());
            tokio::time::advance(TRANSIENT_INTERVAL).await;
            assert_eq!(due(&answers, Duration::ZERO), [number]);
            answers.record(&pod(number), Probe::NotServing, Instant::now());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_older_list_is_asked_for_again_soon() {
        let mut late = serving(2);
        if let Probe::Answered(answer) = &mut late {
            answer.config.as_mut().unwrap().version = Some(9);
        }
        let answers = said([serving(1), late, serving(3)]);
        assert_eq!(due(&answers, TRANSIENT_INTERVAL), [2]);
        assert!(answers.differs_from(&said([1, 2, 3].map(serving))));
    }

    #[tokio::test(start_paused = true)]
    async fn a_server_that_is_being_stopped_does_not_serve_and_takes_no_turn() {
        let mut answers = said([serving(1), serving(2), Probe::Refused]);
        let ends = |number| Pod {
            deleting: true,
            ..pod(number)
        };
        answers.prune(&[&pod(1), &ends(2), &ends(3)]);
        assert_eq!(answers.probes().into_keys().collect::<Vec<_>>(), ["1", "3"]);
        assert_eq!(answers.next_in_turn(Instant::now() + MAX_AGE), None);
        answers.record(&ends(2), serving(2), Instant::now());
        answers.prune(&[&ends(2)]);
        assert_eq!(answers.probes().len(), 1, "it has said so since");
    }

    #[tokio::test]
    async fn a_server_that_only_starts_plays_no_part() {
        let starting = said([serving(1), serving(2), Probe::NotServing]);
        let mut before = starting.clone();
        before.prune(&[&pod(1), &pod(2)]);
        assert!(!starting.differs_from(&before));
        let all = said([1, 2, 3].map(serving));
        assert!(all.differs_from(&before) && starting.differs_from(&all));
        assert_eq!(
            [all, starting, before].map(|it| it.all_serve()),
            [true, false, false]
        );
    }
}
