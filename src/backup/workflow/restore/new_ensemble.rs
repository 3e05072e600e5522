//! Restores data to a new ensemble for `create --from` and `clone`, and starts its servers.
//! It also serves a `restore` that only fills the first disk. `first_disk` does the writing.

use std::path::Path;
use std::time::Duration;

use crate::archive::input_source::BackupSource;
use crate::backup::workflow::restore::first_disk;
use crate::backup::workflow::restore::new_credentials::NewCredentials;
use crate::backup::workflow::restore::preflight::check_can_start;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::secret_choice::Origin;
use crate::backup::workflow::restore::settings_for_data;
use crate::backup::workflow::restore::settings_for_data::ExplicitSettings;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::cluster::change::restore_disk::awaits_create;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::engine::cluster_defaults::with_cluster_defaults;
use crate::engine::cluster_defaults::with_existing_defaults;
use crate::engine::refusal_hints::create::create_refusal_error;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::backup::BackupReadFlags;
use crate::flags::create::EnsembleFlags;
use crate::flags::file_argument::is_standard_input;
use crate::flags::security::protect;
use crate::health::danger::Setting;
use crate::plan::create::start_resume_or_refuse::object_conflict;
use crate::plan::restore::step::RestoreStep;
use crate::text::text;
use crate::workflow::create::admission::check_admission;
use crate::workflow::create::converge;
use crate::workflow::create::options::CreateOptions;
use crate::workflow::create::permissions::CREATE_NEEDS;
use crate::workflow::credentials::required_secrets;
use crate::workflow::permissions::require_permissions;

/// Reads the backup of `create --from` and passes it to `restore_first_disk`.
pub(crate) async fn from_file(
    context: &Context<'_>,
    name: &EnsembleName,
    file: &Path,
    reading: &BackupReadFlags,
    desired: EnsembleFlags,
    timeout: Duration,
    report: &StepReport,
) -> Result<(Ensemble, String), Error> {
    let ui = context.ui;
    let texts = [&desired.change.config_file, &desired.change.pod_template];
    if is_standard_input(file) && texts.into_iter().flatten().any(|it| is_standard_input(it)) {
        return Err(Error::new(
            Kind::Usage,
            "only one flag can read standard input",
        ));
    }
    let given = BackupSource::new(ui, file, &reading.endpoint)
        .await?
        .with_keys(&reading.keys)?;
    let prepared = PreparedSnapshot::new(context, name, &given, reading.allow_inexact).await?;
    let restored = Box::pin(restore_first_disk(
        context, name, prepared, desired, timeout, report,
    ))
    .await;
    // Suggest the Role of `restore`, because that of `create` would not help.
    restored.map_err(|error| Error {
        lacks: None,
        ..error.with_role("restore", true)
    })
}

/// Writes the data to the first disk, unless an earlier run did. Returns the desired state and the
/// UUID on the disk.
async fn restore_first_disk(
    context: &Context<'_>,
    name: &EnsembleName,
    prepared: PreparedSnapshot,
    desired: EnsembleFlags,
    timeout: Duration,
    report: &StepReport,
) -> Result<(Ensemble, String), Error> {
    let ui = context.ui;
    let mut stored = prepared.stored_settings(context, name).await?;
    if !desired.change.has(NETWORK_POLICY) && !desired.change.has(ALLOW_FROM) {
        prepared.admit_clients_of_source(context, &mut stored);
    }
    let omitted = OmittedFlags {
        policy: desired
            .change
            .policy_detection(stored.network_policy, prepared.policy_detection(&stored)),
        ..desired.omitted()
    };
    let explicit = ExplicitSettings::of(&desired.change);
    let ensemble = protect(desired.over(stored)?)?.with_single_bootstrap_server();
    let ensemble = settings_for_data::adapt_settings(ui, &prepared.profile, &ensemble, &explicit)?;
    let mut ensemble = with_cluster_defaults(context, ensemble, omitted).await?;
    settings_for_data::require_references(context, &ensemble).await?;
    let mut credentials = Box::pin(NewCredentials::find(context, &mut ensemble, &prepared)).await?;
    let reused = credentials.names(Origin::Existing);
    Box::pin(required_secrets::check_reusing(context, &ensemble, &reused)).await?;
    ensemble.warnings().iter().for_each(|it| ui.warning(it));
    let mut preflight = preflight(context.cluster, name, &|existing| {
        with_existing_defaults(&ensemble, omitted, existing)
    })
    .await?;
    let ensemble = preflight.ensemble;
    preflight
        .existing
        .strangers
        .retain(|it| it.kind != "Secret" || !reused.contains(&it.name));
    if let Some(refusal) = object_conflict(&ensemble, &preflight.existing) {
        return Err(create_refusal_error(&ensemble, false, refusal));
    }
    if let Some(uuid) = awaits_create(context.cluster, &ensemble, &prepared.mark).await? {
        ui.status("an earlier run filled the disk of server 1: continuing with that disk");
        if !report.is_dry_run() {
            credentials.write(context).await?;
        }
        if !credentials.repair(&prepared).is_empty() {
            let audit = command!("kubectl zk znode acl audit {} --superuser", name);
            ui.hint(&text!(
                "if a user's Secret has changed since, check the ACLs: {}",
                audit
            ));
        }
        return Ok((ensemble, uuid));
    }
    credentials.generate_passwords(&ensemble)?;
    let written = first_disk::write(context, &ensemble, prepared, &credentials, timeout, report);
    let uuid = Box::pin(written).await?;
    Ok((ensemble, uuid))
}

/// Fills the first disk for `restore`. It generates no password, because the user may still restore
/// the Secrets before `create`.
pub(crate) async fn fill_disk(
    context: &Context<'_>,
    mut ensemble: Ensemble,
    prepared: PreparedSnapshot,
    timeout: Duration,
    report: &StepReport,
) -> Result<(), Error> {
    let credentials = Box::pin(NewCredentials::find(context, &mut ensemble, &prepared)).await?;
    let written = first_disk::write(context, &ensemble, prepared, &credentials, timeout, report);
    Box::pin(written).await.map(drop)
}

/// Completes the settings for a `restore` that fills the first disk and starts no server.
pub(crate) async fn settings_for_data(
    context: &Context<'_>,
    snapshot: &PreparedSnapshot,
    ensemble: &Ensemble,
    omitted: OmittedFlags,
    is_storage_explicit: bool,
) -> Result<Ensemble, Error> {
    let explicit = ExplicitSettings(Vec::from_iter(
        is_storage_explicit.then_some(Setting::Storage),
    ));
    let ensemble =
        settings_for_data::adapt_settings(context.ui, &snapshot.profile, ensemble, &explicit)?;
    // Only a warning, because no server starts before `create`.
    if let Err(missing) = settings_for_data::require_references(context, &ensemble).await {
        context.ui.warning(&missing.message);
    }
    with_cluster_defaults(context, ensemble, omitted).await
}

/// Creates an ensemble with this data, and waits for its quorum.
pub(crate) async fn create(
    context: &Context<'_>,
    name: &EnsembleName,
    snapshot: PreparedSnapshot,
    desired: EnsembleFlags,
    timeout: Duration,
    report: &StepReport,
) -> Result<Exit, Error> {
    let (ensemble, uuid) = Box::pin(restore_first_disk(
        context, name, snapshot, desired, timeout, report,
    ))
    .await?;
    let options = CreateOptions {
        name_only: false,
        must_exist: false,
        ..CreateOptions::for_resume(Some(uuid), report.status_format(), timeout)
    };
    if report.is_dry_run() {
        Box::pin(preview_start(context, &ensemble, "clone", report)).await?;
    } else {
        Box::pin(converge(context, ensemble, options)).await?;
        report.record([RestoreStep::StartWithNewData]);
    }
    Ok(Exit::Success)
}

/// Checks for a dry run that the servers could start. `role` names the verbs whose Role that needs.
pub(crate) async fn preview_start(
    context: &Context<'_>,
    ensemble: &Ensemble,
    role: &str,
    report: &StepReport,
) -> Result<(), Error> {
    require_permissions(context, ensemble, &[CREATE_NEEDS], role).await?;
    let objects = preflight(context.cluster, &ensemble.name, &|_| ensemble.clone()).await?;
    Box::pin(check_admission(context, &objects)).await?;
    Box::pin(check_can_start(context, ensemble)).await?;
    report.record([RestoreStep::StartWithNewData]);
    Ok(())
}
