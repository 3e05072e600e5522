//! The default `initLimit`, which suits the largest tree that the heap can hold. It is stored with
//! the other recorded defaults, and only ever rises.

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
        Duration::from_millis(self.init_limit() * self.positive_setting("tickTime"))
    }

    /// Returns the `initLimit` to advise for snapshots that take this long. It lets them take twice
    /// as long before `check` warns again.
    pub(crate) fn advised_init_limit(&self, snapshot: Duration) -> u64 {
        self.ticks_to_sync(snapshot.saturating_mul(2))
            .max(self.init_limit_for_heap())
    }

    pub(crate) fn recorded_init_limit(&self) -> Option<u64> {
        self.defaults().config.get(INIT_LIMIT)?.parse().ok()
    }

    /// Raises the default to at least this value.
    pub(crate) fn record_init_limit(&mut self, ticks: u64) {
        if self.recorded_init_limit().unwrap_or(LEAST_TICKS) < ticks {
            let config = &mut self.defaults_mut().config;
            config.insert(INIT_LIMIT.to_owned(), ticks.to_string());
        }
    }

    /// Raises the default to what the heap needs.
    pub(crate) fn size_init_limit(&mut self) {
        self.record_init_limit(self.init_limit_for_heap());
    }

    /// Takes the default of `before`, and raises it only for a larger heap or a shorter tick. Other
    /// changes therefore leave an ensemble of an earlier release as it is.
    pub(crate) fn inherit_init_limit(&mut self, before: &Self) {
        self.defaults_mut().config.remove(INIT_LIMIT);
        self.record_init_limit(before.recorded_init_limit().unwrap_or(LEAST_TICKS));
        if self.needs_longer_init_limit(before) {
            self.size_init_limit();
        }
    }

    pub(crate) fn needs_longer_init_limit(&self, other: &Self) -> bool {
        other.init_limit_for_heap() < self.init_limit_for_heap()
    }

    fn init_limit_for_heap(&self) -> u64 {
        self.ticks_to_sync(Forecast::for_heap(self).snapshot)
    }

    fn ticks_to_sync(&self, snapshot: Duration) -> u64 {
        let millis = snapshot.saturating_mul(SNAPSHOTS_PER_SYNC).as_millis();
        // ZooKeeper multiplies the ticks and their length in 32 bits. Half of that range is 12 days.
        let millis = u64::try_from(millis.min(1 << 30)).unwrap_or_default();
        millis.div_ceil(self.positive_setting("tickTime"))
    }

    fn positive_setting(&self, key: &str) -> u64 {
        let config = self.effective_config();
        let number: Option<u32> = config.get(key).and_then(|it| it.trim().parse().ok());
        number.map_or(1, u64::from).max(1)
    }
}
