//! Runs `scale`, which changes the number of voters and observers by dynamic reconfiguration.
//! It checks `--current-replicas`, asks for confirmation, and prints the hint on retained disks.

mod connections;
pub(crate) mod stop_and_start;

use std::collections::BTreeSet;
use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::server_creation_and_removal::set_budget;
use crate::cluster::change::server_creation_and_removal::start_servers;
use crate::cluster::observe::placement::all_nodes;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::lease::ChangeLease;
use crate::engine::plan_output::print_result;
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
use crate::plan::run_state::Run;
use crate::plan::scheduling;
use crate::plan::step::Step;
use crate::text::text;
use crate::ui::Format;
use crate::ui::PromptError;
use crate::workflow::admission::new_servers;
use crate::workflow::change::Change;
use crate::workflow::change::Phases;
use crate::workflow::change::Preview;
use crate::workflow::credentials::certificate_checks;
use crate::workflow::credentials::required_secrets;
use crate::workflow::guard::Guard;
use crate::workflow::guard::verdict::Route;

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

/// Makes the checks of the members and their clients, and changes nothing.
pub(crate) async fn preview(
    context: &Context<'_>,
    options: &ScaleOptions,
    first: &Observed,
) -> Result<(), Error> {
    let (scale, desired) = (Scale { context, options }, resize(options.goal));
    check_name_conflicts(context, first, &desired).await?;
    let change = scale.change(&desired);
    change.preview(&scale, first).await.map(drop)
}

/// Like `run`, but returns the result. A dry run prints its steps, and has none. Prompts for
/// confirmation before removing servers or disks.
pub(crate) async fn run_without_output(
    context: &Context<'_>,
    options: &ScaleOptions,
    first: &Observed,
) -> Result<Option<DriveResult>, Error> {
    let (scale, desired) = (Scale { context, options }, resize(options.goal));
    check_name_conflicts(context, first, &desired).await?;
    let result = scale.change(&desired).run(&scale, first).await?;
    // The new Services have addresses now.
    if let Some(scaled) = result.as_ref().and_then(|it| it.seen.ensemble()) {
        required_secrets::ensure_certificates(context, scaled).await?;
    }
    Ok(result)
}

struct Scale<'a> {
    context: &'a Context<'a>,
    options: &'a ScaleOptions,
}

impl<'a> Scale<'a> {
    fn change(&self, desired: &'a dyn Fn(&Ensemble) -> Ensemble) -> Change<'a> {
        let Self { context, options } = *self;
        let (name, goal) = (&options.name, options.goal);
        let next = move |seen: &Observed, run: &Run| scale::next(goal, seen, run);
        let drive = Drive {
            desired,
            apply_options: ApplyOptions {
                force: options.force_conflicts,
                ..ApplyOptions::default()
            },
            output: &options.output,
            ..Drive::new(context, name, Attempt::members(), options.timeout, next)
        };
        let route = if options.force {
            Route::Update {
                force: true,
                undo: false,
            }
        } else {
            Route::Pending
        };
        Change {
            guard: Guard::new(context, "scale", route),
            ..Change::new(
                drive,
                (aim(goal), FenceScope::All),
                options.dry_run,
                "scaled",
            )
        }
    }
}

impl Phases for Scale<'_> {
    async fn check_servers(&self, change: &Change<'_>, preview: &Preview) -> Result<(), Error> {
        let (Self { context, options }, seen) = (self, &preview.seen);
        check_current(options, seen)?;
        change.check_servers(preview, &preview.plan.steps).await?;
        Box::pin(connections::check(
            context,
            seen,
            options.goal,
            options.force,
        ))
        .await
    }

    async fn check(&self, Preview { seen, plan }: &Preview) -> Result<(), Error> {
        let Self { context, options } = *self;
        if let Some(desired) = seen.ensemble().map(resize(options.goal)) {
            Box::pin(check_quotas(context, seen, &desired)).await?;
            if plan.steps.iter().any(|it| matches!(it, Step::Start { .. })) {
                Box::pin(check_nodes(context, options, &desired)).await?;
            }
            Box::pin(certificate_checks::advise(context, &desired)).await;
        }
        Ok(())
    }

    async fn dry_run(&self, change: &Change<'_>, preview: Preview) -> Result<(), Error> {
        let Preview { seen, plan } = &preview;
        if change.dry_run == DryRun::Server && plan.waits.is_none() {
            validate_on_server(self.context, self.options, seen, &plan.steps).await?;
        }
        change.print_plan(preview)
    }

    async fn prepare(&self, Preview { seen, plan }: &Preview) -> Result<(), Error> {
        let Self { context, options } = *self;
        if plan.steps.iter().any(|step| step.is_destructive(seen)) {
            confirm(context, options, seen, &plan.steps)?;
        }
        // New servers need valid certificates that have their names.
        if let Some(current) = seen.ensemble() {
            required_secrets::ensure_certificates(context, &resize(options.goal)(current)).await?;
            // Only a new pod depends on the Secret of `--tls-secret`.
            let mut mounted = current.clone();
            let has_pod = |id| seen.members.get(id).is_some_and(|it| it.pod.is_some());
            if options.goal.roles().keys().all(has_pod) {
                mounted.security.tls_secret = None;
            }
            required_secrets::require_mountable(context, Some(&mounted)).await?;
        }
        // The new size is written first, so detect conflicts with other field managers before that.
        let mut steps = plan.steps.iter();
        let budget = steps.find(|it| matches!(it, Step::Budget { .. })).cloned();
        match validate_on_server(context, options, seen, budget.as_slice()).await {
            Err(fault) if !fault.is_transient() => Err(fault.into()),
            _ => Ok(()),
        }
    }

    /// Ends by marking the disks with the current voters.
    async fn perform(
        &self,
        change: &Change<'_>,
        lease: &ChangeLease<'_>,
        Preview { seen, plan }: &Preview,
    ) -> Result<DriveResult, Error> {
        let Change { guard, goal, .. } = change;
        guard.recheck_deletions(seen, &plan.steps, goal).await?;
        let mut result = change.drive.run(lease).await?;
        result.seen = quorum_wait::seal(self.context, &result.seen).await?;
        Ok(result)
    }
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
    new_servers::check(context, desired, &servers).await
}

/// Servers that fit no node are never refused, because an autoscaler may add nodes.
async fn check_nodes(
    context: &Context<'_>,
    options: &ScaleOptions,
    desired: &Ensemble,
) -> Result<(), Error> {
    let ui = context.ui;
    let problem = match all_nodes(context.cluster).await {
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
    let preflight = preflight(context.cluster, &seen.name, &|_| wished.clone()).await?;
    match start_resume_or_refuse::object_conflict(&wished, &preflight.existing) {
        Some(found) => Err(create::conflicting_objects_error("scale", &wished, found)),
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

/// Validates the steps' objects with a server-side dry run.
async fn validate_on_server(
    context: &Context<'_>,
    options: &ScaleOptions,
    seen: &Observed,
    steps: &[Step],
) -> Result<(), Fault> {
    let Some(wished) = seen.ensemble().map(resize(options.goal)) else {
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
                start_servers(cluster, &wished, servers, apply_options).await?;
            }
            Step::Budget { servers } => {
                set_budget(cluster, &wished, *servers, apply_options).await?;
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
    if context.ui.has_consent() {
        return Ok(());
    }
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
        context.ui.hint(&text!(
            "to delete the disks of the removed servers, with their data: {}",
            scale
        ));
    }
}
