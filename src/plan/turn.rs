//! Resolves conflicts between concurrent changes.
//!
//! Only one change holds the change lease at a time, and this module decides which may preempt
//! which. The planners then decide what is safe, from observations made after the lease is
//! acquired.

use crate::ensemble::Observed;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::standing::Stand;
use crate::ensemble::observed::standing::stand;

/// Whether a change may acquire the change lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Turn {
    /// Nothing is announced, or the announced change is finished.
    Free,
    /// The same change is already announced, and this command resumes it.
    GoesOn,
    /// Another change is announced, and this one preempts it.
    Overtakes,
    /// Another change is announced, and blocks this one for the given reason.
    Refused(&'static str),
}

/// Resolves `aim` against the announcement in an observation.
pub fn turn(aim: &Aim, seen: &Observed) -> Turn {
    beside(aim, seen.change.as_ref(), |change| stand(change, seen))
}

/// Resolves `aim` against an announcement, without requiring an observation of the servers.
pub fn beside(aim: &Aim, announced: Option<&Change>, stand: impl Fn(&Change) -> Stand) -> Turn {
    let Some(change) = announced else {
        return Turn::Free;
    };
    if change.aim.is_same(aim) {
        return Turn::GoesOn;
    }
    if aim.verb == Verb::Quorum && change.aim.verb.seeds() && change.seeded.is_some() {
        return Turn::Refused("its disks no longer have the data of one ensemble");
    }
    match stand(change) {
        Stand::Over => Turn::Free,
        stand => cell(aim, &change.aim, stand),
    }
}

/// The conflict rule for each pair of verbs.
///
/// A preempted command notices before its next step and stops. Its in-flight requests fail, because
/// the objects' versions have changed.
#[expect(clippy::match_same_arms, reason = "each cell has a reason of its own")]
fn cell(mine: &Aim, theirs: &Aim, stand: Stand) -> Turn {
    use Turn::Overtakes;
    use Turn::Refused;
    let driven = stand == Stand::Driven;
    match (mine.verb, theirs.verb) {
        // A delete may be escalated to delete the data, but not the reverse while it is running.
        (Verb::Delete, Verb::Delete) if mine.delete_data => Overtakes,
        (Verb::Delete, Verb::Delete) if driven => {
            Refused("its data is being deleted, and cannot be kept any more")
        }
        // The disks may belong to two ensembles, so the next change must replace or delete all
        // data.
        (verb, Verb::Restore | Verb::Quorum)
            if !(verb.seeds() || verb == Verb::Delete && mine.delete_data) =>
        {
            Refused("its data is being replaced")
        }
        // A delete need not wait for another change. Retained disks are written to first.
        (Verb::Delete, _) => Overtakes,
        (Verb::Create, Verb::Delete) if driven => {
            Refused("it cannot be created while it is being deleted")
        }
        // `create` reuses the remaining objects.
        (Verb::Create, Verb::Delete) => Overtakes,
        (_, Verb::Delete) => Refused("a delete was begun, and must be finished or reverted first"),

        // The later goal wins. The member list has one version at a time, and any goal is reachable
        // from any state.
        (Verb::Scale, Verb::Scale) => Overtakes,
        // An update can be undone at any time.
        (Verb::Undo, Verb::Update) => Overtakes,

        (Verb::Restore, Verb::Restore) if driven => {
            Refused("that restore uses a different backup; one change at a time")
        }
        _ if driven => Refused("one change at a time"),

        // A newer release may have left state that this one does not understand.
        (_, Verb::Other) => Refused("this release does not know what it left behind"),
        // A syncing server is down, so no other may be taken down while waiting is an option.
        (_, Verb::Replace) if stand == Stand::Settling && !mine.verb.seeds() => {
            Refused("a server with an empty disk must get in sync first")
        }
        // The change is abandoned and its effects are observable, so the planners decide.
        _ => Overtakes,
    }
}

#[cfg(test)]
mod tests;
