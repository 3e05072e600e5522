//! Decides when an update stops waiting for a server, and whether one by `apply` is then reverted.
//! Holds the timeout for a pod that waits for a node, an image or a Secret.

pub(crate) mod hold;
pub(crate) mod ownership;

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::Member;
use crate::ensemble::observed::Pod;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::has_quorum_without;
use crate::plan::rolling::unresponsive::is_loading;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::unattended::ownership::is_own;

/// How long a pod may wait for a node, an image or a Secret. It leaves time to revert within six
/// minutes.
const PATIENCE_SECONDS: i64 = 210;

/// Returns the servers that are down through no fault of the next or the unfinished update. A retry
/// is no new beginning, so it keeps the recorded ones.
pub(crate) fn down_before(seen: &Observed, is_retry: bool) -> BTreeSet<u8> {
    let history = seen.apply_history().filter(|_| is_own(seen));
    let recorded = history
        .and_then(|it| it.down_before.clone())
        .unwrap_or_default();
    if is_retry {
        return recorded;
    }
    let is_unrelated = |it: &&Member| {
        !seen.updating
            || seen.is_going_back()
            || seen.lacks_update(it)
            || it.has_bad_disk(seen)
            || recorded.contains(&it.id.get())
            || seen
                .update_progress()
                .is_some_and(|update| update.down_before.contains(&it.id))
    };
    down(seen)
        .filter(is_unrelated)
        .map(|it| it.id.get())
        .collect()
}

fn down(seen: &Observed) -> impl Iterator<Item = &Member> {
    seen.members.values().filter(|it| it.answer().is_none())
}

/// The default sets no limits, as for the verb `update`.
#[derive(Clone, Default)]
pub(crate) struct WaitLimits {
    /// The servers without which the update may finish.
    pub(crate) down_before: BTreeSet<u8>,
    /// Whether the earlier settings are restored if no server serves with the new ones.
    pub(crate) reverts: bool,
    /// Whether the run continues an update unattended, and so is no new beginning.
    pub(crate) is_retry: bool,
}

impl WaitLimits {
    /// Going back does not depend on the servers that are down for other reasons.
    pub(crate) fn for_going_back(seen: &Observed) -> Self {
        Self {
            down_before: down_before(seen, false),
            ..Self::default()
        }
    }

    /// Whether a server was down when the change began. `first` is this run's first observation.
    pub(crate) fn was_down(&self, first: &Observed, id: ServerId) -> bool {
        first.response_of(id).is_none() && (!self.is_retry || self.down_before.contains(&id.get()))
    }
}

/// Whether the earlier settings must be restored after an update by `apply` has failed. A server
/// that `refuses_clients` responds to the probes, but has not served.
pub(crate) fn must_revert(seen: &Observed, refuses_clients: bool) -> bool {
    let goal = seen.applied_record().and_then(|it| it.pending.as_ref());
    let updated: Vec<&Member> = seen.updated_members().collect();
    let has_served = seen.update_progress().is_some_and(|it| it.has_served);
    let may_be_at_fault = match &updated[..] {
        [] => !seen.has_passed_tls_stage(),
        all => !all.iter().all(|it| it.has_bad_disk(seen)) && !is_any_loading(seen),
    };
    let down_before = down_before(seen, true);
    seen.updating
        && is_own(seen)
        && goal.is_some_and(|it| it.verb == Operation::Update)
        && !seen.is_going_back()
        && (seen.is_update_unproven() || refuses_clients && (!has_served || updated.len() == 1))
        && may_be_at_fault
        // The settings before an outage may be its cause.
        && seen.members.keys().any(|id| !down_before.contains(&id.get()))
}

fn is_any_loading(seen: &Observed) -> bool {
    seen.updated_members().any(|it| is_loading(it, seen.now))
}

/// Whether going back from `desired` must lead to the stored intent. That of an unfinished update
/// qualifies only for `apply`, and only if it is what all serving servers run.
pub(crate) fn is_rollback_target(seen: &Observed, desired: &Ensemble) -> bool {
    !seen.updating
        || is_own(seen)
            && !seen.is_way_back(desired)
            && seen
                .ensemble()
                .is_some_and(|it| it.security.tls_goal.is_none())
            && seen.update_progress().is_some()
            && seen.leader().is_some()
            && seen
                .serving()
                .all(|(it, _)| it.serves_clients() && !seen.lacks_update(it))
}

/// Returns the revisions of the new templates with which servers are down.
pub(crate) fn failed_revisions(seen: &Observed) -> BTreeSet<String> {
    let failed = seen.updated_members().filter(|it| !it.serves_clients());
    failed
        .filter_map(|it| it.template_revision().cloned())
        .collect()
}

/// Whether a server serves with the template for whose failure `apply` is reverting an update.
pub(crate) fn has_recovered(seen: &Observed) -> bool {
    // The pod of a server that has just started is not ready yet.
    let is_up = |pod: &&Pod| {
        !pod.deleting
            && (pod.ready || !pod.has_failed_sidecar() && !pod.is_running_stably(seen.now))
    };
    let mut revisions = seen
        .serving()
        .filter(|(it, _)| !seen.has_rejoined(it))
        .filter_map(|(it, _)| it.pod.as_ref().filter(is_up)?.revision.as_ref());
    seen.apply_history()
        .is_some_and(|history| revisions.any(|it| history.failed_revisions.contains(it)))
}

/// Adjusts the update planner's decision.
pub(crate) fn limit_wait(next: Next, seen: &Observed, run: &Run, limits: &WaitLimits) -> Next {
    let is_stuck = matches!(next, Next::Refuse(Refusal::Stuck(_)));
    if (is_stuck || matches!(next, Next::Wait(Reason::Unsynced(..))))
        && let Some(next) = without_earlier_failures(seen, run, &limits.down_before)
    {
        return next;
    }
    // An autoscaler, and a server that loads or copies a snapshot, get the whole timeout.
    let is_waiting = |it: &&Member| {
        it.pod.as_ref().is_some_and(|pod| {
            !pod.missing.is_empty()
                || !is_stuck && it.waits_for_cluster() && it.is_stuck(seen) && !pod.makes_room
        })
    };
    if limits.reverts
        && (is_stuck || matches!(next, Next::Wait(_)))
        && seen.is_update_unproven()
        && !is_any_loading(seen)
        && let Some(member) = seen.updated_members().find(is_waiting)
        && let Some(trouble) = member.trouble(seen)
    {
        return if PATIENCE_SECONDS < run.elapsed {
            Next::Refuse(Refusal::Stuck(vec![(member.id, trouble.what)]))
        } else {
            Next::Wait(Reason::Unsynced(member.id, Some(trouble.what)))
        };
    }
    next
}

/// Once all pods are up to date, ends the update without the servers that were down before, if the
/// others have a quorum. Waits for those others if they can have one, and always when going back,
/// because a refusal would keep the preview from restoring any template.
fn without_earlier_failures(
    seen: &Observed,
    run: &Run,
    down_before: &BTreeSet<u8>,
) -> Option<Next> {
    if seen.is_moving_disks() || seen.members.values().any(|it| seen.lacks_update(it)) {
        return None;
    }
    let patience = PATIENCE_SECONDS + i64::from(seen.allowance().full_sync);
    let is_excused = |it: &Member| {
        (down_before.contains(&it.id.get()) || seen.is_going_back() && it.has_bad_disk(seen))
            && (it.is_stuck(seen) || patience < run.elapsed)
            // The end of an update marks every disk as holding the data.
            && it.claim.as_ref().is_none_or(|claim| claim.marked)
    };
    let is_spared = |id: &ServerId| {
        has_quorum_without(seen, *id) && seen.members.get(id).is_some_and(is_excused)
    };
    let late = seen.unconverged_members();
    if !late.is_empty() && late.iter().all(is_spared) {
        return Some(Next::Done);
    }
    let (stuck, starting): (Vec<&Member>, Vec<&Member>) =
        down(seen).partition(|it| it.is_stuck(seen));
    let voters = seen.ensemble()?.replicas;
    let able = voters
        .ids()
        .filter(|id| stuck.iter().all(|it| it.id != *id));
    let waits = (seen.is_going_back() || voters.quorum() <= able.count())
        && stuck.into_iter().all(is_excused);
    let awaited = starting.first().filter(|_| waits)?;
    let why = awaited.trouble(seen).map(|it| it.what);
    Some(Next::Wait(Reason::Unsynced(awaited.id, why)))
}
