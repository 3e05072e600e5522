//! The planner of `update --replace-disks`: an update, followed by one replacement for each old disk.
//!
//! The servers first restart on their old disks, so that a bad image or setting costs no disk. A
//! serving server then gives up its disk only if it could be both restarted and replaced.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::plan::durable_majority_checks;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::Rollout;
use crate::plan::rolling::replace;
use crate::plan::rolling::restart::Targets;
use crate::plan::rolling::update;
use crate::plan::rolling::update::Changes;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// The UIDs of the claims to replace. A new claim has another UID, so none is replaced twice.
pub(crate) type OldDisks = BTreeMap<ServerId, String>;

/// Decides the next step. Without old disks, it is that of the update.
pub(crate) fn next(changes: &Changes, old: &OldDisks, seen: &Observed, run: &Run) -> Next {
    let of_update = update::next(changes, seen, run);
    let is_old = |member: &&Member| {
        // The update first recreates a StatefulSet that an interrupted move has deleted.
        let claim = member.workload.as_ref().and(member.claim.as_ref());
        claim.is_some_and(|claim| old.get(&member.id) == Some(&claim.uid))
    };
    let left: BTreeSet<ServerId> = seen
        .members
        .values()
        .filter(is_old)
        .map(|it| it.id)
        .collect();
    let roll = Rollout {
        seen,
        targets: Targets::All.ids(seen),
        run,
        changes_settings: true,
    };
    let is_announced = seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.replaces_disks());
    match of_update {
        // An earlier run may have deleted the last disk.
        Next::Done if left.is_empty() && is_announced => {
            roll.wait_until_settled().unwrap_or(of_update)
        }
        _ if left.is_empty() => of_update,
        Next::Do(Step::WriteIntent { .. }) => check_start(&roll, &left).unwrap_or(of_update),
        // The StatefulSets have the new claim template by now.
        Next::Wait(_) | Next::Do(Step::Restart { .. }) | Next::Refuse(Refusal::Stuck(_)) => {
            next_unusable(&roll, &left, run).unwrap_or(of_update)
        }
        Next::Done => {
            next_unusable(&roll, &left, run).unwrap_or_else(|| next_serving(&roll, &left))
        }
        Next::Do(_) | Next::Refuse(_) => of_update,
    }
}

/// Refuses to begin a move that would only wait for a server that is down.
fn check_start(roll: &Rollout<'_>, left: &BTreeSet<ServerId>) -> Option<Next> {
    let seen = roll.seen;
    if seen.updating {
        return None;
    }
    if seen.leader().is_none() {
        return Some(Next::Refuse(Refusal::NoQuorum(seen.no_quorum_reason())));
    }
    let mut missing = seen.unconverged_members();
    missing.retain(|id| !(left.contains(id) && is_unusable(*id, seen)));
    (!missing.is_empty()).then(|| Next::Refuse(roll.unsynced_refusal(missing)))
}

/// Whether there is no point in waiting for the server to run on this disk: the claim is being
/// deleted or has no volume, or it is new and the server cannot start.
fn is_unusable(id: ServerId, seen: &Observed) -> bool {
    seen.members.get(&id).is_some_and(|member| {
        member.claim.as_ref().is_some_and(|claim| {
            !claim.lasts() || claim.phase == "Pending" || !claim.marked && member.is_stuck(seen)
        })
    })
}

/// Finishes an interrupted replacement, or replaces a disk that a failed move has created.
fn next_unusable(roll: &Rollout<'_>, left: &BTreeSet<ServerId>, run: &Run) -> Option<Next> {
    let id = *left.iter().find(|id| is_unusable(**id, roll.seen))?;
    let member = roll.seen.members.get(&id)?;
    let is_deleted = member.claim.as_ref()?.deleting && member.pod.is_none();
    if is_deleted || run.emptied == Some(id) {
        return Some(Next::Wait(Reason::Ending([id].into())));
    }
    let wait = roll
        .wait_for_termination()
        .filter(|_| !replace::needs_force(id, roll.seen));
    Some(wait.unwrap_or_else(|| replace::give_up_disk(id, roll.seen)))
}

/// Replaces the disk of the server that a rolling restart would take next.
fn next_serving(roll: &Rollout<'_>, left: &BTreeSet<ServerId>) -> Next {
    let wait = roll.wait_for_termination();
    match wait.unwrap_or_else(|| roll.next_serving(left)) {
        Next::Do(Step::Restart { server, .. }) => {
            durable_majority_checks::change_refusal(roll.seen, &BTreeSet::new())
                .map(Next::Refuse)
                .or_else(|| roll.check_preconditions())
                .or_else(|| roll.check_services())
                .unwrap_or_else(|| replace::give_up_disk(server, roll.seen))
        }
        other => other,
    }
}

#[cfg(test)]
mod tests;
