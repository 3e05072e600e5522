//! Observes a backup schedule. No verb's Role covers its CronJob or its Role, so they may be unknown.

use std::collections::BTreeSet;

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::rbac::v1::Role;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::Api;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::backup_schedule::Backups;
use crate::ensemble::observed::backup_schedule::ScheduleAccess;
use crate::ensemble::observed::backup_schedule::max_schedule_interval;
use crate::ensemble::store;
use crate::manifest::identity_secret;
use crate::manifest::scheduled_backup_access;
use crate::manifest::scheduled_backup_record::ScheduleRecord;
use crate::manifest::scheduled_backup_record::encrypts;
use crate::manifest::scheduled_backup_record::schedule_flags;
use crate::observation::copied_namespace;
use crate::observation::object_facts;

/// A schedule, as far as the user may read it.
pub(crate) struct ExistingSchedule {
    /// The arguments of `backup NAME`, from the CronJob or else from the record.
    pub(crate) flags: Option<Vec<String>>,
    pub(crate) cron_job_fault: Option<Fault>,
    pub(crate) role: Result<Option<Role>, Fault>,
    pub(crate) record: Option<ScheduleRecord>,
    /// The Secrets that the jobs are known to need.
    pub(crate) needed: BTreeSet<String>,
    knows_all_needed: bool,
    is_outdated: bool,
}

impl ExistingSchedule {
    /// Compares what the jobs need with their Role, or with the record if the Role cannot be read.
    pub(crate) fn access(&self, name: &EnsembleName) -> ScheduleAccess {
        let is_denied = |secret: &&String| match (&self.role, &self.record) {
            (Ok(role), _) => !role
                .as_ref()
                .is_some_and(|it| scheduled_backup_access::allows(it, secret)),
            (Err(_), record) => record
                .as_ref()
                .is_some_and(|it| !it.secrets.contains(*secret)),
        };
        let unknown = if self.role.is_err() {
            Some(format!(
                "Role {} could not be looked at (get roles)",
                name.backup_job()
            ))
        } else {
            (!self.knows_all_needed).then(|| {
                format!(
                    "Secret {} could not be looked at (get secrets)",
                    name.identity()
                )
            })
        };
        ScheduleAccess {
            flags: self.flags.clone(),
            is_outdated: self.is_outdated,
            denied: self.needed.iter().filter(is_denied).cloned().collect(),
            unknown,
        }
    }
}

/// Returns the schedule of an ensemble with these settings, or `None` if none can be seen.
pub(crate) async fn existing_schedule(
    cluster: &Cluster,
    namespace: &str,
    ensemble: &Ensemble,
) -> Option<ExistingSchedule> {
    let name = &ensemble.name;
    let job = schedule_cron_job(cluster, namespace, name)
        .await
        .transpose()?;
    let map = schedule_config_map(cluster, namespace, name).await;
    let record = map.as_ref().and_then(ScheduleRecord::read);
    let flags = match &job {
        Ok(job) => schedule_flags(job),
        Err(_) if map.is_none() => return None,
        Err(_) => record.as_ref().and_then(|it| it.flags.clone()),
    };
    let encrypts = flags.as_deref().is_some_and(encrypts);
    let registered = if encrypts {
        registered_secret_names(cluster, namespace, name).await
    } else {
        Ok(BTreeSet::new())
    };
    let roles: Api<Role> = Api::namespaced(cluster.client.clone(), namespace);
    let format = record.as_ref().and_then(|it| it.format);
    Some(ExistingSchedule {
        is_outdated: format.unwrap_or(1) < store::format(ensemble),
        flags,
        cron_job_fault: job.err(),
        role: roles.get_opt(&name.backup_job()).await.map_err(Fault::from),
        record,
        knows_all_needed: registered.is_ok(),
        needed: scheduled_backup_access::job_secrets(
            ensemble,
            encrypts,
            &registered.unwrap_or_default(),
        ),
    })
}

/// Returns the format of settings that the image of the existing schedule knows.
pub(crate) async fn schedule_format(cluster: &Cluster, name: &EnsembleName) -> Option<u32> {
    ScheduleRecord::read(&schedule_config_map(cluster, &cluster.namespace, name).await?)?.format
}

/// Adds whether the jobs of a schedule may read their Secrets, if they need any.
pub(crate) async fn add_schedule_access(cluster: &Cluster, seen: &mut Observed) {
    if (seen.has_backup_schedule() || matches!(seen.inspection.backups, Fact::Known(Some(_))))
        && let Some(ensemble) = seen.ensemble()
        && let Some(schedule) = existing_schedule(cluster, &seen.namespace, ensemble).await
        && !schedule.needed.is_empty()
    {
        seen.inspection.schedule_access = Some(schedule.access(&seen.name));
    }
}

/// Returns the schedule's CronJob, but not another that only has its name.
pub(crate) async fn schedule_cron_job(
    cluster: &Cluster,
    namespace: &str,
    name: &EnsembleName,
) -> Result<Option<CronJob>, Fault> {
    let jobs: Api<CronJob> = Api::namespaced(cluster.client.clone(), namespace);
    let job = jobs.get_opt(&name.backup_job()).await?;
    Ok(job.filter(|it| {
        object_facts::label(&it.metadata, labels::MANAGED_BY) == Some(labels::MANAGER)
    }))
}

/// Uses a list, which the Role of `check` allows.
async fn schedule_config_map(
    cluster: &Cluster,
    namespace: &str,
    name: &EnsembleName,
) -> Option<ConfigMap> {
    let maps: Api<ConfigMap> = Api::namespaced(cluster.client.clone(), namespace);
    let params = ListParams::default().fields(&format!("metadata.name={}", name.backup_job()));
    let mut found = maps.list(&params).await.ok()?.into_iter();
    found.find(|it| object_facts::is_ours(&it.metadata, name))
}

/// Returns the names of the Secrets that the identity records, without fetching its password.
pub(crate) async fn registered_secret_names(
    cluster: &Cluster,
    namespace: &str,
    name: &EnsembleName,
) -> Result<BTreeSet<String>, Fault> {
    let identity = identity_metadata(cluster, namespace, name).await?;
    Ok(identity_secret::registered(&identity))
}

/// Returns the identity without its data, or an empty Secret if there is none.
pub(crate) async fn identity_metadata(
    cluster: &Cluster,
    namespace: &str,
    name: &EnsembleName,
) -> Result<Secret, Fault> {
    let secrets: Api<Secret> = Api::namespaced(cluster.client.clone(), namespace);
    let found = secrets.get_metadata_opt(&name.identity()).await?;
    Ok(Secret {
        metadata: found.map(|it| it.metadata).unwrap_or_default(),
        ..Secret::default()
    })
}

/// Returns the status of scheduled backups, if there is a schedule.
pub(crate) async fn backups(
    cluster: &Cluster,
    namespace: &str,
    name: &EnsembleName,
) -> Fact<Option<Backups>> {
    let jobs: Api<CronJob> = Api::namespaced(cluster.client.clone(), namespace);
    let job = jobs.get_opt(&name.backup_job()).await;
    job.map_or(Fact::Unknown, |job| Fact::Known(job.map(backups_of)))
}

/// Reads a CronJob of the ensemble, for [`runs_of`].
pub(crate) async fn cron_job_of(
    cluster: &Cluster,
    seen: &Observed,
    named: fn(&EnsembleName) -> String,
) -> Result<Option<CronJob>, Fault> {
    let jobs: Api<CronJob> = Api::namespaced(cluster.client.clone(), &seen.namespace);
    Ok(jobs.get_opt(&named(&seen.name)).await?)
}

/// Returns the runs of a CronJob, and notes if it is from another namespace.
pub(crate) fn runs_of(
    seen: &mut Observed,
    job: Result<Option<CronJob>, Fault>,
) -> Fact<Option<Backups>> {
    if let Some(original) = job.iter().flatten().find_map(copied_namespace::of_cron_job) {
        seen.copied_from = Some(original);
    }
    job.map_or(Fact::Unknown, |job| Fact::Known(job.map(backups_of)))
}

fn backups_of(job: CronJob) -> Backups {
    let status = job.status.unwrap_or_default();
    let due = seconds(status.last_schedule_time.as_ref());
    let pause = job
        .spec
        .as_ref()
        .and_then(|it| max_schedule_interval(&it.schedule));
    let last = due.or(object_facts::created(&job.metadata));
    Backups {
        next: last.zip(pause).map(|(last, pause)| last + pause),
        suspended: job.spec.and_then(|spec| spec.suspend) == Some(true),
        active: status.active.is_some_and(|jobs| !jobs.is_empty()),
        due,
        made: seconds(status.last_successful_time.as_ref()),
    }
}

fn seconds(time: Option<&Time>) -> Option<i64> {
    time.map(|time| time.0.as_second())
}
