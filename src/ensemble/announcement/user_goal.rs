//! The goal of a change to one user, with its description and the `user` command that resumes it.

use crate::ensemble::Chroot;
use crate::ensemble::EnsembleName;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use serde::Deserialize;
use serde::Serialize;

/// A change to one user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct UserGoal {
    pub(crate) user: String,
    pub(crate) action: UserAction,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum UserAction {
    /// `user create`, with its `--path`.
    Create(Option<Chroot>),
    /// `user passwd`
    NewPassword,
    /// `user passwd --drop-old`
    DropOldPassword,
    /// `user delete`
    Delete,
}

impl UserGoal {
    /// Returns the znode that the user is to get.
    pub(crate) fn path(&self) -> Option<&str> {
        match &self.action {
            UserAction::Create(path) => path.as_ref()?.path(),
            _ => None,
        }
    }

    pub(super) fn describe_progress(&self) -> String {
        let user = &self.user;
        match self.action {
            UserAction::Create(_) => format!("user {user} is being created"),
            UserAction::NewPassword => format!("user {user} is getting a new password"),
            UserAction::DropOldPassword => {
                format!("the old password of user {user} is being dropped")
            }
            UserAction::Delete => format!("user {user} is being deleted"),
        }
    }

    pub(crate) fn command(&self, name: &EnsembleName) -> Suggestion {
        let command = |verb: &str| command!("kubectl zk user {} {} {}", verb, name, self.user);
        match self.action {
            UserAction::Create(_) => command("create").flag("--path", self.path()),
            UserAction::NewPassword => command("passwd"),
            UserAction::DropOldPassword => command("passwd").args(["--drop-old"]),
            UserAction::Delete => command("delete"),
        }
    }
}
