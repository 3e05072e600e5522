//! How an ensemble's objects are deleted: servers first, the rest when their pods are gone, the intent last; also what
//! someone creates meanwhile. Must not know what the user was asked.

use std::cell::RefCell;
use std::collections::BTreeSet;

use crate::cluster::Fault;
use crate::cluster::change::remove::Kind as Of;
use crate::cluster::change::remove::Thing;
use crate::engine::Context;
use crate::engine::turn::Taken;
use crate::engine::turn::overtaken;
use crate::ensemble::ServerId;
use crate::error::Error;
use crate::error::Kind;
use crate::poll;
use crate::verbs::delete::DeleteArgs;

/// The stages of the removal. Each begins when everything of the one before is gone.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Servers whose disks are gone with their pods: until then, the others must get all writes.
    Going,
    /// The servers, and their pods.
    Servers,
    /// Everything else to be deleted.
    Rest,
    /// The intent, with the announcement.
    Intent,
}

/// Removes it all, stage by stage.
///
/// # Errors
/// Another change is announced; a fault; the deadline.
pub(super) async fn run(
    context: &Context<'_>,
    args: &DeleteArgs,
    taken: Option<&Taken<'_>>,
    going: &BTreeSet<ServerId>,
) -> Result<(), Error> {
    let first = (!going.is_empty() && !args.delete_data).then_some(Stage::Going);
    let rest = [Stage::Servers, Stage::Rest, Stage::Intent];
    for stage in first.into_iter().chain(rest) {
        let sweep = async || sweep(context, args, taken, (stage, going)).await;
        if args.no_wait {
            drop(sweep().await??);
        } else {
            await_gone(context, args, sweep).await?;
        }
    }
    Ok(())
}

/// What is left of a stage, as far as that could be seen.
type Left = Result<Vec<String>, Fault>;

/// Removes what is there of a stage, each as it was seen; gives what is left.
async fn sweep(
    context: &Context<'_>,
    args: &DeleteArgs,
    taken: Option<&Taken<'_>>,
    stage: (Stage, &BTreeSet<ServerId>),
) -> Result<Left, Error> {
    let things = match found(context, args, stage).await {
        Ok(things) => things,
        Err(fault) => return Ok(Err(fault)),
    };
    if !things.is_empty() {
        still_ours(context, args, taken).await?;
    }
    for thing in things.iter().filter(|thing| !thing.going) {
        match remove(context, thing).await {
            // Looked at again in the next round.
            Err(fault) if fault.is_stale() => {}
            removed => removed?,
        }
    }
    Ok(left(context, args, stage).await)
}

/// Tries once more if the connection breaks: a deletion names a uid and a version, so it cannot be carried out twice.
async fn remove(context: &Context<'_>, thing: &Thing) -> Result<(), Fault> {
    match context.cluster.remove(thing, false).await {
        Err(fault) if fault.is_cut() => context.cluster.remove(thing, false).await,
        removed => removed,
    }
}

/// Nothing more is removed once another change is announced; nor, for remains without an intent, once there is one.
async fn still_ours(
    context: &Context<'_>,
    args: &DeleteArgs,
    taken: Option<&Taken<'_>>,
) -> Result<(), Error> {
    let (cluster, name) = (context.cluster, &args.name);
    let Some(taken) = taken else {
        return match cluster.announced(name).await {
            Err(fault) if fault.is_not_found() => Ok(()),
            Ok(_) => Err(overtaken(context, name, "delete").await),
            Err(fault) => Err(fault.into()),
        };
    };
    let id = taken.id();
    match cluster.hold(taken.held(&id)).await {
        Err(fault) if fault.is_stale() => Err(overtaken(context, name, "delete").await),
        held => Ok(held?),
    }
}

/// What is left of a stage; for the servers, also their pods.
async fn left(
    context: &Context<'_>,
    args: &DeleteArgs,
    (stage, going): (Stage, &BTreeSet<ServerId>),
) -> Left {
    let things = found(context, args, (stage, going)).await?;
    let mut left: Vec<String> = things.iter().map(ToString::to_string).collect();
    if matches!(stage, Stage::Rest | Stage::Intent) {
        return Ok(left);
    }
    let pods = context.cluster.pods_left(&args.name).await?;
    let of_these = going.iter().map(|id| format!("pod/{}", args.name.pod(*id)));
    let of_these: BTreeSet<String> = of_these.collect();
    let counts = |pod: &String| stage == Stage::Servers || of_these.contains(pod);
    left.extend(pods.into_iter().filter(counts));
    Ok(left)
}

/// What exists of a stage.
async fn found(
    context: &Context<'_>,
    args: &DeleteArgs,
    (stage, going): (Stage, &BTreeSet<ServerId>),
) -> Result<Vec<Thing>, Fault> {
    let mut things = context.cluster.things(&args.name).await?;
    let intent = args.name.intent();
    let goes = |thing: &Thing| {
        going
            .iter()
            .any(|id| args.name.stateful_set(*id) == thing.name)
    };
    let of = |thing: &Thing| match thing.kind {
        Of::StatefulSet if stage == Stage::Going && goes(thing) => Stage::Going,
        Of::StatefulSet => Stage::Servers,
        Of::ConfigMap if thing.name == intent => Stage::Intent,
        _ => Stage::Rest,
    };
    things.retain(|thing| of(thing) == stage && (args.delete_data || !thing.is_data()));
    Ok(things)
}

/// Waits until nothing is left; says what is left if that takes too long.
async fn await_gone(
    context: &Context<'_>,
    args: &DeleteArgs,
    look: impl AsyncFn() -> Result<Left, Error>,
) -> Result<(), Error> {
    let last = RefCell::new(Ok(Vec::new()));
    let gone = || async {
        match look().await? {
            // The API server may be away for a moment: nothing is asked of it but to look.
            Err(fault) if fault.may_pass() => drop(last.replace(Err(fault))),
            seen => drop(last.replace(Ok(seen.map_err(Error::from)?))),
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
            let describe = format!("kubectl describe {}", things[0]);
            Error::new(Kind::Deadline, text)
                .caused_by(error)
                .hint(context.in_namespace(&describe))
                .hint(again)
        }
        (Kind::Deadline | Kind::Interrupted | Kind::Terminated, _) => error.hint(again),
        _ => error,
    })
}
