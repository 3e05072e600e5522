//! How servers are asked: how much, and how long they may take. Must not know the words.

use std::time::Duration;

/// How to ask the servers.
#[derive(Clone, Copy, Debug)]
pub struct Asking {
    /// How much.
    pub depth: Depth,
    /// How long each may take.
    pub deadline: Duration,
}

impl Asking {
    /// No server is asked.
    pub fn nobody() -> Self {
        Self {
            depth: Depth::Nothing,
            ..Self::default()
        }
    }
}

impl Default for Asking {
    fn default() -> Self {
        Self {
            depth: Depth::Brief,
            deadline: Duration::from_secs(3),
        }
    }
}

/// How much is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// Nothing: Kubernetes' facts alone.
    Nothing,
    /// As the next, but a leader that refuses `conf` is not asked for its list by a session.
    Sparing,
    /// `srvr` and `conf` of all, `mntr` of the leader: it is the dear one.
    Brief,
    /// `mntr` and `dirs` of all.
    Full,
    /// The same, and all of `mntr`, of which the rest comes late.
    Whole,
}
