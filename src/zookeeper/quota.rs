//! The znodes and the text in which ZooKeeper stores quotas (`Quotas`, `StatsTrack`).

pub(crate) mod stored;

use std::fmt;

/// The quota of `/a` is in the two children of `/zookeeper/quota/a` with the names below.
pub(crate) const ROOT: &str = "/zookeeper/quota";
pub(crate) const LIMITS: &str = "zookeeper_limits";
pub(crate) const USAGE: &str = "zookeeper_stats";

/// A quota's limits, or its usage in `count` and `bytes`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Quota {
    pub(crate) count: Option<u64>,
    pub(crate) bytes: Option<u64>,
    pub(crate) hard_count: Option<u64>,
    pub(crate) hard_bytes: Option<u64>,
}

impl Quota {
    /// A missing or negative number means that there is no limit.
    pub(crate) fn parse(data: &[u8]) -> Self {
        let text = String::from_utf8_lossy(data);
        let number = |key: &str| {
            text.split([',', ';']).find_map(|it| {
                it.strip_prefix(key)?
                    .strip_prefix('=')?
                    .trim_end_matches('=')
                    .parse()
                    .ok()
            })
        };
        Self {
            count: number("count"),
            bytes: number("bytes"),
            hard_count: number("countHardLimit"),
            hard_bytes: number("byteHardLimit"),
        }
    }
}

impl fmt::Display for Quota {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [count, bytes, hard_count, hard_bytes] =
            [self.count, self.bytes, self.hard_count, self.hard_bytes]
                .map(|it| it.map_or(-1, i128::from));
        write!(f, "count={count},bytes={bytes}")?;
        if self.hard_count.or(self.hard_bytes).is_some() {
            // Servers before 3.7 stop reading at the extra `=`.
            write!(
                f,
                "=;byteHardLimit={hard_bytes};countHardLimit={hard_count}"
            )?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
