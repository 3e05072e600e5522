//! The steps of `restore`, `clone` and `repair --quorum`, as `--dry-run` and `-o` show them.

use std::collections::BTreeSet;
use std::fmt;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::ServerId;
use crate::ensemble::formatting::count;
use crate::ensemble::formatting::servers;

/// A step that restores data.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
#[schemars(inline)]
pub(crate) enum RestoreStep {
    /// Back the ensemble up before its data is replaced.
    BackUp {
        /// The local folder for the backup.
        folder: String,
    },
    /// Delete all StatefulSets, and wait until their pods are gone.
    StopAll,
    /// Copy disks to the local machine, and select the newest data.
    ReadDisks {
        /// The servers whose disks are read.
        servers: BTreeSet<ServerId>,
    },
    /// Delete disks with all their data.
    DeleteDisks {
        /// The servers whose disks are deleted.
        servers: BTreeSet<ServerId>,
    },
    /// Create the disk of server 1, or reuse the empty one of an interrupted run.
    CreateDisk,
    /// Write the data to the disk of server 1, beside any existing data.
    WriteData,
    /// Record the point after which `restore --undo` is not possible.
    Commit,
    /// Replace the old data of server 1, and keep it in `/data/before`.
    SwapData,
    /// Give the ensemble a new UUID, so that no old disk can join.
    RotateUuid,
    /// Create the ensemble's objects, and wait for its quorum.
    StartWithNewData,
    /// Cancel a restore, and start the servers with their old data.
    StartWithOldData,
    /// Delete the data that server 1 keeps from before a restore.
    DeleteOldData {
        /// The size of that data.
        bytes: u64,
    },
    /// Create missing znodes.
    CreateZnodes {
        /// The number of znodes.
        znodes: usize,
    },
    /// Overwrite the data of existing znodes.
    OverwriteZnodes {
        /// The number of znodes.
        znodes: usize,
    },
    /// Give existing znodes their earlier ACLs.
    RestoreAcls {
        /// The number of znodes.
        znodes: usize,
    },
    /// Raise data versions to their values in the backup.
    RaiseVersions {
        /// The number of writes.
        writes: u64,
    },
    /// Advance the counters for sequential znodes to their values in the backup.
    AdvanceCounters {
        /// The number of sequence numbers that are skipped.
        skipped: u64,
    },
}

impl fmt::Display for RestoreStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |ids: &BTreeSet<ServerId>| servers(ids.iter().copied());
        match self {
            Self::BackUp { folder } => write!(f, "back up the ensemble to the folder {folder:?}"),
            Self::StopAll => f.write_str("stop all servers"),
            Self::ReadDisks { servers } => write!(
                f,
                "copy the data of {} to this machine, and select the newest",
                list(servers)
            ),
            Self::DeleteDisks { servers } => write!(f, "delete the data of {}", list(servers)),
            Self::CreateDisk => f.write_str("create a disk for server 1"),
            Self::WriteData => f.write_str("write the data to the disk of server 1"),
            Self::Commit => {
                f.write_str("commit to the new data, after which --undo is not possible")
            }
            Self::SwapData => f.write_str("move the old data of server 1 to /data/before"),
            Self::RotateUuid => {
                f.write_str("give the ensemble a new UUID, so that no old disk can join")
            }
            Self::StartWithNewData => f.write_str("start server 1, and let the others join"),
            Self::StartWithOldData => f.write_str("start the servers with their old data"),
            Self::DeleteOldData { bytes } => write!(
                f,
                "delete {bytes} bytes of old data from the disk of server 1"
            ),
            Self::CreateZnodes { znodes } => write!(f, "create {}", count(*znodes, "znode")),
            Self::OverwriteZnodes { znodes } => {
                write!(f, "overwrite the data of {}", count(*znodes, "znode"))
            }
            Self::RestoreAcls { znodes } => {
                write!(f, "restore the ACLs of {}", count(*znodes, "znode"))
            }
            Self::RaiseVersions { writes } => {
                write!(f, "raise data versions with {}", count(*writes, "write"))
            }
            Self::AdvanceCounters { skipped } => {
                write!(f, "advance the counters for sequential znodes by {skipped}")
            }
        }
    }
}
