//! How an ensemble that exists starts again from one disk: for `restore` in place and `repair --quorum`. Must not know where the
//! data comes from.
//!
//! No disk that stays is changed or deleted before the new data is complete on the first disk, and the announcement says so. No
//! server runs until all disks of the old UUID are gone.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Seeded;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::standing::Stand;
use crate::ensemble::observed::standing::stand;
use crate::ensemble::text::servers;

/// For how long after an interruption the same command continues what has finished by itself, in seconds.
const SAME_RUN: i64 = 3_600;

/// What exists of the ensemble.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Site {
    /// Whether it has any StatefulSet.
    pub has_sets: bool,
    /// Its servers' pods, as `-o name` has them.
    pub pods: Vec<String>,
    /// Its disks, also those kept from servers that left.
    pub disks: BTreeMap<ServerId, Disk>,
    /// The UUID in its Secret.
    pub identity: Option<String>,
}

impl Site {
    /// The UUID of its data, where the Secret and a disk agree on it.
    pub(crate) fn uuid(&self) -> Option<String> {
        let is_marked = self
            .disks
            .values()
            .any(|disk| disk.founded == self.identity);
        self.identity.clone().filter(|_| is_marked)
    }
}

/// A claim.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Disk {
    /// Its uid.
    pub uid: String,
    /// Whether it is being deleted.
    pub going: bool,
    /// Whether it has lost its volume.
    pub lost: bool,
    /// The UUID that it is marked with.
    pub founded: Option<String>,
}

/// How far this run is: the next one begins anew.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Data {
    /// It has none, or servers ran since.
    #[default]
    Unread,
    /// It is on this machine.
    Read,
    /// It is, and this run has created the first disk.
    Made,
    /// It is on the first disk, beside the old.
    Sent(Seeded),
}

/// What to do next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Delete the StatefulSets.
    Stop,
    /// Wait until this is gone.
    Wait(String),
    /// Get the data: the backup, or the newest on these disks.
    Read(BTreeSet<ServerId>),
    /// Delete these disks.
    Drop(BTreeSet<ServerId>),
    /// Create the first disk.
    Make,
    /// Write the data to the first disk, which has this uid, beside the old.
    Send(String),
    /// Announce that there is no way back.
    Commit(Seeded),
    /// Put the new data in the place of the old, and mark the disk.
    Swap(Seeded),
    /// Write this UUID to the Secret: servers refuse all other disks from now on.
    Fence(String),
    /// Hand over to `create`, with this UUID.
    Start(String),
    /// The disk with the newest data is gone, and those that are left may have older data.
    GiveUp,
}

/// Decides it.
pub fn next(change: &Change, site: &Site, data: &Data) -> Next {
    let first = site.disks.get(&ServerId::any(1));
    let holds = |it: &Seeded| {
        it.aim == change.aim
            && first.is_some_and(|disk| disk.uid == it.disk && !disk.going && !disk.lost)
    };
    if site.has_sets {
        return Next::Stop;
    }
    if let Some(pod) = site.pods.first() {
        return Next::Wait(pod.clone());
    }
    if let Some(seeded) = change.seeded.as_ref().filter(|it| holds(it)) {
        return finish(seeded, site);
    }
    if change.seeded.is_some() && change.aim.verb == Verb::Quorum {
        return Next::GiveUp;
    }
    let is_given_up = change.aim.servers.contains(&ServerId::any(1)) && *data != Data::Made;
    match (data, first) {
        (Data::Unread, _) => Next::Read(
            site.disks
                .keys()
                .copied()
                .filter(|id| !change.aim.servers.contains(id))
                .collect(),
        ),
        (Data::Sent(seeded), _) if holds(seeded) => Next::Commit(seeded.clone()),
        (_, None) => Next::Make,
        (_, Some(disk)) if disk.going || disk.lost || is_given_up => {
            dropped(site, [ServerId::any(1)].into())
        }
        (_, Some(disk)) => Next::Send(disk.uid.clone()),
    }
}

fn finish(seeded: &Seeded, site: &Site) -> Next {
    let is_new = |uuid: &String| *uuid == seeded.uuid;
    let mut others = site.disks.clone();
    let first = others.remove(&ServerId::any(1)).and_then(|it| it.founded);
    if !first.as_ref().is_some_and(is_new) {
        Next::Swap(seeded.clone())
    } else if !site.identity.iter().all(is_new) {
        Next::Fence(seeded.uuid.clone())
    } else if others.is_empty() {
        Next::Start(seeded.uuid.clone())
    } else {
        dropped(site, others.into_keys().collect())
    }
}

fn dropped(site: &Site, ids: BTreeSet<ServerId>) -> Next {
    if ids.iter().all(|id| site.disks[id].going) {
        Next::Wait(format!("the disk of {}", servers(ids.into_iter().take(1))))
    } else {
        Next::Drop(ids)
    }
}

/// The new UUID, if the same command has handed over to a `create` that is not finished, and the data is still there: clients may
/// have written since. A single server finishes by itself; that is a new restore only once nobody can mean the interrupted one.
pub(crate) fn only_starts(aim: &Aim, seen: &Observed, site: &Site) -> Option<String> {
    let change = seen
        .change
        .as_ref()
        .filter(|it| it.aim.verb == Verb::Create)?;
    let seeded = change.seeded.as_ref().filter(|it| it.aim == *aim)?;
    let is_there = site.disks.values().any(|it| it.uid == seeded.disk) || seen.leader().is_some();
    let is_open = stand(change, seen) != Stand::Over || seen.is_scaling();
    (is_there && (is_open || seen.now < change.seen + SAME_RUN)).then(|| seeded.uuid.clone())
}

/// Why its servers must not be stopped for that.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    /// The intent cannot be read, or has no disks.
    #[error("it does not keep its data on disks, or its intent cannot be read")]
    NoDisks,
    /// Nothing is lost, or the quorum is elsewhere.
    #[error("server {0} serves, so the ensemble has a quorum")]
    Serves(ServerId),
    /// A mistyped id.
    #[error("it has no server {0}")]
    Unknown(ServerId),
    /// It may serve behind a broken network.
    #[error("--lost names server {0}, but its pod runs, as far as Kubernetes knows")]
    Runs(ServerId),
    /// No answer is not an answer.
    #[error("server {0} could not be asked whether it serves")]
    Silent(ServerId),
    /// Stopping it would end its data.
    #[error("the disk of server {0} is being deleted, or has lost its volume")]
    Going(ServerId),
    /// Each that is given up is named.
    #[error("server {0} has no disk, and is not named by --lost")]
    Unnamed(ServerId),
    /// All servers would start as the intent has them, which may never have worked.
    #[error("a scale or an update is not finished")]
    Unfinished,
    /// Only a backup helps.
    #[error("no disk is left")]
    NoneLeft,
}

/// The first reason against it.
pub(crate) fn refusal(aim: &Aim, seen: &Observed) -> Option<Refusal> {
    let Some(ensemble) = seen.ensemble().filter(|it| !it.is_ephemeral()) else {
        return Some(Refusal::NoDisks);
    };
    let lost = &aim.servers;
    let going = seen
        .losing_disks()
        .difference(lost)
        .next()
        .copied()
        .map(Refusal::Going);
    let any =
        |is: &dyn Fn(&Member) -> bool| seen.members.values().find(|it| is(it)).map(|it| it.id);
    let silent = silent(seen);
    if aim.verb == Verb::Restore {
        let deleted = any(&|it| it.claim.as_ref().is_some_and(|claim| claim.deleting));
        let is_unfinished = seen.leader().is_some() && (seen.is_scaling() || seen.updating);
        return silent
            .or(deleted.map(Refusal::Going))
            .or(is_unfinished.then_some(Refusal::Unfinished));
    }
    let may_run = lost - &seen.refused_disks();
    let runs =
        |it: &Member| may_run.contains(&it.id) && it.pod.as_ref().is_some_and(|pod| pod.running);
    let wished: BTreeSet<ServerId> = ensemble.roles().into_keys().collect();
    (any(&|it| it.answer().is_some()).map(Refusal::Serves))
        .or_else(|| {
            (lost - &(&wished | &seen.disks))
                .pop_first()
                .map(Refusal::Unknown)
        })
        .or_else(|| any(&runs).map(Refusal::Runs))
        .or(silent)
        .or(going)
        .or_else(|| seen.disks.is_subset(lost).then_some(Refusal::NoneLeft))
        .or_else(|| {
            (&wished - &(lost | &seen.disks))
                .pop_first()
                .map(Refusal::Unnamed)
        })
}

/// The one reason that also counts after the point of no return: a server may serve, and would not be backed up.
pub(crate) fn silent(seen: &Observed) -> Option<Refusal> {
    let silent = seen.members.values().find(|it| it.probe.is_silence());
    silent.map(|it| Refusal::Silent(it.id))
}

#[cfg(test)]
mod tests;
