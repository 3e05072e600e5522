//! The notification that a server sends for a watch (`WatcherEvent`).

use crate::ensemble::znode_path::ZnodePath;
use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::stat_and_acl::text;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct WatchEvent {
    pub(crate) change: ZnodeChange,
    pub(crate) path: ZnodePath,
    /// The transaction that caused the event. Servers send it from ZooKeeper 3.9 on.
    pub(crate) zxid: Option<i64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ZnodeChange {
    Created,
    Deleted,
    DataChanged,
    ChildrenChanged,
}

impl WatchEvent {
    /// Returns `None` for an event that reports no change to a znode.
    pub(crate) fn decode(zxid: i64, decoder: &mut Decoder<'_>) -> Result<Option<Self>, Malformed> {
        let change = match decoder.int()? {
            1 => ZnodeChange::Created,
            2 => ZnodeChange::Deleted,
            3 => ZnodeChange::DataChanged,
            4 => ZnodeChange::ChildrenChanged,
            _ => return Ok(None),
        };
        // The session's state is always "connected".
        decoder.int()?;
        Ok(Some(Self {
            change,
            path: ZnodePath::from_server(text(decoder)?),
            zxid: (0 < zxid).then_some(zxid),
        }))
    }
}
