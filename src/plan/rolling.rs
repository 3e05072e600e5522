//! The rolling restart shared by `restart` and `update`: moves servers to their latest pod template
//! one at a time. Holds the timeout after which an unready pod counts as stuck. The planners of the
//! verbs are in `restart`, `update`, `replace` and `move_disks`.
//!
//! Down servers go first, then followers and observers, and the leader last. A serving server is
//! restarted only while all others are in sync, starting with any that is losing its disk.

pub(crate) mod canary;
pub(crate) mod client_checks;
pub(crate) mod image_trial;
pub(crate) mod move_disks;
pub(crate) mod replace;
pub(crate) mod restart;
pub(crate) mod stop_and_start;
pub(crate) mod unresponsive;
pub(crate) mod update;

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::voter_count;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::quorum::Unverified;
use crate::plan::durable_majority_checks;
use crate::plan::members::addresses;
use crate::plan::observation_queries::voters;
use crate::plan::observation_queries::wait_for_server;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// The inputs of the rollout rules.
pub(crate) struct Rollout<'a> {
    pub(crate) seen: &'a Observed,
    /// The servers that must run the newest template.
    pub(crate) targets: BTreeSet<ServerId>,
    pub(crate) run: &'a Run,
    /// Whether an outdated pod has unwanted settings, so that it need not finish loading its data.
    pub(crate) changes_settings: bool,
    /// Whether the change allows `mntr` again. Until then, each server's own report of its sync suffices.
    pub(crate) restores_whitelist: bool,
}

/// The time after which an unready pod counts as stuck, in seconds. Allows for loading a large data
/// set.
const UNREADY_TIMEOUT_SECONDS: i64 = 120;

impl Rollout<'_> {
    /// Refuses an unsafe start. Serving servers may be restarted only if all non-target servers are
    /// in sync.
    pub(crate) fn check_preconditions(&self) -> Option<Next> {
        let scaling = self
            .seen
            .is_scaling()
            .then_some(Next::Refuse(Refusal::Scaling));
        scaling.or_else(|| self.check_servers())
    }

    /// Like `check_preconditions`, for a rollout that may run during an unfinished scale.
    fn check_servers(&self) -> Option<Next> {
        let unknown = self
            .targets
            .iter()
            .filter(|id| !self.has_stateful_set(**id));
        let unknown: BTreeSet<ServerId> = unknown.copied().collect();
        if !unknown.is_empty() {
            return Some(Next::Refuse(Refusal::NoServer(unknown)));
        }
        if let Some(refusal) = durable_majority_checks::change_refusal(self.seen, &self.targets) {
            return Some(Next::Refuse(refusal));
        }
        if !self.targets.iter().any(|id| self.serves(*id)) {
            return None;
        }
        let Some((_, leader)) = self.seen.leader() else {
            // The leader may be the server that the rollout is to cure.
            let may_cure = self.targets.iter().any(|id| self.answers_nobody(*id));
            let refusal = Refusal::NoQuorum(self.seen.no_quorum_reason());
            return (!may_cure).then_some(Next::Refuse(refusal));
        };
        // A single server picks up its address at startup, and has no peers to reach.
        let list = leader
            .config
            .as_ref()
            .filter(|_| 1 < self.seen.members.len());
        let drifted = list.map(|list| addresses::drifted(self.seen, list));
        if let Some(drifted) = drifted.filter(|ids| !ids.is_empty()) {
            return Some(Next::Refuse(Refusal::Drifted(drifted)));
        }
        let mut missing = self.seen.unconverged_members();
        missing.retain(|id| !self.targets.contains(id));
        (!missing.is_empty()).then(|| Next::Refuse(self.unsynced_refusal(missing)))
    }

    /// Refuses to restart a serving server while a broken Service would keep it from reaching a
    /// peer.
    pub(crate) fn check_services(&self) -> Option<Next> {
        let misled = self.seen.misrouted_voters();
        let serves = self.targets.iter().any(|id| self.serves(*id));
        (serves && !misled.is_empty()).then_some(Next::Refuse(Refusal::Misled(misled)))
    }

    /// Refuses to restart a serving voter of an ephemeral ensemble of one or two, which would lose
    /// data.
    pub(crate) fn check_data_loss(&self) -> Option<Next> {
        let mut serving = self.targets.iter().filter(|id| self.serves(**id));
        serving.find_map(|id| self.check_ephemeral_majority(*id))
    }

    /// Seals before any change, so that a server which loses its disk meanwhile cannot vote with no
    /// data.
    pub(crate) fn seal(&self) -> Option<Next> {
        let unsealed = self.seen.sealed == Fact::Known(false);
        (unsealed && self.seen.leader().is_some()).then_some(Next::Do(Step::Seal))
    }

    /// Decides the next restart. Returns `None` once all targets run their latest template.
    pub(crate) fn next(&self) -> Option<Next> {
        let has_no_revision = |member: &Member| {
            let workload = member.workload.as_ref();
            workload.is_some_and(|workload| workload.revision.is_none())
        };
        let mut members = self.target_members();
        if let Some(member) = members.find(|member| has_no_revision(member)) {
            return Some(Next::Wait(Reason::Template(member.id)));
        }
        let old: BTreeSet<ServerId> = self.outdated().chain(self.left_hung()).collect();
        if old.is_empty() {
            return None;
        }
        if let Some(refusal) = durable_majority_checks::change_refusal(self.seen, &old) {
            return Some(Next::Refuse(refusal));
        }
        Some(
            self.next_beside_lost_server(&old)
                .or_else(|| self.wait_for_termination())
                .or_else(|| self.check_stuck(&old))
                .or_else(|| self.wait_for_startup(&old))
                .or_else(|| self.next_unresponsive(&old))
                .unwrap_or_else(|| self.next_serving(&old)),
        )
    }

    /// Waits until the servers themselves confirm the result.
    pub(crate) fn wait_until_settled(&self) -> Option<Next> {
        if let Some(refusal) = self.check_stuck(&BTreeSet::new()) {
            return Some(refusal);
        }
        let silent = self.targets.iter().find(|id| !self.serves(**id));
        let late = self.seen.unconverged_members();
        let late = silent.or_else(|| late.intersection(&self.targets).next());
        if let Some(id) = late {
            return Some(wait_for_server(self.seen, *id, Reason::Unsynced));
        }
        let is_all = voters(self.seen).is_subset(&self.targets);
        if let Some(why) = self.seen.verify().err().filter(|_| is_all) {
            return Some(Next::Wait(Reason::Quorum(why)));
        }
        let unready = self.unready(&BTreeSet::new());
        let is_ready = |member: &Member| member.pod.as_ref().is_some_and(|pod| pod.ready);
        let any_ready = self.seen.serving().any(|(member, _)| is_ready(member));
        let waits = |id: &ServerId| !any_ready || !self.is_stuck_unready(*id);
        let unready = unready.filter(|id| self.targets.contains(id) && waits(id));
        unready.map(|id| Next::Wait(Reason::Unready(id)))
    }

    /// Returns the targets whose pods have an outdated template.
    pub(crate) fn outdated(&self) -> impl Iterator<Item = ServerId> {
        let old = self
            .target_members()
            .filter(|member| member.has_outdated_pod());
        old.map(|member| member.id)
    }

    fn target_members(&self) -> impl Iterator<Item = &Member> {
        let members = self.seen.members.values();
        members.filter(|member| self.targets.contains(&member.id))
    }

    fn has_stateful_set(&self, id: ServerId) -> bool {
        let member = self.seen.members.get(&id);
        member.is_some_and(|member| member.workload.is_some())
    }

    /// Waits for terminating pods, because the remaining quorum is uncertain if two servers stop at
    /// once.
    fn wait_for_termination(&self) -> Option<Next> {
        let ends = |member: &Member| member.pod.as_ref().is_some_and(|pod| pod.deleting);
        let ending = self.seen.members.values().filter(|it| ends(it));
        let ending: BTreeSet<ServerId> = ending.map(|member| member.id).collect();
        (!ending.is_empty()).then_some(Next::Wait(Reason::Ending(ending)))
    }

    /// Refuses if a server cannot start with its latest template, because the next one would fail
    /// too.
    fn check_stuck(&self, old: &BTreeSet<ServerId>) -> Option<Next> {
        let renewed = self
            .target_members()
            .filter(|member| !old.contains(&member.id));
        let mut waits = renewed.map(|member| {
            self.check_hung(member)
                .unwrap_or_else(|| wait_for_server(self.seen, member.id, Reason::Unsynced))
        });
        waits.find(|next| matches!(next, Next::Refuse(_)))
    }

    /// Waits for a recreated pod to start before restarting the next down server. Does not wait for
    /// it to serve, which may require the servers that are still down.
    fn wait_for_startup(&self, old: &BTreeSet<ServerId>) -> Option<Next> {
        old.iter().find(|id| !self.serves(**id))?;
        let comes = |member: &Member| {
            let up = matches!(member.probe, Probe::NotServing) || self.serves(member.id);
            let is_late = |pod: &Pod| pod.is_overdue(self.seen.now);
            let is_awaited =
                member.waits_for_cluster() || !member.pod.as_ref().is_some_and(is_late);
            !up && !old.contains(&member.id) && is_awaited
        };
        let first = self.target_members().find(|it| comes(it));
        first.map(|member| wait_for_server(self.seen, member.id, Reason::Unsynced))
    }

    /// Picks the next serving server to restart, only while all are in sync, and the leader last.
    fn next_serving(&self, old: &BTreeSet<ServerId>) -> Next {
        let Some((leader, answer)) = self.seen.leader() else {
            let why = self.seen.verify().err().unwrap_or(Unverified::NoLeader);
            return Next::Wait(Reason::Quorum(why));
        };
        if let Some(id) = self.seen.unconverged_members().into_iter().next() {
            return wait_for_server(self.seen, id, Reason::Unsynced);
        }
        if answer.voting_followers().is_none() && !self.restores_whitelist {
            return Next::Refuse(Refusal::NoMonitor);
        }
        if let Err(why) = self.seen.verify() {
            return Next::Wait(Reason::Quorum(why));
        }
        let pending = answer.monitor.as_ref().and_then(|it| it.pending_syncs);
        if let Some(pending) = pending.filter(|count| 0 < *count) {
            return Next::Wait(Reason::Pending(pending));
        }
        if let Some(id) = self.unready(old) {
            return Next::Wait(Reason::Unready(id));
        }
        let going = durable_majority_checks::affected_voters(self.seen);
        let urgent = |id: &ServerId| (!going.contains(id), !self.is_stuck_unready(*id));
        let next = old
            .iter()
            .min_by_key(|id| (urgent(id), **id == leader.id, **id));
        next.map_or(Next::Done, |id| {
            self.check_ephemeral_majority(*id)
                .unwrap_or_else(|| self.restart(*id, true))
        })
    }

    fn is_ephemeral(&self) -> bool {
        self.seen.ensemble().is_some_and(Ensemble::is_ephemeral)
    }

    /// Refuses to restart an ephemeral voter if the other voters are too few to form a majority.
    fn check_ephemeral_majority(&self, id: ServerId) -> Option<Next> {
        let all = voters(self.seen);
        let (voters, synced) = (all.len(), all.len().saturating_sub(1));
        let lost = self.is_ephemeral() && all.contains(&id) && synced < voter_count::quorum(voters);
        lost.then_some(Next::Refuse(Refusal::NoMajority { id, voters, synced }))
    }

    fn serves(&self, id: ServerId) -> bool {
        self.seen.response_of(id).is_some()
    }

    /// Finds a serving server whose pod is not ready. Skips one that is stuck unready and due for a
    /// restart itself.
    fn unready(&self, old: &BTreeSet<ServerId>) -> Option<ServerId> {
        let is_unready = |member: &Member| member.pod.as_ref().is_some_and(|pod| !pod.ready);
        let serving = self.seen.serving().map(|(member, _)| member);
        let mut unready = serving.filter(|member| is_unready(member));
        let waits = |id: &ServerId| !old.contains(id) || !self.is_stuck_unready(*id);
        unready.find(|it| waits(&it.id)).map(|member| member.id)
    }

    fn is_stuck_unready(&self, id: ServerId) -> bool {
        let pod = self.seen.members.get(&id).and_then(|it| it.pod.as_ref());
        let since = pod.and_then(|pod| pod.unready_since);
        let limit = UNREADY_TIMEOUT_SECONDS + i64::from(self.seen.allowance().full_sync);
        // Going back removes a failing sidecar, so there is no point in waiting for it.
        since.is_some_and(|since| since + limit < self.seen.now)
            || pod.is_some_and(|it| !it.ready && it.has_failed_sidecar())
                && self.seen.members[&id].has_outdated_pod()
                && self.seen.is_going_back()
    }

    fn restart(&self, id: ServerId, serves: bool) -> Next {
        let leads = self
            .seen
            .leader()
            .is_some_and(|(leader, _)| leader.id == id);
        Next::Do(Step::Restart {
            server: id,
            serves,
            leads,
        })
    }

    fn unsynced_refusal(&self, missing: BTreeSet<ServerId>) -> Refusal {
        Refusal::Beside {
            missing,
            voters: voters(self.seen).len(),
            synced: synced_voters(self.seen).len(),
        }
    }
}

/// Returns the voters that are in sync.
pub(crate) fn synced_voters(seen: &Observed) -> BTreeSet<ServerId> {
    let voters = voters(seen).into_iter();
    voters
        .filter(|id| seen.is_converged(*id, Role::Participant))
        .collect()
}

/// Returns whether the other voters are a majority in sync and the leader counts only them. If so,
/// `id` is not part of the quorum, even if it cannot be probed.
pub(crate) fn has_quorum_without(seen: &Observed, id: ServerId) -> bool {
    let (mut others, all) = (synced_voters(seen), voters(seen));
    others.remove(&id);
    let followers = seen
        .leader()
        .and_then(|(_, leader)| leader.voting_followers());
    let counted = followers.is_some_and(|count| count < others.len() as u64);
    voter_count::quorum(all.len()) <= others.len() && (counted || !all.contains(&id))
}

#[cfg(test)]
pub(crate) mod tests;
