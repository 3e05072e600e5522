//! Floor 3: the loop. Look, decide, act, look again, until it is done, or the deadline or a signal ends it.
//!
//! Knows nothing about what is waited for: that is up to the step. Nothing is kept between two rounds, so running the same
//! command again continues where this one stopped.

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

/// How long after the first look the next one is. Shorter makes the API server work, longer makes people wait.
const FIRST: Duration = Duration::from_millis(150);

/// The longest that it becomes while nothing changes.
const LONGEST: Duration = Duration::from_secs(1);

/// How long it is after a step that brings its own end about.
const AT_ONCE: Duration = Duration::from_millis(5);

/// The longest that it becomes while something is about to happen that no news tell of, and for how long that is expected.
const NEAR: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(10));

/// How long it is at least, whatever the news, while the end is seconds away.
const FAR: Duration = Duration::from_millis(600);

/// Tells that something may have changed; it ends where nobody can tell.
pub(crate) type News = BoxStream<'static, ()>;

/// How long after one look the next one is: longer each time, and short again after a change. News of a change end the wait.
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
    /// The pace of one who is told of changes: between them it looks less often.
    pub(crate) fn told_by(news: News) -> Self {
        Self {
            news: RefCell::new(Some(news)),
            ..Self::default()
        }
    }

    /// Keeps the next wait short: the end is near.
    pub(crate) fn hurry(&self) {
        self.next.set(FIRST);
    }

    /// There is nothing to wait for: something was done, and the next look shows it.
    pub(crate) fn go_on(&self) {
        self.next.set(AT_ONCE);
    }

    /// Keeps the next wait from growing long, unless nothing has changed for a while.
    pub(crate) fn expect(&self) {
        let (longest, patience) = NEAR;
        if self.changed.get().elapsed() < patience {
            self.next.set(self.next.get().min(longest));
        }
    }

    /// Lets news gather during the next wait: the end is seconds away.
    pub(crate) fn relax(&self) {
        self.far.set(true);
    }

    /// What was seen, as text that differs after a change.
    pub(crate) fn saw(&self, now: String) {
        if self.seen.replace(now) != *self.seen.borrow() {
            self.next.set(FIRST);
            self.changed.set(Instant::now());
        }
    }

    /// Whether news could have come during the last wait, and none did.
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

    /// Waits for news, at most so long; gives who tells them, if more may come.
    async fn listen(&self, longest: Duration) -> Option<News> {
        let mut news = self.news.take()?;
        if let Ok(told) = tokio::time::timeout(longest, news.next()).await {
            self.quiet.set(false);
            told?;
        }
        Some(news)
    }

    /// What has come meanwhile is heard: one look is for all of it.
    fn heard(&self, mut news: News) -> Option<News> {
        while let Some(told) = news.next().now_or_never() {
            self.quiet.set(false);
            told?;
        }
        Some(news)
    }
}

/// Runs `step` until it gives a value, at most for `timeout`, or until a signal comes.
///
/// # Errors
/// The step's own, or why the loop ended.
pub async fn until<T, E, F>(timeout: Duration, step: impl FnMut() -> F) -> Result<T, E>
where
    F: Future<Output = Result<Option<T>, E>>,
    E: From<Ended>,
{
    until_at(&Pace::default(), timeout, step).await
}

/// The same at a pace that the step resets by what it saw.
///
/// # Errors
/// The step's own, or why the loop ended.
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

/// The same, but a signal ends it at once: signals are not handled.
///
/// # Errors
/// The step's own, or that the deadline passed.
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
