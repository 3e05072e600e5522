//! `scale`: changes the number of voters and observers by dynamic reconfiguration.

use std::time::Duration;

use clap::Args;

use crate::cluster::Fault;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::driver::is_idle;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease::ChangeLease;
use crate::engine::plan_output::print_dry_run;
use crate::engine::plan_output::print_result;
use crate::engine::plan_output::require_complete_plan;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::create;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Size;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::intent::roles::MAX_OBSERVERS;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::flags::value_parsers::duration;
use crate::plan::create::start_resume_or_refuse;
use crate::plan::members::scale;
use crate::plan::members::scale::Goal;
use crate::plan::run_state::Run;
use crate::plan::simulate::Plan;
use crate::plan::step::Step;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::REMOVE_FROM_ENDPOINTS;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::workflow::guard;
use crate::workflow::security::certificate_checks;
use crate::workflow::security::required_secrets;

/// Examples and required permissions of `scale`. Permissions are listed in request order.
pub const VERB: VerbSpec = VerbSpec {
    name: "scale",
    group: Group::Change,
    place: 1,
    examples: &[
        (
            "Show the steps without running them",
            "scale zk --replicas 5 --dry-run",
        ),
        ("Scale to five voters", "scale zk --replicas 5"),
        (
            "Scale to three voters and two observers",
            "scale zk --replicas 3 --observers 2",
        ),
    ],
    needs: &[
        required("pods", "list", "the servers; whether they are gone"),
        required(
            "configmaps",
            "get",
            "the intent, as it is before it is changed",
        ),
        required(DISKS, "list", "the disks, including those kept from before"),
        required(
            "secrets",
            "get",
            "the superuser's password, needed to reconfigure",
        ),
        required(BUDGETS, "get", "whether it belongs to this ensemble"),
        required(
            NETWORK_POLICIES,
            "get",
            "whether an existing one belongs to this ensemble",
        ),
        required(
            "services",
            "list",
            "the servers' addresses; other Services that would select the servers",
        ),
        required(STATEFUL_SETS, "list", "the existing servers"),
        required("configmaps", "list", "intent and seal"),
        required(BUDGETS, "list", "how many servers it protects"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        required("configmaps", "create", "the seal, if it is missing"),
        required(
            "configmaps",
            "patch",
            "the intent, and the announced change",
        ),
        required(
            BUDGETS,
            "patch",
            "raised before servers join, lowered after they are gone",
        ),
        required("services", "patch", "those of new servers, applied"),
        required("services", "create", "applied for the first time"),
        required(STATEFUL_SETS, "patch", "new servers, applied"),
        required(STATEFUL_SETS, "create", "applied for the first time"),
        required(
            DISKS,
            "patch",
            "writes to the disks that it relies on; marks them with the current voters",
        ),
        required(
            STATEFUL_SETS,
            "delete",
            "servers that are removed; their pods are deleted with them",
        ),
        required("services", "delete", "those of servers that were removed"),
        required(
            DISKS,
            "delete",
            "disks of servers that were removed, with --delete-data",
        ),
        optional("events", "list", "why a server does not come up"),
        REMOVE_FROM_ENDPOINTS,
    ],
    formats: STEP_FORMATS,
};

/// Change the number of voting servers, using dynamic reconfiguration: no acknowledged write is
/// lost, and client disruption is minimal
///
/// New servers copy the data before they vote. To scale down, the servers with the highest ids leave the ensemble and are then
/// stopped, once the others run without them. Their disks are kept unless --delete-data is given. If interrupted, run the same
/// command again to continue, or run it with the old number to go back.
#[derive(Args, Debug)]
pub struct ScaleArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub name: EnsembleName,
    /// Number of voting servers, 1 to 9, preferably odd
    #[arg(long, value_name = "N", required_unless_present = "observers")]
    replicas: Option<Size>,
    /// Number of additional servers that serve clients but never vote [default: unchanged]
    #[arg(long, value_name = "K", value_parser = clap::value_parser!(u8).range(0..=i64::from(MAX_OBSERVERS)))]
    observers: Option<u8>,
    /// Precondition: the current number of voting servers must match this value
    #[arg(long, value_name = "N")]
    current_replicas: Option<Size>,
    /// Delete the disks of removed servers, including disks retained earlier; their data is lost
    /// permanently
    #[arg(long)]
    delete_data: bool,
    /// Only show the steps that would be taken: client (the default without a value) only reads,
    /// server validates new objects on the API server
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
    /// Take ownership of fields that other field managers own
    #[arg(long)]
    force_conflicts: bool,
    /// Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the
    /// status by default
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
    /// Maximum time for the operation
    #[arg(long, default_value = "10m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

/// Scales the ensemble. Prompts for confirmation before removing servers or disks.
pub async fn run(context: &Context<'_>, args: ScaleArgs) -> Result<Exit, Error> {
    let first = require_managed(context, &args.name, "scale").await?;
    let goal = goal(&args, &first);
    if let Some(advice) = goal.voters.even_size_warning() {
        context.ui.warning(&advice);
    }
    let desired = move |current: &Ensemble| current.scaled(goal.voters, goal.observers);
    check_name_conflicts(context, &first, &desired).await?;
    let drive = Drive {
        context,
        name: &args.name,
        attempt: Attempt::members(),
        next: move |seen: &Observed, run: &Run| scale::next(&goal, seen, run),
        desired: &desired,
        apply_options: ApplyOptions {
            force: args.force_conflicts,
            ..ApplyOptions::default()
        },
        timeout: args.timeout,
        output: &args.output,
    };
    let aim = aim(goal);
    let (seen, plan) = drive.preview(&aim, &first).await?;
    check_current(&args, &seen)?;
    guard::check_steps(context, &seen, &plan.steps, "scale").await?;
    if let Some(current) = seen.ensemble() {
        Box::pin(certificate_checks::advise(context, &desired(current))).await;
    }
    if args.dry_run != DryRun::None {
        return dry_run(context, &args, &seen, &desired, plan).await;
    }
    if plan.steps.iter().any(|step| step.is_destructive(&seen)) {
        confirm(context, &args, &plan.steps)?;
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
        print_result(
            context,
            &args.output,
            &DriveResult::unchanged(seen),
            "scaled",
        )?;
        return Ok(Exit::Success);
    }
    // The new size is written first, so detect conflicts with other field managers before that.
    let is_budget = |step: &Step| matches!(step, Step::Budget { .. });
    let budget = plan.steps.into_iter().find(is_budget);
    let tried = validate_on_server(context, &args, &seen, &desired, budget.as_slice()).await;
    tried.or_else(|fault| fault.is_transient().then_some(()).ok_or(fault))?;
    let lease = drive.acquire_lease(&aim, FenceScope::All).await?;
    let work = async {
        let result = Box::pin(drive.run(&lease)).await?;
        finish(context, &args, goal, &lease, result).await
    };
    lease.abandon_on_error(Box::pin(work)).await
}

fn aim(goal: Goal) -> ChangeGoal {
    ChangeGoal {
        voters: Some(goal.voters.get()),
        observers: Some(goal.observers),
        delete_data: goal.delete_data,
        ..ChangeGoal::of(Operation::Scale)
    }
}

/// Sizes that are not given stay as they are.
fn goal(args: &ScaleArgs, seen: &Observed) -> Goal {
    let current = seen.ensemble();
    let voters = current.map(|it| it.replicas).unwrap_or_default();
    let observers = current.map_or(0, |it| it.observers);
    Goal {
        voters: args.replicas.unwrap_or(voters),
        observers: args.observers.unwrap_or(observers),
        delete_data: args.delete_data,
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
        .preflight(&seen.name, |_| wished.clone())
        .await?;
    match start_resume_or_refuse::object_conflict(&wished, &preflight.existing) {
        Some(found) => Err(create::conflicting_objects_error(
            context, "scale", &wished, found,
        )),
        None => Ok(()),
    }
}

/// Checks the `--current-replicas` precondition, as `kubectl scale` does.
fn check_current(args: &ScaleArgs, seen: &Observed) -> Result<(), Error> {
    let now = seen.committed().map(|config| config.voters().count());
    match (args.current_replicas, now) {
        (Some(wanted), Some(now)) if usize::from(wanted.get()) != now => Err(Error::new(
            Kind::Refused,
            format!(
                "ensemble {} has {}, not {wanted}",
                args.name,
                format_member_counts(now, 0)
            ),
        )),
        _ => Ok(()),
    }
}

/// Shows the steps; with `server`, has the API server check the objects that would be created.
async fn dry_run(
    context: &Context<'_>,
    args: &ScaleArgs,
    seen: &Observed,
    desired: &impl Fn(&Ensemble) -> Ensemble,
    plan: Plan,
) -> Result<Exit, Error> {
    let steps = require_complete_plan(context, seen, plan)?;
    if args.dry_run == DryRun::Server {
        validate_on_server(context, args, seen, desired, &steps).await?;
    }
    let what = ("scaled", args.dry_run);
    print_dry_run(context, &args.output, seen, steps, what)?;
    Ok(Exit::Success)
}

/// Validates the steps' objects with a server-side dry run.
async fn validate_on_server(
    context: &Context<'_>,
    args: &ScaleArgs,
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
            force: args.force_conflicts,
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
fn confirm(context: &Context<'_>, args: &ScaleArgs, steps: &[Step]) -> Result<(), Error> {
    context.ui.status("planned steps:");
    for step in steps {
        context.ui.status(&format!("  {step}"));
    }
    let disks = if args.delete_data {
        "THE DISKS of removed servers WILL BE DELETED"
    } else {
        "The disks of removed servers are kept"
    };
    let question = format!(
        "Scale down ensemble {} in namespace {}, context {}, as listed above? {disks}.",
        args.name, context.cluster.namespace, context.cluster.context
    );
    let refused = || Error::new(Kind::Refused, "nothing was changed");
    context
        .ui
        .confirm(&question)?
        .then_some(())
        .ok_or_else(refused)
}

/// Marks the disks with the current voters, and shows the status.
async fn finish(
    context: &Context<'_>,
    args: &ScaleArgs,
    goal: Goal,
    lease: &ChangeLease<'_>,
    mut result: DriveResult,
) -> Result<Exit, Error> {
    result.seen = quorum_wait::seal(context, &result.seen).await?;
    lease.release_and_update(&mut result.seen).await?;
    // The new Services have addresses now.
    if let Some(scaled) = result.seen.ensemble() {
        required_secrets::ensure_certificates(context, scaled).await?;
    }
    let size = format_member_counts(goal.voters.get().into(), goal.observers.into());
    print_result(context, &args.output, &result, &format!("scaled: {size}"))?;
    report_retained(context, &result, goal);
    Ok(Exit::Success)
}

/// Explains how to delete the retained disks of removed servers.
fn report_retained(context: &Context<'_>, DriveResult { seen, steps }: &DriveResult, goal: Goal) {
    let wanted = goal.roles();
    let kept = seen.disks.iter().filter(|id| !wanted.contains_key(id));
    let stopped = steps.iter().any(|step| matches!(step, Step::Stop { .. }));
    if stopped && 0 < kept.count() {
        let observers = match goal.observers {
            0 => String::new(),
            some => format!(" --observers {some}"),
        };
        // Never suggest deleting the claims by name: run after scaling up again, that would delete
        // disks in use.
        let scale = format!(
            "kubectl zk scale {} --replicas {}{observers} --delete-data",
            seen.name, goal.voters
        );
        context.ui.hint(&format!(
            "to delete the disks of the removed servers, with their data: {}",
            context.in_namespace(&scale)
        ));
    }
}
