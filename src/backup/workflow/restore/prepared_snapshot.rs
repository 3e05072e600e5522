//! Prepares a full backup as a snapshot for an ensemble's first disk.
//! It drops the sessions and ephemeral znodes, repairs ACLs, and picks the stored settings to keep.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Seek as _;

use crate::archive::archive_writer::Backup;
use crate::archive::checksum;
use crate::archive::input_source::BackupSource;
use crate::archive::manifest::Manifest;
use crate::archive::read_error::ReadError;
use crate::archive::reader::Dataset;
use crate::archive::reader::Summary;
use crate::archive::saved_secrets::SavedSecrets;
use crate::archive::temp_file::TempFile;
use crate::backup::cluster::known_users::secret_if_allowed;
use crate::backup::workflow::restore::helper_pod::DiskHelper;
use crate::backup::workflow::restore::origin;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::service::Exposure;
use crate::ensemble::intent::service::Routing;
use crate::ensemble::intent::variable_defaults;
use crate::ensemble::store;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::restore_pods_and_claims::FillParams;
use crate::text::text;
use crate::ui::Ui;
use crate::view::backup_summary::FileView;
use crate::view::backup_summary::Source;
use crate::zookeeper::snapshot::acl_repair::AclRepair;
use crate::zookeeper::snapshot::acl_usage::AclUsage;
use crate::zookeeper::snapshot::data_profiler::Profiler;
use crate::zookeeper::snapshot::exact_from_fuzzy::SnapshotSummary;
use crate::zookeeper::snapshot::strip_sessions::SessionStripper;

/// The snapshot that is written to the disk: the data without its sessions and ephemerals.
pub(crate) struct PreparedSnapshot {
    pub(super) manifest: Manifest,
    pub(super) summary: Summary,
    pub(super) profile: DataProfile,
    pub(super) acls: AclUsage,
    /// Empty unless the backup has Secrets.
    pub(super) secrets: SavedSecrets,
    digest: u64,
    snapshot: File,
    pub(super) file: FileView,
    /// Identifies this data, so that a later run recognises a disk that already has it.
    pub(super) mark: String,
}

impl PreparedSnapshot {
    /// Reads the data for ensemble `name`, and refuses it unless it is exact and complete, or
    /// `allow_inexact` is set.
    pub(crate) async fn new(
        context: &Context<'_>,
        name: &EnsembleName,
        from: &BackupSource,
        allow_inexact: bool,
    ) -> Result<Self, Error> {
        let ui = context.ui;
        let prepared = Dataset::open(ui, from).and_then(|it| Self::read(&it));
        let prepared = prepared.map_err(|why| from.unrestorable(why))?;
        prepared.summary.require_restorable(ui, allow_inexact)?;
        Box::pin(origin::print(context, name, &prepared.manifest)).await;
        Ok(prepared)
    }

    /// Like `new`, for a fresh capture. The mark is the tree's digest, because each capture of the
    /// same znodes yields a different file.
    pub(crate) fn from_capture(ui: &Ui, copy: Backup, allow_inexact: bool) -> Result<Self, Error> {
        let from = BackupSource::from_path(copy.manifest.name.as_ref());
        let prepared =
            Self::read(&Dataset::of_backup(ui, copy)).map_err(|why| from.unrestorable(why))?;
        prepared.summary.require_restorable(ui, allow_inexact)?;
        let mark = format!("digest {:x}", prepared.digest);
        Ok(Self { mark, ..prepared })
    }

    pub(super) fn read(dataset: &Dataset<'_>) -> Result<Self, ReadError> {
        let mut profiler = Profiler::default();
        let mut acls = AclUsage::default();
        let ((mut summary, digest), output) = checksum::write_hashed(TempFile::new()?, |output| {
            let mut stripper = SessionStripper::new(output);
            let summary = dataset.try_scan(&mut |part| {
                profiler.add(&part);
                acls.add(&part);
                stripper.add(part)
            })?;
            Ok::<_, ReadError>((summary, stripper.finish()?))
        })?;
        let (snapshot, file) = output.into_file(format!("snapshot.{:x}", summary.zxid));
        let manifest = summary.manifest.clone().unwrap_or_else(|| {
            let exact = SnapshotSummary {
                contents: summary.contents.clone(),
                sessions: 0,
                zxid: summary.zxid,
                digest,
            };
            Manifest::new(Source::of_file(&summary.name), &exact, None, file.clone())
        });
        Ok(Self {
            manifest,
            acls,
            secrets: summary.secrets.take().unwrap_or_default(),
            profile: DataProfile {
                largest_transaction: summary.diagnosis.largest_transaction,
                ..profiler.finish()
            },
            summary,
            digest,
            snapshot: snapshot.finish()?,
            mark: file.sha256.clone(),
            file,
        })
    }

    /// Returns the settings stored in the backup. Drops the exposure and annotations, so that the
    /// original's clients do not reach the new ensemble under the same names and addresses.
    pub(crate) async fn stored_settings(
        &self,
        context: &Context<'_>,
        name: &EnsembleName,
    ) -> Result<Ensemble, Error> {
        let ui = context.ui;
        let Some(known) = &self.manifest.ensemble else {
            ui.warning(
                "the settings of the former ensemble are not in the backup: those of `create` are \
                 taken",
            );
            return Ok(Ensemble {
                network_policy_mode: Some(PolicyMode::Namespace),
                ..Ensemble::recommended(name.clone())
            });
        };
        let mut known = store::settings(known).map_err(|why| {
            let error = Error::new(Kind::Usage, "cannot read the settings in the backup");
            error
                .caused_by(why)
                .hint("leave them out: `restore` with --default-settings")
        })?;
        known.keep_init_limit_of_source(known.default_init_limit());
        // The source's certificate and names fit only an ensemble that takes its place.
        let mut security = known.security.at_goal();
        let is_successor = self.is_from(context, name);
        if !is_successor {
            security.tls_names.clear();
        }
        let keeps_certificate = match &security.tls_secret {
            Some(secret) if is_successor => {
                secret_if_allowed(context.cluster, secret, &mut BTreeSet::new())
                    .await?
                    .is_some()
            }
            _ => false,
        };
        if let Some(secret) = security.tls_secret.take_if(|_| !keeps_certificate) {
            let why = if is_successor {
                "that Secret is missing or unreadable"
            } else {
                "its certificate names the source"
            };
            ui.warning(&format!(
                "the source's --tls-secret {secret} is not taken over, because {why}; without \
                 that flag, clients that trust only its issuer cannot connect"
            ));
            let update = command!("kubectl zk update {} --tls-secret {}", name, secret);
            ui.hint(&text!(
                "once that Secret has a certificate for this ensemble: {}",
                update
            ));
        }
        Ok(Ensemble {
            name: name.clone(),
            image: variable_defaults::image_from_backup(&known.image).to_owned(),
            service: Exposure::default(),
            annotations: BTreeMap::new(),
            routing: Routing::default(),
            security,
            ..known
        })
    }

    pub(crate) fn admit_clients_of_source(&self, context: &Context<'_>, stored: &mut Ensemble) {
        // A data directory does not say where it is from.
        if !self.manifest.namespace.is_empty() {
            stored.admit_clients_of(&self.manifest.namespace, &context.cluster.namespace);
        }
    }

    /// Returns how a new ensemble with the `stored` settings gets its policy. The mode is detected
    /// again, because the new namespace may have other policies.
    pub(crate) fn policy_detection(&self, stored: &Ensemble) -> PolicyDetection {
        match (&self.manifest.ensemble, stored.network_policy_mode) {
            (None, _) => PolicyDetection::Optional,
            (_, Some(_)) => PolicyDetection::Required,
            (_, None) => PolicyDetection::None,
        }
    }

    /// Sends the snapshot to the first disk. With `beside`, it is staged next to the existing data.
    pub(super) async fn send(
        &self,
        helper: &DiskHelper<'_>,
        uuid: &str,
        beside: Option<u32>,
    ) -> Result<(), Error> {
        let params = FillParams {
            uuid,
            beside,
            zxid: self.summary.zxid,
            now: helper.context.cluster.now(),
            size: self.file.size,
            sha256: &self.file.sha256,
        };
        // No server can report the size before the data is loaded.
        let forecast = Forecast::from_snapshot(self.profile.snapshot_time);
        let cluster = helper.context.cluster;
        cluster.set_forecast(&helper.ensemble.name, Some(forecast));
        Box::pin(helper.upload(&params, &self.snapshot)).await
    }

    /// Rewrites the ACLs. The mark stays that of the backup.
    pub(super) fn repair_acls(&mut self, repair: &AclRepair) -> Result<(), Error> {
        if repair.is_empty() {
            return Ok(());
        }
        self.rewrite(repair).map_err(|why| {
            why.explain(
                "cannot update the ACLs of the restored data".to_owned(),
                self.manifest.name.as_ref(),
            )
        })
    }

    fn rewrite(&mut self, repair: &AclRepair) -> Result<(), ReadError> {
        self.snapshot.rewind()?;
        let ((), output) = checksum::write_hashed(TempFile::new()?, |output| {
            repair.rewrite(&self.snapshot, output)
        })?;
        let (snapshot, file) = output.into_file(format!("snapshot.{:x}", self.summary.zxid));
        (self.snapshot, self.file) = (snapshot.finish()?, file);
        Ok(())
    }

    /// Whether the source had this name and namespace, and so the same DNS names.
    pub(super) fn is_from(&self, context: &Context<'_>, name: &EnsembleName) -> bool {
        self.manifest.name == name.as_str() && self.manifest.namespace == context.cluster.namespace
    }
}
