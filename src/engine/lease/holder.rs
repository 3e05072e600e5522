//! An acquired change lease: renews the announcement, and clears it after the last step.

use std::cell::Cell;
use std::cell::RefCell;
use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::change::announcement::Fence;
use crate::cluster::change::announcement::FenceScope;
use crate::cluster::change::intent::Written;
use crate::engine::Context;
use crate::engine::identity::change_id;
use crate::engine::retry::LastTransientFault;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::LEASE_DURATION_SECS;
use crate::error::Error;
use crate::poll;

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
        while cluster
            .replace_announced(self.fence_token(&id), |_| Some(next.clone()))
            .await?
            != Some(Written::Done)
        {
            cluster.check_fence(self.fence_token(&id)).await?;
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
    pub(crate) async fn fence(&self, relied: FenceScope) -> Result<(), Error> {
        let (id, cluster) = (self.id(), self.context.cluster);
        retry_transient(|| async { cluster.fence(self.fence_token(&id), relied).await.map(Some) })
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
        !self
            .context
            .cluster
            .has_ended(Some(self.fence_token(&id)))
            .await
    }

    /// Returns true if the API server confirms that the lease is still held.
    pub(crate) async fn is_held(&self) -> bool {
        let id = self.id();
        self.context
            .cluster
            .check_fence(self.fence_token(&id))
            .await
            .is_ok()
    }

    /// Renews the lease if that is due. A lost renewal is harmless, because it only informs other
    /// commands.
    pub(crate) async fn renew(&self, seen: &Observed) {
        let now = self.context.cluster.now();
        let due =
            |there: &Announcement| there.seen.max(self.renewed_at.get()) + RENEW_SECONDS <= now;
        let due = |there: &Announcement| self.is_held_in(seen) && due(there) || there.left;
        let Some(there) = seen.change.as_ref().filter(|it| due(it)) else {
            return;
        };
        // Later observations may not show this renewal yet.
        self.renewed_at.set(now);
        let change = Announcement {
            seen: now,
            left: false,
            ..there.clone()
        };
        let _ = self
            .context
            .cluster
            .announce(self.name, Some(there), Some(&change))
            .await;
    }

    /// Releases the lease and removes its announcement from `seen`.
    pub(crate) async fn release_and_update(&self, seen: &mut Observed) -> Result<(), Error> {
        self.release().await?;
        if self.is_held_in(seen) {
            seen.change = None;
        }
        Ok(())
    }

    /// Clears the announcement of a completed change.
    pub(crate) async fn release(&self) -> Result<(), Error> {
        retry_transient(|| self.replace(|_| None)).await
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
        let left = |there: Announcement| {
            let stays = self.begun.get() || there.continued;
            stays.then_some(Announcement {
                left: self.begun.get() || there.left,
                ..there
            })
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
        match cluster.replace_announced(self.fence_token(&id), by).await {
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
    let passing = LastTransientFault::default();
    let done = poll::until(LEASE_TIMEOUT, || async { passing.record(attempt().await) });
    done.await.map_err(|error| passing.replace_timeout(error))
}
