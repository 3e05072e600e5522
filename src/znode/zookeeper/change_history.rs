//! Collects the logged changes in a subtree for `znode history`, and folds recursive deletions,
//! up to a limit on the pauses within them. It keeps neither data nor ACLs.
//!
//! ZooKeeper has no recursive deletion. A client deletes the descendants in any order, and the
//! root last, so folding works backwards from the root.

use std::collections::BTreeSet;
use std::collections::HashMap;
use std::collections::HashSet;
use std::iter::successors;

use crate::ensemble::moment::LogPosition;
use crate::ensemble::znode_path::RESERVED;
use crate::ensemble::znode_path::ZnodePath;
use crate::ensemble::znode_path::is_below;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::transaction::TxnOp;
use crate::zookeeper::snapshot::znode::parent;

/// The longest pause within a recursive deletion, in milliseconds. It allows for an election.
pub(super) const LONG_PAUSE: i64 = 60_000;

/// The longest pause if another session wrote in the subtree meanwhile, because the tree before the
/// earlier deletion lacks that write.
pub(super) const SHORT_PAUSE: i64 = 2_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum ChangeKind {
    Created,
    DataChanged,
    AclChanged,
    Deleted,
    /// ZooKeeper deleted an ephemeral, container or TTL znode.
    Expired,
}

/// One operation, or one recursive deletion.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LoggedChange<'a> {
    /// The first transaction.
    pub(crate) start: LogPosition,
    /// The last transaction.
    pub(crate) end: LogPosition,
    pub(crate) session: i64,
    pub(crate) kind: ChangeKind,
    /// The path, which is empty for the root.
    pub(crate) prefix: &'a str,
    pub(crate) znodes: u64,
    /// Whether the logs show that the znode is ephemeral or lasts for only a part of one
    /// transaction, so that no restore brings it back.
    is_transient: bool,
}

/// The changes in the order in which they began. There can be millions, so each takes 40 bytes and its path.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    records: Vec<Record>,
    /// The paths of all records, one after another.
    paths: String,
    /// The end and the size of each deletion of several znodes, by the offset of its path.
    recursive: HashMap<usize, (LogPosition, u64)>,
    /// The sessions that began in the logs that were read.
    new_sessions: HashSet<i64>,
}

#[derive(Clone, Copy, Debug)]
struct Record {
    start: LogPosition,
    session: i64,
    path_offset: usize,
    path_length: u32,
    kind: ChangeKind,
    is_transient: bool,
}

pub(crate) struct ChangeCollector<'a> {
    root: &'a ZnodePath,
    changes: Changes,
    /// The owners of the ephemeral znodes in the subtree.
    owners: HashMap<String, i64>,
    /// The same by session. Before ZooKeeper 3.6, the end of a session does not list its znodes.
    ephemerals: HashMap<i64, BTreeSet<String>>,
}

impl<'a> ChangeCollector<'a> {
    pub(crate) fn new(root: &'a ZnodePath) -> Self {
        Self {
            root,
            changes: Changes::default(),
            owners: HashMap::new(),
            ephemerals: HashMap::new(),
        }
    }

    pub(crate) fn add(&mut self, by: &Transaction) {
        for operation in &by.changes {
            match operation {
                TxnOp::Create { path, owner, .. } => {
                    if *owner != 0 && *owner == by.session && is_below(path, self.root.prefix()) {
                        self.owners.insert(path.clone(), *owner);
                        self.ephemerals
                            .entry(*owner)
                            .or_default()
                            .insert(path.clone());
                    }
                    self.record(by, ChangeKind::Created, path);
                }
                TxnOp::Data { path, .. } => self.record(by, ChangeKind::DataChanged, path),
                TxnOp::Acl { path, .. } => self.record(by, ChangeKind::AclChanged, path),
                TxnOp::Delete(path) if by.session == 0 => {
                    self.record(by, ChangeKind::Expired, path);
                }
                TxnOp::Delete(path) => self.record(by, ChangeKind::Deleted, path),
                TxnOp::End(listed) => {
                    let mut paths = self.ephemerals.remove(&by.session).unwrap_or_default();
                    paths.extend(listed.iter().flatten().cloned());
                    for path in paths {
                        self.record(by, ChangeKind::Expired, &path);
                    }
                }
                TxnOp::Begin(_) => drop(self.changes.new_sessions.insert(by.session)),
            }
        }
    }

    fn record(&mut self, by: &Transaction, kind: ChangeKind, path: &str) {
        if !is_below(path, self.root.prefix()) {
            return;
        }
        let mut is_transient = self.owners.contains_key(path);
        // This is how a restore advances a sequence counter.
        let Changes { records, paths, .. } = &mut self.changes;
        let prefix = path.trim_end_matches('/');
        if let Some(last) = records.last_mut()
            && (last.kind, kind) == (ChangeKind::Created, ChangeKind::Deleted)
            && (last.start.zxid, last.prefix(paths)) == (by.zxid, prefix)
        {
            (last.is_transient, is_transient) = (true, true);
        }
        records.push(Record {
            start: by.position(),
            session: by.session,
            path_offset: paths.len(),
            path_length: u32::try_from(prefix.len()).unwrap_or(0),
            kind,
            is_transient,
        });
        // Even the root takes a byte, so that each offset is unique.
        paths.push_str(path);
        if matches!(kind, ChangeKind::Deleted | ChangeKind::Expired)
            && let Some(owner) = self.owners.remove(path)
            && let Some(paths) = self.ephemerals.get_mut(&owner)
        {
            paths.remove(path);
        }
    }

    /// Folds the recursive deletions.
    pub(crate) fn finish(self) -> Changes {
        let mut changes = self.changes;
        let Changes {
            records,
            paths,
            recursive,
            ..
        } = &mut changes;
        // The deletions that may have begun earlier, with their index and the pause that they allow.
        let mut open: HashMap<&str, (usize, i64)> = HashMap::new();
        let mut is_folded = vec![false; records.len()];
        for at in (0..records.len()).rev() {
            let change = records[at];
            let (path, mut part_of) = (change.prefix(paths), None);
            for ancestor in successors(Some(path), |it| parent(it)) {
                let Some((index, pause)) = open.get_mut(ancestor) else {
                    continue;
                };
                let deletion = &records[*index];
                let is_own = deletion.session == change.session;
                let is_late = *pause < deletion.start.time.saturating_sub(change.start.time);
                let is_creation = ancestor == path && change.kind == ChangeKind::Created;
                if is_late || is_creation || is_own && change.is_write() {
                    open.remove(ancestor);
                } else if change.is_write() {
                    *pause = SHORT_PAUSE;
                } else if is_own && change.kind == ChangeKind::Deleted {
                    (part_of, *pause) = (Some(*index), LONG_PAUSE);
                }
            }
            if let Some(index) = part_of {
                let root = &mut records[index];
                recursive
                    .entry(root.path_offset)
                    .or_insert((root.start, 1))
                    .1 += 1;
                (root.start, is_folded[at]) = (change.start, true);
            } else if change.kind == ChangeKind::Deleted {
                open.insert(path, (at, LONG_PAUSE));
            }
        }
        let mut is_folded = is_folded.into_iter();
        records.retain(|_| is_folded.next() == Some(false));
        records.sort_unstable_by_key(|it| (it.start.zxid, it.path_offset));
        changes
    }
}

impl Changes {
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = LoggedChange<'_>> + Clone {
        self.records.iter().map(|it| {
            let recursive = self.recursive.get(&it.path_offset);
            let (end, znodes) = recursive.copied().unwrap_or((it.start, 1));
            LoggedChange {
                start: it.start,
                end,
                session: it.session,
                kind: it.kind,
                prefix: it.prefix(&self.paths),
                znodes,
                is_transient: it.is_transient,
            }
        })
    }

    /// Whether a session's series of changes may have begun before `first`, the first transaction that was read.
    pub(crate) fn may_have_begun_before(
        &self,
        session: i64,
        start: LogPosition,
        first: LogPosition,
    ) -> bool {
        !self.new_sessions.contains(&session) && start.time.saturating_sub(first.time) <= LONG_PAUSE
    }
}

impl Record {
    fn prefix<'a>(&self, paths: &'a str) -> &'a str {
        &paths[self.path_offset..][..self.path_length as usize]
    }

    /// Whether it stores something that the tree before it lacks.
    fn is_write(&self) -> bool {
        !self.is_transient && !matches!(self.kind, ChangeKind::Deleted | ChangeKind::Expired)
    }
}

impl LoggedChange<'_> {
    pub(crate) fn path(&self) -> ZnodePath {
        ZnodePath::from_server(self.prefix)
    }

    pub(crate) fn is_restorable(&self) -> bool {
        !self.is_transient && !is_below(self.prefix, RESERVED)
    }
}

#[cfg(test)]
mod tests;
