//! Writes a backup to standard output, a device, a file or an S3 bucket, and prints the summary of
//! `backup`. A file gets its final name only when it is complete.
//! It also decides whether a new backup may overwrite an existing file.

use std::fs::File;
use std::fs::OpenOptions;
use std::io;
use std::io::Read as _;
use std::io::Seek as _;
use std::io::Write;
use std::path::Path;
use std::path::PathBuf;

use jiff::Timestamp;
use tempfile::NamedTempFile;

use crate::archive::archive_writer;
use crate::archive::archive_writer::Backup;
use crate::archive::checksum::Sha256Stream;
use crate::archive::compression::Compression;
use crate::archive::encryption::Recipients;
use crate::archive::file_name;
use crate::archive::file_name::EncryptedName;
use crate::archive::format_detection::Format;
use crate::archive::manifest::Manifest;
use crate::archive::open_bucket;
use crate::archive::secret_index;
use crate::cluster::bucket::Bucket;
use crate::cluster::bucket::BucketError;
use crate::cluster::bucket::s3_url::Address;
use crate::engine::output_path_checks;
use crate::engine::output_path_checks::OutputKind;
use crate::ensemble::moment::RequestedMoment;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::backup::S3EndpointFlags;
use crate::flags::file_argument::write_error;
use crate::poll::signal;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::ui::UiError;
use crate::ui::format::units::size;

/// The requested location and form of a backup.
#[derive(Default)]
pub(crate) struct DestinationOptions {
    /// A file, a folder or an `s3://` URL. An empty path is the current folder.
    pub(crate) path: PathBuf,
    /// Whether a name without an extension must be an existing folder.
    pub(crate) expects_folder: bool,
    /// A retention flag that was given, which requires a folder.
    pub(crate) retention_flag: Option<&'static str>,
    /// The end of a generated file name, before its extension.
    pub(crate) suffix: &'static str,
    /// The moment of an earlier tree, which has a name of its own and replaces no file.
    pub(crate) before: Option<RequestedMoment>,
    pub(crate) compression: Option<Compression>,
    pub(crate) endpoint: S3EndpointFlags,
    pub(crate) recipients: Option<Recipients>,
}

pub(crate) struct BackupDestination<'a> {
    ui: &'a Ui,
    /// The path or URL shown in messages.
    pub(crate) path: PathBuf,
    /// The directory for temporary files. For a local file, this is its parent.
    pub(crate) temp_dir: PathBuf,
    pub(crate) sink: Sink,
    compression: Compression,
    recipients: Option<Recipients>,
    /// Whether an encrypted backup gets an index of its Secrets.
    pub(crate) writes_index: bool,
    /// The name used in a folder if the first is taken by a backup from the same second, possibly
    /// of another namespace.
    fallback_name: Option<String>,
}

pub(crate) enum Sink {
    Stdout,
    /// A device or pipe, which is written to and never replaced.
    Stream,
    File,
    Bucket {
        bucket: Box<Bucket>,
        /// The address given by the user: a folder or the file itself.
        named: Address,
        file: Address,
    },
}

impl<'a> BackupDestination<'a> {
    /// Resolves the destination and checks that its temporary directory is writable. In a folder,
    /// the file is named after the ensemble and the time.
    pub(crate) async fn new(
        ui: &'a Ui,
        options: &DestinationOptions,
        ensemble: &str,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let named = options.path.as_path();
        let address = open_bucket::parse_address(named)?;
        let is_folder = address
            .as_ref()
            .map_or_else(|| output_path_checks::is_folder(named), |it| it.is_folder);
        if let Some(flag) = options.retention_flag.filter(|_| !is_folder) {
            let text = format!("{flag} needs an existing folder, not {}", named.display());
            let hint = address.map(|_| "in a bucket, the name of a folder ends with /");
            return Err(hint
                .into_iter()
                .fold(Error::new(Kind::Usage, text), Error::hint));
        }
        if address.is_none() {
            output_path_checks::check_local(named)?;
        }
        let is_bare = address.is_none() && named.extension().is_none() && named != Path::new("-");
        if options.expects_folder && is_bare && !named.exists() && !is_folder {
            let text = format!("there is no folder {}", named.display());
            return Err(Error::new(Kind::Usage, text).hint("create it, or name a file with -o"));
        }
        let promised = (!is_folder).then(|| Compression::from_path(named));
        let compression = options.compression.or(promised).unwrap_or_default();
        let end = options.suffix;
        let stem = match options.before {
            Some(moment) => file_name::past_stem(ensemble, moment.resolve(now)),
            None => file_name::stem(ensemble, now),
        };
        let [name, fallback_name] = [stem.clone(), file_name::with_microseconds(&stem, now)]
            .map(|stem| is_folder.then(|| format!("{stem}{end}.{}", compression.extension())));
        let (path, sink) = match address {
            Some(address) => bucket_sink(address, fallback_name.clone(), options).await?,
            None => local_sink(
                ui,
                name.map_or_else(|| named.to_owned(), |it| named.join(it)),
            )?,
        };
        let temp_dir = match &sink {
            Sink::File => output_path_checks::folder_of(&path).to_owned(),
            _ => std::env::temp_dir(),
        };
        let blamed = if matches!(sink, Sink::File) {
            &path
        } else {
            &temp_dir
        };
        tempfile::tempfile_in(&temp_dir).map_err(|error| write_error(blamed, error))?;
        Ok(Self {
            ui,
            path,
            temp_dir,
            sink,
            compression,
            recipients: options.recipients.clone(),
            writes_index: false,
            fallback_name,
        })
    }

    /// Writes the backup and returns its size, which is 0 for a stream. Returns `None` rather than
    /// replace an existing file that may be better.
    pub(crate) async fn write(
        &mut self,
        backup: &mut Backup,
        now: Timestamp,
    ) -> Result<Option<u64>, Error> {
        let lost = |error| self.write_error(error);
        match &self.sink {
            Sink::Stdout => drop(self.pack(&mut Stdout(self.ui), backup, now).await?),
            Sink::Stream => {
                let file = OpenOptions::new().write(true).open(&self.path);
                self.pack(&mut file.map_err(lost)?, backup, now).await?;
            }
            Sink::File => {
                let mut file = output_path_checks::temp_file_beside(&self.path).map_err(lost)?;
                if let Some(name) = self.pack(&mut file, backup, now).await? {
                    self.path.set_file_name(name);
                }
                return self
                    .persist(file, &backup.manifest)
                    .map_err(|it| self.write_error(it));
            }
            Sink::Bucket {
                bucket,
                named,
                file,
            } => {
                let mut packed = tempfile::tempfile_in(&self.temp_dir).map_err(lost)?;
                let name = self.pack(&mut packed, backup, now).await?;
                let file = name.map_or_else(|| file.clone(), |it| named.join(&it));
                self.path = file.to_string().into();
                return self.upload(bucket, &file, packed, &backup.manifest).await;
            }
        }
        Ok(Some(0))
    }

    pub(crate) fn is_encrypted(&self) -> bool {
        self.recipients.is_some()
    }

    /// Reports the backup that was written.
    pub(crate) fn print_summary(&self, manifest: &Manifest) {
        let (nodes, data, zxid) = (manifest.nodes, size(manifest.bytes), &manifest.zxid);
        let moment = if manifest.exact {
            "as after"
        } else {
            "begun after"
        };
        self.ui.status(&format!(
            "wrote {}: {nodes} znodes with {data} of data, {moment} transaction {zxid}",
            if self.path.as_os_str() == "-" {
                "to standard output".into()
            } else {
                self.path.to_string_lossy()
            }
        ));
        if !manifest.exact {
            self.ui.warning(
                "this backup is not exact: clients wrote while it was made, or the server has no \
                 digest that would show it; restoring it needs --allow-inexact",
            );
        }
    }

    /// Renames the complete file and returns its size, or `None` if the existing file stays. Only a
    /// file that the user named is ever replaced.
    fn persist(&mut self, file: NamedTempFile, made: &Manifest) -> io::Result<Option<u64>> {
        file.as_file().sync_all()?;
        let size = file.as_file().metadata()?.len();
        let Err(refused) = file.persist_noclobber(&self.path) else {
            return Ok(Some(size));
        };
        // Some file systems reject `persist_noclobber` even if the name is free.
        match (self.path.try_exists()?, &self.fallback_name) {
            (true, Some(name)) => self.path.set_file_name(name),
            (true, None) if may_lack_something(made) && File::open(&self.path).is_err() => {
                return Ok(None);
            }
            (true, None) if !may_replace(made, &local_prefix(&self.path)) => return Ok(None),
            _ => {}
        }
        refused.file.persist(&self.path)?;
        Ok(Some(size))
    }

    /// Whether the user named a folder, in which the backup gets a generated name.
    pub(crate) fn is_folder(&self) -> bool {
        self.fallback_name.is_some()
    }

    /// Returns the modification time of the file that the backup would replace, if there is one.
    pub(crate) async fn replaced_file_time(&self) -> Option<Timestamp> {
        match &self.sink {
            _ if self.is_folder() => None,
            Sink::Stdout | Sink::Stream => None,
            Sink::File => self.path.metadata().ok()?.modified().ok()?.try_into().ok(),
            Sink::Bucket { bucket, file, .. } => bucket.modified(&file.key).await,
        }
    }

    /// Lists the files in the folder.
    pub(crate) async fn list(&self) -> Result<Vec<String>, BucketError> {
        if let Sink::Bucket { bucket, named, .. } = &self.sink {
            return bucket.list(&named.key).await;
        }
        let files = self.temp_dir.read_dir()?.collect::<io::Result<Vec<_>>>()?;
        let files = files.into_iter().filter(|it| it.path().is_file());
        Ok(files
            .filter_map(|it| it.file_name().into_string().ok())
            .collect())
    }

    /// Returns the start of a file in that folder, or of the file that the user named. It is empty
    /// if there is no such file.
    pub(crate) async fn read_prefix(&self, name: &str) -> Result<Vec<u8>, BucketError> {
        match &self.sink {
            Sink::Stdout | Sink::Stream => Ok(Vec::new()),
            Sink::File => Ok(local_prefix(&self.temp_dir.join(name))),
            Sink::Bucket { bucket, named, .. } => {
                let file = if named.is_folder {
                    &named.join(name)
                } else {
                    named
                };
                let prefix = bucket.read_prefix(&file.key, archive_writer::MANIFEST_PREFIX_SIZE);
                Ok(prefix.await?.unwrap_or_default().into())
            }
        }
    }

    /// Writes the archive. Returns the name of an encrypted file in a folder, which depends on its content.
    async fn pack(
        &self,
        to: &mut dyn Write,
        backup: &mut Backup,
        now: Timestamp,
    ) -> Result<Option<String>, Error> {
        let Some(plain) = self.fallback_name.as_ref().filter(|_| self.is_encrypted()) else {
            return self.write_archive(to, backup, now).await.map(|()| None);
        };
        let mut hashed = Sha256Stream::new(to);
        self.write_archive(&mut hashed, backup, now).await?;
        let (_, file) = hashed.into_file(String::new());
        Ok(Some(EncryptedName::render(
            plain,
            &backup.manifest,
            &file.sha256,
        )))
    }

    async fn write_archive(
        &self,
        to: &mut dyn Write,
        backup: &mut Backup,
        now: Timestamp,
    ) -> Result<(), Error> {
        let time = now.as_second().unsigned_abs();
        let mut recipients = self.recipients.clone();
        if let Some(recipients) = &mut recipients {
            let origin = secret_index::origin(&backup.manifest.namespace, &backup.manifest.name);
            recipients.add_stanza(secret_index::ORIGIN_TAG, origin);
        }
        if self.writes_index
            && let (Some(recipients), Some(secrets)) = (&mut recipients, &backup.secrets)
            && let Some(index) = secret_index::seal(&backup.manifest, secrets.names())
        {
            recipients.add_stanza(secret_index::TAG, index);
        }
        let write = archive_writer::write(
            self.ui,
            to,
            time,
            backup,
            self.compression,
            recipients.as_ref(),
        );
        tokio::select! {
            done = Box::pin(write) => done.map(drop).map_err(|it| self.write_error(it)),
            ended = signal() => Err(ended.into()),
        }
    }

    async fn upload(
        &self,
        bucket: &Bucket,
        to: &Address,
        mut file: File,
        made: &Manifest,
    ) -> Result<Option<u64>, Error> {
        let failed = |why| open_bucket::to_error("write", to, why);
        if !self.is_folder() && may_lack_something(made) {
            let begins = bucket
                .read_prefix(&to.key, archive_writer::MANIFEST_PREFIX_SIZE)
                .await;
            let existing = begins.map_err(failed)?;
            if existing.is_some_and(|it| !may_replace(made, &it)) {
                return Ok(None);
            }
        }
        let all = file
            .stream_position()
            .and_then(|all| file.rewind().map(|()| all));
        let (all, mut progress) = (
            all.map_err(|it| self.write_error(it))?,
            Progress::new(self.ui),
        );
        let sent = |bytes| progress.count("sent", || format!("{} of {}", size(bytes), size(all)));
        let stopped = bucket
            .put(&to.key, &file, sent, signal())
            .await
            .map_err(failed)?;
        stopped.map_or(Ok(Some(all)), |ended| Err(ended.into()))
    }

    /// Unlike for other output, a broken pipe is an error, because the reader has no complete
    /// backup.
    fn write_error(&self, error: io::Error) -> Error {
        if error.kind() != io::ErrorKind::BrokenPipe {
            return write_error(&self.path, error);
        }
        let what = format!("cannot write {}: {error}", self.path.display());
        Error::new(Kind::Cluster, what).hint("whatever was to read it has ended")
    }
}

fn may_lack_something(made: &Manifest) -> bool {
    made.before.is_some() || !made.is_complete() || !made.missing_secrets.is_empty()
}

/// Returns true if the new backup may overwrite an existing file. One that may lack data, or has an earlier tree,
/// overwrites nothing. One that is inexact or lacks Secrets overwrites neither a good backup nor an encrypted one.
/// One whose data is in doubt overwrites no backup. Missing Secrets do not count if the file has none.
fn may_replace(made: &Manifest, existing: &[u8]) -> bool {
    if made.before.is_some() {
        return false;
    }
    let may_be_good = || {
        Format::of(existing) == Format::Age
            || archive_writer::read_manifest(existing)
                .is_some_and(|it| it.is_good() || !made.findings.is_empty())
    };
    let has_no_secrets = || secret_index::open(made, existing).is_some_and(|it| it.is_empty());
    made.is_complete() && (made.missing_secrets.is_empty() || has_no_secrets())
        || made.verified != Some(false) && !may_be_good()
}

/// Returns as much of the start of a file as can be read.
fn local_prefix(path: &Path) -> Vec<u8> {
    let mut prefix = Vec::new();
    if let Ok(file) = File::open(path) {
        drop(
            file.take(archive_writer::MANIFEST_PREFIX_SIZE)
                .read_to_end(&mut prefix),
        );
    }
    prefix
}

fn local_sink(ui: &Ui, path: PathBuf) -> Result<(PathBuf, Sink), Error> {
    let sink = match OutputKind::of(ui, &path, "a backup")? {
        OutputKind::Stdout => Sink::Stdout,
        OutputKind::Stream => Sink::Stream,
        OutputKind::File => Sink::File,
    };
    Ok((path, sink))
}

async fn bucket_sink(
    named: Address,
    name: Option<String>,
    options: &DestinationOptions,
) -> Result<(PathBuf, Sink), Error> {
    let bucket = Box::new(Box::pin(open_bucket::open(&named, &options.endpoint)).await?);
    let file = name.map_or_else(|| named.clone(), |it| named.join(&it));
    Ok((
        file.to_string().into(),
        Sink::Bucket {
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
