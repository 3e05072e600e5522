//! The default `initLimit`, which suits the largest tree that the heap can hold. It is stored with
//! the other recorded defaults.
//! It is no longer than that, because followers wait all of it for a new leader that goes silent.
//! Neither `connectToLearnerMasterLimit` nor `leader.maxTimeToWaitForEpoch` shortens that wait.

use std::time::Duration;

use crate::ensemble::Ensemble;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::forecast::SNAPSHOTS_PER_SYNC;

pub(crate) const INIT_LIMIT: &str = "initLimit";

/// The value of an ensemble that has recorded none.
const LEAST_TICKS: u64 = 10;

impl Ensemble {
    /// Returns `initLimit` in ticks.
    pub(crate) fn init_limit(&self) -> u64 {
        self.positive_setting(INIT_LIMIT)
    }

    /// Returns the time for which a follower waits for a new leader.
    pub(crate) fn init_timeout(&self) -> Duration {
        self.time_of(INIT_LIMIT)
    }

    /// Returns the duration of a setting that counts ticks.
    pub(crate) fn time_of(&self, key: &str) -> Duration {
        Duration::from_millis(self.positive_setting(key) * self.positive_setting("tickTime"))
    }

    /// Returns the `initLimit` to advise for snapshots that take this long. It lets them take three
    /// times as long before `check` warns again, because a forecast can be off by a factor of two,
    /// and raising the limit a second time costs another election.
    pub(crate) fn advised_init_limit(&self, snapshot: Duration) -> u64 {
        self.ticks_to_sync(snapshot.saturating_mul(3))
            .max(self.init_limit_for_heap())
    }

    /// Returns the value that applies unless the user sets one.
    pub(crate) fn default_init_limit(&self) -> u64 {
        let recorded = self.defaults.config.get(INIT_LIMIT);
        recorded
            .and_then(|it| it.parse().ok())
            .unwrap_or(LEAST_TICKS)
    }

    pub(crate) fn has_derived_init_limit(&self) -> bool {
        self.defaults.config.contains_key(INIT_LIMIT)
    }

    /// Keeps the default from ever giving less time than an adopted or restored ensemble had.
    pub(crate) fn keep_init_limit_of_source(&mut self, ticks: u64) {
        let millis = ticks.saturating_mul(self.positive_setting("tickTime"));
        let least = &mut self.defaults.least_init_millis;
        *least = (LEAST_TICKS < ticks).then_some(millis).max(*least);
    }

    /// Derives the default from the heap.
    pub(crate) fn size_init_limit(&mut self) {
        let least = Duration::from_millis(self.defaults.least_init_millis.unwrap_or(0));
        self.record_init_limit(self.init_limit_for_heap().max(self.ticks_in(least)));
    }

    /// Takes the default of `before`, unless the heap, the tick or the user's own value has changed.
    /// Other changes therefore leave an ensemble of an earlier release as it is.
    pub(crate) fn inherit_init_limit(&mut self, before: &Self) {
        if self.needs_same_init_limit(before) {
            self.record_init_limit(before.default_init_limit());
        } else {
            self.size_init_limit();
        }
    }

    pub(crate) fn needs_same_init_limit(&self, other: &Self) -> bool {
        let keeps_own_value = if self.config.contains_key(INIT_LIMIT) {
            self.init_limit() == other.init_limit()
        } else {
            !other.config.contains_key(INIT_LIMIT)
        };
        keeps_own_value && self.init_limit_for_heap() == other.init_limit_for_heap()
    }

    fn record_init_limit(&mut self, ticks: u64) {
        let config = &mut self.defaults.config;
        config.remove(INIT_LIMIT);
        config.extend((LEAST_TICKS < ticks).then(|| (INIT_LIMIT.to_owned(), ticks.to_string())));
    }

    fn init_limit_for_heap(&self) -> u64 {
        self.ticks_to_sync(Forecast::for_heap(self).snapshot)
            .max(LEAST_TICKS)
    }

    fn ticks_to_sync(&self, snapshot: Duration) -> u64 {
        self.ticks_in(snapshot.saturating_mul(SNAPSHOTS_PER_SYNC))
    }

    fn ticks_in(&self, time: Duration) -> u64 {
        // ZooKeeper multiplies the ticks and their length in 32 bits. Half of that range is 12 days.
        let millis = u64::try_from(time.as_millis().min(1 << 30)).unwrap_or_default();
        millis.div_ceil(self.positive_setting("tickTime"))
    }

    pub(crate) fn positive_setting(&self, key: &str) -> u64 {
        let config = self.effective_config();
        let number: Option<u32> = config.get(key).and_then(|it| it.trim().parse().ok());
        number.map_or(1, u64::from).max(1)
    }
}
