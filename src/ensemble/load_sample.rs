//! One reading of a server's metrics. The difference between two gives the rates that `top` shows.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Mode;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;

/// What the rows of `top` stand for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Breakdown {
    Server,
    Client,
    Path,
}

/// Each server's sample, or the reason why it gave none.
pub(crate) type LoadSamples = BTreeMap<ServerId, Result<LoadSample, String>>;

pub(crate) const HEAP_USED: &str = r#"jvm_memory_bytes_used{area="heap"}"#;
pub(crate) const HEAP_MAX: &str = r#"jvm_memory_bytes_max{area="heap"}"#;

/// The gauges that have another name from version 1 of the Prometheus client, which follows ZooKeeper 3.9.
pub(crate) const RENAMED_GAUGES: [(&str, &str); 2] = [
    ("jvm_memory_bytes_used", "jvm_memory_used_bytes"),
    ("jvm_memory_bytes_max", "jvm_memory_max_bytes"),
];

#[derive(Clone, Debug, Default)]
pub(crate) struct LoadSample {
    /// The time of the reading on a monotonic clock.
    pub(crate) time: Duration,
    pub(crate) mode: Option<Mode>,
    pub(crate) zxid: Option<Zxid>,
    /// The numbers of `mntr`, without the prefix `zk_`.
    pub(crate) metrics: BTreeMap<String, f64>,
    /// The connections by the client's address and port.
    pub(crate) connections: BTreeMap<String, ConnectionLoad>,
    /// The number of watches at this server by session, if they were listed.
    pub(crate) watches: Option<BTreeMap<u64, u64>>,
    /// The number of ephemeral znodes by session, if they were listed.
    pub(crate) ephemerals: Option<BTreeMap<u64, u64>>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct ConnectionLoad {
    pub(crate) address: IpAddr,
    pub(crate) session: Option<u64>,
    /// The number of requests so far, including pings.
    pub(crate) received: f64,
}

impl LoadSample {
    pub(crate) fn metric(&self, key: &str) -> Option<f64> {
        let renamed = |(old, new): &(&str, &str)| {
            self.metrics
                .get(&format!("{new}{}", key.strip_prefix(old)?))
        };
        self.metrics
            .get(key)
            .or_else(|| RENAMED_GAUGES.iter().find_map(renamed))
            .copied()
    }

    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the cast saturates"
    )]
    pub(crate) fn count(&self, key: &str) -> Option<u64> {
        self.metric(key).map(|it| it as u64)
    }
}

/// Two samples of a server that served throughout.
#[derive(Clone, Copy)]
pub(crate) struct LoadInterval<'a> {
    before: &'a LoadSample,
    after: &'a LoadSample,
    seconds: f64,
}

impl<'a> LoadInterval<'a> {
    /// Returns `None` after a restart or an election, which reset counters.
    pub(crate) fn new(before: &'a LoadSample, after: &'a LoadSample) -> Option<Self> {
        let seconds = after.time.checked_sub(before.time)?.as_secs_f64();
        (0.0 < seconds && before.metric("uptime") <= after.metric("uptime")).then_some(Self {
            before,
            after,
            seconds,
        })
    }

    fn increase(&self, key: &str) -> Option<f64> {
        Some(self.after.metric(key)? - self.before.metric(key)?).filter(|it| 0.0 <= *it)
    }

    pub(crate) fn rate(&self, key: &str) -> Option<f64> {
        Some(self.increase(key)? / self.seconds)
    }

    /// Returns the mean of the values that these summaries observed. The two metrics providers name their parts differently.
    pub(crate) fn mean(&self, summaries: &[&str]) -> Option<f64> {
        let total = |suffix: &str, prefix: &str| -> Option<f64> {
            summaries
                .iter()
                .map(|it| {
                    self.increase(&format!("{it}_{suffix}"))
                        .or_else(|| self.increase(&format!("{prefix}_{it}")))
                })
                .sum()
        };
        Some(total("sum", "sum")? / total("count", "cnt").filter(|it| 0.0 < *it)?)
    }

    /// Returns the bytes per second for each top-level znode. `direction` is `read` or `write`.
    pub(crate) fn path_rates(&self, direction: &str) -> Vec<(&'a str, f64)> {
        let forms = [
            (
                format!("{direction}_per_namespace_sum{{key=\""),
                "\"}".to_owned(),
            ),
            ("sum_".to_owned(), format!("_{direction}_per_namespace")),
        ];
        self.after
            .metrics
            .iter()
            .filter_map(|(key, total)| {
                let name = forms
                    .iter()
                    .find_map(|(prefix, suffix)| key.strip_prefix(prefix)?.strip_suffix(suffix))?;
                Some((name, self.rate_since(self.before.metric(key), *total)))
            })
            .collect()
    }

    pub(crate) fn connection_rate(&self, socket: &str) -> Option<f64> {
        Some(self.rate_since(
            self.before.connections.get(socket).map(|it| it.received),
            self.after.connections.get(socket)?.received,
        ))
    }

    /// A counter that is new or was reset began at zero.
    fn rate_since(&self, before: Option<f64>, after: f64) -> f64 {
        (after - before.filter(|it| *it <= after).unwrap_or(0.0)) / self.seconds
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_heap_is_found_under_its_newer_names() {
        let metrics = [("used", 1.0), ("max", 2.0)]
            .map(|(name, value)| (format!(r#"jvm_memory_{name}_bytes{{area="heap"}}"#), value));
        let sample = LoadSample {
            metrics: metrics.into(),
            ..LoadSample::default()
        };
        assert_eq!(
            [HEAP_USED, HEAP_MAX].map(|it| sample.count(it)),
            [Some(1), Some(2)]
        );
    }
}
