//! `backup --schedule`: creates, updates or deletes the CronJob that takes backups.

use std::num::NonZeroU32;
use std::time::Duration;

use clap::ValueEnum as _;
use serde::Serialize;
use serde_json::Value;

use crate::cluster::change::schedule::Scheduled;
use crate::engine::Context;
use crate::engine::manifests;
use crate::engine::target::ours;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::placement::DEFAULT_USER;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::common::DryRun;
use crate::flags::parse;
use crate::manifest::backup_job::Schedule;
use crate::manifest::backup_job::Store;
use crate::rights::Grant;
use crate::rights::Holder;
use crate::rights::Rights;
use crate::rights::verb::Verb;
use crate::ui::Format;
use crate::ui::Ui;
use crate::verbs::backup::args::BackupArgs;
use crate::verbs::backup::args::Keep;
use crate::verbs::backup::args::NONE;
use crate::verbs::backup::args::Printing;

const KEPT: Option<NonZeroU32> = NonZeroU32::new(7);

/// How long a dry run waits for the cluster, which is optional.
const DRY_RUN_PATIENCE: Duration = Duration::from_secs(5);

/// Creates, updates or deletes the schedule. Its jobs get the permissions of `verb`.
pub(super) async fn run(
    context: &Context<'_>,
    name: &EnsembleName,
    args: &BackupArgs,
    verb: &'static Verb,
) -> Result<Exit, Error> {
    let flags = &args.schedule;
    let done = match (flags.at.as_deref(), &flags.to, &flags.image) {
        (Some(NONE), None, None) => end(context, name).await,
        (Some(NONE), ..) => Err(usage("--schedule none takes neither --to nor --image")),
        (Some(at), Some(store), Some(image)) => {
            let schedule = Schedule {
                ensemble: name,
                namespace: &context.cluster.namespace,
                at,
                store,
                secret: flags.s3_secret.as_deref(),
                image,
                ephemeral_storage: flags.ephemeral_storage.as_ref(),
                flags: passed_on(args)?,
            };
            begin(context, &schedule, verb, flags.dry_run).await
        }
        _ => Err(usage("--schedule needs --to and --image")),
    };
    done.map(|()| Exit::Success).map_err(for_an_administrator)
}

/// `backup schedule`: prints the objects without contacting a cluster.
pub(super) fn print(
    ui: &Ui,
    args: &Printing,
    namespace: &str,
    verb: &'static Verb,
) -> Result<(), Error> {
    let schedule = Schedule {
        ensemble: &args.name,
        namespace,
        at: &args.at,
        store: &Store::Claim(args.claim.clone()),
        secret: None,
        image: &args.image,
        ephemeral_storage: None,
        flags: keeping(Keep {
            count: args.keep,
            days: None,
        }),
    };
    let format = args.output.as_ref().unwrap_or(&Format::Yaml);
    parse::check_image(schedule.image)?;
    let documents = documents(&schedule, &Ensemble::new(args.name.clone()), verb)?;
    Ok(ui.data(&manifests::show(&documents, format)?)?)
}

async fn begin(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    verb: &'static Verb,
    dry_run: DryRun,
) -> Result<(), Error> {
    parse::check_image(schedule.image)?;
    let name = schedule.ensemble;
    let settings = settings(context, name, dry_run == DryRun::Client).await?;
    let documents = documents(schedule, &settings, verb)?;
    let print = || {
        Ok(context
            .ui
            .data(&manifests::show(&documents, &Format::Yaml)?)?)
    };
    if dry_run == DryRun::Client {
        return print();
    }
    if let Some(missing) = context.cluster.lacks_for(schedule).await {
        let text = format!("{missing} not found in namespace {:?}", schedule.namespace);
        return Err(Error::new(Kind::NotFound, text).hint("docs/backup.md shows how to create it"));
    }
    scheduled(context, name).await?;
    if dry_run == DryRun::Server {
        context.cluster.check_schedule(&documents).await?;
        context.pass_on_warnings();
        return print();
    }
    context.cluster.apply_schedule(&documents).await?;
    context.pass_on_warnings();
    let (at, store, flags) = (schedule.at, schedule.store, schedule.flags.join(" "));
    context.ui.status(&format!(
        "ensemble/{name}: backups are scheduled at {at:?} to {store}, with {flags}"
    ));
    if matches!(store, Store::Bucket(_)) && !flags.contains("--s3-endpoint") {
        context.ui.hint("the jobs do not get your AWS settings: they write to AWS, unless you add --s3-endpoint, or their Secret has AWS_ENDPOINT_URL");
    }
    context.ui.hint(&format!(
        "make one now, to see that it works: {}",
        context.in_namespace(&name.backup_now(context.cluster.now()))
    ));
    Ok(())
}

/// The settings that the jobs take from the ensemble. A dry run works without the ensemble, and without a cluster.
async fn settings(
    context: &Context<'_>,
    name: &EnsembleName,
    is_dry_run: bool,
) -> Result<Ensemble, Error> {
    let known = if is_dry_run {
        match tokio::time::timeout(DRY_RUN_PATIENCE, context.cluster.intent(name)).await {
            Ok(Ok((Intent::Known(ensemble), _))) => Some(*ensemble),
            _ => None,
        }
    } else {
        let seen = ours(context, name, "schedule backups of").await?;
        seen.ensemble().cloned()
    };
    Ok(known.unwrap_or_else(|| {
        context.ui.warning(&format!(
            "the settings of ensemble {name} could not be read: the jobs run as user {DEFAULT_USER}, without its pull secrets, tolerations, node selector, labels and annotations"
        ));
        Ensemble::new(name.clone())
    }))
}

async fn end(context: &Context<'_>, name: &EnsembleName) -> Result<(), Error> {
    let objects = scheduled(context, name).await?;
    if objects.is_empty() {
        context
            .ui
            .status(&format!("ensemble/{name} has no schedule"));
        return Ok(());
    }
    for object in objects {
        context.cluster.remove_scheduled(&object).await?;
        context.ui.data(&format!("{object} deleted\n"))?;
    }
    context.ui.status("the backups that were made stay");
    Ok(())
}

/// Returns the schedule's existing objects. Fails if an unrelated object has one of their names.
async fn scheduled(context: &Context<'_>, name: &EnsembleName) -> Result<Vec<Scheduled>, Error> {
    let objects = context.cluster.scheduled(name).await?;
    let Some(other) = objects.iter().find(|it| !it.is_ours) else {
        return Ok(objects);
    };
    let text = format!(
        "nothing was changed: {other} exists, and belongs to no schedule of ensemble {name}"
    );
    Err(Error::new(Kind::Refused, text))
}

/// Returns the `backup` flags that are passed to the jobs.
fn passed_on(args: &BackupArgs) -> Result<Vec<String>, Error> {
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
    let mut all = keeping(args.keep);
    all.extend(method.map(|it| format!("--compression={}", it.get_name())));
    all.extend(endpoint.map(|it| format!("--s3-endpoint={it}")));
    all.push(format!("--timeout={}s", args.timeout.as_secs()));
    Ok(all)
}

fn keeping(keep: Keep) -> Vec<String> {
    let count = keep.count.or(KEPT.filter(|_| keep.days.is_none()));
    let count = count.map(|it| format!("--keep={it}"));
    let days = keep.days.map(|it| format!("--keep-days={it}"));
    count.into_iter().chain(days).collect()
}

/// Builds the schedule's objects. The CronJob is last because its jobs depend on the others.
fn documents(
    schedule: &Schedule<'_>,
    settings: &Ensemble,
    verb: &'static Verb,
) -> Result<Vec<Value>, Error> {
    let mut documents = vec![written(&schedule.record())?, written(&schedule.account())?];
    if let Rights::Here(mut role, Some(mut binding)) = grant(schedule, verb).rights() {
        role.rules
            .get_or_insert_default()
            .push(schedule.may_record());
        role.metadata.labels = schedule.metadata().labels;
        binding.metadata.labels = schedule.metadata().labels;
        documents.extend([written(&role)?, written(&binding)?]);
    }
    documents.push(written(&schedule.job(settings))?);
    Ok(documents)
}

fn grant(schedule: &Schedule<'_>, verb: &'static Verb) -> Grant {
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

fn written(object: &impl Serialize) -> Result<Value, Error> {
    let failed = |error| Error::new(Kind::Internal, "cannot write the manifests").caused_by(error);
    serde_json::to_value(object).map_err(failed)
}

/// Suggests an administrator instead of `rbac`, whose Roles never allow creating Roles.
fn for_an_administrator(mut error: Error) -> Error {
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
