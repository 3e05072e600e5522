//! `backup`: writes an exact copy of an ensemble's data to one file. `backup::capture` fetches the
//! data.

mod args;
mod diff;
mod file_name;
mod offline;
mod output;
mod prune;
mod schedule;
mod show;
mod txn_log;
mod verb;

use jiff::Timestamp;

use crate::backup::capture::BackupCapture;
use crate::backup::capture::require_leaders_digest;
use crate::backup::source::BackupSource;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::observed::backup_schedule::LastBackup;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::ui::format::units::size;
pub(crate) use crate::verbs::backup::args::BackupArgs;
pub(crate) use crate::verbs::backup::offline::offline;
use crate::verbs::backup::output::BackupDestination;
use crate::verbs::backup::prune::prune;
pub use crate::verbs::backup::verb::VERB;
use crate::view::backup::BackupView;

/// Takes or schedules a backup, or compares one with an ensemble.
///
/// # Errors
/// The ensemble does not exist or has no leader, the leader does not send its data, or the file
/// cannot be written.
pub async fn run(context: &Context<'_>, args: BackupArgs) -> Result<Exit, Error> {
    if let Some((before, name, timeout)) =
        args.offline.as_ref().and_then(|it| it.against_ensemble())
    {
        return diff::with_ensemble(context, before, &name, &VERB, timeout).await;
    }
    match (&args.name, &args.schedule.at) {
        (None, _) => Ok(Exit::Success),
        (Some(name), Some(_)) => schedule::run(context, name, &args, &VERB).await,
        (Some(name), None) => back_up(context, name, &args).await,
    }
}

async fn back_up(
    context: &Context<'_>,
    name: &EnsembleName,
    args: &BackupArgs,
) -> Result<Exit, Error> {
    let (ui, now) = (context.ui, Timestamp::now());
    let mut place = BackupDestination::new(ui, args, name.as_str(), now).await?;
    let copying = BackupCapture {
        context,
        name,
        verb: &VERB,
        folder: &place.temp_dir,
        now,
    };
    let (mut backup, disk) = match &args.from {
        Some(path) => {
            let (backup, summary) = copying
                .copy_disk(&BackupSource::new(ui, path, &args.endpoint).await?)
                .await?;
            (backup, Some(summary))
        }
        None => (copying.copy_leader(args.timeout).await?, None),
    };
    let written = place.write(&mut backup, now).await?;
    print_summary(context, &backup.manifest, written.map(|_| &place));
    // A possibly incomplete backup is saved unless its name is taken, but the command fails.
    match disk {
        Some(summary) => summary.require_complete(ui)?,
        None => require_leaders_digest(&backup)?,
    }
    if written.is_none() {
        return Err(not_replaced(&place));
    }
    if !backup.manifest.exact && (args.record || args.is_last) {
        let error = Error::new(
            Kind::Cluster,
            "the backup is kept, but an exact one is needed",
        );
        return Err(error.hint("run the same command again"));
    }
    if let Some(size) = written.filter(|_| args.record) {
        record(context, name, &place, now, size).await;
    }
    match prune(ui, &place, &backup.manifest, args.keep).await {
        // A failed Job would be retried and take another backup.
        Err(error) if args.record && error.kind == Kind::Cluster => ui.error(&error, &[]),
        pruned => pruned?,
    }
    Ok(Exit::Success)
}

fn print_summary(
    context: &Context<'_>,
    manifest: &BackupView,
    place: Option<&BackupDestination<'_>>,
) {
    let Some(place) = place else { return };
    let (nodes, data, zxid) = (manifest.nodes, size(manifest.bytes), &manifest.zxid);
    let moment = if manifest.exact {
        "as after"
    } else {
        "begun after"
    };
    context.ui.status(&format!(
        "wrote {}: {nodes} nodes with {data} of data, {moment} transaction {zxid}",
        place.path.display()
    ));
    if !manifest.exact {
        context.ui.warning("this backup is not exact: clients wrote while it was made, or the server has no digest that would show it; restoring it needs --allow-inexact");
    }
}

fn not_replaced(place: &BackupDestination<'_>) -> Error {
    let path = place.path.display();
    let text = format!("{path} is not replaced: it is an exact backup, and the new copy is not");
    Error::new(Kind::Refused, text).hint("run the same command again, or name another file")
}

/// Records the backup for `status`. A failure is only a warning, because the backup itself
/// succeeded.
async fn record(
    context: &Context<'_>,
    name: &EnsembleName,
    place: &BackupDestination<'_>,
    now: Timestamp,
    size: u64,
) {
    let last = LastBackup {
        taken: now.as_second(),
        size,
        place: place.path.display().to_string(),
    };
    if let Err(fault) = context.cluster.record_backup(name, &last).await {
        let text = format!("`status` will not show this backup: {fault}");
        context.ui.warning(&text);
    }
}
