//! The peer Service of a server in a manually created ensemble. Only its selector identifies the
//! server's pod.

use std::collections::BTreeMap;

use crate::ensemble::intent::labels;

/// A manually created peer Service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PeerService {
    /// The Service's name, such as `zk-peer-1`.
    pub(crate) name: String,
    /// The pod selector. Empty if the endpoints are managed manually too.
    pub(crate) selector: BTreeMap<String, String>,
    /// The selected pods of any ensemble, excluding terminating and terminated ones. Normally
    /// exactly one.
    pub(crate) pods: Vec<String>,
    /// The port of the server's election Service, if this Service lacks it. A server line has one
    /// host for both ports.
    pub(crate) lacks: Option<i32>,
}

impl PeerService {
    /// Formats the selector for `kubectl -l`: `name=zookeeper-pod,server=1`.
    pub(crate) fn query(&self) -> String {
        labels::query(&self.selector)
    }
}
