//! The figures that need all of a server's metrics. A probe stops reading them early.

use crate::ensemble::load_sample::HEAP_MAX;
use crate::ensemble::load_sample::LoadSample;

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
        }
    }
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

    #[test]
    fn the_prometheus_provider() {
        let mntr = include_str!("../../../tests/wire/3.9.5/mntr-prometheus-leader.bin");
        let expected = ServerMetrics {
            written_names: 1,
            heap: Some(129_761_280),
            writes: Total { count: 3, sum: 589 },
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
