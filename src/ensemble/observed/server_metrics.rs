//! The figures that need all of a server's metrics, such as the write and fsync latencies and the
//! heap size. A probe stops reading them early.

use std::time::Duration;

use crate::ensemble::forecast::Timing;
use crate::ensemble::forecast::Timings;
use crate::ensemble::load_sample::HEAP_MAX;
use crate::ensemble::load_sample::LoadSample;
use crate::ensemble::rejection::REASONS;
use crate::ensemble::rejection::Reason;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServerMetrics {
    /// The numbers of top-level names whose reads and whose writes the Prometheus provider tracks.
    pub(crate) read_names: u64,
    pub(crate) written_names: u64,
    /// The maximum heap size in bytes.
    pub(crate) heap: Option<u64>,
    /// The changes to znodes since the server started, and the bytes of their paths and data.
    pub(crate) writes: Total,
    /// The latencies from the built-in provider, which has no recent quantiles.
    pub(crate) write_latency: Option<Latency>,
    pub(crate) sync_latency: Option<Latency>,
    pub(crate) timings: Timings,
    /// Whether a counter of rejections is above zero, and one that was then seen to rise.
    pub(crate) has_rejected: bool,
    pub(crate) rising_counter: Option<&'static str>,
}

/// A number of observations and their sum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Total {
    pub(crate) count: u64,
    pub(crate) sum: u64,
}

/// Durations in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Latency {
    pub(crate) since_start: Total,
    /// The observations between two samples.
    pub(crate) current: Total,
}

impl ServerMetrics {
    /// Summarises a sample. Latencies need a later one too.
    pub(crate) fn new(sample: &LoadSample, later: Option<&LoadSample>) -> Self {
        let names = |prefix: &str| {
            sample
                .metrics
                .keys()
                .filter(|it| it.starts_with(prefix))
                .count() as u64
        };
        let written = |prometheus: &str, built_in: &str| {
            let keys = sample.metrics.keys().filter(|it| {
                it.starts_with(prometheus)
                    || it.starts_with(built_in) && it.ends_with("_write_per_namespace")
            });
            keys.filter_map(|it| sample.count(it))
                .fold(0, u64::saturating_add)
        };
        Self {
            read_names: names("read_per_namespace_sum{"),
            written_names: names("write_per_namespace_sum{"),
            heap: sample.count(HEAP_MAX),
            writes: Total {
                count: written("write_per_namespace_count{", "cnt_"),
                sum: written("write_per_namespace_sum{", "sum_"),
            },
            write_latency: later.and_then(|it| Latency::between(sample, it, "updatelatency")),
            sync_latency: later.and_then(|it| Latency::between(sample, it, "fsynctime")),
            timings: Timings {
                snapshot: timing(sample, "snapshottime"),
                start: timing(sample, "dbinittime"),
            },
            has_rejected: REASONS
                .iter()
                .filter_map(Reason::counter)
                .any(|it| Some(0) < sample.count(it)),
            rising_counter: None,
        }
    }
}

/// Only the Prometheus provider has a median, which covers the last ten minutes.
fn timing(sample: &LoadSample, name: &str) -> Option<Timing> {
    let mean = |sum: String, count: String| sample.count(&sum)?.checked_div(sample.count(&count)?);
    let median = sample.count(&format!(r#"{name}{{quantile="0.5"}}"#));
    let recent = median.filter(|millis| 0 < *millis);
    let millis = recent
        .or_else(|| mean(format!("{name}_sum"), format!("{name}_count")))
        .or_else(|| mean(format!("sum_{name}"), format!("cnt_{name}")))?;
    Some(Timing {
        took: Duration::from_millis(millis),
        is_recent: recent.is_some(),
    })
}

impl Latency {
    /// Returns `None` if the counters are missing or were reset.
    fn between(before: &LoadSample, after: &LoadSample, name: &str) -> Option<Self> {
        let total = |sample: &LoadSample| {
            Some(Total {
                count: sample.count(&format!("cnt_{name}"))?,
                sum: sample.count(&format!("sum_{name}"))?,
            })
        };
        let (before, after) = (total(before)?, total(after)?);
        Some(Self {
            since_start: after,
            current: Total {
                count: after.count.checked_sub(before.count)?,
                sum: after.sum.checked_sub(before.sum)?,
            },
        })
    }
}

impl Total {
    /// Returns the mean, if there are at least `min_count` observations.
    pub(crate) fn mean(self, min_count: u64) -> Option<u64> {
        self.sum
            .checked_div(self.count)
            .filter(|_| min_count <= self.count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(mntr: &str) -> LoadSample {
        let metric = |line: &str| {
            let (key, value) = line.strip_prefix("zk_")?.split_once('\t')?;
            Some((key.to_owned(), value.parse().ok()?))
        };
        LoadSample {
            metrics: mntr.lines().filter_map(metric).collect(),
            ..LoadSample::default()
        }
    }

    fn timings(snapshot: u64, start: u64, is_recent: bool) -> Timings {
        let [snapshot, start] = [snapshot, start].map(|millis| {
            let took = Duration::from_millis(millis);
            Some(Timing { took, is_recent })
        });
        Timings { snapshot, start }
    }

    #[test]
    fn timings_older_than_ten_minutes_have_only_a_mean() {
        let mntr = "zk_snapshottime{quantile=\"0.5\"}\tNaN\nzk_snapshottime_count\t2.0\n\
                    zk_snapshottime_sum\t3.0E4\nzk_dbinittime_count\t1.0\nzk_dbinittime_sum\t32.0";
        let metrics = ServerMetrics::new(&sample(mntr), None);
        assert_eq!(metrics.timings, timings(15_000, 32, false));
    }

    #[test]
    fn the_prometheus_provider() {
        let mntr = include_str!("../../../tests/wire/3.9.5/mntr-prometheus-leader.bin");
        let expected = ServerMetrics {
            written_names: 1,
            heap: Some(129_761_280),
            writes: Total { count: 3, sum: 589 },
            timings: timings(5, 32, true),
            ..ServerMetrics::default()
        };
        assert_eq!(ServerMetrics::new(&sample(mntr), None), expected);
    }

    #[test]
    fn the_built_in_provider() {
        let before = sample(include_str!("../../../tests/wire/3.9.5/mntr-leader.bin"));
        let after = sample("zk_cnt_fsynctime\t9\nzk_sum_fsynctime\t502");
        let expected = ServerMetrics {
            writes: Total { count: 4, sum: 404 },
            timings: timings(3, 20, false),
            sync_latency: Some(Latency {
                since_start: Total { count: 9, sum: 502 },
                current: Total { count: 5, sum: 500 },
            }),
            ..ServerMetrics::default()
        };
        assert_eq!(ServerMetrics::new(&before, Some(&after)), expected);
        assert_eq!(ServerMetrics::new(&after, Some(&before)).sync_latency, None);
    }
}
