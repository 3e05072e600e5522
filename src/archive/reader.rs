//! Reads ZooKeeper data from a backup, a data directory or a snapshot.
//! It warns of inexact or incomplete data, and refuses to restore that without `--allow-inexact`.
//! It holds the limits on nested archives and on the size of `secrets.json`.

use std::io;
use std::io::Read;
use std::path::Path;

use crate::archive::archive_writer;
use crate::archive::archive_writer::Backup;
use crate::archive::checksum;
use crate::archive::checksum::Sha256Stream;
use crate::archive::container::Container;
use crate::archive::container::file_listing::Entry;
use crate::archive::container::file_listing::Listing;
use crate::archive::container::file_listing::SECRETS;
use crate::archive::data_dir;
use crate::archive::data_dir::Diagnosis;
use crate::archive::format_detection::Format;
use crate::archive::incomplete_data;
use crate::archive::incomplete_data::Flaw;
use crate::archive::input_source::BackupSource;
use crate::archive::input_source::spool;
use crate::archive::layout_detection::Layout;
use crate::archive::manifest;
use crate::archive::manifest::Manifest;
use crate::archive::manifest::Tally;
use crate::archive::read_error::ReadError;
use crate::archive::saved_secrets::SavedSecrets;
use crate::ensemble::formatting::abridged;
use crate::ensemble::text_input;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Ui;
use crate::view::backup_summary::FileView;
use crate::view::backup_summary::Source;
use crate::zookeeper::snapshot::exact_from_fuzzy::TransactionTail;
use crate::zookeeper::snapshot::file_format::Digest;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::statistics::Contents;
use crate::zookeeper::snapshot::tree_records::Part;

/// The number of archives that may be wrapped around the one with the data.
const MAX_WRAPPERS: usize = 2;

/// The size limit of `secrets.json`, which is enough for thousands of users.
const MAX_SECRETS_MIB: u64 = 64;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    Backup,
    DataDir,
    Snapshot,
}

/// A tree that was found in a source. It can be scanned any number of times.
pub(crate) struct Dataset<'a> {
    pub(crate) form: Form,
    name: String,
    container: Container<'a>,
    snapshot: Entry,
    manifest: Option<Manifest>,
    secrets: Option<SavedSecrets>,
    diagnosis: Diagnosis,
}

/// The result of a complete scan.
pub(crate) struct Summary {
    /// The source's name in messages.
    pub(crate) name: String,
    /// A single snapshot has none.
    pub(crate) manifest: Option<Manifest>,
    /// Only a backup that was written encrypted has them.
    pub(crate) secrets: Option<SavedSecrets>,
    /// The totals, without the figures for each child of the root.
    pub(crate) contents: Contents,
    pub(crate) digest: Option<Digest>,
    /// The last transaction in the tree.
    pub(crate) zxid: i64,
    /// Whether the tree is known to mix the states after different transactions.
    pub(crate) is_fuzzy: bool,
    pub(crate) diagnosis: Diagnosis,
}

impl<'a> Dataset<'a> {
    pub(crate) fn open(ui: &'a Ui, source: &BackupSource) -> Result<Self, ReadError> {
        Self::open_wrapped(ui, source, source.name(), 0)
    }

    fn open_wrapped(
        ui: &'a Ui,
        source: &BackupSource,
        name: String,
        wrappers: usize,
    ) -> Result<Self, ReadError> {
        let (container, listing) = Container::open(ui, source)?;
        let layout = match listing.entries.values().next() {
            Some(only) if container.is_single_file() => Layout::of_file(only),
            _ => Layout::of(&listing, source.is_folder())?,
        };
        match layout {
            Layout::Backup(manifest) => Self::open_backup(container, &listing, manifest, name),
            Layout::DataDir(dir) => {
                let (backup, diagnosis) = data_dir::load(&container, &dir, &name)?;
                Ok(Self {
                    form: Form::DataDir,
                    diagnosis,
                    ..Self::of_backup(ui, backup)
                })
            }
            Layout::Snapshot(entry) => Ok(Self {
                form: Form::Snapshot,
                name,
                container,
                snapshot: entry.clone(),
                manifest: None,
                secrets: None,
                diagnosis: Diagnosis::default(),
            }),
            Layout::Wrapper(_) if wrappers == MAX_WRAPPERS => Err(ReadError::Limit(format!(
                "it is inside more than {MAX_WRAPPERS} archives, which is the limit"
            ))),
            Layout::Wrapper(entry) => {
                let file = container.read(entry, |_, content| Ok(spool(content)?))?;
                let inner = BackupSource::from_file(&entry.path, file).with_keys_of(source);
                Self::open_wrapped(ui, &inner, name, wrappers + 1)
                    .map_err(|why| why.in_file(&entry.path))
            }
        }
    }

    fn open_backup(
        container: Container<'a>,
        listing: &Listing,
        entry: &Entry,
        name: String,
    ) -> Result<Self, ReadError> {
        let manifest = container.read(entry, |_, content| Ok(manifest::parse(content)))??;
        let is_named =
            |it: &&Entry| it.folder() == entry.folder() && it.name() == manifest.snapshot.name;
        let Some(snapshot) = listing.entries.values().find(is_named).cloned() else {
            return Err(ReadError::ManifestAlone(manifest.snapshot.name));
        };
        let mut diagnosis = Diagnosis::default();
        if manifest.checksum.is_none() && !container.has_checksum {
            diagnosis.flaws.extend(manifest::check_replicas(&manifest));
            diagnosis
                .warnings
                .push("no checksum covers the settings in its manifest.json".to_owned());
        }
        let is_secrets = |it: &&Entry| it.folder() == entry.folder() && it.name() == SECRETS;
        let secrets = match (&manifest.secrets, listing.entries.values().find(is_secrets)) {
            (Some(expected), Some(file)) => {
                Some(container.read(file, |_, content| read_secrets(content, expected))?)
            }
            (Some(_), None) => {
                diagnosis.warnings.push(format!(
                    "its {SECRETS} was removed, so it has no CAs or passwords"
                ));
                None
            }
            (None, _) => None,
        };
        diagnosis
            .warnings
            .extend(manifest.findings.iter().map(|id| {
                format!(
                    "it was taken while the ensemble had the finding {id}, so an older backup may \
                     have data that it lacks"
                )
            }));
        if !manifest.missing_secrets.is_empty() {
            diagnosis.warnings.push(format!(
                "it lacks these Secrets, which an older backup may have: {}",
                manifest.missing_secrets.join(", ")
            ));
        }
        if !manifest.unread_secrets.is_empty() {
            diagnosis.warnings.push(format!(
                "it is incomplete, because these Secrets could not be read when it was taken: {}",
                manifest.unread_secrets.join(", ")
            ));
        }
        Ok(Self {
            form: Form::Backup,
            name,
            container,
            snapshot,
            manifest: Some(manifest),
            secrets,
            diagnosis,
        })
    }

    /// Wraps a backup that this process has made.
    pub(crate) fn of_backup(ui: &'a Ui, backup: Backup) -> Self {
        let (container, snapshot) = Container::of_snapshot(ui, backup.snapshot);
        Self {
            form: Form::Backup,
            name: backup.manifest.name.clone(),
            container,
            snapshot,
            manifest: Some(backup.manifest),
            secrets: backup.secrets,
            diagnosis: Diagnosis::default(),
        }
    }

    /// Visits the sessions, the ACLs and the znodes. The checksums come last: nothing is certain before this returns.
    pub(crate) fn scan(&self, mut visit: impl FnMut(Part)) -> Result<Summary, ReadError> {
        self.try_scan(&mut |part| {
            visit(part);
            Ok(())
        })
    }

    /// Like [`Self::scan`], but stops when `visit` fails.
    pub(crate) fn try_scan(
        &self,
        visit: &mut dyn FnMut(Part) -> io::Result<()>,
    ) -> Result<Summary, ReadError> {
        let mut tally = self.manifest.as_ref().map(Tally::new).unwrap_or_default();
        let mut highest_zxid = self.snapshot.zxid().unwrap_or(0);
        let mut count = |part: Part| {
            tally.count(&part);
            if let Part::Node(node) = &part {
                highest_zxid = highest_zxid.max(node.stat.mzxid).max(node.stat.pzxid);
            }
            visit(part)
        };
        let ((without_acl, digest), file) =
            self.container
                .read(&self.snapshot, |format, content| match &self.manifest {
                    _ if format != Format::Snapshot => Err(ReadError::Format(format)),
                    Some(manifest) if self.form == Form::Backup => {
                        let mut content = Sha256Stream::new(content);
                        let trailer = parse(&mut content, &mut count)?;
                        Ok((
                            trailer,
                            Some(content.into_file(manifest.snapshot.name.clone()).1),
                        ))
                    }
                    _ => Ok((parse(content, &mut count)?, None)),
                })?;
        let mut diagnosis = self.diagnosis.clone();
        let is_fuzzy = match &self.manifest {
            Some(manifest) => {
                if let Some(file) = file {
                    tally.check(manifest, &file, digest)?;
                    diagnosis
                        .flaws
                        .extend((manifest.verified == Some(false)).then_some(Flaw::Unverified));
                }
                diagnosis.flaws.extend(without_acl.map(Flaw::MissingAcl));
                !manifest.exact
            }
            // An ACL that was first used while the snapshot was written is only in the log.
            None => without_acl.is_some() || digest.is_some_and(|it| !it.holds),
        };
        Ok(Summary {
            name: self.name.clone(),
            manifest: self.manifest.clone(),
            secrets: self.secrets.clone(),
            contents: tally.contents,
            digest,
            zxid: digest
                .filter(|it| it.holds)
                .map_or(highest_zxid, |it| it.zxid),
            is_fuzzy,
            diagnosis,
        })
    }

    /// Makes a backup of the tree, in an unnamed file in `folder`.
    pub(crate) fn to_backup(
        &self,
        source: Source<'_>,
        folder: &Path,
    ) -> Result<(Backup, Summary), ReadError> {
        let summary = self.scan(drop)?;
        let (mut tree, ..) = self
            .container
            .read(&self.snapshot, data_dir::copy_snapshot)?;
        let since = TransactionTail {
            zxid: summary.zxid,
            ..TransactionTail::default()
        };
        let mut backup = archive_writer::replay(source, &mut tree, &since, None, folder)?;
        backup.manifest.exact = !summary.is_fuzzy && summary.digest.is_some();
        backup.manifest.verified = if summary.diagnosis.flaws.is_empty() {
            self.manifest.as_ref().and_then(|it| it.verified)
        } else {
            Some(false)
        };
        Ok((backup, summary))
    }
}

/// The parser's own error is dropped, because it could quote a secret.
fn read_secrets(content: &mut dyn Read, expected: &FileView) -> Result<SavedSecrets, ReadError> {
    let bytes = text_input::read_at_most(content, MAX_SECRETS_MIB)?;
    let is_intact = checksum::describe(SECRETS, &*bytes)? == *expected;
    let secrets = serde_json::from_slice(&bytes).ok().filter(|_| is_intact);
    secrets.ok_or(ReadError::ManifestMismatch("secrets"))
}

/// Returns the first znode whose ACL is missing, and the digest.
fn parse(
    snapshot: &mut dyn Read,
    visit: &mut dyn FnMut(Part) -> io::Result<()>,
) -> Result<(Option<String>, Option<Digest>), ReadError> {
    let mut reader = Reader::new(snapshot)?;
    loop {
        match reader.part()? {
            Part::End => return Ok((reader.unlisted().map(abridged), reader.digest()?)),
            part => visit(part)?,
        }
    }
}

impl Summary {
    /// Prints the warnings, and fails if the tree may lack data.
    pub(crate) fn require_complete(&self, ui: &Ui) -> Result<(), Error> {
        for warning in &self.diagnosis.warnings {
            ui.warning(&format!("{}: {warning}", self.name));
        }
        let flaws = &self.diagnosis.flaws[..];
        let verdict = match flaws {
            [] => return Ok(()),
            [Flaw::Replicas(..)] => "may be damaged",
            _ => "may lack data",
        };
        let text = format!(
            "{} {verdict}: {}",
            self.name,
            incomplete_data::describe(flaws)
        );
        Err(Error::new(Kind::Refused, text).hint(incomplete_data::remedy(flaws)))
    }

    /// Prints the warnings, and one more if the tree may lack data.
    pub(crate) fn warn(&self, ui: &Ui) {
        if let Err(error) = self.require_complete(ui) {
            ui.warning(&error.message);
        }
    }

    /// The guard of every verb that writes the tree to an ensemble.
    pub(crate) fn require_restorable(&self, ui: &Ui, allow_inexact: bool) -> Result<(), Error> {
        const ANYWAY: &str = "to restore it anyway, add --allow-inexact";
        if allow_inexact {
            self.warn(ui);
        } else {
            self.require_complete(ui)
                .map_err(|error| error.hint(ANYWAY))?;
        }
        match &self.manifest {
            Some(manifest) if self.is_fuzzy && !allow_inexact => {
                let text = format!(
                    "the copy of {} is not exact: it may mix older and newer znodes",
                    manifest.name
                );
                return Err(Error::new(Kind::Refused, text).hint(ANYWAY));
            }
            Some(_) => {}
            None if self.is_fuzzy && !allow_inexact => {
                let text = format!(
                    "{} is of no single moment: clients wrote while it was written",
                    self.name
                );
                return Err(Error::new(Kind::Usage, text)
                    .hint("use a backup, or the server's whole folder with its logs")
                    .hint(ANYWAY));
            }
            None => ui.warning(&format!(
                "{} is a snapshot without its logs: it lacks what clients wrote after the server \
                 began to write it",
                self.name
            )),
        }
        Ok(())
    }
}

/// Opens a source and scans it once, for read-only verbs.
pub(crate) fn scan(
    ui: &Ui,
    source: &BackupSource,
    visit: impl FnMut(Part),
) -> Result<Summary, Error> {
    let summary = Dataset::open(ui, source).and_then(|it| it.scan(visit));
    summary.map_err(|why| source.unreadable(why))
}

/// Reads a file or folder as `backup verify` does. It is the entry point of the property test and the fuzzers.
pub fn read_tree(ui: &Ui, path: &Path, visit: &mut dyn FnMut(Part)) -> Result<(), Error> {
    scan(ui, &BackupSource::from_path(path), visit)?.require_complete(ui)
}
