//! What an unfinished scale may have left: proposed member lists, and servers outside the list.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::plan::observation_queries::needs_force;
use crate::plan::observation_queries::voters;

/// Returns the voters of each list that a scale may have proposed, which no server reports: its
/// goal, that goal before the leader leaves, and a larger goal that it has superseded. The
/// proposals of an earlier leader were committed or discarded before this one began to serve.
pub(crate) fn proposable_lists(seen: &Observed) -> Vec<BTreeSet<ServerId>> {
    let Some((intent, (leader, _))) = seen.ensemble().zip(seen.leader()) else {
        return Vec::new();
    };
    let (committed, wanted) = (voters(seen), intent.roles());
    let goal: BTreeSet<ServerId> = intent.replicas.ids().collect();
    let mut lists = vec![&goal | &BTreeSet::from([leader.id]), goal];
    let is_surplus = |id: &ServerId| !wanted.contains_key(id) && !seen.leaving.contains(id);
    let unlisted = outsiders(seen).filter(|it| it.workload.is_some());
    for last in unlisted.map(|it| it.id).filter(is_surplus) {
        lists.push((1..=last.get()).map(ServerId::any).collect());
    }
    // A list is proposed only when all of its new voters are in sync.
    let may_have_synced = |id: ServerId| {
        seen.members
            .get(&id)
            .is_some_and(|it| may_have_run(it, intent))
    };
    lists.retain(|list| (list - &committed).into_iter().all(may_have_synced));
    lists
}

/// A pod may have had a predecessor, but not without a volume.
fn may_have_run(member: &Member, intent: &Ensemble) -> bool {
    !awaits_first_start(member)
        || intent.is_ephemeral()
        || member
            .claim
            .as_ref()
            .is_some_and(|it| it.phase != "Pending")
}

fn awaits_first_start(member: &Member) -> bool {
    member.pod.as_ref().is_none_or(Pod::never_ran)
}

/// Returns the servers that are known not to be in the member list.
pub(crate) fn outsiders(seen: &Observed) -> impl Iterator<Item = &Member> {
    let list = seen.committed();
    let all = seen.members.values();
    all.filter(move |it| list.is_some_and(|list| !list.servers.contains_key(&it.id)))
}

/// Whether a server outside the list has yet to start. The disruption budget counts it, and so
/// allows no eviction.
pub(crate) fn has_pending_joiner(seen: &Observed) -> bool {
    outsiders(seen).any(|it| it.workload.is_some() && awaits_first_start(it))
}

/// Whether a server outside the list cannot be asked, but may be among the leader's followers.
pub(crate) fn may_follow_unseen(seen: &Observed, id: ServerId) -> bool {
    let monitor = seen.leader().and_then(|(_, it)| it.monitor.as_ref());
    let counted = monitor.and_then(|it| it.synced_non_voting_followers);
    let answering = outsiders(seen).filter_map(Member::answer);
    let following = answering.filter(|it| it.votes()).count() as u64;
    outsiders(seen).any(|it| it.id == id && it.is_state_unknown())
        && counted.is_none_or(|count| following < count)
}

/// Returns the pod of a removed server if only a lost node keeps it from disappearing.
pub(crate) fn stranded_pod(seen: &Observed, id: ServerId) -> Option<&Pod> {
    let member = outsiders(seen).find(|it| it.id == id && it.workload.is_none())?;
    let is_lost =
        member.answer().is_none() && needs_force(id, seen) && !may_follow_unseen(seen, id);
    let pod = member.pod.as_ref();
    pod.filter(|it| is_lost && it.deleting && it.finalizers.is_empty())
}
