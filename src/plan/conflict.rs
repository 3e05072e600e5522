//! Resolves conflicts between concurrent changes.
//!
//! Only one change holds the change lease at a time, and this module decides which may preempt
//! which. The planners then decide what is safe, from observations made after the lease is
//! acquired.

use crate::ensemble::Observed;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::observed::change_state::ChangeState;
use crate::ensemble::observed::change_state::classify_change;

/// Whether a change may acquire the change lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Resolution {
    /// Nothing is announced, or the announced change is finished.
    Free,
    /// The same change is already announced, and this command resumes it.
    GoesOn,
    /// Another change is announced, and this one preempts it.
    Overtakes,
    /// Another change is announced, and blocks this one for the given reason.
    Refused(&'static str),
}

/// Resolves `goal` against the announcement in an observation.
pub(crate) fn resolve_observed(goal: &ChangeGoal, seen: &Observed) -> Resolution {
    resolve(goal, seen.change.as_ref(), |change| {
        classify_change(change, seen)
    })
}

/// Resolves `goal` against an announcement, without requiring an observation of the servers.
pub(crate) fn resolve(
    goal: &ChangeGoal,
    announced: Option<&Announcement>,
    state: impl Fn(&Announcement) -> ChangeState,
) -> Resolution {
    let Some(change) = announced else {
        return Resolution::Free;
    };
    if change.aim.is_same(goal) {
        return Resolution::GoesOn;
    }
    if goal.verb == Operation::Quorum && change.aim.verb.reseeds_data() && change.seeded.is_some() {
        return Resolution::Refused("its disks no longer have the data of one ensemble");
    }
    match state(change) {
        ChangeState::Over => Resolution::Free,
        state => rule_for(goal, &change.aim, state),
    }
}

/// Whether a command is running a change that keeps the ensemble and its data, so that a change
/// which does not depend on its result can wait for it.
pub(crate) fn can_wait_for_turn(seen: &Observed) -> bool {
    seen.change.as_ref().is_some_and(|change| {
        let goal = &change.aim;
        let replaces_data = goal.verb.reseeds_data() || goal.adopted_source().is_some();
        change.is_lease_held(seen.now) && !replaces_data && goal.verb != Operation::Delete
    })
}

/// Whether `theirs` must still be finished after `mine` has overtaken it. A change to one user
/// replaces only a change to the same user.
pub(crate) fn leaves_unfinished(mine: &ChangeGoal, theirs: &ChangeGoal) -> bool {
    match (&mine.detail, &theirs.detail) {
        (ChangeDetail::User(mine), ChangeDetail::User(theirs)) if mine.user == theirs.user => {
            !matches!(
                (&mine.action, &theirs.action),
                (UserAction::Delete, _)
                    | (_, UserAction::Delete | UserAction::Create(None))
                    | (UserAction::DropOldPassword, UserAction::NewPassword)
            )
        }
        _ if (mine.verb, theirs.verb) == (Operation::Restart, Operation::Scale) => true,
        (mine, _) => matches!(mine, ChangeDetail::User(_)),
    }
}

/// Returns the change that `mine` suspends, because it repairs the ensemble without finishing that
/// change. Of two, it is the earlier one: the other is a repair, whose state can be observed.
pub(crate) fn suspended_by(
    mine: &ChangeGoal,
    announced: &Announcement,
    resolution: &Resolution,
) -> Option<Announcement> {
    let overtaken = || (*resolution == Resolution::Overtakes).then(|| announced.clone());
    let theirs = announced.suspended.as_deref().cloned().or_else(overtaken)?;
    let outlasts = match mine.verb {
        _ if mine.changes_logins() || mine.is_same(&theirs.aim) => false,
        Operation::Replace => true,
        Operation::Create | Operation::Update | Operation::Undo => {
            theirs.aim.changes_logins() || theirs.aim.verb == Operation::Scale
        }
        Operation::Scale => theirs.aim.changes_logins(),
        _ => false,
    };
    outlasts.then_some(theirs)
}

/// The conflict rule for each pair of verbs.
///
/// A preempted command notices before its next step and stops. Its in-flight requests fail, because
/// the objects' versions have changed.
#[expect(clippy::match_same_arms, reason = "each cell has a reason of its own")]
fn rule_for(mine: &ChangeGoal, theirs: &ChangeGoal, state: ChangeState) -> Resolution {
    use Resolution::Overtakes;
    use Resolution::Refused;
    let driven = state == ChangeState::Driven;
    match (mine.verb, theirs.verb) {
        // Its servers share their votes with servers that no other planner knows.
        (verb, _)
            if theirs.adopted_source().is_some()
                && !(verb == Operation::Delete && mine.delete_data) =>
        {
            Refused("the adoption must be finished or undone first")
        }
        (_, Operation::Delete) if mine.adopted_source().is_some() => {
            Refused("a delete was begun, and must be finished first")
        }
        // A delete may be escalated to delete the data, but not the reverse while it is running.
        (Operation::Delete, Operation::Delete) if mine.delete_data => Overtakes,
        (Operation::Delete, Operation::Delete) if driven => {
            Refused("its data is being deleted, and cannot be kept any more")
        }
        // The disks may belong to two ensembles, so the next change must replace or delete all
        // data.
        (verb, Operation::Restore | Operation::Quorum)
            if !(verb.reseeds_data() || verb == Operation::Delete && mine.delete_data) =>
        {
            Refused("its data is being replaced")
        }
        // A delete need not wait for another change. Retained disks are written to first.
        (Operation::Delete, _) => Overtakes,
        (Operation::Create, Operation::Delete) if driven => {
            Refused("it cannot be created while it is being deleted")
        }
        // `create` reuses the remaining objects.
        (Operation::Create, Operation::Delete) => Overtakes,
        (_, Operation::Delete) => {
            Refused("a delete was begun, and must be finished or reverted first")
        }

        // The later goal wins. The member list has one version at a time, and any goal is reachable
        // from any state.
        (Operation::Scale, Operation::Scale) => Overtakes,
        // An update can be undone at any time.
        (Operation::Undo, Operation::Update) if !theirs.changes_logins() => Overtakes,

        (Operation::Restore, Operation::Restore) if driven => {
            Refused("that restore uses a different backup; one change at a time")
        }
        _ if driven => Refused("one change at a time"),

        // A newer release may have left state that this one does not understand.
        (_, Operation::Other) => Refused("this plugin version does not know what it left behind"),
        // A syncing server is down, so no other may be taken down while waiting is an option.
        (_, Operation::Replace) if state == ChangeState::Settling && !mine.verb.reseeds_data() => {
            Refused("a server with an empty disk must get in sync first")
        }
        // The change is abandoned and its effects are observable, so the planners decide.
        _ => Overtakes,
    }
}

#[cfg(test)]
mod tests;
