//! The checks that precede writing a backup schedule.

use crate::cluster::change::backup_schedule::ScheduleObject;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_record::encrypts;
use crate::manifest::scheduled_backup_record::schedule_flags;

/// Fails if the claim or the Secret of the jobs is missing.
pub(crate) async fn require_dependencies(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
) -> Result<(), Error> {
    if let Some(missing) = context.cluster.missing_schedule_dependency(schedule).await {
        let text = format!("{missing} not found in namespace {:?}", schedule.namespace);
        return Err(Error::new(Kind::NotFound, text).hint("docs/backup.md shows how to create it"));
    }
    Ok(())
}

/// Returns the schedule's existing objects. Fails if an unrelated object has one of their names.
pub(crate) async fn schedule_objects(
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

/// An omitted flag returns to its default. Asks before that ends encryption, and warns if it changes the retention.
pub(crate) async fn check_omitted_flags(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    has_retention: bool,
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
    if !has_retention && !retention.is_empty() {
        context.ui.warning(&format!("the schedule had {retention}; unless you add that again, the next job deletes the backups that the default does not keep"));
    }
    Ok(())
}
