//! `backup --schedule`: creates, updates or deletes the CronJob that takes backups.
//! It asks before a schedule stops encrypting or loses settings, and has the dry run's timeout.
//! `backup::workflow::schedule` assembles the objects.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use k8s_openapi::api::batch::v1::CronJob;

use crate::backup::flags::backup_schedule;
use crate::backup::flags::backup_schedule::ScheduleFlags;
use crate::backup::flags::backup_schedule::retention_flags;
use crate::backup::workflow::schedule::job_image::JobImage;
use crate::backup::workflow::schedule::objects::schedule_documents;
use crate::backup::workflow::schedule::preflight::require_dependencies;
use crate::backup::workflow::schedule::preflight::schedule_objects;
use crate::cluster::change::backup_schedule::apply_schedule as write_schedule;
use crate::cluster::change::backup_schedule::check_schedule;
use crate::cluster::change::backup_schedule::delete_schedule_object;
use crate::cluster::observe::backup_schedule::registered_secret_names;
use crate::cluster::observe::backup_schedule::schedule_cron_job;
use crate::cluster::observe::backup_schedule::schedule_format;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::file_warning::look_up_and_warn;
use crate::engine::file_warning::warn_if_declared;
use crate::engine::manifest_output;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::placement::DEFAULT_USER;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::backup_schedule::RELEASE_IMAGE;
use crate::ensemble::store;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_objects::Store;
use crate::manifest::scheduled_backup_record::declared_image;
use crate::manifest::scheduled_backup_record::encrypts;
use crate::manifest::scheduled_backup_record::schedule_flags;
use crate::text::text;
use crate::ui::Format;
use crate::ui::Ui;
use crate::verbs::backup::args::BackupArgs;
use crate::verbs::backup::args::LegacyScheduleArgs;
use crate::verbs::backup::args::NONE;
use crate::verbs::backup::schedule_settings;
use crate::verbs::backup::secrets;
use crate::workflow::admission::helper_pods;

/// How long a dry run waits for the cluster, which is optional.
const DRY_RUN_TIMEOUT: Duration = Duration::from_secs(5);

/// Creates, updates or deletes the schedule.
pub(super) async fn run(
    context: &Context<'_>,
    name: &EnsembleName,
    args: &BackupArgs,
) -> Result<Exit, Error> {
    let flags = &args.schedule;
    let done = match flags.at.as_deref().unwrap_or(NONE) {
        NONE if flags.to.is_none() && flags.image.is_none() && flags.unset.is_empty() => {
            delete_schedule(context, name, flags.dry_run).await
        }
        NONE => Err(usage(
            "--schedule none takes none of --to, --image and --unset",
        )),
        at => Box::pin(set_schedule(context, name, at, args)).await,
    };
    done.map(|()| Exit::Success)
        .map_err(with_administrator_hint)
}

async fn set_schedule(
    context: &Context<'_>,
    name: &EnsembleName,
    at: &str,
    args: &BackupArgs,
) -> Result<(), Error> {
    let flags = &args.schedule;
    if let Some(store) = &flags.to {
        // Bad input is refused before the cluster is asked.
        schedule_settings::combine(args, (at, store), None)?;
    }
    let job = existing_job(context, name, flags.dry_run).await?;
    let current = job.as_ref().and_then(declared_image);
    let earlier = job.as_ref().and_then(schedule_flags);
    let earlier = earlier.and_then(|it| backup_schedule::parse_schedule(&it));
    let image = match (
        JobImage::new(flags.image.as_deref(), RELEASE_IMAGE),
        current.as_deref(),
    ) {
        (Some(image), Some(current)) => Some(image.replacing(current)),
        (image, current) => image.or(current.map(JobImage::Kept)),
    };
    let (store, image) = match (
        flags.to.as_ref().or(earlier.as_ref().map(|it| &it.to)),
        image,
    ) {
        (Some(store), Some(image)) => (store, image),
        (None, Some(_)) => return Err(usage("--schedule needs --to")),
        (None, None) => return Err(usage("--schedule needs --to and --image")),
        (Some(_), None) => {
            let text =
                "--schedule needs --image, because only a released binary has a default image";
            return Err(usage(text)
                .hint("build one as image/plugin/README.md describes, and add --image IMAGE"));
        }
    };
    let complete = schedule_settings::combine(args, (at, store), earlier.as_ref())?;
    let encrypted = earlier.as_ref().is_some_and(|it| !it.encrypt_to.is_empty());
    if matches!(image, JobImage::Kept(_)) && !encrypted && !complete.encrypt_to.is_empty() {
        return Err(usage(
            "--encrypt-to needs --image, because the schedule's custom image may be too \
             old to encrypt",
        )
        .hint(format!(
            "add --image with an image of this plugin version; the schedule has {}",
            image.name()
        )));
    }
    let mut schedule = complete.to_schedule(name, &context.cluster.namespace, image.name());
    // Naming the same image again does not make its plugin newer.
    if current.as_deref() == Some(image.name()) && Some(image.name()) != RELEASE_IMAGE {
        schedule.format = schedule_format(context.cluster, name).await;
    }
    if flags.dry_run == DryRun::None && job.is_some() {
        confirm_losses(context, earlier.as_ref(), &complete)?;
    }
    apply_schedule(context, &schedule, image, flags.dry_run).await?;
    let is_same = earlier.as_ref() == Some(&complete) && current.as_deref() == Some(schedule.image);
    if flags.dry_run == DryRun::None && !is_same {
        context.record_step(name, format!("schedule backups at {at:?}"));
    }
    Ok(())
}

/// `backup schedule`: prints the objects without contacting a cluster.
pub(super) fn print(ui: &Ui, args: &LegacyScheduleArgs, namespace: &str) -> Result<(), Error> {
    let schedule = Schedule {
        ensemble: &args.name,
        namespace,
        cron: &args.at,
        store: &Store::Claim(args.claim.clone()),
        secret: None,
        image: &args.image,
        format: Some(store::FORMAT),
        ephemeral_storage: None,
        account_annotations: BTreeMap::new(),
        flags: retention_flags(args.keep, None),
    };
    let format = args.output.as_ref().unwrap_or(&Format::Yaml);
    value_parsers::check_image(schedule.image)?;
    let documents = schedule_documents(
        &schedule,
        &Ensemble::new(args.name.clone()),
        &BTreeSet::new(),
    )?;
    Ok(ui.data(&manifest_output::render_documents(
        &documents,
        format,
        ui.headers(),
    )?)?)
}

/// Returns the CronJob of the existing schedule. A client-side dry run also works without a cluster.
async fn existing_job(
    context: &Context<'_>,
    name: &EnsembleName,
    dry_run: DryRun,
) -> Result<Option<CronJob>, Error> {
    let read = schedule_cron_job(context.cluster, &context.cluster.namespace, name);
    if dry_run != DryRun::Client {
        return Ok(read.await?);
    }
    let Ok(Ok(job)) = tokio::time::timeout(DRY_RUN_TIMEOUT, read).await else {
        let text = "cannot check for an existing schedule: if there is one, give all its flags and its --image";
        context.ui.warning(text);
        return Ok(None);
    };
    Ok(job)
}

async fn apply_schedule(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    image: JobImage<'_>,
    dry_run: DryRun,
) -> Result<(), Error> {
    value_parsers::check_image(schedule.image)?;
    let name = schedule.ensemble;
    let settings = settings(context, name, dry_run == DryRun::Client).await?;
    let registered = registered_secrets(context, schedule, dry_run).await?;
    let documents = schedule_documents(schedule, &settings, &registered)?;
    let print = || {
        Ok(context.ui.data(&manifest_output::render_documents(
            &documents,
            &Format::Yaml,
            context.ui.headers(),
        )?)?)
    };
    if dry_run == DryRun::Client {
        return print();
    }
    require_dependencies(context, schedule).await?;
    schedule_objects(context, name).await?;
    Box::pin(helper_pods::check_schedule(context, schedule, &settings)).await?;
    if dry_run == DryRun::Server {
        check_schedule(context.cluster, &documents).await?;
        context.print_api_warnings();
        return print();
    }
    write_schedule(context.cluster, &documents).await?;
    context.print_api_warnings();
    let (at, store, flags) = (schedule.cron, schedule.store, schedule.flags.join(" "));
    context.ui.status(&format!(
        "ensemble/{name}: backups are scheduled at {at:?} to {store}, with {flags}"
    ));
    if let Some(notice) = image.notice() {
        context.ui.status(&notice);
    }
    if !encrypts(&schedule.flags) {
        secrets::warn_of_omitted(context.ui, &settings, &registered);
    }
    secrets::warn_of_external_secret(context.ui, &settings);
    if matches!(store, Store::Bucket(_)) && !flags.contains("--s3-endpoint=") {
        context.ui.hint(
            "the jobs do not get your AWS settings: they write to AWS, unless you add \
             --s3-endpoint, or their Secret has AWS_ENDPOINT_URL",
        );
    }
    context.ui.hint(&text!(
        "make one now, to see that it works: {}",
        name.backup_now_command(context.cluster.now())
    ));
    Ok(())
}

/// Returns the Secrets that the identity records. Only the Role of jobs that encrypt depends on them.
async fn registered_secrets(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    dry_run: DryRun,
) -> Result<BTreeSet<String>, Error> {
    let read = registered_secret_names(context.cluster, schedule.namespace, schedule.ensemble);
    match (encrypts(&schedule.flags), dry_run == DryRun::Client) {
        (false, true) => Ok(BTreeSet::new()),
        (false, false) => Ok(read.await.unwrap_or_default()),
        (true, false) => Ok(read.await?),
        (true, true) => {
            if let Ok(Ok(names)) = tokio::time::timeout(DRY_RUN_TIMEOUT, read).await {
                return Ok(names);
            }
            context.ui.warning(
                "the ensemble's users could not be read, so the Role may lack their Secrets: run \
                 `kubectl zk check` after you apply it",
            );
            Ok(BTreeSet::new())
        }
    }
}

/// Asks before an existing schedule stops encrypting, or loses settings that cannot be read.
fn confirm_losses(
    context: &Context<'_>,
    earlier: Option<&ScheduleFlags>,
    new: &ScheduleFlags,
) -> Result<(), Error> {
    let (warning, question) = match earlier {
        None => (
            "the schedule's CronJob was edited, so every setting that the flags omit returns to its default",
            "Replace the schedule?",
        ),
        Some(it) if !it.encrypt_to.is_empty() && new.encrypt_to.is_empty() => (
            "new backups would be unencrypted, and lack the CAs and users",
            "Stop encrypting the scheduled backups?",
        ),
        Some(_) => return Ok(()),
    };
    context.ui.warning(warning);
    context.confirm(question, "changed")
}

/// The settings that the jobs take from the ensemble. A dry run works without the ensemble, and without a cluster.
async fn settings(
    context: &Context<'_>,
    name: &EnsembleName,
    is_dry_run: bool,
) -> Result<Ensemble, Error> {
    let known = if is_dry_run {
        match tokio::time::timeout(
            DRY_RUN_TIMEOUT,
            minimal_pod_observation::intent(context.cluster, name),
        )
        .await
        {
            Ok(Ok((Intent::Known(ensemble), _))) => Some(*ensemble),
            _ => None,
        }
    } else {
        let seen = require_managed(context, name, "schedule backups of").await?;
        warn_if_declared(context, &seen);
        seen.ensemble().cloned()
    };
    Ok(known.unwrap_or_else(|| {
        context.ui.warning(&format!(
            "the settings of ensemble {name} could not be read: the jobs run as user \
             {DEFAULT_USER}, without its pull secrets, tolerations, node selector, labels and \
             annotations"
        ));
        Ensemble::new(name.clone())
    }))
}

async fn delete_schedule(
    context: &Context<'_>,
    name: &EnsembleName,
    dry_run: DryRun,
) -> Result<(), Error> {
    let objects = schedule_objects(context, name).await?;
    if objects.is_empty() {
        context
            .ui
            .status(&format!("ensemble/{name} has no schedule"));
        return Ok(());
    }
    look_up_and_warn(context, name).await;
    for object in objects {
        if dry_run == DryRun::None {
            context.record_step(name, format!("delete {object}"));
            delete_schedule_object(context.cluster, &object).await?;
        }
        context
            .ui
            .data(&format!("{object} deleted{}\n", dry_run.suffix()))?;
    }
    context.ui.status("the backups that were made stay");
    Ok(())
}

/// Suggests an administrator instead of `rbac`, whose Roles never allow creating Roles.
fn with_administrator_hint(mut error: Error) -> Error {
    match error.lacks.take() {
        Some(_) => error.hint(
            "an administrator can run the same command, or apply what it prints with --dry-run",
        ),
        None => error,
    }
}

fn usage(text: &str) -> Error {
    Error::new(Kind::Usage, text)
}
