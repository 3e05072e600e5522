//! Decides when a down or unreachable server may be restarted: only once the quorum is known not to
//! depend on it.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::plan::observation_queries::voters;
use crate::plan::rolling::Rollout;
use crate::plan::rolling::has_quorum_without;
use crate::plan::step::Next;
use crate::plan::step::Reason;

/// The time without a leader after which an election counts as an outage, in seconds. Followers
/// abandon a frozen leader after 10 s.
const ELECTION_TIMEOUT_SECONDS: i64 = 30;

impl Rollout<'_> {
    /// Decides on the next outdated server that is down or unreachable. Returns `None` if all are
    /// serving.
    pub(super) fn next_unresponsive(&self, old: &BTreeSet<ServerId>) -> Option<Next> {
        let mut silent = old.iter().filter(|id| !self.serves(**id));
        let first = silent.clone().find(|id| self.is_safe_to_restart(**id));
        let counted = silent.clone().find(|id| self.is_counted(**id));
        match (first, counted, silent.next()) {
            (Some(id), _, _) => Some(self.restart(*id, false)),
            (None, Some(id), _) => Some(
                self.check_ephemeral_majority(*id)
                    .unwrap_or(self.restart(*id, true)),
            ),
            (None, None, Some(id)) => Some(self.wait_for_outdated(*id)),
            (None, None, None) => None,
        }
    }

    /// Returns whether an unreachable voter can be restarted like a serving one: the leader counts
    /// every voter as in sync, and all others confirm that or are at their connection limit.
    fn is_counted(&self, id: ServerId) -> bool {
        let all = voters(self.seen);
        let leader = self.seen.leader();
        let followers = leader.and_then(|(_, leader)| leader.voting_followers());
        let are_all = followers.is_some_and(|count| count + 1 == all.len() as u64);
        let silent = self.seen.unconverged_members();
        let is_alone = silent == BTreeSet::from([id]) && self.is_ready_but_unreachable(id);
        are_all
            && all.contains(&id)
            && (is_alone || silent.iter().all(|id| self.is_at_connection_limit(*id)))
    }

    /// Returns whether the AdminServer reports the server as serving but at the connection limit
    /// for its own pod, which also blocks the readiness probe.
    fn is_at_connection_limit(&self, id: ServerId) -> bool {
        let member = self.seen.members.get(&id);
        member.is_some_and(|member| matches!(member.probe, Probe::UsedUp(_)))
    }

    /// Returns whether the server does not respond although its pod is ready on a healthy node.
    fn is_ready_but_unreachable(&self, id: ServerId) -> bool {
        let Some(member) = self.seen.members.get(&id) else {
            return false;
        };
        let well = |pod: &Pod| pod.ready && pod.node_trouble.is_none();
        member.probe.failure_reason().is_some() && member.pod.as_ref().is_some_and(well)
    }

    /// Waits for an outdated pod even if its failure is not transient, because the latest template
    /// may fix it.
    fn wait_for_outdated(&self, id: ServerId) -> Next {
        let member = self.seen.members.get(&id);
        let trouble = member.and_then(|member| member.trouble(self.seen));
        Next::Wait(Reason::Unsynced(id, trouble.map(|trouble| trouble.what)))
    }

    /// Returns whether a restart cannot harm the quorum. Either the others have one without this
    /// server, or there is neither a quorum nor an election and the server is known to be stopped
    /// or not serving.
    fn is_safe_to_restart(&self, id: ServerId) -> bool {
        let member = self.seen.members.get(&id);
        let Some((member, pod)) = member.and_then(|member| Some((member, member.pod.as_ref()?)))
        else {
            return false;
        };
        let idle = matches!(member.probe, Probe::NotServing) || !pod.running;
        let empty = !pod.running && pod.last_end.is_none();
        let kept = empty || !self.is_ephemeral();
        has_quorum_without(self.seen, id)
            || idle && kept && ELECTION_TIMEOUT_SECONDS <= self.leaderless
    }
}
