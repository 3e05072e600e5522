//! The file of a backup: a compressed tar archive of `manifest.json` and the snapshot. In its place, what a server has on its disk is
//! read as well (`folder`). Must not know where the data comes from, nor what it is for.

pub(crate) mod bucket;
pub(crate) mod compression;
pub(crate) mod folder;
pub(crate) mod given;
pub(crate) mod no_backup;
pub(crate) mod parts;
pub(crate) mod summed;

use std::fs::File;
use std::io;
use std::io::Read;
use std::io::Seek as _;
use std::io::Write;
use std::path::Path;

use tar::Builder;
use tar::Header;

use crate::engine::archive::compression::Compression;
use crate::engine::archive::compression::uncompressed;
use crate::engine::archive::folder::Files;
use crate::engine::archive::given::Given;
use crate::engine::archive::no_backup::NoBackup;
use crate::engine::archive::summed::Summed;
use crate::ui::format::value;
use crate::view::API_VERSION;
use crate::view::backup::BackupView;
use crate::view::backup::KIND;
use crate::view::backup::Source;
use crate::zookeeper::copy::exact;
use crate::zookeeper::copy::exact::Since;
use crate::zookeeper::copy::file::BadSnapshot;

/// The name of the manifest.
const MANIFEST: &str = "manifest.json";

/// How much of a file has the manifest for certain, which comes first: more than one block of zstd.
pub(crate) const BEGINNING: u64 = 256 << 10;

/// How much is written before somebody may end it.
const PIECE: usize = 1 << 20;

/// What a tar archive is made of.
const BLOCK: u64 = 512;

/// A backup that is not packed.
pub(crate) struct Backup {
    pub(crate) manifest: BackupView,
    /// In a file that has no name, at its beginning.
    pub(crate) snapshot: File,
}

/// Writes a backup, piece by piece: between two of them others get their turn, and it may be dropped.
///
/// # Errors
/// It cannot be written, or the snapshot not be read.
pub(crate) async fn write<W: Write>(
    output: W,
    time: u64,
    backup: &mut Backup,
    compression: Compression,
) -> io::Result<W> {
    let Backup { manifest, snapshot } = backup;
    let mut builder = Builder::new(compression.to(output)?);
    let text = value::json(manifest).map_err(io::Error::other)?;
    let header = header(MANIFEST, text.len() as u64, time)?;
    builder.append(&header, text.as_bytes())?;
    let file = &manifest.snapshot;
    builder.append(&self::header(&file.name, file.size, time)?, io::empty())?;
    let mut piece = vec![0; PIECE];
    loop {
        let count = snapshot.read(&mut piece)?;
        if count == 0 {
            break;
        }
        builder.get_mut().write_all(&piece[..count])?;
        tokio::task::yield_now().await;
    }
    let rest = file.size.next_multiple_of(BLOCK) - file.size;
    io::copy(&mut io::repeat(0).take(rest), builder.get_mut())?;
    builder.into_inner()?.finish()
}

fn header(name: &str, size: u64, time: u64) -> io::Result<Header> {
    let mut header = Header::new_gnu();
    header.set_path(name)?;
    header.set_size(size);
    header.set_mode(0o600);
    header.set_mtime(time);
    header.set_cksum();
    Ok(header)
}

/// The tree as it was after the last transaction, in a file in `folder` that has no name, and its manifest.
///
/// # Errors
/// The tree is damaged, or the file cannot be written.
pub(crate) fn made(
    source: Source<'_>,
    tree: &mut File,
    since: &Since,
    folder: &Path,
) -> Result<Backup, BadSnapshot> {
    let file = tempfile::tempfile_in(folder)?;
    let (exact, output) = summed::written(file, |output| exact::write(tree, since, output))?;
    let (mut file, snapshot) = output.into_file(format!("snapshot.{:x}", exact.zxid));
    file.rewind()?;
    let mut manifest = BackupView::new(source, &exact, since.digest(), snapshot);
    if since.incomplete {
        manifest.verified = Some(false);
    }
    Ok(Backup {
        manifest,
        snapshot: file,
    })
}

/// The same, of what a server has on its disk.
fn made_of_folder(given: &Given) -> Result<Backup, NoBackup> {
    let (mut tree, since) = Files::of(given)?.read()?;
    let name = given.name();
    let source = Source {
        name: &name,
        namespace: "",
        uid: None,
        taken_at: String::new(),
        version: None,
        ensemble: None,
    };
    let made = made(source, &mut tree, &since, &std::env::temp_dir());
    made.map_err(|why| NoBackup::Snapshot(name.clone(), why))
}

/// The manifest of a backup; none of anything else.
pub(crate) fn manifest(file: impl Read) -> Option<BackupView> {
    let mut archive = tar::Archive::new(uncompressed(file).ok()?);
    let first = archive.entries().ok()?.next()?.ok()?;
    known(first)
}

/// A manifest, if this version knows what it says.
fn known(manifest: impl Read) -> Option<BackupView> {
    let manifest: BackupView = serde_json::from_reader(manifest).ok()?;
    let is_known = manifest.api_version == API_VERSION && manifest.kind == KIND;
    is_known.then_some(manifest)
}

/// Reads a backup: its manifest, and then the snapshot by `read`.
///
/// # Errors
/// It is none; what `read` fails with.
pub(crate) fn read<T, E: From<NoBackup>>(
    given: &Given,
    read: impl FnOnce(&BackupView, &mut dyn Read) -> Result<T, E>,
) -> Result<T, E> {
    let io = |error| E::from(NoBackup::Io(error));
    // A tar archive begins with the name of its first file.
    let Some(file) = given.beginning_with(MANIFEST.as_bytes()).map_err(io)? else {
        let mut backup = made_of_folder(given)?;
        return read(&backup.manifest, &mut backup.snapshot);
    };
    let mut archive = tar::Archive::new(file);
    let result = entries(&mut archive, read);
    // The checksum of the compression comes last. It alone covers the manifest, and it explains every other failure.
    io::copy(&mut archive.into_inner(), &mut io::sink()).map_err(NoBackup::Damaged)?;
    result
}

fn entries<T, E: From<NoBackup>>(
    archive: &mut tar::Archive<impl Read>,
    read: impl FnOnce(&BackupView, &mut dyn Read) -> Result<T, E>,
) -> Result<T, E> {
    let io = |error| E::from(NoBackup::Io(error));
    let mut files = archive.entries().map_err(io)?;
    let manifest = files.next().ok_or(NoBackup::Manifest)?.map_err(io)?;
    let manifest = known(manifest).ok_or(NoBackup::Manifest)?;
    let snapshot = files.next().ok_or(NoBackup::Empty)?.map_err(io)?;
    let mut snapshot = Summed::new(snapshot);
    let result = read(&manifest, &mut snapshot)?;
    let (_, file) = snapshot.into_file(manifest.snapshot.name.clone());
    if file == manifest.snapshot {
        Ok(result)
    } else {
        Err(NoBackup::Sum.into())
    }
}
