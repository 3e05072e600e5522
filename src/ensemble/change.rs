//! The one announced change of an ensemble: what is to change, since when, by whom. It is kept with the intent, so that
//! concurrent commands see each other. Knows neither clock nor rules: the planner decides which changes may run together.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::text::counted;
use crate::ensemble::text::servers;

/// How long after its last sign of life a command is still taken for one that runs, in seconds: longer than any request of
/// its may take.
pub(crate) const SILENCE: i64 = 60;

/// An announced change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Change {
    /// Distinguishes it from any other, even one with the same arguments.
    pub id: String,
    /// What is to change.
    #[serde(flatten)]
    pub aim: Aim,
    /// When it was announced, in seconds since 1970.
    pub since: i64,
    /// When the command that drives it last said so, in seconds since 1970.
    pub seen: i64,
    /// The disk that is to go, by its uid: another one was made since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk: Option<String>,
    /// The mark for the templates of servers to be restarted, a time (RFC 3339): a template with it is already marked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mark: Option<String>,
    /// Of a change that replaces the data: from when on there is no way back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seeded: Option<Seeded>,
    /// Who announced it, as far as the API server reports it.
    pub by: String,
    /// Whether the command ended before the change did.
    #[serde(default, skip_serializing_if = "is_false")]
    pub left: bool,
    /// Whether a second command has continued it: the first cannot tell then whether a step was done.
    #[serde(default, skip_serializing_if = "is_false")]
    pub continued: bool,
}

/// New data is complete on the first disk, beside the old.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seeded {
    /// What it is for.
    pub aim: Aim,
    /// The uid of that disk.
    pub disk: String,
    /// The ensemble's new UUID.
    pub uuid: String,
}

/// What is to change. The same arguments make the same aim, so that the same command finds its change again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Aim {
    /// The verb.
    pub verb: Verb,
    /// The servers that were named; none: all, or that is not the question.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub servers: BTreeSet<ServerId>,
    /// How many servers are to vote.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voters: Option<u8>,
    /// How many servers are to observe.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observers: Option<u8>,
    /// Whether disks are deleted that are not wanted any more.
    #[serde(skip_serializing_if = "is_false")]
    pub delete_data: bool,
    /// Distinguishes one desired intent, or one backup, from another.
    #[serde(rename = "wish", skip_serializing_if = "Option::is_none")]
    pub desired: Option<String>,
}

/// A verb that changes an ensemble.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Verb {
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
    /// `restore` of an ensemble that exists
    Restore,
    /// `repair --quorum`
    Quorum,
    /// `delete`
    Delete,
    /// One that a newer release of the plugin has.
    #[default]
    #[serde(other)]
    Other,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde's signature")]
fn is_false(value: &bool) -> bool {
    !value
}

impl Verb {
    /// Whether it stops all servers, and starts them again from one disk.
    pub(crate) fn seeds(self) -> bool {
        matches!(self, Self::Restore | Self::Quorum)
    }
}

impl Change {
    /// An announcement that cannot be read: a different release of the plugin wrote it.
    pub(crate) fn unreadable() -> Self {
        Self {
            id: String::new(),
            aim: Aim::default(),
            since: 0,
            seen: 0,
            disk: None,
            mark: None,
            seeded: None,
            by: "unknown".to_owned(),
            left: false,
            continued: false,
        }
    }

    /// The start time for people: `since 14:03 UTC`, `for 3 days`.
    pub fn since(&self, now: i64) -> String {
        let (minutes, days) = (self.since / 60, (now - self.since) / 86_400);
        match days {
            ..1 => format!("since {:02}:{:02} UTC", minutes / 60 % 24, minutes % 60),
            1 => "for a day".to_owned(),
            days => format!("for {days} days"),
        }
    }

    /// `server 1 is being replaced (since 14:03 UTC, by kubernetes-admin)`
    pub fn told(&self, now: i64) -> String {
        let what = self.aim.is_being_done();
        match self.aim.verb {
            Verb::Other => what,
            _ => format!("{what} ({}, by {})", self.since(now), self.by),
        }
    }

    /// Whether a command drives it, as far as is known `now`, in seconds since 1970.
    pub(crate) fn is_driven(&self, now: i64) -> bool {
        !self.left && now - self.seen < SILENCE
    }
}

impl Aim {
    /// One without further words.
    pub fn of(verb: Verb) -> Self {
        Self {
            verb,
            ..Self::default()
        }
    }

    /// Whether both have the same result.
    pub fn is_same(&self, other: &Self) -> bool {
        let changes = |aim: &Self| matches!(aim.verb, Verb::Update | Verb::Undo);
        let both_change = changes(self) && changes(other) && self.desired.is_some();
        let alike = Self {
            verb: self.verb,
            ..other.clone()
        };
        (self.verb == other.verb || both_change) && alike == *self
    }

    /// As in "server 1 is being replaced".
    pub(crate) fn is_being_done(&self) -> String {
        let named = if self.servers.is_empty() {
            "it".to_owned()
        } else {
            servers(self.servers.iter().copied())
        };
        let is = if 1 < self.servers.len() { "are" } else { "is" };
        let (voters, observers) = (self.voters.unwrap_or(0), self.observers.unwrap_or(0));
        match self.verb {
            Verb::Create => "it is being created".to_owned(),
            Verb::Scale => format!(
                "it is being scaled to {}",
                counted(voters.into(), observers.into())
            ),
            Verb::Restart => format!("{named} {is} being restarted"),
            Verb::Update => "it is being updated".to_owned(),
            Verb::Undo => "its last update is being undone".to_owned(),
            Verb::Replace => format!("{named} {is} being replaced"),
            Verb::Repair => "its member list is being repaired".to_owned(),
            Verb::Restore => "a backup is being restored to it".to_owned(),
            Verb::Quorum => "its quorum is being repaired".to_owned(),
            Verb::Delete if self.delete_data => "it is being deleted with its data".to_owned(),
            Verb::Delete => "it is being deleted".to_owned(),
            Verb::Other => "a newer kubectl-zk is changing it".to_owned(),
        }
    }

    /// The command that continues it; none if only a newer release has it.
    pub fn command(&self, name: &EnsembleName) -> Option<String> {
        let ids: Vec<String> = self
            .servers
            .iter()
            .map(|id| format!(" --id {id}"))
            .collect();
        let ids = ids.concat();
        let number = |flag: &str, number: Option<u8>| {
            number.map_or_else(String::new, |number| format!(" --{flag} {number}"))
        };
        let data = if self.delete_data {
            " --delete-data"
        } else {
            ""
        };
        let verb = match self.verb {
            Verb::Create => "create",
            Verb::Scale => "scale",
            Verb::Restart => "restart",
            // `--undo` typed again would undo what was undone.
            Verb::Update | Verb::Undo => "update",
            Verb::Replace => "replace",
            Verb::Repair => "repair",
            Verb::Restore => return Some(format!("kubectl zk restore {name} --from FILE")),
            Verb::Quorum => {
                return Some(format!(
                    "kubectl zk repair {name} --quorum{}",
                    ids.replace("--id", "--lost")
                ));
            }
            Verb::Delete => "delete",
            Verb::Other => return None,
        };
        let voters = number("replicas", self.voters);
        let observers = number("observers", self.observers.filter(|count| 0 < *count));
        let addresses = if self.verb == Verb::Repair {
            " --addresses"
        } else {
            ""
        };
        Some(format!(
            "kubectl zk {verb} {name}{ids}{voters}{observers}{data}{addresses}"
        ))
    }
}

#[cfg(test)]
mod tests;
