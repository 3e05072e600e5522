//! Reproducible random numbers. The seed is printed, and can be set with `LIVE_SEED`.

use std::thread;
use std::time::Duration;

/// A seeded generator of numbers, choices and durations.
pub(crate) struct Rng(fastrand::Rng);

impl Rng {
    /// Seeds from `LIVE_SEED`, or at random.
    pub(crate) fn new() -> Self {
        let given = std::env::var("LIVE_SEED").ok();
        let seed = given.map_or_else(|| getrandom::u64().unwrap(), |seed| seed.parse().unwrap());
        println!("LIVE_SEED={seed}");
        Self::seeded(seed)
    }

    pub(crate) fn seeded(seed: u64) -> Self {
        Self(fastrand::Rng::with_seed(seed))
    }

    /// Returns an independent generator, whose use does not affect this one.
    pub(crate) fn fork(&mut self) -> Self {
        Self(self.0.fork())
    }

    /// A number below `limit`.
    pub(crate) fn below(&mut self, limit: u64) -> u64 {
        self.0.u64(..limit)
    }

    /// A number from `low` to `high`, both included.
    pub(crate) fn between(&mut self, low: u64, high: u64) -> u64 {
        self.0.u64(low..=high)
    }

    /// One of these, if there are any.
    pub(crate) fn pick<'a, T>(&mut self, these: &'a [T]) -> Option<&'a T> {
        self.0.choice(these)
    }

    /// A duration below `end`.
    pub(crate) fn moment(&mut self, end: Duration) -> Duration {
        let end = u64::try_from(end.as_millis()).unwrap();
        Duration::from_millis(self.below(end))
    }

    /// A duration between `low` and `high` seconds.
    pub(crate) fn seconds(&mut self, low: u64, high: u64) -> Duration {
        Duration::from_millis(self.between(1000 * low, 1000 * high))
    }

    /// Sleeps for such a duration. There is no condition to wait for.
    pub(crate) fn sleep_between(&mut self, low: u64, high: u64) {
        thread::sleep(self.seconds(low, high));
    }
}
