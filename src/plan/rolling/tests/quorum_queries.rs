//! The queries on an observation that the invariants use: the leader, the servers in sync, and the
//! follower count.

use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::membership::Role;
use crate::plan::members::scale::tests::invariants::VOTES;
use crate::plan::members::scale::tests::invariants::in_step;
use crate::plan::members::scale::tests::invariants::leading;
use std::collections::BTreeSet;

pub(crate) fn leader(seen: &Observed) -> Option<ServerId> {
    match seen.leaders()[..] {
        [leader] => Some(leader.id),
        _ => None,
    }
}

pub(crate) fn is_old(member: &Member) -> bool {
    let wanted = member.workload.as_ref().map(|it| it.revision.clone());
    let current = member.pod.as_ref().map(|pod| pod.revision.clone());
    match (wanted.flatten(), current.flatten()) {
        (Some(wanted), Some(current)) => wanted != current,
        _ => false,
    }
}

/// Returns the listed members that are not serving in their role under the leader's list.
pub(crate) fn missing(seen: &Observed) -> BTreeSet<ServerId> {
    let Some((_, list)) = leading(seen) else {
        return BTreeSet::new();
    };
    let plays = |id: ServerId, role: Role| match role {
        Role::Participant => in_step(seen, list, id, &VOTES),
        Role::Observer => in_step(seen, list, id, &[Mode::Observer]),
    };
    let missing = list
        .servers
        .iter()
        .filter(|(id, line)| !plays(**id, line.role));
    missing.map(|(id, _)| *id).collect()
}

/// Returns the voters in sync, other than `id`.
fn others(seen: &Observed, id: ServerId) -> BTreeSet<ServerId> {
    let Some((_, list)) = leading(seen) else {
        return BTreeSet::new();
    };
    let voters = list.voters().map(|(voter, _)| voter);
    let others = voters.filter(|other| *other != id && in_step(seen, list, *other, &VOTES));
    others.collect()
}

/// Returns whether the other voters that are in sync and not terminating form a majority.
pub(crate) fn has_majority(seen: &Observed, id: ServerId) -> bool {
    let others = others(seen, id);
    let stay = others.iter().filter(|other| !ends(&seen.members[other]));
    let voters = leading(seen).map(|(_, list)| list.voters().count());
    voters.is_some_and(|voters| voters < 2 * stay.count())
}

/// Returns whether the leader's follower count excludes this unresponsive server.
pub(crate) fn is_uncounted(seen: &Observed, id: ServerId) -> bool {
    let votes = leading(seen).is_some_and(|(_, list)| list.voters().any(|(voter, _)| voter == id));
    let fewer = counted(seen).is_some_and(|count| count < others(seen, id).len() as u64);
    !votes || fewer
}

/// Returns the leader's count of voting followers.
pub(crate) fn counted(seen: &Observed) -> Option<u64> {
    let monitor = seen.leader()?.1.monitor.as_ref()?;
    let voteless = monitor.synced_non_voting_followers.unwrap_or(0);
    Some(monitor.synced_followers? - voteless)
}

pub(crate) fn pending(seen: &Observed) -> u64 {
    let leader = seen.leader().and_then(|(_, it)| it.monitor.as_ref());
    leader.and_then(|it| it.pending_syncs).unwrap_or(0)
}

pub(crate) fn ends(member: &Member) -> bool {
    member.pod.as_ref().is_some_and(|pod| pod.deleting)
}

pub(crate) fn is_ready(member: &Member) -> bool {
    member.pod.as_ref().is_some_and(|pod| pod.ready)
}

pub(crate) fn any_ends(seen: &Observed) -> bool {
    seen.members.values().any(ends)
}

/// Whether data outlives pods.
pub(crate) fn keeps_data(seen: &Observed) -> bool {
    seen.ensemble()
        .is_some_and(|ensemble| !ensemble.is_ephemeral())
}
