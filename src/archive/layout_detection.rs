//! Decides what a list of files is: a backup, a server's data directory, or a wrapper around one file.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::archive::container::file_listing::Entry;
use crate::archive::container::file_listing::Listing;
use crate::archive::container::file_listing::Location;
use crate::archive::container::file_listing::Role;
use crate::archive::container::file_listing::VERSION_2;
use crate::archive::container::file_listing::split;
use crate::archive::format_detection::Format;
use crate::archive::read_error::LISTED;
use crate::archive::read_error::ReadError;

pub(super) enum Layout<'a> {
    /// Holds the manifest.
    Backup(&'a Entry),
    DataDir(DataDir<'a>),
    Snapshot(&'a Entry),
    /// An archive around one other archive or snapshot, as download pages make it.
    Wrapper(&'a Entry),
}

/// The files of one server.
#[derive(Default)]
pub(super) struct DataDir<'a> {
    /// The newest comes first.
    pub(super) snapshots: Vec<(i64, &'a Entry)>,
    /// The oldest comes first.
    pub(super) logs: Vec<(i64, &'a Entry)>,
    pub(super) current_epoch: Option<&'a Entry>,
    /// The other files, which may still hold newer data.
    pub(super) strays: Vec<&'a Entry>,
}

/// Snapshots or logs with their zxids, by folder.
type Folders<'a> = BTreeMap<&'a str, Vec<(i64, &'a Entry)>>;

impl<'a> Layout<'a> {
    /// A single file is recognised by its content alone.
    pub(super) fn of_file(entry: &'a Entry) -> Self {
        if entry.format == Format::Snapshot {
            return Self::Snapshot(entry);
        }
        Self::DataDir(DataDir {
            logs: vec![(entry.first_zxid.unwrap_or(0), entry)],
            ..DataDir::default()
        })
    }

    pub(super) fn of(listing: &'a Listing, is_folder: bool) -> Result<Self, ReadError> {
        let mut snapshots = Folders::new();
        let mut logs = Folders::new();
        let mut manifests: Vec<&Entry> = Vec::new();
        for entry in listing.entries.values() {
            match entry.role {
                Role::Snapshot(zxid) => snapshots
                    .entry(entry.folder())
                    .or_default()
                    .push((zxid, entry)),
                Role::Log(zxid) => logs.entry(entry.folder()).or_default().push((zxid, entry)),
                Role::Manifest => manifests.push(entry),
                Role::CurrentEpoch | Role::Other => {}
            }
        }
        if snapshots.is_empty() && logs.is_empty() {
            return manifests
                .first()
                .map_or_else(|| wrapper(listing, is_folder), |it| Ok(Self::Backup(it)));
        }
        // Other tools also write a manifest.json, and a server may have run on an unpacked backup.
        manifests
            .retain(|it| snapshots.contains_key(it.folder()) && !logs.contains_key(it.folder()));
        manifests.retain(|it| it.folder() == VERSION_2 || !snapshots.contains_key(VERSION_2));
        let Some(manifest) = manifests.first() else {
            return data_dir(listing, snapshots, logs).map(Self::DataDir);
        };
        match snapshots
            .keys()
            .chain(logs.keys())
            .find(|it| **it != manifest.folder())
        {
            Some(other) => Err(ReadError::SeveralBackups(
                shown(manifest.folder()),
                shown(other),
            )),
            None => Ok(Self::Backup(manifest)),
        }
    }
}

fn wrapper(listing: &Listing, is_folder: bool) -> Result<Layout<'_>, ReadError> {
    let readable: Vec<&Entry> = listing
        .entries
        .values()
        .filter(|it| it.format.is_readable())
        .collect();
    let is_in_log_folder = |it: &&&Entry| matches!(Role::of(split(it.folder()).1), Role::Log(_));
    if let Some(log) = readable.iter().find(is_in_log_folder) {
        return Err(ReadError::LogFolders(log.folder().to_owned()));
    }
    match readable[..] {
        [] => Err(ReadError::NoData(listing.examples.clone())),
        // The file names that `backup` generates sort by time.
        _ if is_folder => {
            let newest = readable.iter().rev().take(LISTED);
            Err(ReadError::Archives(
                newest.map(|it| it.path.clone()).collect(),
            ))
        }
        [only] => Ok(Layout::Wrapper(only)),
        [one, other, ..] => Err(ReadError::SeveralBackups(
            one.path.clone(),
            other.path.clone(),
        )),
    }
}

fn data_dir<'a>(
    listing: &'a Listing,
    mut snapshots: Folders<'a>,
    mut logs: Folders<'a>,
) -> Result<DataDir<'a>, ReadError> {
    // A restore keeps the old data in before/version-2, and people keep version-2.bak or version-2/old.
    let own = listing
        .data_folders
        .iter()
        .filter(|it| snapshots.contains_key(it.as_str()) || !logs.contains_key(it.as_str()));
    let roots: BTreeMap<&str, &str> = own.map(|it| (split(it).0, it.as_str())).collect();
    let is_beside_own =
        |folder: &str| ancestors(folder).any(|it| roots.get(it).is_some_and(|own| *own != folder));
    let is_current = |folder: &str| snapshots.contains_key(folder) && !is_beside_own(folder);
    let is_aside =
        |folder: &str| is_beside_own(folder) || ancestors(folder).skip(1).any(is_current);
    let old: BTreeSet<&str> = snapshots
        .keys()
        .copied()
        .filter(|it| is_aside(it))
        .collect();
    logs.retain(|folder, _| !old.contains(folder));
    // Logs in any other folder count only if there are none where a server would look.
    let is_expected =
        |folder: &str| snapshots.contains_key(folder) || listing.data_folders.contains(folder);
    if logs.keys().any(|it| is_expected(it)) {
        logs.retain(|folder, _| is_expected(folder));
    }
    snapshots.retain(|folder, _| !old.contains(folder));
    let mut snapshots = only_folder(snapshots)?;
    let mut logs = only_folder(logs)?;
    snapshots.sort_by_key(|(zxid, _)| Reverse(*zxid));
    logs.sort_by_key(|(zxid, _)| *zxid);
    let Some((_, first)) = snapshots.first().or(logs.first()) else {
        let own = roots.values().next().copied().unwrap_or_default();
        return Err(ReadError::OnlyOldData(
            shown(own),
            shown(old.first().unwrap_or(&"")),
        ));
    };
    let used: BTreeSet<&Location> = logs
        .iter()
        .chain(&snapshots)
        .map(|(_, it)| &it.location)
        .collect();
    let entries = || listing.entries.values();
    Ok(DataDir {
        current_epoch: entries()
            .find(|it| it.role == Role::CurrentEpoch && it.folder() == first.folder()),
        strays: entries()
            .filter(|it| !used.contains(&it.location))
            .filter(|it| !(old.contains(it.folder()) && is_superseded(it.folder())))
            .collect(),
        snapshots,
        logs,
    })
}

/// A restore in place and the start script leave these folders, whose data may well have higher zxids
/// than the current data.
fn is_superseded(folder: &str) -> bool {
    folder
        .split('/')
        .any(|it| it == "before" || matches!(it.split('.').next(), Some("seed" | "outdated")))
}

/// Returns the files of the one folder. Another folder does not count if it only has links to the same files.
fn only_folder(mut folders: Folders<'_>) -> Result<Vec<(i64, &Entry)>, ReadError> {
    let Some((&fullest, files)) = folders.iter().min_by_key(|(_, files)| Reverse(files.len()))
    else {
        return Ok(Vec::new());
    };
    let known: BTreeSet<&Location> = files.iter().map(|(_, it)| &it.location).collect();
    match folders
        .values()
        .flatten()
        .find(|(_, it)| !known.contains(&it.location))
    {
        Some((_, other)) => Err(ReadError::SeveralServers(
            shown(fullest),
            shown(other.folder()),
        )),
        None => Ok(folders.remove(fullest).unwrap_or_default()),
    }
}

/// The folder itself, then each folder above it.
fn ancestors(folder: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(folder), |it| (!it.is_empty()).then(|| split(it).0))
}

fn shown(folder: &str) -> String {
    if folder.is_empty() { "." } else { folder }.to_owned()
}
