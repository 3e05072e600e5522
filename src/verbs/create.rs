//! `create`: creates an ensemble, or completes a partial one, until its servers report a quorum.

mod admission;
mod apply;
mod client_dry_run;
pub mod discard_data;
pub(crate) mod finish;
pub(crate) mod options;
pub(crate) mod preflight;
pub(crate) mod reserve_name;
mod restore_checks;
mod resume;
mod summary;
mod verb;

use std::path::Path;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::engine::cluster_defaults::with_cluster_defaults;
use crate::engine::lease::ChangeLease;
use crate::engine::manifest_output;
use crate::engine::quorum_wait;
use crate::engine::service_address::client_address;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::connect_string::CLIENT_PORT;
use crate::ensemble::intent::defaults::OmittedFlags;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::backup::BackupReadFlags;
use crate::flags::dry_run::DryRun;
use crate::flags::ensemble::EnsembleFlags;
use crate::flags::parse::duration;
use crate::health;
use crate::ui::Format;
use crate::ui::Ui;
use crate::ui::render;
use crate::verbs::create::apply::apply_objects;
pub use crate::verbs::create::client_dry_run::print;
use crate::verbs::create::finish::add_missing_members;
use crate::verbs::create::finish::exit_without_waiting;
use crate::verbs::create::options::CreateOptions;
use crate::verbs::create::reserve_name::reserve;
use crate::verbs::create::restore_checks::require_restored_uuid;
use crate::verbs::create::resume::require_sealed_and_idle;
pub use crate::verbs::create::verb::VERB;
use crate::view::status::EnsembleStatus;

/// Create an ensemble, and wait until its servers report a quorum
///
/// Safe to run again: it completes a partial ensemble and leaves a complete one as it is. If the flags ask for other settings
/// than the ensemble has, it refuses and lists the differences. With only a name, it keeps the current settings. Disks kept
/// from a deleted ensemble of this name are reused with their data.
#[derive(Args, Debug)]
pub struct CreateArgs {
    /// The name of the ensemble
    pub name: EnsembleName,
    #[command(flatten)]
    desired: EnsembleFlags,
    /// Start with the data of this backup, and with its settings unless flags say otherwise; also s3://BUCKET/KEY, a server's data
    /// directory, an archive of either, a snapshot, or - for standard input. Needs the rights of `restore`, too, and refuses an
    /// ensemble that is complete
    #[arg(long, value_name = "FILE", value_hint = clap::ValueHint::AnyPath, conflicts_with_all = ["discard_data", "dry_run", "ephemeral", "no_wait", "with_identity"])]
    from: Option<PathBuf>,
    #[command(flatten)]
    reading: BackupReadFlags,
    /// Throw away the data of a deleted ensemble of this name, and start over
    #[arg(long)]
    discard_data: bool,
    /// Only show what would be created: client (the default without a value) prints it, server has the API server check it
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    pub dry_run: DryRun,
    /// With --dry-run=client, also print a fresh identity (a Secret)
    #[arg(long)]
    with_identity: bool,
    /// Take over fields of objects that other managers own
    #[arg(long)]
    force_conflicts: bool,
    /// Output format for what was created: yaml, json, name, jsonpath=…, custom-columns=…; the status if not given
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
    /// Do not wait: the next run, or status, shows the progress
    #[arg(long)]
    no_wait: bool,
    /// How long to wait
    #[arg(long, default_value = "5m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

impl CreateArgs {
    /// Builds the desired state, and warns about settings that are valid but unwise.
    fn into_intent(self, ui: &Ui) -> Result<(Ensemble, CreateOptions), Error> {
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
        let (says_nothing, omitted) = (desired.is_empty(), desired.omitted());
        let ensemble = desired.intent(name)?;
        for advice in ensemble.warnings() {
            ui.warning(&advice);
        }
        Ok((
            ensemble,
            CreateOptions {
                name_only: says_nothing,
                omitted,
                restored: None,
                must_exist: false,
                discard_data,
                dry_run,
                with_identity,
                force_conflicts,
                output,
                wait: !no_wait,
                timeout,
            },
        ))
    }
}

/// Creates the ensemble. With `--from`, `restore` first writes the backup to the first disk and
/// returns the desired state and its UUID.
pub(crate) async fn run(
    context: &Context<'_>,
    mut args: CreateArgs,
    restore: impl AsyncFnOnce(
        &Context<'_>,
        &EnsembleName,
        &Path,
        &BackupReadFlags,
        EnsembleFlags,
        Duration,
    ) -> Result<(Ensemble, String), Error>,
) -> Result<Exit, Error> {
    let from = args
        .from
        .take()
        .map(|file| (file, std::mem::take(&mut args.desired)));
    let reading = std::mem::take(&mut args.reading);
    let (mut ensemble, mut options) = args.into_intent(context.ui)?;
    if let Some((file, desired)) = from {
        let (meant, uuid) = Box::pin(restore(
            context,
            &ensemble.name,
            &file,
            &reading,
            desired,
            options.timeout,
        ))
        .await?;
        (ensemble, options.name_only, options.restored) = (meant, false, Some(uuid));
        options.omitted = OmittedFlags::default();
    }
    let ensemble = with_cluster_defaults(context, ensemble, options.omitted).await?;
    converge(context, ensemble, options).await
}

/// Creates or completes the ensemble for a known desired state.
pub(crate) async fn converge(
    context: &Context<'_>,
    ensemble: Ensemble,
    mut options: CreateOptions,
) -> Result<Exit, Error> {
    loop {
        if let Some(exit) = Box::pin(attempt(context, &ensemble, &options)).await? {
            return Ok(exit);
        }
        // The other command may not have created all missing objects.
        Box::pin(require_sealed_and_idle(context, &ensemble.name)).await?;
        (options.discard_data, options.must_exist) = (false, true);
    }
}

/// Returns `None` if another command ended the change before all objects were applied.
async fn attempt(
    context: &Context<'_>,
    ensemble: &Ensemble,
    options: &CreateOptions,
) -> Result<Option<Exit>, Error> {
    let making = ApplyOptions {
        force: options.force_conflicts,
        dry_run: options.dry_run == DryRun::Server,
        ..ApplyOptions::default()
    };
    let settled = Box::pin(reserve(context, ensemble, options, making)).await?;
    let Some(taken) = &settled.lease else {
        apply_objects(context, &settled, options, making).await?;
        return Ok(Some(Exit::Success));
    };
    let id = taken.id();
    let making = ApplyOptions {
        held: Some(taken.fence_token(&id)),
        ..making
    };
    let work = async {
        let Some(since) = apply_objects(context, &settled, options, making).await? else {
            return Ok(None);
        };
        if !options.wait {
            return exit_without_waiting(context, &settled.found, taken)
                .await
                .map(Some);
        }
        let finished = Box::pin(finish(context, &settled.found, since, options, taken));
        finished.await.map(Some)
    };
    taken.abandon_on_error(Box::pin(work)).await
}

/// Waits for the quorum and prints the status. An existing quorum is verified by the first
/// observation.
async fn finish(
    context: &Context<'_>,
    found: &Preflight,
    since: i64,
    options: &CreateOptions,
    taken: &ChangeLease<'_>,
) -> Result<Exit, Error> {
    let ensemble = &found.ensemble;
    let seen = quorum_wait::wait(context, taken, &ensemble.name, since, options.timeout).await?;
    if !taken.is_held_in(&seen) {
        require_restored_uuid(context, &ensemble.name, options).await?;
    }
    let mut seen = Box::pin(add_missing_members(context, taken, seen, options.timeout)).await?;
    if found.existing.claims.values().any(|disk| disk.restored) {
        context.cluster.clear_restored_mark(&ensemble.name).await?;
    }
    taken.release_and_update(&mut seen).await?;
    if options.output.is_human_readable() {
        let view = EnsembleStatus::new(&seen, &health::assess(&seen));
        let text = render(&view, &Format::Table, true, context.ui.table_style())?;
        let address = client_address(context, &ensemble.name, CLIENT_PORT)?;
        let text = format!("{text}\nclients connect to {address}\n");
        context.ui.data(&text)?;
    }
    Ok(Exit::Success)
}

// Released names.
#[doc(hidden)]
pub use self::discard_data as discard;
