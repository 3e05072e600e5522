//! The safety invariants of each rollout step, checked against the observed state independently of
//! the planner.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::plan::members::scale::tests::invariants::InvariantResult;
use crate::plan::members::scale::tests::invariants::holds;
use crate::plan::members::scale::tests::invariants::leading;
use crate::plan::rolling::restart::Targets;
use crate::plan::rolling::tests::quorum_queries::any_ends;
use crate::plan::rolling::tests::quorum_queries::counted;
use crate::plan::rolling::tests::quorum_queries::has_majority;
use crate::plan::rolling::tests::quorum_queries::is_old;
use crate::plan::rolling::tests::quorum_queries::is_ready;
use crate::plan::rolling::tests::quorum_queries::is_uncounted;
use crate::plan::rolling::tests::quorum_queries::keeps_data;
use crate::plan::rolling::tests::quorum_queries::leader;
use crate::plan::rolling::tests::quorum_queries::missing;
use crate::plan::rolling::tests::quorum_queries::pending;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::update_invariants::PendingUpdate;
use crate::plan::step::Step;
use std::collections::BTreeSet;

/// The time without a leader after which an election counts as an outage, in seconds.
const LEADERLESS: i64 = 30;

/// The time past its grace period after which a pod counts as stuck, in seconds.
const AWAY: i64 = 30;

/// Checks the steps of one run.
#[derive(Clone, Debug)]
pub(crate) struct InvariantChecker {
    order: Request,
    change: PendingUpdate,
    began: bool,
    /// This and `emptied` record steps that must not be repeated.
    marked: bool,
    emptied: bool,
    /// The time at which a leader was last observed.
    led: i64,
    now: i64,
}

impl InvariantChecker {
    pub(crate) fn new(order: Request, change: PendingUpdate) -> Self {
        Self {
            order,
            change,
            began: false,
            marked: false,
            emptied: false,
            led: 0,
            now: 0,
        }
    }

    pub(crate) fn look(&mut self, seen: &Observed, now: i64) {
        self.now = now;
        if leader(seen).is_some() {
            self.led = now;
        }
    }

    pub(crate) fn did(&mut self, step: &Step) {
        self.began = true;
        self.marked |= matches!(step, Step::Mark { .. });
        self.emptied |= matches!(step, Step::Empty { .. });
        self.change.did(step);
    }

    pub(crate) fn check(&self, seen: &Observed, step: &Step) -> InvariantResult {
        let sealed = seen.sealed != Fact::Known(false) || leader(seen).is_none();
        let first = sealed || *step == Step::Seal;
        holds(first, "the seal comes first")?;
        match (step, &self.order) {
            (Step::Seal, _) => seals(seen),
            (Step::Mark { servers }, Request::Restart(_)) => self.marks(seen, servers),
            (Step::Empty { server, force }, Request::Replace(_)) => {
                self.empties(seen, *server, *force)
            }
            (Step::Restart { .. }, Request::Restart(_)) => self.restarts(seen, step),
            (Step::Empty { server, .. }, Request::Move(_)) => {
                self.change.is_made(seen)?;
                holds(!self.change.withholds(*server), "its template comes first")?;
                moves(seen, *server)
            }
            (Step::Restart { .. }, Request::Update(_) | Request::Move(_)) => {
                self.change.is_made(seen)?;
                self.restarts(seen, step)
            }
            (_, Request::Update(_) | Request::Move(_)) => self.change.check(seen, step),
            _ => Err("this is no step of such a plan"),
        }
    }

    /// The servers that may be restarted.
    fn chosen(&self, seen: &Observed) -> BTreeSet<ServerId> {
        match &self.order {
            Request::Restart(Targets::These(ids)) => ids.clone(),
            _ => seen
                .members
                .keys()
                .copied()
                .filter(|id| !self.change.withholds(*id))
                .collect(),
        }
    }

    fn marks(&self, seen: &Observed, servers: &BTreeSet<ServerId>) -> InvariantResult {
        let chosen = self.chosen(seen);
        holds(*servers == chosen, "all that were chosen are marked")?;
        holds(!self.marked, "nobody is marked twice")?;
        let old = chosen.iter().any(|id| is_old(&seen.members[id]));
        holds(!old, "nobody is marked while one is old")?;
        let asked = |id: &ServerId| seen.members[id].answer().is_some();
        let beside = !self.began && servers.iter().any(asked) && !missing(seen).is_subset(servers);
        holds(!beside, "nothing begins beside one that is not in step")
    }

    fn restarts(&self, seen: &Observed, step: &Step) -> InvariantResult {
        let Step::Restart {
            server,
            serves,
            leads,
        } = step
        else {
            return Err("no restart");
        };
        let chosen = self.chosen(seen);
        let known = |id: &ServerId| {
            let workload = seen.members[id].workload.as_ref();
            workload.is_some_and(|workload| workload.revision.is_some())
        };
        holds(chosen.iter().all(known), "controllers know the templates")?;
        holds(chosen.contains(server), "only the chosen are restarted")?;
        let member = &seen.members[server];
        holds(is_old(member), "only old pods go")?;
        holds(!any_ends(seen), "one pod ends at a time")?;
        let is_leader = leader(seen) == Some(*server);
        holds(*leads == is_leader, "the leader is told")?;
        match (member.answer().is_some(), *serves) {
            (true, true) => may_go(seen, *server, &chosen),
            (false, true) => may_go_unasked(seen, *server),
            (false, false) => self.is_missed_by_nobody(seen, member),
            (true, false) => Err("it is told that it serves"),
        }
    }

    /// Checks the restart of a server that is not serving.
    fn is_missed_by_nobody(&self, seen: &Observed, member: &Member) -> InvariantResult {
        let (id, pod) = (member.id, member.pod.as_ref().ok_or("there is no pod")?);
        if has_majority(seen, id) && is_uncounted(seen, id) {
            return Ok(());
        }
        let long = LEADERLESS <= self.now - self.led;
        holds(long, "nobody is elected")?;
        let idle = matches!(member.probe, Probe::NotServing) || !pod.running;
        holds(idle, "it says itself that it does not serve")?;
        let ran = pod.running || pod.last_end.is_some();
        let kept = keeps_data(seen) || !ran;
        holds(kept, "what the pod has is kept by others")
    }

    fn empties(&self, seen: &Observed, id: ServerId, force: bool) -> InvariantResult {
        let Request::Replace(goal) = self.order else {
            return Err("no replacement");
        };
        holds(goal.id == id && goal.may_empty, "that disk was asked about")?;
        holds(seen.sealed == Fact::Known(true), "the seal is there")?;
        holds(!self.emptied, "no disk is emptied twice")?;
        holds(has_majority(seen, id), "the others are a majority")?;
        let member = &seen.members[&id];
        let uncounted = member.answer().is_some() || is_uncounted(seen, id);
        holds(uncounted, "nobody counts it")?;
        let stuck = member.trouble(seen).is_some_and(|it| it.lasting);
        holds(
            stuck || !is_being_filled(member),
            "a new disk is left alone",
        )?;
        let away = member
            .pod
            .as_ref()
            .is_some_and(|pod| is_away(pod, seen.now));
        holds(force == away, "a pod is waited for if its node answers")
    }
}

/// Checks the deletion of a disk during a move.
fn moves(seen: &Observed, id: ServerId) -> InvariantResult {
    let has_first_disk = |it: &Member| it.claim.as_ref().is_some_and(|claim| claim.uid == "1");
    let member = &seen.members[&id];
    holds(has_first_disk(member), "no disk is replaced twice")?;
    holds(seen.sealed == Fact::Known(true), "the seal is there")?;
    holds(has_majority(seen, id), "the others are a majority")?;
    holds(!any_ends(seen), "one pod ends at a time")?;
    if member.claim.as_ref().is_some_and(|it| it.deleting) {
        return Ok(());
    }
    // A failed move leaves such a disk, and the update would wait for its server for ever.
    if member.claim.as_ref().is_some_and(|it| !it.marked) && member.is_stuck(seen) {
        return holds(is_uncounted(seen, id), "nobody counts it");
    }
    holds(!seen.members.values().any(is_old), "restarts come first")?;
    let left = seen
        .members
        .values()
        .filter(|it| has_first_disk(it))
        .count();
    holds(
        leader(seen) != Some(id) || left == 1,
        "the leader goes last",
    )?;
    may_go(seen, id, &BTreeSet::new())
}

/// Checks the restart of a serving server.
fn may_go(seen: &Observed, id: ServerId, chosen: &BTreeSet<ServerId>) -> InvariantResult {
    let (first, list) = leading(seen).ok_or("who serves goes only under a leader")?;
    holds(missing(seen).is_empty(), "all others are in step")?;
    let others = list.voters().count() as u64 - 1;
    holds(counted(seen) == Some(others), "the leader counts them all")?;
    holds(pending(seen) == 0, "nobody is being brought into sync")?;
    let unready = seen.serving().any(|(member, _)| !is_ready(member));
    holds(!unready, "all that serve are ready")?;
    let more = chosen.iter().filter(|other| **other != id);
    let more = more.filter(|other| is_old(&seen.members[other])).count();
    holds(id != first || more == 0, "the leader goes last")?;
    let kept = keeps_data(seen) || has_majority(seen, id);
    holds(kept, "what the pod has is kept by others")
}

/// Checks the restart of an unreachable server that the leader counts as in sync.
fn may_go_unasked(seen: &Observed, id: ServerId) -> InvariantResult {
    let (_, list) = leading(seen).ok_or("who serves goes only under a leader")?;
    let voters = list.voters().count() as u64;
    holds(counted(seen) == Some(voters - 1), "the leader counts them")?;
    let is_alone = missing(seen) == BTreeSet::from([id]);
    holds(is_alone, "all others say that they are in step")?;
    let has_vote = list.voters().any(|(voter, _)| voter == id);
    holds(has_vote, "the leader counts it among them")?;
    holds(is_ready(&seen.members[&id]), "Kubernetes thinks it well")?;
    let kept = keeps_data(seen) || voters < 2 * (voters - 1);
    holds(kept, "what the pod has is kept by others")
}

fn seals(seen: &Observed) -> InvariantResult {
    holds(seen.sealed != Fact::Known(true), "one seal is enough")?;
    holds(leader(seen).is_some(), "a seal needs a quorum")
}

fn is_being_filled(member: &Member) -> bool {
    let claim = member.claim.as_ref();
    claim.is_some_and(|claim| !claim.marked && !claim.deleting)
}

/// Returns whether the pod's node is unresponsive, or the pod has outlasted its grace period by 30
/// s.
fn is_away(pod: &Pod, now: i64) -> bool {
    pod.node_trouble.is_some() || pod.due.is_some_and(|due| due + AWAY < now)
}
