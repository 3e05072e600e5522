//! Moves an ensemble to a new desired state, in one pass over its servers or, for a change of the
//! TLS mode, in up to three. The last pass replaces the disks, if that is asked for.
//! This is the entry of `update`: `preflight` has its checks, and `phases` runs the passes.

mod completion_record;
mod differences;
pub(crate) mod disk_move;
mod disk_trial;
pub(crate) mod follow_up;
mod image_trial;
mod jobs;
pub(crate) mod options;
mod phases;
mod preflight;
pub(crate) mod undo;
mod upgrade;

use ring::digest::SHA256;
use ring::digest::digest;

use crate::engine::Context;
use crate::engine::driver::DriveResult;
use crate::engine::plan_output::print_result;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::hex;
use crate::error::Error;
use crate::error::Exit;
use crate::plan::rolling::update::at_size_of;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::workflow::change::Phases as _;
use crate::workflow::change::Preview;
use crate::workflow::guard::Guard;
use crate::workflow::update::disk_move::DiskMove;
use crate::workflow::update::options::UpdateOptions;
use crate::workflow::update::options::result_word;
use crate::workflow::update::phases::Update;

/// Applies the update. Stops at the first server that does not come back.
pub(crate) async fn run(
    context: &Context<'_>,
    options: &UpdateOptions,
    first: &Observed,
    desired: &Ensemble,
) -> Result<Exit, Error> {
    if let Some(result) = Box::pin(run_without_output(context, options, first, desired)).await? {
        print_result(context, &options.how.output, &result, result_word(options)).await?;
        follow_up::warn_of_down_servers(context, &result);
        follow_up::advise(context, first, desired);
        let before = first.intent_before_update().or(first.ensemble());
        if desired.is_protected() && before.is_some_and(|it| !it.is_protected()) {
            Box::pin(upgrade::suggest_policy(context, &result.seen)).await;
        }
    }
    Ok(Exit::Success)
}

/// Like `run`, but returns the result. A dry run prints its steps, and has none.
pub(crate) async fn run_without_output(
    context: &Context<'_>,
    options: &UpdateOptions,
    first: &Observed,
    desired: &Ensemble,
) -> Result<Option<DriveResult>, Error> {
    let desired = &Box::pin(disk_move::with_named_class(context, first, desired)).await?;
    let goal = aim(options, desired);
    let (options, desired) = &undo::resolve(context, options, first, desired);
    let disks = Box::pin(DiskMove::find(context, options, first, desired)).await?;
    let guard = Guard::new(context, "update", options.route()).updating_to(Some(desired));
    Box::pin(jobs::check(context, first, desired)).await?;
    let pass = Box::pin(preflight::check(context, options, &guard, first, desired)).await?;
    let old_disks = disks.old_disks();
    let update = Update::new(context, options, (first, desired), pass, disks, old_disks);
    let update = Box::pin(update).await?;
    let change = update.change(goal, guard);
    change.run(&update, first).await
}

/// Makes the checks of an update, and changes nothing. Unless the update `is_next`, a scale to the
/// size of `desired` precedes it, and may remove the planner's objections.
pub(crate) async fn check(
    context: &Context<'_>,
    options: &UpdateOptions,
    seen: &Observed,
    desired: &Ensemble,
    is_next: bool,
) -> Result<(), Error> {
    let goal = aim(options, desired);
    let (options, desired) = &undo::resolve(context, options, seen, desired);
    let disks = Box::pin(DiskMove::find(context, options, seen, desired)).await?;
    let guard = Guard::new(context, "update", options.route()).updating_to(Some(desired));
    let mut pass = Box::pin(preflight::check(context, options, &guard, seen, desired)).await?;
    let mut old_disks = disks.old_disks();
    let is_smaller = |it: &&Ensemble| it.roles().len() < pass.roles().len();
    if let Some(smaller) = seen.ensemble().filter(is_smaller) {
        pass = at_size_of(smaller, &pass);
        old_disks.retain(|id, _| pass.roles().contains_key(id));
    }
    let update = Update::new(context, options, (seen, desired), pass, disks, old_disks);
    let update = Box::pin(update).await?;
    let change = update.change(goal, guard);
    if is_next {
        change.preview(&update, seen).await?;
    } else {
        let plan = simulate::plan(seen.clone(), Run::default(), &change.drive.next);
        let (seen, plan) = (seen.clone(), plan.unwrap_or_default());
        Box::pin(update.check_servers(&change, &Preview { seen, plan })).await?;
    }
    Box::pin(update.disks.check_ahead(seen)).await
}

/// Identifies the change by a hash of the desired state, so that equivalent commands announce the
/// same change.
pub(crate) fn aim(options: &UpdateOptions, desired: &Ensemble) -> ChangeGoal {
    if let Some(change) = &options.held {
        return change.aim.clone();
    }
    let verb = if options.undo {
        Operation::Undo
    } else {
        Operation::Update
    };
    let text = serde_json::to_string(desired).unwrap_or_default();
    let hash = digest(&SHA256, text.as_bytes());
    let goal = ChangeGoal {
        desired: Some(hex(&hash.as_ref()[..5])),
        ..ChangeGoal::of(verb)
    };
    if options.replace_disks {
        goal.with_new_disks()
    } else {
        goal
    }
}
