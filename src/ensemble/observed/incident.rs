//! Recognises the lines of a server's log that explain an election, such as a slow fsync or a
//! timeout. It holds the maximum age of a reported election.

use std::time::Duration;

use crate::ensemble::log_lines;
use crate::ensemble::max_buffer_errors::rejected_length;

/// The maximum age of a reported election, in seconds.
pub(crate) const RECENT_SECONDS: u32 = 3_600;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Incident {
    /// The server joined a quorum, which ends the incidents before it.
    Joined,
    /// A snapshot took this long (`ZooKeeperServer.takeSnapshot`). On its own, that is no fault.
    Snapshot(Duration),
    /// A sync of the transaction log took this many milliseconds (`FileTxnLog.commit`).
    DiskStall(u64),
    /// A follower heard nothing from its leader for `syncLimit` ticks.
    SilentLeader,
    /// A follower and a new leader did not get in sync within `initLimit` ticks.
    InitTimeout,
    /// A follower could not read a transaction of this many bytes.
    LargeTransaction(u32),
}

/// Collects the incidents of a log, line by line.
#[derive(Default)]
pub(crate) struct IncidentScanner {
    pub(crate) found: Vec<Incident>,
    previous: String,
    /// Whether the lines are the stack trace of the last incident.
    is_in_trace: bool,
}

impl IncidentScanner {
    /// Both limits end with the same exception, so only its stack trace tells them apart.
    pub(crate) fn add(&mut self, line: &str) {
        if !line.trim_start().starts_with("at ") {
            let incident = Incident::parse(&self.previous, line);
            self.is_in_trace = incident == Some(Incident::SilentLeader);
            self.found.extend(incident);
            line.clone_into(&mut self.previous);
        } else if self.is_in_trace && line.contains("WithLeader(") {
            // The frame is `Learner.registerWithLeader` or `Learner.syncWithLeader`.
            self.found.pop();
            self.found.push(Incident::InitTimeout);
        }
    }
}

impl Incident {
    /// An exception is logged on the line after its message.
    pub(crate) fn parse(previous: &str, line: &str) -> Option<Self> {
        let is_timeout = line.ends_with("Read timed out");
        if previous.ends_with(log_lines::LOST_LEADER.text) {
            let silence = is_timeout.then_some(Self::SilentLeader);
            return silence.or(rejected_length(line).map(Self::LargeTransaction));
        }
        // With TLS, a follower already waits in the handshake. The other line is the leader's.
        if is_timeout && previous.contains(log_lines::UNREACHED_LEADER.text)
            || line.ends_with(log_lines::LATE_FOLLOWERS.text)
        {
            return Some(Self::InitTimeout);
        }
        if line.ends_with(log_lines::JOINED.text) {
            return Some(Self::Joined);
        }
        if let Some((_, rest)) = line.split_once(log_lines::SNAPSHOT_TAKEN.text) {
            let millis = rest.strip_suffix(" ms")?.parse().ok()?;
            return Some(Self::Snapshot(Duration::from_millis(millis)));
        }
        let (_, rest) = line.split_once(log_lines::SLOW_SYNC.text)?;
        let (millis, _) = rest.split_once(" took ")?.1.split_once("ms")?;
        millis.parse().ok().map(Self::DiskStall)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timeout_is_of_init_limit_only_before_the_sync() {
        let following = "WARN - Exception when following the leader";
        let handshake = "ERROR - Unexpected exception, connectToLeader exceeded. tries=0";
        let timeout = "java.net.SocketTimeoutException: Read timed out";
        let (register, follow) = (
            "\tat org.apache.zookeeper.server.quorum.Learner.registerWithLeader(Learner.java:505)",
            "\tat org.apache.zookeeper.server.quorum.Follower.followLeader(Follower.java:123)",
        );
        let (silent, init) = (Some(Incident::SilentLeader), Some(Incident::InitTimeout));
        for (lines, expected) in [
            (vec![following, timeout, register, follow], init),
            (vec![following, timeout, follow], silent),
            (
                vec![
                    following,
                    timeout,
                    following,
                    "java.io.EOFException",
                    register,
                ],
                silent,
            ),
            (vec![handshake, timeout], init),
            (
                vec![
                    handshake,
                    "java.net.SocketTimeoutException: Connect timed out",
                ],
                None,
            ),
        ] {
            let mut scanner = IncidentScanner::default();
            for line in &lines {
                scanner.add(line);
            }
            assert_eq!(scanner.found, Vec::from_iter(expected), "{lines:?}");
        }
    }
}
