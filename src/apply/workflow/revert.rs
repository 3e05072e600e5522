//! Reverts to the earlier settings after an unattended update of `apply` has failed before any
//! server served. It words the error with which a repeated run reports that rollback.

use crate::apply::cluster::applied_record::write_applied_record;
use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::workflow::desired;
use crate::apply::workflow::hold::way_to_enforce;
use crate::apply::workflow::lookup::observe;
use crate::apply::workflow::options::ApplyFlags;
use crate::apply::workflow::scripts;
use crate::backup::require_references;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::plan::unattended::failed_revisions;
use crate::plan::unattended::has_recovered;
use crate::plan::unattended::must_revert;
use crate::plan::unattended::ownership::is_own;
use crate::text::text;
use crate::workflow::update;
use crate::workflow::update::options::UpdateOptions;
use crate::workflow::update::undo::previous_intent;

/// The announced change is the failed update or its revert, unless a person has begun another.
pub(super) fn is_unfinished(seen: &Observed) -> bool {
    let Some(record) = seen.applied_record() else {
        return false;
    };
    let is_announced = |(failed, _): &(ChangeGoal, String)| {
        is_own(seen) || seen.change.as_ref().is_some_and(|it| it.aim == *failed)
    };
    seen.updating
        && record
            .pending
            .as_ref()
            .is_some_and(|it| it.verb == Operation::Undo)
        && record
            .history
            .failed_update
            .as_ref()
            .is_some_and(is_announced)
}

/// Records the decision to revert after this error, so that any later run carries it out. Returns
/// whether the error calls for that. `known_file` is the recorded file when this run last looked.
pub(super) async fn decide(
    context: &Context<'_>,
    flags: &ApplyFlags,
    file: &EnsembleFile,
    known_file: Option<&str>,
    error: &Error,
) -> Result<bool, Error> {
    let (name, hash) = (&file.name, desired::hash(&file.spec));
    if !flags.is_unattended() || flags.is_dry_run() {
        return Ok(false);
    }
    let Some(seen) = observe(context, name).await? else {
        return Ok(false);
    };
    let refuses_clients = error.find_cause() == Some(&Setback::RefusedClients);
    let stored = seen.applied_record().filter(|it| {
        [Some(&*hash), known_file].contains(&Some(&it.file)) && must_revert(&seen, refuses_clients)
    });
    let goal = stored.and_then(|it| it.pending.as_ref());
    let (Some(stored), Some(goal), Some(current)) = (stored, goal, seen.ensemble()) else {
        return Ok(false);
    };
    // A file that has only changed the disks, or that is itself the revert, leaves nothing to restore.
    let Some(previous) = previous_intent(context, &seen, current, false)
        .await
        .ok()
        .filter(|it| it != current)
    else {
        return Ok(false);
    };
    // The release may have removed a Secret that only the earlier pod template names.
    if previous.pod_template != current.pod_template
        && let Err(why) = Box::pin(require_references(context, &previous)).await
    {
        context
            .ui
            .warning(&text!("the earlier settings are not restored: {}", why));
        return Ok(false);
    }
    context
        .ui
        .warning(&text!("restoring the earlier settings: {}", error));
    let mut record = stored.clone();
    record.pending = Some(update::aim(&options(flags, &seen, &previous), &previous));
    // This run may have found the update of an earlier one stuck, and have written nothing yet.
    record.file = hash;
    if let Some(id) = &flags.release {
        record.history.begin_release(id);
    }
    record.history.failed_file = Some(record.file.clone());
    record.history.failed_update = Some((goal.clone(), context.ui.word(error)));
    record.history.failed_revisions = failed_revisions(&seen);
    write_applied_record(context.cluster, name, Some(stored), &record).await?;
    Ok(true)
}

/// Returns whether the earlier settings are back. The revert is dropped if its reason is gone.
pub(super) async fn run(
    context: &Context<'_>,
    flags: &ApplyFlags,
    seen: &Observed,
    current: &Ensemble,
) -> Result<bool, Error> {
    if let Some(stored) = seen.applied_record().filter(|_| has_recovered(seen)) {
        let text = "a server serves with the new settings after all, so the update continues";
        context.ui.status(text);
        let mut record = stored.clone();
        record.pending = seen
            .change
            .as_ref()
            .map(|it| it.aim.clone())
            .or(record.pending);
        record.history.try_again(&stored.file);
        record.history.held.clear();
        let cluster = context.cluster;
        write_applied_record(cluster, &seen.name, Some(stored), &record).await?;
        return Ok(false);
    }
    let previous = previous_intent(context, seen, current, false).await?;
    let kept = Box::pin(scripts::to_keep(context, seen, &previous)).await?;
    let previous = previous.with_kept_config(kept.as_ref());
    context.ui.assume_yes(true);
    let result = Box::pin(update::run_without_output(
        context,
        &options(flags, seen, &previous),
        seen,
        &previous,
    ))
    .await;
    context.ui.assume_yes(false);
    match result {
        Err(error) if error.find_cause() == Some(&Setback::RecoveredServer) => Ok(false),
        result => result.map(|_| true),
    }
}

fn options(flags: &ApplyFlags, seen: &Observed, previous: &Ensemble) -> UpdateOptions {
    let mut options = flags.for_update(seen, previous);
    (options.undo, options.replace_disks, options.limits.reverts) = (true, false, false);
    options
}

/// Returns the error of a repeated run, if the update of its file has been given up.
pub(super) fn error(seen: &Observed) -> Option<Error> {
    let (_, reason) = seen.apply_history()?.failed_update.as_ref()?;
    Some(
        Error::new(
            Kind::Refused,
            format!(
                "this file is not tried again, because the earlier settings had to be restored: \
                 {reason}"
            ),
        )
        .hint(text!(
            "correct the file; to try it again as it is, {}",
            way_to_enforce()
        )),
    )
}
