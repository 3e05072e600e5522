//! Why a file or folder is neither a backup nor the data of a server. Reads none.

use std::io;
use std::path::PathBuf;

use crate::zookeeper::copy::file::BadSnapshot;
use crate::zookeeper::copy::log::BadLog;

/// Why a file is no backup.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NoBackup {
    /// It cannot be read, or is no tar archive.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// Its compression does not end as it should.
    #[error("it is damaged or cut short: {0}")]
    Damaged(io::Error),
    /// Its manifest says something else.
    #[error("its manifest is not known: was it made by a later version of kubectl zk?")]
    Manifest,
    /// The snapshot is not the one that the manifest names.
    #[error("it is damaged: the snapshot's checksum is not that of its manifest")]
    Sum,
    /// It has neither a manifest nor a whole snapshot.
    #[error("it has neither the manifest of a backup nor a server's snapshot")]
    Other,
    /// What `backup` wrote, in the place of what a server has on its disk.
    #[error(
        "it has a manifest.json, so it is not a server's data: use the backup's file as it was written"
    )]
    Backup,
    /// A manifest alone.
    #[error("it is damaged: it has no snapshot")]
    Empty,
    /// An archive of several disks.
    #[error("it has the data of several servers, in {} and {}: unpack it, and name one folder", .0.display(), .1.display())]
    Several(PathBuf, PathBuf),
    /// A server's newest snapshot, compressed by a rare method (`snapshot.compression.method`).
    #[error("{0} cannot be read: uncompress it first")]
    Snappy(String),
    /// A server's snapshot.
    #[error("{0}: {1}")]
    Snapshot(String, BadSnapshot),
    /// A server's transaction log.
    #[error("{0}: {1}")]
    Log(String, BadLog),
}

/// Why nothing is made of a file.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unfit {
    /// It is none.
    #[error(transparent)]
    NoBackup(#[from] NoBackup),
    /// Its snapshot is damaged.
    #[error(transparent)]
    Snapshot(#[from] BadSnapshot),
    /// Its snapshot is another one than was written.
    #[error("it is damaged: its data does not have the digest that it should have")]
    Digest,
}
