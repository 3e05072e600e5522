//! Lists the files of a folder or an archive, and classifies them by name and first bytes.
//! It holds the limits on the number of files and on the size of a name, a manifest and a
//! transaction log, and the lists of usual data folders and of compressed suffixes.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::io::Read;
use std::path::PathBuf;

use crate::archive::format_detection;
use crate::archive::format_detection::Format;
use crate::archive::read_error::LISTED;
use crate::archive::read_error::ReadError;
use crate::ui::format::units::size;
use crate::zookeeper::snapshot::txn_log;

pub(crate) const MANIFEST: &str = "manifest.json";
pub(crate) const SECRETS: &str = "secrets.json";

/// The folder that a server creates in its `dataDir` and in its `dataLogDir`.
pub(crate) const VERSION_2: &str = "version-2";

/// The usual names of the folders with a server's data.
pub(crate) const DATA_FOLDERS: [&str; 3] = [VERSION_2, "data", "datalog"];

pub(crate) const MAX_MANIFEST: u64 = 8 << 20;
pub(super) const MAX_ENTRIES: usize = 100_000;
pub(super) const MAX_NAME: usize = 4096;

/// By default, a server starts a new log after 4 GiB at the latest (`snapSizeLimitInKb`).
pub(crate) const MAX_LOG: u64 = 16 << 30;

/// An archive is not read past a file of this size that has the name of a snapshot or a log, but other content.
const MAX_MISNAMED: u64 = 1 << 30;

const COMPRESSED_SUFFIXES: [&str; 5] = ["gz", "snappy", "zst", "xz", "bz2"];

/// The role of a file, by its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Manifest,
    /// Holds the last zxid before the server began to write the snapshot.
    Snapshot(i64),
    /// Holds the first zxid of the log.
    Log(i64),
    CurrentEpoch,
    Other,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Location {
    /// A position in an archive.
    Index(usize),
    /// A canonical path on this machine.
    Path(PathBuf),
    /// The target of a dangling link.
    Link(String),
}

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// The path within the container, separated by `/`.
    pub(crate) path: String,
    pub(crate) role: Role,
    pub(crate) location: Location,
    pub(crate) format: Format,
    /// The first transaction, if the content is an uncompressed log.
    pub(crate) first_zxid: Option<i64>,
}

#[derive(Debug, Default)]
pub(crate) struct Listing {
    /// The links and the files that may hold data, by path. As in tar, a later file replaces an earlier one.
    pub(crate) entries: BTreeMap<String, Entry>,
    /// Every folder named `version-2`, even an empty one.
    pub(crate) data_folders: BTreeSet<String>,
    /// The first few files of any kind, for messages.
    pub(crate) examples: Vec<String>,
    count: usize,
}

impl Role {
    pub(crate) fn of(name: &str) -> Self {
        let stem = match name.rsplit_once('.') {
            Some((stem, suffix)) if COMPRESSED_SUFFIXES.contains(&suffix) => stem,
            _ => name,
        };
        let zxid = |prefix: &str| i64::from_str_radix(stem.strip_prefix(prefix)?, 16).ok();
        match name {
            MANIFEST => Self::Manifest,
            "currentEpoch" => Self::CurrentEpoch,
            _ => (zxid("snapshot.").map(Self::Snapshot))
                .or_else(|| zxid("log.").map(Self::Log))
                .unwrap_or(Self::Other),
        }
    }
}

impl Entry {
    pub(super) fn new(path: String, location: Location, head: &[u8]) -> Self {
        Self {
            role: Role::of(split(&path).1),
            path,
            location,
            format: Format::of(head),
            first_zxid: txn_log::first_zxid(head),
        }
    }

    pub(crate) fn folder(&self) -> &str {
        split(&self.path).0
    }

    pub(crate) fn name(&self) -> &str {
        split(&self.path).1
    }

    /// The zxid in the name of a snapshot or a log.
    pub(crate) fn zxid(&self) -> Option<i64> {
        match self.role {
            Role::Snapshot(zxid) | Role::Log(zxid) => Some(zxid),
            _ => None,
        }
    }

    fn check_size(&self, bytes: u64) -> Result<(), ReadError> {
        let is_archived = matches!(self.location, Location::Index(_));
        let limit = match self.role {
            Role::Snapshot(_) | Role::Log(_)
                if is_archived && MAX_MISNAMED <= bytes && !self.format.is_readable() =>
            {
                return Err(ReadError::Format(self.format).in_file(&self.path));
            }
            Role::Manifest => MAX_MANIFEST,
            Role::Log(_) => MAX_LOG,
            _ => u64::MAX,
        };
        if limit < bytes {
            let text = format!(
                "{} has {}, and the limit is {}",
                self.path,
                size(bytes),
                size(limit)
            );
            return Err(ReadError::Limit(text));
        }
        Ok(())
    }
}

impl Listing {
    /// Counts an entry of any kind, and returns its normalised path.
    pub(super) fn add_name(&mut self, name: &str) -> Result<String, ReadError> {
        self.count += 1;
        if MAX_ENTRIES < self.count {
            return Err(too_many_entries());
        }
        if MAX_NAME < name.len() {
            return Err(name_too_long());
        }
        let path = normalise(name);
        let is_metadata = path.starts_with("__MACOSX/");
        if let Some(start) = format!("/{path}/")
            .rfind(&format!("/{VERSION_2}/"))
            .filter(|_| !is_metadata)
        {
            self.data_folders
                .insert(path[..start + VERSION_2.len()].to_owned());
        }
        Ok(path)
    }

    pub(super) fn add_file(
        &mut self,
        path: String,
        location: Location,
        bytes: u64,
        content: impl Read,
    ) -> Result<(), ReadError> {
        let entry = Entry::new(path, location, &format_detection::head(content)?);
        entry.check_size(bytes)?;
        self.add_example(entry.path.clone());
        if entry.role != Role::Other
            || entry.format.is_readable()
            || entry.name() == SECRETS
            || entry.name().starts_with("log.")
        {
            self.entries.insert(entry.path.clone(), entry);
        }
        Ok(())
    }

    /// A target that starts with `/` is relative to the container, and any other to the link's folder.
    pub(super) fn add_link(&mut self, path: String, target: String) -> Result<(), ReadError> {
        if MAX_NAME < target.len() {
            return Err(name_too_long());
        }
        // tar stores a file that it is given twice as a link to itself.
        if normalise(&target) == path && self.entries.contains_key(&path) {
            return Ok(());
        }
        self.add_example(format!("{path} (a link to {target})"));
        self.entries
            .insert(path.clone(), Entry::new(path, Location::Link(target), &[]));
        Ok(())
    }

    fn add_example(&mut self, text: String) {
        if self.examples.len() < LISTED / 2 {
            self.examples.push(text);
        }
    }

    /// Gives each link the content of its target, if that is in the same archive.
    pub(super) fn resolve_links(&mut self) {
        let is_link = |it: &&Entry| matches!(it.location, Location::Link(_));
        let links: Vec<Entry> = self.entries.values().filter(is_link).cloned().collect();
        for Entry {
            path,
            role,
            location,
            ..
        } in links
        {
            let Location::Link(target) = location else {
                continue;
            };
            let base = if target.starts_with('/') {
                ""
            } else {
                split(&path).0
            };
            let target = normalise(&format!("{base}/{target}"));
            let folder = format!("{target}/");
            if let Some(file) = self.entries.get(&target).cloned() {
                self.entries
                    .insert(path.clone(), Entry { path, role, ..file });
            } else if self
                .entries
                .range(folder.clone()..)
                .next()
                .is_some_and(|(it, _)| it.starts_with(&folder))
            {
                // The files of a folder are found under its real name.
                self.entries.remove(&path);
            }
        }
    }
}

/// Splits a path into its folder and its name.
pub(crate) fn split(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}

/// Some zip tools of Windows separate names by backslashes.
fn normalise(path: &str) -> String {
    let mut names: Vec<&str> = Vec::new();
    for name in path.split(['/', '\\']) {
        match name {
            "" | "." => {}
            ".." if names.last().is_some_and(|last| *last != "..") => drop(names.pop()),
            name => names.push(name),
        }
    }
    names.join("/")
}

pub(super) fn too_many_entries() -> ReadError {
    ReadError::Limit(format!(
        "it has more than {MAX_ENTRIES} files, which is the limit"
    ))
}

fn name_too_long() -> ReadError {
    ReadError::Limit(format!(
        "a file name in it is longer than {MAX_NAME} bytes, which is the limit"
    ))
}
