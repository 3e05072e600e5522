//! The file, folder, pipe or object in a bucket that the user named. Data is read more than once, so pipes and objects are copied
//! to a temporary file.

use std::fs::File;
use std::io;
use std::io::IsTerminal as _;
use std::io::Read;
use std::io::Seek;
use std::io::SeekFrom;
use std::io::Write as _;
use std::path::Path;
use std::path::PathBuf;

use crate::archive::encryption::Keys;
use crate::archive::format_detection;
use crate::archive::format_detection::Format;
use crate::archive::open_bucket;
use crate::archive::read_error::LISTED;
use crate::archive::read_error::ReadError;
use crate::archive::temp_file::TempFile;
use crate::cluster::bucket::Bucket;
use crate::cluster::bucket::BucketError;
use crate::cluster::bucket::s3_url::Address;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::backup::DecryptFlags;
use crate::flags::backup::S3EndpointFlags;
use crate::flags::file_argument;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::ui::format::units::size;

/// A file or folder to read ZooKeeper data from.
pub(crate) struct BackupSource {
    /// The path as the user wrote it.
    pub(crate) path: PathBuf,
    open_file: Option<File>,
    pub(super) keys: Keys,
}

impl BackupSource {
    /// Opens a path, `-` for standard input, or `s3://BUCKET/KEY`.
    pub(crate) async fn new(
        ui: &Ui,
        path: &Path,
        endpoint: &S3EndpointFlags,
    ) -> Result<Self, Error> {
        let source = Self::from_path(path);
        let is_stream = path
            .metadata()
            .is_ok_and(|it| !it.is_file() && !it.is_dir());
        let copy = match open_bucket::parse_address(path)? {
            Some(address) => Box::pin(download(ui, &address, endpoint)).await?,
            None if file_argument::is_standard_input(path) && io::stdin().is_terminal() => {
                let error = Error::new(Kind::Usage, "standard input is a terminal");
                return Err(error.hint("pipe the data into the command, or name a file"));
            }
            None if file_argument::is_standard_input(path) => spool(Metered::new(ui, io::stdin())),
            None if is_stream => File::open(path).and_then(|it| spool(Metered::new(ui, it))),
            None => return Ok(source),
        };
        Ok(Self::from_file(
            path,
            copy.map_err(|why| source.unreadable(why.into()))?,
        ))
    }

    /// Wraps a local file or folder.
    pub(crate) fn from_path(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            open_file: None,
            keys: Keys::default(),
        }
    }

    /// Wraps an open file. `name` is used in messages.
    pub(crate) fn from_file(name: impl Into<PathBuf>, file: File) -> Self {
        Self {
            path: name.into(),
            open_file: Some(file),
            keys: Keys::default(),
        }
    }

    /// Reads the keys with which the source is decrypted whenever it is read.
    pub(crate) fn with_keys(self, flags: &DecryptFlags) -> Result<Self, Error> {
        let is_piped = |path: &PathBuf| file_argument::is_standard_input(path);
        if is_piped(&self.path) && flags.files.iter().any(is_piped) {
            let text = "the backup and its key cannot both come from standard input";
            return Err(Error::new(Kind::Usage, text).hint("name a file for one of them"));
        }
        Ok(Self {
            keys: Keys::read(&flags.files)?,
            ..self
        })
    }

    /// Shares the keys of another source, because a key from a pipe can be read only once.
    pub(crate) fn with_keys_of(self, other: &Self) -> Self {
        Self {
            keys: other.keys.clone(),
            ..self
        }
    }

    /// Returns the file's bytes, decrypted if necessary.
    pub(crate) fn content(&self) -> Result<Box<dyn Read>, ReadError> {
        self.keys.decrypt(self.open()?)
    }

    /// Returns the file, positioned at its start.
    pub(crate) fn open(&self) -> io::Result<File> {
        let Some(kept) = &self.open_file else {
            return File::open(&self.path);
        };
        let mut file = kept.try_clone()?;
        file.rewind()?;
        Ok(file)
    }

    /// The error of a verb that only reads.
    pub(crate) fn unreadable(&self, why: ReadError) -> Error {
        let error = why.explain(
            format!("cannot read the backup {}", self.name()),
            &self.path,
        );
        if self.open_file.is_none() && self.path.extension().is_none() && !self.path.exists() {
            return error.hint(
                "expected a backup file; if this is the name of an ensemble, back it up first",
            );
        }
        error
    }

    /// The error of a verb that restores.
    pub(crate) fn unrestorable(&self, why: ReadError) -> Error {
        why.explain(format!("cannot restore from {}", self.name()), &self.path)
    }

    pub(crate) fn is_folder(&self) -> bool {
        self.open_file.is_none() && self.path.is_dir()
    }

    /// Returns the name to use in messages.
    pub(crate) fn name(&self) -> String {
        file_argument::display_name(&self.path)
    }
}

/// Copies a stream to a temporary file. Of a format that cannot be read, it copies only enough to name it.
pub(super) fn spool(mut input: impl Read) -> io::Result<File> {
    let mut copy = TempFile::new()?;
    let head = format_detection::head(&mut input)?;
    copy.write_all(&head)?;
    if Format::of(&head).is_readable() {
        io::copy(&mut input, &mut copy)?;
    }
    copy.finish()
}

/// A reader that reports its progress.
pub(super) struct Metered<'a, R> {
    input: R,
    label: &'static str,
    progress: Progress<'a>,
    bytes: u64,
}

impl<'a, R> Metered<'a, R> {
    pub(super) fn new(ui: &'a Ui, input: R) -> Self {
        Self::labelled(ui, "read", input)
    }

    pub(super) fn labelled(ui: &'a Ui, label: &'static str, input: R) -> Self {
        Self {
            input,
            label,
            progress: Progress::transient(ui),
            bytes: 0,
        }
    }
}

impl<R: Read> Read for Metered<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.input.read(buffer)?;
        self.bytes += count as u64;
        self.progress.count(self.label, || size(self.bytes));
        Ok(count)
    }
}

impl<R: Seek> Seek for Metered<'_, R> {
    fn seek(&mut self, position: SeekFrom) -> io::Result<u64> {
        self.bytes = self.input.seek(position)?;
        Ok(self.bytes)
    }
}

/// The outer error is the bucket's, and the inner one the temporary file's.
async fn download(
    ui: &Ui,
    address: &Address,
    endpoint: &S3EndpointFlags,
) -> Result<io::Result<File>, Error> {
    let bucket = open_bucket::open(address, endpoint).await?;
    let failed = |why| open_bucket::to_error("read", address, why);
    if address.is_folder {
        let names = bucket.list(&address.key).await.map_err(failed)?;
        return Err(folder_error(address, names));
    }
    match fetch(ui, &bucket, address).await {
        Err(BucketError::Io(why)) => Ok(Err(why)),
        fetched => fetched.map(Ok).map_err(failed),
    }
}

/// Copies an object to a temporary file.
pub(crate) async fn fetch(
    ui: &Ui,
    bucket: &Bucket,
    address: &Address,
) -> Result<File, BucketError> {
    let mut progress = Progress::new(ui);
    let received = |bytes: u64, all: u64| {
        progress.count("received", || format!("{} of {}", size(bytes), size(all)));
    };
    let mut copy = TempFile::new()?;
    bucket.get(&address.key, &mut copy, received).await?;
    Ok(copy.finish()?)
}

/// Builds an error that lists the folder: a user who has lost the cluster may have no other tool to
/// list a bucket. The file names that `backup` generates sort by time.
fn folder_error(address: &Address, mut names: Vec<String>) -> Error {
    names.sort_unstable();
    let text = match names.len() {
        0 => format!(
            "{address} is a folder with no files directly in it: folders in it are not listed"
        ),
        all if LISTED < all => {
            format!("{address} is a folder: name one of its {all} files; the last by name are:")
        }
        _ => format!("{address} is a folder: name a file in it"),
    };
    let last = names.iter().rev().take(LISTED);
    let hints = last.map(|name| address.join(name).to_string());
    hints.fold(Error::new(Kind::Usage, text), Error::hint)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_is_answered_with_its_last_files() {
        let folder = Address::parse("s3://b/zk/").unwrap().unwrap();
        let of = |count| {
            folder_error(
                &folder,
                (10..10 + count).map(|it| format!("{it}.tgz")).collect(),
            )
        };
        assert_eq!(
            of(0).message,
            "s3://b/zk/ is a folder with no files directly in it: folders in it are not listed"
        );
        assert_eq!(of(2).hints, ["s3://b/zk/11.tgz", "s3://b/zk/10.tgz"]);
        assert!(of(30).message.shown().contains("of its 30 files") && of(30).hints.len() == LISTED);
    }
}
