//! Guesses which logged change a user wants to undo, and finds what a restore of the tree before it
//! would miss or revive.

use std::collections::HashMap;

use crate::ensemble::znode_path::is_below;
use crate::zookeeper::snapshot::change_history::ChangeKind;
use crate::zookeeper::snapshot::change_history::Changes;
use crate::zookeeper::snapshot::change_history::LoggedChange;
use crate::zookeeper::snapshot::znode::parent;

/// The longest pause between the deletions of one command, in milliseconds.
const MAX_PAUSE: i64 = 2_000;

/// How long before a deletion its earlier attempts are looked for, in milliseconds.
pub(crate) const EARLIER_ATTEMPTS: i64 = 600_000;

/// A deletion that is this many times smaller than the largest counts as routine.
const ROUTINE_RATIO: u64 = 10;

pub(crate) struct LikelyMistake<'a> {
    pub(crate) change: LoggedChange<'a>,
    /// The znodes that were created or set during the deletion.
    pub(crate) concurrent_writes: Vec<LoggedChange<'a>>,
    /// The deletions in or beside the subtree that shortly preceded its own, by any session.
    pub(crate) earlier_deletions: Option<LoggedChange<'a>>,
    /// The number of later deletions in the subtree, which the restore can undo too.
    pub(crate) later_deletions: usize,
    /// The number of znodes that were created there later, which the restore does not overwrite.
    pub(crate) later_creations: usize,
}

impl<'a> LikelyMistake<'a> {
    /// Chooses the latest deletion that is not routine or, without any, the latest change of data. It must
    /// end at or after the transaction `since`.
    pub(crate) fn find(changes: &'a Changes, since: i64) -> Option<Self> {
        let restorable = || changes.iter().filter(LoggedChange::is_restorable);
        let deletions = successive_deletions(restorable());
        let recent = || deletions.iter().copied().filter(|it| since <= it.end.zxid);
        let largest = recent().map(|it| it.znodes).max().unwrap_or(0);
        let change = recent()
            .rfind(|it| largest < it.znodes * ROUTINE_RATIO)
            .or_else(|| {
                restorable().rfind(|it| it.kind == ChangeKind::DataChanged && since <= it.end.zxid)
            })?;
        let inside = || restorable().filter(|it| is_below(it.prefix, change.prefix));
        let parent = parent(change.prefix).filter(|it| !it.is_empty());
        let earlier = deletions.iter().filter(|it| {
            it.start < change.start
                && change.start.time.saturating_sub(it.end.time) <= EARLIER_ATTEMPTS
                && is_below(it.prefix, parent.unwrap_or(change.prefix))
        });
        let concurrent = inside().filter(|it| {
            matches!(it.kind, ChangeKind::Created | ChangeKind::DataChanged)
                && change.start < it.start
                && it.start < change.end
        });
        let later = |kind: ChangeKind| {
            inside()
                .filter(|it| change.end < it.start && it.kind == kind)
                .count()
        };
        Some(Self {
            change,
            concurrent_writes: concurrent.collect(),
            earlier_deletions: earlier.copied().reduce(joined),
            later_deletions: later(ChangeKind::Deleted),
            later_creations: later(ChangeKind::Created),
        })
    }
}

/// Joins the deletions that one session made in a row, such as those of all children of a znode.
fn successive_deletions<'a>(
    changes: impl Iterator<Item = LoggedChange<'a>> + Clone,
) -> Vec<LoggedChange<'a>> {
    let mut deletions: Vec<LoggedChange<'a>> = Vec::new();
    let mut by_session: HashMap<i64, usize> = HashMap::new();
    // The last creation of each znode that is deleted at some time.
    let deleted = changes.clone().filter(|it| it.kind == ChangeKind::Deleted);
    let mut created: HashMap<&str, Option<i64>> = deleted.map(|it| (it.prefix, None)).collect();
    for change in changes {
        let previous = by_session.remove(&change.session);
        if change.kind == ChangeKind::Created
            && let Some(zxid) = created.get_mut(change.prefix)
        {
            *zxid = Some(change.start.zxid);
        }
        if change.kind != ChangeKind::Deleted {
            continue;
        }
        // The consumer of a queue deletes znodes that did not exist when it began.
        let creation = created.get_mut(change.prefix).and_then(Option::take);
        let previous = previous.filter(|index| {
            let LoggedChange { start, end, .. } = deletions[*index];
            creation < Some(start.zxid) && change.start.time.saturating_sub(end.time) <= MAX_PAUSE
        });
        by_session.insert(change.session, previous.unwrap_or(deletions.len()));
        match previous {
            Some(index) => deletions[index] = joined(deletions[index], change),
            None => deletions.push(change),
        }
    }
    deletions
}

/// Returns one deletion for both, whose path is their common ancestor.
fn joined<'a>(mut both: LoggedChange<'a>, next: LoggedChange<'a>) -> LoggedChange<'a> {
    while !is_below(next.prefix, both.prefix)
        && let Some(parent) = parent(both.prefix)
    {
        both.prefix = parent;
    }
    both.end = both.end.max(next.end);
    both.znodes += next.znodes;
    both
}
