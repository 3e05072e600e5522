//! The nodes to which servers could move.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::ensemble::intent::labels::Labels;

/// Kubernetes' well-known zone label for nodes.
pub(crate) const ZONE: &str = "topology.kubernetes.io/zone";

/// The servers' current nodes and some that have room for more, by name.
pub(crate) type Room = BTreeMap<String, NodeRoom>;

#[derive(Clone, Debug, Default)]
pub(crate) struct NodeRoom {
    pub(crate) labels: Labels,
    /// The number of further servers that the node can run.
    pub(crate) pods: usize,
    /// The number of new claims that would get a volume on this node.
    pub(crate) new_disks: usize,
    /// Whether the node was compared with the disks.
    pub(crate) is_compared: bool,
    /// The servers whose current disks the node cannot mount.
    pub(crate) unreachable_disks: BTreeSet<ServerId>,
}
