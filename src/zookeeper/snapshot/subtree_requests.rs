//! Selects a subtree of a snapshot, and plans the requests that restore it into a serving ensemble.
//! It names the temporary child znode that advances a sequence counter.

use std::collections::HashMap;
use std::collections::HashSet;
use std::io;
use std::sync::Arc;

use crate::ensemble::znode_path::is_below;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::multi::Batch;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StoredZnode;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::znode_data::ZnodeData;

/// ZooKeeper's reserved subtree.
const RESERVED_PATH: &str = "/zookeeper";

/// The name of a child that is created and deleted to advance its parent's sequence counter.
const COUNTER_CHILD: &str = "kubectl-zk";

/// A counter that must advance by more than this is deferred until all znodes exist.
const MAX_INLINE_ADVANCE: u32 = 10_000;

/// A znode to restore.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DesiredZnode {
    /// The destination path, which is empty for the root.
    pub(crate) path: String,
    /// Null data differs from empty data.
    pub(crate) data: Option<ZnodeData>,
    pub(crate) acl: Arc<[Acl]>,
    /// The number of children ever created, which is the next sequence number.
    pub(crate) children: i32,
    pub(crate) kind: ZnodeKind,
    /// The data version, which only a restore reproduces.
    pub(crate) version: i32,
    /// An ancestor of the subtree is created if it is missing, but never overwritten.
    pub(crate) is_ancestor: bool,
}

impl DesiredZnode {
    /// Returns the path as clients write it, with `/` for the root.
    pub(crate) fn name(&self) -> &str {
        if self.path.is_empty() {
            "/"
        } else {
            &self.path
        }
    }

    pub(crate) fn size(&self) -> usize {
        self.data.as_ref().map_or(0, ZnodeData::size)
    }
}

/// Selects the znodes of a subtree from the records of a snapshot.
pub(crate) struct SubtreeSelector<'a> {
    from: &'a str,
    to: &'a str,
    lists: HashMap<i64, Arc<[Acl]>>,
    /// The selected znodes, parents first.
    pub(crate) nodes: Vec<DesiredZnode>,
    /// The number of ephemeral znodes that were skipped.
    pub(crate) ephemerals: u64,
    /// Whether the snapshot defines quotas, which are never selected.
    pub(crate) has_quotas: bool,
}

impl<'a> SubtreeSelector<'a> {
    /// Selects the subtree at `from` and relocates it to `to`. The root's path is empty.
    pub(crate) fn new(from: &'a str, to: &'a str) -> Self {
        let everybody: Arc<[Acl]> = [Acl::world(Acl::ALL)].into();
        Self {
            from,
            to,
            lists: [(-1, everybody)].into(),
            nodes: Vec::new(),
            ephemerals: 0,
            has_quotas: false,
        }
    }

    /// Processes the next record. Skips ephemeral znodes and the reserved subtree.
    pub(crate) fn part(&mut self, part: Part) {
        match part {
            Part::Acl(number, list) => drop(self.lists.insert(number, list.into())),
            Part::Node(node) if node.stat.session().is_some() => {
                self.ephemerals += u64::from(is_below(&node.path, self.from));
            }
            Part::Node(node) if !is_below(&node.path, RESERVED_PATH) => self.node(node),
            Part::Node(node) => self.has_quotas |= node.path.starts_with("/zookeeper/quota/"),
            _ => {}
        }
    }

    fn node(&mut self, node: StoredZnode) {
        let is_above = self.from == self.to && node.path != self.from;
        let is_above = is_above && is_below(self.from, &node.path);
        let path = match node.path.strip_prefix(self.from) {
            _ if is_above => node.path,
            Some(rest) if is_below(&node.path, self.from) => format!("{}{rest}", self.to),
            _ => return,
        };
        // The root always exists. Only its sequence counter is restored, and only with all its
        // children.
        let is_root = path.is_empty();
        if is_root && is_above || is_below(&path, RESERVED_PATH) {
            return;
        }
        // Servers reject an empty ACL. That is safer than creating a world-readable znode.
        let acl = self.lists.get(&node.acl).cloned().unwrap_or_default();
        self.nodes.push(DesiredZnode {
            path,
            data: node.data.map(ZnodeData::Memory),
            acl,
            children: node.stat.cversion,
            kind: node.stat.kind(),
            version: node.stat.version,
            is_ancestor: is_above || is_root,
        });
    }
}

/// The state of a destination znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ZnodeState {
    Missing,
    /// The znode exists, with this sequence counter.
    Exists(i32),
    /// The znode's data must be restored. Holds its sequence counter and current data version.
    Differs(i32, i32),
}

/// Returns the number of children ever created. The `cversion` that clients see counts both
/// creations and deletions (`DataNode.copyStat`).
pub(crate) fn children(stat: &Stat) -> i32 {
    // The reported `cversion` is negative for a new root, and overflows after about a billion children.
    (stat
        .cversion
        .wrapping_add(stat.num_children)
        .cast_unsigned()
        / 2)
    .cast_signed()
}

/// A write operation of a subtree restore.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Op<'a> {
    Create(&'a DesiredZnode),
    /// Sets the data if the znode still has this version.
    SetData(&'a DesiredZnode, i32),
    /// Sets the data this many times if the znode still has this version, to raise that. Only the last
    /// write has the data, so all must be in one batch.
    RaiseVersion(&'a DesiredZnode, i32, u32),
    /// Creates and deletes this znode the given number of times, to advance its parent's sequence
    /// counter.
    AdvanceCounter(String, u32),
}

/// Returns the operations in order. `existing` has the current state of each znode in `wanted`.
pub(crate) fn plan_ops<'a>(wanted: &'a [DesiredZnode], existing: &[ZnodeState]) -> Vec<Op<'a>> {
    let mut created: HashMap<&str, i32> = HashMap::new();
    for (node, existing) in wanted.iter().zip(existing) {
        if *existing == ZnodeState::Missing {
            let parent = parent(&node.path).unwrap_or_default();
            *created.entry(parent).or_default() += 1;
        }
    }
    let paths = wanted.iter().map(|it| it.path.as_str());
    let taken: HashSet<&str> = paths.filter(|it| it.contains(COUNTER_CHILD)).collect();
    let (mut ops, mut later) = (Vec::new(), Vec::new());
    for (node, existing) in wanted.iter().zip(existing) {
        let had = match *existing {
            ZnodeState::Missing => {
                ops.push(Op::Create(node));
                0
            }
            ZnodeState::Exists(had) => had,
            ZnodeState::Differs(had, version) => {
                ops.push(Op::SetData(node, version));
                had
            }
        };
        let will_have = had.saturating_add(created.get(&*node.path).copied().unwrap_or_default());
        let missing = node.children.saturating_sub(will_have);
        if let Ok(missing @ 1..) = u32::try_from(missing) {
            // The servers delete a container that has had a child and has none.
            let when = if missing <= MAX_INLINE_ADVANCE && node.kind != ZnodeKind::Container {
                &mut ops
            } else {
                &mut later
            };
            let mut child = format!("{}/{COUNTER_CHILD}", node.path);
            while taken.contains(child.as_str()) {
                child.push('_');
            }
            when.push(Op::AdvanceCounter(child, missing));
        }
    }
    ops.append(&mut later);
    ops
}

impl<'a> Op<'a> {
    pub(crate) fn path(&self) -> &str {
        match self {
            Self::Create(node) | Self::SetData(node, _) | Self::RaiseVersion(node, ..) => {
                &node.path
            }
            Self::AdvanceCounter(path, _) => path,
        }
    }

    /// Returns the number of repetitions.
    pub(crate) fn times(&self) -> u32 {
        match self {
            Self::AdvanceCounter(_, times) => *times,
            _ => 1,
        }
    }

    /// Returns the approximate size in bytes.
    pub(crate) fn size(&self) -> usize {
        match self {
            Self::Create(node) | Self::SetData(node, _) => node.size() + node.path.len(),
            Self::RaiseVersion(node, _, writes) => {
                node.size() + *writes as usize * empty_write_size(node)
            }
            Self::AdvanceCounter(path, _) => 2 * path.len(),
        }
    }

    /// Adds the requests of one repetition to `batch`.
    pub(crate) fn add(&self, batch: &mut Batch) -> io::Result<()> {
        let read = |node: &'a DesiredZnode| node.data.as_ref().map(ZnodeData::read).transpose();
        match *self {
            Self::Create(node) => {
                batch.create(node.kind, &node.path, read(node)?.as_deref(), &node.acl);
            }
            Self::SetData(node, version) => batch.add(&set(node, read(node)?.as_deref(), version)),
            Self::RaiseVersion(node, first, writes) => {
                let last = first.wrapping_add_unsigned(writes - 1);
                for version in first..last {
                    batch.add(&set(node, None, version));
                }
                batch.add(&set(node, read(node)?.as_deref(), last));
            }
            Self::AdvanceCounter(ref path, _) => {
                batch.create(ZnodeKind::default(), path, None, &[Acl::world(Acl::ALL)]);
                batch.add(&Request::Delete { path, version: -1 });
            }
        }
        Ok(())
    }
}

/// Returns the bytes that a write without data takes in a batch.
pub(super) fn empty_write_size(node: &DesiredZnode) -> usize {
    node.name().len() + 21
}

fn set<'a>(node: &'a DesiredZnode, data: Option<&'a [u8]>, version: i32) -> Request<'a> {
    Request::SetData {
        path: node.name(),
        data,
        version,
    }
}

#[cfg(test)]
mod tests;
