//! Converts the goal in a change lease of an earlier release to today's format.
//! Up to 0.1.2, the kind of a change was part of the text that identifies its desired state.

use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::intent::labels;

/// Moves that kind to the goal's detail. A goal in today's format stays as it is.
pub(super) fn migrate(goal: &mut ChangeGoal) {
    let Some(text) = goal.desired.clone() else {
        return;
    };
    match goal.verb {
        Operation::Create => *goal = ChangeGoal::adoption(&text),
        Operation::Restart if text == "superuser" => *goal = ChangeGoal::superuser_rotation(),
        Operation::Update | Operation::Undo => {
            if let Some(user) = user_goal(&text) {
                *goal = ChangeGoal::of_user(&user);
            } else if let Some(hash) = text.strip_suffix("+disks") {
                (goal.desired, goal.detail) = (Some(hash.to_owned()), ChangeDetail::NewDisks);
            }
        }
        _ => {}
    }
}

/// Decodes `user ACTION NAME [PATH]`.
fn user_goal(text: &str) -> Option<UserGoal> {
    let mut words = text.strip_prefix("user ")?.splitn(3, ' ');
    let (action, user) = (words.next()?, words.next()?.to_owned());
    let action = match (action, words.next()) {
        ("create", path) => UserAction::Create(path.map(str::parse).transpose().ok()?),
        ("passwd", None) => UserAction::NewPassword,
        ("drop-old", None) => UserAction::DropOldPassword,
        ("delete", None) => UserAction::Delete,
        _ => return None,
    };
    (!user.is_empty() && labels::is_label_value(&user)).then_some(UserGoal { user, action })
}
