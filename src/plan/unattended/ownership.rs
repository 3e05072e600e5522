//! Tells the unfinished changes of `apply` from those of other commands.

use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::observed::change_state::ChangeState;
use crate::ensemble::observed::change_state::classify_change;

/// The recorded goal while `apply` creates and deletes users, each under a lease of its own.
pub(crate) fn users_goal() -> ChangeGoal {
    ChangeGoal::of(Operation::Update)
}

/// The announced goal while `apply` recreates missing objects.
pub(crate) fn repairs_goal() -> ChangeGoal {
    ChangeGoal {
        desired: Some("missing-objects".to_owned()),
        ..ChangeGoal::of(Operation::Update)
    }
}

/// Whether `apply` has an unfinished change that no other command has taken over.
pub(crate) fn is_own(seen: &Observed) -> bool {
    let Some(pending) = seen.applied_record().and_then(|it| it.pending.as_ref()) else {
        return false;
    };
    seen.change
        .as_ref()
        .is_none_or(|change| match &change.aim.detail {
            ChangeDetail::User(goal) => {
                *pending == users_goal()
                    && matches!(goal.action, UserAction::Create(_) | UserAction::Delete)
            }
            _ => *pending == change.aim,
        })
}

/// Describes the change that another command has left unfinished.
pub(crate) fn foreign_change(seen: &Observed) -> Option<String> {
    match &seen.change {
        _ if is_own(seen) => None,
        // A repair interrupts no update but that of `apply` itself.
        Some(change) if seen.updating && change.aim == repairs_goal() => None,
        Some(change) if classify_change(change, seen) != ChangeState::Over => {
            Some(change.describe(seen.now))
        }
        _ if seen.updating => Some("it is being updated".to_owned()),
        _ => seen.is_scaling().then(|| "it is being scaled".to_owned()),
    }
}
