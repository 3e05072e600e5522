//! The announcement of the change in progress: its goal, start time and author. It is stored with
//! the intent so that concurrent commands see each other. The planner decides which changes may run
//! together.
//! It also holds the duration of the change lease, and the words that describe a running change.

pub(crate) mod user_goal;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::formatting::servers;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::ensemble::suggestion::scale_command;

/// Seconds after its last renewal for which a change lease stays valid. This is longer than any
/// single request may take.
pub(crate) const LEASE_DURATION_SECS: i64 = 60;

/// The `desired` of a quorum repair that has read the disks, and can continue with none of them.
pub(crate) const NO_USABLE_DISK: &str = "no-usable-disk";

/// The stored record of a change in progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Announcement {
    /// A unique id, even among changes with the same arguments.
    pub(crate) id: String,
    /// The goal of the change.
    #[serde(rename = "goal")]
    pub(crate) aim: ChangeGoal,
    /// The start time, in Unix seconds.
    pub(crate) since: i64,
    /// The time of the last lease renewal, in Unix seconds.
    pub(crate) seen: i64,
    /// The UID of the disk to delete. A disk with another UID was created afterwards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) disk: Option<String>,
    /// The restart timestamp (RFC 3339) for the pod templates. A template that has this value is
    /// already marked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) mark: Option<String>,
    /// The unfinished change that is announced again after this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) suspended: Option<Box<Self>>,
    /// Set once a change that replaces the data has passed its point of no return.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) seeded: Option<Seeded>,
    /// What a quorum repair had read when it left the choice to the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) read: Option<Box<DisksRead>>,
    /// The user who started the change, if the API server reports one.
    pub(crate) by: String,
    /// Whether the command exited before the change was complete.
    #[serde(default, skip_serializing_if = "is_false")]
    pub(crate) left: bool,
    /// Whether a second command has resumed the change. The first can then no longer tell whether a
    /// step was performed.
    #[serde(default, skip_serializing_if = "is_false")]
    pub(crate) continued: bool,
}

/// The disks that a quorum repair has copied.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DisksRead {
    /// The file with each readable copy, on the machine that ran the repair.
    pub(crate) copies: BTreeMap<ServerId, String>,
    /// The servers without whose disks the repair can continue.
    pub(crate) dispensable: BTreeSet<ServerId>,
}

/// Records that the new data is complete on the first disk, next to the old data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Seeded {
    /// The goal of the change that wrote the data.
    pub(crate) aim: ChangeGoal,
    /// The UID of the first disk.
    pub(crate) disk: String,
    /// The ensemble's new UUID.
    pub(crate) uuid: String,
}

/// The goal of a change. Equal arguments produce equal goals, so a repeated command recognises its
/// own change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct ChangeGoal {
    /// The operation.
    pub(crate) verb: Operation,
    /// The servers named on the command line. Empty means all, or that the operation takes none.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) servers: BTreeSet<ServerId>,
    /// The desired number of voters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) voters: Option<u8>,
    /// The desired number of observers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) observers: Option<u8>,
    /// Whether to delete disks that are no longer needed.
    #[serde(skip_serializing_if = "is_false")]
    pub(crate) delete_data: bool,
    /// Identifies the desired state, or the backup.
    #[serde(rename = "wish", skip_serializing_if = "Option::is_none")]
    pub(crate) desired: Option<String>,
    #[serde(skip_serializing_if = "ChangeDetail::is_plain")]
    pub(crate) detail: ChangeDetail,
}

/// What distinguishes changes that follow the conflict rules of the same `Operation`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum ChangeDetail {
    /// The operation says it all.
    #[default]
    Plain,
    /// `adopt`, with the name of the source.
    Adoption(String),
    /// `update --replace-disks`
    NewDisks,
    /// `user passwd --superuser`
    SuperuserRotation,
    /// `scale --replicas 0`
    Stop,
    /// `scale` to the size of a stopped ensemble, which has this many voters.
    Start(u8),
    /// The other changes of `user`.
    User(UserGoal),
}

/// An operation that changes an ensemble.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Operation {
    /// `create`
    Create,
    /// `scale`
    Scale,
    /// `restart`
    Restart,
    /// `update`
    Update,
    /// `update --undo`
    Undo,
    /// `replace`
    Replace,
    /// `repair`
    Repair,
    /// `restore` into an existing ensemble
    Restore,
    /// `repair --quorum`
    Quorum,
    /// `delete`
    Delete,
    /// An operation of a newer release of the plugin.
    #[default]
    #[serde(other)]
    Other,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde's signature")]
fn is_false(value: &bool) -> bool {
    !value
}

impl ChangeDetail {
    fn is_plain(&self) -> bool {
        *self == Self::Plain
    }
}

impl Operation {
    /// Whether the operation stops all servers and restarts the ensemble from one disk.
    pub(crate) fn reseeds_data(self) -> bool {
        matches!(self, Self::Restore | Self::Quorum)
    }
}

impl Announcement {
    /// Returns a placeholder for an announcement that another release of the plugin wrote and this
    /// one cannot parse.
    pub(crate) fn unreadable() -> Self {
        Self {
            id: String::new(),
            aim: ChangeGoal::default(),
            since: 0,
            seen: 0,
            disk: None,
            mark: None,
            suspended: None,
            seeded: None,
            read: None,
            by: "unknown".to_owned(),
            left: false,
            continued: false,
        }
    }

    /// Whether this change or the one that it has suspended is a scale.
    pub(crate) fn involves_scale(&self) -> bool {
        let is_scale = |it: &Self| it.aim.verb == Operation::Scale;
        is_scale(self) || self.suspended.as_deref().is_some_and(is_scale)
    }

    /// Formats the start time: `since 14:03 UTC`, `for 3 days`.
    pub(crate) fn since(&self, now: i64) -> String {
        let (minutes, days) = (self.since / 60, (now - self.since) / 86_400);
        match days {
            ..1 => format!("since {:02}:{:02} UTC", minutes / 60 % 24, minutes % 60),
            1 => "for a day".to_owned(),
            days => format!("for {days} days"),
        }
    }

    /// Describes the change: `server 1 is being replaced (since 14:03 UTC, by kubernetes-admin)`.
    pub(crate) fn describe(&self, now: i64) -> String {
        let what = self.aim.describe_progress();
        match self.aim.verb {
            Operation::Other => what,
            _ => format!("{what} ({}, by {})", self.since(now), self.by),
        }
    }

    /// Whether a command still holds the change lease at `now`, in Unix seconds.
    pub(crate) fn is_lease_held(&self, now: i64) -> bool {
        !self.left && now - self.seen < LEASE_DURATION_SECS
    }
}

impl ChangeGoal {
    /// Creates a goal without arguments.
    pub(crate) fn of(verb: Operation) -> Self {
        Self {
            verb,
            ..Self::default()
        }
    }

    /// Creates the goal of adopting an ensemble.
    pub(crate) fn adoption(source: &str) -> Self {
        Self {
            detail: ChangeDetail::Adoption(source.to_owned()),
            ..Self::of(Operation::Create)
        }
    }

    pub(crate) fn superuser_rotation() -> Self {
        Self {
            detail: ChangeDetail::SuperuserRotation,
            ..Self::of(Operation::Restart)
        }
    }

    /// Creates the goal of starting a stopped ensemble of this size, or of stopping one. Like a
    /// restart, it keeps the members and the settings.
    pub(crate) fn start_or_stop(size: Option<Size>) -> Self {
        Self {
            detail: size.map_or(ChangeDetail::Stop, |it| ChangeDetail::Start(it.get())),
            ..Self::of(Operation::Restart)
        }
    }

    pub(crate) fn starts_or_stops(&self) -> bool {
        matches!(self.detail, ChangeDetail::Stop | ChangeDetail::Start(_))
    }

    /// Creates the goal of changing a user.
    pub(crate) fn of_user(goal: &UserGoal) -> Self {
        Self {
            detail: ChangeDetail::User(goal.clone()),
            ..Self::of(Operation::Update)
        }
    }

    /// Whether the goal concerns passwords and ACLs, whose progress an observation does not show.
    pub(crate) fn changes_logins(&self) -> bool {
        matches!(
            &self.detail,
            ChangeDetail::User(_) | ChangeDetail::SuperuserRotation
        )
    }

    /// Returns the name of the source if the goal is an adoption.
    pub(crate) fn adopted_source(&self) -> Option<&str> {
        match &self.detail {
            ChangeDetail::Adoption(source) => Some(source),
            _ => None,
        }
    }

    /// Returns the goal of the same update with `--replace-disks`.
    pub(crate) fn with_new_disks(self) -> Self {
        Self {
            detail: ChangeDetail::NewDisks,
            ..self
        }
    }

    pub(crate) fn replaces_disks(&self) -> bool {
        self.detail == ChangeDetail::NewDisks
    }

    /// Whether both goals lead to the same result.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        let changes = |goal: &Self| matches!(goal.verb, Operation::Update | Operation::Undo);
        let both_change = changes(self) && changes(other) && self.desired.is_some();
        let alike = Self {
            verb: self.verb,
            ..other.clone()
        };
        (self.verb == other.verb || both_change) && alike == *self
    }

    /// Describes the change in progress: "server 1 is being replaced".
    pub(crate) fn describe_progress(&self) -> String {
        match &self.detail {
            ChangeDetail::Adoption(source) => return format!("it is adopting ensemble {source}"),
            ChangeDetail::SuperuserRotation => {
                return "the superuser is getting a new password".to_owned();
            }
            ChangeDetail::User(goal) => return goal.describe_progress(),
            ChangeDetail::Stop => return "it is being stopped".to_owned(),
            ChangeDetail::Start(_) => return "it is being started".to_owned(),
            ChangeDetail::Plain | ChangeDetail::NewDisks => {}
        }
        let named = if self.servers.is_empty() {
            "it".to_owned()
        } else {
            servers(self.servers.iter().copied())
        };
        let is = if 1 < self.servers.len() { "are" } else { "is" };
        let (voters, observers) = (self.voters.unwrap_or(0), self.observers.unwrap_or(0));
        match self.verb {
            Operation::Create => "it is being created".to_owned(),
            Operation::Scale => format!(
                "it is being scaled to {}",
                format_member_counts(voters.into(), observers.into())
            ),
            Operation::Restart => format!("{named} {is} being restarted"),
            Operation::Update if self.replaces_disks() => "it is moving to new disks".to_owned(),
            Operation::Update => "it is being updated".to_owned(),
            Operation::Undo => "its last update is being undone".to_owned(),
            Operation::Replace => format!("{named} {is} being replaced"),
            Operation::Repair => "its member list is being repaired".to_owned(),
            Operation::Restore => "a backup is being restored to it".to_owned(),
            Operation::Quorum => "its quorum is being repaired".to_owned(),
            Operation::Delete if self.delete_data => "it is being deleted with its data".to_owned(),
            Operation::Delete => "it is being deleted".to_owned(),
            Operation::Other => "a newer kubectl-zk is changing it".to_owned(),
        }
    }

    /// Returns the command that resumes the change, or `None` if that needs a newer release.
    pub(crate) fn suggestion(&self, name: &EnsembleName) -> Option<Suggestion> {
        match &self.detail {
            ChangeDetail::Adoption(source) => {
                return Some(command!("kubectl zk adopt {} --name {}", source, name));
            }
            ChangeDetail::SuperuserRotation => {
                return Some(command!("kubectl zk user passwd {} --superuser", name));
            }
            ChangeDetail::User(goal) => return Some(goal.command(name)),
            ChangeDetail::Stop => return Some(scale_command(name, 0, 0)),
            ChangeDetail::Start(voters) => return Some(scale_command(name, voters, 0)),
            ChangeDetail::Plain | ChangeDetail::NewDisks => {}
        }
        let verb = match self.verb {
            Operation::Create => "create",
            Operation::Scale => "scale",
            Operation::Restart => "restart",
            // Repeating `--undo` would revert the undo.
            Operation::Update | Operation::Undo => "update",
            Operation::Replace => "replace",
            Operation::Repair => "repair",
            Operation::Restore => return Some(command!("kubectl zk restore {} --from FILE", name)),
            Operation::Quorum => {
                return Some(
                    command!("kubectl zk repair {} --quorum", name).flag("--lost", &self.servers),
                );
            }
            Operation::Delete => "delete",
            Operation::Other => return None,
        };
        Some(
            command!("kubectl zk {} {}", verb, name)
                .flag("--id", &self.servers)
                .flag("--replicas", self.voters)
                .flag("--observers", self.observers.filter(|count| 0 < *count))
                .arg_if(self.delete_data, "--delete-data")
                .arg_if(self.replaces_disks(), "--replace-disks")
                .arg_if(self.verb == Operation::Repair, "--addresses"),
        )
    }
}

#[cfg(test)]
mod tests;
