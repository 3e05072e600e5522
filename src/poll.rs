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

pub use crate::poll::ended::Ended;
pub use crate::poll::ended::signal;

/// How long after the first look the next one is. Shorter makes the API server work, longer makes people wait.
const FIRST: Duration = Duration::from_millis(150);

/// The longest that it becomes while nothing changes.
const LONGEST: Duration = Duration::from_secs(1);

/// Tells that something may have changed; it ends where nobody can tell.
pub(crate) type News = BoxStream<'static, ()>;

/// How long after one look the next one is: longer each time, and short again after a change. News of a change end the wait.
pub struct Pace {
    next: Cell<Duration>,
    seen: RefCell<String>,
    news: RefCell<Option<News>>,
}

impl Default for Pace {
    fn default() -> Self {
        Self {
            next: Cell::new(FIRST),
            seen: RefCell::default(),
            news: RefCell::default(),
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

    /// What was seen, as text that differs after a change.
    pub(crate) fn saw(&self, now: String) {
        if self.seen.replace(now) != *self.seen.borrow() {
            self.next.set(FIRST);
        }
    }

    async fn wait(&self) {
        let now = self.next.get();
        let told = listen(self.news.take(), now);
        let (news, ()) = join(told, tokio::time::sleep(FIRST)).await;
        let news = news.and_then(heard);
        if news.is_none() {
            tokio::time::sleep(now.saturating_sub(FIRST)).await;
        }
        let longer = if news.is_some() { now * 2 } else { now * 5 / 4 };
        self.next.set(LONGEST.min(longer));
        self.news.replace(news);
    }
}

/// Waits for news, at most so long; gives who tells them, if more may come.
async fn listen(news: Option<News>, longest: Duration) -> Option<News> {
    let mut news = news?;
    match tokio::time::timeout(longest, news.next()).await {
        Ok(None) => None,
        _ => Some(news),
    }
}

/// What has come meanwhile is heard: one look is for all of it.
fn heard(mut news: News) -> Option<News> {
    while let Some(told) = news.next().now_or_never() {
        told?;
    }
    Some(news)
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
mod tests {
    use super::*;
    use std::cell::Cell;
    use tokio::time::Instant;

    #[tokio::test(start_paused = true)]
    async fn looks_until_it_is_done() {
        let looks = Cell::new(0);
        let done: Result<i32, Ended> = until(Duration::from_secs(9), || async {
            looks.set(looks.get() + 1);
            Ok((looks.get() == 4).then_some(7))
        })
        .await;
        assert_eq!((done, looks.get()), (Ok(7), 4));
    }

    /// When each of so many looks is, in milliseconds, where every one of `changes` sees something new.
    async fn looks(count: usize, changes: &[usize]) -> Vec<u128> {
        let (pace, began) = (Pace::default(), Instant::now());
        let (looks, seen) = (RefCell::new(Vec::new()), Cell::new(0));
        let done: Result<(), Ended> = until_at(&pace, Duration::from_secs(99), || async {
            looks.borrow_mut().push(began.elapsed().as_millis());
            let number = looks.borrow().len();
            seen.set(seen.get() + usize::from(changes.contains(&number)));
            pace.saw(seen.get().to_string());
            Ok((number == count).then_some(()))
        })
        .await;
        assert_eq!(done, Ok(()));
        looks.into_inner()
    }

    #[tokio::test(start_paused = true)]
    async fn it_looks_less_often_until_something_changes() {
        let still = looks(20, &[]).await;
        assert_eq!(still[..4], [0, 150, 338, 573]);
        assert_eq!(still[19] - still[18], 1000);
        let changed = looks(20, &[19]).await;
        assert_eq!(changed[19] - changed[18], 150);
    }

    /// When each look is, in milliseconds, where news come at these times, and then end if `ends`.
    async fn told(count: usize, times: &'static [u64], ends: bool) -> Vec<u128> {
        let began = Instant::now();
        let tell = move |at: &u64| tokio::time::sleep_until(began + Duration::from_millis(*at));
        let news = futures::stream::iter(times).then(tell).boxed();
        let news = if ends {
            news
        } else {
            news.chain(futures::stream::pending()).boxed()
        };
        let (pace, looks) = (Pace::told_by(news), RefCell::new(Vec::new()));
        let done: Result<(), Ended> = until_at(&pace, Duration::from_secs(99), || async {
            looks.borrow_mut().push(began.elapsed().as_millis());
            Ok((looks.borrow().len() == count).then_some(()))
        })
        .await;
        assert_eq!(done, Ok(()));
        looks.into_inner()
    }

    #[tokio::test(start_paused = true)]
    async fn news_end_the_wait_and_what_comes_together_is_one() {
        let quiet = told(7, &[], false).await;
        assert_eq!(quiet, [0, 150, 450, 1050, 2050, 3050, 4050]);
        let busy = told(7, &[1200, 1210, 1220, 2000], false).await;
        assert_eq!(busy, [0, 150, 450, 1050, 1200, 1350, 2000]);
    }

    #[tokio::test(start_paused = true)]
    async fn where_nobody_can_tell_it_is_as_without_news() {
        let none = told(5, &[], true).await;
        assert_eq!(none, looks(5, &[]).await);
    }

    #[tokio::test(start_paused = true)]
    async fn a_step_that_hangs_ends_at_the_deadline() {
        let timeout = Duration::from_secs(9);
        let began = Instant::now();
        let ended: Result<(), Ended> = until(timeout, std::future::pending).await;
        assert_eq!(
            (ended, began.elapsed()),
            (Err(Ended::Deadline(timeout)), timeout)
        );
    }
}
