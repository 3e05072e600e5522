//! Observes the backup CronJob. The Role for `status` does not cover it, so it may be unknown.

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::Api;

use crate::cluster::Cluster;
use crate::cluster::observe::object_facts;
use crate::ensemble::EnsembleName;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::backup_schedule::Backups;
use crate::ensemble::observed::backup_schedule::max_schedule_interval;

impl Cluster {
    /// Returns the status of scheduled backups, if there is a schedule.
    pub(crate) async fn backups(
        &self,
        namespace: &str,
        name: &EnsembleName,
    ) -> Fact<Option<Backups>> {
        let jobs: Api<CronJob> = Api::namespaced(self.client.clone(), namespace);
        let job = jobs.get_opt(&name.backup_job()).await;
        job.map_or(Fact::Unknown, |job| Fact::Known(job.map(backups)))
    }
}

fn backups(job: CronJob) -> Backups {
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
