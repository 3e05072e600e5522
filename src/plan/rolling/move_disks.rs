//! The planner of `update --replace-disks`: an update, followed by one replacement for each old disk.
//!
//! The servers first restart on their old disks, so that a bad image or setting costs no marked
//! disk. A serving server then gives up its disk only if it could be both restarted and replaced.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::plan::durable_majority_checks;
use crate::plan::observation_queries::needs_force;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::Rollout;
use crate::plan::rolling::replace;
use crate::plan::rolling::restart::Targets;
use crate::plan::rolling::update::Pass;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// The UIDs of the claims to replace. A new claim has another UID, so none is replaced twice.
pub(crate) type OldDisks = BTreeMap<ServerId, String>;

/// Decides the next step. The update goes first, and the disks are replaced when it is done.
/// An unusable disk is replaced earlier, because the update would wait for its server for ever.
pub(crate) fn next(pass: &Pass, old: &OldDisks, seen: &Observed, run: &Run) -> Next {
    let update_step = pass.next(seen, run);
    let has_old_disk = |member: &&Member| {
        // The update first recreates a StatefulSet that an interrupted move has deleted.
        let claim = member.workload.as_ref().and(member.claim.as_ref());
        claim.is_some_and(|claim| old.get(&member.id) == Some(&claim.uid))
    };
    let unmoved: BTreeSet<ServerId> = seen
        .members
        .values()
        .filter(has_old_disk)
        .map(|it| it.id)
        .collect();
    let rollout = rollout(seen, run);
    let is_move_announced = seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.replaces_disks());
    match update_step {
        // An earlier run may have deleted the last old disk, and its server may still be syncing.
        Next::Done if unmoved.is_empty() && is_move_announced => {
            rollout.wait_until_settled().unwrap_or(update_step)
        }
        _ if unmoved.is_empty() => update_step,
        // Nothing has been written yet, so this is the last chance to refuse.
        Next::Do(Step::WriteIntent { .. }) => {
            refuse_if_unhealthy(&rollout, &unmoved).unwrap_or(update_step)
        }
        // A new claim is right only if its StatefulSet has the new claim template.
        Next::Wait(_) | Next::Do(Step::Restart { .. }) | Next::Refuse(Refusal::Stuck(_)) => {
            let updated = &unmoved - &pass.pending(seen, run);
            match (replace_unusable_disk(&rollout, &updated, run), &update_step) {
                // The update may bring back the quorum that a replacement needs.
                (Some(Next::Refuse(Refusal::NoQuorum(_))), Next::Do(_) | Next::Wait(_))
                | (None, _) => update_step,
                (Some(replacement), _) => replacement,
            }
        }
        Next::Done => replace_unusable_disk(&rollout, &unmoved, run)
            .unwrap_or_else(|| replace_serving_disk(&rollout, &unmoved)),
        Next::Do(_) | Next::Refuse(_) => update_step,
    }
}

fn rollout<'a>(seen: &'a Observed, run: &'a Run) -> Rollout<'a> {
    Rollout {
        seen,
        targets: Targets::All.ids(seen),
        run,
        changes_settings: true,
        restores_whitelist: false,
    }
}

/// Whether a move of all disks would be accepted, or has been.
pub(crate) fn can_begin(seen: &Observed) -> bool {
    let run = Run::default();
    let all = rollout(seen, &run);
    seen.ensemble().is_some_and(|it| 3 <= it.replicas.get())
        && !seen.is_scaling()
        && refuse_if_unhealthy(&all, &all.targets).is_none()
}

/// Refuses to begin a move that would only wait for a server that is down.
fn refuse_if_unhealthy(rollout: &Rollout<'_>, unmoved: &BTreeSet<ServerId>) -> Option<Next> {
    let seen = rollout.seen;
    if seen.updating {
        return None;
    }
    if seen.leader().is_none() {
        return Some(Next::Refuse(Refusal::NoQuorum(seen.no_quorum_reason())));
    }
    let mut missing = seen.unconverged_members();
    missing.retain(|id| !(unmoved.contains(id) && has_unusable_disk(*id, seen)));
    (!missing.is_empty()).then(|| Next::Refuse(rollout.unsynced_refusal(missing)))
}

/// Whether there is no point in waiting for the server to run on this disk: the claim is being
/// deleted or has no volume, it ties the pod to a node that is gone, or it is new and the server
/// cannot start.
fn has_unusable_disk(id: ServerId, seen: &Observed) -> bool {
    seen.members.get(&id).is_some_and(|member| {
        member.claim.as_ref().is_some_and(|claim| {
            let has_failed = !claim.marked && member.is_stuck(seen);
            !claim.lasts() || claim.phase == "Pending" || member.is_stranded(seen) || has_failed
        })
    })
}

/// Finishes an interrupted replacement, or replaces a disk that a failed move has created.
fn replace_unusable_disk(
    rollout: &Rollout<'_>,
    unmoved: &BTreeSet<ServerId>,
    run: &Run,
) -> Option<Next> {
    let id = *unmoved
        .iter()
        .find(|id| has_unusable_disk(**id, rollout.seen))?;
    let member = rollout.seen.members.get(&id)?;
    let is_deleted = member.claim.as_ref()?.deleting && member.pod.is_none();
    if is_deleted || run.emptied == Some(id) {
        return Some(Next::Wait(Reason::Ending([id].into())));
    }
    let wait = rollout
        .wait_for_termination()
        .filter(|_| !needs_force(id, rollout.seen));
    Some(wait.unwrap_or_else(|| replace::give_up_disk(id, rollout.seen)))
}

/// Replaces the disk of the server that a rolling restart would take next.
fn replace_serving_disk(rollout: &Rollout<'_>, unmoved: &BTreeSet<ServerId>) -> Next {
    let wait = rollout.wait_for_termination();
    match wait.unwrap_or_else(|| rollout.next_serving(unmoved)) {
        Next::Do(Step::Restart { server, .. }) => {
            durable_majority_checks::change_refusal(rollout.seen, &BTreeSet::new())
                .map(Next::Refuse)
                .or_else(|| rollout.check_preconditions())
                .or_else(|| rollout.check_services())
                .unwrap_or_else(|| replace::give_up_disk(server, rollout.seen))
        }
        other => other,
    }
}

#[cfg(test)]
mod tests;
