//! Creates an ensemble, or completes a partial one, until its servers report a quorum.
//! It limits the attempts in a race. `reserve_name` checks the name, and `apply` writes objects.

use std::cell::Cell;
use std::time::Duration;

use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::restore_disk::clear_restored_mark;
use crate::cluster::change::restore_disk::delete_helper_pod;
use crate::cluster::change::restore_disk::has_helper_pod;
use crate::cluster::change::restore_disk::helper_pod;
use crate::cluster::observe::preflight::Preflight;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::lease::ChangeLease;
use crate::engine::plan_output::final_status;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::service_address::where_clients_connect;
use crate::engine::system_acls;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::members::scale;
use crate::plan::members::scale::Goal;
use crate::plan::members::unfinished::has_pending_joiner;
use crate::text::text;
use crate::ui::Format;
use crate::ui::render;
use crate::workflow::change;
use crate::workflow::change::Ready;
use crate::workflow::change::Release;
use crate::workflow::create::apply::apply_objects;
use crate::workflow::create::options::CreateOptions;
use crate::workflow::create::reserve_name::Checked;
use crate::workflow::create::restored_disk_checks::require_restored_uuid;
use crate::workflow::create::resume_checks::require_sealed_and_idle;
use crate::workflow::credentials::required_secrets;

pub(crate) mod admission;
mod apply;
pub(crate) mod discard_data;
pub(crate) mod options;
pub(crate) mod permissions;
pub(crate) mod preflight;
mod released_volumes;
mod reserve_name;
mod restored_disk_checks;
mod resume_checks;
mod retained_settings;

/// The number of attempts when racing with other commands.
const MAX_ATTEMPTS: usize = 5;

/// Creates or completes the ensemble for a known desired state.
pub(crate) async fn converge(
    context: &Context<'_>,
    ensemble: Ensemble,
    mut options: CreateOptions,
) -> Result<Exit, Error> {
    let mut attempts = 0;
    while attempts < MAX_ATTEMPTS {
        attempts += 1;
        let Some(checked) = Box::pin(reserve_name::check(context, &ensemble, &options)).await?
        else {
            continue;
        };
        match Box::pin(attempt(context, &ensemble, &options, &checked)).await? {
            Outcome::Finished(exit) => return Ok(exit),
            Outcome::LostRace => {}
            Outcome::Preempted => {
                // The other command may not have created all missing objects.
                Box::pin(require_sealed_and_idle(context, &ensemble.name)).await?;
                (options.discard_data, options.must_exist, attempts) = (false, true, 0);
            }
        }
    }
    Err(Error::new(
        Kind::Cluster,
        format!(
            "ConfigMap {} keeps appearing and disappearing: is someone else creating or deleting this ensemble?",
            ensemble.name
        ),
    ))
}

/// Refuses an ensemble that the existing objects or disks are in the way of.
pub(crate) async fn check(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    let found = preflight(context.cluster, &ensemble.name, &|_| ensemble.clone()).await?;
    if found.terminating.is_empty() {
        reserve_name::plan_creation(context, &found).await?;
    }
    Ok(())
}

enum Outcome {
    Finished(Exit),
    /// Another command wrote the intent first, so the checks are out of date.
    LostRace,
    /// Another command ended the change before all objects were applied.
    Preempted,
}

async fn attempt(
    context: &Context<'_>,
    ensemble: &Ensemble,
    options: &CreateOptions,
    checked: &Checked,
) -> Result<Outcome, Error> {
    let apply_options = ApplyOptions {
        force: options.force_conflicts,
        dry_run: options.dry_run == DryRun::Server,
        ..ApplyOptions::default()
    };
    let planned = (&checked.begin, &checked.found);
    let show = async {
        let created = reserve_name::rehearse(context, &checked.found, apply_options).await?;
        Box::pin(apply_objects(
            context,
            planned,
            created,
            options,
            apply_options,
        ))
        .await?;
        Ok(())
    };
    let created = Cell::default();
    let prepare = async {
        let reserved = Box::pin(reserve_name::reserve(context, checked, apply_options));
        let Some((change, made)) = reserved.await? else {
            return Ok(Ready::Done(Outcome::LostRace));
        };
        created.set(made);
        let lease = ChangeLease::new(context, &ensemble.name, change, true);
        Ok(Ready::Held(lease.into()))
    };
    let perform = async |lease: &ChangeLease<'_>| {
        let again =
            reserve_name::fence_and_replan(context, lease, &checked.found, ensemble, options);
        let again = Box::pin(again).await?;
        let (begin, found) = again.as_ref().map_or(planned, |it| (&it.0, &it.1));
        let id = lease.id();
        let held = ApplyOptions {
            held: Some(lease.fence_token(&id)),
            ..apply_options
        };
        let applied = apply_objects(context, (begin, found), created.take(), options, held);
        let Some(since) = applied.await? else {
            return Ok(Outcome::Preempted);
        };
        if !begin.taken_back.is_empty() {
            remove_helper_pod(context, &ensemble.name, lease).await;
            retained_settings::warn_of_unusable_secret(context, &found.ensemble).await;
        }
        Ok(Outcome::Finished(if options.wait {
            Box::pin(finish(context, found, since, options, lease)).await?
        } else {
            exit_without_waiting(context, found, lease).await?
        }))
    };
    let is_dry_run = options.dry_run != DryRun::None;
    let outcome = change::run(is_dry_run, show, prepare, perform, Release::ByWork);
    Ok(Box::pin(outcome)
        .await?
        .unwrap_or(Outcome::Finished(Exit::Success)))
}

/// A restore whose intent was deleted has left a pod that would keep its claim from being replaced.
async fn remove_helper_pod(context: &Context<'_>, name: &EnsembleName, lease: &ChangeLease<'_>) {
    let cluster = context.cluster;
    let removed = async {
        match helper_pod(cluster, name).await? {
            Some(pod) if lease.is_held().await => {
                delete_helper_pod(cluster, name, &pod.uid, true).await
            }
            _ => Ok(()),
        }
    };
    if has_helper_pod(cluster, name).await && Box::pin(removed).await.is_err() {
        let delete = command!("kubectl delete pod {}", name.restore_pod());
        context
            .ui
            .hint(&delete.purpose("a restore has left its pod; to remove it"));
    }
}

/// Waits for the quorum and prints the status. An existing quorum is verified by the first
/// observation.
async fn finish(
    context: &Context<'_>,
    found: &Preflight,
    since: i64,
    options: &CreateOptions,
    lease: &ChangeLease<'_>,
) -> Result<Exit, Error> {
    let ensemble = &found.ensemble;
    let seen = Box::pin(quorum_wait::wait(
        context,
        lease,
        &ensemble.name,
        since,
        options.timeout,
    ))
    .await?;
    if !lease.is_held_in(&seen) {
        require_restored_uuid(context, &ensemble.name, options).await?;
    }
    let mut seen = Box::pin(add_missing_members(context, lease, seen, options.timeout)).await?;
    let is_restored = found.existing.claims.values().any(|disk| disk.restored);
    // Restored data has the ACLs of its source, and an ephemeral ensemble may have lost its own.
    if ensemble.is_protected()
        && (is_restored || options.restored.is_some() || ensemble.is_ephemeral())
    {
        Box::pin(system_acls::close(context, &seen)).await?;
    }
    if is_restored {
        clear_restored_mark(context.cluster, &ensemble.name).await?;
    }
    lease.release_and_update(&mut seen).await?;
    if !options.must_exist {
        // A load balancer may have its address by now.
        required_secrets::ensure_certificates(context, ensemble).await?;
    }
    if options
        .output
        .as_ref()
        .is_some_and(|it| it.is_human_readable() && !context.ui.options.quiet)
    {
        let view = final_status(context, &seen).await;
        let text = render(
            &view,
            &Format::Table,
            context.ui.headers(),
            context.ui.table_style(),
        )?;
        let text = format!("{text}\n{}\n", where_clients_connect(context, ensemble)?);
        context.ui.data(&text)?;
        context
            .ui
            .status(&ensemble.describe_admitted_clients(&context.cluster.namespace));
    }
    Ok(Exit::Success)
}

/// Scales the member list to the desired state, unless a step would remove something.
async fn add_missing_members(
    context: &Context<'_>,
    lease: &ChangeLease<'_>,
    seen: Observed,
    timeout: Duration,
) -> Result<Observed, Error> {
    // The suspended scale is announced again, and can then be finished or abandoned.
    if lease.change().involves_scale() && has_pending_joiner(&seen) {
        return Ok(seen);
    }
    let current = seen.ensemble().cloned();
    let unfinished = |current: &Ensemble| {
        seen.committed()
            .is_some_and(|it| it.roles() != current.roles())
    };
    let Some(current) = current.filter(unfinished) else {
        return Ok(seen);
    };
    let goal = Goal {
        voters: current.replicas,
        observers: current.observers,
        delete_data: false,
    };
    let name = seen.name.clone();
    let drive = Drive::new(context, &name, Attempt::members(), timeout, |seen, run| {
        scale::next(goal, seen, run)
    });
    let (now, plan) = drive
        .preview(&ChangeGoal::of(Operation::Create), &seen)
        .await?;
    let steps = plan.steps;
    if steps.is_empty() || steps.iter().any(|step| step.is_destructive(&now)) {
        return Ok(seen);
    }
    let result = Box::pin(drive.run(lease)).await?;
    quorum_wait::seal(context, &result.seen).await
}

/// Exits without waiting for the quorum. A rerun continues the bootstrap.
async fn exit_without_waiting(
    context: &Context<'_>,
    found: &Preflight,
    lease: &ChangeLease<'_>,
) -> Result<Exit, Error> {
    if found.existing.sealed {
        // The announcement keeps a repeated restore from replacing the data again.
        if lease.change().seeded.is_some() {
            lease.abandon().await;
        } else {
            lease.hand_back().await?;
        }
        return Ok(Exit::Success);
    }
    lease.abandon().await;
    let name = &found.ensemble.name;
    let again = command!("kubectl zk create {}", name);
    context.ui.hint(&text!(
        "it will be sealed when its quorum is verified: {}",
        again
    ));
    Ok(Exit::Success)
}
