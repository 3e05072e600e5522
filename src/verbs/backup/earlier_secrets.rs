//! Learns from an encrypted backup's predecessors which Secrets it should have.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;

use crate::archive::destination::BackupDestination;
use crate::archive::file_name::EncryptedName;
use crate::archive::format_detection::Format;
use crate::archive::manifest::Manifest;
use crate::archive::secret_index;
use crate::cluster::bucket::BucketError;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::security_settings::PLUGIN_USER;

/// The Secrets in the file that a backup replaces, or in the recent backups of its folder.
#[derive(Default)]
pub(super) struct EarlierSecrets {
    by_file: BTreeMap<String, Vec<String>>,
    /// The times of the backups that have no index.
    unindexed: BTreeMap<String, Timestamp>,
    /// The reason why not all were read. It is no obstacle to writing a backup.
    pub(super) error: Option<BucketError>,
}

impl EarlierSecrets {
    pub(super) async fn read(place: &BackupDestination<'_>, made: &Manifest) -> Self {
        let mut found = Self::default();
        if place.is_encrypted() {
            let read = if place.is_folder() {
                found.read_folder(place, made).await
            } else {
                found.read_replaced(place, made).await
            };
            found.error = read.err();
        }
        found
    }

    async fn read_replaced(
        &mut self,
        place: &BackupDestination<'_>,
        made: &Manifest,
    ) -> Result<(), BucketError> {
        let file = place.path.file_name().unwrap_or_default().to_string_lossy();
        if !self.read_file(place, made, &file).await?
            && Format::of(&place.read_prefix(&file).await?) == Format::Age
        {
            let written = place.replaced_file_time().await;
            self.unindexed
                .extend(written.map(|time| (file.into_owned(), time)));
        }
        Ok(())
    }

    /// Reads back to the newest backup that lacked nothing of its own predecessors.
    async fn read_folder(
        &mut self,
        place: &BackupDestination<'_>,
        made: &Manifest,
    ) -> Result<(), BucketError> {
        let mut has_read_complete = false;
        for file in BTreeSet::from_iter(place.list().await?).into_iter().rev() {
            let Some(name) = EncryptedName::parse(&file, made) else {
                continue;
            };
            let has_index = match self.read_file(place, made, &file).await {
                // A bucket may have archived its old objects.
                Err(_) if has_read_complete => false,
                read => read?,
            };
            has_read_complete |= name.is_complete && name.missing_secrets == 0;
            if !has_index {
                self.unindexed
                    .extend(name.taken_at.parse().ok().map(|time| (file, time)));
            } else if name.is_complete && name.missing_secrets == 0 {
                break;
            }
        }
        Ok(())
    }

    /// Returns whether the file has an index.
    async fn read_file(
        &mut self,
        place: &BackupDestination<'_>,
        made: &Manifest,
        file: &str,
    ) -> Result<bool, BucketError> {
        let Some(secrets) = secret_index::open(made, &place.read_prefix(file).await?) else {
            return Ok(false);
        };
        self.by_file.insert(file.to_owned(), secrets);
        Ok(true)
    }

    /// Notes the backups without an index that are older than the identity, and returns whether
    /// there are any. The identity's name stands for the unknown users of its predecessor.
    pub(super) fn note_older_than(&mut self, name: &EnsembleName, identity: &Secret) -> bool {
        let created = identity.metadata.creation_timestamp.as_ref();
        self.unindexed
            .retain(|_, taken| created.is_some_and(|it| *taken < it.0));
        for file in self.unindexed.keys() {
            self.by_file.insert(file.clone(), vec![name.identity()]);
        }
        !self.unindexed.is_empty()
    }

    /// Returns the users of whom `made` records neither the existence nor the deletion.
    pub(super) fn forgotten_users(&self, name: &EnsembleName, made: &Manifest) -> BTreeSet<String> {
        let known = &made.users() | &made.deleted_users;
        let secrets = self.by_file.values().flatten();
        secrets
            .filter_map(|it| name.user_of_secret(it))
            .filter(|it| it != PLUGIN_USER && !known.contains(it))
            .collect()
    }

    pub(super) fn has(&self, file: &str, secret: &str) -> bool {
        self.by_file
            .get(file)
            .is_some_and(|all| all.iter().any(|it| it == secret))
    }
}
