//! The polling loop: repeats a step until it completes, the deadline passes or a signal arrives.
//! It has the polling intervals, which back off while nothing changes.
//!
//! The step defines the condition to wait for. No progress is stored between rounds, so rerunning a
//! command resumes where it stopped.

pub(crate) mod cancellation;

use std::cell::Cell;
use std::cell::RefCell;
use std::future::Future;
use std::pin::pin;
use std::time::Duration;

use futures::FutureExt as _;
use futures::StreamExt as _;
use futures::future::join;
use futures::stream::BoxStream;
use tokio::time::Instant;

pub(crate) use crate::poll::cancellation::Ended;
pub(crate) use crate::poll::cancellation::signal;

/// The initial polling interval, a trade-off between API server load and responsiveness.
const INITIAL_INTERVAL: Duration = Duration::from_millis(150);

/// The maximum interval, reached while nothing changes.
const MAX_INTERVAL: Duration = Duration::from_secs(1);

/// The interval after a step that takes effect immediately.
const IMMEDIATE_INTERVAL: Duration = Duration::from_millis(5);

/// The maximum interval while expecting a change that no watch reports, and how long that limit
/// applies.
const EXPECTED_CHANGE_LIMITS: (Duration, Duration) =
    (Duration::from_millis(250), Duration::from_secs(10));

/// The minimum interval, regardless of notifications, while completion is seconds away.
const RELAXED_INTERVAL: Duration = Duration::from_millis(600);

/// Notifications that something may have changed. The stream ends if watching is not possible.
pub(crate) type Notifications = BoxStream<'static, ()>;

/// The polling interval. It grows with each round and resets after a change. A change notification
/// ends the wait early.
pub(crate) struct Pace {
    next: Cell<Duration>,
    fingerprint: RefCell<String>,
    changed: Cell<Instant>,
    notifications: RefCell<Option<Notifications>>,
    quiet: Cell<bool>,
    relaxed: Cell<bool>,
    extra_time: Cell<Duration>,
}

impl Default for Pace {
    fn default() -> Self {
        Self {
            next: Cell::new(INITIAL_INTERVAL),
            fingerprint: RefCell::default(),
            changed: Cell::new(Instant::now()),
            notifications: RefCell::default(),
            quiet: Cell::new(false),
            relaxed: Cell::new(false),
            extra_time: Cell::default(),
        }
    }
}

impl Pace {
    /// Wakes on notifications, and polls less often between them.
    pub(crate) fn with_notifications(notifications: Notifications) -> Self {
        Self {
            notifications: RefCell::new(Some(notifications)),
            ..Self::default()
        }
    }

    /// Keeps the next wait short, because completion is near.
    pub(crate) fn hurry(&self) {
        self.next.set(INITIAL_INTERVAL);
    }

    /// Polls again almost at once, after an action that the next observation will show.
    pub(crate) fn skip_wait(&self) {
        self.next.set(IMMEDIATE_INTERVAL);
    }

    /// Caps the next wait, unless nothing has changed for a while.
    pub(crate) fn expect_change(&self) {
        let (longest, patience) = EXPECTED_CHANGE_LIMITS;
        if self.changed.get().elapsed() < patience {
            self.next.set(self.next.get().min(longest));
        }
    }

    /// Batches notifications during the next wait, because completion is seconds away.
    pub(crate) fn relax(&self) {
        self.relaxed.set(true);
    }

    /// Lets the loop outlast its timeout by `time`. The longest such time counts.
    pub(crate) fn allow(&self, time: Duration) {
        self.extra_time.set(self.extra_time.get().max(time));
    }

    /// Records a fingerprint of the observed state, and resets the interval if it changed.
    pub(crate) fn record_state(&self, now: String) {
        if self.fingerprint.replace(now) != *self.fingerprint.borrow() {
            self.next.set(INITIAL_INTERVAL);
            self.changed.set(Instant::now());
        }
    }

    /// Whether the watch was active during the last wait and reported nothing.
    pub(crate) fn is_quiet(&self) -> bool {
        self.quiet.get()
    }

    async fn wait(&self) {
        let now = self.next.get();
        let least = if self.relaxed.take() {
            RELAXED_INTERVAL
        } else {
            now.min(INITIAL_INTERVAL)
        };
        self.quiet.set(true);
        let told = self.listen(now);
        let (notifications, ()) = join(told, tokio::time::sleep(least)).await;
        let notifications = notifications.and_then(|notifications| self.drain(notifications));
        if notifications.is_none() {
            self.quiet.set(false);
            tokio::time::sleep(now.saturating_sub(least)).await;
        }
        let longer = if notifications.is_some() {
            now * 2
        } else {
            now * 5 / 4
        };
        self.next.set(longer.clamp(INITIAL_INTERVAL, MAX_INTERVAL));
        self.notifications.replace(notifications);
    }

    /// Waits up to `longest` for a notification. Returns the stream unless it has ended.
    async fn listen(&self, longest: Duration) -> Option<Notifications> {
        let mut notifications = self.notifications.take()?;
        if let Ok(told) = tokio::time::timeout(longest, notifications.next()).await {
            self.quiet.set(false);
            told?;
        }
        Some(notifications)
    }

    /// Drains pending notifications, since one observation covers them all.
    fn drain(&self, mut notifications: Notifications) -> Option<Notifications> {
        while let Some(told) = notifications.next().now_or_never() {
            self.quiet.set(false);
            told?;
        }
        Some(notifications)
    }
}

/// Runs `step` until it returns a value.
///
/// # Errors
/// The step fails, `timeout` passes, or a signal arrives.
pub(crate) async fn until<T, E, F>(timeout: Duration, step: impl FnMut() -> F) -> Result<T, E>
where
    F: Future<Output = Result<Option<T>, E>>,
    E: From<Ended>,
{
    until_with_pace(&Pace::default(), timeout, step).await
}

/// Like `until`, with an interval that the step can adjust through `pace`.
pub(crate) async fn until_with_pace<T, E, F>(
    pace: &Pace,
    timeout: Duration,
    step: impl FnMut() -> F,
) -> Result<T, E>
where
    F: Future<Output = Result<Option<T>, E>>,
    E: From<Ended>,
{
    tokio::select! {
        biased;
        ended = signal() => Err(E::from(ended)),
        result = rounds(pace, timeout, step) => result,
    }
}

/// Like `until`, but installs no signal handlers.
///
/// # Errors
/// The step fails, or `timeout` passes.
pub(crate) async fn within<T, E, F>(timeout: Duration, step: impl FnMut() -> F) -> Result<T, E>
where
    F: Future<Output = Result<Option<T>, E>>,
    E: From<Ended>,
{
    rounds(&Pace::default(), timeout, step).await
}

async fn rounds<T, E, F>(
    pace: &Pace,
    timeout: Duration,
    mut step: impl FnMut() -> F,
) -> Result<T, E>
where
    F: Future<Output = Result<Option<T>, E>>,
    E: From<Ended>,
{
    let mut rounds = pin!(async {
        loop {
            if let Some(value) = step().await? {
                return Ok(value);
            }
            pace.wait().await;
        }
    });
    let mut waited = Duration::ZERO;
    let mut left = timeout;
    loop {
        if let Ok(result) = tokio::time::timeout(left, &mut rounds).await {
            return result;
        }
        waited += left;
        left = (timeout + pace.extra_time.get()).saturating_sub(waited);
        if left.is_zero() {
            return Err(E::from(Ended::Deadline(waited)));
        }
    }
}

/// Sleeps, unless a signal arrives first.
pub(crate) async fn pause(duration: Duration) -> Result<(), Ended> {
    tokio::time::timeout(duration, signal())
        .await
        .map_or(Ok(()), Err)
}
#[cfg(test)]
mod tests;
