//! Words the error messages and hints for a backup or a data directory that cannot be read.

use std::io;
use std::path::Path;
use std::path::PathBuf;

use crate::archive::format_detection::Format;
use crate::error::Error;
use crate::error::Kind;
use crate::text::shell;
use crate::zookeeper::snapshot::file_format::BadSnapshot;
use crate::zookeeper::snapshot::txn_log::BadLog;

/// The number of files that a message lists.
pub(super) const LISTED: usize = 10;

const ACCEPTED: &str = "name a file that `kubectl zk backup` wrote, a server's data directory, a tar or zip archive of either, or a snapshot";
const COPY_AGAIN: &str = "if the damage came from copying, copy it again; otherwise use another backup or another server's data";

#[derive(Debug, thiserror::Error)]
pub(crate) enum ReadError {
    #[error(transparent)]
    Io(io::Error),
    #[error("cannot write a temporary file in {}: {}", .0.display(), .1)]
    TempFolder(PathBuf, String),
    #[error("it is {0}")]
    Format(Format),
    #[error("it is {0}, and its content is {1}")]
    Content(Format, Format),
    #[error("it is {0} that is cut short")]
    Truncated(Format),
    #[error("it is {0} that is damaged")]
    Damaged(Format),
    #[error("it is encrypted with age, and no key was given")]
    NoKey,
    #[error("it is not encrypted to any key that was given")]
    WrongKey,
    /// The cipher cannot tell a cut within a chunk from other damage.
    #[error("it is an encrypted file that is cut short or damaged")]
    Undecryptable,
    /// The input exceeds a limit on its size.
    #[error("{0}")]
    Limit(String),
    #[error("it is {0} that needs more memory to decompress than the limit of {1} MiB")]
    Window(Format, u32),
    #[error("{name} is a link to {target}, which is missing")]
    Link { name: String, target: String },
    /// Holds some of the files that were found instead.
    #[error("{}", no_data(.0))]
    NoData(Vec<String>),
    #[error("it is a folder with archives in it: name one of them")]
    Archives(Vec<String>),
    #[error("it has a folder for each transaction log, such as {0}, as Exhibitor stores them")]
    LogFolders(String),
    #[error("it has the data of several servers, in {0} and {1}")]
    SeveralServers(String, String),
    #[error("it has more than one backup or data directory: {0} and {1}")]
    SeveralBackups(String, String),
    #[error(
        "it has no snapshot, and its transaction logs start at {0:#x}, not at the first transaction"
    )]
    NoSnapshot(i64),
    #[error("it is a backup's manifest without the file {0} that holds the data")]
    ManifestAlone(String),
    #[error("its manifest.json is damaged at line {0}")]
    ManifestSyntax(usize),
    #[error("its manifest.json is not that of a backup of kubectl zk")]
    ManifestForeign,
    #[error("its folder {0} has no data, and {1} looks like older data that was put aside")]
    OnlyOldData(String, String),
    #[error("its manifest.json is of version {0:?}, which this plugin version does not know")]
    ManifestVersion(String),
    #[error("its manifest.json is damaged or was edited: its checksum is wrong")]
    ManifestChecksum,
    #[error("it is damaged: the field {0} of its manifest.json does not match the data")]
    ManifestMismatch(&'static str),
    #[error(transparent)]
    Snapshot(BadSnapshot),
    #[error(transparent)]
    Log(BadLog),
    /// A damaged log record, preceded by `intact` valid bytes.
    #[error("{why}")]
    LogRecord {
        why: BadLog,
        intact: usize,
        name: String,
    },
    /// An error in one file of a folder or an archive.
    #[error("{0}: {1}")]
    InFile(String, Box<Self>),
}

fn no_data(found: &[String]) -> String {
    if found.is_empty() {
        return "it has no files".to_owned();
    }
    format!(
        "it has no backup, no snapshot.ZXID and no log.ZXID, but files such as {}",
        found.join(", ")
    )
}

impl ReadError {
    /// Replaces a decoder's error by ours. Errors of the operating system and of an outer decoder pass through.
    pub(super) fn decoding(format: Format, error: io::Error) -> Self {
        match Self::from(error) {
            Self::Io(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                Self::Truncated(format)
            }
            Self::Io(error) if error.raw_os_error().is_none() => match format {
                Format::Age => Self::Undecryptable,
                _ => Self::Damaged(format),
            },
            other => other,
        }
    }

    /// Names the file in which the error occurred.
    pub(super) fn in_file(self, name: &str) -> Self {
        match self {
            Self::TempFolder(..) | Self::Link { .. } | Self::InFile(..) => self,
            other => Self::InFile(name.to_owned(), Box::new(other)),
        }
    }

    /// Whether the data itself is at fault, rather than this machine or a limit of the plugin.
    pub(crate) fn is_damage(&self) -> bool {
        match self {
            Self::InFile(_, inner) => inner.is_damage(),
            Self::Io(_)
            | Self::TempFolder(..)
            | Self::Limit(_)
            | Self::Window(..)
            | Self::NoKey
            | Self::WrongKey => false,
            _ => true,
        }
    }

    /// Converts to a user-facing error. `what` describes the failed operation, and `path` is the
    /// user's argument.
    pub(crate) fn explain(self, what: String, path: &Path) -> Error {
        let hints = self.hints(path);
        let error = match self {
            Self::TempFolder(..) => Error::new(Kind::Usage, self.to_string()),
            cause => Error::new(Kind::Usage, what).caused_by(cause),
        };
        hints.into_iter().fold(error, Error::hint)
    }

    fn hints(&self, path: &Path) -> Vec<String> {
        let hint = match self {
            Self::Io(_) => return Vec::new(),
            Self::InFile(_, inner) => match **inner {
                Self::Format(Format::Foreign(_) | Format::Age) => return inner.hints(path),
                Self::Format(_) => COPY_AGAIN,
                _ => return inner.hints(path),
            },
            Self::LogRecord { intact, name, .. } => {
                let cut = format!(
                    "as a last resort, give up all writes from there on: in an unpacked copy, delete the later logs, run truncate -s {intact} {}, and restore it with --allow-inexact",
                    shell::quote(name)
                );
                return vec![COPY_AGAIN.to_owned(), cut];
            }
            Self::Archives(names) => {
                let quoted = |name: &String| shell::quote(&path.join(name).to_string_lossy());
                return names.iter().map(quoted).collect();
            }
            Self::TempFolder(folder, _) if *folder == std::env::temp_dir() => {
                "set TMPDIR to a folder that has room for the uncompressed data"
            }
            Self::TempFolder(..) => "choose a folder that has room for twice the uncompressed data",
            Self::NoKey => "add --decrypt-with FILE, with the key file that age-keygen wrote",
            Self::WrongKey => {
                "use the key file whose public key was given to --encrypt-to; `age-keygen -y FILE` prints a file's public key"
            }
            Self::Format(Format::Foreign(_) | Format::Age) | Self::Content(_, Format::Age) => {
                "unpack or decrypt it first, and name the result"
            }
            Self::Format(Format::Utf16) => {
                "Windows PowerShell turns binary output into text when you redirect it with >: copy the data again with -o FILE or kubectl cp"
            }
            Self::Format(Format::Empty) | Self::Content(_, Format::Empty) => {
                "the command that wrote it may have failed: copy it again, or use another backup"
            }
            Self::Format(_) | Self::Content(..) | Self::NoData(_) | Self::ManifestForeign => {
                ACCEPTED
            }
            Self::OnlyOldData(..) => {
                "to use the older data, name its folder; unpack an archive first"
            }
            Self::Window(Format::Xz, _) => "decompress it with xz -d, and name the result",
            Self::Window(..) => "decompress it with zstd -d -M2048MB, and name the result",
            Self::LogFolders(_) => {
                "copy the newest file of each folder log.ZXID into one new folder, as log.ZXID.gz, and name that folder"
            }
            Self::Limit(_) => "check that you named the right file",
            Self::Link { .. } => "copy the data again and follow links: tar -h, or cp -L",
            Self::SeveralServers(..) | Self::SeveralBackups(..) if path.is_dir() => {
                "name one of them"
            }
            Self::SeveralServers(..) | Self::SeveralBackups(..) => {
                "unpack it, and name one of them"
            }
            Self::NoSnapshot(_) => {
                "copy the server's dataDir as well as its dataLogDir, and name the folder that has both"
            }
            Self::ManifestVersion(_) => {
                "if a later plugin version wrote it, upgrade: kubectl krew upgrade zk"
            }
            Self::ManifestChecksum => {
                "use another copy; if you edited it, remove its field \"checksum\""
            }
            Self::ManifestSyntax(_) | Self::ManifestMismatch(_) => {
                "use another copy; or unpack it and name its snapshot file, which has the data without the settings"
            }
            Self::Truncated(_)
            | Self::Damaged(_)
            | Self::Undecryptable
            | Self::ManifestAlone(_)
            | Self::Snapshot(_)
            | Self::Log(_) => COPY_AGAIN,
        };
        vec![hint.to_owned()]
    }
}

/// Readers and writers carry a [`ReadError`] through other crates inside an [`io::Error`].
impl From<ReadError> for io::Error {
    fn from(error: ReadError) -> Self {
        Self::other(error)
    }
}

impl From<io::Error> for ReadError {
    fn from(error: io::Error) -> Self {
        error.downcast().unwrap_or_else(|error| match error.kind() {
            // This is how the snapshot and log parsers report their limits.
            io::ErrorKind::FileTooLarge => Self::Limit(error.to_string()),
            _ => Self::Io(error),
        })
    }
}

impl From<BadSnapshot> for ReadError {
    fn from(error: BadSnapshot) -> Self {
        match error {
            BadSnapshot::Io(error) => error.into(),
            other => Self::Snapshot(other),
        }
    }
}

impl From<BadLog> for ReadError {
    fn from(error: BadLog) -> Self {
        match error {
            BadLog::Io(error) => error.into(),
            other => Self::Log(other),
        }
    }
}
