//! The planner that restarts an existing ensemble from a single disk, for in-place `restore` and
//! `repair --quorum`. Holds their refusals, those of `restore --undo`, and the time limit for
//! resuming an interrupted restore.
//!
//! No surviving data is changed or deleted until the new data is complete on the first disk and the
//! announcement records that. No server runs until all disks with the old UUID are deleted.

pub(crate) mod earlier_uuid;
pub(crate) mod step;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::announcement::Seeded;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::change_state::ChangeState;
use crate::ensemble::observed::change_state::classify_change;
use crate::plan::failed_update::broken_by_update;
use crate::plan::restore::step::RestoreStep;

/// The time after an interruption, in seconds, during which rerunning the command resumes a restore
/// that finished by itself instead of starting a new one.
const RESUME_WINDOW: i64 = 3_600;

/// The ensemble's existing objects, as far as they matter to a restore.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RestoreState {
    /// Whether any StatefulSet exists.
    pub(crate) has_sets: bool,
    /// The server pods, in the format of `-o name`.
    pub(crate) pods: Vec<String>,
    /// The disks, including those retained from removed servers.
    pub(crate) disks: BTreeMap<ServerId, Disk>,
    /// The UUID in the identity Secret.
    pub(crate) identity: Option<String>,
}

impl RestoreState {
    /// Returns the ensemble's UUID, if the Secret and at least one disk agree on it.
    pub(crate) fn uuid(&self) -> Option<String> {
        let is_marked = self
            .disks
            .values()
            .any(|disk| disk.founded == self.identity);
        self.identity.clone().filter(|_| is_marked)
    }
}

/// A server's PersistentVolumeClaim.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Disk {
    /// The claim's UID.
    pub(crate) uid: String,
    /// Whether the claim is being deleted.
    pub(crate) going: bool,
    /// Whether the claim has lost its volume.
    pub(crate) lost: bool,
    /// The ensemble UUID that the claim is marked with.
    pub(crate) founded: Option<String>,
}

/// The progress of this run's data transfer. It is not persisted, so the next run starts over.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Data {
    /// The data has not been read, or servers have run since.
    #[default]
    Unread,
    /// The data is on the local machine.
    Read,
    /// The data is on the local machine, and this run has created the first disk.
    Made,
    /// The data is staged on the first disk, next to the old data.
    Sent(Seeded),
}

/// The next step of a restore.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// Delete the StatefulSets.
    Stop,
    /// Wait for this object to be deleted.
    Wait(String),
    /// Read the backup, or the newest data on these disks.
    Read(BTreeSet<ServerId>),
    /// Delete these disks.
    Drop(BTreeSet<ServerId>),
    /// Create the first disk.
    Make,
    /// Stage the data on the first disk, which has this UID, next to the old data.
    Send(String),
    /// Record the point of no return in the announcement.
    Commit(Seeded),
    /// Replace the old data with the staged data, and mark the disk.
    Swap(Seeded),
    /// Write this UUID to the Secret, so that servers reject all other disks.
    Fence(String),
    /// Hand over to `create`, with this UUID.
    Start(String),
    /// Abort: the disk with the newest data is gone, and the remaining ones may be stale.
    GiveUp,
}

impl Next {
    /// Returns the step that this decision is reported as, or `None` if it does no work.
    pub(crate) fn step(&self, operation: Operation) -> Option<RestoreStep> {
        Some(match self {
            Self::Stop => RestoreStep::StopAll,
            Self::Read(ids) if operation == Operation::Quorum => RestoreStep::ReadDisks {
                servers: ids.clone(),
            },
            Self::Drop(ids) => RestoreStep::DeleteDisks {
                servers: ids.clone(),
            },
            Self::Make => RestoreStep::CreateDisk,
            Self::Send(_) => RestoreStep::WriteData,
            Self::Commit(_) => RestoreStep::Commit,
            Self::Swap(_) => RestoreStep::SwapData,
            Self::Fence(_) => RestoreStep::RotateUuid,
            Self::Start(_) => RestoreStep::StartWithNewData,
            Self::Read(_) | Self::Wait(_) | Self::GiveUp => return None,
        })
    }
}

impl fmt::Display for Next {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::GiveUp => f.write_str("the disk of server 1 is gone"),
            Self::Wait(object) => write!(f, "waiting until {object} is gone"),
            Self::Read(_) => f.write_str("all servers have stopped"),
            Self::Commit(_) => {
                f.write_str("the data has arrived: from now on, --undo is not possible")
            }
            _ => self
                .step(Operation::Restore)
                .map_or(Ok(()), |step| step.fmt(f)),
        }
    }
}

/// Decides the next step.
pub(crate) fn next(change: &Announcement, state: &RestoreState, data: &Data) -> Next {
    let first = state.disks.get(&ServerId::any(1));
    let holds = |it: &Seeded| {
        it.aim == change.aim
            && first.is_some_and(|disk| disk.uid == it.disk && !disk.going && !disk.lost)
    };
    if state.has_sets {
        return Next::Stop;
    }
    if let Some(pod) = state.pods.first() {
        return Next::Wait(pod.clone());
    }
    if let Some(seeded) = change.seeded.as_ref().filter(|it| holds(it)) {
        return finish(seeded, state);
    }
    if change.seeded.is_some() && change.aim.verb == Operation::Quorum {
        return Next::GiveUp;
    }
    let is_given_up = change.aim.servers.contains(&ServerId::any(1)) && *data != Data::Made;
    match (data, first) {
        (Data::Unread, _) => Next::Read(
            state
                .disks
                .keys()
                .copied()
                .filter(|id| !change.aim.servers.contains(id))
                .collect(),
        ),
        (Data::Sent(seeded), _) if holds(seeded) => Next::Commit(seeded.clone()),
        (_, None) => Next::Make,
        (_, Some(disk)) if disk.going || disk.lost || is_given_up => {
            delete_disks(state, [ServerId::any(1)].into())
        }
        (_, Some(disk)) => Next::Send(disk.uid.clone()),
    }
}

fn finish(seeded: &Seeded, state: &RestoreState) -> Next {
    let is_new = |uuid: &String| *uuid == seeded.uuid;
    let mut others = state.disks.clone();
    let first = others.remove(&ServerId::any(1)).and_then(|it| it.founded);
    if !first.as_ref().is_some_and(is_new) {
        Next::Swap(seeded.clone())
    } else if !state.identity.iter().all(is_new) {
        Next::Fence(seeded.uuid.clone())
    } else if others.is_empty() {
        Next::Start(seeded.uuid.clone())
    } else {
        delete_disks(state, others.into_keys().collect())
    }
}

fn delete_disks(state: &RestoreState, ids: BTreeSet<ServerId>) -> Next {
    if ids.iter().all(|id| state.disks[id].going) {
        Next::Wait(format!("the disk of {}", servers(ids.into_iter().take(1))))
    } else {
        Next::Drop(ids)
    }
}

/// How far an earlier run of the same command came.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// The old data is still in place, so this run starts from the beginning.
    Fresh,
    /// The point of no return has been passed.
    Committed(Seeded),
    /// The data has been replaced under this UUID, and only the servers remain to be started.
    Replaced(String),
}

impl Phase {
    pub(crate) fn of(goal: &ChangeGoal, seen: &Observed, state: &RestoreState) -> Self {
        if let Some(uuid) = resumable_uuid(goal, seen, state) {
            return Self::Replaced(uuid);
        }
        let change = seen.change.as_ref().filter(|it| it.aim == *goal);
        let seeded = change.and_then(|it| it.seeded.clone());
        seeded
            .filter(|it| it.aim == *goal)
            .map_or(Self::Fresh, Self::Committed)
    }

    /// Returns whether what the user confirmed still holds under the lease. A quorum that has formed
    /// since may have acknowledged writes that no backup has.
    pub(crate) fn still_holds(
        &self,
        change: &Announcement,
        confirmed: &Observed,
        now: &Observed,
    ) -> bool {
        let is_superseded =
            matches!(self, Self::Committed(seeded) if change.seeded.as_ref() != Some(seeded));
        let has_new_quorum = confirmed.leaders().len() < now.leaders().len();
        !is_superseded && !has_new_quorum
    }
}

/// A reason why `restore --undo` is not possible.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum UndoRefusal {
    /// An earlier run has already handed over to `create`.
    #[error("only the start of its servers is left to do")]
    Starting,
    #[error("none is under way")]
    NoRestore,
    #[error("its data is already being replaced")]
    Committed(ChangeGoal),
}

/// Returns the announced restore or quorum repair if it can still be undone.
pub(crate) fn undoable(change: Option<&Announcement>) -> Result<&Announcement, UndoRefusal> {
    let change = change.ok_or(UndoRefusal::NoRestore)?;
    match (change.aim.verb, &change.seeded) {
        (Operation::Create, None) if change.aim.adopted_source().is_none() => {
            Err(UndoRefusal::Starting)
        }
        (operation, _) if !operation.reseeds_data() => Err(UndoRefusal::NoRestore),
        (_, Some(_)) => Err(UndoRefusal::Committed(change.aim.clone())),
        (_, None) => Ok(change),
    }
}

/// Returns the new UUID if the same command already handed over to an unfinished `create` and the
/// data still exists. Restoring again could lose client writes.
///
/// A single server finishes by itself, so a rerun then counts as a new restore only after
/// `RESUME_WINDOW`.
fn resumable_uuid(goal: &ChangeGoal, seen: &Observed, state: &RestoreState) -> Option<String> {
    let change = seen
        .change
        .as_ref()
        .filter(|it| it.aim.verb == Operation::Create)?;
    let seeded = change.seeded.as_ref().filter(|it| it.aim == *goal)?;
    let is_there = state.disks.values().any(|it| it.uid == seeded.disk) || seen.leader().is_some();
    let is_open = classify_change(change, seen) != ChangeState::Over || seen.is_scaling();
    (is_there && (is_open || seen.now < change.seen + RESUME_WINDOW)).then(|| seeded.uuid.clone())
}

/// A reason not to stop the servers for a restore or quorum repair.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    /// The intent is unreadable, or the ensemble is ephemeral.
    #[error("it does not keep its data on disks, or its intent cannot be read")]
    NoDisks,
    /// Nothing is lost, or the quorum is elsewhere.
    #[error("server {0} serves, so the ensemble has a quorum")]
    Serves(ServerId),
    /// `--lost` names an unknown server.
    #[error("it has no server {0}")]
    Unknown(ServerId),
    /// The server may be serving behind a network partition.
    #[error("--lost names server {0}, but its pod runs, as far as Kubernetes knows")]
    Runs(ServerId),
    /// A failed probe does not prove that the server is down.
    #[error("server {0} could not be asked whether it serves")]
    Unreachable(ServerId),
    /// Stopping the server would destroy its data.
    #[error("the disk of server {0} is being deleted, or has lost its volume")]
    LosingDisk(ServerId),
    /// Every server that is given up must be named explicitly.
    #[error("server {0} has no disk, and is not named by --lost")]
    Unnamed(ServerId),
    /// The stored size is not that of the member list.
    #[error("a scale is not finished")]
    Scaling,
    /// All servers would start with the stored settings.
    #[error("server {0} does not run with the settings of the unfinished update")]
    FailedUpdate(ServerId),
    /// Only a backup can recover the ensemble.
    #[error("no disk is left")]
    NoneLeft,
}

/// Returns the first reason to refuse `goal`, if any.
pub(crate) fn refusal(goal: &ChangeGoal, seen: &Observed) -> Option<Refusal> {
    let Some(ensemble) = seen.ensemble().filter(|it| !it.is_ephemeral()) else {
        return Some(Refusal::NoDisks);
    };
    let lost = &goal.servers;
    let going = seen
        .losing_disks()
        .difference(lost)
        .next()
        .copied()
        .map(Refusal::LosingDisk);
    let any =
        |is: &dyn Fn(&Member) -> bool| seen.members.values().find(|it| is(it)).map(|it| it.id);
    let silent = unreachable_refusal(seen);
    // Without a quorum, a server that runs may only lack its peers, and a lost disk blocks going back.
    let has_failed = |it: &Member| {
        seen.leader().is_some() || it.is_stuck(seen) && seen.losing_disks().is_empty()
    };
    let failed =
        broken_by_update(seen).filter(|it| has_failed(it) && seen.max_buffer_fix().is_none());
    let failed = failed.map(|it| Refusal::FailedUpdate(it.id));
    if goal.verb == Operation::Restore {
        let is_scaling = seen.leader().is_some() && seen.is_scaling();
        return silent.or(failed).or(is_scaling.then_some(Refusal::Scaling));
    }
    let may_run = lost - &seen.mismatched_disks();
    let runs =
        |it: &Member| may_run.contains(&it.id) && it.pod.as_ref().is_some_and(|pod| pod.running);
    let desired: BTreeSet<ServerId> = ensemble.roles().into_keys().collect();
    (any(&|it| it.answer().is_some()).map(Refusal::Serves))
        .or_else(|| {
            (lost - &(&desired | &seen.disks))
                .pop_first()
                .map(Refusal::Unknown)
        })
        .or_else(|| any(&runs).map(Refusal::Runs))
        .or(silent)
        .or(going)
        .or(failed)
        .or_else(|| seen.disks.is_subset(lost).then_some(Refusal::NoneLeft))
        .or_else(|| {
            (&desired - &(lost | &seen.disks))
                .pop_first()
                .map(Refusal::Unnamed)
        })
}

/// Refuses if stopping a server destroys its volume. This applies to a restore that cannot take its
/// safety backup.
pub(crate) fn unsaved_disk_refusal(seen: &Observed) -> Option<Refusal> {
    let doomed = seen.members.values().find(|it| {
        it.claim.as_ref().is_some_and(|claim| claim.deleting) && !seen.retains_volume(it.id)
    });
    doomed.map(|it| Refusal::LosingDisk(it.id))
}

/// Refuses if a server cannot be probed: it may be serving and would not be backed up. This is the
/// only refusal that applies after the point of no return.
pub(crate) fn unreachable_refusal(seen: &Observed) -> Option<Refusal> {
    let silent = seen.members.values().find(|it| it.probe.is_inconclusive());
    silent.map(|it| Refusal::Unreachable(it.id))
}

#[cfg(test)]
mod tests;
