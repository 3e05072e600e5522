//! A node of a copy and all below it, as they are to be in an ensemble that serves: what is missing there, and the requests that
//! make it. Must not know how they are sent.

use std::collections::HashMap;
use std::sync::Arc;

use crate::zookeeper::copy::node::Node;
use crate::zookeeper::copy::node::parent;
use crate::zookeeper::copy::tree::Part;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::batch::Batch;
use crate::zookeeper::message::record::Acl;
use crate::zookeeper::message::record::Stat;

/// Where the servers keep what is their own.
const OWN: &str = "/zookeeper";

/// The name of a child that is created and deleted again, so that its parent counts on.
const COUNTED: &str = "kubectl-zk";

/// What is counted at once, and not only when all nodes are there.
const FEW: u32 = 10_000;

/// A node as it is to be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Wanted {
    /// Its path in the ensemble; that of the root is empty.
    pub path: String,
    /// Its data; null is not empty.
    pub data: Option<Vec<u8>>,
    /// Its access list.
    pub acl: Arc<[Acl]>,
    /// How many children it ever had: the next sequential one gets this number.
    pub children: i32,
    /// Whether it is above the others: it is created if it is missing, and never overwritten.
    pub is_above: bool,
}

/// Picks nodes out of the parts of a copy.
pub(crate) struct Picker<'a> {
    from: &'a str,
    to: &'a str,
    lists: HashMap<i64, Arc<[Acl]>>,
    /// What was picked: each node before those below it.
    pub nodes: Vec<Wanted>,
    /// How many were left out as they end with their session.
    pub ephemerals: u64,
    /// Whether the copy defines quotas, which are never picked.
    pub has_quotas: bool,
}

impl<'a> Picker<'a> {
    /// Picks `from` and all below it, to be at `to` instead. The root's path is empty.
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

    /// Takes the next part. What ends with its session, and what is the servers' own, is left out.
    pub(crate) fn part(&mut self, part: Part) {
        match part {
            Part::Acl(number, list) => drop(self.lists.insert(number, list.into())),
            Part::Node(node) if node.stat.session().is_some() => {
                self.ephemerals += u64::from(is_below(&node.path, self.from));
            }
            Part::Node(node) if !is_below(&node.path, OWN) => self.node(node),
            Part::Node(node) => self.has_quotas |= node.path.starts_with("/zookeeper/quota/"),
            _ => {}
        }
    }

    fn node(&mut self, node: Node) {
        let is_above = self.from == self.to && node.path != self.from;
        let is_above = is_above && is_below(self.from, &node.path);
        let path = match node.path.strip_prefix(self.from) {
            _ if is_above => node.path,
            Some(rest) if is_below(&node.path, self.from) => format!("{}{rest}", self.to),
            _ => return,
        };
        // The root is always there: only its children are counted, where all of them are restored.
        let is_root = path.is_empty();
        if is_root && is_above || is_below(&path, OWN) {
            return;
        }
        // Servers refuse a node without an access list: better none than one that everybody may read.
        let acl = self.lists.get(&node.acl).cloned().unwrap_or_default();
        self.nodes.push(Wanted {
            path,
            data: node.data,
            acl,
            children: node.stat.cversion,
            is_above: is_above || is_root,
        });
    }
}

/// Whether it is this node, or one below it.
pub(crate) fn is_below(path: &str, node: &str) -> bool {
    let rest = path.strip_prefix(node);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// What is where a node is to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum There {
    /// No node.
    Nothing,
    /// A node, which had so many children.
    Node(i32),
    /// A node that is to get its data back: how many children it had, and the version of the data that it has now.
    Other(i32, i32),
}

/// How many children a node ever had. Clients are told how often children came or went (`DataNode.copyStat`).
pub fn children(stat: &Stat) -> i32 {
    // Of more than a thousand million, the number that they are told is none.
    match u32::try_from(stat.cversion) {
        Ok(_) => stat.cversion.saturating_add(stat.num_children) / 2,
        Err(_) => i32::MAX,
    }
}

/// Something to be done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Deed<'a> {
    /// Creates the node.
    Create(&'a Wanted),
    /// Gives the node its data, unless it no longer has this version.
    SetData(&'a Wanted, i32),
    /// Creates this node and deletes it, so often: its parent counts its children, and goes on from there.
    Count(String, u32),
}

/// What is to be done, in this order; `there` has what is there for each of the nodes.
pub(crate) fn deeds<'a>(wanted: &'a [Wanted], there: &[There]) -> Vec<Deed<'a>> {
    let mut created: HashMap<&str, i32> = HashMap::new();
    for (node, there) in wanted.iter().zip(there) {
        if *there == There::Nothing {
            let parent = parent(&node.path).unwrap_or_default();
            *created.entry(parent).or_default() += 1;
        }
    }
    let (mut deeds, mut later) = (Vec::new(), Vec::new());
    for (node, there) in wanted.iter().zip(there) {
        let had = match *there {
            There::Nothing => {
                deeds.push(Deed::Create(node));
                0
            }
            There::Node(had) => had,
            There::Other(had, version) => {
                deeds.push(Deed::SetData(node, version));
                had
            }
        };
        let will_have = had.saturating_add(created.get(&*node.path).copied().unwrap_or_default());
        let missing = node.children.saturating_sub(will_have);
        if let Ok(missing @ 1..) = u32::try_from(missing) {
            let when = if missing <= FEW {
                &mut deeds
            } else {
                &mut later
            };
            when.push(Deed::Count(format!("{}/{COUNTED}", node.path), missing));
        }
    }
    deeds.append(&mut later);
    deeds
}

impl Deed<'_> {
    /// The node that it is about.
    pub(crate) fn path(&self) -> &str {
        match self {
            Self::Create(node) | Self::SetData(node, _) => &node.path,
            Self::Count(path, _) => path,
        }
    }

    /// How often it is to be added.
    pub(crate) fn times(&self) -> u32 {
        match self {
            Self::Count(_, times) => *times,
            _ => 1,
        }
    }

    /// How many bytes it is, but for a few.
    pub(crate) fn size(&self) -> usize {
        match self {
            Self::Create(node) | Self::SetData(node, _) => {
                node.data.as_ref().map_or(0, Vec::len) + node.path.len()
            }
            Self::Count(path, _) => 2 * path.len(),
        }
    }

    /// Adds its requests.
    pub(crate) fn add(&self, batch: &mut Batch) {
        match self {
            Self::Create(node) => {
                batch.add(&create(&node.path, node.data.as_deref(), &node.acl));
            }
            Self::SetData(node, version) => batch.add(&Request::SetData {
                path: &node.path,
                data: node.data.as_deref(),
                version: *version,
            }),
            Self::Count(path, _) => {
                batch.add(&create(path, None, &[Acl::world(Acl::ALL)]));
                batch.add(&Request::Delete { path, version: -1 });
            }
        }
    }
}

fn create<'a>(path: &'a str, data: Option<&'a [u8]>, acl: &'a [Acl]) -> Request<'a> {
    Request::Create {
        path,
        data,
        acl,
        mode: CreateMode::Persistent,
    }
}

#[cfg(test)]
mod tests;
