//! `create`: creates an ensemble, or completes a partial one, until its servers report a quorum.
//! It has the default timeout, and prints the manifests for `--dry-run=client`. The flags of the
//! settings are in `flags::create`, and `workflow::create` does the work.
//!
//! With only a name, `--dry-run=client` prints the existing ensemble if it can read one. With flags
//! that describe the ensemble, it does not contact the cluster.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use crate::backup::workflow::restore::new_ensemble;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::cluster::Cluster;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::engine::cluster_defaults::with_cluster_defaults;
use crate::engine::ids_and_passwords::new_identity;
use crate::engine::invocation::Invocation;
use crate::engine::manifest_output;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::duration::duration;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::observed::Intent;
use crate::ensemble::settings::access::SERVICE_TYPE;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::backup::BackupReadFlags;
use crate::flags::create::EnsembleFlags;
use crate::flags::create::with_default;
use crate::flags::dry_run::DryRun;
use crate::flags::dry_run::StepFlags;
use crate::manifest;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::text::text;
use crate::ui::Format;
use crate::ui::Ui;
use crate::workflow::create::converge;
use crate::workflow::create::options::CreateOptions;
use crate::workflow::create::permissions::CREATE_NEEDS;
use crate::workflow::credentials::required_secrets;

/// Examples and required permissions of `create`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "create",
    group: Group::Change,
    place: 0,
    examples: &[
        ("Create three servers with a disk each", "create zk"),
        (
            "Create five servers with 2 GiB of memory each and a specific StorageClass",
            "create zk --replicas 5 --memory 2Gi --storage-class fast",
        ),
        (
            "Create an ensemble with the data and settings of a backup",
            "create zk2 --from zk.tgz",
        ),
        (
            "Print the manifests without creating anything",
            "create zk --dry-run=client -o yaml",
        ),
    ],
    needs: needs![CREATE_NEEDS, RECORD_CHANGE],
    formats: &["json", "name", "yaml"],
};

/// Create an ensemble, and wait until its servers report a quorum
///
/// Safe to run again: it completes a partial ensemble and leaves a complete one unchanged. If the
/// flags differ from the ensemble's settings, it fails and lists the differences. With only a name,
/// it keeps the current settings. Disks retained from a deleted ensemble of the same name are
/// reused with their data, and with the settings that the flags omit.
#[derive(Args, Debug)]
#[command(mut_args(with_default))]
#[command(about = "Create an ensemble", long_about)]
pub(crate) struct CreateArgs {
    /// Name of the ensemble
    pub(crate) name: EnsembleName,
    #[command(flatten)]
    desired: EnsembleFlags,
    /// Backup to take the data and settings from; flags override its settings. Also accepts
    /// s3://BUCKET/KEY, a server's data directory, an archive of one, a snapshot, or - for
    /// standard input. Also requires the permissions of `restore`, and fails if the ensemble is
    /// already complete
    #[arg(long, value_name = "FILE", value_hint = clap::ValueHint::AnyPath, conflicts_with_all = ["discard_data", "ephemeral", "no_wait", "with_identity"])]
    from: Option<PathBuf>,
    #[command(flatten)]
    reading: BackupReadFlags,
    /// Discard the data of a deleted ensemble of the same name, and start over
    #[arg(long)]
    discard_data: bool,
    /// Only show what would be created: client (the default without a value) prints it, server
    /// validates it on the API server. With --from, both check the backup and print the steps
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    pub(crate) dry_run: DryRun,
    /// With --dry-run=client, also print a fresh identity and any certificates and passwords (Secrets)
    #[arg(long)]
    with_identity: bool,
    /// Take ownership of fields that other field managers own
    #[arg(long)]
    force_conflicts: bool,
    /// Output format for the created objects: yaml, json, name, jsonpath=…, custom-columns=…
    /// [default: the ensemble's status]
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
    /// Wait until the quorum is verified (the default)
    #[arg(long, overrides_with = "no_wait")]
    wait: bool,
    /// Do not wait; run the command again, or `status`, to see the progress
    #[arg(long)]
    no_wait: bool,
    /// Maximum time to wait
    #[arg(long, default_value = "5m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

impl CreateArgs {
    /// Whether the command prints the manifests, for which it needs no cluster.
    pub(crate) fn only_prints(&self) -> bool {
        self.dry_run == DryRun::Client && self.from.is_none()
    }

    /// Builds the desired state, and warns about settings that are valid but unwise.
    fn into_intent(self, ui: &Ui, was_external: bool) -> Result<(Ensemble, CreateOptions), Error> {
        let Self {
            name,
            desired,
            from: _,
            reading: _,
            discard_data,
            dry_run,
            with_identity,
            force_conflicts,
            output,
            wait: _,
            no_wait,
            timeout,
        } = self;
        manifest_output::check(&output)?;
        if with_identity && dry_run != DryRun::Client {
            return Err(Error::new(
                Kind::Usage,
                "--with-identity needs --dry-run=client",
            ));
        }
        let (name_only, omitted) = (desired.is_empty(), desired.omitted());
        let flags = (!name_only).then(|| Box::new(desired.clone()));
        let ensemble = desired.intent(name, was_external)?;
        for advice in ensemble.warnings() {
            ui.warning(&advice);
        }
        Ok((
            ensemble,
            CreateOptions {
                name_only,
                flags,
                omitted,
                restored: None,
                must_exist: false,
                discard_data,
                dry_run,
                with_identity,
                force_conflicts,
                output: Some(output),
                wait: !no_wait,
                timeout,
            },
        ))
    }
}

/// Creates the ensemble. With `--from`, the backup is written to the first disk beforehand.
pub(crate) async fn run(invocation: &Invocation<'_>, mut args: CreateArgs) -> Result<Exit, Error> {
    if args.only_prints() {
        let namespace = invocation.connection.namespace.as_deref();
        return print(invocation.ui, args, namespace, async || {
            invocation.connect().await
        })
        .await;
    }
    let context = &invocation.context().await?;
    let from = args
        .from
        .take()
        .map(|file| (file, std::mem::take(&mut args.desired)));
    let reading = std::mem::take(&mut args.reading);
    let was_external = args.desired.change.has(SERVICE_TYPE)
        && matches!(minimal_pod_observation::intent(context.cluster, &args.name).await, Ok((Intent::Known(it), _)) if it.is_external());
    let (mut ensemble, mut options) = args.into_intent(context.ui, was_external)?;
    if let Some((file, desired)) = from {
        let report = StepReport::new(&StepFlags {
            dry_run: options.dry_run,
            output: Format::Table,
        });
        let (meant, uuid) = Box::pin(new_ensemble::from_file(
            context,
            &ensemble.name,
            &file,
            &reading,
            desired,
            options.timeout,
            &report,
        ))
        .await?;
        if report.is_dry_run() {
            return Box::pin(preview_restored(context, &meant, &options, &report)).await;
        }
        (ensemble, options.name_only, options.restored) = (meant, false, Some(uuid));
        options.omitted = OmittedFlags::default();
    } else {
        Box::pin(required_secrets::check(context, &ensemble)).await?;
    }
    let mut omitted = options.omitted;
    // Disks that are discarded must not excuse a missing policy.
    if options.discard_data && omitted.policy == PolicyDetection::Optional {
        omitted.policy = PolicyDetection::Required;
    }
    let ensemble = with_cluster_defaults(context, ensemble, omitted).await?;
    converge(context, ensemble, options).await
}

/// Ends the dry run of `--from` with the steps, or with the objects if `-o` asks for them.
async fn preview_restored(
    context: &Context<'_>,
    ensemble: &Ensemble,
    options: &CreateOptions,
    report: &StepReport,
) -> Result<Exit, Error> {
    new_ensemble::preview_start(context, ensemble, "create restore", report).await?;
    let Some(output) = options.output.as_ref().filter(|it| !it.is_human_readable()) else {
        return report.print(context, &ensemble.name, "created", Ok(Exit::Success));
    };
    let (objects, namespace) = (manifest::build(ensemble), &context.cluster.namespace);
    context.ui.data(&manifest_output::with_secrets(
        &objects,
        &[],
        Some(namespace),
        output,
        context.ui.headers(),
    )?)?;
    context
        .ui
        .warning("these objects have the backup's settings, but not its data or Secrets");
    Ok(Exit::Success)
}

/// How long a client dry run waits for existing settings before it prints the defaults.
const CLUSTER_TIMEOUT: Duration = Duration::from_secs(5);

/// Prints the manifests for `--dry-run=client`. If only a name is given and `reach` connects to a
/// cluster with that ensemble, prints the existing ensemble's manifests.
///
/// # Errors
/// The flags are invalid, or the output cannot be written.
pub(crate) async fn print(
    ui: &Ui,
    args: CreateArgs,
    namespace: Option<&str>,
    reach: impl AsyncFnOnce() -> Result<Cluster, Error>,
) -> Result<Exit, Error> {
    let output = args.output.clone();
    let (mut ensemble, options) = args.into_intent(ui, false)?;
    let choose_mode = "add --network-policy=isolated if other policies select the pods, and --network-policy=namespace otherwise";
    if options.omitted.policy == PolicyDetection::Required {
        return Err(Error::new(
            Kind::Usage,
            "--dry-run=client does not read the NetworkPolicies of the namespace",
        )
        .hint(choose_mode));
    }
    if options.name_only && !options.with_identity {
        let name = ensemble.name.clone();
        let look = async {
            Ok::<_, Error>(
                minimal_pod_observation::intent(&reach().await?, &name)
                    .await?
                    .0,
            )
        };
        match tokio::time::timeout(CLUSTER_TIMEOUT, Box::pin(look)).await {
            Ok(Ok(Intent::Known(current))) => {
                ui.status(&format!("ensemble {name} exists: these are its objects"));
                ensemble = *current;
            }
            Ok(Ok(Intent::Absent)) => {}
            _ => ui.status(&format!(
                "the settings of an existing ensemble {name}, if there is one, could not be read: \
                 these are the defaults"
            )),
        }
    }
    let objects = manifest::build(&ensemble);
    let mut secrets = Vec::new();
    if options.with_identity {
        secrets.push(new_identity(&ensemble, None)?);
        secrets.extend(required_secrets::generate(&ensemble, namespace)?);
    }
    let text = manifest_output::with_secrets(&objects, &secrets, namespace, &output, ui.headers())?;
    ui.data(&text)?;
    if options.omitted.policy == PolicyDetection::Optional && !ensemble.network_policy {
        ui.hint(&format!(
            "no NetworkPolicy is printed; to admit only some clients, {choose_mode}"
        ));
    }
    if let (None, Some(request)) = (&ensemble.cpu, ensemble.cpu_request()) {
        ui.hint(&format!(
            "each pod requests {request} of CPU; if a LimitRange or quota forbids that, add --cpu 0"
        ));
    }
    if secrets.is_empty() {
        let create = command!("kubectl zk create {}", ensemble.name).flag("-n", namespace);
        ui.hint(&text!(
            "the Secrets that the servers need are not printed: --with-identity prints fresh ones, \
             and `{}` creates them",
            create.in_cluster()
        ));
    }
    Ok(Exit::Success)
}
