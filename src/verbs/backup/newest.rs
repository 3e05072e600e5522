//! `backup --find-newest`: looks for an ensemble's backups from a pod, before `apply` creates it empty.

use std::path::Path;

use jiff::Timestamp;

use crate::archive::archive_writer;
use crate::archive::destination::BackupDestination;
use crate::archive::file_name;
use crate::archive::secret_index;
use crate::cluster::bucket::BucketError;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::ui::Ui;
use crate::verbs::backup::args::BackupArgs;

/// Writes the name of the newest backup to `report`, or nothing if there is none.
pub(super) async fn run(
    ui: &Ui,
    (namespace, name): (&str, &EnsembleName),
    args: &BackupArgs,
    report: &Path,
) -> Result<Exit, Error> {
    let place =
        BackupDestination::new(ui, &args.destination()?, name.as_str(), Timestamp::now()).await?;
    let newest = find(&place, namespace, name.as_str()).await;
    let written = newest.and_then(|it| Ok(std::fs::write(report, it.unwrap_or_default())?));
    written.map_err(|why| Error::new(Kind::Cluster, "cannot look for backups").caused_by(why))?;
    Ok(Exit::Success)
}

/// A file whose namespace cannot be read counts, because it may be the only copy.
async fn find(
    place: &BackupDestination<'_>,
    namespace: &str,
    name: &str,
) -> Result<Option<String>, BucketError> {
    let mut files = place.list().await?;
    files.retain(|it| file_name::is_backup_of(it, name));
    files.sort();
    for file in files.into_iter().rev() {
        let prefix = place.read_prefix(&file).await?;
        let is_own = archive_writer::read_manifest(&*prefix)
            .map(|it| it.namespace == namespace)
            .or_else(|| secret_index::is_of(&prefix, namespace, name));
        if is_own != Some(false) {
            return Ok(Some(file));
        }
    }
    Ok(None)
}
