//! Computes the next reconfiguration of a scale, and checks that majorities of both the old and the
//! new member list are in sync (ZooKeeper, "Dynamic reconfiguration"). Observers never count.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::ServerId;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::intent::voter_count;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::quorum;
use crate::ensemble::observed::quorum::Unverified;
use crate::plan::durable_majority_checks;
use crate::plan::members::addresses;
use crate::plan::members::scale::ScalePlanner;
use crate::plan::observation_queries::wait_for_server;
use crate::plan::refusal::Refusal;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// A single reconfiguration of the member list.
#[derive(Clone, Debug, Default)]
pub(crate) struct MemberListChange {
    /// The servers that join or change role.
    pub(crate) join: Roles,
    /// The servers that leave.
    pub(crate) leave: BTreeSet<ServerId>,
}

impl MemberListChange {
    /// Returns whether the server joins, leaves or changes role.
    fn touches(&self, id: ServerId) -> bool {
        self.leave.contains(&id) || self.join.contains_key(&id)
    }
}

impl ScalePlanner<'_> {
    /// Returns the sole leader's member list. A follower's copy is not a safe basis for a
    /// reconfiguration.
    pub(crate) fn config(&self) -> Option<&Membership> {
        let (_, leader) = self.seen.leader()?;
        leader.config.as_ref().filter(|it| it.version.is_some())
    }

    pub(crate) fn voters(&self) -> BTreeSet<ServerId> {
        self.config().map(quorum::voters).unwrap_or_default()
    }

    /// Returns the voters that are voting under the leader's member list.
    pub(crate) fn synced_voters(&self) -> BTreeSet<ServerId> {
        let voters = self.voters().into_iter();
        voters
            .filter(|id| self.is_in_sync(*id, ProbeResponse::votes))
            .collect()
    }

    fn is_in_sync(&self, id: ServerId, plays: impl Fn(&ProbeResponse) -> bool) -> bool {
        let answer = self.seen.response_of(id);
        answer.is_some_and(|answer| {
            plays(answer) && self.config().is_some_and(|list| answer.uses(list))
        })
    }

    /// Returns the out-of-sync voters that will remain voters.
    pub(crate) fn unsynced(&self) -> impl Iterator<Item = ServerId> {
        let synced = self.synced_voters();
        let stay = self.voters().into_iter().filter(|id| self.is_voter(*id));
        stay.filter(move |id| !synced.contains(id))
    }

    /// Returns the next change to the member list, if any. The leader is changed last, on its own.
    pub(crate) fn next_reconfig(&self, config: &Membership) -> Option<MemberListChange> {
        let current = config.roles();
        let differs = |(id, role): &(&ServerId, &Role)| current.get(id) != Some(role);
        let join = self.wanted.iter().filter(differs);
        let gone = |id: &ServerId| !self.wanted.contains_key(id);
        let mut change = MemberListChange {
            join: join.map(|(id, role)| (*id, *role)).collect(),
            leave: current.keys().filter(|it| gone(it)).copied().collect(),
        };
        if let Some((leader, _)) = self.seen.leader()
            && change.touches(leader.id)
            && 1 < change.join.len() + change.leave.len()
        {
            change.join.remove(&leader.id);
            change.leave.remove(&leader.id);
        }
        (!change.join.is_empty() || !change.leave.is_empty()).then_some(change)
    }

    /// Checks the preconditions of a reconfiguration. The error is the wait or refusal to return
    /// instead.
    pub(crate) fn may_reconfigure(&self, change: &MemberListChange) -> Result<(), Next> {
        if let Some(refusal) = self.disk_loss_refusal(&self.voters_after(change)) {
            return Err(Next::Refuse(refusal));
        }
        if let Some(id) = self.unsynced().next() {
            return Err(wait_for_server(self.seen, id, Reason::Unsynced));
        }
        let (_, answer) = self.seen.leader().ok_or_else(|| self.wait_for_quorum())?;
        let monitor = answer.monitor.as_ref();
        let monitor = monitor.ok_or(Next::Refuse(Refusal::NoMonitor))?;
        let wanted = self.synced_voters().len().saturating_sub(1) as u64;
        let synced = answer.voting_followers().unwrap_or(0);
        if synced < wanted {
            let why = Unverified::Unsynced { synced, wanted };
            return Err(Next::Wait(Reason::Quorum(why)));
        }
        let observes = |answer: &ProbeResponse| answer.mode == Mode::Observer;
        let mut promoted = self.promoted(change).into_iter();
        if let Some(id) = promoted.find(|id| !self.is_in_sync(*id, observes)) {
            return Err(wait_for_server(self.seen, id, Reason::Unsynced));
        }
        let joiners: Vec<ServerId> = self.joiners(change).collect();
        let late = joiners.iter().find(|id| !self.follows(**id));
        if let Some(id) = late {
            return Err(wait_for_server(self.seen, *id, Reason::Joining));
        }
        let wanted = joiners.len() as u64;
        match monitor.synced_non_voting_followers.unwrap_or(0) {
            synced if synced < wanted => Err(Next::Wait(Reason::Uncounted { synced, wanted })),
            _ => Ok(()),
        }
    }

    /// Returns the remaining servers whose address in the member list is stale.
    pub(crate) fn drifted(&self) -> BTreeSet<ServerId> {
        let drifted = self.config().map(|it| addresses::drifted(self.seen, it));
        let mut drifted = drifted.unwrap_or_default();
        drifted.retain(|id| self.wanted.contains_key(id));
        drifted
    }

    /// Refuses to delete the disks of removed servers while remaining voters are losing theirs.
    /// They may be the last copies.
    pub(crate) fn check_disk_deletion(&self) -> Option<Next> {
        let spared = BTreeSet::new();
        let refusal =
            || durable_majority_checks::change_refusal(self.seen, &spared).map(Next::Refuse);
        self.goal.delete_data.then(refusal).flatten()
    }

    /// Refuses to stop servers that may be the only ones to write to a lasting disk.
    pub(crate) fn check_last_copy(&self, surplus: &BTreeSet<ServerId>) -> Option<Next> {
        let seen = self.seen;
        let runs = |it: &Member| it.pod.as_ref().is_some_and(|pod| pod.running);
        let lasting = surplus - &seen.losing_disks();
        let has_copy = lasting
            .iter()
            .filter_map(|id| seen.members.get(id))
            .any(runs);
        let is_last = has_copy && durable_majority_checks::durable_voters(seen).is_empty();
        let refusal = durable_majority_checks::change_refusal(seen, &BTreeSet::new());
        refusal.filter(|_| is_last).map(Next::Refuse)
    }

    /// Checks a scale while disks are being lost. Servers may join if the new list has a majority
    /// without those disks. No voter may leave, because its disk may be the last copy.
    pub(crate) fn disk_loss_refusal(&self, after: &BTreeSet<ServerId>) -> Option<Refusal> {
        let losing = self.seen.losing_disks();
        let going: BTreeSet<ServerId> = losing.intersection(after).copied().collect();
        let (voters, lasting) = (after.len(), after.difference(&losing).count());
        let shrinks = !self.voters().is_subset(after);
        let refused = !going.is_empty() && (shrinks || lasting < voter_count::quorum(voters));
        refused.then_some(Refusal::DisksGo {
            going,
            voters,
            lasting,
        })
    }

    /// Returns the reconfiguration if majorities of both lists are in sync. Observers do not count
    /// until promoted, so if the new majority needs them, they first leave the list and become
    /// non-voting followers.
    pub(crate) fn safe_reconfiguration(
        &self,
        config: &Membership,
        change: MemberListChange,
    ) -> Next {
        let synced = self.synced_voters();
        let joiners: BTreeSet<ServerId> = self.joiners(&change).collect();
        let after = self.voters_after(&change);
        let carried = after
            .iter()
            .filter(|id| synced.contains(id) || joiners.contains(id))
            .count();
        let needed = voter_count::quorum(self.voters().len());
        if synced.len() < needed {
            let [synced, wanted] = [synced.len(), needed].map(|count| count as u64 - 1);
            return Next::Wait(Reason::Quorum(Unverified::Unsynced { synced, wanted }));
        }
        if voter_count::quorum(after.len()) <= carried {
            return self.reconfiguration(config, change);
        }
        let leave = self.promoted(&change);
        let join = Roles::new();
        self.reconfiguration(config, MemberListChange { join, leave })
    }

    fn reconfiguration(&self, config: &Membership, change: MemberListChange) -> Next {
        let leader = self.seen.leader().map(|(leader, _)| leader.id);
        // A leader that leaves drops the connections of its clients.
        let stays = |id: &ServerId| !change.touches(*id);
        let via = leader.filter(stays);
        let via = via.or_else(|| self.synced_voters().into_iter().find(stays));
        match (via.or(leader), config.version) {
            (Some(via), Some(version)) => Next::Do(Step::Reconfigure {
                join: change.join,
                leave: change.leave,
                version,
                via,
            }),
            _ => self.wait_for_quorum(),
        }
    }

    fn voters_after(&self, change: &MemberListChange) -> BTreeSet<ServerId> {
        let mut after = self.voters();
        after.retain(|id| !change.touches(*id));
        let votes = change
            .join
            .iter()
            .filter(|(_, role)| **role == Role::Participant);
        after.extend(votes.map(|(id, _)| *id));
        after
    }

    /// Returns the observers that become voters.
    fn promoted(&self, change: &MemberListChange) -> BTreeSet<ServerId> {
        let observers = self.config().into_iter().flat_map(Membership::observers);
        let votes = |id: &ServerId| change.join.get(id) == Some(&Role::Participant);
        observers.map(|(id, _)| id).filter(votes).collect()
    }

    /// Returns the joining servers that are not in the member list yet.
    fn joiners(&self, change: &MemberListChange) -> impl Iterator<Item = ServerId> {
        let listed = |id: &ServerId| self.config().is_some_and(|it| it.servers.contains_key(id));
        let ids = change.join.keys().copied();
        ids.filter(move |id| !listed(id))
    }

    /// Returns whether a joining server is in sync: it follows the leader and has its member list.
    fn follows(&self, id: ServerId) -> bool {
        self.is_in_sync(id, |answer| answer.mode == Mode::Follower)
    }

    /// Waits for the first desired server that is not serving in its role under the committed
    /// member list. Returns `None` if all are.
    pub(crate) fn wait_for_sync(&self) -> Option<Next> {
        let late = self.wanted.iter().find(|(id, role)| {
            let plays = |answer: &ProbeResponse| match role {
                Role::Participant => answer.votes(),
                Role::Observer => answer.mode == Mode::Observer,
            };
            let is_excused = self.seen.response_of(**id).is_none() && self.only_cleans_up();
            !is_excused && !self.is_in_sync(**id, plays)
        });
        late.map(|(id, _)| wait_for_server(self.seen, *id, Reason::Unsynced))
    }

    pub(crate) fn wait_for_quorum(&self) -> Next {
        let why = self.seen.verify().err();
        Next::Wait(Reason::Quorum(why.unwrap_or(Unverified::NoConfig)))
    }
}
