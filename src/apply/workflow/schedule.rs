//! Creates, changes and removes the backup schedule that an ensemble file declares.
//! It also chooses the CronJob's image, which `KUBECTL_ZK_IMAGE` can supply, and tells which
//! changes of the backups need `--weaken-security`.

use std::collections::BTreeSet;

use k8s_openapi::api::batch::v1::CronJob;

use crate::apply::plan::consent::Risk;
use crate::archive::encryption::Recipients;
use crate::backup::JobImage;
use crate::backup::ScheduleFlags;
use crate::backup::parse_schedule;
use crate::backup::require_dependencies;
use crate::backup::schedule_documents;
use crate::backup::schedule_objects;
use crate::cluster::Env;
use crate::cluster::change::backup_schedule::OBJECT_COUNT;
use crate::cluster::change::backup_schedule::apply_schedule;
use crate::cluster::change::backup_schedule::delete_schedule_object;
use crate::cluster::change::backup_schedule::existing_schedule_objects;
use crate::cluster::observe::backup_schedule::existing_schedule;
use crate::cluster::observe::backup_schedule::registered_secret_names;
use crate::cluster::observe::backup_schedule::schedule_cron_job;
use crate::cluster::observe::backup_schedule::schedule_format;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::Change;
use crate::ensemble::notation::Consent::WeakenSecurity;
use crate::ensemble::observed::backup_schedule::RELEASE_IMAGE;
use crate::ensemble::observed::helper_trials::HELPER_REMEDY;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::manifest::scheduled_backup_access::secrets_to_save;
use crate::manifest::scheduled_backup_record::Declared;
use crate::manifest::scheduled_backup_record::declared_image;
use crate::manifest::scheduled_backup_record::encrypts;
use crate::manifest::scheduled_backup_record::inherited_settings_checksum;
use crate::manifest::scheduled_backup_record::schedule_flags;
use crate::text::text;
use crate::workflow::admission::helper_pods;

/// The environment variable with the image of a schedule that declares none.
const IMAGE_VARIABLE: &str = "KUBECTL_ZK_IMAGE";

/// The CronJob's annotation with a checksum of the settings that it took from the ensemble.
/// Admission webhooks often edit those fields, and every run would then find a difference.
const INHERITED: &str = "kubectl-zk/inherited-settings";

const STOPS_ENCRYPTING: &str = "stops encrypting the backups";

const KEEPS_FEWER: &str =
    "has no backup.keep or keepDays, so that the next job would delete older backups";

#[derive(Default)]
pub(crate) struct ScheduleChanges {
    pub(super) changes: Vec<Change>,
    /// What needs `--weaken-security`.
    pub(super) weakening: Option<&'static str>,
    /// Whether the schedule stays although the file has none.
    pub(super) is_kept: bool,
}

impl ScheduleChanges {
    pub(super) fn is_removal(&self) -> bool {
        self.changes.iter().any(|it| it.action == Action::Delete)
    }
}

/// Helm renders a file without `backup` if the values file is forgotten.
pub(super) fn removal_risk() -> Risk {
    Risk::weakening("backup", "has an empty spec, which ends the backups")
}

pub(crate) async fn changes(
    context: &Context<'_>,
    seen: Option<&Observed>,
    ensemble: &Ensemble,
    declared: Option<&ScheduleFlags>,
    is_applied: bool,
    keeps_undeclared: bool,
) -> Result<ScheduleChanges, Error> {
    let (cluster, name) = (context.cluster, &ensemble.name);
    let change = |action, detail| Change {
        action,
        subject: format!("cronjob/{}", name.backup_job()),
        detail,
    };
    let has_record = seen.is_some_and(Observed::has_backup_schedule);
    let job = cron_job(context, name, has_record || declared.is_some()).await?;
    let mut found = ScheduleChanges::default();
    let Some(declared) = declared else {
        if keeps_undeclared && job.is_some() {
            context.ui.warning(&format!(
                "the file has no spec.backup, but CronJob {} stays; declare it again, or end the \
                 backups with {}",
                name.backup_job(),
                WeakenSecurity.limited_to(&["backup"], context.ui.wording().notation)
            ));
            found.is_kept = true;
            return Ok(found);
        }
        let removal = change(Action::Delete, "the backups that were made stay".to_owned());
        found
            .changes
            .extend((job.is_some() || has_record).then_some(removal));
        return Ok(found);
    };
    let (flags, image) = resolve(declared, job.as_ref())?;
    let schedule = flags.to_schedule(name, &cluster.namespace, &image);
    let objects = schedule_objects(context, name).await?;
    let needed = if let Some(job) = &job {
        let mut details = Vec::from_iter(flag_difference(job, &flags));
        if flags.encrypt_to.is_empty() && schedule_flags(job).is_some_and(|it| encrypts(&it)) {
            details.push(STOPS_ENCRYPTING.to_owned());
            found.weakening = Some(STOPS_ENCRYPTING);
        }
        if existing_flags(job).is_some_and(|it| omits_retention(&it, &flags)) {
            found.weakening.get_or_insert(KEEPS_FEWER);
        }
        let recorded = job
            .metadata
            .annotations
            .as_ref()
            .and_then(|it| it.get(INHERITED));
        let inherited = recorded
            .cloned()
            .or_else(|| inherited_settings_checksum(job, ensemble));
        let needs_cpu_limit = match Declared::read(job) {
            Some(declared) => declared.cpu_limit != ensemble.cpu_limit,
            // The schedule of an earlier release gets it with the next change of the file.
            None => !is_applied && ensemble.cpu_limit.is_some(),
        };
        if inherited != inherited_settings_checksum(&schedule.cron_job(ensemble), ensemble)
            || needs_cpu_limit
        {
            details.push("the jobs take the ensemble's new settings".to_owned());
        }
        if let Some(present) = objects.iter().find_map(|it| it.account_annotations())
            && details.is_empty()
            && schedule
                .account_annotations
                .iter()
                .any(|(key, it)| present.get(key) != Some(it))
        {
            details.push("the service account lacks an annotation".to_owned());
        }
        if objects.len() < OBJECT_COUNT {
            details.push("one of the schedule's objects is missing".to_owned());
        } else if ensemble.security.needs_secrets() || encrypts(&schedule.flags) {
            let existing = Box::pin(existing_schedule(cluster, &cluster.namespace, ensemble)).await;
            if existing.is_some_and(|it| !it.access(name).denied.is_empty()) {
                details.push("the jobs need to read more Secrets".to_owned());
            }
        }
        if details.is_empty() {
            return Ok(found);
        }
        change(Action::Update, details.join("; "))
    } else {
        change(
            Action::Create,
            format!("{:?} to {}", flags.schedule, flags.to),
        )
    };
    require_dependencies(context, &schedule).await?;
    found.changes.push(needed);
    Ok(found)
}

/// Refuses a new or changed `spec.backup` whose Jobs would get no pod. What a schedule only inherits
/// must not block the rest of a file, which may be the cure for an outage.
pub(super) async fn check_admission(
    context: &Context<'_>,
    ensemble: &Ensemble,
    declared: &ScheduleFlags,
) -> Result<(), Error> {
    let job = cron_job(context, &ensemble.name, true).await?;
    let (flags, image) = resolve(declared, job.as_ref())?;
    if only_inherits(job.as_ref(), declared) {
        return Ok(());
    }
    let schedule = flags.to_schedule(&ensemble.name, &context.cluster.namespace, &image);
    helper_pods::check_schedule(context, &schedule, ensemble).await
}

/// Returns false if admission keeps the CronJob from being changed.
pub(crate) async fn apply(
    context: &Context<'_>,
    ensemble: &Ensemble,
    declared: Option<&ScheduleFlags>,
    changes: &[Change],
) -> Result<bool, Error> {
    if changes.is_empty() {
        return Ok(true);
    }
    let cluster = context.cluster;
    if let Some(declared) = declared {
        if !Box::pin(write(context, ensemble, declared)).await? {
            return Ok(false);
        }
    } else {
        let objects = existing_schedule_objects(cluster, &ensemble.name).await?;
        for object in objects.iter().filter(|it| it.is_ours) {
            delete_schedule_object(cluster, object).await?;
        }
        context.ui.status(&format!(
            "the backup schedule of ensemble {} is deleted, because its file has no spec.backup",
            ensemble.name
        ));
    }
    // An update earlier in this command may have found the schedule outdated.
    context.ui.withdraw_final_warning();
    Ok(true)
}

/// Returns a schedule that a person has changed, if the file would take from it.
pub(super) async fn threatened(
    context: &Context<'_>,
    seen: &Observed,
    declared: Option<&ScheduleFlags>,
) -> Result<Option<ScheduleFlags>, Error> {
    let job = cron_job(context, &seen.name, seen.has_backup_schedule()).await?;
    let present = job.as_ref().and_then(existing_flags);
    Ok(present.filter(|it| declared.is_none_or(|other| it.is_threatened_by(other))))
}

/// Returns the existing schedule.
pub(crate) async fn current(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<Option<ScheduleFlags>, Error> {
    let Some(job) = cron_job(context, &seen.name, seen.has_backup_schedule()).await? else {
        return Ok(None);
    };
    let flags = existing_flags(&job).ok_or_else(|| {
        let name = seen.name.backup_job();
        let text = format!("CronJob {name} has a command or a schedule that no file can declare");
        let hint = command!("kubectl get cronjob {} -o yaml", name)
            .purpose("run `backup --schedule` again; to see the CronJob");
        Error::new(Kind::Refused, text).hint(hint)
    })?;
    Ok(Some(flags))
}

async fn write(
    context: &Context<'_>,
    ensemble: &Ensemble,
    declared: &ScheduleFlags,
) -> Result<bool, Error> {
    let (cluster, name) = (context.cluster, &ensemble.name);
    let job = cron_job(context, name, true).await?;
    let (flags, image) = resolve(declared, job.as_ref())?;
    let mut schedule = flags.to_schedule(name, &cluster.namespace, &image);

    if job.as_ref().and_then(declared_image).as_ref() == Some(&image)
        && Some(image.as_str()) != RELEASE_IMAGE
    {
        schedule.format = schedule_format(cluster, name).await;
    }
    let registered = registered_secret_names(cluster, &cluster.namespace, name).await?;
    let mut objects = schedule_documents(&schedule, ensemble, &registered)?;
    if let Some(job) = objects.last_mut() {
        job["metadata"]["annotations"][INHERITED] =
            inherited_settings_checksum(&schedule.cron_job(ensemble), ensemble).into();
    }
    if only_inherits(job.as_ref(), declared)
        && let Err(error) =
            Box::pin(helper_pods::check_schedule(context, &schedule, ensemble)).await
    {
        context.ui.warning(&text!(
            "CronJob {} stays as it is: {}; {HELPER_REMEDY}",
            name.backup_job(),
            error
        ));
        objects.pop();
        apply_schedule(cluster, &objects).await?;
        return Ok(false);
    }
    apply_schedule(cluster, &objects).await?;
    context.print_api_warnings();
    context.ui.status(&format!(
        "ensemble/{name}: backups are scheduled at {:?} to {}, with image {image}",
        flags.schedule, flags.to
    ));
    if flags.encrypt_to.is_empty() && !secrets_to_save(ensemble, &registered).is_empty() {
        context.ui.warning(
            "without spec.backup.encryptTo, the backups leave out the CAs and the users' passwords",
        );
    }
    Ok(true)
}

/// Reads the CronJob. That needs no permission unless there is a reason to expect one.
pub(super) async fn cron_job(
    context: &Context<'_>,
    name: &EnsembleName,
    is_expected: bool,
) -> Result<Option<CronJob>, Error> {
    let cluster = context.cluster;
    match schedule_cron_job(cluster, &cluster.namespace, name).await {
        Err(fault) if fault.is_forbidden() && !is_expected => Ok(None),
        job => Ok(job?),
    }
}

fn existing_flags(job: &CronJob) -> Option<ScheduleFlags> {
    parse_schedule(&schedule_flags(job)?)
}

/// Returns the declared flags with the image filled in, and that image.
pub(super) fn resolve(
    declared: &ScheduleFlags,
    job: Option<&CronJob>,
) -> Result<(ScheduleFlags, String), Error> {
    let mut flags = declared.clone();
    Recipients::parse(&flags.encrypt_to)?;
    let (env, earlier) = (Env::from_process(), job.and_then(existing_flags));
    let given = flags.image.as_deref().or(env.any(&[IMAGE_VARIABLE]));
    let missing = |why: &str| {
        Error::new(
            Kind::Usage,
            format!("spec.backup needs an image, because {why}"),
        )
        .hint(format!(
            "set spec.backup.image or {IMAGE_VARIABLE} to an image of this kubectl-zk"
        ))
    };
    let running = earlier.as_ref().and_then(|it| it.image.as_deref());
    // Another version of the plugin alone is no reason to change the schedule.
    let release = RELEASE_IMAGE.filter(|_| !only_inherits(job, &flags));
    let image = match (JobImage::new(given, release), running) {
        (Some(image), Some(running)) => image.replacing(running),
        (Some(image), None) => image,
        (None, Some(running)) => JobImage::Kept(running),
        (None, None) => return Err(missing("only a released binary has a default image")),
    };
    let starts_encrypting =
        !flags.encrypt_to.is_empty() && earlier.as_ref().is_some_and(|it| it.encrypt_to.is_empty());
    if starts_encrypting && matches!(image, JobImage::Kept(_)) {
        return Err(missing(
            "the schedule's custom image may be too old to encrypt",
        ));
    }
    let image = image.name().to_owned();
    value_parsers::check_image(&image)?;
    flags.image = Some(image.clone());
    Ok((flags, image))
}

/// Whether the schedule exists with these flags, with any image if they name none.
fn only_inherits(job: Option<&CronJob>, declared: &ScheduleFlags) -> bool {
    job.is_some_and(|job| {
        let with_running = ScheduleFlags {
            image: declared.image.clone().or_else(|| declared_image(job)),
            ..declared.clone()
        };
        flag_difference(job, &with_running).is_none()
    })
}

/// Whether a file without a retention would keep fewer backups than the schedule does.
fn omits_retention(existing: &ScheduleFlags, declared: &ScheduleFlags) -> bool {
    declared.keep.or(declared.keep_days).is_none()
        && (declared.keep_count() < existing.keep_count() || existing.keep_days.is_some())
}

fn flag_difference(job: &CronJob, declared: &ScheduleFlags) -> Option<String> {
    let Some(mut existing) = existing_flags(job) else {
        return Some("the CronJob was edited".to_owned());
    };
    // The API server stores 1024Mi as 1Gi.
    if existing.ephemeral_storage == declared.ephemeral_storage {
        existing
            .ephemeral_storage
            .clone_from(&declared.ephemeral_storage);
    }
    let [have, want] = [&existing, declared].map(|it| BTreeSet::from_iter(it.arguments()));
    let [removed, added] = [&have - &want, &want - &have].map(|flags| {
        if flags.is_empty() {
            "<none>".to_owned()
        } else {
            Vec::from_iter(flags).join(" ")
        }
    });
    (have != want).then(|| format!("{removed} -> {added}"))
}
