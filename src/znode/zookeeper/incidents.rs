//! Groups the logged deletions, overwrites and ACL changes into incidents, which a user may want to undo.
//! It holds the time limits by which `znode history` tells one incident from the next.
//!
//! Changes that follow each other closely form one incident, whichever sessions made them. The recurring
//! work of a session, such as a heartbeat or the consumption of a queue, stays apart.
//! It is offered only if there is no other incident, and is left out if it lasts over a minute.
//!
//! A session that repeats another's change of a znode begins a new incident. If that touches at
//! most half of the znodes within `REACTION_TIME`, it is a reaction, and the first is still
//! offered.

use std::collections::BTreeSet;
use std::collections::HashMap;
use std::collections::HashSet;
use std::fmt;
use std::hash::BuildHasher as _;
use std::hash::RandomState;
use std::iter::successors;

use crate::ensemble::formatting::count;
use crate::ensemble::moment::LogPosition;
use crate::ensemble::znode_path::is_below;
use crate::znode::zookeeper::change_history::ChangeKind;
use crate::znode::zookeeper::change_history::Changes;
use crate::znode::zookeeper::change_history::LONG_PAUSE;
use crate::znode::zookeeper::change_history::LoggedChange;
use crate::znode::zookeeper::change_history::SHORT_PAUSE;
use crate::zookeeper::snapshot::znode::parent;

/// The longest pause between changes of siblings, in milliseconds. A script may start a client for each.
pub(crate) const SCRIPT_PAUSE: i64 = 10_000;

/// How long after an incident a few writes to its znodes are taken for a reaction to it, in milliseconds.
const REACTION_TIME: i64 = 600_000;

/// The most znodes of one incident that later changes are compared with.
const MAX_TRACKED: usize = 100_000;

#[derive(Clone, Debug)]
pub(crate) struct Incident<'a> {
    pub(crate) start: LogPosition,
    pub(crate) end: LogPosition,
    /// The common ancestor of its znodes, which is empty for the root.
    pub(crate) prefix: &'a str,
    sessions: BTreeSet<i64>,
    /// The numbers of deletions, overwrites and ACL changes.
    counts: [u64; 3],
    /// Whether it is recurring work, or a reaction to the preceding incident.
    is_minor: bool,
    /// Whether it changes only znodes of the preceding incident, as an undo of that one does.
    may_be_repair: bool,
    /// The first transactions and paths of the recurring work that its own sessions did beside it.
    own_work: Vec<(i64, &'a str)>,
}

/// An incident, and the latest change of each of its znodes.
struct Tracked<'a> {
    incident: Incident<'a>,
    last: LoggedChange<'a>,
    znodes: HashMap<&'a str, (i64, ChangeKind)>,
}

/// Returns the incidents that end at or after the transaction `since`, the likeliest mistake first: the
/// newest that is not minor. The others follow, the newest first.
pub(crate) fn find(changes: &Changes, since: i64) -> Vec<Incident<'_>> {
    let is_recurring = recurring_work(changes);
    let mut work: HashMap<i64, Incident<'_>> = HashMap::new();
    let (mut all, mut current, mut previous) =
        (Vec::new(), None::<Tracked<'_>>, None::<Tracked<'_>>);
    for change in relevant(changes) {
        if change.kind == ChangeKind::Created {
            if let Some(it) = current.as_mut().filter(|it| it.recreates(&change)) {
                it.incident.end = it.incident.end.max(change.end);
            }
            continue;
        }
        if is_recurring(&change) {
            let open = current.as_mut().map(|it| &mut it.incident);
            if let Some(it) =
                open.filter(|it| it.sessions.contains(&change.session) && it.own_work.len() < 100)
            {
                it.own_work.push((change.start.zxid, change.prefix));
            }
            work.entry(change.session)
                .or_insert_with(|| Incident::new(&change))
                .add(&change);
            continue;
        }
        if let Some(ended) = current.take_if(|it| !it.continues_with(&change)) {
            all.push(ended.incident.clone());
            if !ended.incident.is_minor {
                previous = Some(ended);
            }
        }
        let tracked = current.get_or_insert_with(|| Tracked {
            incident: Incident::new(&change),
            last: change,
            znodes: HashMap::new(),
        });
        tracked.add(change);
        let incident = &mut tracked.incident;
        let repeated = previous
            .as_ref()
            .filter(|it| it.earlier_change(change.prefix).is_some());
        incident.may_be_repair &= repeated.is_some();
        incident.is_minor &= repeated.is_some_and(|it| {
            2 * incident.size() <= it.incident.size()
                && incident.start.time.saturating_sub(it.incident.end.time) <= REACTION_TIME
        });
    }
    all.extend(current.map(|it| it.incident));
    all.extend(
        work.into_values()
            .filter(|it| it.end.time.saturating_sub(it.start.time) <= LONG_PAUSE),
    );
    all.retain(|it| since <= it.end.zxid);
    all.sort_by_key(|it| std::cmp::Reverse(it.start));
    if let Some(likeliest) = all.iter().position(|it| !it.is_minor) {
        all[..=likeliest].rotate_right(1);
    }
    all
}

/// Counts as creations the writes with which a session completes a znode that it has just created, and
/// repeats within one transaction.
fn relevant(changes: &Changes) -> impl Iterator<Item = LoggedChange<'_>> {
    let mut latest: HashMap<i64, LoggedChange<'_>> = HashMap::new();
    let lasting = changes
        .iter()
        .filter(|it| it.is_restorable() && it.kind != ChangeKind::Expired);
    lasting.map(move |mut change| {
        let completes = latest.get(&change.session).is_some_and(|it| {
            let is_new = it.kind == ChangeKind::Created
                && change.start.time.saturating_sub(it.start.time) <= SHORT_PAUSE;
            let repeats = (it.kind, it.start) == (change.kind, change.start);
            it.prefix == change.prefix && change.kind != ChangeKind::Deleted && (is_new || repeats)
        });
        if completes {
            change.kind = ChangeKind::Created;
        } else {
            latest.insert(change.session, change);
        }
        change
    })
}

/// Returns a test for the writes of a session that sets one znode three times in a row or ten
/// times in all, and for its deletions from a queue.
fn recurring_work(changes: &Changes) -> impl Fn(&LoggedChange<'_>) -> bool {
    let hasher = RandomState::new();
    let key = move |it: &LoggedChange<'_>| match it.kind {
        ChangeKind::Deleted => hasher.hash_one((it.session, it.kind, parent(it.prefix))),
        _ => hasher.hash_one((it.session, it.kind, it.prefix)),
    };
    // Each time that a key is listed is a sign of recurring work.
    let mut signs: Vec<(u64, i64)> = Vec::new();
    let mut first_deletions: HashMap<u64, LogPosition> = HashMap::new();
    let (mut queues, mut additions) = (HashSet::new(), HashMap::new());
    for change in relevant(changes).filter(|it| it.znodes == 1) {
        match change.kind {
            ChangeKind::Created if queues.contains(&parent(change.prefix)) => {
                additions.insert(change.prefix, change.start);
            }
            ChangeKind::DataChanged => signs.push((key(&change), change.start.time)),
            ChangeKind::Deleted => {
                queues.insert(parent(change.prefix));
                let first = *first_deletions.entry(key(&change)).or_insert(change.start);
                // A consumer deletes znodes that did not exist when it began, or works off a long backlog.
                let is_new = additions.remove(change.prefix).is_some_and(|it| first < it);
                let digits = change.prefix.bytes().rev().take_while(u8::is_ascii_digit);
                if is_new
                    || 10 <= digits.count()
                        && LONG_PAUSE < change.start.time.saturating_sub(first.time)
                {
                    signs.push((key(&change), 0));
                }
            }
            _ => {}
        }
    }
    signs.sort_unstable();
    let is_close = |three: &[(u64, i64)]| {
        three
            .windows(2)
            .all(|it| it[1].1.saturating_sub(it[0].1) <= LONG_PAUSE)
    };
    let series = signs.chunk_by(|one, other| one.0 == other.0);
    let series = series.filter(|it| 10 <= it.len() || it.windows(3).any(is_close));
    let recurring: HashSet<u64> = series.map(|it| it[0].0).collect();
    move |change| change.znodes == 1 && recurring.contains(&key(change))
}

impl<'a> Tracked<'a> {
    fn add(&mut self, change: LoggedChange<'a>) {
        self.incident.add(&change);
        self.last = change;
        if self.znodes.len() < MAX_TRACKED {
            self.znodes
                .insert(change.prefix, (change.session, change.kind));
        }
    }

    /// Returns the session and the kind of the change of this znode, or of the deletion of an ancestor.
    fn earlier_change(&self, path: &str) -> Option<(i64, ChangeKind)> {
        successors(Some(path), |it| parent(it)).find_map(|it| {
            let change = self.znodes.get(it).copied();
            change.filter(|(_, kind)| it == path || *kind == ChangeKind::Deleted)
        })
    }

    fn recreates(&self, creation: &LoggedChange<'_>) -> bool {
        self.incident.sessions.contains(&creation.session)
            && creation.start.time.saturating_sub(self.incident.end.time) <= SHORT_PAUSE
            && self.earlier_change(creation.prefix).is_some()
    }

    fn continues_with(&self, next: &LoggedChange<'_>) -> bool {
        let (last, end) = (&self.last, self.incident.end);
        let is_after_election = next.start.zxid >> 32 != end.zxid >> 32;
        let earlier = self.earlier_change(next.prefix);
        let earlier = earlier.filter(|(session, _)| *session != next.session);
        // A script that starts a client for each sibling does not return to one of them.
        let is_next_sibling = earlier.is_none()
            && (last.kind, parent(last.prefix)) == (next.kind, parent(next.prefix));
        let pause = if is_after_election && self.incident.sessions.contains(&next.session) {
            LONG_PAUSE
        } else if is_next_sibling {
            SCRIPT_PAUSE
        } else {
            SHORT_PAUSE
        };
        // Another session that changes a znode again corrects the incident, or begins its own.
        let is_again = next.start.zxid > end.zxid
            && earlier.is_some_and(|(_, kind)| [next.kind, ChangeKind::Deleted].contains(&kind));
        next.start.time.saturating_sub(end.time) <= pause && !is_again
    }
}

impl<'a> Incident<'a> {
    fn new(first: &LoggedChange<'a>) -> Self {
        Self {
            start: first.start,
            end: first.end,
            prefix: first.prefix,
            sessions: BTreeSet::new(),
            counts: [0; 3],
            is_minor: true,
            may_be_repair: true,
            own_work: Vec::new(),
        }
    }

    fn add(&mut self, change: &LoggedChange<'a>) {
        while !is_below(change.prefix, self.prefix)
            && let Some(parent) = parent(self.prefix)
        {
            self.prefix = parent;
        }
        self.end = self.end.max(change.end);
        self.sessions.insert(change.session);
        self.counts[match change.kind {
            ChangeKind::Deleted => 0,
            ChangeKind::DataChanged => 1,
            _ => 2,
        }] += change.znodes;
    }

    fn size(&self) -> u64 {
        self.counts.iter().sum()
    }

    pub(crate) fn sessions(&self) -> impl Iterator<Item = i64> {
        self.sessions.iter().copied()
    }

    /// Returns a znode whose recurring change its undo would revert too.
    pub(crate) fn own_work(&self) -> Option<&'a str> {
        let mut inside = self.own_work.iter().filter(|it| it.0 <= self.end.zxid);
        inside.find(|it| is_below(it.1, self.prefix)).map(|it| it.1)
    }

    /// Whether only its owner can tell it from the repair of the preceding incident.
    pub(crate) fn may_be_repair(&self) -> bool {
        self.may_be_repair && !self.is_minor
    }

    /// Returns the other sessions that deleted or changed a znode of its subtree meanwhile.
    pub(crate) fn bystanders(&self, changes: &Changes) -> BTreeSet<i64> {
        let others = changes
            .iter()
            .take_while(|it| it.start.zxid <= self.end.zxid)
            .filter(|it| {
                self.start.zxid <= it.end.zxid
                    && !matches!(it.kind, ChangeKind::Created | ChangeKind::Expired)
                    && it.is_restorable()
                    && !self.sessions.contains(&it.session)
                    && (is_below(it.prefix, self.prefix)
                        || 1 < it.znodes && is_below(self.prefix, it.prefix))
            });
        others.map(|it| it.session).collect()
    }
}

impl fmt::Display for Incident<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nouns = ["deletion", "overwrite", "ACL change"]
            .into_iter()
            .zip(self.counts);
        let parts = nouns
            .filter(|it| 0 < it.1)
            .map(|(noun, number)| count(number, noun))
            .collect::<Vec<_>>();
        f.write_str(&parts.join(" and "))?;
        if 1 < self.sessions.len() {
            write!(f, " by {} sessions", self.sessions.len())?;
        }
        let (start, end) = (self.start.formatted_time(), self.end.formatted_time());
        if LONG_PAUSE < self.end.time.saturating_sub(self.start.time) {
            write!(f, " from {start} to {end}")
        } else {
            write!(f, " at {start}")
        }
    }
}
