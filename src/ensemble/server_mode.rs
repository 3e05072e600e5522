//! The mode that a server reports, such as leader or follower.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::Serialize;

/// The mode that a serving server reports (`Mode:` in `srvr`). It does not imply membership: a
/// removed server continues as a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, JsonSchema, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Mode {
    /// Proposes writes.
    Leader,
    /// Acknowledges writes.
    Follower,
    /// Receives committed writes without voting.
    Observer,
    /// Runs without peers and cannot be reconfigured.
    Standalone,
    /// Has no quorum and serves only reads.
    ReadOnly,
}

/// An error from parsing a mode.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the mode must be leader, follower, observer, standalone or read-only, not {0:?}")]
pub(crate) struct UnknownMode(String);

impl Mode {
    /// Returns ZooKeeper's name for the mode.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::Observer => "observer",
            Self::Standalone => "standalone",
            Self::ReadOnly => "read-only",
        }
    }
}

impl FromStr for Mode {
    type Err = UnknownMode;

    fn from_str(text: &str) -> Result<Self, UnknownMode> {
        match text {
            "leader" => Ok(Self::Leader),
            "follower" => Ok(Self::Follower),
            "observer" => Ok(Self::Observer),
            "standalone" => Ok(Self::Standalone),
            "read-only" => Ok(Self::ReadOnly),
            _ => Err(UnknownMode(text.to_owned())),
        }
    }
}

impl fmt::Display for Mode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}
