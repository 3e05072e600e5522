//! Lists the signs that readable data may be incomplete, with the words of each warning and the
//! hints, such as `--allow-inexact`. It also says which of them a crash can explain.

use crate::zookeeper::snapshot::txn_log::Ending;

/// The number of flaws that a message lists.
const LISTED: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Flaw {
    #[error("it has no transaction log")]
    NoLog,
    #[error("{0} is a link to {1}, which is missing")]
    Link(String, String),
    #[error("{0} {1}")]
    LogEnding(String, Ending),
    #[error("the transactions between {0:#x} and {1:#x} are missing")]
    Gap(i64, i64),
    #[error(
        "{0} shows that the server reached transaction {1:#x}, which is not in the logs that were read"
    )]
    Unreached(String, i64),
    #[error("the logs do not lead up to {0}, which cannot be read")]
    SkippedSnapshot(String),
    #[error("{0} was not used, although it reaches transaction {1:#x}")]
    Ignored(String, i64),
    #[error("{0} may have been renamed, as nothing else shows the epoch in its name")]
    Renamed(String),
    #[error("{0} may have been renamed, as it lacks transaction {1:#x}")]
    OlderThanName(String, i64),
    #[error("it has no snapshot, and nothing shows that {0:#x} was the first transaction")]
    UnknownStart(i64),
    #[error("its digest is not the one that the server computed")]
    Digest,
    #[error("when it was made, the digests differed or the server's logs were incomplete")]
    Unverified,
    #[error("it lacks the ACL of znode {0:?}")]
    MissingAcl(String),
    #[error(
        "its manifest.json has no checksum, and says replicas: {0} while the member list in the data has {1}"
    )]
    Replicas(u64, u64),
}

impl Flaw {
    /// Whether a crash can leave a disk like this without losing an acknowledged write. In a copy of unknown origin, the same may
    /// be the result of an incomplete transfer.
    pub(crate) fn follows_from_crash(&self) -> bool {
        match self {
            // The server was receiving that snapshot from the leader.
            Self::SkippedSnapshot(_) => true,
            Self::LogEnding(_, ending) => {
                !matches!(ending, Ending::Cut | Ending::Hole | Ending::Zeros)
            }
            _ => false,
        }
    }
}

pub(crate) fn describe(flaws: &[Flaw]) -> String {
    let mut listed: Vec<String> = flaws.iter().take(LISTED).map(Flaw::to_string).collect();
    if LISTED < flaws.len() {
        listed.push(format!("and {} more", flaws.len() - LISTED));
    }
    listed.join("; ")
}

/// Returns a hint for obtaining complete data.
pub(crate) fn remedy(flaws: &[Flaw]) -> &'static str {
    match flaws.first() {
        Some(Flaw::NoLog) => {
            "if the server has a dataLogDir, such as /datalog in the official image, copy that too, and name the folder that has both; only a server that has had no client since its restore has no log"
        }
        Some(Flaw::Ignored(..) | Flaw::Renamed(_) | Flaw::OlderThanName(..)) => {
            "give the server's files their original names, and name a folder that has only them"
        }
        _ if flaws.iter().all(Flaw::follows_from_crash) => {
            "copy it again; if the server's own disk is the same, a crash probably left it so, and restore --allow-inexact accepts it"
        }
        Some(Flaw::Link(..)) => "copy the data again and follow links: tar -h, or cp -L",
        Some(Flaw::Unverified | Flaw::MissingAcl(_)) => {
            "make another backup, or use an earlier one"
        }
        Some(Flaw::Replicas(..)) => {
            "use the compressed file that backup wrote, whose checksum covers the manifest"
        }
        _ => "copy the data again, best from a stopped server, or use another server's data",
    }
}
