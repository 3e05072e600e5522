//! Runs the stages of `delete` in order: the servers, the rest once the pods are gone, and the
//! intent last. Includes objects that are created concurrently. It has the time limit for a
//! restore's helper pod to go away.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::Fault;
use crate::cluster::change::delete;
use crate::cluster::change::delete::Kind as Of;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::change::delete::remaining_pods;
use crate::cluster::change::lease_and_fencing;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::restore_disk::has_helper_pod;
use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::preempted_error;
use crate::ensemble::ServerId;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::poll;
use crate::verbs::delete::DeleteArgs;

/// The time in which a restore that is still running deletes its own helper pod.
const HELPER_PATIENCE: Duration = Duration::from_secs(15);

/// The stages of a deletion. Each starts when all objects of the previous one are gone.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Servers whose disks disappear with their pods. They stop first so that the others receive
    /// all writes.
    ServersLosingDisks,
    /// The servers, and their pods.
    Servers,
    /// Everything else to be deleted.
    Rest,
    /// The intent, with the announcement.
    Intent,
}

/// Runs all stages. Fails if the lease is preempted.
pub(super) async fn run(
    context: &Context<'_>,
    args: &DeleteArgs,
    lease: Option<&ChangeLease<'_>>,
    going: &BTreeSet<ServerId>,
) -> Result<(), Error> {
    let disks = if args.delete_data { "and" } else { "but keep" };
    context.record_step(
        &args.name,
        format!("delete the ensemble, {disks} its disks"),
    );
    let first = (!going.is_empty() && !args.delete_data).then_some(Stage::ServersLosingDisks);
    let rest = [Stage::Servers, Stage::Rest, Stage::Intent];
    for stage in first.into_iter().chain(rest) {
        let sweep = async || sweep(context, args, lease, (stage, going)).await;
        if args.no_wait {
            drop(sweep().await??);
        } else {
            wait_for_deletion(context, args, sweep).await?;
        }
    }
    Ok(())
}

/// The names of a stage's remaining objects, or the fault that prevented listing them.
type Remaining = Result<Vec<String>, Fault>;

/// Deletes a stage's objects at their observed versions, and returns those that remain.
async fn sweep(
    context: &Context<'_>,
    args: &DeleteArgs,
    lease: Option<&ChangeLease<'_>>,
    stage: (Stage, &BTreeSet<ServerId>),
) -> Result<Remaining, Error> {
    let things = match stage_objects(context, args, stage).await {
        Ok(things) => things,
        Err(fault) => return Ok(Err(fault)),
    };
    if !things.is_empty() {
        check_lease(context, args, lease).await?;
    }
    for object in things.iter().filter(|object| !object.going) {
        match remove(context, object).await {
            // The next sweep retries it.
            Err(fault) if fault.is_stale() => {}
            removed => removed?,
        }
    }
    Ok(list_remaining(context, args, stage).await)
}

/// Tries once more if the connection breaks: a deletion names a uid and a version, so it cannot be carried out twice.
async fn remove(context: &Context<'_>, object: &OwnedObject) -> Result<(), Fault> {
    match delete::remove(context.cluster, object, false).await {
        Err(fault) if fault.is_disconnect() => delete::remove(context.cluster, object, false).await,
        removed => removed,
    }
}

/// Fails if the lease was preempted or, when deleting remains without an intent, if an intent has
/// appeared.
async fn check_lease(
    context: &Context<'_>,
    args: &DeleteArgs,
    lease: Option<&ChangeLease<'_>>,
) -> Result<(), Error> {
    let (cluster, name) = (context.cluster, &args.name);
    let Some(lease) = lease else {
        return match lease_and_fencing::announced(cluster, name).await {
            Err(fault) if fault.is_not_found() => Ok(()),
            Ok(_) => Err(preempted_error(context, name, "delete").await),
            Err(fault) => Err(fault.into()),
        };
    };
    let id = lease.id();
    match check_fence(cluster, lease.fence_token(&id)).await {
        Err(fault) if fault.is_stale() => Err(preempted_error(context, name, "delete").await),
        held => Ok(held?),
    }
}

/// Lists a stage's remaining objects, including the pods of servers.
async fn list_remaining(
    context: &Context<'_>,
    args: &DeleteArgs,
    (stage, going): (Stage, &BTreeSet<ServerId>),
) -> Remaining {
    let things = stage_objects(context, args, (stage, going)).await?;
    let mut left: Vec<String> = things.iter().map(ToString::to_string).collect();
    if matches!(stage, Stage::Rest | Stage::Intent) {
        return Ok(left);
    }
    let pods = remaining_pods(context.cluster, &args.name).await?;
    let of_these = going.iter().map(|id| format!("pod/{}", args.name.pod(*id)));
    let of_these: BTreeSet<String> = of_these.collect();
    let counts = |pod: &String| stage == Stage::Servers || of_these.contains(pod);
    left.extend(pods.into_iter().filter(counts));
    Ok(left)
}

async fn stage_objects(
    context: &Context<'_>,
    args: &DeleteArgs,
    (stage, going): (Stage, &BTreeSet<ServerId>),
) -> Result<Vec<OwnedObject>, Fault> {
    let mut objects = owned_objects(context.cluster, &args.name).await?;
    let intent = args.name.intent();
    let goes = |object: &OwnedObject| {
        going
            .iter()
            .any(|id| args.name.stateful_set(*id) == object.name)
    };
    let of = |object: &OwnedObject| match object.kind {
        Of::StatefulSet if stage == Stage::ServersLosingDisks && goes(object) => {
            Stage::ServersLosingDisks
        }
        // A delayed request can create a StatefulSet after the others are gone.
        Of::StatefulSet if stage == Stage::Rest => Stage::Rest,
        Of::StatefulSet => Stage::Servers,
        Of::ConfigMap if object.name == intent => Stage::Intent,
        _ => Stage::Rest,
    };
    objects.retain(|object| of(object) == stage && (args.delete_data || !object.is_data()));
    Ok(objects)
}

/// Fails if the pod of a restore keeps a claim from being deleted.
async fn check_helper_pod(context: &Context<'_>, args: &DeleteArgs) -> Result<(), Error> {
    if !has_helper_pod(context.cluster, &args.name).await {
        return Ok(());
    }
    let pod = args.name.restore_pod();
    let text = format!("pod {pod}, which a restore has left, keeps a claim from being deleted");
    let delete = command!("kubectl delete pod {}", pod);
    Err(Error::new(Kind::Refused, text)
        .hint(delete)
        .hint("then run the same command again, if anything is left"))
}

/// Waits until no objects remain. The timeout error names those that do.
async fn wait_for_deletion(
    context: &Context<'_>,
    args: &DeleteArgs,
    look: impl AsyncFn() -> Result<Remaining, Error>,
) -> Result<(), Error> {
    let last = RefCell::new(Ok(Vec::<String>::new()));
    let began = Instant::now();
    let gone = || async {
        match look().await? {
            // The API server may be briefly unavailable, and reads are safe to retry.
            Err(fault) if fault.is_transient() => drop(last.replace(Err(fault))),
            seen => drop(last.replace(Ok(seen.map_err(Error::from)?))),
        }
        let has_claim = last
            .borrow()
            .iter()
            .flatten()
            .any(|it| it.starts_with("persistentvolumeclaim/"));
        if has_claim && HELPER_PATIENCE.min(args.timeout / 2) <= began.elapsed() {
            check_helper_pod(context, args).await?;
        }
        let is_gone = last.borrow().as_ref().is_ok_and(Vec::is_empty);
        Ok::<_, Error>(is_gone.then_some(()))
    };
    let result = poll::until(args.timeout, gone).await;
    let again = "run the same command again to continue";
    result.map_err(|error| match (error.kind, &*last.borrow()) {
        (Kind::Deadline, Err(fault)) => {
            let text = format!("cannot see whether it is gone: {fault}");
            Error::new(Kind::Deadline, text)
                .caused_by(error)
                .hint(again)
        }
        (Kind::Deadline, Ok(things)) if !things.is_empty() => {
            let text = format!("still there: {}", things.join(", "));
            let describe = command!("kubectl describe {}", things[0]);
            Error::new(Kind::Deadline, text)
                .caused_by(error)
                .hint(describe)
                .hint(again)
        }
        (Kind::Deadline | Kind::Interrupted | Kind::Terminated, _) => error.hint(again),
        _ => error,
    })
}
