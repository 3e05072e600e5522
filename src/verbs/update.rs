//! `update`: changes the desired state, applies the objects, and restarts the servers one at a
//! time.

mod args;
mod completion_record;
mod desired_state;
pub(crate) mod version_check;

use std::cell::RefCell;
use std::collections::BTreeSet;

use ring::digest::SHA256;
use ring::digest::digest;

use crate::cluster::Fault;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::Compared;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::driver::is_idle;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::preempted_error;
use crate::engine::plan_output::print_result;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::engine::rolling_flags::warn_of_drift;
use crate::engine::rolling_flags::warn_of_outage;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::hex;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::apply_to_intent::disk_size;
use crate::health::checks::drift::removed_fields::REMOVED_FIELD;
use crate::plan::rolling::update;
use crate::plan::rolling::update::Changes;
use crate::plan::run_state::Run;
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
pub(crate) use crate::verbs::update::args::UpdateArgs;
pub(crate) use crate::verbs::update::desired_state::desired_ensemble;

/// Examples and required permissions of `update`. Permissions are listed in request order.
pub const VERB: VerbSpec = VerbSpec {
    name: "update",
    group: Group::Change,
    place: 2,
    examples: &[
        (
            "Show what would change and which servers would restart",
            "update zk --image docker.io/library/zookeeper:3.9.7 --dry-run",
        ),
        (
            "Change the ZooKeeper version",
            "update zk --image docker.io/library/zookeeper:3.9.7",
        ),
        (
            "Add memory, change one setting and remove another",
            "update zk --memory 2Gi --config tickTime=3000 --config syncLimit-",
        ),
        ("Expand the disks", "update zk --storage 20Gi"),
        ("Roll back the last update", "update zk --undo"),
    ],
    needs: &[
        required("pods", "list", "the servers"),
        required("configmaps", "list", "intent and seal"),
        required(STATEFUL_SETS, "list", "the existing servers"),
        required(DISKS, "list", "the disks"),
        required("services", "list", "the servers' addresses"),
        required(BUDGETS, "list", "how many servers it protects"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        required(
            "configmaps",
            "get",
            "the intent, and the one before; configurations",
        ),
        required(BUDGETS, "get", "its current state"),
        required(
            NETWORK_POLICIES,
            "get",
            "its current state, or that there is none",
        ),
        required("services", "get", "their current state"),
        required(STATEFUL_SETS, "get", "their current state"),
        required(
            "controllerrevisions.apps",
            "get",
            "which servers run the new template already and need no restart",
        ),
        required(DISKS, "get", "whether they must grow"),
        required(
            "configmaps",
            "create",
            "the seal, if it is missing; a configuration, applied for the first time",
        ),
        required(
            "configmaps",
            "patch",
            "the intent; a configuration, applied",
        ),
        required("secrets", "get", "the identity of the disks"),
        required(
            "secrets",
            "patch",
            "its labels and annotations, with --label or --annotation",
        ),
        required(BUDGETS, "patch", "compared and applied"),
        required("services", "patch", "compared and applied"),
        required(STATEFUL_SETS, "patch", "compared and applied"),
        required(
            NETWORK_POLICIES,
            "patch",
            "compared and applied, with --network-policy",
        ),
        required(
            NETWORK_POLICIES,
            "create",
            "applied for the first time, with --network-policy",
        ),
        required(
            NETWORK_POLICIES,
            "list",
            "the mode, with --network-policy=auto; to be removed, with --network-policy=false",
        ),
        required(
            NETWORK_POLICIES,
            "delete",
            "removed, with --network-policy=false",
        ),
        required(
            DISKS,
            "patch",
            "written to, as they are relied on; grown, with --storage; a copy of the intent, in case the ensemble is deleted",
        ),
        required(
            STATEFUL_SETS,
            "delete",
            "recreated, with --storage, --label or --annotation",
        ),
        required(
            STATEFUL_SETS,
            "create",
            "recreated with the same flags, or if missing",
        ),
        required("services", "create", "if one is missing"),
        required(BUDGETS, "create", "if it is missing"),
        required(
            "configmaps",
            "delete",
            "configurations that no server runs any more",
        ),
        required(
            "pods/eviction",
            "create",
            "to restart a server that is serving",
        ),
        required("pods", "delete", "to restart a server that is not serving"),
        required(
            "pods",
            "get",
            "the time of the last restart, if a StatefulSet was recreated",
        ),
        optional("events", "list", "why a server does not come up"),
        REMOVE_FROM_ENDPOINTS,
    ],
    formats: STEP_FORMATS,
};

/// Applies the update. Stops at the first server that does not come back.
pub async fn run(context: &Context<'_>, args: UpdateArgs) -> Result<Exit, Error> {
    let first = require_managed(context, &args.name, "update").await?;
    let desired = desired_ensemble(context, &args, &first).await?;
    version_check::check(context, &first, &desired)?;
    advise(context, &first, &desired);
    if !args.force_conflicts {
        // The update restores removed fields, so they need no warning.
        warn_of_drift(context, &first, |it| it.id != REMOVED_FIELD.id);
    }
    let found = Box::pin(changes(context, &args, &first, &desired)).await?;
    // If no setting changes, `--undo` would revert the previous update.
    let has_way_back = first.updating || !found.intent.is_empty();
    let changes = RefCell::new(found);
    let aim = aim(&args, &desired);
    let undo = context.in_namespace(&format!("kubectl zk update {} --undo", args.name));
    let drive = Drive {
        context,
        name: &args.name,
        attempt: Attempt {
            action: "update",
            stuck_hint: if args.undo || !has_way_back {
                format!(
                    "once the cause is fixed: {}",
                    resume_command(context, &args)
                )
            } else {
                format!("to go back: {undo}")
            },
            resume_hint: resume_hint(context, &args),
        },
        next: |seen: &Observed, run: &Run| update::next(&changes.borrow(), seen, run),
        desired: &Ensemble::clone,
        apply_options: ApplyOptions {
            force: args.force_conflicts,
            ..ApplyOptions::default()
        },
        timeout: args.how.timeout,
        output: &args.how.output,
    };
    let (seen, plan) = drive.preview(&aim, &first).await?;
    if args.how.is_dry_run() {
        return args
            .how
            .print_dry_run(context, &seen, plan, result_word(&args));
    }
    warn_of_outage(context, &first, &plan.steps);
    if is_idle(&seen, &plan) {
        print_result(
            context,
            &args.how.output,
            &DriveResult::unchanged(seen),
            result_word(&args),
        )?;
        return Ok(Exit::Success);
    }
    let lease = drive.acquire_lease(&aim, FenceScope::All).await?;
    let work = async {
        let fresh = recompute_changes(context, &args, &changes, &desired).await?;
        changes.replace(fresh);
        let mut result = Box::pin(drive.run(&lease)).await?;
        completion_record::record_completion(context, &args, &desired, &mut result.seen).await?;
        finish(context, &args, &desired, &lease, result).await
    };
    lease.abandon_on_error(Box::pin(work)).await
}

/// Identifies the change by a hash of the desired state, so that equivalent commands announce the
/// same change.
fn aim(args: &UpdateArgs, desired: &Ensemble) -> ChangeGoal {
    let verb = if args.undo {
        Operation::Undo
    } else {
        Operation::Update
    };
    let text = serde_json::to_string(desired).unwrap_or_default();
    let hash = digest(&SHA256, text.as_bytes());
    ChangeGoal {
        desired: Some(hex(&hash.as_ref()[..5])),
        ..ChangeGoal::of(verb)
    }
}

/// Recomputes the differences under the lease. Keeps the intent from the first observation, so that
/// a concurrent change to it is detected.
async fn recompute_changes(
    context: &Context<'_>,
    args: &UpdateArgs,
    found: &RefCell<Changes>,
    desired: &Ensemble,
) -> Result<Changes, Error> {
    let seen = require_managed(context, &args.name, "update").await?;
    let fresh = Box::pin(changes(context, args, &seen, desired)).await?;
    Ok(Changes {
        have: found.borrow().have.clone(),
        ..fresh
    })
}

/// Returns the hint for resuming. Running `--undo` again would revert the undo.
fn resume_hint(context: &Context<'_>, args: &UpdateArgs) -> String {
    if args.undo {
        continue_hint(context, args)
    } else {
        RUN_AGAIN.to_owned()
    }
}

fn continue_hint(context: &Context<'_>, args: &UpdateArgs) -> String {
    format!("to continue: {}", resume_command(context, args))
}

/// The command that continues any update.
fn resume_command(context: &Context<'_>, args: &UpdateArgs) -> String {
    context.in_namespace(&format!("kubectl zk update {}", args.name))
}

/// Completes "ensemble/zk WHAT".
fn result_word(args: &UpdateArgs) -> &'static str {
    if args.undo { "rolled back" } else { "updated" }
}

/// Warns about new settings that are valid but unwise.
fn advise(context: &Context<'_>, seen: &Observed, desired: &Ensemble) {
    let before = seen.ensemble().map(Ensemble::warnings).unwrap_or_default();
    for advice in desired.warnings().iter().filter(|it| !before.contains(it)) {
        context.ui.warning(advice);
    }
}

/// The differences in the intent and in each object.
async fn changes(
    context: &Context<'_>,
    args: &UpdateArgs,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<Changes, Error> {
    let current = seen.ensemble().map(|current| current.differences(desired));
    let intent = current.unwrap_or_default();
    let force = args.force_conflicts;
    let compared = context
        .cluster
        .compare(desired, CompareMethod::DryRun { force });
    let compared = Box::pin(compared).await?;
    if let Some(set) = compared.iter().find(|it| it.loses_fields && !force) {
        let text = format!(
            "{} must be recreated for this, and would lose what others set in it",
            set.object
        );
        let diff = context.in_namespace(&format!("to see what: kubectl zk diff {}", args.name));
        return Err(Error::new(Kind::Refused, text)
            .hint(diff)
            .hint("add --force-conflicts; what shall stay belongs in --pod-template"));
    }
    let (mut templates, mut same) = (BTreeSet::new(), BTreeSet::new());
    for (id, template) in compared.iter().filter_map(|it| it.template.as_ref()) {
        let pod = seen.members.get(id).and_then(|it| it.pod.as_ref());
        let revision = pod.and_then(|pod| pod.revision.as_deref());
        let known = match revision {
            Some(revision) => context.cluster.is_revision_of(revision, template).await?,
            None => false,
        };
        if known { &mut same } else { &mut templates }.insert(*id);
    }
    let left = if args.force_conflicts {
        BTreeSet::new()
    } else {
        update::left(seen, &templates)
    };
    let objects = compared
        .into_iter()
        .map(|Compared { object, .. }| object)
        .collect();
    Ok(Changes {
        have: seen.ensemble().cloned().map(Box::new),
        desired: Some(Box::new(desired.clone())),
        intent: intent.iter().map(ToString::to_string).collect(),
        objects,
        left,
        templates,
        same,
        disks: disks_to_grow(context, desired).await?,
    })
}

/// The servers whose disks must grow.
async fn disks_to_grow(
    context: &Context<'_>,
    desired: &Ensemble,
) -> Result<Option<(BTreeSet<ServerId>, String)>, Error> {
    let Some(size) = disk_size(desired) else {
        return Ok(None);
    };
    let small = context.cluster.undersized_disks(desired, size).await;
    let small = small.map_err(|fault| resize_error(fault, size))?;
    Ok((!small.is_empty()).then(|| (small, size.to_string())))
}

/// Adds a hint if the StorageClass does not allow resizing (Kubernetes: `allowVolumeExpansion`).
fn resize_error(fault: Fault, size: &Quantity) -> Error {
    let fixed = fault.is_resize_unsupported();
    let error = Error::from(fault);
    if fixed {
        error.hint(format!(
        "the disks cannot grow to {size}: their StorageClass has no allowVolumeExpansion (kubectl get storageclass)"
    ))
    } else {
        error
    }
}

/// Records the current intent on the disks, removes configurations that no server runs any more, and shows the status.
async fn finish(
    context: &Context<'_>,
    args: &UpdateArgs,
    desired: &Ensemble,
    lease: &ChangeLease<'_>,
    mut result: DriveResult,
) -> Result<Exit, Error> {
    result.seen = quorum_wait::seal(context, &result.seen).await?;
    for gone in remove_old_configs(context, desired, lease).await? {
        context
            .ui
            .status(&format!("{gone} deleted: no server runs it any more"));
    }
    lease.release_and_update(&mut result.seen).await?;
    print_result(context, &args.how.output, &result, result_word(args))?;
    Ok(Exit::Success)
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
