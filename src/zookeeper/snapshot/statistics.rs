//! Collects the statistics of a tree for a backup's summary, znode by znode. It holds the number
//! of largest znodes that are reported.

use std::collections::BTreeMap;

use crate::zookeeper::message::CONFIG_NODE;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// The number of largest znodes to report.
const LARGEST: usize = 5;

/// The statistics of a tree.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Contents {
    /// The number of znodes, including the root and ZooKeeper's own.
    pub(crate) nodes: u64,
    /// The number of ephemeral znodes.
    pub(crate) ephemerals: u64,
    /// The number of TTL znodes.
    pub(crate) with_ttl: u64,
    /// The total data size.
    pub(crate) bytes: u64,
    /// The sizes and paths of the largest znodes, in descending order.
    pub(crate) largest: Vec<(u64, String)>,
    /// The znode count and data size of the subtree under each child of `of`.
    pub(crate) top: BTreeMap<String, (u64, u64)>,
    /// The parent of the subtrees in `top`. Empty for the root.
    pub(crate) of: String,
    /// The `server.` lines of the member list.
    pub(crate) members: Vec<String>,
}

impl Contents {
    /// Counts a znode in all fields but `top`, which grows with the number of children.
    pub(crate) fn count_totals(&mut self, node: &StoredZnode, bytes: u64) {
        self.nodes += 1;
        self.bytes += bytes;
        self.ephemerals += u64::from(node.stat.session().is_some());
        self.with_ttl += u64::from(node.stat.has_ttl());
        self.rank(bytes, &node.path);
        if node.path == CONFIG_NODE {
            self.members = members(node);
        }
    }

    /// Counts a znode.
    pub(crate) fn count(&mut self, node: &StoredZnode) {
        let bytes = node.size();
        self.count_totals(node, bytes);
        let below = node.path.strip_prefix(&self.of).unwrap_or_default();
        if let Some(("", below)) = below.split_once('/') {
            let top = below.split('/').next().unwrap_or_default();
            match self.top.get_mut(top) {
                Some((nodes, sum)) => (*nodes, *sum) = (*nodes + 1, *sum + bytes),
                None => drop(self.top.insert(top.to_owned(), (1, bytes))),
            }
        }
    }

    fn rank(&mut self, bytes: u64, path: &str) {
        let least = self.largest.last().map_or(0, |(least, _)| *least);
        if bytes == 0 || self.largest.len() == LARGEST && bytes <= least {
            return;
        }
        let place = self.largest.partition_point(|(more, _)| bytes <= *more);
        self.largest.insert(place, (bytes, path.to_owned()));
        self.largest.truncate(LARGEST);
    }
}

fn members(config: &StoredZnode) -> Vec<String> {
    let text = String::from_utf8_lossy(config.data.as_deref().unwrap_or_default());
    let lines = text.lines().filter(|it| it.starts_with("server."));
    lines.map(str::to_owned).collect()
}
