//! Finds the znodes that a range of transactions has deleted or changed, and their states before
//! and after it, so that `restore` can undo the range.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::HashMap;
use std::collections::HashSet;
use std::iter::successors;

use crate::ensemble::znode_path::RESERVED;
use crate::ensemble::znode_path::is_below;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::transaction::TxnOp;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::znode_data::ZnodeData;

/// An operation, with its session and its path, which is empty for the root.
pub(crate) type LoggedOp = (i64, String, TxnOp);

/// Returns the operations of clients in the subtree at `root`.
pub(crate) fn ops_below<'a>(
    root: &'a str,
    by: &'a Transaction,
) -> impl Iterator<Item = LoggedOp> + 'a {
    by.changes.iter().filter_map(move |op| {
        let (TxnOp::Create { path, .. }
        | TxnOp::Delete(path)
        | TxnOp::Data { path, .. }
        | TxnOp::Acl { path, .. }) = op
        else {
            return None;
        };
        let path = path.trim_end_matches('/');
        (by.session != 0 && is_below(path, root) && !is_below(path, RESERVED))
            .then(|| (by.session, path.to_owned(), op.clone()))
    })
}

/// The znodes whose data, and those whose ACL, a client wrote after the transactions. A creation or
/// deletion counts for both.
#[derive(Debug, Default)]
pub(crate) struct LaterWrites {
    pub(crate) data: HashSet<String>,
    pub(crate) acls: HashSet<String>,
    /// The last of those transactions.
    pub(crate) last: Option<i64>,
}

impl LaterWrites {
    pub(crate) fn add(&mut self, zxid: i64, (_, path, op): LoggedOp) {
        self.last = Some(zxid);
        if !matches!(op, TxnOp::Data { .. }) {
            self.acls.insert(path.clone());
        }
        if !matches!(op, TxnOp::Acl { .. }) {
            self.data.insert(path);
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Undo {
    pub(crate) later: LaterWrites,
    /// The state in which the transactions left each affected znode. `None` stands for a deletion.
    pub(crate) after: HashMap<String, Option<DesiredZnode>>,
    /// The new znodes that they left.
    pub(crate) created: BTreeSet<String>,
    /// The affected znodes that the earlier tree lacks, such as ephemeral ones.
    pub(crate) unknown: BTreeSet<String>,
}

impl Undo {
    /// Reduces `earlier` to the affected znodes and their ancestors. The writes of the `spared` sessions, and
    /// of those that only created znodes, stay. They are part of the earlier state of a znode that was
    /// affected after them.
    pub(crate) fn select(
        earlier: &mut Vec<DesiredZnode>,
        ops: Vec<LoggedOp>,
        spared: &[i64],
    ) -> Self {
        let destructive = ops
            .iter()
            .filter(|it| !matches!(it.2, TxnOp::Create { .. }));
        let undone: HashSet<i64> = destructive
            .map(|it| it.0)
            .filter(|it| !spared.contains(it))
            .collect();
        let mut tree: BTreeMap<String, DesiredZnode> =
            earlier.drain(..).map(|it| (it.path.clone(), it)).collect();
        let mut undo = Self::default();
        let creations = ops.iter().filter(|it| matches!(it.2, TxnOp::Create { .. }));
        let added: HashSet<String> = creations.map(|it| it.1.clone()).collect();
        for (session, path, op) in ops {
            if let TxnOp::Create { cversion, .. } = op
                && let Some(parent) = parent(&path).and_then(|it| tree.get_mut(it))
            {
                parent.children = parent.children.max(cversion);
            }
            if undone.contains(&session) {
                undo.record(&tree, path, op);
            } else if !undo.after.contains_key(&path)
                && !matches!(op, TxnOp::Delete(_))
                && let Some(znode) = applied(tree.remove(&path), &path, op)
            {
                undo.created.remove(&path);
                tree.insert(path, znode);
            }
        }
        // No undo brings back a parent that the transactions both added and deleted.
        let lacks_parent = |path: &String| {
            let mut ancestors = successors(parent(path), |it| parent(it));
            ancestors.any(|it| {
                added.contains(it) && !tree.contains_key(it) && !undo.created.contains(it)
            })
        };
        let orphans = undo.after.extract_if(|path, _| lacks_parent(path));
        undo.unknown.extend(orphans.map(|it| it.0));
        let paths = undo
            .after
            .keys()
            .flat_map(|it| successors(Some(it.as_str()), |it| parent(it)));
        let needed: HashSet<&str> = paths.collect();
        earlier.extend(
            tree.into_values()
                .filter(|it| needed.contains(it.path.as_str())),
        );
        for znode in earlier {
            znode.is_ancestor = !undo.after.contains_key(&znode.path);
        }
        undo
    }

    fn record(&mut self, tree: &BTreeMap<String, DesiredZnode>, path: String, op: TxnOp) {
        if let Some(state) = self.after.get_mut(&path) {
            *state = applied(state.take(), &path, op);
        } else if matches!(op, TxnOp::Create { .. }) {
            self.created.insert(path);
        } else if self.created.contains(&path) {
            if matches!(op, TxnOp::Delete(_)) {
                self.created.remove(&path);
            }
        } else if let Some(znode) = tree.get(&path) {
            let state = applied(Some(znode.clone()), &path, op);
            self.after.insert(path, state);
        } else {
            self.unknown.insert(path);
        }
    }
}

/// Returns the znode after an operation, unless it is gone or ephemeral.
fn applied(znode: Option<DesiredZnode>, path: &str, op: TxnOp) -> Option<DesiredZnode> {
    match op {
        TxnOp::Create {
            data, acl, owner, ..
        } => {
            let stat = StatPersisted::new(0, 0, owner);
            stat.session().is_none().then(|| DesiredZnode {
                path: path.to_owned(),
                data: data.map(ZnodeData::Memory),
                acl: acl.into(),
                kind: stat.kind(),
                ..DesiredZnode::default()
            })
        }
        TxnOp::Data { data, version, .. } => Some(DesiredZnode {
            data: data.map(ZnodeData::Memory),
            version,
            ..znode?
        }),
        TxnOp::Acl { acl, .. } => Some(DesiredZnode {
            acl: acl.into(),
            ..znode?
        }),
        TxnOp::Delete(_) | TxnOp::Begin(_) | TxnOp::End(_) => None,
    }
}
