//! `mntr`: every metric, one a line.

use std::borrow::Cow;
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde_json::Value;

use crate::ensemble::Mode;

use crate::zookeeper::four_letter::lines::Plain;
use crate::zookeeper::four_letter::lines::object;

/// What every server's answer must hold before [`is_enough`] believes it.
const OF_ALL: &[&str] = &[
    "outstanding_requests",
    "num_alive_connections",
    "znode_count",
    "watch_count",
    "approximate_data_size",
];
/// What a leader's must hold as well. Those of 3.6 and later (`synced_non_voting_followers`, …) are
/// waited for only where there is `quorum_size`, which came with them.
const OF_LEADER: &[&str] = &["synced_followers", "pending_syncs"];
/// What a leader's of 3.6 and later must hold as well.
const OF_LEADER_SINCE_3_6: &[&str] = &[
    "learners",
    "synced_non_voting_followers",
    "synced_observers",
    "quorum_size",
    "uptime",
];

/// What a server's of 3.6 and later must hold as well before [`is_all`] believes it.
const OF_ALL_SINCE_3_6: &[&str] = &["uptime", "digest_mismatches_count", "quorum_size"];

/// The answer to `mntr`: keys with their `zk_`, and values as printed.
///
/// Keys are not all the server's own: some hold the names of the users' nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, JsonSchema)]
#[schemars(transparent)]
pub(crate) struct Mntr<'a> {
    /// Every line, split at its first tab.
    #[schemars(with = "BTreeMap<String, Plain>")]
    lines: Vec<(&'a str, &'a str)>,
}

impl<'a> Mntr<'a> {
    /// Reads what is there.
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
            .or_else(|| whole(self.f64(key)?))
    }

    /// The value of `key` as a number.
    pub(crate) fn f64(&self, key: &str) -> Option<f64> {
        self.text(key)?
            .parse()
            .ok()
            .filter(|number: &f64| number.is_finite())
    }

    /// What the server does.
    pub(crate) fn server_state(&self) -> Option<Mode> {
        self.text("server_state")?.parse().ok()
    }

    /// All values, numbers as such.
    pub(crate) fn to_json(&self) -> Value {
        object(&self.values())
    }

    fn holds_enough(&self) -> bool {
        match self.server_state() {
            Some(Mode::Leader) => {
                self.has(OF_ALL) && self.has(OF_LEADER) && self.has(OF_LEADER_SINCE_3_6)
            }
            Some(_) => self.has(OF_ALL),
            None => false,
        }
    }

    fn has(&self, keys: &[&str]) -> bool {
        keys.iter().all(|key| self.text(key).is_some())
    }
}

/// A number without a fraction, if it is small enough to be exact.
fn whole(number: f64) -> Option<i64> {
    let exact = number.fract() == 0.0 && number.abs() < 2f64.powi(53);
    #[expect(
        clippy::cast_possible_truncation,
        reason = "it is whole and below 2^53"
    )]
    exact.then_some(number as i64)
}

/// Whether what has come so far holds all that tells a leader's followers, and what every server counts.
///
/// For [`ask_until`](crate::zookeeper::four_letter::ask::ask_until): the whole answer has hundreds of lines and
/// no end mark. A line without its newline does not count.
pub(crate) fn is_enough(bytes: &[u8]) -> bool {
    Mntr::parse(&whole_lines(bytes)).holds_enough()
}

/// Whether it holds all that is ever shown of a server, too: where it does not, as before 3.6, the end is waited for.
pub(crate) fn is_all(bytes: &[u8]) -> bool {
    let text = whole_lines(bytes);
    let mntr = Mntr::parse(&text);
    mntr.holds_enough() && mntr.has(OF_ALL_SINCE_3_6)
}

/// Whether it holds what `check` looks at, too: of either provider of metrics, whose lines come in different orders.
pub fn is_whole(bytes: &[u8]) -> bool {
    let text = whole_lines(bytes);
    let mntr = Mntr::parse(&text);
    let counts = [
        "open_file_descriptor_count",
        "max_file_descriptor_count",
        "ephemerals_count",
    ];
    let writes =
        mntr.has(&["updatelatency_count", "fsynctime_count"]) || mntr.has(&["p99_updatelatency"]);
    mntr.holds_enough() && mntr.has(OF_ALL_SINCE_3_6) && mntr.has(&counts) && writes
}

fn whole_lines(bytes: &[u8]) -> Cow<'_, str> {
    let end = bytes.iter().rposition(|&byte| byte == b'\n').unwrap_or(0);
    String::from_utf8_lossy(&bytes[..end])
}
