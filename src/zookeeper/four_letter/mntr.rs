//! Parses `mntr`: all metrics, one per line. It lists the metrics that a partial response must have
//! to suffice for a server's status or for `check`.

use std::borrow::Cow;
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde_json::Value;

use crate::ensemble::Mode;

use crate::zookeeper::four_letter::line_parser::Plain;
use crate::zookeeper::four_letter::line_parser::object;

/// The basic metrics of every server.
const COMMON_KEYS: &[&str] = &[
    "outstanding_requests",
    "num_alive_connections",
    "znode_count",
    "watch_count",
    "approximate_data_size",
];
/// The additional basic metrics of a leader.
const LEADER_KEYS: &[&str] = &["synced_followers", "pending_syncs"];
/// The additional basic metrics of a leader since 3.6.
const LEADER_KEYS_SINCE_3_6: &[&str] = &[
    "learners",
    "synced_non_voting_followers",
    "synced_observers",
    "quorum_size",
    "uptime",
];

/// The additional metrics that `has_status_metrics` requires, available since 3.6.
const COMMON_KEYS_SINCE_3_6: &[&str] = &["uptime", "digest_mismatches_count", "quorum_size"];

/// The number of quorums that a server has joined, in the spelling of either metrics provider.
pub(crate) const JOIN_KEYS: [&str; 2] = ["cnt_unavailable_time", "unavailable_time_count"];

/// The milliseconds that all of a follower's syncs have taken, in either spelling.
pub(crate) const SYNC_TIME_KEYS: [&str; 2] = ["sum_follower_sync_time", "follower_sync_time_sum"];

/// The same for an observer's syncs.
pub(crate) const OBSERVER_SYNC_TIME_KEYS: [&str; 2] =
    ["sum_observer_sync_time", "observer_sync_time_sum"];

/// The response to `mntr`: each metric by its key, including the `zk_` prefix.
///
/// Some keys contain the names of user znodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, JsonSchema)]
#[schemars(transparent)]
pub(crate) struct Mntr<'a> {
    /// Every line, split at its first tab.
    #[schemars(with = "BTreeMap<String, Plain>")]
    lines: Vec<(&'a str, &'a str)>,
}

impl<'a> Mntr<'a> {
    pub(crate) fn parse(text: &'a str) -> Self {
        let lines = text.lines().filter_map(|line| line.split_once('\t'));
        Self {
            lines: lines.collect(),
        }
    }

    /// Every value by its key.
    pub(crate) fn values(&self) -> BTreeMap<String, String> {
        let lines = self.lines.iter().copied();
        lines
            .map(|(key, value)| (key.to_owned(), value.trim_end().to_owned()))
            .collect()
    }

    /// The value of `key`, which is written without its `zk_`.
    pub(crate) fn text(&self, key: &str) -> Option<&str> {
        let key = format!("zk_{key}");
        let (_, value) = self.lines.iter().rfind(|(name, _)| *name == key)?;
        Some(value.trim_end())
    }

    /// The value of `key` as an integer. Prometheus' provider prints all as fractions: `7.0`, `1.6809112E7`.
    pub(crate) fn i64(&self, key: &str) -> Option<i64> {
        self.text(key)?
            .parse()
            .ok()
            .or_else(|| exact_integer(self.f64(key)?))
    }

    /// The value of `key` as a number.
    pub(crate) fn f64(&self, key: &str) -> Option<f64> {
        self.text(key)?
            .parse()
            .ok()
            .filter(|number: &f64| number.is_finite())
    }

    pub(crate) fn server_state(&self) -> Option<Mode> {
        self.text("server_state")?.parse().ok()
    }

    /// Returns all metrics, with numeric values as numbers.
    pub(crate) fn to_json(&self) -> Value {
        object(&self.values())
    }

    fn has_basic_keys(&self) -> bool {
        match self.server_state() {
            Some(Mode::Leader) => {
                self.has(COMMON_KEYS) && self.has(LEADER_KEYS) && self.has(LEADER_KEYS_SINCE_3_6)
            }
            Some(_) => self.has(COMMON_KEYS),
            None => false,
        }
    }

    fn has_status_keys(&self) -> bool {
        let has_either = |keys: [&str; 2]| keys.iter().any(|key| self.text(key).is_some());
        self.has_basic_keys()
            && self.has(COMMON_KEYS_SINCE_3_6)
            && [JOIN_KEYS, SYNC_TIME_KEYS, OBSERVER_SYNC_TIME_KEYS]
                .into_iter()
                .all(has_either)
    }

    fn has(&self, keys: &[&str]) -> bool {
        keys.iter().all(|key| self.text(key).is_some())
    }
}

/// Converts a whole number to an integer, if it is small enough to be exact.
fn exact_integer(number: f64) -> Option<i64> {
    let exact = number.fract() == 0.0 && number.abs() < 2f64.powi(53);
    #[expect(
        clippy::cast_possible_truncation,
        reason = "it is whole and below 2^53"
    )]
    exact.then_some(number as i64)
}

/// Whether a partial response has the basic metrics of every server, and a leader's follower
/// counts.
///
/// This lets `query_until` stop early: the full response has hundreds of lines and no end marker.
/// An unterminated line is ignored.
pub(crate) fn has_basic_metrics(bytes: &[u8]) -> bool {
    Mntr::parse(&whole_lines(bytes)).has_basic_keys()
}

/// Whether a partial response also has all metrics that are displayed for a server. Before 3.6 it
/// never does, so the response is read to its end.
pub(crate) fn has_status_metrics(bytes: &[u8]) -> bool {
    Mntr::parse(&whole_lines(bytes)).has_status_keys()
}

/// Whether a partial response also has the metrics that `check` needs. Supports both metrics
/// providers, which order their lines differently.
pub(crate) fn has_check_metrics(bytes: &[u8]) -> bool {
    let text = whole_lines(bytes);
    let mntr = Mntr::parse(&text);
    let counts = [
        "open_file_descriptor_count",
        "max_file_descriptor_count",
        "ephemerals_count",
    ];
    let writes =
        mntr.has(&["updatelatency_count", "fsynctime_count"]) || mntr.has(&["p99_updatelatency"]);
    mntr.has_status_keys() && mntr.has(&counts) && writes
}

fn whole_lines(bytes: &[u8]) -> Cow<'_, str> {
    let end = bytes.iter().rposition(|&byte| byte == b'\n').unwrap_or(0);
    String::from_utf8_lossy(&bytes[..end])
}
