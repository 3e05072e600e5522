//! The reasons for refusing a change, and their messages.

use std::collections::BTreeSet;

use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::permission::listed;
use crate::text::Text;

/// A reason for refusing a change.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    /// Missing permissions leave the observation too incomplete for a safe change.
    #[error("not everything can be seen; these rights are missing: {}", listed(.0))]
    Unseen(Vec<Permission>),
    /// This many objects have another ensemble's label, so a change would miss them.
    #[error("{} labelled as another ensemble's", match .0 { 1 => "one of its objects is".to_owned(), count => format!("{count} of its objects are") })]
    Relabelled(usize),
    /// The intent is missing or unreadable.
    #[error("its intent cannot be read: {0}")]
    Unreadable(String),
    /// A later command set a different size.
    #[error("someone else set the goal to {} while this command was running", format_member_counts(*voters, *observers))]
    Superseded {
        /// The new number of voters.
        voters: usize,
        /// The new number of observers.
        observers: usize,
    },
    /// No quorum could be verified.
    #[error("{}: {}", if matches!(.0, Unverified::Unasked(_)) { "it is not known whether the ensemble has a quorum" } else { "the ensemble has no quorum" }, .0)]
    NoQuorum(Unverified),
    /// Remaining voters are out of sync, so the new quorum could lack committed writes.
    #[error("{} must stay but {} not in sync: {}", servers(.missing.iter().copied()), if .missing.len() == 1 { "is" } else { "are" }, quorum_summary(*.voters, *.synced))]
    Unsynced {
        /// The remaining voters that are out of sync.
        missing: BTreeSet<ServerId>,
        /// The number of voters.
        voters: usize,
        /// The number of voters in sync.
        synced: usize,
    },
    /// Servers other than the restart's targets are out of sync, so no further server may be taken
    /// down.
    #[error("{} not in sync, so no other server may be taken down: {}", are(.missing), quorum_summary(*.voters, *.synced))]
    Beside {
        /// The servers that are out of sync.
        missing: BTreeSet<ServerId>,
        /// The number of voters.
        voters: usize,
        /// The number of voters in sync.
        synced: usize,
    },
    /// A membership change is unfinished.
    #[error("a membership change is not finished")]
    Scaling,
    /// These servers do not exist.
    #[error("it has no {}", servers(.0.iter().copied()))]
    NoServer(BTreeSet<ServerId>),
    /// No majority is in sync without this server.
    #[error("without server {id} there would be no majority in sync: {synced} of {voters} voters would be in sync, a majority is {}", quorum(*.voters))]
    NoMajority {
        /// The server whose data would be deleted.
        id: ServerId,
        /// The number of voters.
        voters: usize,
        /// The number of other voters in sync.
        synced: usize,
    },
    /// The majority without this server depends on terminating pods.
    #[error("without server {id} no majority remains: {}", pods_stopping(.ending))]
    Ending {
        /// The server whose data would be deleted.
        id: ServerId,
        /// The servers whose pods are terminating.
        ending: BTreeSet<ServerId>,
    },
    /// The server cannot be probed, but the leader counts it as in sync.
    #[error(
        "server {0} cannot be asked, but the leader counts it as in sync: its node's kubelet does not answer, but the server runs"
    )]
    StillThere(ServerId),
    /// Another announced change blocks this one.
    #[error("{told}{}: {why}", if *.driven { "" } else { ", but its command is no longer running" })]
    Busy {
        /// A description of the other change, with its start time and author.
        told: String,
        /// Whether a command is still driving the other change.
        driven: bool,
        /// The reason for the conflict.
        why: &'static str,
        /// The command that resumes the other change.
        go_on: Option<Text>,
        /// The command that reverts the other change.
        back: Option<Text>,
    },
    /// Another change has preempted this one.
    #[error("someone else is changing it: {0}")]
    TakenOver(String),
    /// Another command has removed this change's announcement.
    #[error("another command has finished or reverted this change")]
    Ended,
    /// Disks are being deleted, and too few would be left.
    #[error("{}: {}", being_deleted(.going), on_disks_that_stay(*.voters, *.lasting))]
    DisksGo {
        /// The servers that are losing their disks.
        going: BTreeSet<ServerId>,
        /// The number of voters.
        voters: usize,
        /// The number of voters that are in sync and keep their disks.
        lasting: usize,
    },
    /// The intent was modified concurrently.
    #[error("someone else changed the ensemble's intent while this command was running")]
    Overtaken,
    /// These servers' addresses in the member list no longer match their Services, so joining
    /// servers could not reach them.
    #[error("the member list has a different address for {} than {}", servers(.0.iter().copied()), if .0.len() == 1 { "its Service" } else { "their Services" })]
    Drifted(BTreeSet<ServerId>),
    /// The only voter has a new address, and no other server can lead while the list changes.
    #[error("server {0} is the only voter, and can take its new address only when it starts")]
    Alone(ServerId),
    /// These servers' Services do not route to them, so a restarted server could not reach them.
    #[error("{}: a server that restarts could not reach {}", broken_services(.0), if .0.len() == 1 { "it" } else { "them" })]
    Misled(BTreeSet<ServerId>),
    /// These servers' StatefulSets have an image that is neither the desired nor the running one.
    #[error("someone else changed the image of {}, and a new pod would run it", servers(.0.iter().copied()))]
    OtherImage(BTreeSet<ServerId>),
    /// These servers cannot start without intervention.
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

pub(crate) fn pods_stopping(ids: &BTreeSet<ServerId>) -> String {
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

fn broken_services(ids: &BTreeSet<ServerId>) -> String {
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

/// `2 of 3 voters are in sync, a majority is 2, no more may be lost`
fn quorum_summary(voters: usize, synced: usize) -> String {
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
    /// Returns whether the refusal may clear by itself: after an election, a server's recovery, or
    /// a recent fix.
    pub(crate) fn is_transient(&self) -> bool {
        matches!(
            self,
            Self::NoQuorum(_)
                | Self::Unsynced { .. }
                | Self::Beside { .. }
                | Self::NoMajority { .. }
                | Self::Ending { .. }
                | Self::StillThere(_)
                | Self::Stuck(_)
                // A new leader reports its followers shortly after the election.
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
        assert!(quorum_summary(3, 1).ends_with("there is no quorum"));
        assert!(quorum_summary(3, 2).ends_with("no more may be lost"));
    }
}
