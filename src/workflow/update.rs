//! Moves an ensemble to a new desired state, in one pass over its servers or, for a change of the
//! TLS mode, in up to three. The last pass replaces the disks, if that is asked for.

mod completion_record;
mod differences;
pub(crate) mod disk_move;
mod disk_trial;
pub(crate) mod follow_up;
mod image_trial;
mod jobs;
pub(crate) mod options;
mod preflight;
pub(crate) mod undo;
mod upgrade;

use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::driver::is_idle;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::preempted_error;
use crate::engine::plan_output::naming;
use crate::engine::plan_output::print_result;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::GO_BACK;
use crate::engine::refusal_hints::refusal_error;
use crate::engine::rolling_flags::warn_of_outage;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::hex;
use crate::ensemble::notation::Notation;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::error::Setback;
use crate::manifest;
use crate::plan::apply::at_size_of;
use crate::plan::apply::ownership::is_own;
use crate::plan::apply::unattended::WaitLimits;
use crate::plan::apply::unattended::has_recovered;
use crate::plan::apply::unattended::limit_wait;
use crate::plan::guard::restarts;
use crate::plan::rolling::move_disks;
use crate::plan::rolling::move_disks::OldDisks;
use crate::plan::rolling::update::Changes;
use crate::plan::rolling::update::Pass;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::simulate::Plan;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tls_migration;
use crate::plan::tls_migration::next_pass;
use crate::workflow::backup_schedule;
use crate::workflow::guard::Guard;
use crate::workflow::pod_admission;
use crate::workflow::pod_admission::PodChange;
use crate::workflow::security::required_secrets;
use crate::workflow::update::differences::changes;
use crate::workflow::update::disk_move::DiskMove;
use crate::workflow::update::options::UpdateOptions;
use crate::workflow::update::options::result_word;
use crate::workflow::update::options::resume_command;
use crate::workflow::update::options::resume_hint;
use ring::digest::SHA256;
use ring::digest::digest;
use std::cell::RefCell;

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
    let aim = aim(options, desired);
    let (options, desired) = &undo::resolve(context, options, first, desired);
    let disks = Box::pin(DiskMove::find(context, options, first, desired)).await?;
    let old_disks = disks.old_disks();
    let guard = Guard::new(context, "update", options.route()).updating_to(Some(desired));
    Box::pin(jobs::check(context, first, desired)).await?;
    let pass = Box::pin(preflight::check(context, options, &guard, first, desired)).await?;
    let (found, templates) = Box::pin(changes(context, options, first, &pass, &old_disks)).await?;
    // Until a changed setting is stored, `--undo` would revert the previous update.
    let begun = attempt(context, options, first.updating || !found.intent.is_empty());
    let planned = RefCell::new(
        Pass::new(found, first, |id| options.limits.was_down(first, id))
            .forced(is_forced(options, first, &pass)),
    );
    let mut drive = Drive {
        context,
        name: &options.name,
        attempt: attempt(context, options, first.updating),
        next: Box::new(|seen, run| next(&planned.borrow(), &old_disks, &options.limits, seen, run)),
        desired: &|stored| stored.with_kept_config(desired.kept_config()),
        apply_options: ApplyOptions {
            force: options.force_conflicts,
            ..ApplyOptions::default()
        },
        timeout: options.how.timeout,
        output: &options.how.output,
    };
    let (seen, plan) = drive.preview(&aim, first).await?;
    drive.attempt = begun;
    let steps = foreseen_steps(&plan.steps, &planned.borrow().changes, &old_disks);
    guard.check_findings(&seen, &steps, &aim).await?;
    let may_repair = options.undo || seen.members.values().any(|it| it.answer().is_none());
    let empties_serving = old_disks.keys().any(|id| seen.response_of(*id).is_some());
    let pods = PodChange {
        seen: &seen,
        steps: &plan.steps,
        desired: &pass,
        templates: &templates,
        is_corrective: may_repair && !empties_serving,
        follows_changes: options.follows_changes,
        missing_rights: options.missing_rights,
        may_ask: !options.force && !options.how.is_dry_run(),
    };
    pod_admission::check(context, &pods, &steps).await?;
    let trial = Box::pin(disks.check(&seen, &plan.steps)).await?;
    if options.how.is_dry_run() {
        let plan = with_later_passes(context, options, seen.clone(), plan, desired, &old_disks);
        let plan = Box::pin(plan).await?;
        return options
            .how
            .print_dry_run(context, &seen, plan, result_word(options))
            .map(|_| None);
    }
    warn_of_outage(context, first, &plan.steps);
    Box::pin(prepare(context, options, first, &pass)).await?;
    if is_idle(&seen, &plan) && pass == *desired && seen.disk_move_leftovers().is_empty() {
        return Ok(Some(DriveResult::unchanged(seen)));
    }
    if !templates.is_empty() || pass != *desired || may_start_pods(&plan) {
        required_secrets::require_mountable(context, Some(&pass)).await?;
    }
    let lease = match options.held.clone() {
        Some(change) => ChangeLease::new(context, &options.name, change, true),
        None => drive.acquire_lease(&aim, FenceScope::All).await?,
    };
    let work = async {
        Box::pin(image_trial::run(context, options, &lease, &seen, desired)).await?;
        Box::pin(disks.begin(&lease, &seen, trial.as_ref())).await?;
        let passes = run_passes(
            (&drive, &guard),
            &lease,
            options,
            &planned,
            (first, pass.clone()),
            desired,
            &old_disks,
        );
        let DriveResult { mut seen, steps } = Box::pin(passes).await?;
        if disks.is_complete(&seen).await? {
            completion_record::record_completion(context, options, desired, &mut seen).await?;
        }
        if options.replace_disks {
            disks.remove_record(&lease).await?;
        }
        // A Service may have a new address.
        required_secrets::ensure_certificates(context, desired).await?;
        let result = DriveResult { seen, steps };
        finish(context, options, desired, &lease, result).await
    };
    lease.abandon_on_error(Box::pin(work)).await.map(Some)
}

/// Makes the changes that need no lease, and on which the first pass relies.
async fn prepare(
    context: &Context<'_>,
    options: &UpdateOptions,
    first: &Observed,
    pass: &Ensemble,
) -> Result<(), Error> {
    if options.upgrades {
        Box::pin(upgrade::protect_znodes(context, first, pass)).await?;
    }
    Box::pin(required_secrets::ensure(context, pass, false)).await?;
    if first.has_backup_schedule()
        || first
            .ensemble()
            .is_none_or(|it| it.security != pass.security)
    {
        backup_schedule::keep_working(context, first.ensemble(), pass).await;
    }
    Ok(())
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
    let aim = aim(options, desired);
    let (options, desired) = &undo::resolve(context, options, seen, desired);
    let disks = Box::pin(DiskMove::find(context, options, seen, desired)).await?;
    let mut old_disks = disks.old_disks();
    let guard = Guard::new(context, "update", options.route()).updating_to(Some(desired));
    let mut pass = Box::pin(preflight::check(context, options, &guard, seen, desired)).await?;
    if let Some(smaller) = seen
        .ensemble()
        .filter(|it| it.roles().len() < pass.roles().len())
    {
        pass = at_size_of(smaller, &pass);
        old_disks.retain(|id, _| pass.roles().contains_key(id));
    }
    let (found, templates) = Box::pin(changes(context, options, seen, &pass, &old_disks)).await?;
    let found = Pass::new(found, seen, |id| options.limits.was_down(seen, id))
        .forced(is_forced(options, seen, &pass));
    let drive = Drive {
        context,
        name: &options.name,
        attempt: attempt(context, options, seen.updating),
        next: Box::new(|seen, run| next(&found, &old_disks, &options.limits, seen, run)),
        desired: &Ensemble::clone,
        apply_options: ApplyOptions::default(),
        timeout: options.how.timeout,
        output: &options.how.output,
    };
    let plan = if is_next {
        Some(drive.preview(&aim, seen).await?.1)
    } else {
        simulate::plan(seen.clone(), Run::default(), drive.next).ok()
    };
    let pods = PodChange {
        seen,
        steps: &plan.map(|it| it.steps).unwrap_or_default(),
        desired: &pass,
        templates: &templates,
        is_corrective: seen.members.values().any(|it| it.answer().is_none()),
        follows_changes: options.follows_changes,
        missing_rights: options.missing_rights,
        may_ask: !options.force && !options.how.is_dry_run(),
    };
    let steps = foreseen_steps(pods.steps, &found.changes, &old_disks);
    guard.check_findings(seen, &steps, &aim).await?;
    pod_admission::check(context, &pods, &steps).await?;
    Box::pin(disks.check_ahead(seen)).await
}

/// Adds the steps that a plan omits if it ends at a wait, or if they belong to a later pass.
fn foreseen_steps(planned: &[Step], changes: &Changes, old_disks: &OldDisks) -> Vec<Step> {
    let moves = old_disks.keys().map(|&server| Step::Empty {
        server,
        force: false,
    });
    planned
        .iter()
        .cloned()
        .chain(restarts(&changes.templates))
        .chain(moves)
        .collect()
}

fn may_start_pods(plan: &Plan) -> bool {
    let starts = |step: &Step| matches!(step, Step::Restart { .. } | Step::Empty { .. });
    plan.waits.is_some() || plan.steps.iter().any(starts)
}

/// Drives one pass after another. `planned` is the input of the drive's planner.
async fn run_passes(
    (drive, guard): (&Drive<'_>, &Guard<'_>),
    lease: &ChangeLease<'_>,
    options: &UpdateOptions,
    planned: &RefCell<Pass>,
    (first, mut pass): (&Observed, Ensemble),
    desired: &Ensemble,
    old_disks: &OldDisks,
) -> Result<DriveResult, Error> {
    let context = drive.context;
    let (mut have, mut steps) = (first.ensemble().cloned(), Vec::new());
    let track = |seen: &Observed, run: &Run| {
        if options.undo && is_own(seen) && has_recovered(seen) {
            let error = Error::new(
                Kind::Refused,
                "a server serves with the new settings after all",
            );
            return Err(error.caused_by(Setback::RecoveredServer));
        }
        planned.borrow_mut().look(seen, run);
        Ok(planned.borrow().progress(seen, run))
    };
    loop {
        // `have` is from before this observation, so that a concurrent change is detected.
        let seen = require_managed(context, &options.name, "update").await?;
        let (fresh, _) = Box::pin(changes(context, options, &seen, &pass, old_disks)).await?;
        let stage = pass.security.stage();
        if let Some(before) = have
            .as_ref()
            .map(|it| it.security.stage())
            .filter(|it| *it != stage)
        {
            context
                .ui
                .status(&format!("TLS: {}", tls_migration::describe(before, stage)));
        }
        let changes = Changes {
            have: have.map(Box::new),
            ..fresh
        };
        let was_down = |id| steps.is_empty() && options.limits.was_down(first, id);
        planned
            .replace(Pass::new(changes, &seen, was_down).forced(is_forced(options, first, &pass)));
        let result = Box::pin(guard.run_tracked(drive, lease, &track)).await?;
        steps.extend(result.steps);
        if pass == *desired {
            return Ok(DriveResult {
                seen: result.seen,
                steps,
            });
        }
        have = Some(std::mem::replace(
            &mut pass,
            next_pass(&result.seen, desired),
        ));
        if have.as_ref() == Some(&pass) {
            return Err(completion_record::external_edit_error(context, options));
        }
        // Clients may have connected since the first check.
        let transition = preflight::transition(options, &result.seen, &pass);
        Box::pin(guard.check(&result.seen, &transition)).await?;
    }
}

/// `--force` has other reasons too, so it shortens only a trial that an earlier run has begun.
fn is_forced(options: &UpdateOptions, first: &Observed, pass: &Ensemble) -> bool {
    let stage = first.ensemble().map(|it| it.security.stage());
    options.force && first.is_updating_to(pass) && stage == Some(pass.security.stage())
}

/// Decides the next step of a pass. The disks stay until the TLS mode has reached its goal.
fn next(
    pass: &Pass,
    old_disks: &OldDisks,
    limits: &WaitLimits,
    seen: &Observed,
    run: &Run,
) -> Next {
    let next = match &pass.changes.desired {
        Some(desired) if desired.security.tls_goal.is_some() => pass.next(seen, run),
        _ => move_disks::next(pass, old_disks, seen, run),
    };
    // The stored progress lags behind this run, and a dry run stores none.
    let mut seen = seen.clone();
    seen.update_progress = pass.progress(&seen, run);
    limit_wait(next, &seen, run, limits)
}

fn attempt(context: &Context<'_>, options: &UpdateOptions, has_way_back: bool) -> Attempt<'static> {
    let stuck_hint =
        if options.held.is_some() || !options.undo && (options.goes_back || !has_way_back) {
            format!("once the cause is fixed, {}", resume_hint(context, options))
        } else if options.undo {
            format!(
                "once the cause is fixed: {}",
                resume_command(context, options)
            )
        } else if Notation::is_declarative() {
            "correct or revert the file, and apply it again".to_owned()
        } else {
            context.in_namespace(&options.command().args(["--undo"]).purpose(GO_BACK))
        };
    Attempt {
        action: "update",
        stuck_hint,
        resume_hint: resume_hint(context, options),
    }
}

/// Appends the steps of the remaining passes to the plan of the first.
async fn with_later_passes(
    context: &Context<'_>,
    options: &UpdateOptions,
    mut seen: Observed,
    mut plan: Plan,
    desired: &Ensemble,
    old_disks: &OldDisks,
) -> Result<Plan, Error> {
    let (mut pass, mut performed) = (next_pass(&seen, desired), 0);
    // Without a quorum, no member list shows what follows the restarts that are to restore it.
    let restarts = plan
        .steps
        .iter()
        .any(|it| matches!(it, Step::Restart { .. }));
    if restarts && seen.committed().is_none() && plan.waits.take().is_some() {
        if 1 < seen.members.len() || pass != *desired {
            context
                .ui
                .status("further steps may follow once the ensemble has a quorum again");
        }
        return Ok(plan);
    }
    while pass != *desired && plan.waits.is_none() {
        simulate::complete(&mut seen, &plan.steps[performed..]);
        performed = plan.steps.len();
        if std::mem::replace(&mut pass, next_pass(&seen, desired)) == pass {
            return Err(completion_record::external_edit_error(context, options));
        }
        let objects = manifest::build(&pass);
        let before = manifest::build(seen.ensemble().unwrap_or(desired));
        let changes = Changes {
            have: seen.ensemble().cloned().map(Box::new),
            desired: Some(Box::new(pass.clone())),
            intent: seen
                .ensemble()
                .iter()
                .flat_map(|it| it.changes(&pass, naming(&options.how.output)))
                .map(|it| it.to_string())
                .collect(),
            objects: differences::changed_objects(&before, &objects),
            templates: seen.members.keys().copied().collect(),
            ..Changes::default()
        };
        let later = Pass::new(changes, &seen, |_| false);
        match simulate::plan(seen.clone(), Run::default(), |seen, run| {
            next(&later, old_disks, &options.limits, seen, run)
        }) {
            Ok(later) => {
                plan.steps.extend(later.steps);
                plan.waits = later.waits;
            }
            Err(refusal) => {
                return Err(refusal_error(
                    context,
                    &seen,
                    &refusal,
                    &attempt(context, options, false),
                )
                .await);
            }
        }
    }
    Ok(plan)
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

/// Records the current intent on the disks, and removes configurations that no server runs any more.
async fn finish(
    context: &Context<'_>,
    options: &UpdateOptions,
    desired: &Ensemble,
    lease: &ChangeLease<'_>,
    mut result: DriveResult,
) -> Result<DriveResult, Error> {
    result.seen = quorum_wait::seal(context, &result.seen).await?;
    for gone in remove_old_configs(context, desired, lease).await? {
        context
            .ui
            .status(&format!("{gone} deleted: no server runs it any more"));
    }
    if options.held.is_none() {
        lease.release_and_update(&mut result.seen).await?;
    }
    Ok(result)
}

/// Returns the deleted ConfigMaps, or none if a concurrent run of the same update has finished and
/// deleted them.
async fn remove_old_configs(
    context: &Context<'_>,
    desired: &Ensemble,
    lease: &ChangeLease<'_>,
) -> Result<Vec<String>, Error> {
    let (cluster, id) = (context.cluster, lease.id());
    let held = lease.fence_token(&id);
    match cluster.remove_old_configs(desired, held).await {
        Err(fault) if fault.is_stale() && cluster.has_ended(Some(held)).await => {}
        removed => return Ok(removed?),
    }
    match cluster.announced(&desired.name).await {
        Ok(None) => Ok(Vec::new()),
        _ => Err(preempted_error(context, &desired.name, "update").await),
    }
}
