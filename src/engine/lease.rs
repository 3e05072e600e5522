//! Acquires the change lease, which decides which command may change an ensemble. A change is
//! announced before its first step, and fences the objects that it relies on.
//! It also renews, releases and abandons the lease, and has the timeouts and the renewal interval.
//! It words the refusals for a conflicting change and for a preempted command.

use std::cell::Cell;
use std::cell::RefCell;
use std::time::Duration;

use jiff::Timestamp;
use tokio::time::Instant;

use crate::cluster::Fault;
use crate::cluster::LeaseMode;
use crate::cluster::change::lease_and_fencing;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::lease_and_fencing::current_user;
use crate::cluster::change::lease_and_fencing::has_change_ended;
use crate::cluster::change::lease_and_fencing::replace_announced;
use crate::cluster::change::secret_writes::fence_secret;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::observe::observe;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::assumptions;
use crate::engine::ensemble_lookup::deleted_error;
use crate::engine::ids_and_passwords;
use crate::engine::ids_and_passwords::change_id;
use crate::engine::last_transient_fault::LastTransientFault;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::refusal_error;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::LEASE_DURATION_SECS;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::change_state::ChangeState;
use crate::ensemble::observed::change_state::classify_change;
use crate::ensemble::observed::change_state::revert_suggestion;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::plan::conflict;
use crate::plan::conflict::Resolution;
use crate::plan::refusal::Refusal;
use crate::poll;
use crate::text::Text;

/// Announces a change and fences the objects that it relies on. Waits up to `patience` for a running
/// change that keeps the data. Only the runner calls it.
///
/// # Errors
/// A conflicting change is announced, the ensemble was deleted, or a request fails.
pub(crate) async fn acquire<'a>(
    context: &'a Context<'a>,
    name: &'a EnsembleName,
    goal: &ChangeGoal,
    scope: FenceScope,
    attempt: &Attempt<'_>,
    patience: Duration,
) -> Result<ChangeLease<'a>, Error> {
    let (last_fault, began) = (LastTransientFault::default(), Instant::now());
    // Not `until`: nothing has started yet, so a signal may end the process immediately.
    let lease = poll::within(patience.saturating_add(LEASE_TIMEOUT), || async {
        let waits = began.elapsed() < patience;
        last_fault.record(announce(context, name, goal, attempt, waits).await?)
    });
    let lease = lease
        .await
        .map_err(|error| last_fault.replace_timeout(error))?;
    let Acquisition { change, before } = lease;
    let goes_on = before.as_ref().is_some_and(|it| it.id == change.id);
    // The state left by an unfinished seeding must stay covered by an announcement.
    let follows_seeding = before.as_ref().is_some_and(|it| it.aim.verb.reseeds_data());
    let mut lease = ChangeLease::new(context, name, change, goes_on || follows_seeding);
    if let Some(before) = &before
        && !goes_on
        && conflict::leaves_unfinished(goal, &before.aim)
    {
        let mut overtaken = abandoned(before.clone())?;
        // This command may finish the change that the overtaken repair has suspended.
        if before
            .suspended
            .as_ref()
            .is_some_and(|it| goal.is_same(&it.aim) || !conflict::leaves_unfinished(goal, &it.aim))
        {
            overtaken.suspended = None;
        }
        lease.overtaken = Some(Box::new(overtaken));
    }
    // A finished change has no requests in flight, so it is enough to fence the disks, which is
    // cheapest.
    let scope = if before.is_some() && !goes_on {
        scope
    } else {
        FenceScope::Disks
    };
    lease.abandon_on_error(lease.fence(scope)).await?;
    if let Some(before) = before.filter(|_| !goes_on)
        && let ChangeDetail::User(preempted) = &before.aim.detail
    {
        let id = lease.id();
        for secret in [name.user_secret(&preempted.user), name.identity()] {
            let fence = || async { fence_secret(context.cluster, &secret, &id).await.map(Some) };
            lease.abandon_on_error(retry_transient(fence)).await?;
        }
    }
    Ok(lease)
}

/// Prepares a change for being announced again. With its old id, a stalled command would hold the
/// lease again.
fn abandoned(change: Announcement) -> Result<Announcement, Error> {
    Ok(Announcement {
        id: change_id()?,
        left: true,
        ..change
    })
}

struct Acquisition {
    change: Announcement,
    /// The previous announcement.
    before: Option<Announcement>,
}

/// Observes and makes one attempt to announce. Returns `None` after losing a race, or if it
/// `waits` for its turn, so that the caller retries.
async fn announce(
    context: &Context<'_>,
    name: &EnsembleName,
    goal: &ChangeGoal,
    attempt: &Attempt<'_>,
    waits: bool,
) -> Result<Result<Option<Acquisition>, Fault>, Error> {
    let seen = match Box::pin(observe_change(context, name)).await {
        Ok(Some(seen)) => seen,
        Ok(None) => return Err(deleted_error(name)),
        Err(fault) => return Ok(Err(fault)),
    };
    let resolution = conflict::resolve_observed(goal, &seen);
    if let Resolution::Refused(why) = resolution {
        if waits && conflict::can_wait_for_turn(&seen) {
            return Ok(Ok(None));
        }
        let refusal = busy_refusal(&seen, why);
        return Err(refusal_error(context, &seen, &refusal, attempt).await);
    }
    let change = announcement_for(context, goal, &resolution, seen.change.as_ref()).await?;
    let change = match resolution {
        Resolution::GoesOn => change,
        _ => Announcement {
            disk: replaced_claim_uid(goal, &seen),
            ..change
        },
    };
    let before = seen.change;
    let set = lease_and_fencing::announce(context.cluster, name, before.as_ref(), Some(&change));
    Ok(match set.await {
        Ok(Written::Done) => Ok(Some(Acquisition { change, before })),
        Ok(Written::Stale) => Ok(None),
        Err(fault) => Err(fault),
    })
}

/// Probes the servers only if a change is announced, to determine its progress.
async fn observe_change(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<Observed>, Fault> {
    let cluster = context.cluster;
    match observe(cluster, name, ProbeOptions::nobody()).await? {
        Some(seen) if seen.change.is_some() => {
            observe(cluster, name, ProbeOptions::default()).await
        }
        seen => Ok(seen),
    }
}

/// Returns the claim UID of the server to be replaced.
fn replaced_claim_uid(goal: &ChangeGoal, seen: &Observed) -> Option<String> {
    let id = goal
        .servers
        .first()
        .filter(|_| goal.verb == Operation::Replace)?;
    let claim = seen.members.get(id)?.claim.as_ref()?;
    Some(claim.uid.clone())
}

/// Fails if `goal` conflicts with the announced change, or with an edit of the objects that it
/// deletes. Runs before any prompt or write.
pub(crate) async fn check_conflict(
    context: &Context<'_>,
    seen: &Observed,
    goal: &ChangeGoal,
    attempt: &Attempt<'_>,
) -> Result<(), Error> {
    match conflict::resolve_observed(goal, seen) {
        Resolution::Refused(why) => {
            let refusal = busy_refusal(seen, why);
            Err(refusal_error(context, seen, &refusal, attempt).await)
        }
        _ => assumptions::check_goal(context, seen, goal, attempt.action).await,
    }
}

/// Builds the announcement: the existing one if this command resumes it, otherwise a new one.
pub(crate) async fn announcement_for(
    context: &Context<'_>,
    goal: &ChangeGoal,
    resolution: &Resolution,
    announced: Option<&Announcement>,
) -> Result<Announcement, Error> {
    let (mode, now) = (context.cluster.lease_mode, context.cluster.now());
    if let (Resolution::GoesOn, Some(change)) = (resolution, announced) {
        require_turn(change, mode, now)?;
        return Ok(Announcement {
            seen: now,
            left: false,
            continued: true,
            ..change.clone()
        });
    }
    // `apply` finishes whatever it takes over.
    let announced_for_verb = announced.filter(|_| mode == LeaseMode::Joining);
    let suspended = announced_for_verb.and_then(|it| conflict::suspended_by(goal, it, resolution));
    Ok(Announcement {
        id: ids_and_passwords::change_id()?,
        aim: goal.clone(),
        since: now,
        seen: now,
        disk: None,
        read: None,
        seeded: announced
            .filter(|it| it.aim.verb.reseeds_data())
            .and_then(|it| it.seeded.clone()),
        mark: (goal.verb == Operation::Restart).then(|| Timestamp::now().to_string()),
        suspended: suspended.map(abandoned).transpose()?.map(Box::new),
        by: current_user(context.cluster).await,
        left: false,
        continued: false,
    })
}

/// Describes the conflicting change, with commands to finish or revert it.
fn busy_refusal(seen: &Observed, why: &'static str) -> Refusal {
    let change = seen.change.clone().unwrap_or_else(Announcement::unreadable);
    Refusal::Busy {
        told: change.describe(seen.now),
        driven: change.is_lease_held(seen.now),
        why,
        go_on: change.aim.suggestion(&seen.name).map(Text::from),
        back: revert_suggestion(&change.aim, seen).map(Text::from),
    }
}

/// Builds the error for a request that was not sent because the lease was preempted.
pub(crate) async fn preempted_error(
    context: &Context<'_>,
    name: &EnsembleName,
    what: &str,
) -> Error {
    let announced = match lease_and_fencing::announced(context.cluster, name).await {
        Err(fault) if fault.is_not_found() => return deleted_error(name),
        Err(fault) => return fault.into(),
        Ok(announced) => announced,
    };
    let refusal = preempted_refusal(announced.as_ref(), context.cluster.now());
    let text = format!("cannot {what} ensemble {name}: {refusal}");
    let status = command!("kubectl zk status {}", name);
    Error::new(Kind::Refused, text).hint(status)
}

/// Describes how the lease was lost. Of two `scale` targets, the later one wins.
pub(crate) fn preempted_refusal(announced: Option<&Announcement>, now: i64) -> Refusal {
    match announced {
        Some(other) if other.aim.verb == Operation::Scale => Refusal::Superseded {
            voters: other.aim.voters.unwrap_or(0).into(),
            observers: other.aim.observers.unwrap_or(0).into(),
        },
        Some(other) => Refusal::TakenOver(other.describe(now)),
        None => Refusal::Ended,
    }
}

/// The timeout for acquiring or releasing the lease.
pub(crate) const LEASE_TIMEOUT: Duration = Duration::from_secs(60);

/// The timeout for abandoning the lease. It is short because the user who interrupted the command
/// is waiting.
const ABANDON_TIMEOUT: Duration = Duration::from_secs(3);

/// The renewal interval in seconds.
const RENEW_SECONDS: i64 = LEASE_DURATION_SECS / 4;

/// The lease on an announced change that this command drives.
pub(crate) struct ChangeLease<'a> {
    context: &'a Context<'a>,
    name: &'a EnsembleName,
    change: RefCell<Announcement>,
    /// Whether a request that may have changed the ensemble was sent.
    begun: Cell<bool>,
    /// The Unix time of the last renewal.
    renewed_at: Cell<i64>,
    /// The abandoned change that is announced again after this one.
    overtaken: Option<Box<Announcement>>,
}

impl<'a> ChangeLease<'a> {
    /// Wraps a change that is already announced.
    pub(crate) fn new(
        context: &'a Context<'a>,
        name: &'a EnsembleName,
        change: Announcement,
        begun: bool,
    ) -> Self {
        Self {
            context,
            name,
            overtaken: change.suspended.clone(),
            change: RefCell::new(change),
            begun: Cell::new(begun),
            renewed_at: Cell::new(0),
        }
    }

    pub(crate) fn id(&self) -> String {
        self.change.borrow().id.clone()
    }

    pub(crate) fn change(&self) -> Announcement {
        self.change.borrow().clone()
    }

    /// Replaces the announcement with `next` under a new id. This preempts any other command that
    /// drives the same change, so it cannot write the old announcement back. Fails if the lease was
    /// lost.
    pub(crate) async fn reannounce(&self, next: Announcement) -> Result<(), Error> {
        let (id, cluster) = (self.id(), self.context.cluster);
        let next = Announcement {
            id: change_id()?,
            seen: cluster.now(),
            ..next
        };
        while replace_announced(cluster, self.fence_token(&id), |_| Some(next.clone())).await?
            != Some(Written::Done)
        {
            check_fence(cluster, self.fence_token(&id)).await?;
        }
        self.change.replace(next);
        Ok(())
    }

    /// Returns the token that makes requests conditional on this lease.
    pub(crate) fn fence_token<'b>(&self, id: &'b str) -> Fence<'b>
    where
        'a: 'b,
    {
        Fence {
            name: self.name,
            id,
        }
    }

    /// Writes to the objects that the change relies on, so that delayed requests of an earlier
    /// change conflict.
    pub(crate) async fn fence(&self, scope: FenceScope) -> Result<(), Error> {
        let (id, cluster) = (self.id(), self.context.cluster);
        retry_transient(|| async {
            lease_and_fencing::fence(cluster, self.fence_token(&id), scope)
                .await
                .map(Some)
        })
        .await
    }

    /// Records that the ensemble may be modified from now on.
    pub(crate) fn mark_begun(&self) {
        self.begun.set(true);
    }

    /// Returns true if the observation still shows this announcement.
    pub(crate) fn is_held_in(&self, seen: &Observed) -> bool {
        let id = &self.change.borrow().id;
        seen.change.as_ref().is_some_and(|change| change.id == *id)
    }

    /// Like `is_held_in`, but also works for a user who may get the intent but not list it.
    pub(crate) async fn check_held_in(&self, seen: &Observed) -> bool {
        let unseen = |right: &Permission| right.is("list", "configmaps");
        if !seen.missing_rights.iter().any(unseen) {
            return self.is_held_in(seen);
        }
        let id = self.id();
        !has_change_ended(self.context.cluster, Some(self.fence_token(&id))).await
    }

    /// Returns true if the API server confirms that the lease is still held.
    pub(crate) async fn is_held(&self) -> bool {
        let id = self.id();
        check_fence(self.context.cluster, self.fence_token(&id))
            .await
            .is_ok()
    }

    /// Renews the lease if that is due. A lost renewal is harmless, because it only informs other
    /// commands.
    pub(crate) async fn renew(&self, seen: &Observed) {
        let now = self.context.cluster.now();
        let due = |existing: &Announcement| {
            existing.seen.max(self.renewed_at.get()) + RENEW_SECONDS <= now
        };
        let due = |existing: &Announcement| self.is_held_in(seen) && due(existing) || existing.left;
        let Some(existing) = seen.change.as_ref().filter(|it| due(it)) else {
            return;
        };
        // Later observations may not show this renewal yet.
        self.renewed_at.set(now);
        let change = Announcement {
            seen: now,
            left: false,
            ..existing.clone()
        };
        let _ = lease_and_fencing::announce(
            self.context.cluster,
            self.name,
            Some(existing),
            Some(&change),
        )
        .await;
    }

    /// Renews the lease while `work` runs, and cancels `work` if the lease is lost.
    pub(crate) async fn hold_during<T>(
        &self,
        work: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let (id, cluster) = (self.id(), self.context.cluster);
        let renewed = |existing| {
            Some(Announcement {
                seen: cluster.now(),
                left: false,
                ..existing
            })
        };
        let lost = async {
            loop {
                tokio::time::sleep(Duration::from_secs(RENEW_SECONDS.unsigned_abs())).await;
                let renewal = replace_announced(cluster, self.fence_token(&id), renewed).await;
                if renewal.map_or_else(|fault| fault.is_not_found(), |it| it.is_none()) {
                    break;
                }
            }
        };
        tokio::select! {
            biased;
            () = Box::pin(lost) => Err(preempted_error(self.context, self.name, "change").await),
            result = work => result,
        }
    }

    /// Like `hand_back`, but judges by `seen`, and updates its announcement.
    pub(crate) async fn release_and_update(&self, seen: &mut Observed) -> Result<(), Error> {
        let next = self.overtaken.as_deref();
        let next = next.filter(|it| classify_change(it, seen) != ChangeState::Over);
        retry_transient(|| self.replace(move |_| next.cloned())).await?;
        if self.is_held_in(seen) {
            seen.change = next.cloned();
        }
        Ok(())
    }

    /// Clears the announcement of a completed change.
    pub(crate) async fn release(&self) -> Result<(), Error> {
        retry_transient(|| self.replace(|_| None)).await
    }

    /// Like `release`, but announces the overtaken change again unless it is complete by now.
    pub(crate) async fn hand_back(&self) -> Result<(), Error> {
        let mut next = self.overtaken.as_deref();
        if let Some(change) = next
            && let Ok(Some(mut seen)) = Box::pin(observe_change(self.context, self.name)).await
        {
            seen.change = Some(change.clone());
            next = next.filter(|it| classify_change(it, &seen) != ChangeState::Over);
        }
        retry_transient(|| self.replace(move |_| next.cloned())).await
    }

    /// Runs `work`, and abandons the lease if it fails.
    pub(crate) async fn abandon_on_error<T>(
        &self,
        work: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let result = work.await;
        if result.is_err() {
            self.abandon().await;
        }
        result
    }

    /// Records that this command exits with its change unfinished. Withdraws the announcement if no
    /// command can have modified anything.
    pub(crate) async fn abandon(&self) {
        let left = |existing: Announcement| {
            let stays = self.begun.get() || existing.continued;
            let own = stays.then_some(Announcement {
                left: self.begun.get() || existing.left,
                ..existing
            });
            own.or_else(|| self.overtaken.as_deref().cloned())
        };
        // Best effort: other commands notice the missing renewals anyway.
        let farewell = poll::within(ABANDON_TIMEOUT, || async {
            Ok::<_, Error>(self.replace(left).await.unwrap_or(Some(())))
        });
        drop(farewell.await);
    }

    /// Replaces the announcement if it still belongs to this lease. Returns `None` after a write
    /// conflict.
    async fn replace(
        &self,
        by: impl FnOnce(Announcement) -> Option<Announcement>,
    ) -> Result<Option<()>, Fault> {
        let id = self.id();
        let cluster = self.context.cluster;
        match replace_announced(cluster, self.fence_token(&id), by).await {
            Ok(None | Some(Written::Done)) => Ok(Some(())),
            Ok(Some(Written::Stale)) => Ok(None),
            Err(fault) if fault.is_not_found() => Ok(Some(())),
            Err(fault) => Err(fault),
        }
    }
}

/// Repeats `attempt` until it succeeds, tolerating transient faults.
async fn retry_transient<F>(attempt: impl Fn() -> F) -> Result<(), Error>
where
    F: Future<Output = Result<Option<()>, Fault>>,
{
    let last_fault = LastTransientFault::default();
    let done = poll::until(LEASE_TIMEOUT, || async {
        last_fault.record(attempt().await)
    });
    done.await
        .map_err(|error| last_fault.replace_timeout(error))
}

/// Fails if another command holds this lease, and this one must not join it.
pub(crate) fn require_turn(change: &Announcement, mode: LeaseMode, now: i64) -> Result<(), Error> {
    if mode == LeaseMode::Exclusive && change.is_lease_held(now) {
        return Err(Error::new(Kind::Refused, change.describe(now)).caused_by(Setback::OtherRun));
    }
    Ok(())
}
