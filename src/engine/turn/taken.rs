//! A change that is announced, and a command's to drive: keeps the announcement alive, and clears it after the last step. Must
//! not know how it was announced, nor what is changed.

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

/// How long it may take to announce a change, and to clear it.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);

/// How long it may take to record that a command ends: the user who ended it is waiting.
const FAREWELL: Duration = Duration::from_secs(3);

/// After how many seconds a command says again that it drives its change.
const ALIVE: i64 = SILENCE / 4;

/// A change that is announced, and this command's to drive.
pub(crate) struct Taken<'a> {
    context: &'a Context<'a>,
    name: &'a EnsembleName,
    change: RefCell<Change>,
    /// Whether anything was sent that may have changed something.
    begun: Cell<bool>,
    /// When it was recorded last that a command drives it, in seconds since 1970.
    told: Cell<i64>,
}

impl<'a> Taken<'a> {
    /// One that is announced already.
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

    /// Identifies it.
    pub(crate) fn id(&self) -> String {
        self.change.borrow().id.clone()
    }

    /// As it was announced.
    pub(crate) fn change(&self) -> Change {
        self.change.borrow().clone()
    }

    /// Announces this in its place, under a new id: whoever drives the same change is overtaken, and cannot write the old text
    /// back.
    ///
    /// # Errors
    /// Any fault; another change is announced.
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

    /// By which requests are held to it.
    pub(crate) fn held<'b>(&self, id: &'b str) -> Held<'b>
    where
        'a: 'b,
    {
        Held {
            name: self.name,
            id,
        }
    }

    /// Writes to what the change relies on.
    ///
    /// # Errors
    /// A fault that does not pass.
    pub(crate) async fn fence(&self, relied: Relied) -> Result<(), Error> {
        let (id, cluster) = (self.id(), self.context.cluster);
        patiently(|| async { cluster.fence(self.held(&id), relied).await.map(Some) }).await
    }

    /// From now on something may have changed.
    pub(crate) fn begins(&self) {
        self.begun.set(true);
    }

    /// Whether what was seen is this change still.
    pub(crate) fn is_in(&self, seen: &Observed) -> bool {
        let id = &self.change.borrow().id;
        seen.change.as_ref().is_some_and(|change| change.id == *id)
    }

    /// The same for a user who may read the intent but not list it.
    pub(crate) async fn is_still_in(&self, seen: &Observed) -> bool {
        let unseen = |right: &Right| right.is("list", "configmaps");
        if !seen.missing_rights.iter().any(unseen) {
            return self.is_in(seen);
        }
        let id = self.id();
        !self.context.cluster.has_ended(Some(self.held(&id))).await
    }

    /// Whether it is known to be announced still, now.
    pub(crate) async fn is_held(&self) -> bool {
        let id = self.id();
        self.context.cluster.hold(self.held(&id)).await.is_ok()
    }

    /// Records from time to time that a command drives it. It does no harm if that is lost: it only informs others.
    pub(crate) async fn is_alive(&self, seen: &Observed) {
        let now = self.context.cluster.now();
        let due = |there: &Change| there.seen.max(self.told.get()) + ALIVE <= now;
        let due = |there: &Change| self.is_in(seen) && due(there) || there.left;
        let Some(there) = seen.change.as_ref().filter(|it| due(it)) else {
            return;
        };
        // What was seen may be older than that.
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

    /// Clears it: all that it was for is done.
    ///
    /// # Errors
    /// A fault that does not pass.
    pub(crate) async fn end(&self, seen: &mut Observed) -> Result<(), Error> {
        self.ends().await?;
        if self.is_in(seen) {
            seen.change = None;
        }
        Ok(())
    }

    /// The same, without showing anything.
    ///
    /// # Errors
    /// A fault that does not pass.
    pub(crate) async fn ends(&self) -> Result<(), Error> {
        patiently(|| self.replace(|_| None)).await
    }

    /// Runs the change; if it fails, records that no command drives it any more.
    ///
    /// # Errors
    /// Its own.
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

    /// Says that this command ends before its change does; if no command can have done anything, takes it back.
    pub(crate) async fn leave(&self) {
        let left = |there: Change| {
            let stays = self.begun.get() || there.continued;
            stays.then_some(Change {
                left: self.begun.get() || there.left,
                ..there
            })
        };
        // Later readers see no sign of life in any case.
        let farewell = poll::within(FAREWELL, || async {
            Ok::<_, Error>(self.replace(left).await.unwrap_or(Some(())))
        });
        drop(farewell.await);
    }

    /// Replaces the announcement, if it is this change's still. Nothing where someone else was quicker.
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

/// Tries until it is done, while the faults may pass.
async fn patiently<F>(attempt: impl Fn() -> F) -> Result<(), Error>
where
    F: Future<Output = Result<Option<()>, Fault>>,
{
    let passing = Passing::default();
    let done = poll::until(PATIENCE, || async { passing.tried(attempt().await) });
    done.await.map_err(|error| passing.instead_of(error))
}
