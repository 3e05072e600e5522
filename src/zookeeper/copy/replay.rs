//! What transactions make of a tree that was written while they came, as servers apply them (`DataTree.processTxn`): only the
//! nodes that they touch are kept, however large the tree is. Each change may be in the tree already, or half of it.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::zookeeper::copy::node::Node;
use crate::zookeeper::copy::node::Persisted;
use crate::zookeeper::copy::node::parent;
use crate::zookeeper::copy::transaction::Change;
use crate::zookeeper::copy::transaction::Transaction;
use crate::zookeeper::copy::tree::Head;
use crate::zookeeper::message::record::Acl;

/// The nodes that change, in four steps: [`Replay::new`], [`Replay::found`] for each node of the tree, [`Replay::apply`], and
/// [`Replay::placed`] for each node again.
pub(crate) struct Replay<'a> {
    transactions: &'a [Transaction],
    /// Every node that may change; none where it does not exist.
    nodes: BTreeMap<String, Option<Node>>,
    /// Those of them that the tree has.
    in_tree: BTreeSet<String>,
    /// Those that it lacks, by their parents.
    new: BTreeMap<String, Vec<Node>>,
    head: Head,
}

impl<'a> Replay<'a> {
    /// `ephemerals` are the tree's, by session: servers before ZooKeeper 3.6 do not say which nodes end with a session.
    pub(crate) fn new(
        head: Head,
        transactions: &'a [Transaction],
        ephemerals: &BTreeMap<i64, Vec<String>>,
    ) -> Self {
        let changes = |it: &'a Transaction| it.changes.iter().map(|change| (it.session, change));
        let ends = |(session, change): (i64, &Change)| touched(change, ephemerals.get(&session));
        let paths = transactions.iter().flat_map(changes).flat_map(ends);
        let with_parent = |path: String| {
            let parent = parent(&path).map(str::to_owned);
            [Some(path), parent].into_iter().flatten()
        };
        Self {
            transactions,
            nodes: paths.flat_map(with_parent).map(|it| (it, None)).collect(),
            in_tree: BTreeSet::new(),
            new: BTreeMap::new(),
            head,
        }
    }

    /// Whether any node may change.
    pub(crate) fn touches_nodes(&self) -> bool {
        !self.nodes.is_empty()
    }

    /// A node of the tree.
    pub(crate) fn found(&mut self, node: Node) {
        if let Some(known) = self.nodes.get_mut(&node.path) {
            self.in_tree.insert(node.path.clone());
            *known = Some(node);
        }
    }

    /// Applies them all; gives what comes before the nodes now.
    pub(crate) fn apply(&mut self) -> Head {
        for transaction in self.transactions {
            for change in &transaction.changes {
                self.change(transaction, change);
            }
        }
        for (path, node) in &mut self.nodes {
            if !self.in_tree.contains(path) {
                let parent = parent(path).unwrap_or_default().to_owned();
                self.new.entry(parent).or_default().extend(node.take());
            }
        }
        std::mem::take(&mut self.head)
    }

    /// What stands in the place of a node of the tree: it as it is now, if it still exists, and then its new descendants.
    pub(crate) fn placed(&mut self, node: Node) -> Vec<Node> {
        let mut placed = Vec::new();
        let now = match self.nodes.remove(&node.path) {
            Some(changed) => changed,
            None => Some(node),
        };
        if let Some(node) = now {
            self.place(node, &mut placed);
        }
        placed
    }

    fn place(&mut self, node: Node, placed: &mut Vec<Node>) {
        let children = self.new.remove(&node.path).unwrap_or_default();
        placed.push(node);
        for child in children {
            self.place(child, placed);
        }
    }

    fn change(&mut self, by: &Transaction, change: &Change) {
        match change {
            Change::Create { acl, .. } => {
                let acl = self.number(acl);
                self.create(by, change, acl);
            }
            Change::Delete(path) => self.delete(path, by.zxid),
            Change::Data {
                path,
                data,
                version,
            } => {
                if let Some(node) = self.node(path) {
                    node.data.clone_from(data);
                    node.stat.version = *version;
                    node.stat.mzxid = by.zxid;
                    node.stat.mtime = by.time;
                }
            }
            Change::Acl { path, acl, version } => {
                let acl = self.number(acl);
                if let Some(node) = self.node(path) {
                    node.stat.aversion = *version;
                    node.acl = acl;
                }
            }
            Change::Begin(timeout) => {
                self.end_session(by.session);
                self.head.sessions.push((by.session, *timeout));
            }
            Change::End(paths) => self.end(by, paths.as_deref()),
        }
    }

    /// Where it is there already, its parent counts it already, or another one that had its name before.
    fn create(&mut self, by: &Transaction, change: &Change, acl: i64) {
        let Change::Create {
            path,
            data,
            owner,
            cversion,
            ..
        } = change
        else {
            return;
        };
        let Some(parent) = self.node(parent(path).unwrap_or_default()) else {
            return;
        };
        let cversion = match cversion {
            -1 => parent.stat.cversion + 1,
            known => *known,
        };
        if parent.stat.cversion < cversion {
            parent.stat.cversion = cversion;
            parent.stat.pzxid = by.zxid;
        }
        let node = self.nodes.entry(path.clone()).or_default();
        let there = node.get_or_insert_with(|| Node {
            path: path.clone(),
            data: data.clone(),
            acl,
            stat: Persisted::new(by.zxid, by.time, *owner),
        });
        there.acl = acl;
    }

    fn delete(&mut self, path: &str, zxid: i64) {
        if let Some(parent) = self.node(parent(path).unwrap_or_default()) {
            parent.stat.pzxid = parent.stat.pzxid.max(zxid);
            self.nodes.insert(path.to_owned(), None);
        }
    }

    fn end(&mut self, by: &Transaction, paths: Option<&[String]>) {
        self.end_session(by.session);
        let owned = |node: &Node| node.stat.owner == by.session;
        let its = || {
            let nodes = self.nodes.values().flatten().filter(|node| owned(node));
            nodes.map(|node| node.path.clone()).collect()
        };
        let paths = paths.map_or_else(its, <[String]>::to_vec);
        for path in &paths {
            self.delete(path, by.zxid);
        }
    }

    fn end_session(&mut self, session: i64) {
        self.head.sessions.retain(|(id, _)| *id != session);
    }

    /// `/` is the root as well.
    fn node(&mut self, path: &str) -> Option<&mut Node> {
        let path = if path == "/" { "" } else { path };
        self.nodes.get_mut(path)?.as_mut()
    }

    /// That of an access list; a new one if nobody had it before.
    fn number(&mut self, acl: &[Acl]) -> i64 {
        let lists = &mut self.head.acls;
        if acl.is_empty() {
            return -1;
        }
        if let Some((number, _)) = lists.iter().find(|(_, known)| known == acl) {
            return *number;
        }
        let number = lists
            .iter()
            .map(|(number, _)| number + 1)
            .max()
            .unwrap_or(1);
        lists.push((number, acl.to_vec()));
        number
    }
}

/// The paths that a change is about.
fn touched(change: &Change, ephemerals: Option<&Vec<String>>) -> Vec<String> {
    match change {
        Change::Data { path, .. } | Change::Acl { path, .. } if path == "/" => vec![String::new()],
        Change::Create { path, .. }
        | Change::Delete(path)
        | Change::Data { path, .. }
        | Change::Acl { path, .. } => vec![path.clone()],
        Change::Begin(_) => Vec::new(),
        Change::End(paths) => paths.as_ref().or(ephemerals).cloned().unwrap_or_default(),
    }
}
