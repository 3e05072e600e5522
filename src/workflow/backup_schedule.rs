//! Keeps an existing backup schedule working when its ensemble changes, by extending the Role of
//! its Jobs to the Secrets that they must read.

use crate::cluster::Fault;
use crate::cluster::change::backup_schedule::grant_schedule_secrets;
use crate::cluster::change::backup_schedule::record_schedule;
use crate::cluster::observe::backup_schedule::ExistingSchedule;
use crate::cluster::observe::backup_schedule::existing_schedule;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::suggestion::command;
use crate::manifest::scheduled_backup_objects::inherited_settings_differ;
use crate::manifest::scheduled_backup_record::ScheduleRecord;

/// Lets the jobs of a schedule, if there is one, read the Secrets that `after` and the identity
/// name. Call it before a server needs them. Access is only added, so the jobs also work during a
/// rollout and after an undo. `before` is `None` for a new ensemble.
///
/// This never fails the command. If the schedule cannot be repaired, the command's output ends
/// with the command that repairs it.
pub(crate) async fn keep_working(
    context: &Context<'_>,
    before: Option<&Ensemble>,
    after: &Ensemble,
) {
    let cluster = context.cluster;
    let Some(mut schedule) = Box::pin(existing_schedule(cluster, &cluster.namespace, after)).await
    else {
        return;
    };
    // Earlier releases kept no record, and granted no Secret for an ensemble that had none.
    let is_newly_secured =
        after.security.needs_secrets() && before.is_none_or(|it| !it.security.needs_secrets());
    if is_newly_secured && schedule.record.is_none() && schedule.role.is_err() {
        let record = ScheduleRecord {
            flags: schedule.flags.clone(),
            ..ScheduleRecord::default()
        };
        drop(record_schedule(cluster, &after.name, &record).await);
        schedule.record = Some(record);
    }
    let access = schedule.access(&after.name);
    let mut problem = before
        .filter(|it| inherited_settings_differ(it, after))
        .map(|_| {
            "the jobs of the backup schedule keep the earlier pull secrets, tolerations, node \
             selector, CPU limit, labels and annotations"
                .to_owned()
        });
    if access.is_outdated {
        problem = access.problem();
    } else if let Some(denial) = access.problem() {
        match Box::pin(repair(context, after, schedule)).await {
            Ok(()) => context.ui.status(&format!(
                "role/{} configured: scheduled backups may now read these Secrets: {}",
                after.name.backup_job(),
                access.denied.join(", ")
            )),
            Err(why) => problem = Some(format!("{denial}; it was not repaired, because {why}")),
        }
    }
    if let Some(problem) = problem {
        let hint = match access.command(&after.name) {
            Some(command) => command.purpose("an administrator can update the schedule"),
            None if !access.denied.is_empty() => command!("kubectl zk check {}", after.name)
                .purpose(
                    "for an administrator, this prints the `backup --schedule` command with the \
                     schedule's flags",
                ),
            None => command!("kubectl get cronjob {} -o yaml", after.name.backup_job()).purpose(
                "an administrator must run `backup --schedule` again with the flags of the \
                 CronJob",
            ),
        };
        context.ui.warn_at_end(problem, hint);
    }
}

/// Extends the jobs' Role, or returns the reason why it cannot.
async fn repair(
    context: &Context<'_>,
    ensemble: &Ensemble,
    schedule: ExistingSchedule,
) -> Result<(), String> {
    let (cluster, name) = (context.cluster, &ensemble.name);
    let reason = |fault: Fault| match fault {
        Fault::Forbidden(denied) if denied.right.is_named() => {
            format!("this right is missing: {}", denied.right)
        }
        Fault::Forbidden(_) => "you may not grant the rights in that Role".to_owned(),
        fault => format!("a request failed: {fault}"),
    };
    if let Some(fault) = schedule.cron_job_fault {
        return Err(reason(fault));
    }
    grant_schedule_secrets(cluster, name, &schedule.needed)
        .await
        .map_err(reason)?;
    let mut record = schedule.record.unwrap_or_default();
    record.flags = schedule.flags;
    record.secrets.extend(schedule.needed);
    // The jobs work without the record, and the oldest schedules have no ConfigMap for it.
    drop(record_schedule(cluster, name, &record).await);
    Ok(())
}
