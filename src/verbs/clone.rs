//! `clone`: creates an ensemble with the data and settings of another.
//! It has the flags and the default timeout. `archive::capture` takes a backup of the source, and
//! `backup::workflow::restore::new_ensemble` restores it.

use std::time::Duration;

use clap::Args;
use jiff::Timestamp;

use crate::archive::archive_writer::Backup;
use crate::archive::capture::BackupCapture;
use crate::archive::capture::require_leaders_digest;
use crate::archive::saved_secrets;
use crate::archive::saved_secrets::SavedSecrets;
use crate::backup::workflow::restore::new_ensemble;
use crate::backup::workflow::restore::permissions::RESTORE_NEEDS;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::safety_backup;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::backup::workflow::schedule::objects::BACKUP_NEEDS;
use crate::cluster::Connection;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::engine::invocation::Invocation;
use crate::ensemble::EnsembleName;
use crate::ensemble::duration::duration;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::flags::dry_run::StepFlags;
use crate::flags::value_parsers;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::workflow::create::permissions::CREATE_NEEDS;

/// Examples and required permissions of `clone`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "clone",
    group: Group::Change,
    place: 5,
    examples: &[
        ("Clone an ensemble in the same namespace", "clone zk zk2"),
        (
            "Clone to a single server for testing",
            "clone zk zk --to-namespace test --replicas 1",
        ),
        (
            "Clone to another cluster",
            "clone zk zk --to-context staging",
        ),
    ],
    needs: needs![BACKUP_NEEDS, RESTORE_NEEDS, CREATE_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// Copy an ensemble's data and settings to a new ensemble
///
/// The copy is exact, as with `backup`, and the source keeps serving. Sessions, ephemeral znodes
/// and the settings for external access are not copied. The flags of `create` override the copied
/// settings. If interrupted, run the same command again: it continues unless the source's data has
/// changed.
#[derive(Args, Debug)]
pub(crate) struct CloneArgs {
    /// Name of the source ensemble
    #[arg(value_parser = value_parsers::ensemble_or_member)]
    pub(crate) name: EnsembleName,
    /// Name of the new ensemble
    #[arg(value_name = "NEW")]
    new: EnsembleName,
    /// Namespace of the new ensemble [default: that of -n, or of its context]
    #[arg(long, value_name = "NAME", value_parser = value_parsers::namespace)]
    to_namespace: Option<String>,
    /// Kubeconfig context of the new ensemble [default: the source's]
    #[arg(long, value_name = "NAME")]
    to_context: Option<String>,
    #[command(flatten)]
    desired: EnsembleFlags,
    /// Also copy the CAs, users and client certificates, so that clients need only the new address
    #[arg(long)]
    with_credentials: bool,
    /// Accept an inexact copy from a server that does not accept observers
    #[arg(long)]
    allow_inexact: bool,
    #[command(flatten)]
    steps: StepFlags,
    /// Maximum time for each phase: copying the data, filling the disk, and starting the servers
    #[arg(long, default_value = "10m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

impl CloneArgs {
    /// Returns the connection settings for the new ensemble. Server and credential flags apply only
    /// to the source context.
    fn destination(&self, original: Connection) -> Connection {
        let namespace = self.to_namespace.clone().or(original.namespace.clone());
        match self.to_context.clone() {
            None => Connection {
                namespace,
                ..original
            },
            context => Connection {
                kubeconfig: original.kubeconfig,
                request_timeout: original.request_timeout,
                context,
                namespace,
                ..Connection::default()
            },
        }
    }
}

pub(crate) async fn run(invocation: &Invocation<'_>, args: CloneArgs) -> Result<Exit, Error> {
    let from = &invocation.context().await?;
    let destination = args.destination(invocation.connection.clone());
    // Each message suggests commands for the cluster that it is about.
    let (ui, source) = (from.ui, from.ui.wording());
    ui.reword(|it| it.connection = destination.suggested_flags());
    let to = &invocation.destination_context(destination).await?;
    let target = ui.wording().in_namespace(&to.cluster.namespace);
    ui.reword(|it| *it = source);
    let place = |it: &Context<'_>| format!("{}/{}", it.cluster.context, it.cluster.namespace);
    if place(from) == place(to) && args.name == args.new {
        let error = Error::new(
            Kind::Usage,
            "the copy cannot take the place of the original",
        );
        return Err(error.hint("choose another name, or add --to-namespace or --to-context"));
    }
    // Fail if the source's settings cannot be fetched, because the clone would get different ones.
    let (intent, _) = minimal_pod_observation::intent(from.cluster, &args.name).await?;
    let mut backup = copy(from, &args).await?;
    if args.with_credentials {
        backup.secrets = Some(credentials(from, &args.name, intent).await?);
    }
    let snapshot = PreparedSnapshot::from_capture(from.ui, backup, args.allow_inexact)?;
    let report = StepReport::new(&args.steps);
    ui.reword(|it| *it = target);
    let created = Box::pin(new_ensemble::create(
        to,
        &args.new,
        snapshot,
        args.desired,
        args.timeout,
        &report,
    ))
    .await;
    report
        .print(to, &args.new, "created", created)
        .map_err(|error| Error {
            // The Role is needed in the destination, and must not be suggested for the source too.
            lacks: None,
            ..error.with_role_for(&VERB)
        })
}

async fn copy(context: &Context<'_>, args: &CloneArgs) -> Result<Backup, Error> {
    let capture = BackupCapture {
        context,
        name: &args.name,
        needs: VERB.needs,
        with_settings: true,
        folder: &std::env::temp_dir(),
        now: Timestamp::now(),
    };
    let mut backup = capture.copy_leader(args.timeout).await?;
    require_leaders_digest(&backup)?;
    safety_backup::record_users(context, &args.name, &mut backup).await;
    Ok(backup)
}

async fn credentials(
    context: &Context<'_>,
    name: &EnsembleName,
    intent: Intent,
) -> Result<SavedSecrets, Error> {
    let Intent::Known(ensemble) = intent else {
        let text = format!("the plugin does not manage the credentials of ensemble {name}");
        return Err(Error::new(Kind::Refused, text).hint("leave out --with-credentials"));
    };
    let collected = saved_secrets::collect(context.cluster, &ensemble).await;
    collected.require_readable()?;
    Ok(collected.secrets)
}
