//! What a server says when it is asked, or why it said nothing. Knows nothing of how it is asked, nor of other servers.

use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::Right;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::Zxid;

/// What a server says.
#[derive(Clone, Debug)]
pub enum Probe {
    /// There was no pod to ask, or it does not run.
    NotAsked,
    /// The user may not ask it: the missing right.
    Forbidden(Right),
    /// Nothing listens where it serves its clients.
    Refused,
    /// It could not be asked, or did not answer, with the reason: that says nothing of it.
    Unreachable(String),
    /// It closes what comes from its own pod, which has as many connections as it may have, with the reason: that says nothing
    /// of it.
    UsedUp(String),
    /// It runs and does not serve: it looks for a quorum, or starts.
    NotServing,
    /// It serves.
    Answered(Box<Answer>),
}

impl Probe {
    /// Whether the server could not be asked: this says nothing about it.
    pub(crate) fn is_silence(&self) -> bool {
        matches!(
            self,
            Self::Forbidden(_) | Self::Unreachable(_) | Self::UsedUp(_)
        )
    }

    /// Why it did not answer, if it was asked.
    pub fn silence(&self) -> Option<&str> {
        match self {
            Self::Refused => Some("connection refused"),
            Self::Unreachable(why) | Self::UsedUp(why) => Some(why),
            _ => None,
        }
    }
}

/// A serving server's answers to `srvr`, `conf` and, of a leader or where all is asked for, `mntr`.
#[derive(Clone, Debug)]
pub struct Answer {
    /// Its own id, if it tells. A standalone server says 0, whatever it is.
    pub id: Option<ServerId>,
    /// Its role.
    pub mode: Mode,
    /// Its version.
    pub version: Option<Version>,
    /// The last transaction it has.
    pub zxid: Zxid,
    /// Average latency since it began to serve, in milliseconds.
    pub latency: f64,
    /// Open client connections.
    pub connections: u64,
    /// Requests that wait.
    pub outstanding: u64,
    /// Znodes.
    pub znodes: u64,
    /// The configuration it uses; none if `conf` is not available.
    pub config: Option<Membership>,
    /// Whether it ended a session for lack of SASL; only tried where `conf` is refused.
    pub needs_sasl: bool,
    /// What only `mntr` says.
    pub monitor: Option<Monitor>,
}

/// From `mntr`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Monitor {
    /// Voters of the configuration.
    pub quorum_size: Option<u64>,
    /// A leader's followers in sync, those without a vote too.
    pub synced_followers: Option<u64>,
    /// A leader's followers in sync that have no vote.
    pub synced_non_voting_followers: Option<u64>,
    /// A leader's observers in sync.
    pub synced_observers: Option<u64>,
    /// A leader's learners that are being brought into sync.
    pub pending_syncs: Option<u64>,
    /// Watches.
    pub watches: Option<u64>,
    /// Bytes of all znodes, nearly.
    pub data_size: Option<u64>,
    /// Milliseconds since it began to serve.
    pub uptime: Option<u64>,
    /// Bytes of its data directory (`dirs`).
    pub disk: Option<u64>,
    /// How many connections one address may have (`conf`).
    pub most_connections: Option<u64>,
    /// Open files, connections among them.
    pub open_files: Option<u64>,
    /// How many it may have.
    pub most_files: Option<u64>,
    /// Milliseconds that one in a hundred of the latest writes took at least.
    pub slow_write: Option<u64>,
    /// Milliseconds that half of the latest syncs of its transaction log took at least.
    pub slow_sync: Option<u64>,
    /// Znodes that end with their sessions.
    pub ephemerals: Option<u64>,
    /// Transactions whose digest differed from the leader's: must stay 0.
    pub digest_mismatches: Option<u64>,
}
