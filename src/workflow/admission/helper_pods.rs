//! Tries the pods of a backup and a restore against admission, before an emergency needs them.

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::Pod;

use crate::cluster::change::admission_dry_run;
use crate::cluster::change::admission_dry_run::Admission;
use crate::cluster::change::admission_dry_run::admission_by_controller;
use crate::cluster::fault::admission::Rejection;
use crate::cluster::observe::backup_schedule::schedule_cron_job;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::observed::helper_trials::HELPER_REMEDY;
use crate::ensemble::observed::helper_trials::HelperTrials;
use crate::ensemble::observed::helper_trials::PodTrial;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest;
use crate::manifest::predicted_pod_and_claim::job_pod;
use crate::manifest::restore_pods_and_claims::swap_pod;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_objects::sample_cron_job;
use crate::manifest::scheduled_backup_record::schedule_flags;
use crate::plan::quota_room::Usage;
use crate::plan::quota_room::limits;
use crate::plan::quota_room::pod_usage;
use crate::plan::quota_room::shortfall_of_new;
use crate::workflow::admission::restarted_pods::trial_pod;
use crate::workflow::admission::restarted_pods::unknown;

/// Tries the pods of an existing ensemble, with its schedule if it has one.
pub(crate) async fn try_existing(context: &Context<'_>, seen: &Observed) -> Option<HelperTrials> {
    let ensemble = seen.ensemble()?;
    let job = schedule_cron_job(context.cluster, &seen.namespace, &seen.name).await;
    let mut trials = try_both(
        context,
        ensemble,
        job.as_ref().ok().and_then(Option::as_ref),
    )
    .await;
    if let Err(fault) = job
        && seen.has_backup_schedule()
    {
        trials.backup = unknown(&fault);
    }
    Some(trials)
}

pub(crate) async fn try_both(
    context: &Context<'_>,
    ensemble: &Ensemble,
    job: Option<&CronJob>,
) -> HelperTrials {
    let sample = sample_cron_job(ensemble, &context.cluster.namespace);
    let restore = async {
        match swap_pod(ensemble, "").filter(|_| !ensemble.is_ephemeral()) {
            Some(pod) => trial(admission_dry_run::admission(context.cluster, &pod).await),
            None => PodTrial::Admitted,
        }
    };
    let (restore, backup) = futures::join!(
        Box::pin(restore),
        Box::pin(try_backup(context, ensemble, job.unwrap_or(&sample)))
    );
    HelperTrials {
        restore,
        backup,
        schedule_flags: job.and_then(schedule_flags),
    }
}

/// A dry run cannot count the quota of servers that do not exist yet.
pub(crate) async fn room_beside_new_servers(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> PodTrial {
    let Ok(quotas) = context.cluster.list_all().await else {
        return PodTrial::Unknown("the quotas could not be read (list resourcequotas)".to_owned());
    };
    let sets = manifest::build(ensemble).stateful_sets;
    let backup = job_pod(&sample_cron_job(ensemble, &context.cluster.namespace));
    let pods = sets
        .iter()
        .filter_map(|it| trial_pod(Some(it), None))
        .chain(backup);
    let usage: Vec<Usage> = pods.map(|it| pod_usage(&it)).collect();
    shortfall_of_new(&limits(quotas), &usage).map_or(PodTrial::Admitted, PodTrial::NoRoom)
}

/// Refuses a schedule whose Jobs would never get a pod.
pub(crate) async fn check_schedule(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    match try_backup(context, ensemble, &schedule.cron_job(ensemble)).await {
        PodTrial::Admitted => {}
        PodTrial::NoRoom(why) => context
            .ui
            .warning(&format!("no backup can start until its pod fits: {why}")),
        PodTrial::Unknown(why) => context.ui.warning(&format!(
            "the check of the backup's pod against admission is skipped: {why}"
        )),
        PodTrial::Rejected(why) => {
            let text =
                format!("Kubernetes would reject the pods of the new backup schedule: {why}");
            return Err(Error::new(Kind::Refused, text).hint(HELPER_REMEDY));
        }
    }
    Ok(())
}

async fn try_backup(context: &Context<'_>, ensemble: &Ensemble, job: &CronJob) -> PodTrial {
    let server: Pod =
        trial_pod(manifest::build(ensemble).stateful_sets.first(), None).unwrap_or_default();
    let mut pod = job_pod(job).unwrap_or_default();
    let lacks_account = |admission: &Admission<Pod>| match admission {
        Admission::Rejected(fault) => {
            job.metadata.uid.is_none() && fault.rejection() == Some(Rejection::MissingAccount)
        }
        _ => false,
    };
    let mut admission = admission_by_controller(context.cluster, &pod, &server).await;
    // A schedule that is not yet stored has no account, so that of the servers stands in.
    if lacks_account(&admission) {
        let account = server
            .spec
            .as_ref()
            .and_then(|it| it.service_account_name.clone());
        pod.spec.get_or_insert_default().service_account_name = account;
        admission = admission_by_controller(context.cluster, &pod, &server).await;
    }
    match (lacks_account(&admission), trial(admission)) {
        (true, PodTrial::Rejected(why)) => PodTrial::Unknown(why),
        (_, trial) => trial,
    }
}

fn trial(admission: Admission<Pod>) -> PodTrial {
    match admission {
        Admission::Admitted(_) | Admission::NameTaken(_) => PodTrial::Admitted,
        Admission::NoRoom(fault) => PodTrial::NoRoom(fault.reason()),
        Admission::Rejected(fault) => PodTrial::Rejected(fault.reason()),
        Admission::Unknown(fault) => unknown(&fault),
    }
}
