//! Reads and writes the local files of `znode` commands such as `znode cp`, with a file size limit.

use std::collections::HashSet;
use std::fmt::Display;
use std::fs;
use std::io;
use std::io::Write as _;
use std::path::Path;
use std::path::PathBuf;

use walkdir::WalkDir;

use crate::engine::private_file;
use crate::ensemble::formatting::count;
use crate::ensemble::text_input;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::znode::flags::exclusion::Exclusion;
use crate::znode::zookeeper::directory_format;
use crate::znode::zookeeper::directory_format::LocalContent;
use crate::znode::zookeeper::directory_format::LocalEntry;
use crate::zookeeper::znode_data::DataStore;
use crate::zookeeper::znode_data::ZnodeData;

/// Far above any `jute.maxbuffer` that is in use.
const MAX_FILE_MIB: u64 = 256;

/// Reads a file, or standard input for `-`.
pub(crate) fn read(path: &Path) -> Result<Vec<u8>, Error> {
    let bytes = if file_argument::is_standard_input(path) {
        text_input::read_at_most(io::stdin(), MAX_FILE_MIB)
    } else {
        fs::File::open(path).and_then(|it| text_input::read_at_most(it, MAX_FILE_MIB))
    };
    bytes.map_err(|why| read_error(path, &why))
}

pub(crate) fn read_error(path: &Path, why: &dyn Display) -> Error {
    Error::new(
        Kind::Usage,
        format!("cannot read {}", file_argument::display_name(path)),
    )
    .caused_by(why.to_string())
}

/// Reads a file, or a directory with all in it that is not excluded.
pub(crate) fn read_all(
    ui: &Ui,
    root: &Path,
    exclusions: &[Exclusion],
) -> Result<Vec<LocalEntry>, Error> {
    let mut entries: Vec<LocalEntry> = Vec::new();
    let mut progress = Progress::transient(ui);
    let mut store = DataStore::default();
    let is_skipped = |path: &Path| {
        let relative = path.strip_prefix(root).unwrap_or(path);
        // Without its metadata file, a directory would be uploaded without its ACLs.
        path != root
            && !directory_format::is_part_of_directory(path)
            && (is_volume_internal(path)
                || exclusions
                    .iter()
                    .any(|it| it.matches(&relative.to_string_lossy())))
    };
    let walk = WalkDir::new(root).follow_links(true).sort_by_file_name();
    for entry in walk.into_iter().filter_entry(|it| !is_skipped(it.path())) {
        // A broken link is an error before the filter sees it.
        if entry
            .as_ref()
            .is_err_and(|why| why.path().is_some_and(is_skipped))
        {
            continue;
        }
        let entry = entry.map_err(|why| match why.io_error() {
            Some(cause) => read_error(why.path().unwrap_or(root), cause),
            None => read_error(root, &why),
        })?;
        let (path, kind) = (entry.path(), entry.file_type());
        if !kind.is_dir() && !kind.is_file() {
            return Err(read_error(path, &"it is neither a file nor a directory"));
        }
        let content = if kind.is_dir() {
            LocalContent::Directory
        } else {
            LocalContent::File(file_data(path, &mut store)?)
        };
        entries.push(LocalEntry {
            path: path.strip_prefix(root).unwrap_or(path).to_owned(),
            content,
            is_private: false,
        });
        progress.count("read", || count(entries.len(), "file"));
    }
    Ok(entries)
}

/// The kubelet keeps the files of a ConfigMap or Secret volume in a dated directory, and links to them through `..data`.
/// No key may begin with two dots.
fn is_volume_internal(path: &Path) -> bool {
    path.file_name()
        .is_some_and(|it| it.as_encoded_bytes().starts_with(b".."))
        && path.with_file_name("..data").is_symlink()
}

/// A file for which there is no memory is only opened now, and read when it is needed.
fn file_data(path: &Path, store: &mut DataStore) -> Result<ZnodeData, Error> {
    let metadata = fs::File::open(path).and_then(|it| it.metadata());
    let size = metadata.map_err(|why| read_error(path, &why))?.len();
    match usize::try_from(size)
        .ok()
        .filter(|_| size <= MAX_FILE_MIB << 20)
    {
        Some(size) if store.reserve(size) => read(path).map(ZnodeData::Memory),
        Some(size) => Ok(ZnodeData::File(path.into(), size)),
        None => Err(read_error(
            path,
            &format!("it is larger than {MAX_FILE_MIB} MiB"),
        )),
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileState {
    Missing,
    Same,
    Differs,
    /// A metadata file that is replaced without a question, because only its counters differ.
    OtherCounters,
}

pub(crate) fn location(root: &Path, entry: &LocalEntry) -> PathBuf {
    root.components().chain(entry.path.components()).collect()
}

/// Compares an entry with what exists. Only the root may be a symbolic link, because another could lead out of it.
pub(crate) fn compare(root: &Path, entry: &LocalEntry) -> Result<FileState, Error> {
    let path = location(root, entry);
    let existing = if path == root {
        fs::metadata(&path)
    } else {
        fs::symlink_metadata(&path)
    };
    let existing = match existing {
        Err(why) if why.kind() == io::ErrorKind::NotFound => None,
        other => Some(other.map_err(|why| read_error(&path, &why))?),
    };
    match (&entry.content, existing) {
        (LocalContent::Absent, None) => Ok(FileState::Same),
        (_, None) => Ok(FileState::Missing),
        (LocalContent::Directory, Some(it)) if it.is_dir() => Ok(FileState::Same),
        (LocalContent::File(data), Some(it))
            if it.is_file()
                && it.len() == data.size() as u64
                && ZnodeData::Memory(read(&path)?) == *data =>
        {
            Ok(FileState::Same)
        }
        (LocalContent::File(ZnodeData::Memory(json)), Some(it))
            if it.is_file()
                && entry.is_metadata()
                && directory_format::differ_only_in_counters(&read(&path)?, json) =>
        {
            Ok(FileState::OtherCounters)
        }
        (LocalContent::File(_) | LocalContent::Absent, Some(it)) if it.is_file() => {
            Ok(FileState::Differs)
        }
        (content, Some(it)) => {
            let is = match content {
                _ if it.is_symlink() => "a symbolic link",
                LocalContent::Directory => "not a directory",
                _ => "not a regular file",
            };
            Err(Error::new(
                Kind::Refused,
                format!("nothing was copied: {} is {is}", path.display()),
            )
            .hint("move it away, or copy to another place"))
        }
    }
}

/// Refuses to replace a metadata file that has the ACL or the name of a file which is not among `copied`. A later upload
/// would open that file to everyone.
pub(crate) fn refuse_orphans(
    root: &Path,
    entry: &LocalEntry,
    copied: &HashSet<&Path>,
) -> Result<(), Error> {
    if !entry.is_metadata() {
        return Ok(());
    }
    let described = directory_format::described_files(&read(&location(root, entry))?)
        .map(|name| entry.path.with_file_name(name));
    let Some(orphan) = described
        .filter(|it| !copied.contains(it.as_path()))
        .map(|it| root.join(it))
        .find(|it| it.exists())
    else {
        return Ok(());
    };
    let text = format!(
        "nothing was copied: {} is no longer in the source, and would lose its ACL or its name",
        orphan.display()
    );
    Err(Error::new(Kind::Refused, text).hint("delete it, or copy to a new directory"))
}

pub(crate) fn write(root: &Path, entry: &LocalEntry, state: FileState) -> Result<(), Error> {
    let path = location(root, entry);
    let written = match &entry.content {
        _ if state == FileState::Same => Ok(()),
        LocalContent::Directory => {
            let mut builder = fs::DirBuilder::new();
            #[cfg(unix)]
            std::os::unix::fs::DirBuilderExt::mode(
                &mut builder,
                if entry.is_private { 0o700 } else { 0o777 },
            );
            builder.recursive(path == root).create(&path)
        }
        LocalContent::Absent => fs::remove_file(&path),
        LocalContent::File(data) => data
            .read()
            .and_then(|it| write_file(&path, &it, entry.is_private, state)),
    };
    written.map_err(|why| file_argument::write_error(&path, why))
}

/// Writes a file atomically. A file that was missing is not replaced, because some file systems take two names for the same.
fn write_file(path: &Path, data: &[u8], is_private: bool, state: FileState) -> io::Result<()> {
    let path = if state == FileState::Differs {
        fs::canonicalize(path)?
    } else {
        std::path::absolute(path)?
    };
    let directory = path.parent().unwrap_or(&path);
    fs::create_dir_all(directory)?;
    #[cfg_attr(not(unix), expect(unused_mut, reason = "only Unix has file modes"))]
    let mut builder = tempfile::Builder::new();
    #[cfg(unix)]
    builder.permissions(fs::metadata(&path).map_or_else(
        |_| std::os::unix::fs::PermissionsExt::from_mode(0o666),
        |it| it.permissions(),
    ));
    let mut file = if is_private {
        private_file::new_in(directory)?
    } else {
        builder.tempfile_in(directory)?
    };
    file.write_all(data)?;
    if state == FileState::Missing {
        file.persist_noclobber(&path)?;
    } else {
        file.persist(&path)?;
    }
    Ok(())
}
