//! An acquired change lease: renews the announcement, and clears it after the last step.

use std::cell::Cell;
use std::cell::RefCell;
use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::change::announce::Held;
use crate::cluster::change::announce::Relied;
use crate::cluster::change::intent::Written;
use crate::engine::Context;
use crate::engine::identity::change_id;
use crate::engine::turn::passing::Passing;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Right;
use crate::ensemble::change::Change;
use crate::ensemble::change::SILENCE;
use crate::error::Error;
use crate::poll;

/// The timeout for acquiring or releasing the lease.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);

/// The timeout for abandoning the lease. It is short because the user who interrupted the command
/// is waiting.
const FAREWELL: Duration = Duration::from_secs(3);

/// The renewal interval in seconds.
const ALIVE: i64 = SILENCE / 4;

/// The lease on an announced change that this command drives.
pub(crate) struct Taken<'a> {
    context: &'a Context<'a>,
    name: &'a EnsembleName,
    change: RefCell<Change>,
    /// Whether a request that may have changed the ensemble was sent.
    begun: Cell<bool>,
    /// The Unix time of the last renewal.
    told: Cell<i64>,
}

impl<'a> Taken<'a> {
    /// Wraps a change that is already announced.
    pub(crate) fn new(
        context: &'a Context<'a>,
        name: &'a EnsembleName,
        change: Change,
        begun: bool,
    ) -> Self {
        Self {
            context,
            name,
            change: RefCell::new(change),
            begun: Cell::new(begun),
            told: Cell::new(0),
        }
    }

    pub(crate) fn id(&self) -> String {
        self.change.borrow().id.clone()
    }

    pub(crate) fn change(&self) -> Change {
        self.change.borrow().clone()
    }

    /// Replaces the announcement with `next` under a new id. This preempts any other command that
    /// drives the same change, so it cannot write the old announcement back. Fails if the lease was
    /// lost.
    pub(crate) async fn becomes(&self, next: Change) -> Result<(), Error> {
        let (id, cluster) = (self.id(), self.context.cluster);
        let next = Change {
            id: change_id()?,
            seen: cluster.now(),
            ..next
        };
        while cluster
            .replace_announced(self.held(&id), |_| Some(next.clone()))
            .await?
            != Some(Written::Done)
        {
            cluster.hold(self.held(&id)).await?;
        }
        self.change.replace(next);
        Ok(())
    }

    /// Returns the token that makes requests conditional on this lease.
    pub(crate) fn held<'b>(&self, id: &'b str) -> Held<'b>
    where
        'a: 'b,
    {
        Held {
            name: self.name,
            id,
        }
    }

    /// Writes to the objects that the change relies on, so that delayed requests of an earlier
    /// change conflict.
    pub(crate) async fn fence(&self, relied: Relied) -> Result<(), Error> {
        let (id, cluster) = (self.id(), self.context.cluster);
        patiently(|| async { cluster.fence(self.held(&id), relied).await.map(Some) }).await
    }

    /// Records that the ensemble may be modified from now on.
    pub(crate) fn begins(&self) {
        self.begun.set(true);
    }

    /// Returns true if the observation still shows this announcement.
    pub(crate) fn is_in(&self, seen: &Observed) -> bool {
        let id = &self.change.borrow().id;
        seen.change.as_ref().is_some_and(|change| change.id == *id)
    }

    /// Like `is_held_in`, but also works for a user who may get the intent but not list it.
    pub(crate) async fn is_still_in(&self, seen: &Observed) -> bool {
        let unseen = |right: &Right| right.is("list", "configmaps");
        if !seen.missing_rights.iter().any(unseen) {
            return self.is_in(seen);
        }
        let id = self.id();
        !self.context.cluster.has_ended(Some(self.held(&id))).await
    }

    /// Returns true if the API server confirms that the lease is still held.
    pub(crate) async fn is_held(&self) -> bool {
        let id = self.id();
        self.context.cluster.hold(self.held(&id)).await.is_ok()
    }

    /// Renews the lease if that is due. A lost renewal is harmless, because it only informs other
    /// commands.
    pub(crate) async fn is_alive(&self, seen: &Observed) {
        let now = self.context.cluster.now();
        let due = |there: &Change| there.seen.max(self.told.get()) + ALIVE <= now;
        let due = |there: &Change| self.is_in(seen) && due(there) || there.left;
        let Some(there) = seen.change.as_ref().filter(|it| due(it)) else {
            return;
        };
        // Later observations may not show this renewal yet.
        self.told.set(now);
        let change = Change {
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
    pub(crate) async fn end(&self, seen: &mut Observed) -> Result<(), Error> {
        self.ends().await?;
        if self.is_in(seen) {
            seen.change = None;
        }
        Ok(())
    }

    /// Clears the announcement of a completed change.
    pub(crate) async fn ends(&self) -> Result<(), Error> {
        patiently(|| self.replace(|_| None)).await
    }

    /// Runs `work`, and abandons the lease if it fails.
    pub(crate) async fn leaving_on_error<T>(
        &self,
        work: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let result = work.await;
        if result.is_err() {
            self.leave().await;
        }
        result
    }

    /// Records that this command exits with its change unfinished. Withdraws the announcement if no
    /// command can have modified anything.
    pub(crate) async fn leave(&self) {
        let left = |there: Change| {
            let stays = self.begun.get() || there.continued;
            stays.then_some(Change {
                left: self.begun.get() || there.left,
                ..there
            })
        };
        // Best effort: other commands notice the missing renewals anyway.
        let farewell = poll::within(FAREWELL, || async {
            Ok::<_, Error>(self.replace(left).await.unwrap_or(Some(())))
        });
        drop(farewell.await);
    }

    /// Replaces the announcement if it still belongs to this lease. Returns `None` after a write
    /// conflict.
    async fn replace(
        &self,
        by: impl FnOnce(Change) -> Option<Change>,
    ) -> Result<Option<()>, Fault> {
        let id = self.id();
        let cluster = self.context.cluster;
        match cluster.replace_announced(self.held(&id), by).await {
            Ok(None | Some(Written::Done)) => Ok(Some(())),
            Ok(Some(Written::Stale)) => Ok(None),
            Err(fault) if fault.is_not_found() => Ok(Some(())),
            Err(fault) => Err(fault),
        }
    }
}

/// Repeats `attempt` until it succeeds, tolerating transient faults.
async fn patiently<F>(attempt: impl Fn() -> F) -> Result<(), Error>
where
    F: Future<Output = Result<Option<()>, Fault>>,
{
    let passing = Passing::default();
    let done = poll::until(PATIENCE, || async { passing.tried(attempt().await) });
    done.await.map_err(|error| passing.instead_of(error))
}
