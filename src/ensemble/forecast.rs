//! Forecasts how long a server takes to write a snapshot, to start and to get a full sync.
//! `docs/internals/measured.md` compares a forecast with a measurement.
//! It holds the assumed costs of a znode in time and heap, and the heap share that a tree can take.

use std::time::Duration;

use crate::ensemble::Ensemble;

/// The approximate heap overhead of a znode beyond its path and data, in bytes.
pub(crate) const ZNODE_OVERHEAD: u64 = 250;

/// The time that a snapshot takes for each znode, and for each byte of its path and data.
pub(crate) const NANOS_PER_ZNODE: u64 = 3_000;
pub(crate) const NANOS_PER_BYTE: u64 = 5;

/// A timing does not say which tree it is of. One below the estimate divided by the first number is
/// taken to be of a smaller tree, and an old one above the estimate times the second of a larger one.
pub(crate) const MIN_TIMING_DIVISOR: u32 = 2;
pub(crate) const MAX_OLD_TIMING: u32 = 8;

/// Loading a tree takes as long as writing it this many times.
const SNAPSHOTS_PER_START: u32 = 2;

/// A full sync loads the leader's tree and then writes it. `initLimit` must allow for that.
pub(crate) const SNAPSHOTS_PER_SYNC: u32 = SNAPSHOTS_PER_START + 1;

/// A pause of the writes or a wait up to this long needs no explanation.
pub(crate) const BRIEF_PAUSE: Duration = Duration::from_secs(3);

/// The share of the heap that a tree can take. The garbage collector needs the rest.
const TREE_PERCENT: u64 = 80;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TreeSize {
    pub(crate) znodes: u64,
    /// The total size of the paths and the data.
    pub(crate) bytes: u64,
}

/// How long something took on a server, according to its metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Timing {
    pub(crate) took: Duration,
    /// Whether it is of the last minutes. Otherwise it is the mean since the server started.
    pub(crate) is_recent: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Timings {
    pub(crate) snapshot: Option<Timing>,
    pub(crate) start: Option<Timing>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Forecast {
    /// The time to write a snapshot. A new leader writes one before it accepts followers, so every
    /// election pauses writes for this long.
    pub(crate) snapshot: Duration,
    /// The time to load the data from the disk.
    pub(crate) start: Duration,
}

impl TreeSize {
    /// Estimates the size of the tree in memory.
    pub(crate) fn heap_bytes(self) -> u64 {
        self.bytes
            .saturating_add(self.znodes.saturating_mul(ZNODE_OVERHEAD))
    }
}

impl Timing {
    fn is_current(self, estimate: Duration) -> bool {
        estimate / MIN_TIMING_DIVISOR <= self.took
            && (self.is_recent || self.took <= estimate.saturating_mul(MAX_OLD_TIMING))
    }
}

impl Forecast {
    /// Takes the slowest of the servers' current timings, and otherwise estimates from the size.
    pub(crate) fn new(tree: TreeSize, timings: &[Timings]) -> Self {
        let choose = |estimate: Duration, timing: fn(&Timings) -> Option<Timing>| {
            let all = timings.iter().filter_map(timing);
            let current = all.filter(|it| it.is_current(estimate));
            current.map(|it| it.took).max().unwrap_or(estimate)
        };
        let nanos = |count: u64, each: u64| Duration::from_nanos(count.saturating_mul(each));
        let estimate = nanos(tree.znodes, NANOS_PER_ZNODE) + nanos(tree.bytes, NANOS_PER_BYTE);
        let snapshot = choose(estimate, |it| it.snapshot);
        let start = choose(Self::from_snapshot(snapshot).start, |it| it.start);
        Self { snapshot, start }
    }

    pub(crate) fn from_snapshot(snapshot: Duration) -> Self {
        let start = snapshot.saturating_mul(SNAPSHOTS_PER_START);
        Self { snapshot, start }
    }

    /// Returns the forecast for the slowest tree that the servers' heap can hold, which is one of
    /// empty znodes.
    pub(crate) fn for_heap(ensemble: &Ensemble) -> Self {
        Self::for_heap_of(ensemble.effective_heap_mebibytes())
    }

    pub(crate) fn for_heap_of(mebibytes: i128) -> Self {
        let heap = u64::try_from(mebibytes << 20).unwrap_or(u64::MAX);
        let znodes = heap / 100 * TREE_PERCENT / ZNODE_OVERHEAD;
        Self::new(TreeSize { znodes, bytes: 0 }, &[])
    }

    /// Prefers a longer forecast from the servers' earlier timings, while those are current.
    pub(crate) fn or_earlier(self, earlier: Self) -> Self {
        let (took, is_recent) = (earlier.snapshot, false);
        let is_current = Timing { took, is_recent }.is_current(self.snapshot);
        if is_current && self.snapshot < took {
            earlier
        } else {
            self
        }
    }

    /// Returns the time in which a server without data gets in sync.
    pub(crate) fn full_sync(self) -> Duration {
        self.start.saturating_add(self.snapshot)
    }
}

/// Formats a forecast duration: `about 40 s`, `about 3 min`.
pub(crate) fn about(duration: Duration) -> String {
    match duration.as_millis().div_ceil(1000).max(1) {
        seconds @ ..=120 => format!("about {seconds} s"),
        seconds => format!("about {} min", seconds.div_ceil(60)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TREE: TreeSize = TreeSize {
        znodes: 4_000_000,
        bytes: 600_000_000,
    };

    fn timing(millis: u64, is_recent: bool) -> Timing {
        let took = Duration::from_millis(millis);
        Timing { took, is_recent }
    }

    #[test]
    fn a_timing_counts_only_if_it_can_be_of_the_present_tree() {
        for (snapshot, seconds) in [
            (None, 15),
            (Some(timing(15, true)), 15),
            (Some(timing(7_000, false)), 15),
            (Some(timing(8_000, false)), 8),
            (Some(timing(120_000, false)), 120),
            (Some(timing(121_000, false)), 15),
            (Some(timing(121_000, true)), 121),
        ] {
            let start = None;
            let forecast = Forecast::new(TREE, &[Timings { snapshot, start }]);
            assert_eq!(forecast.snapshot.as_secs(), seconds, "{snapshot:?}");
            assert_eq!(forecast.full_sync().as_secs(), 3 * seconds);
        }
    }

    #[test]
    fn earlier_timings_outlast_an_estimate_of_the_same_tree() {
        let of = |seconds| Forecast::from_snapshot(Duration::from_secs(seconds));
        for (earlier, expected) in [(3, 4), (11, 11), (33, 4)] {
            assert_eq!(of(4).or_earlier(of(earlier)), of(expected));
        }
    }

    #[test]
    fn the_slowest_server_decides() {
        let timings = [(12_000, 74_000), (18_000, 20)].map(|(snapshot, start)| Timings {
            snapshot: Some(timing(snapshot, true)),
            start: Some(timing(start, false)),
        });
        let forecast = Forecast::new(TREE, &timings);
        assert_eq!(
            [forecast.snapshot, forecast.start, forecast.full_sync()].map(about),
            ["about 18 s", "about 74 s", "about 92 s"]
        );
        assert_eq!(about(Duration::from_secs(121)), "about 3 min");
    }
}
