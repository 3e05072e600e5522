//! Decides when an update by `apply` stops waiting for a server, and whether it is then reverted.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::observed::Member;
use crate::plan::apply::ownership::is_own;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::has_quorum_without;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;

/// How long a pod may wait for a node or an image. It leaves time to revert within six minutes.
const PATIENCE_SECONDS: i64 = 210;

/// Returns the servers that were down when the update began, or are down before a new one. That is
/// unknown for the update of another command.
pub(crate) fn down_before(seen: &Observed) -> Option<BTreeSet<u8>> {
    if seen.updating {
        return seen
            .apply_history()?
            .down_before
            .clone()
            .filter(|_| is_own(seen));
    }
    let down = seen.members.values().filter(|it| it.answer().is_none());
    Some(down.map(|it| it.id.get()).collect())
}

/// The default sets no limits, as for the verb `update`.
#[derive(Default)]
pub(crate) struct WaitLimits {
    /// The servers without which the update may finish.
    pub(crate) down_before: BTreeSet<u8>,
    /// Whether the earlier settings are restored if the first server fails.
    pub(crate) reverts: bool,
}

/// Returns the only server that has the new settings, if it served before.
fn first_restarted(seen: &Observed) -> Option<&Member> {
    let mut restarted = seen.members.values().filter(|it| !it.has_outdated_pod());
    let first = restarted.next()?;
    (seen.updating && restarted.next().is_none() && !down_before(seen)?.contains(&first.id.get()))
        .then_some(first)
}

/// Returns the record and the goal of an update that must be reverted, unless it belongs to a file
/// other than `own_files`. A server that is not stuck has failed only if it does not serve.
pub(crate) fn failed_update<'a>(
    seen: &'a Observed,
    is_stuck: bool,
    own_files: [Option<&str>; 2],
) -> Option<(&'a AppliedRecord, &'a ChangeGoal)> {
    let record = seen.applied_record()?;
    let goal = record.pending.as_ref()?;
    let first = first_restarted(seen)?;
    let has_failed = is_stuck || first.answer().is_none();
    (has_failed && goal.verb == Operation::Update && own_files.contains(&Some(&record.file)))
        .then_some((record, goal))
}

/// Adjusts the update planner's decision.
pub(crate) fn limit_wait(next: Next, seen: &Observed, run: &Run, limits: &WaitLimits) -> Next {
    if matches!(
        next,
        Next::Wait(Reason::Unsynced(..)) | Next::Refuse(Refusal::Stuck(_))
    ) && lacks_only_earlier_failures(seen, run, &limits.down_before)
    {
        return Next::Done;
    }
    // An autoscaler, and a server that loads or copies a snapshot, get the whole timeout.
    if limits.reverts
        && matches!(next, Next::Wait(_))
        && PATIENCE_SECONDS < run.elapsed
        && let Some(member) =
            first_restarted(seen).filter(|it| it.waits_for_cluster() && it.is_stuck(seen))
        && member.pod.as_ref().is_some_and(|it| !it.makes_room)
        && let Some(trouble) = member.trouble(seen)
    {
        return Next::Refuse(Refusal::Stuck(vec![(member.id, trouble.what)]));
    }
    next
}

/// Whether all pods are up to date, and the quorum lacks only servers that were down before.
fn lacks_only_earlier_failures(seen: &Observed, run: &Run, down_before: &BTreeSet<u8>) -> bool {
    let is_excused = |it: &Member| {
        down_before.contains(&it.id.get())
            && has_quorum_without(seen, it.id)
            && (it.is_stuck(seen) || PATIENCE_SECONDS < run.elapsed)
            // The end of an update marks every disk as holding the data.
            && it.claim.as_ref().is_none_or(|claim| claim.marked)
    };
    let late = seen.unconverged_members();
    !late.is_empty()
        && !seen.is_moving_disks()
        && !seen.members.values().any(Member::has_outdated_pod)
        && late
            .iter()
            .all(|id| seen.members.get(id).is_some_and(is_excused))
}
