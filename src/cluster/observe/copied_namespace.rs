//! Looks for what still names the original, if an ensemble is in a restored copy of a namespace.
//! The finding `copied-namespace` reports the result.

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Cluster;
use crate::cluster::observe::backup_schedule::schedule_cron_job;
use crate::ensemble::Observed;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::copied_namespace::Leftover;
use crate::manifest::scheduled_backup_record::schedule_flags;
use crate::observation::copied_namespace;

/// Sends no request unless the ensemble is known to be a copy.
pub(crate) async fn add_leftovers(cluster: &Cluster, seen: &mut Observed) {
    let Some(original) = seen.copied_from.clone() else {
        return;
    };
    let cluster = &cluster.in_namespace(&seen.namespace);
    let name = seen.name.clone();
    let printed = format!(
        "{}={name},{}!={}",
        labels::INSTANCE,
        labels::MANAGED_BY,
        labels::MANAGER
    );
    let monitors = format!("{}={name}", labels::MONITORS);
    let apply_job = name.apply_job();
    let (maps, secrets, backup, apply, dashboards) = futures::join!(
        cluster.list_labelled::<ConfigMap>(&printed),
        cluster.list_labelled::<Secret>(&printed),
        schedule_cron_job(cluster, &cluster.namespace, &name),
        cluster.get::<CronJob>(&apply_job),
        cluster.list_labelled::<ConfigMap>(&monitors)
    );
    let requests = [
        ("list configmaps", maps.is_err() || dashboards.is_err()),
        ("list secrets", secrets.is_err()),
        ("get cronjobs", backup.is_err() || apply.is_err()),
    ];
    let [backup, apply] = [backup, apply].map(|job| {
        job.ok()?
            .filter(|it| copied_namespace::of_cron_job(it).is_some())
    });
    let (maps, secrets) = (maps.iter().flatten(), secrets.iter().flatten());
    let dashboards = dashboards.iter().flatten();
    let failed = requests.into_iter().filter(|(_, has_failed)| *has_failed);
    seen.inspection.leftovers = Fact::Known(
        maps.filter_map(|it| copied_namespace::connection_map(it, &original))
            .chain(secrets.filter_map(|it| copied_namespace::connection_secret(it, &original)))
            .chain(
                backup
                    .as_ref()
                    .and_then(schedule_flags)
                    .map(Leftover::Schedule),
            )
            .chain(apply.map(|_| Leftover::DailyApply))
            .chain(dashboards.filter_map(|it| copied_namespace::monitoring(it, &name)))
            .chain(failed.map(|(request, _)| Leftover::Unknown(request)))
            .collect(),
    );
}
