//! Acquires the change lease, which decides which command may change an ensemble. A change is
//! announced before its first step, and fences the objects that it relies on.

pub(crate) mod passing;
mod taken;

use jiff::Timestamp;

use crate::cluster::Fault;
use crate::cluster::change::announce::Relied;
use crate::cluster::change::intent::Written;
use crate::cluster::server::asking::Asking;
use crate::engine::Context;
use crate::engine::identity;
use crate::engine::refused::Attempt;
use crate::engine::refused::refused;
use crate::engine::target::gone;
use crate::engine::turn::passing::Passing;
use crate::engine::turn::taken::PATIENCE;
pub(crate) use crate::engine::turn::taken::Taken;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::standing::back;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::refusal::Refusal;
use crate::plan::turn;
use crate::plan::turn::Turn;
use crate::poll;

/// Announces a change and fences the objects that it relies on.
///
/// # Errors
/// A conflicting change is announced, the ensemble was deleted, or a request fails.
pub(crate) async fn take<'a>(
    context: &'a Context<'a>,
    name: &'a EnsembleName,
    aim: &Aim,
    relied: Relied,
    attempt: &Attempt<'_>,
) -> Result<Taken<'a>, Error> {
    let passing = Passing::default();
    // Not `until`: nothing has started yet, so a signal may end the process immediately.
    let taken = poll::within(PATIENCE, || async {
        passing.tried(announce(context, name, aim, attempt).await?)
    });
    let taken = taken.await.map_err(|error| passing.instead_of(error))?;
    let Announced { change, before } = taken;
    let goes_on = before.as_ref().is_some_and(|it| it.id == change.id);
    // The state left by an unfinished seeding must stay covered by an announcement.
    let follows_seeding = before.as_ref().is_some_and(|it| it.aim.verb.seeds());
    let taken = Taken::new(context, name, change, goes_on || follows_seeding);
    // A finished change has no requests in flight, so it is enough to fence the disks, which is
    // cheapest.
    let relied = if before.is_some() && !goes_on {
        relied
    } else {
        Relied::Disks
    };
    taken.leaving_on_error(taken.fence(relied)).await?;
    Ok(taken)
}

struct Announced {
    change: Change,
    /// The previous announcement.
    before: Option<Change>,
}

/// Observes and makes one attempt to announce. Returns `None` after losing a race, so that the
/// caller retries.
async fn announce(
    context: &Context<'_>,
    name: &EnsembleName,
    aim: &Aim,
    attempt: &Attempt<'_>,
) -> Result<Result<Option<Announced>, Fault>, Error> {
    let seen = match Box::pin(look(context, name)).await {
        Ok(Some(seen)) => seen,
        Ok(None) => return Err(gone(context, name)),
        Err(fault) => return Ok(Err(fault)),
    };
    let turn = turn::turn(aim, &seen);
    if let Turn::Refused(why) = turn {
        let refusal = busy(context, &seen, why);
        return Err(refused(context, &seen, &refusal, attempt).await);
    }
    let change = change_for(context, aim, &turn, seen.change.as_ref()).await?;
    let change = match turn {
        Turn::GoesOn => change,
        _ => Change {
            disk: disk(aim, &seen),
            ..change
        },
    };
    let before = seen.change;
    let set = context
        .cluster
        .announce(name, before.as_ref(), Some(&change));
    Ok(match set.await {
        Ok(Written::Done) => Ok(Some(Announced { change, before })),
        Ok(Written::Stale) => Ok(None),
        Err(fault) => Err(fault),
    })
}

/// Probes the servers only if a change is announced, to determine its progress.
async fn look(context: &Context<'_>, name: &EnsembleName) -> Result<Option<Observed>, Fault> {
    let cluster = context.cluster;
    match cluster.observe(name, Asking::nobody()).await? {
        Some(seen) if seen.change.is_some() => cluster.observe(name, Asking::default()).await,
        seen => Ok(seen),
    }
}

/// Returns the claim UID of the server to be replaced.
fn disk(aim: &Aim, seen: &Observed) -> Option<String> {
    let id = aim.servers.first().filter(|_| aim.verb == Verb::Replace)?;
    let claim = seen.members.get(id)?.claim.as_ref()?;
    Some(claim.uid.clone())
}

/// Fails if `aim` conflicts with the announced change. Runs before any prompt or write.
pub(crate) async fn check(
    context: &Context<'_>,
    seen: &Observed,
    aim: &Aim,
    attempt: &Attempt<'_>,
) -> Result<(), Error> {
    match turn::turn(aim, seen) {
        Turn::Refused(why) => {
            let refusal = busy(context, seen, why);
            Err(refused(context, seen, &refusal, attempt).await)
        }
        _ => Ok(()),
    }
}

/// Builds the announcement: the existing one if this command resumes it, otherwise a new one.
pub(crate) async fn change_for(
    context: &Context<'_>,
    aim: &Aim,
    turn: &Turn,
    announced: Option<&Change>,
) -> Result<Change, Error> {
    let now = context.cluster.now();
    if let (Turn::GoesOn, Some(change)) = (turn, announced) {
        return Ok(Change {
            seen: now,
            left: false,
            continued: true,
            ..change.clone()
        });
    }
    Ok(Change {
        id: identity::change_id()?,
        aim: aim.clone(),
        since: now,
        seen: now,
        disk: None,
        seeded: announced
            .filter(|it| it.aim.verb.seeds())
            .and_then(|it| it.seeded.clone()),
        mark: (aim.verb == Verb::Restart).then(|| Timestamp::now().to_string()),
        by: context.cluster.who().await,
        left: false,
        continued: false,
    })
}

/// Describes the conflicting change, with commands to finish or revert it.
fn busy(context: &Context<'_>, seen: &Observed, why: &'static str) -> Refusal {
    let change = seen.change.clone().unwrap_or_else(Change::unreadable);
    let typed = |command: Option<String>| command.map(|it| context.in_namespace(&it));
    Refusal::Busy {
        told: change.told(seen.now),
        driven: change.is_driven(seen.now),
        why,
        go_on: typed(change.aim.command(&seen.name)),
        back: typed(back(&change.aim, seen)),
    }
}

/// Builds the error for a request that was not sent because the lease was preempted.
pub(crate) async fn overtaken(context: &Context<'_>, name: &EnsembleName, what: &str) -> Error {
    let announced = match context.cluster.announced(name).await {
        Err(fault) if fault.is_not_found() => return gone(context, name),
        Err(fault) => return fault.into(),
        Ok(announced) => announced,
    };
    let refusal = taken_over(announced.as_ref(), context.cluster.now());
    let text = format!("cannot {what} ensemble {name}: {refusal}");
    let status = context.in_namespace(&format!("kubectl zk status {name}"));
    Error::new(Kind::Refused, text).hint(status)
}

/// Describes how the lease was lost. Of two `scale` targets, the later one wins.
pub(crate) fn taken_over(announced: Option<&Change>, now: i64) -> Refusal {
    match announced {
        Some(other) if other.aim.verb == Verb::Scale => Refusal::Superseded {
            voters: other.aim.voters.unwrap_or(0).into(),
            observers: other.aim.observers.unwrap_or(0).into(),
        },
        Some(other) => Refusal::TakenOver(other.told(now)),
        None => Refusal::Ended,
    }
}
