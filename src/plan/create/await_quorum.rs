//! The bootstrap planner of `create`: waits for a new ensemble's quorum, seals it, or fails with
//! the cause. Holds the grace period in which a failure may outlast its fix.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::observed::trouble::Trouble;

/// The time that a failure may stay visible after its cause is fixed, in seconds. The controllers
/// retry within this period.
const RETRY_GRACE_SECONDS: i64 = 10;

/// The state of the wait for bootstrap.
#[derive(Clone, Debug, Default)]
pub(crate) struct Waiting {
    /// The Unix time at which all the servers' dependencies existed. An older pod may have failed
    /// for lack of one.
    pub(crate) began: i64,
    /// The elapsed time, in seconds.
    pub(crate) waited: i64,
    /// The retried servers, each with the elapsed time at its retry.
    pub(crate) retried: BTreeMap<ServerId, i64>,
}

/// The next bootstrap action, decided from a fresh observation after each step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// Wait, because the quorum is not verified yet.
    Wait(Unverified),
    /// Create the seal and mark the disks.
    Seal,
    /// Retry these servers now. They failed before the wait began, and the cause may be fixed.
    Retry(BTreeSet<ServerId>),
    /// These servers cannot start without intervention.
    Stop(Vec<(ServerId, Trouble)>),
    /// The ensemble is verified and sealed. Holds the leader's id.
    Done(ServerId),
}

/// Decides the next step.
///
/// Seals at the first quorum without waiting for the last server: once a write is acknowledged, a
/// server with an empty disk must not vote. If the seal cannot be read, it is created in every
/// round and once more after [`Next::Done`], which is idempotent.
///
/// A failure that predates the command may have been fixed, so the server is retried once and gets
/// a grace period.
pub(crate) fn next(seen: &Observed, wait: &Waiting) -> Next {
    let why = match seen.verify() {
        Ok(leader) if seen.sealed != Fact::Known(false) => return Next::Done(leader),
        _ if has_quorum(seen) && !seen.sealed.is(&true) => return Next::Seal,
        Ok(leader) => return Next::Done(leader),
        Err(why) => why,
    };
    let troubled = seen.members.values();
    let troubled = troubled.filter_map(|member| Some((member, member.trouble(seen)?)));
    let again: BTreeSet<ServerId> = troubled
        .clone()
        .filter(|(member, trouble)| {
            wait.should_retry(member, trouble) && can_recreate_pod(seen, member)
        })
        .map(|(member, _)| member.id)
        .collect();
    if !again.is_empty() {
        return Next::Retry(again);
    }
    let lasting: Vec<_> = troubled
        .filter(|(member, trouble)| trouble.lasting && wait.is_failure_final(member, seen.now))
        .map(|(member, trouble)| (member.id, trouble))
        .collect();
    if lasting.is_empty() {
        Next::Wait(why)
    } else {
        Next::Stop(lasting)
    }
}

impl Waiting {
    pub(crate) fn record_retry(&mut self, id: ServerId) {
        self.retried.insert(id, self.waited);
    }

    /// Returns whether the server's pod was created after all its dependencies.
    fn is_fresh(&self, member: &Member) -> bool {
        let pod = member.pod.as_ref().filter(|pod| !pod.deleting);
        pod.is_some_and(|pod| Some(self.began) <= pod.created)
    }

    /// Returns whether to retry a server because the cause may be fixed. The identity has existed
    /// since the wait began, but the kubelet rechecks it only after 10 to 15 s, and backs off image
    /// pulls for up to five minutes.
    fn should_retry(&self, member: &Member, trouble: &Trouble) -> bool {
        let too_early = member.pod.as_ref().is_some_and(Pod::lacks_identity);
        let backs_off = member.pod.as_ref().is_some_and(Pod::fails_to_pull);
        // The configuration of an outdated pod is not created again.
        let is_outdated =
            member.has_outdated_pod() && member.pod.as_ref().is_some_and(Pod::never_ran);
        let is_old = (trouble.lasting || backs_off || is_outdated) && !self.is_fresh(member);
        (too_early || is_old) && !self.retried.contains_key(&member.id)
    }

    /// Returns whether a server's failure is final. A terminating pod's failure does not predict
    /// its replacement's.
    fn is_failure_final(&self, member: &Member, now: i64) -> bool {
        let due = member.pod.as_ref().and_then(|pod| pod.due);
        let goes = due.is_some_and(|due| now <= due + RETRY_GRACE_SECONDS);
        let since = self.retried.get(&member.id).copied().unwrap_or_default();
        self.is_fresh(member) || !goes && since + RETRY_GRACE_SECONDS <= self.waited
    }
}

/// Returns whether deleting the pod loses no data: its disk persists, or its container never ran.
fn can_recreate_pod(seen: &Observed, member: &Member) -> bool {
    if seen.losing_disks().contains(&member.id) {
        return false;
    }
    let on_a_disk = seen.ensemble().is_some_and(|it| !it.is_ephemeral());
    let pod = member.pod.as_ref();
    on_a_disk || pod.is_none_or(|pod| !pod.running && pod.last_end.is_none() && pod.restarts == 0)
}

/// Returns whether there is one leader and a majority of its voters serves with the same member
/// list.
fn has_quorum(seen: &Observed) -> bool {
    let Some((_, leader)) = seen.leader() else {
        return false;
    };
    let Some(config) = &leader.config else {
        return false;
    };
    let agrees = |id: &ServerId| {
        seen.response_of(*id)
            .is_some_and(|answer| answer.votes() && answer.uses(config))
    };
    let voters: Vec<ServerId> = config.voters().map(|(id, _)| id).collect();
    !voters.is_empty() && quorum(voters.len()) <= voters.iter().filter(|id| agrees(id)).count()
}

#[cfg(test)]
mod tests;
