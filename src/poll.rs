//! The polling loop: repeats a step until it completes, the deadline passes or a signal arrives.
//!
//! The step defines the condition to wait for. No progress is stored between rounds, so rerunning a
//! command resumes where it stopped.

mod ended;

use std::cell::Cell;
use std::cell::RefCell;
use std::future::Future;
use std::time::Duration;

use futures::FutureExt as _;
use futures::StreamExt as _;
use futures::future::join;
use futures::stream::BoxStream;
use tokio::time::Instant;

pub use crate::poll::ended::Ended;
pub use crate::poll::ended::signal;

/// The initial polling interval, a trade-off between API server load and responsiveness.
const FIRST: Duration = Duration::from_millis(150);

/// The maximum interval, reached while nothing changes.
const LONGEST: Duration = Duration::from_secs(1);

/// The interval after a step that takes effect immediately.
const AT_ONCE: Duration = Duration::from_millis(5);

/// The maximum interval while expecting a change that no watch reports, and how long that limit
/// applies.
const NEAR: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(10));

/// The minimum interval, regardless of notifications, while completion is seconds away.
const FAR: Duration = Duration::from_millis(600);

/// Notifications that something may have changed. The stream ends if watching is not possible.
pub(crate) type News = BoxStream<'static, ()>;

/// The polling interval. It grows with each round and resets after a change. A change notification
/// ends the wait early.
pub struct Pace {
    next: Cell<Duration>,
    seen: RefCell<String>,
    changed: Cell<Instant>,
    news: RefCell<Option<News>>,
    quiet: Cell<bool>,
    far: Cell<bool>,
}

impl Default for Pace {
    fn default() -> Self {
        Self {
            next: Cell::new(FIRST),
            seen: RefCell::default(),
            changed: Cell::new(Instant::now()),
            news: RefCell::default(),
            quiet: Cell::new(false),
            far: Cell::new(false),
        }
    }
}

impl Pace {
    /// Wakes on notifications, and polls less often between them.
    pub(crate) fn told_by(news: News) -> Self {
        Self {
            news: RefCell::new(Some(news)),
            ..Self::default()
        }
    }

    /// Keeps the next wait short, because completion is near.
    pub(crate) fn hurry(&self) {
        self.next.set(FIRST);
    }

    /// Polls again almost at once, after an action that the next observation will show.
    pub(crate) fn go_on(&self) {
        self.next.set(AT_ONCE);
    }

    /// Caps the next wait, unless nothing has changed for a while.
    pub(crate) fn expect(&self) {
        let (longest, patience) = NEAR;
        if self.changed.get().elapsed() < patience {
            self.next.set(self.next.get().min(longest));
        }
    }

    /// Batches notifications during the next wait, because completion is seconds away.
    pub(crate) fn relax(&self) {
        self.far.set(true);
    }

    /// Records a fingerprint of the observed state, and resets the interval if it changed.
    pub(crate) fn saw(&self, now: String) {
        if self.seen.replace(now) != *self.seen.borrow() {
            self.next.set(FIRST);
            self.changed.set(Instant::now());
        }
    }

    /// Whether the watch was active during the last wait and reported nothing.
    pub(crate) fn is_quiet(&self) -> bool {
        self.quiet.get()
    }

    async fn wait(&self) {
        let now = self.next.get();
        let least = if self.far.take() { FAR } else { now.min(FIRST) };
        self.quiet.set(true);
        let told = self.listen(now);
        let (news, ()) = join(told, tokio::time::sleep(least)).await;
        let news = news.and_then(|news| self.heard(news));
        if news.is_none() {
            self.quiet.set(false);
            tokio::time::sleep(now.saturating_sub(least)).await;
        }
        let longer = if news.is_some() { now * 2 } else { now * 5 / 4 };
        self.next.set(longer.clamp(FIRST, LONGEST));
        self.news.replace(news);
    }

    /// Waits up to `longest` for a notification. Returns the stream unless it has ended.
    async fn listen(&self, longest: Duration) -> Option<News> {
        let mut news = self.news.take()?;
        if let Ok(told) = tokio::time::timeout(longest, news.next()).await {
            self.quiet.set(false);
            told?;
        }
        Some(news)
    }

    /// Drains pending notifications, since one observation covers them all.
    fn heard(&self, mut news: News) -> Option<News> {
        while let Some(told) = news.next().now_or_never() {
            self.quiet.set(false);
            told?;
        }
        Some(news)
    }
}

/// Runs `step` until it returns a value.
///
/// # Errors
/// The step fails, `timeout` passes, or a signal arrives.
pub async fn until<T, E, F>(timeout: Duration, step: impl FnMut() -> F) -> Result<T, E>
where
    F: Future<Output = Result<Option<T>, E>>,
    E: From<Ended>,
{
    until_at(&Pace::default(), timeout, step).await
}

/// Like `until`, with an interval that the step can adjust through `pace`.
pub(crate) async fn until_at<T, E, F>(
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
pub async fn within<T, E, F>(timeout: Duration, step: impl FnMut() -> F) -> Result<T, E>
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
    let rounds = async {
        loop {
            if let Some(value) = step().await? {
                return Ok(value);
            }
            pace.wait().await;
        }
    };
    let result = tokio::time::timeout(timeout, rounds).await;
    result.unwrap_or_else(|_| Err(E::from(Ended::Deadline(timeout))))
}

#[cfg(test)]
mod tests;
