//! The scale planner: reaches the desired number of voters and observers one safe step at a time.
//! Holds the delay in which leaving servers persist the new member list.
//!
//! The first rule that applies decides. A joining server syncs before it votes. A leaving server is
//! stopped only after it has left the member list and a write has been committed without it. The
//! leader leaves last. An interrupted scale needs no special case: the same rules finish or revert
//! it from any state. A run that keeps the committed list moves no vote, and so does not depend on
//! servers that are down.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::intent::roles::roles;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Fact;
use crate::plan::members::unfinished;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::run_state::observation_refusal;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// The time that leaving servers get to persist the new member list, in seconds. The start script
/// checks every 5 s whether the server failed to.
pub(crate) const PERSIST_DELAY: i64 = 10;

/// The desired state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Goal {
    /// The number of voters.
    pub(crate) voters: Size,
    /// The number of observers.
    pub(crate) observers: u8,
    /// Whether to delete the disks of removed servers.
    pub(crate) delete_data: bool,
}

impl Goal {
    /// Every server's role.
    pub(crate) fn roles(self) -> Roles {
        roles(self.voters, self.observers)
    }
}

/// The inputs of the scale rules.
pub(crate) struct ScalePlanner<'a> {
    pub(crate) goal: Goal,
    pub(crate) seen: &'a Observed,
    pub(crate) run: &'a Run,
    pub(crate) wanted: Roles,
}

/// Decides the next step towards the goal.
pub(crate) fn next(goal: Goal, seen: &Observed, run: &Run) -> Next {
    let look = ScalePlanner {
        goal,
        seen,
        run,
        wanted: goal.roles(),
    };
    let rules: [fn(&ScalePlanner<'_>) -> Option<Next>; 13] = [
        |look| look.check_readable(),
        |look| look.check_superseded(),
        |look| look.check_preconditions(),
        |look| look.seal(),
        |look| look.check_disk_deletion(),
        |look| look.write_goal(),
        |look| look.finish_leaving(),
        |look| look.budget(),
        |look| look.start(),
        |look| look.reconfigure(),
        |look| look.stop(),
        |look| look.remove(),
        |look| look.settle(),
    ];
    let decided = rules.iter().find_map(|rule| rule(&look));
    decided.unwrap_or(Next::Done)
}

impl ScalePlanner<'_> {
    fn check_readable(&self) -> Option<Next> {
        observation_refusal(self.seen).map(Next::Refuse)
    }

    /// Returns whether the stored intent matches the goal.
    fn is_intended(&self) -> bool {
        let ensemble = self.seen.ensemble();
        ensemble.is_some_and(|it| {
            it.replicas == self.goal.voters && it.observers == self.goal.observers
        })
    }

    /// Refuses if another scale has replaced the goal. Of two concurrent scales, the later one
    /// wins.
    fn check_superseded(&self) -> Option<Next> {
        let ensemble = self.seen.ensemble()?;
        let superseded = Refusal::Superseded {
            voters: ensemble.replicas.get().into(),
            observers: ensemble.observers.into(),
        };
        let goal = (self.goal.voters, self.goal.observers);
        let ours = self.run.intended || self.run.found.contains(&goal);
        (ours && !self.is_intended()).then_some(Next::Refuse(superseded))
    }

    /// Refuses to start while a remaining voter is out of sync. A scale that has started waits for
    /// it instead.
    fn check_preconditions(&self) -> Option<Next> {
        if self.is_intended() {
            return None;
        }
        if self.seen.leaders().len() != 1 || self.config().is_none() {
            return Some(Next::Refuse(Refusal::NoQuorum(
                self.seen.no_quorum_reason(),
            )));
        }
        if self.only_cleans_up() {
            return self.check_last_copy(&self.surplus());
        }
        let drifted = self.drifted();
        if !drifted.is_empty() {
            return Some(Next::Refuse(Refusal::Drifted(drifted)));
        }
        let wanted = self.wanted.keys().copied();
        if let Some(refusal) =
            self.disk_loss_refusal(&wanted.filter(|id| self.is_voter(*id)).collect())
        {
            return Some(Next::Refuse(refusal));
        }
        let missing: BTreeSet<ServerId> = self.unsynced().collect();
        let refusal = Refusal::Unsynced {
            voters: self.voters().len(),
            synced: self.synced_voters().len(),
            missing,
        };
        match &refusal {
            Refusal::Unsynced { missing, .. } if missing.is_empty() => None,
            _ => Some(Next::Refuse(refusal)),
        }
    }

    /// Seals before any change, so that a server which loses its disk meanwhile cannot vote with no
    /// data.
    fn seal(&self) -> Option<Next> {
        if self.seen.sealed != Fact::Known(false) {
            return None;
        }
        Some(match self.seen.verify() {
            Ok(_) => Next::Do(Step::Seal),
            Err(why) => Next::Wait(Reason::Quorum(why)),
        })
    }

    fn write_goal(&self) -> Option<Next> {
        let step = Step::Intend {
            voters: self.goal.voters.get().into(),
            observers: self.goal.observers.into(),
        };
        (!self.is_intended()).then_some(Next::Do(step))
    }

    /// Stops the servers recorded as leaving even if they are desired again, because the command
    /// that recorded them may be about to delete them.
    fn finish_leaving(&self) -> Option<Next> {
        let listed = |id: &ServerId| self.config().is_some_and(|it| it.servers.contains_key(id));
        let leaving = self.seen.leaving.iter().copied();
        let leaving: BTreeSet<ServerId> = leaving.filter(|id| !listed(id)).collect();
        if self.seen.leaving.is_empty() || self.config().is_none() {
            return None;
        }
        if let Some(stop) = self.stop_and_wait(&leaving) {
            return Some(stop);
        }
        let unwanted = |id: &ServerId| !self.wanted.contains_key(id);
        let gone: BTreeSet<ServerId> = leaving.into_iter().filter(unwanted).collect();
        Some(Next::Do(self.removal(&gone)))
    }

    /// Raises the disruption budget before servers are added, and lowers it after they are removed.
    fn budget(&self) -> Option<Next> {
        let mut all: BTreeSet<ServerId> = self.wanted.keys().copied().collect();
        all.extend(self.present());
        let servers = all.len();
        let kept = i32::try_from(servers).unwrap_or(i32::MAX) - 1;
        (self.seen.wants_budget() && self.seen.budget != Fact::Known(Some(kept)))
            .then_some(Next::Do(Step::Budget { servers }))
    }

    /// Starts all joining servers at once, which is safe because they start without a vote.
    fn start(&self) -> Option<Next> {
        let missing = |id: &ServerId| {
            let member = self.seen.members.get(id);
            member.is_none_or(|member| member.workload.is_none())
        };
        let servers: BTreeSet<ServerId> = self
            .wanted
            .keys()
            .filter(|it| missing(it))
            .copied()
            .collect();
        (!servers.is_empty()).then_some(Next::Do(Step::Start { servers }))
    }

    fn reconfigure(&self) -> Option<Next> {
        let Some(config) = self.config() else {
            return Some(self.wait_for_quorum());
        };
        let change = self.next_reconfig(config)?;
        Some(match self.may_reconfigure(&change) {
            Ok(()) => self.safe_reconfiguration(config, change),
            Err(wait) => wait,
        })
    }

    /// Stops surplus servers once the member list is as desired, all servers use it, and a write
    /// has been committed under it. A reconfiguration that an abandoned scale has proposed would
    /// be committed before that write.
    fn stop(&self) -> Option<Next> {
        let extra = self.surplus();
        let version = self.config()?.version;
        let (leader, _) = self.seen.leader()?;
        let has_barrier = version.is_some() && self.run.barrier == version;
        if !self.run.changed && !self.run.intended && extra.is_empty() {
            return None;
        }
        if let Some(wait) = self
            .check_last_copy(&extra)
            .or_else(|| self.wait_for_sync())
        {
            return Some(wait);
        }
        let must_be_steady = !extra.is_empty() || !self.run.changed;
        if must_be_steady && !has_barrier && self.run.steady() < PERSIST_DELAY {
            return Some(Next::Wait(Reason::Guard));
        }
        if !has_barrier {
            return Some(Next::Do(Step::Barrier { via: leader.id }));
        }
        self.stop_and_wait(&extra)
    }

    /// Deletes the leftover objects of removed servers.
    fn remove(&self) -> Option<Next> {
        let unwanted = |id: &ServerId| !self.wanted.contains_key(id);
        let leftover = self.seen.services.iter().chain(&self.seen.disks);
        let ids: BTreeSet<ServerId> = leftover.filter(|it| unwanted(it)).copied().collect();
        match self.removal(&ids) {
            Step::Remove { services, disks } if services.is_empty() && disks.is_empty() => None,
            step => Some(Next::Do(step)),
        }
    }

    /// Waits until the servers themselves confirm the result.
    fn settle(&self) -> Option<Next> {
        if !self.run.acted {
            return None;
        }
        match self.seen.verify() {
            Err(why) if !self.only_cleans_up() => Some(Next::Wait(Reason::Quorum(why))),
            _ => self.wait_for_sync(),
        }
    }

    /// Stops `ids` and waits for their pods to terminate. Returns `None` once they have.
    fn stop_and_wait(&self, ids: &BTreeSet<ServerId>) -> Option<Next> {
        let some = |has: fn(&crate::ensemble::Member) -> bool| -> BTreeSet<ServerId> {
            let existing = |id: &ServerId| self.seen.members.get(id).is_some_and(has);
            ids.iter().filter(|it| existing(it)).copied().collect()
        };
        let running = some(|member| member.workload.is_some());
        let ending = some(|member| member.pod.is_some());
        let is_stranded = |id: &ServerId| unfinished::stranded_pod(self.seen, *id).is_some();
        match (running.is_empty(), ending.is_empty()) {
            (false, _) => Some(Next::Do(Step::Stop { servers: running })),
            (true, false) if ending.iter().all(is_stranded) => {
                Some(Next::Do(Step::Stop { servers: ending }))
            }
            (true, false) => Some(Next::Wait(Reason::Ending(ending))),
            (true, true) => None,
        }
    }

    fn removal(&self, ids: &BTreeSet<ServerId>) -> Step {
        let of = |existing: &BTreeSet<ServerId>| ids.intersection(existing).copied().collect();
        Step::Remove {
            services: of(&self.seen.services),
            disks: if self.goal.delete_data {
                of(&self.seen.disks)
            } else {
                BTreeSet::new()
            },
        }
    }

    /// Whether the run moves no vote, starts no server and deletes no disk, and a majority of the
    /// voters is in sync.
    pub(crate) fn only_cleans_up(&self) -> bool {
        !(self.run.changed || self.run.applied || self.goal.delete_data)
            && self.config().is_some_and(|it| it.roles() == self.wanted)
            && self.goal.voters.quorum() <= self.synced_voters().len()
    }

    fn surplus(&self) -> BTreeSet<ServerId> {
        self.present()
            .filter(|id| !self.wanted.contains_key(id))
            .collect()
    }

    /// Servers that have a StatefulSet or a pod.
    fn present(&self) -> impl Iterator<Item = ServerId> {
        let existing =
            |member: &crate::ensemble::Member| member.workload.is_some() || member.pod.is_some();
        let members = self.seen.members.values().filter(move |it| existing(it));
        members.map(|member| member.id)
    }

    pub(crate) fn is_voter(&self, id: ServerId) -> bool {
        self.wanted.get(&id) == Some(&Role::Participant)
    }
}

#[cfg(test)]
pub(crate) mod tests;
