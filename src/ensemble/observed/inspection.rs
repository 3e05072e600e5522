//! The results of a detailed inspection: the znodes near the root, disk usage and AdminServer
//! reports.

use std::collections::BTreeMap;

use crate::ensemble::Zxid;

/// The root znode, its children and its grandchildren.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Znodes {
    /// The inspected znodes.
    pub(crate) seen: Vec<Znode>,
    /// The reasons for skipping others, in traversal order.
    pub(crate) unseen: Vec<Unseen>,
}

/// The znodes below the users' paths that admit everyone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct OpenUserZnodes {
    /// The topmost ones, each with its user.
    pub(crate) tops: Vec<(String, String)>,
    pub(crate) is_complete: bool,
}

/// The reason why znodes were not inspected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unseen {
    /// The ACL of this path denies access.
    Forbidden(String),
    /// This path has too many children. Holds their number.
    Children(String, usize),
    /// The inspection reached its znode limit or time limit.
    Rest,
}

/// An inspected znode.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Znode {
    /// The znode's path.
    pub(crate) path: String,
    /// The number of children.
    pub(crate) children: u64,
    /// The encoded size of the child list in bytes, if the children were listed.
    pub(crate) list_size: Option<u64>,
    /// The data size in bytes.
    pub(crate) size: u64,
    /// Whether anyone may change or delete the znode or its descendants. Set only for children of
    /// the root.
    pub(crate) is_open: bool,
}

/// The volumes of a server, or why they could not be measured.
pub(crate) type Volumes = Result<Vec<Volume>, String>;

/// A mounted claim. Sizes are in bytes and count allocated blocks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Volume {
    /// The mount path.
    pub(crate) path: String,
    /// The space used by the volume's own files (`du`).
    pub(crate) files: u64,
    /// The space used on the file system, which other volumes may share (`df`).
    pub(crate) used: u64,
    /// The space available to the server.
    pub(crate) available: u64,
}

/// Diagnostics from a server's AdminServer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AdminReport {
    /// The client with the most connections.
    pub(crate) crowd: BusiestClient,
    /// Seconds by which the server's clock is ahead of the local one, if the server reports its
    /// time.
    pub(crate) ahead: Option<i64>,
    /// The zxid of the last snapshot written or loaded. Queried only if it could be far behind.
    pub(crate) snapshot: Option<Zxid>,
    /// The addresses of clients that have not pinged for most of their sessions' timeouts.
    pub(crate) silent: Vec<String>,
    /// The data digests after every 128th recent transaction. Queried only if a server has counted
    /// a mismatch.
    pub(crate) digests: BTreeMap<Zxid, i64>,
    /// The session with the largest share of the watches.
    pub(crate) watches: LargestSession,
    /// The session with the largest share of the ephemeral znodes. Queried only on the leader.
    pub(crate) ephemerals: LargestSession,
    /// The encoded size of the watched paths of the session in `watches`, in bytes.
    pub(crate) watch_bytes: u64,
    /// The encoded size of the ephemeral paths of the session in `ephemerals`, in bytes.
    pub(crate) ephemeral_bytes: u64,
    /// The watches that ZooKeeper counts but does not list by session, such as child watches.
    pub(crate) unlisted_watches: u64,
    /// The effective `jute.maxbuffer`. Queried only if there is no intent to read it from.
    pub(crate) max_buffer: Option<u32>,
}

impl AdminReport {
    /// The number of transactions after which a snapshot is stale: ten times ZooKeeper's default
    /// `snapCount`.
    pub(crate) const STALE_SNAPSHOT_TXNS: u32 = 1_000_000;
}

/// The session that has the largest share of a server's watches, or of the ephemeral znodes, by the size of the paths.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum LargestSession {
    /// No session has any listable entries.
    #[default]
    Few,
    /// The session id and its number of entries.
    Of(i64, u64),
    /// The total number of entries. They were not listed because that would stall the server, or
    /// because it did not respond.
    Unlisted(u64),
}

impl LargestSession {
    /// The threshold for reporting paths whose size could not be measured. At 100 bytes each, this
    /// many fill the default `jute.maxbuffer`.
    pub(crate) const MANY: u64 = 10_000;
}

/// The address with the most connections to a server.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct BusiestClient {
    /// The address, with its pod if that was looked up; empty if nobody is connected.
    pub(crate) address: String,
    /// The number of connections from the address.
    pub(crate) connections: u64,
    /// The limit per address (`maxClientCnxns`). 0 means unlimited.
    pub(crate) limit: u64,
}
