//! How far a server has come, from its pod and its own answer. Must not know why it is not further.

use std::fmt;

use crate::ensemble::Member;
use crate::ensemble::observed::Probe;

/// How far a server has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stage {
    /// It has no pod.
    NoPod,
    /// Its pod has no node.
    Pending,
    /// Its node pulls the image and mounts the volumes.
    Preparing,
    /// Its container is down, and will be started again.
    Crashed,
    /// Its container runs, its port does not answer yet.
    Starting,
    /// It runs and cannot be asked, with the reason.
    Unreachable(String),
    /// It answers, and looks for a quorum.
    Looking,
    /// It serves, in ZooKeeper's word for its role.
    Serving(&'static str),
    /// Its pod is being deleted, and it does not serve any more.
    Stopping,
    /// It may not be asked.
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
    /// Whether it may serve at any moment, seconds before its pod shows that.
    pub(crate) fn is_about_to_serve(&self) -> bool {
        matches!(self.stage(), Stage::Starting | Stage::Looking)
    }

    /// How far it has come.
    pub fn stage(&self) -> Stage {
        let Some(pod) = &self.pod else {
            return Stage::NoPod;
        };
        match (&self.probe, self.probe.silence()) {
            (Probe::Answered(answer), _) => Stage::Serving(answer.mode.as_str()),
            (Probe::NotServing, _) => Stage::Looking,
            (Probe::Forbidden(_), _) => Stage::Unknown,
            // One that cannot be reached may be on a node that is gone, where nobody stops it.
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
