//! Decides from the existing objects whether `create` may proceed, and whether it starts fresh,
//! resumes, or reuses retained disks.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::diff::Difference;
use crate::ensemble::diff::Naming;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::Intent;
use crate::ensemble::preexisting_objects::ConflictingObject;
use crate::ensemble::preexisting_objects::Existing;
use crate::ensemble::preexisting_objects::RetainedDisk;
use crate::ensemble::settings::pods::DEFAULT_SHUTDOWN_DELAY;

/// The plan for creating an ensemble over the existing objects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Begin {
    /// The action for the identity Secret.
    pub(crate) identity: Identity,
    /// Whether to seal before any server starts. The disks have had a quorum, so no server may
    /// bootstrap another.
    pub(crate) seal_first: bool,
    /// Servers whose disks are reused from a deleted ensemble.
    pub(crate) taken_back: BTreeSet<ServerId>,
    /// Former voters whose disks are gone. They join the others.
    pub(crate) lost: BTreeSet<ServerId>,
}

/// The action for the identity Secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Identity {
    /// Keep the existing Secret.
    Keep,
    /// Generate a new identity.
    New,
    /// Recreate the Secret, with the UUID that the disks carry.
    Restore(String),
}

/// A reason why `create` cannot proceed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    /// Unrelated objects already use the ensemble's object names.
    #[error("{} already {} not part of this ensemble", .0.join(", "), if .0.len() == 1 { "exists, but is" } else { "exist, but are" })]
    Strangers(Vec<String>),
    /// A manually created ensemble has the same name.
    #[error("an ensemble of this name was made by hand, not by kubectl zk: {} already {}", .0.join(", "), if .0.len() == 1 { "exists" } else { "exist" })]
    ByHand(Vec<String>),
    /// Unrelated Services would select the ensemble's pods and misroute traffic.
    #[error("{} would also select this ensemble's pods: clients or servers would reach the wrong ensemble", .0.join(", "))]
    Rivals(Vec<String>),
    /// `restore` has not finished writing a disk.
    #[error(
        "its data is not restored yet: the disk is still being filled, or restore was interrupted"
    )]
    Restoring,
    /// The intent cannot be read.
    #[error("the ensemble's ConfigMap cannot be read: {0}")]
    Unreadable(String),
    /// The ensemble exists with different settings.
    #[error("the ensemble already exists with different settings")]
    Different(Vec<Difference>),
    /// The retained disks belong to an ensemble of another size, judging by the highest voter id.
    #[error("the kept disks belong to an ensemble of {}, not of {desired}", servers(.voters.iter().copied()))]
    OtherSize {
        /// The voters recorded for the retained disks.
        voters: BTreeSet<ServerId>,
        /// The desired size.
        desired: u8,
    },
    /// Fewer than a majority of the voters' disks remain.
    #[error("of the disks of {}, {} left: fewer than a majority, so the last writes are unknown", servers(.voters.iter().copied()), remaining(.left))]
    DisksGone {
        /// The voters whose disks remain.
        left: BTreeSet<ServerId>,
        /// All former voters.
        voters: BTreeSet<ServerId>,
    },
    /// Only some disks remain of an ensemble that never completed bootstrap.
    #[error("of the disks of an unfinished ensemble of {}, {} left, and a server with an empty disk must not vote with the others", servers(.voters.iter().copied()), remaining(.left))]
    Unfinished {
        /// The voters whose disks remain.
        left: BTreeSet<ServerId>,
        /// The servers that should have disks.
        voters: BTreeSet<ServerId>,
    },
    /// The disks belong to different ensembles.
    #[error("the kept disks belong to different ensembles: {}", .0.iter().cloned().collect::<Vec<_>>().join(", "))]
    Mixed(BTreeSet<String>),
    /// The identity Secret is missing, and the disks do not record the UUID.
    #[error(
        "disks of an earlier ensemble exist, but its identity (a Secret) is gone, and the disks do not carry it"
    )]
    IdentityGone,
    /// An ephemeral ensemble would not use the retained disks.
    #[error("the disks of {} were kept, but an ephemeral ensemble would not use them", servers(.0.iter().copied()))]
    Ephemeral(BTreeSet<ServerId>),
}

impl Refusal {
    /// Returns whether `--discard-data` resolves this refusal.
    pub(crate) fn is_about_data(&self) -> bool {
        match self {
            Self::OtherSize { .. }
            | Self::DisksGone { .. }
            | Self::Unfinished { .. }
            | Self::Mixed(_)
            | Self::IdentityGone
            | Self::Ephemeral(_) => true,
            Self::Strangers(_)
            | Self::ByHand(_)
            | Self::Rivals(_)
            | Self::Restoring
            | Self::Unreadable(_)
            | Self::Different(_) => false,
        }
    }
}

fn remaining(ids: &BTreeSet<ServerId>) -> String {
    let named = servers(ids.iter().copied());
    match ids.len() {
        0 => "none is".to_owned(),
        1 => format!("only that of {named} is"),
        _ => format!("only those of {named} are"),
    }
}

/// Returns the effective desired state. If the command gives only a name, that is the stored one.
pub(crate) fn effective_ensemble(
    desired: &Ensemble,
    name_only: bool,
    existing: &Intent,
) -> Ensemble {
    match existing {
        Intent::Known(current) if name_only => (**current).clone(),
        // The user cannot choose the bootstrap members.
        Intent::Known(current) => Ensemble {
            founders: current.founders,
            adoption: current.adoption.clone(),
            shutdown_delay_seconds: match desired.shutdown_delay_seconds {
                // The original command must still match an ensemble created by an earlier release.
                Some(DEFAULT_SHUTDOWN_DELAY) if current.shutdown_delay_seconds.is_none() => None,
                delay => delay,
            },
            ..desired.clone()
        },
        _ => desired.clone(),
    }
}

/// Returns a refusal if unrelated objects use the ensemble's names or would select its pods.
pub(crate) fn object_conflict(desired: &Ensemble, found: &Existing) -> Option<Refusal> {
    let strangers = || {
        found
            .strangers
            .iter()
            .map(ConflictingObject::to_string)
            .collect()
    };
    let is_peer = |stranger: &ConflictingObject| stranger.is_peer_service(&desired.name);
    let by_hand = found.intent == Intent::Absent && found.strangers.iter().any(is_peer);
    match found {
        _ if by_hand => Some(Refusal::ByHand(strangers())),
        _ if !found.strangers.is_empty() => Some(Refusal::Strangers(strangers())),
        _ if !found.rivals.is_empty() => Some(Refusal::Rivals(found.rivals.clone())),
        _ => None,
    }
}

/// Decides how to create `desired` given the existing objects.
///
/// # Errors
/// Returns a refusal if the existing objects or disks conflict with `desired`.
pub(crate) fn begin(desired: &Ensemble, found: &Existing) -> Result<Begin, Refusal> {
    if let Some(refusal) = object_conflict(desired, found) {
        return Err(refusal);
    }
    if found.claims.values().any(|disk| disk.restoring) {
        return Err(Refusal::Restoring);
    }
    let goes_on = match &found.intent {
        Intent::Unreadable(why) => return Err(Refusal::Unreadable(why.clone())),
        Intent::Known(current) if **current != *desired => {
            return Err(Refusal::Different(current.changes(desired, Naming::Stored)));
        }
        Intent::Known(_) => true,
        Intent::Absent => false,
    };
    let founded = found.is_bootstrapped();
    let identity = identity(found, goes_on && !founded)?;
    let voters = voters(desired, found);
    if goes_on {
        // Only some disks may be marked yet. The rest are marked at the next quorum.
        let existing = found.claims.keys().copied().collect();
        check_majority(desired, &existing, founded, &voters)?;
    } else {
        check_disks(desired, found, founded, &voters)?;
    }
    let kept = remaining_disks(found);
    let over_disks = !goes_on && !kept.is_empty();
    Ok(Begin {
        identity,
        seal_first: founded && !found.sealed,
        lost: if over_disks && founded {
            voters.difference(&kept).copied().collect()
        } else {
            BTreeSet::new()
        },
        taken_back: if over_disks {
            let wished = desired.roles();
            kept.into_iter()
                .filter(|id| wished.contains_key(id))
                .collect()
        } else {
            BTreeSet::new()
        },
    })
}

/// Like [`begin`], if the ensemble was not deleted. If its intent is lost and too few disks are marked,
/// it continues as it would with its intent. A marked or replaced disk then shows that it may have had
/// data, so that it must not bootstrap again.
pub(crate) fn resume(
    desired: &Ensemble,
    found: &Existing,
    has_replaced_disk: bool,
) -> Result<Begin, Refusal> {
    let plan = begin(desired, found);
    if found.intent != Intent::Absent {
        return plan;
    }
    let is_marked = found.claims.values().any(|it| it.founded.is_some());
    let sealed = found.sealed || is_marked || has_replaced_disk;
    let continues = match &plan {
        // An interrupted `create` has not created the last disks yet. They must be a minority.
        Err(Refusal::Unfinished { left, voters }) => {
            sealed
                || quorum(voters.len()) <= left.len()
                    && left
                        .iter()
                        .zip(1..)
                        .all(|(id, position)| id.get() == position)
        }
        // Servers may have filled their new disks before any command could mark them.
        Err(Refusal::DisksGone { voters, .. }) => voters.iter().copied().eq(desired.replicas.ids()),
        Ok(_) | Err(Refusal::OtherSize { .. }) => sealed && !is_marked,
        Err(_) => false,
    };
    if !continues {
        return plan;
    }
    let intent = Intent::Known(Box::new(desired.clone()));
    let plan = begin(
        desired,
        &Existing {
            intent,
            sealed,
            ..found.clone()
        },
    )?;
    Ok(Begin {
        seal_first: sealed && !found.sealed,
        ..plan
    })
}

/// The voters: from a marked disk, else from the identity, else as desired.
fn voters(desired: &Ensemble, found: &Existing) -> BTreeSet<ServerId> {
    let marked = found
        .claims
        .values()
        .find(|disk| disk.founded.is_some() && !disk.voters.is_empty());
    let founders = found.identity.as_ref().map(|identity| &identity.founders);
    let known = marked
        .map(|disk| &disk.voters)
        .or(founders.filter(|ids| !ids.is_empty()));
    known
        .cloned()
        .unwrap_or_else(|| desired.replicas.ids().collect())
}

/// Decides the action for the identity Secret.
///
/// Servers wait for the identity before they write to their disks, so an ensemble created only by
/// `kubectl apply` has empty disks. A server with data would reject a new identity anyway.
fn identity(found: &Existing, half_made: bool) -> Result<Identity, Refusal> {
    let marks = found
        .claims
        .values()
        .filter_map(|disk| disk.founded.clone());
    let known = found
        .identity
        .as_ref()
        .map(|identity| identity.uuid.clone());
    let uuids: BTreeSet<String> = marks.chain(known).collect();
    if 1 < uuids.len() {
        return Err(Refusal::Mixed(uuids));
    }
    match (&found.identity, uuids.into_iter().next()) {
        (Some(_), _) => Ok(Identity::Keep),
        (None, Some(uuid)) => Ok(Identity::Restore(uuid)),
        (None, None) if found.claims.is_empty() || half_made => Ok(Identity::New),
        (None, None) => Err(Refusal::IdentityGone),
    }
}

/// Returns the servers that have a disk. If any disk is marked, unmarked ones are ignored, because
/// they were created empty later.
fn remaining_disks(found: &Existing) -> BTreeSet<ServerId> {
    let marked = found.claims.values().any(|disk| disk.founded.is_some());
    let counts = |disk: &RetainedDisk| !marked || disk.founded.is_some();
    let disks = found.claims.iter().filter(|(_, disk)| counts(disk));
    disks.map(|(id, _)| *id).collect()
}

/// Refuses a bootstrapped ensemble that has lost a majority of its disks. Its servers would wait
/// forever for a quorum to join.
fn check_majority(
    desired: &Ensemble,
    disks: &BTreeSet<ServerId>,
    founded: bool,
    voters: &BTreeSet<ServerId>,
) -> Result<(), Refusal> {
    let left: BTreeSet<ServerId> = disks.intersection(voters).copied().collect();
    if founded && !desired.is_ephemeral() && left.len() < quorum(voters.len()) {
        let voters = voters.clone();
        return Err(Refusal::DisksGone { left, voters });
    }
    Ok(())
}

fn check_disks(
    desired: &Ensemble,
    found: &Existing,
    founded: bool,
    voters: &BTreeSet<ServerId>,
) -> Result<(), Refusal> {
    let left: BTreeSet<ServerId> = remaining_disks(found)
        .intersection(voters)
        .copied()
        .collect();
    if left.is_empty() && !founded {
        return Ok(());
    }
    if desired.is_ephemeral() && !left.is_empty() {
        return Err(Refusal::Ephemeral(left));
    }
    let (voters, wished) = (
        voters.clone(),
        desired.replicas.ids().collect::<BTreeSet<_>>(),
    );
    check_majority(desired, &left, founded, &voters)?;
    // A restored ensemble starts with a single disk.
    let grows = voters.iter().copied().eq(desired.bootstrap_ids());
    // The ids may have gaps: an interrupted scale can remove a lower id before a higher one.
    if !grows && (!voters.is_subset(&wished) || voters.last() != wished.last()) {
        return Err(Refusal::OtherSize {
            voters,
            desired: desired.replicas.get(),
        });
    }
    if founded || left.len() == voters.len() {
        return Ok(());
    }
    Err(Refusal::Unfinished { left, voters })
}

#[cfg(test)]
mod tests;
