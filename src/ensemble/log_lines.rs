//! The lines of a server's log that the plugin reads, apart from those in `rejection`. `logback.xml`
//! keeps all of them on at every `--log-level`, and its test goes through both tables.

/// The text by which the current `logback.xml` differs from those that follow `--log-level` alone.
pub(crate) const KEEPS_LINES: &str = "${KEEP_INFO}";

/// The JVM flag with which an ensemble's owner replaces `logback.xml`.
pub(crate) const OWN_FILE: &str = "-Dlogback.configurationFile";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Level {
    #[default]
    Info,
    Warn,
    Error,
}

/// A message of ZooKeeper, or the exception that is logged with one.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LogLine {
    /// The classes or packages that log it, relative to `org.apache.zookeeper.server`.
    pub(crate) loggers: &'static [&'static str],
    pub(crate) level: Level,
    pub(crate) text: &'static str,
}

pub(crate) const fn line(
    level: Level,
    loggers: &'static [&'static str],
    text: &'static str,
) -> LogLine {
    LogLine {
        loggers,
        level,
        text,
    }
}

/// The logger of sessions and logins.
pub(crate) const SERVER: &[&str] = &["ZooKeeperServer"];

macro_rules! lines {
    ($($(#[$doc:meta])* $name:ident = $line:expr;)+) => {
        $($(#[$doc])* pub(crate) const $name: LogLine = $line;)+

        #[cfg(test)]
        pub(crate) const ALL: &[LogLine] = &[$($name),+];
    };
}

lines! {
    SASL_LOGIN = line(Level::Info, SERVER, ": adding SASL authorization");
    CERTIFICATE_LOGIN = line(Level::Info, &["auth.X509AuthenticationProvider"], "Authenticated Id '");
    SNAPSHOT_TAKEN = line(Level::Info, SERVER, "Snapshot taken in ");
    SLOW_SYNC = line(Level::Warn, &["persistence.FileTxnLog"], "fsync-ing the write ahead log in ");
    /// The end of `Peer state changed: following - broadcast` and of its `leading` variant.
    JOINED = line(Level::Info, &["quorum.QuorumPeer"], "ing - broadcast");
    NEW_ELECTION = line(Level::Info, &["quorum.FastLeaderElection"], "New election. My id");
    VOTE = line(Level::Info, &["quorum.FastLeaderElection"], "n.state:LOOKING, n.leader:");
    UNREACHED_PEER = line(Level::Warn, &["quorum.QuorumCnxManager"], " at election address ");
    LOST_LEADER = line(Level::Warn, &["quorum.Learner"], "Exception when following the leader");
    UNREACHED_LEADER = line(Level::Error, &["quorum.Learner"], "connectToLeader exceeded");
    LATE_FOLLOWERS = line(Level::Warn, &["quorum.Leader"], "Perhaps the initTicks need to be increased.");
    /// The end of the class name of whatever keeps a server out of the quorum or from serving TLS.
    EXCEPTION = line(Level::Warn, &["quorum", "NettyServerCnxnFactory"], "Exception");
}
