//! Which of two concurrent changes goes first: only one change at a time is announced, and this is the table of which change
//! may follow or overtake which. Knows no step: the planners decide what is safe from what they see after the announcement.

use crate::ensemble::Observed;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::standing::Stand;
use crate::ensemble::observed::standing::stand;

/// Whether a change may be announced beside what is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Turn {
    /// Nothing is announced, or the announced change is finished.
    Free,
    /// It is announced already: running the same command again continues it.
    GoesOn,
    /// Another one is, and gives way.
    Overtakes,
    /// Another one is, and does not: why.
    Refused(&'static str),
}

/// Decides it.
pub fn turn(aim: &Aim, seen: &Observed) -> Turn {
    beside(aim, seen.change.as_ref(), |change| stand(change, seen))
}

/// The same, without having seen the servers.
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

/// The table: a cell for each pair of verbs, with its reason. A command that is overtaken notices before its next step and
/// stops; its requests that have not arrived yet find different versions of the objects, and fail.
#[expect(clippy::match_same_arms, reason = "each cell has a reason of its own")]
fn cell(mine: &Aim, theirs: &Aim, stand: Stand) -> Turn {
    use Turn::Overtakes;
    use Turn::Refused;
    let driven = stand == Stand::Driven;
    match (mine.verb, theirs.verb) {
        // What is being deleted.
        (Verb::Delete, Verb::Delete) if mine.delete_data => Overtakes,
        (Verb::Delete, Verb::Delete) if driven => {
            Refused("its data is being deleted, and cannot be kept any more")
        }
        // Its disks may belong to two ensembles: only what replaces or deletes all data may follow.
        (verb, Verb::Restore | Verb::Quorum)
            if !(verb.seeds() || verb == Verb::Delete && mine.delete_data) =>
        {
            Refused("its data is being replaced")
        }
        // A delete need not wait until a change is done. Kept disks are written to first.
        (Verb::Delete, _) => Overtakes,
        (Verb::Create, Verb::Delete) if driven => {
            Refused("it cannot be created while it is being deleted")
        }
        // It reuses what is left.
        (Verb::Create, Verb::Delete) => Overtakes,
        (_, Verb::Delete) => Refused("a delete was begun, and must be finished or reverted first"),

        // The later goal wins: the member list has one version at a time, and leads on to any goal from any state.
        (Verb::Scale, Verb::Scale) => Overtakes,
        // The way back is open at any moment.
        (Verb::Undo, Verb::Update) => Overtakes,

        (Verb::Restore, Verb::Restore) if driven => {
            Refused("that restore uses a different backup; one change at a time")
        }
        _ if driven => Refused("one change at a time"),

        // A newer release may leave what this one does not understand.
        (_, Verb::Other) => Refused("this release does not know what it left behind"),
        // A server that is being filled is down: no other one may be taken down if it can be waited for.
        (_, Verb::Replace) if stand == Stand::Settling && !mine.verb.seeds() => {
            Refused("a server with an empty disk must get in sync first")
        }
        // No command drives it, and what it left is visible: the planners decide.
        _ => Overtakes,
    }
}

#[cfg(test)]
mod tests;
