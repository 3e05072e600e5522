//! Recognises the lines of a server's log that explain an election.

use crate::ensemble::max_buffer_errors::rejected_length;

/// The maximum age of a reported election, in seconds.
pub(crate) const RECENT_SECONDS: u32 = 3_600;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Incident {
    /// A sync of the transaction log took this many milliseconds (`FileTxnLog.commit`).
    DiskStall(u64),
    /// A follower heard nothing from its leader for `syncLimit` ticks.
    SilentLeader,
    /// A follower could not read a transaction of this many bytes.
    LargeTransaction(u32),
}

impl Incident {
    /// An exception is logged on the line after its message.
    pub(crate) fn parse(previous: &str, line: &str) -> Option<Self> {
        if previous.ends_with("Exception when following the leader") {
            let silence = line
                .ends_with("Read timed out")
                .then_some(Self::SilentLeader);
            return silence.or(rejected_length(line).map(Self::LargeTransaction));
        }
        let (_, rest) = line.split_once("fsync-ing the write ahead log in ")?;
        let (millis, _) = rest.split_once(" took ")?.1.split_once("ms")?;
        millis.parse().ok().map(Self::DiskStall)
    }
}
