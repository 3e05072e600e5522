//! `delete`: deletes the ensemble's objects. Retains the data unless `--delete-data` is given.
//! It has the flags, the default timeout, the confirmation question and the warnings about retained
//! disks. `stages` deletes the objects.

mod stages;

use std::collections::BTreeSet;
use std::time::Duration;

use clap::Args;

use crate::apply::workflow::monitoring::leftovers_hint;
use crate::cluster::change::delete;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::service_ip_config_map::retain_addresses;
use crate::cluster::observe::observe;
use crate::cluster::observe::third_party::observe_third_party;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::assumptions;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::ensemble_lookup::not_found;
use crate::engine::ensemble_lookup::unless_deleted;
use crate::engine::file_warning::warn_of_recreation;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::refusal_error;
use crate::engine::relabelled_error;
use crate::engine::unmanaged_error;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::duration::duration;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Probe;
use crate::ensemble::settings::servers::DELETION_PROTECTION;
use crate::ensemble::store;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::plan::durable_majority_checks;
use crate::plan::step::Step;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_ACQUIRE_LEASE;
use crate::rights::requirement::WHY_READ_LEASE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::text::text;
use crate::workflow::change;
use crate::workflow::change::LeaseRequest;
use crate::workflow::change::Ready;
use crate::workflow::change::Release;

/// Examples and required permissions of `delete`. Permissions are listed in request order.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "delete",
    group: Group::Change,
    place: 6,
    examples: &[
        (
            "Show what would be deleted and what would be kept",
            "delete zk --dry-run=client",
        ),
        ("Delete an ensemble and keep its disks", "delete zk"),
        ("Delete an ensemble and its data", "delete zk --delete-data"),
    ],
    needs: needs![NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

const NEEDS: &[Need] = &[
    required("pods", "list", "the servers; whether they are gone"),
    optional(PORT_FORWARD, "get", "how many clients are connected"),
    optional(PORT_FORWARD, "create", "how many clients are connected"),
    required(STATEFUL_SETS, "list", "what there is to delete"),
    required("services", "list", "what there is to delete"),
    required(NETWORK_POLICIES, "list", "what there is to delete"),
    required(BUDGETS, "list", "what there is to delete"),
    required(DISKS, "list", "what there is to delete, or to keep"),
    required("secrets", "get", "the identity: to delete, or to keep"),
    required("configmaps", "list", "what there is to delete"),
    required(
        "configmaps",
        "create",
        "the seal, if `create` did not get that far",
    ),
    required("configmaps", "get", WHY_READ_LEASE),
    required("configmaps", "patch", WHY_ACQUIRE_LEASE),
    required(DISKS, "patch", "writes to the disks that stay"),
    required(
        STATEFUL_SETS,
        "delete",
        "the servers; their pods are deleted with them",
    ),
    required("services", "delete", "deleted"),
    required(NETWORK_POLICIES, "delete", "deleted"),
    required(BUDGETS, "delete", "deleted"),
    required(DISKS, "delete", "the disks, with --delete-data"),
    required("secrets", "delete", "the identity, with --delete-data"),
    required("configmaps", "delete", "deleted"),
];

/// Delete an ensemble; its disks and identity are kept unless --delete-data is given
///
/// `create` with the same name reuses the kept disks and their data.
#[derive(Args, Debug)]
#[command(about = "Delete an ensemble", long_about)]
pub(crate) struct DeleteArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(crate) name: EnsembleName,
    /// Also delete the disks, the identity and the history: the data is lost permanently
    #[arg(long)]
    delete_data: bool,
    /// Succeed if the ensemble does not exist, or is already deleted
    #[arg(long)]
    ignore_not_found: bool,
    /// Only show what would be deleted: client (the default without a value) only reads, server
    /// validates it on the API server
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
    /// Wait until the ensemble is deleted (the default)
    #[arg(long, overrides_with = "no_wait")]
    wait: bool,
    /// Do not wait for the deletion
    #[arg(long)]
    no_wait: bool,
    /// Maximum time to wait
    #[arg(long, default_value = "3m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

/// Deletes the ensemble after confirmation.
///
/// # Errors
/// The ensemble is missing or unmanaged, the user does not confirm, disks to be retained are being
/// deleted, a request fails, or the timeout expires.
pub(crate) async fn run(context: &Context<'_>, args: DeleteArgs) -> Result<Exit, Error> {
    let name = &args.name;
    let seen = observe(context.cluster, name, ProbeOptions::default()).await?;
    let objects = owned_objects(context.cluster, name).await?;
    relabelled_error::refuse_relabelled(context, name, "delete").await?;
    let goes = |object: &OwnedObject| args.delete_data || !object.is_data();
    let unless_ignored = |error: Error| match error.kind {
        Kind::NotFound if args.ignore_not_found => Ok(Exit::Success),
        _ => Err(error),
    };
    let seen = match (seen, objects.iter().any(goes)) {
        (Some(seen), _) if !seen.is_managed() && objects.is_empty() => {
            let refusal = unmanaged_error::delete_error(&seen);
            return unless_ignored(unless_deleted(context, name, refusal).await);
        }
        (_, false) => return unless_ignored(nothing_to_delete(context, name, &objects).await),
        (seen, true) => seen,
    };
    if let Some(right) = seen.as_ref().and_then(missing_probe_permission) {
        context.ui.warning(&missing_permissions_hint(vec![right]));
    }
    let goal = ChangeGoal {
        delete_data: args.delete_data,
        ..ChangeGoal::of(Operation::Delete)
    };
    let attempt = Attempt::of("delete");
    if let Some(seen) = &seen {
        require_unprotected(context, seen).await?;
        lease::check_conflict(context, seen, &goal, &attempt).await?;
        check_adoption(context, seen)?;
        if args.delete_data && !args.no_wait {
            let removal = Step::Remove {
                services: BTreeSet::new(),
                disks: seen.disks.clone(),
            };
            assumptions::check_plan(context, seen, &[removal], false, attempt.action).await?;
        }
        require_data_retained(context, seen, args.delete_data, &attempt).await?;
        warn_of_recreation(context, seen);
        warn_of_other_disks(context, seen, &objects);
    }
    let live = seen.as_ref().map(|it| &it.objects);
    let lookalikes = live.map(|it| it.lookalikes.join(", ")).unwrap_or_default();
    let loses_served_data = seen.as_ref().is_some_and(|it| {
        it.sealed.is(&true)
            && (args.delete_data || it.ensemble().is_some_and(Ensemble::is_ephemeral))
    });
    let has_schedule = seen.as_ref().is_some_and(Observed::has_backup_schedule);
    let monitored = seen
        .as_ref()
        .filter(|it| it.applied_record().is_some_and(|it| it.monitoring))
        .and_then(|it| it.ensemble().cloned());
    let (going, staying): (Vec<_>, Vec<_>) = objects.into_iter().partition(goes);
    delete(
        context,
        &args,
        seen.as_ref(),
        (&going, &staying),
        goal,
        &attempt,
    )
    .await?;
    if args.delete_data && args.dry_run == DryRun::None {
        context.forget_history(name);
    }
    for object in &going {
        context
            .ui
            .data(&format!("{object} deleted{}\n", args.dry_run.suffix()))?;
    }
    if !staying.is_empty() && args.dry_run == DryRun::None {
        report_retained(context, name, &staying).await;
    }
    if loses_served_data && args.dry_run == DryRun::None {
        context.ui.hint(
            "if you create the ensemble again, restart all its clients: the servers \
             reject one that has seen newer data",
        );
    }
    if !lookalikes.is_empty() {
        context.ui.hint(&format!(
            "these only have the ensemble's labels, and are not deleted: {lookalikes}"
        ));
    }
    if let Some(ensemble) = &monitored
        && let Some(hint) = Box::pin(leftovers_hint(context, ensemble)).await
    {
        context.ui.hint(&hint);
    }
    if has_schedule {
        let end = command!("kubectl zk backup {} --schedule none", name);
        context
            .ui
            .hint(&text!("its backup schedule stays; to end it: {}", end));
    }
    Ok(Exit::Success)
}

/// Marks the retained disks and deletes the rest. Remains without an intent need no lease.
async fn delete(
    context: &Context<'_>,
    args: &DeleteArgs,
    seen: Option<&Observed>,
    (going, staying): (&[OwnedObject], &[OwnedObject]),
    goal: ChangeGoal,
    attempt: &Attempt<'_>,
) -> Result<(), Error> {
    let validate = async {
        if args.dry_run == DryRun::Server {
            for object in going {
                delete::remove(context.cluster, object, true).await?;
            }
        }
        Ok(())
    };
    let prepare = async {
        confirm(context, &args.name, seen, going, staying)?;
        if !seen.is_some_and(Observed::is_managed) {
            Box::pin(stages::run(context, args, None, &BTreeSet::new())).await?;
            return Ok(Ready::Done(()));
        }
        Ok(Ready::Acquire(LeaseRequest {
            fence: FenceScope::Disks,
            ..LeaseRequest::new(context, &args.name, goal, attempt.clone())
        }))
    };
    let perform = async |lease: &ChangeLease<'_>| {
        let now = observe(context.cluster, &args.name, ProbeOptions::default()).await;
        if let Ok(Some(now)) = &now {
            require_unprotected(context, now).await?;
        }
        lease.mark_begun();
        let now = now?;
        if let Some(now) = &now {
            require_data_retained(context, now, args.delete_data, attempt).await?;
        }
        seal_retained_disks(context, now.as_ref(), args.delete_data).await?;
        let going = now.map(|now| now.losing_disks()).unwrap_or_default();
        stages::run(context, args, Some(lease), &going).await
    };
    let is_dry_run = args.dry_run != DryRun::None;
    change::run(is_dry_run, validate, prepare, perform, Release::ByWork).await?;
    Ok(())
}

/// Names the servers' disks that no deletion covers.
fn warn_of_other_disks(context: &Context<'_>, seen: &Observed, objects: &[OwnedObject]) {
    let claims = seen.members.values().filter_map(|it| it.claim.as_ref());
    for claim in
        claims.filter(|claim| !claim.deleting && objects.iter().all(|it| it.name != claim.name))
    {
        context.ui.warning(&format!(
            "claim {} has a server's data, but another name or other labels: it is not deleted",
            claim.name
        ));
    }
}

async fn require_unprotected(context: &Context<'_>, seen: &Observed) -> Result<(), Error> {
    let name = &seen.name;
    let is_protected = if let Intent::Unreadable(_) = seen.intent {
        let intent = context.cluster.get(&name.intent()).await?;
        intent
            .as_ref()
            .is_some_and(store::mentions_deletion_protection)
    } else {
        seen.ensemble().is_some_and(|it| it.deletion_protection)
    };
    if !is_protected {
        return Ok(());
    }
    let text = format!("cannot delete ensemble {name}: it is protected against deletion");
    let update = match seen.ensemble() {
        Some(_) => DELETION_PROTECTION.set("false").command(name),
        // No update can read these settings.
        None => command!("kubectl edit configmap {}", name),
    };
    Err(Error::new(Kind::Refused, text).hint(update.purpose("to remove the protection")))
}

/// Fails if data that should be retained would be lost.
async fn require_data_retained(
    context: &Context<'_>,
    seen: &Observed,
    delete_data: bool,
    attempt: &Attempt<'_>,
) -> Result<(), Error> {
    match durable_majority_checks::retention_refusal(seen) {
        Some(refusal) if !delete_data => Err(refusal_error(context, seen, &refusal, attempt).await),
        _ => Ok(()),
    }
}

/// Explains how to reuse or delete the retained data. Warns if it is being deleted anyway, for
/// example with the namespace.
async fn report_retained(context: &Context<'_>, name: &EnsembleName, staying: &[OwnedObject]) {
    // Print nothing if the objects cannot be listed.
    let Ok(existing) = owned_objects(context.cluster, name).await else {
        return;
    };
    let stays = |object: &OwnedObject| {
        existing
            .iter()
            .any(|now| now.uid == object.uid && !now.going)
    };
    let lost: Vec<String> = staying
        .iter()
        .filter(|object| !stays(object))
        .map(ToString::to_string)
        .collect();
    if lost.is_empty() {
        context.ui.hint(&text!(
            "the disks and the identity are kept: `{}` reuses them, `{}` deletes them and all data",
            command!("kubectl zk create {}", name),
            command!("kubectl zk delete {} --delete-data", name)
        ));
    } else {
        context.ui.warning(&format!(
            "someone else is deleting what was to be kept, or the whole namespace: {}",
            lost.join(", ")
        ));
    }
}

/// Builds the error for an ensemble that does not exist, is third-party, or has only its data left.
async fn nothing_to_delete(
    context: &Context<'_>,
    name: &EnsembleName,
    objects: &[OwnedObject],
) -> Error {
    if objects.is_empty() {
        let other = observe_third_party(context.cluster, name, ProbeOptions::default());
        return match other.await {
            Ok(Some(seen)) => unmanaged_error::change_error(&seen, "delete"),
            Err(fault) if !fault.is_forbidden() => fault.into(),
            _ => not_found(context, name).await,
        };
    }
    if objects.iter().all(|object| object.going) {
        let text = format!("ensemble {name} is already deleted, and its data is being deleted");
        return Error::new(Kind::NotFound, text);
    }
    Error::new(
        Kind::NotFound,
        format!("ensemble {name} is already deleted; its disks and identity were kept"),
    )
    .hint(text!(
        "to reuse them: {}",
        command!("kubectl zk create {}", name)
    ))
    .hint(text!(
        "or to delete them and all data: {}",
        command!("kubectl zk delete {} --delete-data", name)
    ))
}

/// Lists the objects to delete and retain and the number of clients, then prompts for confirmation.
fn confirm(
    context: &Context<'_>,
    name: &EnsembleName,
    seen: Option<&Observed>,
    going: &[OwnedObject],
    staying: &[OwnedObject],
) -> Result<(), Error> {
    if context.ui.has_consent() {
        return Ok(());
    }
    context.ui.status("to be deleted:");
    list(context, going);
    if !staying.is_empty() {
        context.ui.status("to be kept:");
        list(context, staying);
    }
    let clients = clients(seen);
    let data = if going.iter().any(OwnedObject::is_data) {
        " AND ITS DATA"
    } else {
        ""
    };
    let question = format!(
        "Delete ensemble {name}{data} in namespace {}, context {}? {clients} clients are connected.",
        context.cluster.namespace, context.cluster.context
    );
    context.confirm(&question, "deleted")
}

/// Describes the number of connected clients, allowing for servers that could not be probed.
fn clients(seen: Option<&Observed>) -> String {
    let Some(seen) = seen else {
        return "no".to_owned();
    };
    let known: u64 = seen.serving().map(|(_, answer)| answer.connections).sum();
    let silent = seen.members.values().any(|member| {
        let runs = member.pod.as_ref().is_some_and(|pod| pod.running);
        runs && (member.probe.failure_reason().is_some()
            || matches!(member.probe, Probe::Forbidden(_)))
    });
    match (silent, known) {
        (true, 0) => "an unknown number of".to_owned(),
        (true, known) => format!("at least {known}"),
        (false, known) => known.to_string(),
    }
}

fn missing_probe_permission(seen: &Observed) -> Option<Permission> {
    seen.members
        .values()
        .find_map(|member| match &member.probe {
            Probe::Forbidden(right) => Some(right.clone()),
            _ => None,
        })
}

fn list(context: &Context<'_>, objects: &[OwnedObject]) {
    for object in objects {
        context.ui.status(&format!("  {object}"));
    }
}

/// Marks the disks before retaining them, so that a later `create` never bootstraps a second quorum
/// on them, and can ask for the addresses that clients remember.
async fn seal_retained_disks(
    context: &Context<'_>,
    seen: Option<&Observed>,
    delete_data: bool,
) -> Result<(), Error> {
    match seen {
        Some(seen) if !delete_data && (seen.leader().is_some() || seen.sealed.is(&true)) => {
            quorum_wait::seal(context, seen).await?;
            Ok(retain_addresses(context.cluster, &seen.name).await?)
        }
        _ => Ok(()),
    }
}

/// Refuses while an adoption can be undone, and otherwise warns that the source's clients are affected.
fn check_adoption(context: &Context<'_>, seen: &Observed) -> Result<(), Error> {
    let Some(adoption) = seen.ensemble().and_then(|it| it.adoption.as_ref()) else {
        return Ok(());
    };
    let (name, source) = (&seen.name, &adoption.source.name);
    if adoption.can_undo() {
        let undo = command!("kubectl zk adopt {} --name {} --undo", source, name);
        return Err(Error::new(
            Kind::Refused,
            format!("cannot delete ensemble {name}: it is adopting ensemble {source}"),
        )
        .hint(text!("to remove it and leave {source} as it was: {}", undo)));
    }
    context.ui.warning(&format!(
        "the clients of {source} use these servers too, and the old disks lack the later writes; \
         the inherited Services are not deleted"
    ));
    Ok(())
}
