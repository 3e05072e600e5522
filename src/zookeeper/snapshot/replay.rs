//! Applies transactions to a fuzzy snapshot as a server does (`DataTree.processTxn`). Each change may be in the snapshot already,
//! wholly or in part. Only the znodes that the transactions touch are kept in memory.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::HashMap;
use std::collections::HashSet;
use std::hash::BuildHasher as _;
use std::io;
use std::ops::Bound;

use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::transaction::TxnOp;
use crate::zookeeper::snapshot::tree_records::Head;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::StoredZnode;
use crate::zookeeper::snapshot::znode::parent;

/// The paths that transactions touch, as hashes. A collision only keeps one more znode in memory.
#[derive(Default)]
pub(crate) struct Touched {
    paths: HashSet<u64>,
    /// The sessions that were closed without a list of their ephemerals, as before ZooKeeper 3.6.
    pub(crate) closed_sessions: HashSet<i64>,
}

impl Touched {
    pub(crate) fn add_transaction(&mut self, transaction: &Transaction) {
        for change in &transaction.changes {
            match change {
                TxnOp::Create { path, .. }
                | TxnOp::Delete(path)
                | TxnOp::Data { path, .. }
                | TxnOp::Acl { path, .. } => self.add(path),
                TxnOp::End(Some(paths)) => paths.iter().for_each(|path| self.add(path)),
                TxnOp::End(None) => drop(self.closed_sessions.insert(transaction.session)),
                TxnOp::Begin(_) => {}
            }
        }
    }

    /// Adds a znode and its parent.
    pub(crate) fn add(&mut self, path: &str) {
        for path in [path, parent(path).unwrap_or_default()] {
            self.paths.insert(self.paths.hasher().hash_one(path));
        }
    }

    pub(crate) fn contains(&self, path: &str) -> bool {
        self.paths.contains(&self.paths.hasher().hash_one(path))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.paths.is_empty()
    }
}

/// A znode without its path.
struct State {
    data: Option<Box<[u8]>>,
    acl: i64,
    stat: StatPersisted,
}

/// Use it in three steps: [`Replay::load`] each touched znode, [`Replay::apply`] each transaction, and [`Replay::merge`] each
/// znode of the snapshot.
#[derive(Default)]
pub(crate) struct Replay {
    /// The touched znodes of the snapshot; `None` once deleted.
    loaded: HashMap<Box<str>, Option<Box<State>>>,
    /// The znodes that the snapshot lacks, by [`sibling_key`].
    created: BTreeMap<Box<str>, Box<State>>,
    ephemerals: HashMap<i64, BTreeSet<String>>,
    sessions: BTreeMap<i64, i32>,
    acls: Vec<(i64, Vec<Acl>)>,
    acl_ids: HashMap<Vec<Acl>, i64>,
    last_acl_id: i64,
    /// The deleted znode whose subtree the merge is passing.
    skipping: Option<String>,
}

impl Replay {
    pub(crate) fn new(head: Head) -> Self {
        Self {
            sessions: head.sessions.into_iter().collect(),
            acl_ids: head
                .acls
                .iter()
                .rev()
                .map(|(id, acl)| (acl.clone(), *id))
                .collect(),
            last_acl_id: head.acls.iter().map(|(id, _)| *id).max().unwrap_or(0),
            acls: head.acls,
            ..Self::default()
        }
    }

    pub(crate) fn load(&mut self, node: StoredZnode) {
        self.track_owner(&node.path, &node.stat);
        let state = State {
            data: node.data.map(Into::into),
            acl: node.acl,
            stat: node.stat,
        };
        self.loaded.insert(node.path.into(), Some(Box::new(state)));
    }

    pub(crate) fn apply(&mut self, by: &Transaction) {
        for change in &by.changes {
            match change {
                TxnOp::Create {
                    path,
                    data,
                    acl,
                    owner,
                    cversion,
                } => {
                    let state = State {
                        data: data.as_deref().map(Into::into),
                        acl: self.acl_id(acl),
                        stat: StatPersisted::new(by.zxid, by.time, *owner),
                    };
                    self.create(path, state, *cversion);
                }
                TxnOp::Delete(path) => self.delete(path, by.zxid),
                TxnOp::Data {
                    path,
                    data,
                    version,
                } => {
                    if let Some(node) = self.node(path) {
                        node.data = data.as_deref().map(Into::into);
                        node.stat.version = *version;
                        node.stat.mzxid = by.zxid;
                        node.stat.mtime = by.time;
                    }
                }
                TxnOp::Acl { path, acl, version } => {
                    let acl = self.acl_id(acl);
                    if let Some(node) = self.node(path) {
                        node.stat.aversion = *version;
                        node.acl = acl;
                    }
                }
                TxnOp::Begin(timeout) => drop(self.sessions.insert(by.session, *timeout)),
                TxnOp::End(paths) => {
                    self.sessions.remove(&by.session);
                    let owned = self.ephemerals.remove(&by.session).unwrap_or_default();
                    match paths {
                        Some(paths) => paths.iter().for_each(|it| self.delete(it, by.zxid)),
                        None => owned.iter().for_each(|it| self.delete(it, by.zxid)),
                    }
                }
            }
        }
    }

    /// Returns the sessions and the ACLs after the last transaction.
    pub(crate) fn take_head(&mut self) -> Head {
        Head {
            sessions: std::mem::take(&mut self.sessions).into_iter().collect(),
            acls: std::mem::take(&mut self.acls),
        }
    }

    /// Emits a znode of the snapshot in its final state, followed by its new descendants.
    pub(crate) fn merge(
        &mut self,
        node: StoredZnode,
        mut emit: impl FnMut(&StoredZnode) -> io::Result<()>,
    ) -> io::Result<()> {
        // Children outlive their parent only if transactions are missing.
        if self.skipping.as_ref().is_some_and(|it| node.is_within(it)) {
            return Ok(());
        }
        let mut next = match self.loaded.remove(node.path.as_str()) {
            None => return emit(&node),
            Some(None) => {
                self.skipping = Some(node.path);
                return Ok(());
            }
            Some(Some(state)) => Some((node.path, state)),
        };
        let mut ancestors: Vec<String> = Vec::new();
        while let Some((path, state)) = next.take() {
            let node = StoredZnode {
                path,
                data: state.data.map(Into::into),
                acl: state.acl,
                stat: state.stat,
            };
            emit(&node)?;
            ancestors.push(node.path);
            while next.is_none()
                && let Some(path) = ancestors.pop()
            {
                next = self.take_child(&path);
                ancestors.extend(next.is_some().then_some(path));
            }
        }
        Ok(())
    }

    fn take_child(&mut self, parent: &str) -> Option<(String, Box<State>)> {
        let prefix = format!("{parent}\0");
        let from = (Bound::Included(prefix.as_str()), Bound::Unbounded);
        let key = self.created.range::<str, _>(from).next()?.0.clone();
        let path = format!("{parent}/{}", key.strip_prefix(&prefix)?);
        Some((path, self.created.remove(&key)?))
    }

    fn create(&mut self, path: &str, state: State, cversion: i32) {
        let Some(parent) = parent(path).and_then(|it| self.node(it)) else {
            return;
        };
        let cversion = match cversion {
            -1 => parent.stat.cversion.wrapping_add(1),
            known => known,
        };
        if parent.stat.cversion < cversion {
            parent.stat.cversion = cversion;
            parent.stat.pzxid = state.stat.czxid;
        }
        // The snapshot may have the znode without its ACL, as the ACLs are written first.
        if let Some(existing) = self.node(path) {
            existing.acl = state.acl;
            return;
        }
        self.track_owner(path, &state.stat);
        match self.loaded.get_mut(path) {
            Some(deleted) => *deleted = Some(Box::new(state)),
            None => drop(self.created.insert(sibling_key(path), Box::new(state))),
        }
    }

    fn delete(&mut self, path: &str, zxid: i64) {
        let Some(parent) = parent(path).and_then(|it| self.node(it)) else {
            return;
        };
        parent.stat.pzxid = parent.stat.pzxid.max(zxid);
        let deleted = match self.loaded.get_mut(path) {
            Some(state) => state.take(),
            None => self.created.remove(&sibling_key(path)),
        };
        if let Some(owned) = deleted.and_then(|it| self.ephemerals.get_mut(&it.stat.owner)) {
            owned.remove(path);
        }
    }

    fn track_owner(&mut self, path: &str, stat: &StatPersisted) {
        if let Some(session) = stat.session() {
            self.ephemerals
                .entry(session)
                .or_default()
                .insert(path.to_owned());
        }
    }

    /// Transactions call the root `/`, and snapshots give it an empty path.
    fn node(&mut self, path: &str) -> Option<&mut State> {
        match self.loaded.get_mut(if path == "/" { "" } else { path }) {
            Some(state) => state.as_deref_mut(),
            None => self.created.get_mut(&sibling_key(path)).map(Box::as_mut),
        }
    }

    fn acl_id(&mut self, acl: &[Acl]) -> i64 {
        if acl.is_empty() {
            return -1;
        }
        if let Some(id) = self.acl_ids.get(acl) {
            return *id;
        }
        self.last_acl_id = self.last_acl_id.wrapping_add(1);
        self.acl_ids.insert(acl.to_vec(), self.last_acl_id);
        self.acls.push((self.last_acl_id, acl.to_vec()));
        self.last_acl_id
    }
}

/// Replaces the last `/` by NUL, which no path may contain, so that the children of a znode sort next to each other.
fn sibling_key(path: &str) -> Box<str> {
    path.rsplit_once('/').map_or_else(
        || path.into(),
        |(parent, name)| [parent, name].join("\0").into(),
    )
}
