//! The nodes on which an unschedulable server could run, as far as its disk is concerned.

/// Observed only for reports.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeCandidates {
    /// The node for which the volume was provisioned. It may no longer exist.
    pub(crate) selected: Option<String>,
    /// The nodes that can mount the volume, or `None` if they or the volume cannot be read.
    pub(crate) nodes: Option<Vec<NodeState>>,
}

#[derive(Clone, Debug)]
pub(crate) struct NodeState {
    pub(crate) name: String,
    pub(crate) is_ready: bool,
    pub(crate) is_cordoned: bool,
}
