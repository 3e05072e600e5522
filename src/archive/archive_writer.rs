//! Writes a backup file: a compressed tar archive of `manifest.json` and the snapshot. An
//! encrypted one also has `secrets.json`, which earlier releases ignore.

use std::fs::File;
use std::io;
use std::io::Read;
use std::io::Seek;
use std::io::Write;
use std::path::Path;

use tar::Builder;
use tar::Header;

use crate::archive::checksum;
use crate::archive::compression::Compression;
use crate::archive::compression::decompress;
use crate::archive::container::file_listing::MANIFEST;
use crate::archive::container::file_listing::SECRETS;
use crate::archive::encryption::Recipients;
use crate::archive::input_source::Metered;
use crate::archive::manifest;
use crate::archive::manifest::Manifest;
use crate::archive::read_error::ReadError;
use crate::archive::saved_secrets::SavedSecrets;
use crate::archive::temp_file::TempFile;
use crate::ui::Ui;
use crate::view::backup_summary::Source;
use crate::zookeeper::snapshot::exact_from_fuzzy;
use crate::zookeeper::snapshot::exact_from_fuzzy::History;

/// The number of leading bytes that is certain to contain the manifest, which is the first entry.
/// Larger than one zstd block.
pub(crate) const MANIFEST_PREFIX_SIZE: u64 = 256 << 10;

/// The number of bytes written between cancellation points.
const CHUNK_SIZE: usize = 1 << 20;

/// The tar block size.
const BLOCK: u64 = 512;

/// A backup that is not yet archived.
pub(crate) struct Backup {
    pub(crate) manifest: Manifest,
    /// An unnamed file, positioned at its start.
    pub(crate) snapshot: File,
    /// They stay in memory, and are written only to an encrypted archive.
    pub(crate) secrets: Option<SavedSecrets>,
}

/// Writes a backup archive. Yields after each chunk, so that other tasks can run and the future can
/// be cancelled.
pub(crate) async fn write<W: Write>(
    ui: &Ui,
    output: W,
    time: u64,
    backup: &mut Backup,
    compression: Compression,
    recipients: Option<&Recipients>,
) -> io::Result<W> {
    let Some(recipients) = recipients else {
        return write_tar(ui, output, time, backup, compression, None).await;
    };
    let secrets = backup
        .secrets
        .as_ref()
        .map(serde_json::to_vec_pretty)
        .transpose()?;
    let output = recipients.encrypt(output)?;
    write_tar(ui, output, time, backup, compression, secrets.as_deref())
        .await?
        .finish()
}

async fn write_tar<W: Write>(
    ui: &Ui,
    output: W,
    time: u64,
    backup: &mut Backup,
    compression: Compression,
    secrets: Option<&[u8]>,
) -> io::Result<W> {
    let Backup {
        manifest, snapshot, ..
    } = backup;
    manifest.secrets = secrets
        .map(|it| checksum::describe(SECRETS, it))
        .transpose()?;
    let mut builder = Builder::new(compression.compressor(output)?);
    let text = manifest::render(manifest)?;
    let header = header(MANIFEST, text.len() as u64, time)?;
    builder.append(&header, text.as_bytes())?;
    if let Some(secrets) = secrets {
        builder.append(&self::header(SECRETS, secrets.len() as u64, time)?, secrets)?;
    }
    let file = &manifest.snapshot;
    builder.append(&self::header(&file.name, file.size, time)?, io::empty())?;
    let mut snapshot = Metered::labelled(ui, "compressed", snapshot);
    let mut piece = vec![0; CHUNK_SIZE];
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

/// Replays `history` on `tree` into an unnamed file in `folder`. `digest` is the digest that the
/// server computed.
pub(crate) fn replay(
    source: Source<'_>,
    tree: &mut (impl Read + Seek),
    history: &dyn History,
    digest: Option<u64>,
    folder: &Path,
) -> Result<Backup, ReadError> {
    let file = TempFile::new_in(folder)?;
    let (exact, output) = checksum::write_hashed(file, |output| {
        exact_from_fuzzy::replay(tree, history, output)
    })?;
    let (file, snapshot) = output.into_file(format!("snapshot.{:x}", exact.zxid));
    Ok(Backup {
        manifest: Manifest::new(source, &exact, digest, snapshot),
        snapshot: file.finish()?,
        secrets: None,
    })
}

/// Returns the manifest of a file written by [`write()`], without checking the data.
pub(crate) fn read_manifest(file: impl Read) -> Option<Manifest> {
    let mut archive = tar::Archive::new(decompress(file).ok()?.1);
    let first = archive.entries().ok()?.raw(true).next()?.ok()?;
    manifest::parse(first).ok()
}
