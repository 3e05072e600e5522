//! Defines the depths of server probes, the default probe timeout, and the delay before probing
//! again after two leaders were seen.

use std::time::Duration;

/// The delay before probing again after seeing two leaders. A hand-off takes about 150 ms.
pub(crate) const LEADER_RECHECK_DELAY: Duration = Duration::from_millis(400);

/// Options for probing servers.
#[derive(Clone, Copy, Debug)]
pub struct ProbeOptions {
    /// The amount of detail to query.
    pub(crate) depth: Depth,
    /// The timeout for each server.
    pub(crate) deadline: Duration,
}

impl ProbeOptions {
    /// Returns options that disable probing.
    pub fn nobody() -> Self {
        Self {
            depth: Depth::Nothing,
            ..Self::default()
        }
    }
}

impl Default for ProbeOptions {
    fn default() -> Self {
        Self {
            depth: Depth::Brief,
            deadline: Duration::from_secs(3),
        }
    }
}

/// The amount of detail that a probe queries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Depth {
    /// No probe; only Kubernetes objects are read.
    Nothing,
    /// Like `Brief`, but opens no session to read the member list of a leader that refuses `conf`.
    Sparing,
    /// `srvr` and `conf` from every server, and the expensive `mntr` only from the leader.
    Brief,
    /// Also `mntr` and `dirs` from every server.
    Full,
    /// Like `Full`, but waits for the end of the `mntr` response, which arrives late.
    Whole,
}
