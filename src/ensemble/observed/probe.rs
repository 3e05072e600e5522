//! The result of probing one server.

use std::time::Duration;

use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::Zxid;

/// The result of probing a server.
#[derive(Clone, Debug)]
pub(crate) enum Probe {
    /// The pod does not exist or is not running.
    NotAsked,
    /// The user lacks this permission to probe the server.
    Forbidden(Permission),
    /// Nothing listens on the client port.
    Refused,
    /// The probe failed or got no response, for the given reason. The server's state is unknown.
    Unreachable(String),
    /// The server closes connections from its own pod, which has reached the connection limit.
    /// Holds the reason. The server's state is unknown.
    UsedUp(String),
    /// The server is running, but still starting or looking for a quorum.
    NotServing,
    /// The server is serving.
    Answered(Box<ProbeResponse>),
}

impl Probe {
    /// Whether the probe failed in a way that leaves the server's state unknown.
    pub(crate) fn is_inconclusive(&self) -> bool {
        matches!(
            self,
            Self::Forbidden(_) | Self::Unreachable(_) | Self::UsedUp(_)
        )
    }

    /// Returns the reason why a probed server did not respond.
    pub(crate) fn failure_reason(&self) -> Option<&str> {
        match self {
            Self::Refused => Some("connection refused"),
            Self::Unreachable(why) | Self::UsedUp(why) => Some(why),
            _ => None,
        }
    }
}

/// A serving server's responses to `srvr` and `conf`, and to `mntr` for a leader or a full probe.
#[derive(Clone, Debug)]
pub(crate) struct ProbeResponse {
    /// The id that the server reports. A standalone server always reports 0.
    pub(crate) id: Option<ServerId>,
    /// The server's mode.
    pub(crate) mode: Mode,
    /// The ZooKeeper version.
    pub(crate) version: Option<Version>,
    /// The last zxid.
    pub(crate) zxid: Zxid,
    /// The average latency since the server started serving, in milliseconds.
    pub(crate) latency: f64,
    /// Open client connections.
    pub(crate) connections: u64,
    /// The number of outstanding requests.
    pub(crate) outstanding: u64,
    /// The number of znodes.
    pub(crate) znodes: u64,
    /// The member list in use, or `None` if `conf` is unavailable.
    pub(crate) config: Option<Membership>,
    /// Whether the server closed a session for lack of SASL. Tested only if `conf` is refused.
    pub(crate) needs_sasl: bool,
    /// The metrics from `mntr`.
    pub(crate) monitor: Option<Monitor>,
}

/// Server metrics, mostly from `mntr`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Monitor {
    /// The number of voters in the member list.
    pub(crate) quorum_size: Option<u64>,
    /// A leader's followers in sync, including non-voting ones.
    pub(crate) synced_followers: Option<u64>,
    /// A leader's non-voting followers in sync.
    pub(crate) synced_non_voting_followers: Option<u64>,
    /// A leader's observers in sync.
    pub(crate) synced_observers: Option<u64>,
    /// A leader's learners that are being brought into sync.
    pub(crate) pending_syncs: Option<u64>,
    /// The number of watches.
    pub(crate) watches: Option<u64>,
    /// The approximate size of all znodes, in bytes.
    pub(crate) data_size: Option<u64>,
    /// Milliseconds since the server started serving.
    pub(crate) uptime: Option<u64>,
    /// How long it has been in sync since it last joined a quorum.
    pub(crate) time_in_sync: Option<Duration>,
    /// How often it has joined a quorum since it started.
    pub(crate) joins: Option<u64>,
    /// The size of the data directory in bytes (`dirs`).
    pub(crate) disk: Option<u64>,
    /// The connection limit per client address (`conf`).
    pub(crate) most_connections: Option<u64>,
    /// The number of open file descriptors, including connections.
    pub(crate) open_files: Option<u64>,
    /// The file descriptor limit.
    pub(crate) most_files: Option<u64>,
    /// The 99th percentile latency of recent writes, in milliseconds.
    pub(crate) slow_write: Option<u64>,
    /// The median duration of recent transaction log syncs, in milliseconds.
    pub(crate) slow_sync: Option<u64>,
    /// The number of ephemeral znodes.
    pub(crate) ephemerals: Option<u64>,
    /// Transactions whose digest differed from the leader's: must stay 0.
    pub(crate) digest_mismatches: Option<u64>,
}
