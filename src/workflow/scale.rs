//! Changes the number of voters and observers by dynamic reconfiguration.

mod connections;

use std::collections::BTreeSet;
use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::driver::is_idle;
use crate::engine::lease::ChangeLease;
use crate::engine::plan_output::print_dry_run;
use crate::engine::plan_output::print_result;
use crate::engine::plan_output::require_complete_plan;
use crate::engine::pod_references::skipped;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::create;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::suggestion::scale_command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::create::start_resume_or_refuse;
use crate::plan::members::scale;
use crate::plan::members::scale::Goal;
use crate::plan::scheduling;
use crate::plan::simulate::Plan;
use crate::plan::step::Step;
use crate::ui::Format;
use crate::ui::PromptError;
use crate::workflow::guard::Guard;
use crate::workflow::guard::verdict::Route;
use crate::workflow::new_server_quota;
use crate::workflow::security::certificate_checks;
use crate::workflow::security::required_secrets;

/// The size to reach, and how.
pub(crate) struct ScaleOptions {
    pub(crate) name: EnsembleName,
    pub(crate) goal: Goal,
    /// The number of voters that the ensemble must have now.
    pub(crate) current_replicas: Option<Size>,
    pub(crate) dry_run: DryRun,
    pub(crate) force_conflicts: bool,
    /// Whether the guard only warns, as for `update --force`.
    pub(crate) force: bool,
    pub(crate) output: Format,
    pub(crate) timeout: Duration,
}

/// Scales the ensemble, and prints the result.
pub(crate) async fn run(
    context: &Context<'_>,
    options: &ScaleOptions,
    first: &Observed,
) -> Result<(), Error> {
    let goal = options.goal;
    if let Some(result) = Box::pin(run_without_output(context, options, first)).await? {
        let size = format_member_counts(goal.voters.get().into(), goal.observers.into());
        print_result(
            context,
            &options.output,
            &result,
            &format!("scaled: {size}"),
        )
        .await?;
        report_retained(context, &result, goal);
    }
    Ok(())
}

/// Runs the checks and returns the plan, with the observation that it is for. Changes nothing.
pub(crate) async fn preview(
    context: &Context<'_>,
    options: &ScaleOptions,
    first: &Observed,
) -> Result<(Observed, Plan), Error> {
    Box::pin(checked_plan(
        context,
        options,
        &guard(context, options),
        first,
    ))
    .await
}

fn guard<'a>(context: &'a Context<'a>, options: &ScaleOptions) -> Guard<'a> {
    let forced = Route::Update {
        force: true,
        undo: false,
    };
    Guard::new(
        context,
        "scale",
        if options.force {
            forced
        } else {
            Route::Pending
        },
    )
}

async fn checked_plan(
    context: &Context<'_>,
    options: &ScaleOptions,
    guard: &Guard<'_>,
    first: &Observed,
) -> Result<(Observed, Plan), Error> {
    let desired = resize(options.goal);
    check_name_conflicts(context, first, &desired).await?;
    let drive = drive(context, options, &desired);
    let (seen, plan) = drive.preview(&aim(options.goal), first).await?;
    check_current(options, &seen)?;
    guard
        .check_steps(&seen, &plan.steps, &aim(options.goal))
        .await?;
    Box::pin(connections::check(
        context,
        &seen,
        options.goal,
        options.force,
    ))
    .await?;
    Ok((seen, plan))
}

/// Like `run`, but returns the result. A dry run prints its steps, and has none. Prompts for
/// confirmation before removing servers or disks.
pub(crate) async fn run_without_output(
    context: &Context<'_>,
    options: &ScaleOptions,
    first: &Observed,
) -> Result<Option<DriveResult>, Error> {
    let (goal, desired) = (options.goal, resize(options.goal));
    let guard = guard(context, options);
    let (seen, plan) = Box::pin(checked_plan(context, options, &guard, first)).await?;
    if let Some(current) = seen.ensemble() {
        Box::pin(check_quotas(context, &seen, &desired(current))).await?;
        if plan.steps.iter().any(|it| matches!(it, Step::Start { .. })) {
            Box::pin(check_nodes(context, options, &desired(current))).await?;
        }
        Box::pin(certificate_checks::advise(context, &desired(current))).await;
    }
    if options.dry_run != DryRun::None {
        return dry_run(context, options, &seen, &desired, plan)
            .await
            .map(|()| None);
    }
    if plan.steps.iter().any(|step| step.is_destructive(&seen)) {
        confirm(context, options, &seen, &plan.steps)?;
    }
    // New servers need valid certificates that have their names.
    if let Some(current) = seen.ensemble() {
        required_secrets::ensure_certificates(context, &desired(current)).await?;
        // Only a new pod depends on the Secret of `--tls-secret`.
        let mut mounted = current.clone();
        if goal
            .roles()
            .keys()
            .all(|id| seen.members.get(id).is_some_and(|it| it.pod.is_some()))
        {
            mounted.security.tls_secret = None;
        }
        required_secrets::require_mountable(context, Some(&mounted)).await?;
    }
    if is_idle(&seen, &plan) {
        return Ok(Some(DriveResult::unchanged(seen)));
    }
    // The new size is written first, so detect conflicts with other field managers before that.
    let budget = plan
        .steps
        .iter()
        .find(|step| matches!(step, Step::Budget { .. }))
        .cloned();
    let tried = validate_on_server(context, options, &seen, &desired, budget.as_slice()).await;
    tried.or_else(|fault| fault.is_transient().then_some(()).ok_or(fault))?;
    let drive = drive(context, options, &desired);
    let lease = drive.acquire_lease(&aim(goal), FenceScope::All).await?;
    let work = async {
        guard
            .recheck_deletions(&seen, &plan.steps, &aim(goal))
            .await?;
        let result = Box::pin(drive.run(&lease)).await?;
        finish(context, &lease, result).await.map(Some)
    };
    lease.abandon_on_error(Box::pin(work)).await
}

/// The servers of an interrupted run already have their StatefulSets, and do not count again.
pub(crate) async fn check_quotas(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<(), Error> {
    let is_new = |id: &ServerId| {
        seen.members
            .get(id)
            .is_none_or(|it| it.workload.is_none() && it.pod.is_none())
    };
    let servers: BTreeSet<ServerId> = desired.roles().into_keys().filter(is_new).collect();
    if servers.is_empty() {
        return Ok(());
    }
    new_server_quota::check(context, desired, &servers).await
}

/// Servers that fit no node are never refused, because an autoscaler may add nodes.
async fn check_nodes(
    context: &Context<'_>,
    options: &ScaleOptions,
    desired: &Ensemble,
) -> Result<(), Error> {
    let ui = context.ui;
    let problem = match context.cluster.all_nodes().await {
        Ok(nodes) if !nodes.is_empty() => scheduling::node_problem(desired, &nodes),
        // No Role can grant the right, so it is named only if each server needs a node of its own.
        Err(fault) if desired.placement.anti_affinity == AntiAffinity::Required => {
            ui.warning(&skipped("whether the new servers fit the nodes", &fault));
            None
        }
        _ => None,
    };
    let Some(why) = problem else { return Ok(()) };
    ui.warning(&format!(
        "{why}; the scale cannot finish until nodes are added"
    ));
    let may_ask = !options.force && options.dry_run == DryRun::None;
    if may_ask
        && matches!(
            ui.confirm("Add the servers regardless?"),
            Ok(false) | Err(PromptError::Read(_))
        )
    {
        return Err(Error::declined("changed"));
    }
    Ok(())
}

fn resize(goal: Goal) -> impl Fn(&Ensemble) -> Ensemble {
    move |current| current.scaled(goal.voters, goal.observers)
}

fn drive<'a>(
    context: &'a Context<'a>,
    options: &'a ScaleOptions,
    desired: &'a dyn Fn(&Ensemble) -> Ensemble,
) -> Drive<'a> {
    Drive {
        context,
        name: &options.name,
        attempt: Attempt::members(),
        next: Box::new(move |seen, run| scale::next(options.goal, seen, run)),
        desired,
        apply_options: ApplyOptions {
            force: options.force_conflicts,
            ..ApplyOptions::default()
        },
        timeout: options.timeout,
        output: &options.output,
    }
}

/// The change that the lease announces.
pub(crate) fn aim(goal: Goal) -> ChangeGoal {
    ChangeGoal {
        voters: Some(goal.voters.get()),
        observers: Some(goal.observers),
        delete_data: goal.delete_data,
        ..ChangeGoal::of(Operation::Scale)
    }
}

/// The names of new servers must be free, and no other Service may select their pods.
async fn check_name_conflicts(
    context: &Context<'_>,
    seen: &Observed,
    desired: &impl Fn(&Ensemble) -> Ensemble,
) -> Result<(), Error> {
    let Some(current) = seen.ensemble() else {
        return Ok(());
    };
    let wished = desired(current);
    let preflight = context
        .cluster
        .preflight(&seen.name, &|_| wished.clone())
        .await?;
    match start_resume_or_refuse::object_conflict(&wished, &preflight.existing) {
        Some(found) => Err(create::conflicting_objects_error(
            context, "scale", &wished, found,
        )),
        None => Ok(()),
    }
}

/// Checks the `--current-replicas` precondition, as `kubectl scale` does.
fn check_current(options: &ScaleOptions, seen: &Observed) -> Result<(), Error> {
    let now = seen.committed().map(|config| config.voters().count());
    match (options.current_replicas, now) {
        (Some(wanted), Some(now)) if usize::from(wanted.get()) != now => Err(Error::new(
            Kind::Refused,
            format!(
                "ensemble {} has {}, not {wanted}",
                options.name,
                format_member_counts(now, 0)
            ),
        )),
        _ => Ok(()),
    }
}

/// Shows the steps; with `server`, has the API server check the objects that would be created.
async fn dry_run(
    context: &Context<'_>,
    options: &ScaleOptions,
    seen: &Observed,
    desired: &impl Fn(&Ensemble) -> Ensemble,
    plan: Plan,
) -> Result<(), Error> {
    let steps = require_complete_plan(context, seen, plan)?;
    if options.dry_run == DryRun::Server {
        validate_on_server(context, options, seen, desired, &steps).await?;
    }
    let what = ("scaled", options.dry_run);
    print_dry_run(context, &options.output, seen, steps, what)?;
    Ok(())
}

/// Validates the steps' objects with a server-side dry run.
async fn validate_on_server(
    context: &Context<'_>,
    options: &ScaleOptions,
    seen: &Observed,
    desired: &impl Fn(&Ensemble) -> Ensemble,
    steps: &[Step],
) -> Result<(), Fault> {
    let Some(wished) = seen.ensemble().map(desired) else {
        return Ok(());
    };
    let (cluster, apply_options) = (
        context.cluster,
        ApplyOptions {
            dry_run: true,
            force: options.force_conflicts,
            ..ApplyOptions::default()
        },
    );
    for step in steps {
        match step {
            Step::Start { servers } => {
                cluster
                    .start_servers(&wished, servers, apply_options)
                    .await?;
            }
            Step::Budget { servers } => {
                cluster.set_budget(&wished, *servers, apply_options).await?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Prints the steps and prompts for confirmation.
fn confirm(
    context: &Context<'_>,
    options: &ScaleOptions,
    seen: &Observed,
    steps: &[Step],
) -> Result<(), Error> {
    context.ui.status("planned steps:");
    for step in steps {
        context.ui.status(&format!("  {}", step.describe(seen)));
    }
    let disks = if options.goal.delete_data {
        "THE DISKS of removed servers WILL BE DELETED"
    } else {
        "The disks of removed servers are kept"
    };
    let question = format!(
        "Scale down ensemble {} in namespace {}, context {}, as listed above? {disks}.",
        options.name, context.cluster.namespace, context.cluster.context
    );
    context.confirm(&question, "changed")
}

/// Marks the disks with the current voters, and releases the lease.
async fn finish(
    context: &Context<'_>,
    lease: &ChangeLease<'_>,
    mut result: DriveResult,
) -> Result<DriveResult, Error> {
    result.seen = quorum_wait::seal(context, &result.seen).await?;
    lease.release_and_update(&mut result.seen).await?;
    // The new Services have addresses now.
    if let Some(scaled) = result.seen.ensemble() {
        required_secrets::ensure_certificates(context, scaled).await?;
    }
    Ok(result)
}

/// Explains how to delete the retained disks of removed servers.
fn report_retained(context: &Context<'_>, DriveResult { seen, steps }: &DriveResult, goal: Goal) {
    let wanted = goal.roles();
    let kept = seen.disks.iter().filter(|id| !wanted.contains_key(id));
    let stopped = steps.iter().any(|step| matches!(step, Step::Stop { .. }));
    if stopped && 0 < kept.count() {
        // Never suggest deleting the claims by name: run after scaling up again, that would delete
        // disks in use.
        let scale =
            scale_command(&seen.name, goal.voters, goal.observers.into()).args(["--delete-data"]);
        context.ui.hint(&format!(
            "to delete the disks of the removed servers, with their data: {}",
            context.in_namespace(&scale)
        ));
    }
}
