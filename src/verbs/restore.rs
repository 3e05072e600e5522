//! `restore`: restores a backup to a new ensemble, over an existing one (`in_place`), or in part
//! (`subtree`). It has the flags and the default timeout, and chooses the mode;
//! `backup::workflow::restore` does the work.
//!
//! For a new ensemble, it leaves the data on the first server's disk as `delete` would have, and
//! `create` continues from there.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use crate::archive::input_source::BackupSource;
use crate::backup::workflow::restore::discard_old_data;
use crate::backup::workflow::restore::in_place::InPlaceRestore;
use crate::backup::workflow::restore::new_ensemble;
use crate::backup::workflow::restore::permissions::RESTORE_NEEDS;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::secrets_only::SecretRestore;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::backup::workflow::restore::subtree;
use crate::backup::workflow::restore::subtree::SubtreeOptions;
use crate::cluster::change::delete::Kind as Of;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::observe::third_party::observe_third_party;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::ensemble::Chroot;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::Size;
use crate::ensemble::duration::duration;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::intent::variable_defaults::OmittedSecurity;
use crate::ensemble::moment::TransactionRange;
use crate::ensemble::suggestion::command;
use crate::ensemble::zxid::parse_hex;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::backup::BackupReadFlags;
use crate::flags::backup::ReplaceDataFlags;
use crate::flags::dry_run::StepFlags;
use crate::flags::security::protect;
use crate::flags::value_parsers;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::text::text;

/// Examples and required permissions of `restore`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "restore",
    group: Group::Change,
    place: 5,
    examples: &[
        (
            "Restore under a new name, alongside the original",
            "restore zk2 --from zk.tgz",
        ),
        (
            "Replace all data of an existing ensemble",
            "restore zk --from zk.tgz",
        ),
        (
            "Restore a deleted znode and its descendants",
            "restore zk --from zk.tgz --path /app/config",
        ),
    ],
    needs: needs![RESTORE_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// Restore a backup, or a part of it
///
/// With a new name, restores the data to the first disk of a new ensemble, and `create` starts the
/// ensemble from that disk at its original size. No existing disk is modified: restore under
/// another name, compare, and then move the clients. Sessions and ephemeral znodes are not
/// restored, so each client opens a new session. If interrupted, run the same command again.
///
/// If the ensemble exists, replaces all its data after you type its name to confirm: takes a
/// backup, stops all servers, and starts them with the restored data. This also requires the
/// permissions of create, update and delete.
///
/// With --path, restores that znode and its descendants into a running ensemble. Existing znodes
/// keep their data unless --overwrite is given. With --transactions, undoes an incident that `znode
/// history` has found, and leaves the znodes that were written later.
#[derive(Args, Debug)]
#[command(about = "Restore a backup", long_about)]
pub(crate) struct RestoreArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(crate) name: EnsembleName,
    /// A backup, also as s3://BUCKET/KEY; a server's data directory; an archive of either; or a snapshot; - for standard input
    #[arg(long, value_name = "FILE", value_hint = clap::ValueHint::AnyPath, required_unless_present_any = ["undo", "discard", "path"])]
    from: Option<PathBuf>,
    #[command(flatten)]
    reading: BackupReadFlags,
    #[command(flatten)]
    replacing: ReplaceDataFlags,
    /// Do not back up the current data before replacing it
    #[arg(long, conflicts_with_all = ["save_to", "path"])]
    no_backup: bool,
    /// Start the servers with their old data, after a restore or repair --quorum that stopped
    /// before the new data was transferred
    #[arg(long, conflicts_with_all = ["from", "path", "default_settings", "replicas", "image", "storage", "storage_class"])]
    undo: bool,
    /// Delete the data that server 1 retains from before the last restore; requires permission to
    /// create pods/exec
    #[arg(long, conflicts_with_all = ["from", "undo", "path", "default_settings", "replicas", "image", "storage", "storage_class"])]
    discard: bool,
    /// Restore only this znode and its descendants, to an existing ensemble; / for all znodes
    #[arg(long, conflicts_with_all = ["confirm", "default_settings", "replicas", "image", "storage", "storage_class"], value_parser = value_parsers::subtree)]
    path: Option<Chroot>,
    /// Restore the znode of --path to this path instead
    #[arg(long, value_name = "PATH", requires = "path", value_parser = value_parsers::subtree)]
    to: Option<Chroot>,
    /// Also overwrite the data of existing znodes
    #[arg(long, visible_alias = "replace", requires = "path")]
    overwrite: bool,
    /// Undo these transactions at and below --path, as `znode history` prints them. Without --from, the
    /// earlier znodes come from the servers' files; requires the permissions of znode.history
    #[arg(long, value_name = "FIRST-LAST", requires = "path", conflicts_with_all = ["to", "overwrite"], value_parser = transaction_range)]
    transactions: Option<TransactionRange>,
    /// Do not undo the transactions of this session (can be repeated)
    #[arg(long, value_name = "SESSION", requires = "transactions", value_parser = session_id)]
    except_session: Vec<i64>,
    /// Create only the ensemble's missing Secrets, and keep its data; requires the permissions of
    /// tls
    #[arg(long, conflicts_with_all = ["undo", "discard", "path", "to", "overwrite", "confirm", "no_backup", "save_to", "default_settings", "replicas", "image", "storage", "storage_class"])]
    secrets_only: bool,
    /// Use the defaults of `create` instead of the backup's settings
    #[arg(long)]
    default_settings: bool,
    /// Number of voting servers [default: from the backup]
    #[arg(long, value_name = "N")]
    replicas: Option<Size>,
    /// Container image [default: from the backup]
    #[arg(long, value_name = "IMAGE")]
    image: Option<String>,
    /// Size of each server's disk [default: from the backup]
    #[arg(long, value_name = "SIZE")]
    storage: Option<Quantity>,
    /// StorageClass of the disks [default: from the backup]
    #[arg(long, value_name = "NAME")]
    storage_class: Option<String>,
    #[command(flatten)]
    steps: StepFlags,
    /// Maximum time for the operation
    #[arg(long, default_value = "30m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

pub(crate) async fn run(context: &Context<'_>, args: RestoreArgs) -> Result<Exit, Error> {
    let report = StepReport::new(&args.steps);
    let Some(result) = Box::pin(restore(context, &args, &report)).await.transpose() else {
        return Ok(Exit::Success);
    };
    let outcome = if args.discard {
        "cleaned up"
    } else if args.undo {
        "started"
    } else {
        "restored"
    };
    report.print(context, &args.name, outcome, result)
}

/// Selects the restore mode from the flags and from whether the ensemble exists. Returns `None` if
/// it has printed its own report.
async fn restore(
    context: &Context<'_>,
    args: &RestoreArgs,
    report: &StepReport,
) -> Result<Option<Exit>, Error> {
    let in_place = InPlaceRestore {
        report,
        context,
        name: &args.name,
        flags: &args.replacing,
        timeout: args.timeout,
        backs_up: !args.no_backup,
    };
    if args.discard {
        return Box::pin(discard_old_data::run(context, &args.name, report))
            .await
            .map(Some);
    }
    let from = match &args.from {
        Some(from) => {
            let source = BackupSource::new(context.ui, from, &args.reading.endpoint).await?;
            Some(source.with_keys(&args.reading.keys)?)
        }
        None => None,
    };
    if let Some(path) = &args.path {
        let options = SubtreeOptions {
            name: args.name.clone(),
            to: args.to.clone(),
            overwrite: args.overwrite,
            undo: args
                .transactions
                .map(|it| (it, args.except_session.clone())),
            allow_inexact: args.reading.allow_inexact,
            timeout: args.timeout,
        };
        return Box::pin(subtree::run(context, &options, from.as_ref(), path, report))
            .await
            .map(Some);
    }
    let Some(from) = from else {
        return Box::pin(in_place.undo()).await.map(Some);
    };
    let allow_inexact = args.reading.allow_inexact || args.secrets_only;
    let prepared = PreparedSnapshot::new(context, &args.name, &from, allow_inexact).await?;
    let secrets = SecretRestore {
        context,
        name: &args.name,
        backup: &prepared,
        flags: &args.steps,
    };
    if args.secrets_only {
        return Box::pin(secrets.run()).await.map(|()| None);
    }
    let objects = owned_objects(context.cluster, &args.name).await?;
    if objects
        .iter()
        .any(|it| it.kind == Of::ConfigMap && it.name == args.name.intent())
    {
        reject_settings_flags(args)?;
        if !Box::pin(secrets.run_before_data(args.replacing.confirm.as_deref())).await? {
            return Ok(None);
        }
        return in_place.restore(prepared).await.map(Some);
    }
    Box::pin(restore_as_new(context, args, prepared, report))
        .await
        .map(Some)
}

async fn restore_as_new(
    context: &Context<'_>,
    args: &RestoreArgs,
    prepared: PreparedSnapshot,
    report: &StepReport,
) -> Result<Exit, Error> {
    if let Some(other) =
        observe_third_party(context.cluster, &args.name, ProbeOptions::nobody()).await?
    {
        let text = format!(
            "cannot restore ensemble {}: another tool made it",
            other.name
        );
        return Err(Error::new(Kind::Refused, text)
            .hint("choose another name, or bring back single znodes with --path"));
    }
    let former = if args.default_settings {
        Ensemble::recommended(args.name.clone())
    } else {
        let mut stored = prepared.stored_settings(context, &args.name).await?;
        prepared.admit_clients_of_source(context, &mut stored);
        stored
    };
    let ensemble = protect(apply_flags(args, former))?;
    let omitted = OmittedFlags {
        security: OmittedSecurity::default(),
        image: args.image.is_none(),
        user: true,
        cpu: true,
        metrics: true,
        traffic_policy: true,
        // `create` applies the policy later, so only its mode is needed now.
        policy: if args.default_settings
            || prepared.policy_detection(&ensemble) != PolicyDetection::None
        {
            PolicyDetection::Required
        } else {
            PolicyDetection::None
        },
    };
    let ensemble = new_ensemble::settings_for_data(
        context,
        &prepared,
        &ensemble,
        omitted,
        args.storage.is_some(),
    )
    .await?;
    new_ensemble::fill_disk(context, ensemble, prepared, args.timeout, report).await?;
    if report.is_dry_run() {
        context
            .ui
            .hint("this only fills the first disk; `create` then starts the servers");
        return Ok(Exit::Success);
    }
    let create = command!("kubectl zk create {}", args.name);
    context
        .ui
        .hint(&text!("create the ensemble from it: {}", create));
    Ok(Exit::Success)
}

/// Rejects flags for settings, because an in-place restore changes only the data.
fn reject_settings_flags(args: &RestoreArgs) -> Result<(), Error> {
    let given = [
        args.default_settings,
        args.replicas.is_some(),
        args.image.is_some(),
        args.storage.is_some(),
        args.storage_class.is_some(),
    ];
    if !given.contains(&true) {
        return Ok(());
    }
    let text = format!("ensemble {} exists, and keeps its settings", args.name);
    Err(Error::new(Kind::Refused, text)
        .hint("choose another name, or leave out the flags for settings"))
}

/// Applies the flags to the settings from the backup.
fn apply_flags(args: &RestoreArgs, mut ensemble: Ensemble) -> Ensemble {
    if let Some(image) = &args.image {
        ensemble.image.clone_from(image);
    }
    let (size, class) = match ensemble.storage {
        Storage::Claim { size, class } => (Some(size), class),
        Storage::Ephemeral => (None, None),
    };
    let class = args.storage_class.clone().or(class);
    ensemble.storage = match args.storage.clone().or(size) {
        Some(size) => Storage::Claim { size, class },
        None => Storage::Ephemeral,
    };
    ensemble.replicas = args.replicas.unwrap_or(ensemble.replicas);
    ensemble.with_single_bootstrap_server()
}

fn hexadecimal(text: &str) -> Option<u64> {
    parse_hex(text.trim().to_ascii_lowercase().strip_prefix("0x")?)
}

fn session_id(text: &str) -> Result<i64, &'static str> {
    hexadecimal(text)
        .map(u64::cast_signed)
        .ok_or("expected a session id such as 0x100000c59ab0000")
}

fn transaction_range(text: &str) -> Result<TransactionRange, &'static str> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match [first, last].map(|it| i64::try_from(hexadecimal(it)?).ok()) {
        [Some(first), Some(last)] if first <= last => Ok(TransactionRange { first, last }),
        _ => Err("expected the first and the last transaction, such as 0x100000004-0x10000002a"),
    }
}
