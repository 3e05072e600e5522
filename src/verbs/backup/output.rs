//! Writes a backup to standard output, a device, a file or a bucket. A file gets its final name
//! only when it is complete.

use std::fs::File;
use std::fs::OpenOptions;
use std::io;
use std::io::Seek as _;
use std::io::Write;
use std::path::Path;
use std::path::PathBuf;

use jiff::Timestamp;
use tempfile::NamedTempFile;

use crate::backup::archive;
use crate::backup::archive::Backup;
use crate::backup::bucket;
use crate::backup::compression::Compression;
use crate::cluster::bucket::Bucket;
use crate::cluster::bucket::address::Address;
use crate::engine::output_file;
use crate::engine::output_file::Target;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file::unwritten;
use crate::poll::signal;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::ui::UiError;
use crate::ui::format::age::size;
use crate::verbs::backup::args::BackupArgs;
use crate::verbs::backup::name;
use crate::view::backup::BackupView;

pub(super) struct Place<'a> {
    ui: &'a Ui,
    /// The path or URL shown in messages.
    pub(super) path: PathBuf,
    /// The directory for temporary files. For a local file, this is its parent.
    pub(super) room: PathBuf,
    pub(super) way: Way,
    compression: Compression,
    /// The name used in a folder if the first is taken by a backup from the same second, possibly
    /// of another namespace.
    second_name: Option<String>,
}

pub(super) enum Way {
    Standard,
    /// A device or pipe, which is written to and never replaced.
    Through,
    File,
    Bucket {
        bucket: Box<Bucket>,
        /// The address given by the user: a folder or the file itself.
        named: Address,
        file: Address,
    },
}

impl<'a> Place<'a> {
    /// Resolves the destination and checks that its temporary directory is writable. In a folder,
    /// the file is named after the ensemble and the time.
    pub(super) async fn new(
        ui: &'a Ui,
        args: &BackupArgs,
        ensemble: &str,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let named = args.place().unwrap_or(Path::new(""));
        let address = bucket::address(named)?;
        let is_folder = address
            .as_ref()
            .map_or_else(|| output_file::is_folder(named), |it| it.is_folder);
        if let Some(flag) = args.keep.flag().filter(|_| !is_folder) {
            let text = format!("{flag} needs an existing folder, not {}", named.display());
            let hint = address.map(|_| "in a bucket, the name of a folder ends with /");
            return Err(hint
                .into_iter()
                .fold(Error::new(Kind::Usage, text), Error::hint));
        }
        if address.is_none() {
            output_file::check_local(named)?;
        }
        let is_bare = address.is_none() && named.extension().is_none() && named != Path::new("-");
        if args.folder.is_some() && is_bare && !named.exists() && !is_folder {
            let text = format!("there is no folder {}", named.display());
            return Err(Error::new(Kind::Usage, text).hint("create it, or name a file with -o"));
        }
        let promised = (!is_folder).then(|| Compression::of(named));
        let compression = args.compression.or(promised).unwrap_or_default();
        let end = if args.is_last { "-before-restore" } else { "" };
        let [name, second_name] = [name::stem(ensemble, now), name::shared_stem(ensemble, now)]
            .map(|stem| is_folder.then(|| format!("{stem}{end}.{}", compression.extension())));
        let (path, way) = match address {
            Some(address) => in_bucket(address, second_name.clone(), args).await?,
            None => here(
                ui,
                name.map_or_else(|| named.to_owned(), |it| named.join(it)),
            )?,
        };
        let room = match &way {
            Way::File => output_file::folder_of(&path).to_owned(),
            _ => std::env::temp_dir(),
        };
        let blamed = if matches!(way, Way::File) {
            &path
        } else {
            &room
        };
        tempfile::tempfile_in(&room).map_err(|error| unwritten(blamed, error))?;
        Ok(Self {
            ui,
            path,
            room,
            way,
            compression,
            second_name,
        })
    }

    /// Writes the backup and returns its size, which is 0 for a stream. Returns `None` rather than
    /// replace an existing file that may be better.
    pub(super) async fn write(
        &mut self,
        backup: &mut Backup,
        now: Timestamp,
    ) -> Result<Option<u64>, Error> {
        let lost = |error| self.lost(error);
        match &self.way {
            Way::Standard => self.pack(&mut Stdout(self.ui), backup, now).await?,
            Way::Through => {
                let file = OpenOptions::new().write(true).open(&self.path);
                self.pack(&mut file.map_err(lost)?, backup, now).await?;
            }
            Way::File => {
                let mut file = output_file::draft(&self.path).map_err(lost)?;
                self.pack(&mut file, backup, now).await?;
                return self
                    .name(file, &backup.manifest)
                    .map_err(|it| self.lost(it));
            }
            Way::Bucket { bucket, file, .. } => {
                let mut packed = tempfile::tempfile_in(&self.room).map_err(lost)?;
                self.pack(&mut packed, backup, now).await?;
                return self.upload(bucket, file, packed, &backup.manifest).await;
            }
        }
        Ok(Some(0))
    }

    /// Renames the complete file and returns its size, or `None` if the existing file stays. Only a
    /// file that the user named is ever replaced.
    fn name(&mut self, file: NamedTempFile, made: &BackupView) -> io::Result<Option<u64>> {
        file.as_file().sync_all()?;
        let size = file.as_file().metadata()?.len();
        let Err(refused) = file.persist_noclobber(&self.path) else {
            return Ok(Some(size));
        };
        // Some file systems reject `persist_noclobber` even if the name is free.
        match (self.path.try_exists()?, &self.second_name) {
            (true, Some(name)) => self.path.set_file_name(name),
            (true, None) if !replaces(made, self.existing()) => return Ok(None),
            _ => {}
        }
        refused.file.persist(&self.path)?;
        Ok(Some(size))
    }

    fn existing(&self) -> Option<BackupView> {
        File::open(&self.path).ok().and_then(archive::manifest)
    }

    async fn pack(
        &self,
        to: &mut dyn Write,
        backup: &mut Backup,
        now: Timestamp,
    ) -> Result<(), Error> {
        let time = now.as_second().unsigned_abs();
        tokio::select! {
            done = archive::write(to, time, backup, self.compression) => done.map(drop).map_err(|it| self.lost(it)),
            ended = signal() => Err(ended.into()),
        }
    }

    async fn upload(
        &self,
        bucket: &Bucket,
        to: &Address,
        mut file: File,
        made: &BackupView,
    ) -> Result<Option<u64>, Error> {
        let failed = |why| bucket::failed("write", to, why);
        if !made.is_good() {
            let begins = bucket.beginning(&to.key, archive::BEGINNING).await;
            let there = begins.map_err(failed)?;
            if there.is_some_and(|it| !replaces(made, archive::manifest(&*it))) {
                return Ok(None);
            }
        }
        let all = file
            .stream_position()
            .and_then(|all| file.rewind().map(|()| all));
        let (all, mut progress) = (all.map_err(|it| self.lost(it))?, Progress::new(self.ui));
        let sent = |bytes| progress.count("sent", || format!("{} of {}", size(bytes), size(all)));
        let stopped = bucket
            .put(&to.key, &file, sent, signal())
            .await
            .map_err(failed)?;
        stopped.map_or(Ok(Some(all)), |ended| Err(ended.into()))
    }

    /// Unlike for other output, a broken pipe is an error, because the reader has no complete
    /// backup.
    fn lost(&self, error: io::Error) -> Error {
        if error.kind() != io::ErrorKind::BrokenPipe {
            return unwritten(&self.path, error);
        }
        let what = format!("cannot write {}: {error}", self.path.display());
        Error::new(Kind::Cluster, what).hint("whatever was to read it has ended")
    }
}

/// Returns true if the new backup may overwrite an existing file. One that may lack data overwrites
/// nothing, and an inexact one never overwrites a good backup.
fn replaces(made: &BackupView, there: Option<BackupView>) -> bool {
    made.is_good() || made.verified != Some(false) && !there.is_some_and(|it| it.is_good())
}

fn here(ui: &Ui, path: PathBuf) -> Result<(PathBuf, Way), Error> {
    let way = match Target::of(ui, &path, "a backup")? {
        Target::Stdout => Way::Standard,
        Target::Stream => Way::Through,
        Target::File => Way::File,
    };
    Ok((path, way))
}

async fn in_bucket(
    named: Address,
    name: Option<String>,
    args: &BackupArgs,
) -> Result<(PathBuf, Way), Error> {
    let bucket = Box::new(Box::pin(bucket::open(&named, &args.endpoint)).await?);
    let file = name.map_or_else(|| named.clone(), |it| named.join(&it));
    Ok((
        file.to_string().into(),
        Way::Bucket {
            bucket,
            named,
            file,
        },
    ))
}

struct Stdout<'a>(&'a Ui);

impl Write for Stdout<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self.0.bytes(bytes) {
            Ok(()) => Ok(bytes.len()),
            Err(UiError::BrokenPipe) => Err(io::ErrorKind::BrokenPipe.into()),
            Err(UiError::Write(error)) => Err(error),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
