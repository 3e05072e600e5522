//! Why a membership change is refused, in words: which servers are missing, and the arithmetic of the quorum.

use std::collections::BTreeSet;

use crate::ensemble::Right;
use crate::ensemble::ServerId;
use crate::ensemble::intent::size::quorum;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::right::listed;
use crate::ensemble::text::counted;
use crate::ensemble::text::servers;

/// Why nothing is done.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// What cannot be seen cannot be changed safely.
    #[error("not everything can be seen; these rights are missing: {}", listed(.0))]
    Unseen(Vec<Right>),
    /// Objects that somebody gave another ensemble's label: what is found by it would be changed without them.
    #[error("{} labelled as another ensemble's", match .0 { 1 => "one of its objects is".to_owned(), count => format!("{count} of its objects are") })]
    Relabelled(usize),
    /// There is no intent to change.
    #[error("its intent cannot be read: {0}")]
    Unreadable(String),
    /// Someone else wants another size, and said so after us.
    #[error("someone else set the goal to {} while this command was running", counted(*voters, *observers))]
    Superseded {
        /// How many they want to vote.
        voters: usize,
        /// How many they want to observe.
        observers: usize,
    },
    /// There is no quorum, without which nothing is changed.
    #[error("{}: {}", if matches!(.0, Unverified::Unasked(_)) { "it is not known whether the ensemble has a quorum" } else { "the ensemble has no quorum" }, .0)]
    NoQuorum(Unverified),
    /// Servers that stay are not in sync: without them the new quorum would not have all that was written.
    #[error("{} must stay but {} not in sync: {}", servers(.missing.iter().copied()), if .missing.len() == 1 { "is" } else { "are" }, arithmetic(*.voters, *.synced))]
    Unsynced {
        /// Those that stay and are not in sync.
        missing: BTreeSet<ServerId>,
        /// How many vote.
        voters: usize,
        /// How many of them are in sync.
        synced: usize,
    },
    /// Servers that are not to be restarted are not in sync: no other one may be taken down.
    #[error("{} not in sync, so no other server may be taken down: {}", are(.missing), arithmetic(*.voters, *.synced))]
    Beside {
        /// Those that are not in sync.
        missing: BTreeSet<ServerId>,
        /// How many vote.
        voters: usize,
        /// How many of them are in sync.
        synced: usize,
    },
    /// A change of members is not finished.
    #[error("a membership change is not finished")]
    Scaling,
    /// No such servers.
    #[error("it has no {}", servers(.0.iter().copied()))]
    NoServer(BTreeSet<ServerId>),
    /// The others would be no majority without it.
    #[error("without server {id} there is no majority in sync: {}", arithmetic(*.voters, *.synced))]
    NoMajority {
        /// Whose disk is to go.
        id: ServerId,
        /// How many vote.
        voters: usize,
        /// How many of the others are in sync.
        synced: usize,
    },
    /// The others would be one, except for pods that are about to stop.
    #[error("without server {id} no majority remains: {}", end(.ending))]
    Ending {
        /// Whose disk is to go.
        id: ServerId,
        /// Those that are about to go.
        ending: BTreeSet<ServerId>,
    },
    /// It cannot be asked, but the leader is in contact with it.
    #[error(
        "server {0} cannot be asked, but the leader counts it as in sync: its node's kubelet does not answer, but the server runs"
    )]
    StillThere(ServerId),
    /// Another change is announced, and blocks this one.
    #[error("{told}{}: {why}", if *.driven { "" } else { ", but its command is no longer running" })]
    Busy {
        /// What is being done, since when, by whom.
        told: String,
        /// Whether a command drives it.
        driven: bool,
        /// Why it blocks this one.
        why: &'static str,
        /// The command that continues it.
        go_on: Option<String>,
        /// The command that reverts it.
        back: Option<String>,
    },
    /// Another change was announced in place of ours.
    #[error("someone else is changing it: {0}")]
    TakenOver(String),
    /// No change is announced any more.
    #[error("another command has finished or reverted this change")]
    Ended,
    /// Disks are being deleted, and too few would be left.
    #[error("{}: {}", being_deleted(.going), on_disks_that_stay(*.voters, *.lasting))]
    DisksGo {
        /// Whose disks.
        going: BTreeSet<ServerId>,
        /// How many vote.
        voters: usize,
        /// How many of them are in sync on disks that stay.
        lasting: usize,
    },
    /// Someone else changed what we have set.
    #[error("someone else changed the ensemble's intent while this command was running")]
    Overtaken,
    /// Addresses in the list that no longer match the Services: joining servers could not reach these servers.
    #[error("the member list has a different address for {} than {}", servers(.0.iter().copied()), if .0.len() == 1 { "its Service" } else { "their Services" })]
    Drifted(BTreeSet<ServerId>),
    /// The only voter has a new address: there is no other to lead while the list changes.
    #[error("server {0} is the only voter, and can take its new address only when it starts")]
    Alone(ServerId),
    /// Services that do not lead to their servers: one that restarts could not reach these.
    #[error("{}: a server that restarts could not reach {}", misled(.0), if .0.len() == 1 { "it" } else { "them" })]
    Misled(BTreeSet<ServerId>),
    /// Servers whose StatefulSet has an image that is neither the ensemble's nor the one that they run.
    #[error("someone else changed the image of {}, and a new pod would run it", servers(.0.iter().copied()))]
    OtherImage(BTreeSet<ServerId>),
    /// Servers that cannot come up by themselves.
    #[error("{}", .0.iter().map(|(id, why)| format!("server {id}: {why}")).collect::<Vec<_>>().join("; "))]
    Stuck(Vec<(ServerId, String)>),
    /// Two servers claim to be the leader, or the leader does not report which servers are in sync.
    #[error(
        "the leader does not report which servers are in sync: is `mntr` in 4lw.commands.whitelist?"
    )]
    NoMonitor,
    /// Servers without an address.
    #[error("{} no address: {} Service is missing", have(.0), if .0.len() == 1 { "its" } else { "their" })]
    NoAddress(BTreeSet<ServerId>),
}

/// `the disk of server 1 is being deleted, and will be gone with its pod`
fn being_deleted(ids: &BTreeSet<ServerId>) -> String {
    let who = servers(ids.iter().copied());
    match ids.len() {
        1 => format!("the disk of {who} is being deleted, and will be gone with its pod"),
        _ => format!("the disks of {who} are being deleted, and will be gone with their pods"),
    }
}

/// `1 of 3 voters is in sync on a disk that stays, a majority is 2`
fn on_disks_that_stay(voters: usize, lasting: usize) -> String {
    let are = if lasting == 1 { "is" } else { "are" };
    let needed = quorum(voters);
    format!(
        "{lasting} of {voters} voters {are} in sync on a disk that stays, a majority is {needed}"
    )
}

fn end(ids: &BTreeSet<ServerId>) -> String {
    let who = servers(ids.iter().copied());
    match ids.len() {
        1 => format!("the pod of {who} is stopping"),
        _ => format!("the pods of {who} are stopping"),
    }
}

fn are(ids: &BTreeSet<ServerId>) -> String {
    let verb = if ids.len() == 1 { "is" } else { "are" };
    format!("{} {verb}", servers(ids.iter().copied()))
}

fn misled(ids: &BTreeSet<ServerId>) -> String {
    let whose = servers(ids.iter().copied());
    match ids.len() {
        1 => format!("the Service of {whose} is missing, has other labels, or does not lead to it"),
        _ => format!(
            "the Services of {whose} are missing, have other labels, or do not lead to them"
        ),
    }
}

fn have(ids: &BTreeSet<ServerId>) -> String {
    let verb = if ids.len() == 1 { "has" } else { "have" };
    format!("{} {verb}", servers(ids.iter().copied()))
}

/// `2 of 3 voters are in sync, a majority is 2: one more lost and nothing can be written`
fn arithmetic(voters: usize, synced: usize) -> String {
    let needed = quorum(voters);
    let spare = synced.saturating_sub(needed);
    let left = match spare {
        _ if synced < needed => "there is no quorum".to_owned(),
        0 => "no more may be lost".to_owned(),
        spare => format!("{spare} more may be lost"),
    };
    format!("{synced} of {voters} voters are in sync, a majority is {needed}, {left}")
}

impl Refusal {
    /// Whether it may change in a moment: an election, a server that is just coming back, a cause that was just fixed.
    pub(crate) fn may_pass(&self) -> bool {
        matches!(
            self,
            Self::NoQuorum(_)
                | Self::Unsynced { .. }
                | Self::Beside { .. }
                | Self::NoMajority { .. }
                | Self::Ending { .. }
                | Self::StillThere(_)
                | Self::Stuck(_)
                // A new leader reports it a moment after it was elected.
                | Self::NoMonitor
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_arithmetic_in_words() {
        let missing = [ServerId::try_from(2).unwrap()].into();
        let refusal = Refusal::Unsynced {
            missing,
            voters: 5,
            synced: 4,
        };
        assert_eq!(
            refusal.to_string(),
            "server 2 must stay but is not in sync: 4 of 5 voters are in sync, a majority is 3, 1 more may be lost"
        );
        assert!(arithmetic(3, 1).ends_with("there is no quorum"));
        assert!(arithmetic(3, 2).ends_with("no more may be lost"));
    }
}
