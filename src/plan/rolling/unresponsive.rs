//! Decides when a down, hung or unreachable server may be restarted: only once the quorum is known
//! not to depend on it, or if nothing else can end an outage. Holds the timeout after which an
//! election counts as an outage.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::health::running;
use crate::plan::observation_queries::voters;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::Rollout;
use crate::plan::rolling::has_quorum_without;
use crate::plan::step::Next;
use crate::plan::step::Reason;

/// The time without a leader after which an election counts as an outage, in seconds. Followers
/// abandon a frozen leader after 10 s.
const ELECTION_TIMEOUT_SECONDS: i64 = 30;

/// The seconds at the start of a run in which a hung server counts as left by an earlier run. One
/// that falls silent later may just have finished a long load.
const RESUME_WINDOW_SECONDS: i64 = 15;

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

    /// Replaces the pods that an earlier update has broken, or that need a longer `initLimit` to elect
    /// a leader, without waiting for a server that is lost, because the quorum may need them.
    pub(super) fn next_beside_lost_server(&self, old: &BTreeSet<ServerId>) -> Option<Next> {
        let seen = self.seen;
        let is_lost = |it: &Member| match &it.pod {
            Some(pod) if pod.deleting => pod.due.is_some_and(|due| due < seen.now),
            _ => !old.contains(&it.id) && it.is_stuck(seen),
        };
        if !(self.changes_settings && seen.updating && seen.members.values().any(is_lost)) {
            return None;
        }
        let (servers, wanted) = (running::servers(seen), seen.ensemble()?.init_timeout());
        let may_time_out = |id: &ServerId| {
            seen.is_electing()
                && matches!(seen.members[id].probe, Probe::NotServing)
                && servers.get(id).is_some_and(|it| it.init_timeout() < wanted)
        };
        let is_broken = |id: &ServerId| {
            self.member_and_pod(*id).is_some_and(|(_, pod)| {
                !pod.deleting && (!pod.running || seen.is_going_back() || may_time_out(id))
            })
        };
        self.next_unresponsive(&old.iter().copied().filter(is_broken).collect())
    }

    /// Returns whether a running server responds neither to the plugin nor to its kubelet, which
    /// rules out a fault of the plugin's connection. It may still vote.
    pub(super) fn answers_nobody(&self, id: ServerId) -> bool {
        let Some((member, pod)) = self.member_and_pod(id) else {
            return false;
        };
        let is_silent = match member.probe {
            Probe::Unreachable(_) => pod.fails_probe,
            Probe::Refused => pod.fails_probe || !pod.has_started(),
            _ => false,
        };
        is_silent && pod.running && !pod.deleting && pod.node_trouble.is_none()
    }

    /// Returns the servers that an earlier run of this change has left hung. The cause may have been
    /// fixed since, so each run begins by giving one of them a new pod, whatever the others' state.
    pub(super) fn left_hung(&self) -> impl Iterator<Item = ServerId> {
        let has_begun = self.seen.updating || !self.changes_settings;
        let election = self.run.leaderless().min(self.election_timeout());
        let is_early = self.run.elapsed - election <= RESUME_WINDOW_SECONDS;
        let is_left = move |it: &Member| is_early || it.pod.as_ref().is_some_and(Pod::was_ready);
        self.target_members()
            .filter(move |it| has_begun && !self.run.marked && self.is_hung(it) && is_left(it))
            .map(|it| it.id)
    }

    /// Refuses to wait any longer for a server that is hung with the latest template.
    pub(super) fn check_hung(&self, member: &Member) -> Option<Next> {
        let why = member.probe.failure_reason()?;
        let what = format!("it has loaded its data, but answers nobody: {why}");
        self.is_hung(member)
            .then(|| Next::Refuse(Refusal::Stuck(vec![(member.id, what)])))
    }

    fn is_hung(&self, member: &Member) -> bool {
        let is_lasting = self.is_stuck_unready(member.id);
        is_lasting && self.answers_nobody(member.id) && has_loaded(member)
    }

    /// Returns whether an unreachable voter can be restarted like a serving one: the leader counts
    /// every voter as in sync, and all others confirm that or admit no client either.
    fn is_counted(&self, id: ServerId) -> bool {
        let all = voters(self.seen);
        let leader = self.seen.leader();
        let followers = leader.and_then(|(_, leader)| leader.voting_followers());
        let are_all = followers.is_some_and(|count| count + 1 == all.len() as u64);
        let silent = self.seen.unconverged_members();
        let is_alone = silent == BTreeSet::from([id]) && self.is_ready_but_unreachable(id);
        let is_closed =
            |id: &ServerId| self.is_at_connection_limit(*id) || self.answers_nobody(*id);
        are_all && all.contains(&id) && (is_alone || silent.iter().all(is_closed))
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

    /// Returns whether a restart cannot harm clients. Either the others have a quorum without this
    /// server, or no leader has responded for longer than an election takes, and the server is known
    /// to serve no client.
    fn is_safe_to_restart(&self, id: ServerId) -> bool {
        let Some((member, pod)) = self.member_and_pod(id) else {
            return false;
        };
        let is_awaited =
            !self.changes_settings && !has_loaded(member) && pod.may_be_loading(self.seen.now);
        let is_broken = self.answers_nobody(id) && !is_awaited && self.can_spare_vote(id);
        let idle = matches!(member.probe, Probe::NotServing) || !pod.running || is_broken;
        let empty = !pod.running && pod.last_end.is_none();
        let kept = empty || !self.is_ephemeral();
        has_quorum_without(self.seen, id)
            || idle && kept && self.election_timeout() <= self.run.leaderless()
    }

    /// A new leader does not serve until it has written a snapshot.
    fn election_timeout(&self) -> i64 {
        let may_elect = self
            .seen
            .is_majority(|it| it.pod.as_ref().is_some_and(|pod| pod.running));
        ELECTION_TIMEOUT_SECONDS + i64::from(self.seen.allowance().snapshot) * i64::from(may_elect)
    }

    /// Servers that answer nobody may have a quorum that cannot be observed. Each other server must
    /// therefore be able to vote, unless none is serving and it has had the time to join.
    fn can_spare_vote(&self, id: ServerId) -> bool {
        let is_outage = self.seen.serving().next().is_none();
        let is_overdue = |pod: &Pod| pod.is_overdue(self.seen.now);
        let mut others = self.seen.members.values().filter(|it| it.id != id);
        others.all(|it| {
            self.serves(it.id)
                || self.answers_nobody(it.id) && has_loaded(it)
                || is_outage
                    && it
                        .pod
                        .as_ref()
                        .is_none_or(|pod| !pod.ready && is_overdue(pod))
        })
    }

    fn member_and_pod(&self, id: ServerId) -> Option<(&Member, &Pod)> {
        let member = self.seen.members.get(&id)?;
        Some((member, member.pod.as_ref()?))
    }
}

/// Returns whether a server has run without a crash, and has yet to finish loading its data.
/// One that never opens its port may as well be hung, so it gets only the usual time.
pub(crate) fn is_loading(member: &Member, now: i64) -> bool {
    let pod = member
        .pod
        .as_ref()
        .filter(|it| it.running && it.last_end.is_none());
    !has_loaded(member)
        && pod.is_some_and(|pod| match member.probe {
            Probe::Unreachable(_) => true,
            Probe::Refused => pod.may_be_loading(now),
            _ => false,
        })
}

/// Returns whether a silent server is known to have loaded its data. With TLS it uses Netty, which
/// opens the client port only afterwards (`QuorumPeer.start`).
fn has_loaded(member: &Member) -> bool {
    let is_open = !matches!(member.probe, Probe::Refused);
    let pod = member.pod.as_ref();
    pod.is_some_and(|pod| pod.was_ready() || is_open && pod.security.tls.is_on())
}
