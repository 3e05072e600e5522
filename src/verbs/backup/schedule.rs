//! `backup --schedule`: creates, updates or deletes the CronJob that takes backups.

mod job_image;

use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::time::Duration;

use clap::ValueEnum as _;
use serde::Serialize;
use serde_json::Value;

use crate::backup::encryption::Recipients;
use crate::cluster::change::backup_schedule::ScheduleObject;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::manifest_output;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::placement::DEFAULT_USER;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::manifest::scheduled_backup_access;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_objects::Store;
use crate::manifest::scheduled_backup_record::ScheduleRecord;
use crate::manifest::scheduled_backup_record::encrypts;
use crate::manifest::scheduled_backup_record::schedule_flags;
use crate::rights::Grant;
use crate::rights::Holder;
use crate::rights::RbacObjects;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::ui::Ui;
use crate::verbs::backup::args::BackupArgs;
use crate::verbs::backup::args::LegacyScheduleArgs;
use crate::verbs::backup::args::NONE;
use crate::verbs::backup::args::RetentionFlags;
use crate::verbs::backup::schedule::job_image::JobImage;
use crate::verbs::backup::schedule::job_image::RELEASE_IMAGE;
use crate::verbs::backup::secrets;

const DEFAULT_KEEP_COUNT: Option<NonZeroU32> = NonZeroU32::new(7);

/// How long a dry run waits for the cluster, which is optional.
const DRY_RUN_TIMEOUT: Duration = Duration::from_secs(5);

/// Creates, updates or deletes the schedule. Its jobs get the permissions of `verb`.
pub(super) async fn run(
    context: &Context<'_>,
    name: &EnsembleName,
    args: &BackupArgs,
    verb: &'static VerbSpec,
) -> Result<Exit, Error> {
    let flags = &args.schedule;
    let image = JobImage::new(flags.image.as_deref(), RELEASE_IMAGE);
    let done = match (flags.at.as_deref(), &flags.to, image) {
        (Some(NONE), None, _) if flags.image.is_none() => delete_schedule(context, name).await,
        (Some(NONE), ..) => Err(usage("--schedule none takes neither --to nor --image")),
        (Some(at), Some(store), Some(image)) => {
            let job_flags = job_flags(args)?;
            let current = match image {
                JobImage::Release(_) => current_image(context, name, flags.dry_run).await?,
                _ => None,
            };
            let image = current.as_deref().map_or(image, |it| image.replacing(it));
            if matches!(image, JobImage::Kept(_)) && encrypts(&job_flags) {
                return Err(usage("--encrypt-to needs --image, because the schedule's custom image may be too old to encrypt").hint(format!("add --image with an image of this release; the schedule has {}", image.name())));
            }
            let schedule = Schedule {
                ensemble: name,
                namespace: &context.cluster.namespace,
                cron: at,
                store,
                secret: flags.s3_secret.as_deref(),
                image: image.name(),
                ephemeral_storage: flags.ephemeral_storage.as_ref(),
                flags: job_flags,
            };
            apply_schedule(context, &schedule, image, verb, args).await
        }
        (_, None, Some(_)) => Err(usage("--schedule needs --to")),
        (_, Some(_), None) => Err(usage(
            "--schedule needs --image, because only a released binary has a default image",
        )
        .hint("build one as image/plugin/README.md describes, and add --image IMAGE")),
        _ => Err(usage("--schedule needs --to and --image")),
    };
    done.map(|()| Exit::Success)
        .map_err(with_administrator_hint)
}

/// `backup schedule`: prints the objects without contacting a cluster.
pub(super) fn print(
    ui: &Ui,
    args: &LegacyScheduleArgs,
    namespace: &str,
    verb: &'static VerbSpec,
) -> Result<(), Error> {
    let schedule = Schedule {
        ensemble: &args.name,
        namespace,
        cron: &args.at,
        store: &Store::Claim(args.claim.clone()),
        secret: None,
        image: &args.image,
        ephemeral_storage: None,
        flags: retention_flags(RetentionFlags {
            count: args.keep,
            days: None,
        }),
    };
    let format = args.output.as_ref().unwrap_or(&Format::Yaml);
    value_parsers::check_image(schedule.image)?;
    let documents = documents(
        &schedule,
        &Ensemble::new(args.name.clone()),
        &BTreeSet::new(),
        verb,
    )?;
    Ok(ui.data(&manifest_output::render_documents(&documents, format)?)?)
}

/// Returns the image of the existing schedule. A client-side dry run also works without a cluster.
async fn current_image(
    context: &Context<'_>,
    name: &EnsembleName,
    dry_run: DryRun,
) -> Result<Option<String>, Error> {
    let read = context.cluster.schedule_image(name);
    if dry_run != DryRun::Client {
        return read.await.map_err(|it| with_administrator_hint(it.into()));
    }
    let Ok(Ok(image)) = tokio::time::timeout(DRY_RUN_TIMEOUT, read).await else {
        let text = "cannot check for an existing schedule: if one has a custom image, add --image";
        context.ui.warning(text);
        return Ok(None);
    };
    Ok(image)
}

async fn apply_schedule(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    image: JobImage<'_>,
    verb: &'static VerbSpec,
    args: &BackupArgs,
) -> Result<(), Error> {
    let dry_run = args.schedule.dry_run;
    value_parsers::check_image(schedule.image)?;
    let name = schedule.ensemble;
    let settings = settings(context, name, dry_run == DryRun::Client).await?;
    let registered = registered_secrets(context, schedule, dry_run).await?;
    let documents = documents(schedule, &settings, &registered, verb)?;
    let print = || {
        Ok(context.ui.data(&manifest_output::render_documents(
            &documents,
            &Format::Yaml,
        )?)?)
    };
    if dry_run == DryRun::Client {
        return print();
    }
    if let Some(missing) = context.cluster.missing_schedule_dependency(schedule).await {
        let text = format!("{missing} not found in namespace {:?}", schedule.namespace);
        return Err(Error::new(Kind::NotFound, text).hint("docs/backup.md shows how to create it"));
    }
    schedule_objects(context, name).await?;
    if dry_run == DryRun::Server {
        context.cluster.check_schedule(&documents).await?;
        context.print_api_warnings();
        return print();
    }
    check_omitted_flags(context, schedule, args).await?;
    context.cluster.apply_schedule(&documents).await?;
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
    if matches!(store, Store::Bucket(_)) && args.endpoint.url.is_none() {
        context.ui.hint("the jobs do not get your AWS settings: they write to AWS, unless you add --s3-endpoint, or their Secret has AWS_ENDPOINT_URL");
    }
    context.ui.hint(&format!(
        "make one now, to see that it works: {}",
        context.in_namespace(&name.backup_now_command(context.cluster.now()))
    ));
    Ok(())
}

/// Returns the Secrets that the identity records. Only the Role of jobs that encrypt depends on them.
async fn registered_secrets(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    dry_run: DryRun,
) -> Result<BTreeSet<String>, Error> {
    let read = context
        .cluster
        .registered_secret_names(schedule.namespace, schedule.ensemble);
    match (encrypts(&schedule.flags), dry_run == DryRun::Client) {
        (false, true) => Ok(BTreeSet::new()),
        (false, false) => Ok(read.await.unwrap_or_default()),
        (true, false) => Ok(read.await?),
        (true, true) => {
            if let Ok(Ok(names)) = tokio::time::timeout(DRY_RUN_TIMEOUT, read).await {
                return Ok(names);
            }
            context.ui.warning("the ensemble's users could not be read, so the Role may lack their Secrets: run `kubectl zk check` after you apply it");
            Ok(BTreeSet::new())
        }
    }
}

/// An omitted flag returns to its default. Asks before that ends encryption, and warns if it changes the retention.
async fn check_omitted_flags(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    args: &BackupArgs,
) -> Result<(), Error> {
    let job = context
        .cluster
        .schedule_cron_job(schedule.namespace, schedule.ensemble)
        .await?;
    let earlier = job.as_ref().and_then(schedule_flags).unwrap_or_default();
    let dropped = |prefix: &str| {
        let flags = earlier
            .iter()
            .filter(|it| it.starts_with(prefix) && !schedule.flags.contains(it));
        flags.map(String::as_str).collect::<Vec<_>>().join(" ")
    };
    if encrypts(&earlier) && !encrypts(&schedule.flags) {
        context.ui.warning(&format!("new backups would be unencrypted, and lack the CAs and users; to keep encrypting them, add {}", dropped("--encrypt-to")));
        if !context
            .ui
            .confirm("Stop encrypting the scheduled backups?")?
        {
            return Err(Error::new(Kind::Refused, "nothing was changed"));
        }
    }
    let retention = dropped("--keep");
    if args.keep.flag().is_none() && !retention.is_empty() {
        context.ui.warning(&format!("the schedule had {retention}; unless you add that again, the next job deletes the backups that the default does not keep"));
    }
    Ok(())
}

/// The settings that the jobs take from the ensemble. A dry run works without the ensemble, and without a cluster.
async fn settings(
    context: &Context<'_>,
    name: &EnsembleName,
    is_dry_run: bool,
) -> Result<Ensemble, Error> {
    let known = if is_dry_run {
        match tokio::time::timeout(DRY_RUN_TIMEOUT, context.cluster.intent(name)).await {
            Ok(Ok((Intent::Known(ensemble), _))) => Some(*ensemble),
            _ => None,
        }
    } else {
        let seen = require_managed(context, name, "schedule backups of").await?;
        seen.ensemble().cloned()
    };
    Ok(known.unwrap_or_else(|| {
        context.ui.warning(&format!(
            "the settings of ensemble {name} could not be read: the jobs run as user {DEFAULT_USER}, without its pull secrets, tolerations, node selector, labels and annotations"
        ));
        Ensemble::new(name.clone())
    }))
}

async fn delete_schedule(context: &Context<'_>, name: &EnsembleName) -> Result<(), Error> {
    let objects = schedule_objects(context, name).await?;
    if objects.is_empty() {
        context
            .ui
            .status(&format!("ensemble/{name} has no schedule"));
        return Ok(());
    }
    for object in objects {
        context.cluster.delete_schedule_object(&object).await?;
        context.ui.data(&format!("{object} deleted\n"))?;
    }
    context.ui.status("the backups that were made stay");
    Ok(())
}

/// Returns the schedule's existing objects. Fails if an unrelated object has one of their names.
async fn schedule_objects(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Vec<ScheduleObject>, Error> {
    let objects = context.cluster.existing_schedule_objects(name).await?;
    let Some(other) = objects.iter().find(|it| !it.is_ours) else {
        return Ok(objects);
    };
    let text = format!(
        "nothing was changed: {other} exists, and belongs to no schedule of ensemble {name}"
    );
    Err(Error::new(Kind::Refused, text))
}

/// Returns the `backup` flags that are passed to the jobs.
fn job_flags(args: &BackupArgs) -> Result<Vec<String>, Error> {
    let (endpoint, flags) = (args.endpoint.url.as_ref(), &args.schedule);
    if matches!(flags.to, Some(Store::Claim(_)))
        && (endpoint.is_some() || flags.s3_secret.is_some())
    {
        return Err(usage(
            "--s3-endpoint and --s3-secret need --to s3://BUCKET/FOLDER/",
        ));
    }
    if args.timeout.as_secs() == 0 {
        return Err(
            usage("with a --timeout below 1s, every scheduled backup would fail")
                .hint("give the jobs enough time, for example --timeout 1h"),
        );
    }
    let method = args.compression.and_then(|it| it.to_possible_value());
    let mut all = retention_flags(args.keep);
    all.extend(method.map(|it| format!("--compression={}", it.get_name())));
    all.extend(endpoint.map(|it| format!("--s3-endpoint={it}")));
    Recipients::parse(&args.encrypt_to)?;
    all.extend(
        args.encrypt_to
            .iter()
            .map(|it| format!("--encrypt-to={}", it.trim())),
    );
    all.push(format!("--timeout={}s", args.timeout.as_secs()));
    Ok(all)
}

fn retention_flags(keep: RetentionFlags) -> Vec<String> {
    let count = keep
        .count
        .or(DEFAULT_KEEP_COUNT.filter(|_| keep.days.is_none()));
    let count = count.map(|it| format!("--keep={it}"));
    let days = keep.days.map(|it| format!("--keep-days={it}"));
    count.into_iter().chain(days).collect()
}

/// Builds the schedule's objects. The CronJob is last because its jobs depend on the others.
fn documents(
    schedule: &Schedule<'_>,
    settings: &Ensemble,
    registered: &BTreeSet<String>,
    verb: &'static VerbSpec,
) -> Result<Vec<Value>, Error> {
    let job = schedule.cron_job(settings);
    let record = ScheduleRecord {
        flags: schedule_flags(&job),
        secrets: scheduled_backup_access::job_secrets(
            settings,
            encrypts(&schedule.flags),
            registered,
        ),
    };
    let mut documents = vec![
        to_document(&schedule.record_config_map(&record))?,
        to_document(&schedule.service_account())?,
    ];
    if let RbacObjects::Here(mut role, Some(mut binding)) = grant(schedule, verb).rbac_objects() {
        role.rules
            .get_or_insert_default()
            .push(schedule.record_rule());
        scheduled_backup_access::allow(&mut role, &record.secrets);
        role.metadata.labels = schedule.metadata().labels;
        binding.metadata.labels = schedule.metadata().labels;
        documents.extend([to_document(&role)?, to_document(&binding)?]);
    }
    documents.push(to_document(&job)?);
    Ok(documents)
}

fn grant(schedule: &Schedule<'_>, verb: &'static VerbSpec) -> Grant {
    let (namespace, name) = (
        schedule.namespace.to_owned(),
        schedule.ensemble.backup_job(),
    );
    Grant {
        verbs: vec![verb],
        all: false,
        namespace: Some(namespace.clone()),
        ensemble: Some(schedule.ensemble.clone()),
        name: Some(name.clone()),
        holder: Some(Holder::ServiceAccount { namespace, name }),
    }
}

fn to_document(object: &impl Serialize) -> Result<Value, Error> {
    let failed = |error| Error::new(Kind::Internal, "cannot write the manifests").caused_by(error);
    serde_json::to_value(object).map_err(failed)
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
