//! `backup`: writes an exact copy of an ensemble's data to one file, warns of findings that put it
//! in doubt, and records it for `status`. `archive::capture` fetches the data. The flags are in
//! `args`, retention is in `prune`, and the CronJob is managed by `schedule`.

mod args;
pub(super) mod diff;
mod earlier_secrets;
mod newest;
mod offline_dispatch_and_verify;
mod prune;
mod schedule;
mod schedule_settings;
mod secrets;
mod show;
mod txn_log_inspection;

use std::path::Path;

use jiff::Timestamp;

use crate::archive::archive_writer::Backup;
use crate::archive::capture::BackupCapture;
use crate::archive::capture::past_tree::require_logged_digest;
use crate::archive::capture::require_exact;
use crate::archive::capture::require_leaders_digest;
use crate::archive::data_doubts::DataDoubts;
use crate::archive::destination::BackupDestination;
use crate::archive::destination::Sink;
use crate::archive::input_source::BackupSource;
use crate::archive::manifest::Manifest;
use crate::archive::server_logs::READ_LOGS_NEEDS;
use crate::backup::workflow::schedule::copied_job;
use crate::backup::workflow::schedule::objects::BACKUP_NEEDS;
use crate::cluster::Fault;
use crate::cluster::change::backup_schedule::record_backup;
use crate::cluster::observe::backup_schedule::registered_secret_names;
use crate::engine::Context;
use crate::engine::invocation::Invocation;
use crate::engine::member_lookup;
use crate::ensemble::EnsembleName;
use crate::ensemble::moment::RequestedMoment;
use crate::ensemble::observed::backup_schedule::LastBackup;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::error::SecretDenied;
use crate::flags::dry_run::DryRun;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::text::Text;
use crate::text::text;
use crate::ui::Ui;
pub(crate) use crate::verbs::backup::args::BackupArgs;
use crate::verbs::backup::args::BackupCommand;
use crate::verbs::backup::earlier_secrets::EarlierSecrets;
use crate::verbs::backup::prune::prune;

/// Examples and required permissions of `backup`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "backup",
    group: Group::Look,
    place: 3,
    examples: &[
        ("Back up all data to a file", "backup zk -o zk.tgz"),
        (
            "Encrypt the backup, and include the CAs and users",
            "backup zk -o zk.tgz.age --encrypt-to age1RECIPIENT",
        ),
        (
            "Back up to a bucket and keep only the ten newest backups",
            "backup zk s3://backups/zk/ --keep 10",
        ),
        (
            "Recover the data as it was ten minutes ago",
            "backup zk --before 10m -o before.tgz",
        ),
        (
            "Show what has changed since a backup",
            "backup diff zk.tgz zk",
        ),
        (
            "Show the largest subtrees in a backup",
            "backup show zk.tgz",
        ),
        (
            "Back up a server's data directory when the others are permanently lost",
            "backup zk --from version-2",
        ),
        (
            "Schedule nightly backups and keep them for a week",
            "backup zk --schedule @daily --to pvc/backups --image my/kubectl-zk",
        ),
        (
            "Extract the data of one znode",
            "backup show zk.tgz /app/config >config",
        ),
    ],
    needs: BACKUP_NEEDS,
    formats: &[],
};

/// The permissions of `--before`.
pub(crate) const BEFORE: VerbSpec = VerbSpec::subcommand("backup.before", READ_LOGS_NEEDS);

/// Runs `backup` or one of its subcommands. Only those that need the cluster connect to it.
pub(crate) async fn dispatch(invocation: &Invocation<'_>, args: BackupArgs) -> Result<Exit, Error> {
    if let Some((name, report)) = args.name.as_ref().zip(args.find_newest.as_ref()) {
        let namespace = invocation.namespace().map_err(Fault::from)?;
        return Box::pin(newest::run(
            invocation.ui,
            (&namespace, name),
            &args,
            report,
        ))
        .await;
    }
    match args.offline() {
        Some(command) => offline_dispatch_and_verify::run(invocation, command).await,
        None => run(&invocation.context().await?, args).await,
    }
}

/// Returns the specification of the subcommand if it has permissions of its own.
pub(crate) fn spec(args: &BackupArgs) -> &'static VerbSpec {
    match args.offline {
        Some(BackupCommand::Diff { .. }) => &diff::SUBCOMMAND,
        None if args.before.is_some() && args.from.is_none() => &BEFORE,
        _ => &VERB,
    }
}

/// Takes or schedules a backup, or compares one with an ensemble.
///
/// # Errors
/// The ensemble does not exist or has no leader, the leader does not send its data, or the file
/// cannot be written.
pub(crate) async fn run(context: &Context<'_>, args: BackupArgs) -> Result<Exit, Error> {
    if let Some((before, mut name, timeout)) =
        args.offline.as_ref().and_then(|it| it.against_ensemble())
    {
        member_lookup::resolve(context, &mut name).await?;
        return diff::with_ensemble(context, before, &name, timeout).await;
    }
    if let Some(name) = args.name.as_ref().filter(|_| args.record) {
        Box::pin(copied_job::check_backup(context, name)).await?;
    }
    match (&args.name, &args.schedule.at) {
        (None, _) => Ok(Exit::Success),
        (Some(name), Some(_)) => Box::pin(schedule::run(context, name, &args)).await,
        (Some(name), None) => back_up(context, name, &args)
            .await
            .map_err(|error| with_job_hint(context, name, args.record, error))
            .map_err(|error| with_meant_commands(name, error)),
    }
}

/// `backup ls` is valid, because an ensemble may have that name. If it fails, a command was probably meant.
fn with_meant_commands(name: &EnsembleName, mut error: Error) -> Error {
    let meant = match name.as_str() {
        "ls" | "list" => vec![
            command!("kubectl zk status NAME").purpose("for the last scheduled backup"),
            command!("kubectl zk backup verify s3://BUCKET/FOLDER/")
                .purpose("to choose from the newest backups in a bucket"),
            command!("kubectl zk backup show FILE").purpose("for the znodes in a backup"),
        ],
        "restore" => vec![command!("kubectl zk restore NAME --from FILE")],
        _ => return error,
    };
    let why = format!("backup has no command {name}, so it was read as the name of an ensemble");
    let meant = meant.iter().map(Text::from);
    error
        .hints
        .splice(..0, [why.into()].into_iter().chain(meant));
    error
}

async fn back_up(
    context: &Context<'_>,
    name: &EnsembleName,
    args: &BackupArgs,
) -> Result<Exit, Error> {
    let (ui, now) = (context.ui, Timestamp::now());
    let mut place = BackupDestination::new(ui, &args.destination()?, name.as_str(), now).await?;
    if !place.is_encrypted() && place.path.extension().is_some_and(|it| it == "age") {
        ui.warning("despite its name, the backup is not encrypted without --encrypt-to");
    }
    let capture = BackupCapture {
        context,
        name,
        needs: VERB.needs,
        with_settings: true,
        folder: &place.temp_dir,
        now,
    };
    if args.schedule.dry_run != DryRun::None {
        return Box::pin(preview(&capture, &place, args)).await;
    }
    let (mut backup, disk) = match (args.before, &args.from) {
        (Some(moment), _) => (
            Box::pin(recover(&capture, &place, args, moment)).await?,
            None,
        ),
        (None, Some(path)) => {
            let (backup, summary) = capture.copy_disk(&open_disk(ui, path, args).await?).await?;
            (backup, Some(summary))
        }
        (None, None) => (capture.copy_leader(args.timeout()).await?, None),
    };
    let is_uncompared = record_doubts(context, name, args, &place, &mut backup.manifest).await;
    let mut earlier = Box::pin(EarlierSecrets::read(&place, &backup.manifest)).await;
    // The next backup must look past this one if it could not be compared with its predecessors.
    place.writes_index = earlier.error.is_none();
    if let Some(why) = earlier.error.as_ref().filter(|_| !place.is_folder()) {
        ui.warning(&format!(
            "it is unknown whether the file has Secrets that the new backup lacks: {why}"
        ));
    }
    let secrets_error = if place.is_encrypted() {
        secrets::include(
            context,
            name,
            &mut backup.manifest,
            &mut backup.secrets,
            &mut earlier,
        )
        .await
        .err()
    } else {
        secrets::leave_out(context, &mut backup, args.record).await?;
        None
    };
    let written = place.write(&mut backup, now).await?;
    if written.is_some() {
        place.print_summary(&backup.manifest);
        secrets::print_included(ui, backup.secrets.as_ref());
    }
    // A possibly incomplete backup is saved unless its name is taken, but the command fails.
    match disk {
        Some(summary) => summary.require_complete(ui)?,
        None if args.before.is_some() => require_logged_digest(&backup)?,
        None => require_leaders_digest(&backup)?,
    }
    if written.is_none() {
        let outcome = format!("{} is not replaced", place.path.display());
        return Err(secrets_error.map_or_else(
            || not_replaced(&place, &backup.manifest),
            |it| prefixed(&outcome, it),
        ));
    }
    if args.record {
        require_exact(&backup)?;
    }
    if let Some(size) = written.filter(|_| args.record && secrets_error.is_none()) {
        record(context, name, &place, now, size).await;
    }
    match prune(
        ui,
        &place,
        &backup.manifest,
        earlier,
        is_uncompared,
        args.keep,
        DryRun::None,
    )
    .await
    {
        // A failed Job would be retried and take another backup.
        Err(error) if args.record && error.kind == Kind::Cluster => {
            ui.error(&error.message, error.cause(), &[]);
        }
        pruned => pruned?,
    }
    secrets_error.map_or(Ok(Exit::Success), |it| {
        Err(prefixed("the backup has the data, but is incomplete", it))
    })
}

/// Replays the logs up to a moment, unless the destination is taken.
async fn recover(
    capture: &BackupCapture<'_>,
    place: &BackupDestination<'_>,
    args: &BackupArgs,
    moment: RequestedMoment,
) -> Result<Backup, Error> {
    if place.replaced_file_time().await.is_some() {
        return Err(already_exists(place));
    }
    let disk = match &args.from {
        Some(path) => Some(open_disk(capture.context.ui, path, args).await?),
        None => None,
    };
    capture
        .copy_before(moment, disk.as_ref(), args.timeout())
        .await
}

fn already_exists(place: &BackupDestination<'_>) -> Error {
    let text = format!(
        "{} exists, and --before overwrites no file",
        place.path.display()
    );
    Error::new(Kind::Refused, text).hint("name another file, or a folder")
}

/// Warns of the findings that put the data in doubt, and records them in the manifest.
/// Returns whether a tree could not be compared, although the leader could be asked.
async fn record_doubts(
    context: &Context<'_>,
    name: &EnsembleName,
    args: &BackupArgs,
    place: &BackupDestination<'_>,
    manifest: &mut Manifest,
) -> bool {
    let (ui, doubts) = (context.ui, Box::pin(DataDoubts::find(context, name)).await);
    if doubts.unknown.is_some()
        && (args.keep.flag().is_some() || place.replaced_file_time().await.is_some())
    {
        doubts.warn_if_unknown(ui);
    }
    for finding in doubts.findings {
        ui.warning(&text!("the backup may lack data: {}", finding.what));
        let check = || command!("kubectl zk check {}", name).into();
        ui.hint(&finding.fix.unwrap_or_else(check));
        manifest.findings.insert(finding.id.to_owned());
    }
    doubts.unknown.is_some() && args.from.is_none()
}

async fn open_disk(ui: &Ui, path: &Path, args: &BackupArgs) -> Result<BackupSource, Error> {
    BackupSource::new(ui, path, &args.endpoint)
        .await?
        .with_keys(&args.keys)
}

/// Says what an exact backup would write and delete. It asks no server for its data, because the
/// AdminServer would write a snapshot.
async fn preview(
    capture: &BackupCapture<'_>,
    place: &BackupDestination<'_>,
    args: &BackupArgs,
) -> Result<Exit, Error> {
    let (context, ui, dry_run) = (capture.context, capture.context.ui, args.schedule.dry_run);
    if args.schedule.to.is_some() {
        return Err(Error::new(Kind::Usage, "--to needs --schedule"));
    }
    let mut manifest = match (args.before, &args.from) {
        (Some(moment), _) => {
            let backup = Box::pin(recover(capture, place, args, moment)).await?;
            require_logged_digest(&backup)?;
            backup.manifest
        }
        (None, Some(path)) => {
            let (backup, summary) = capture.copy_disk(&open_disk(ui, path, args).await?).await?;
            summary.require_complete(ui)?;
            backup.manifest
        }
        (None, None) => capture.predict().await?,
    };
    let is_uncompared = record_doubts(context, capture.name, args, place, &mut manifest).await;
    let mut earlier = Box::pin(EarlierSecrets::read(place, &manifest)).await;
    let mut saved = None;
    if place.is_encrypted() {
        secrets::include(
            context,
            capture.name,
            &mut manifest,
            &mut saved,
            &mut earlier,
        )
        .await?;
    } else if let Some(ensemble) = manifest.settings() {
        let registered =
            registered_secret_names(context.cluster, &manifest.namespace, capture.name);
        secrets::warn_of_omitted(ui, &ensemble, &registered.await.unwrap_or_default());
    }
    if matches!(place.sink, Sink::Bucket { .. }) {
        ui.warning("a dry run does not test whether the bucket exists and accepts the file");
    }
    let target = match place.sink {
        Sink::Stdout => "to standard output".into(),
        _ => place.path.to_string_lossy(),
    };
    ui.status(&format!("would write {target}{}", dry_run.suffix()));
    secrets::print_included(ui, saved.as_ref());
    prune(
        ui,
        place,
        &manifest,
        earlier,
        is_uncompared,
        args.keep,
        dry_run,
    )
    .await?;
    Ok(Exit::Success)
}

fn prefixed(outcome: &str, error: Error) -> Error {
    Error {
        message: text!("{outcome}: {}", error.message),
        ..error
    }
}

/// Replaces the advice to grant a Role if a schedule's job was denied. Such a Role would open every
/// Secret of the namespace to the job.
fn with_job_hint(context: &Context<'_>, name: &EnsembleName, records: bool, error: Error) -> Error {
    let account = format!(
        "system:serviceaccount:{}:{}",
        context.cluster.namespace,
        name.backup_job()
    );
    let is_job = |denied: &SecretDenied| records || denied.user == Some(account);
    if !error.find_cause().is_some_and(is_job) {
        return error;
    }
    let hint = command!("kubectl zk check {}", name).purpose(
        "the schedule's Role is out of date; to see the `backup --schedule` command that repairs \
         it",
    );
    Error {
        hints: vec![hint.into()],
        ..error
    }
}

fn not_replaced(place: &BackupDestination<'_>, made: &Manifest) -> Error {
    if made.before.is_some() {
        return already_exists(place);
    }
    let path = place.path.display();
    if !made.missing_secrets.is_empty() || !made.findings.is_empty() {
        let what = if made.findings.is_empty() {
            "Secrets"
        } else {
            "data"
        };
        let text = format!("{path} is not replaced: it may have {what} that the new copy lacks");
        return Error::new(Kind::Refused, text).hint("name another file, or a folder");
    }
    let text = format!(
        "{path} is not replaced: it {} an exact backup, and the new copy is not",
        if place.is_encrypted() { "may be" } else { "is" }
    );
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
    if let Err(fault) = record_backup(context.cluster, name, &last).await {
        let text = format!("`status` will not show this backup: {fault}");
        context.ui.warning(&text);
    }
}
