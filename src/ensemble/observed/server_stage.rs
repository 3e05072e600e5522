//! Derives a server's lifecycle stage, such as pending or crashed, from its pod and its probe
//! result. It holds the word that users see for each stage.

use std::fmt;

use crate::ensemble::Member;
use crate::ensemble::observed::Probe;

/// The lifecycle stage of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// The server has no pod.
    NoPod,
    /// The pod is not scheduled.
    Pending,
    /// The node is pulling the image and mounting the volumes.
    Preparing,
    /// The container has terminated and will be restarted.
    Crashed,
    /// The container is running, but its port does not respond yet.
    Starting,
    /// The server is running but cannot be probed, for the given reason.
    Unreachable(String),
    /// The server responds and is looking for a quorum.
    Looking,
    /// The server is serving in the given mode.
    Serving(&'static str),
    /// The pod is terminating and the server has stopped serving.
    Stopping,
    /// The user lacks permission to probe the server.
    Unknown,
}

impl fmt::Display for Stage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoPod => "no pod",
            Self::Pending => "pending",
            Self::Preparing => "preparing",
            Self::Crashed => "crashed",
            Self::Starting => "starting",
            Self::Unreachable(_) => "unreachable",
            Self::Looking => "looking",
            Self::Serving(mode) => mode,
            Self::Stopping => "stopping",
            Self::Unknown => "unknown",
        })
    }
}

impl Member {
    /// Whether the server may start serving at any moment, seconds before its pod status shows it.
    pub(crate) fn is_about_to_serve(&self) -> bool {
        matches!(self.stage(), Stage::Starting | Stage::Looking)
    }

    /// Returns the server's lifecycle stage.
    pub(crate) fn stage(&self) -> Stage {
        let Some(pod) = &self.pod else {
            return Stage::NoPod;
        };
        match (&self.probe, self.probe.failure_reason()) {
            (Probe::Answered(answer), _) => Stage::Serving(answer.mode.as_str()),
            (Probe::NotServing, _) => Stage::Looking,
            (Probe::Forbidden(_), _) => Stage::Unknown,
            // An unreachable server may be on a lost node, where no kubelet stops it.
            (Probe::Refused | Probe::NotAsked, _) if pod.deleting && pod.node_trouble.is_none() => {
                Stage::Stopping
            }
            (_, Some(why)) if pod.ready => Stage::Unreachable(why.to_owned()),
            _ if pod.node.is_none() => Stage::Pending,
            (_, Some(why)) if pod.running && pod.has_started() => {
                Stage::Unreachable(why.to_owned())
            }
            _ if pod.running => Stage::Starting,
            _ if pod.last_end.is_some() => Stage::Crashed,
            _ => Stage::Preparing,
        }
    }
}
