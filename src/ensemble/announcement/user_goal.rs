//! The goal of a change to one user, and its text in an announcement.

use crate::ensemble::Chroot;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

/// A change to one user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UserGoal {
    pub(crate) user: String,
    pub(crate) action: UserAction,
}

#[derive(Clone, Debug, PartialEq, Eq)]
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

    pub(super) fn encode(&self) -> String {
        let action = match self.action {
            UserAction::Create(_) => "create",
            UserAction::NewPassword => "passwd",
            UserAction::DropOldPassword => "drop-old",
            UserAction::Delete => "delete",
        };
        let words = ["user", action, &self.user].into_iter().chain(self.path());
        words.collect::<Vec<_>>().join(" ")
    }

    /// Validates the name and the path, because they become part of a suggested command.
    pub(super) fn decode(text: &str) -> Option<Self> {
        let mut words = text.strip_prefix("user ")?.splitn(3, ' ');
        let (action, user) = (words.next()?, words.next()?.to_owned());
        let action = match (action, words.next()) {
            ("create", path) => UserAction::Create(path.map(str::parse).transpose().ok()?),
            ("passwd", None) => UserAction::NewPassword,
            ("drop-old", None) => UserAction::DropOldPassword,
            ("delete", None) => UserAction::Delete,
            _ => return None,
        };
        (!user.is_empty() && labels::is_label_value(&user)).then_some(Self { user, action })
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
