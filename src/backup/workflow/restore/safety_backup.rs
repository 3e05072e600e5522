//! Takes the safety backup of an ensemble before its data or its servers are replaced, as in an
//! in-place restore or an adoption.
//!
//! The file's name has a suffix such as `-before-restore`, so `--keep` never deletes it.

use std::path::Path;
use std::time::Duration;

use jiff::Timestamp;

use crate::archive::archive_writer::Backup;
use crate::archive::capture::BackupCapture;
use crate::archive::capture::require_exact;
use crate::archive::capture::require_leaders_digest;
use crate::archive::destination::BackupDestination;
use crate::archive::destination::DestinationOptions;
use crate::backup::workflow::restore::permissions::RESTORE_NEEDS;
use crate::cluster::observe::backup_schedule::identity_metadata;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::error::Error;
use crate::workflow::saved_tree::TreeSaver;

/// Writes an exact backup to `folder`, under a name that `backup --keep` never deletes.
pub(crate) async fn take_safety_backup(
    context: &Context<'_>,
    name: &EnsembleName,
    folder: &Path,
    suffix: &'static str,
    timeout: Duration,
) -> Result<(), Error> {
    let now = Timestamp::now();
    let options = DestinationOptions {
        path: folder.to_owned(),
        suffix,
        ..DestinationOptions::default()
    };
    let mut destination = BackupDestination::new(context.ui, &options, name.as_str(), now).await?;
    let capture = BackupCapture {
        context,
        name,
        needs: RESTORE_NEEDS,
        with_settings: true,
        folder: &destination.temp_dir,
        now,
    };
    let mut backup = capture.copy_leader(timeout).await?;
    record_users(context, name, &mut backup).await;
    // Only a backup that fails the checks below is ever left unwritten.
    if destination.write(&mut backup, now).await?.is_some() {
        destination.print_summary(&backup.manifest);
    }
    require_leaders_digest(&backup)?;
    require_exact(&backup)
}

/// Saves the tree of each of several leaders.
pub(super) async fn take_of_each_leader(
    context: &Context<'_>,
    seen: &Observed,
    folder: &Path,
    timeout: Duration,
) -> Result<(), Error> {
    let saver = TreeSaver {
        context,
        seen,
        needs: RESTORE_NEEDS,
        folder,
        timeout,
    };
    for leader in seen.leaders() {
        saver.save_exact(leader.id).await?;
    }
    Ok(())
}

/// Adds the users' names to a capture if they can be read. Otherwise, a restore names the logins
/// in its ACLs.
pub(crate) async fn record_users(context: &Context<'_>, name: &EnsembleName, backup: &mut Backup) {
    let cluster = context.cluster;
    if let Ok(identity) = identity_metadata(cluster, &cluster.namespace, name).await {
        backup.manifest.record_users(name, &identity);
    }
}
