//! The znodes and the text in which ZooKeeper stores quotas (`Quotas`, `StatsTrack`).

pub(crate) mod stored;

use std::fmt;

use crate::ensemble::znode_path::ZnodePath;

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

/// New limits. One that is `None` stays as it is.
#[derive(Clone, Copy, Debug)]
pub(crate) struct QuotaChange {
    pub(crate) count: Option<u64>,
    pub(crate) bytes: Option<u64>,
    /// If `None`, a hard limit stays hard, and any other is soft.
    pub(crate) is_hard: Option<bool>,
}

impl QuotaChange {
    /// A hard limit would hide a new soft one, so each replaces the other.
    pub(crate) fn applied_to(self, mut limits: Quota) -> Quota {
        let soft_and_hard = |limit: u64, hard: Option<u64>| {
            if self.is_hard.unwrap_or(hard.is_some()) {
                (None, Some(limit))
            } else {
                (Some(limit), None)
            }
        };
        if let Some(limit) = self.count {
            (limits.count, limits.hard_count) = soft_and_hard(limit, limits.hard_count);
        }
        if let Some(limit) = self.bytes {
            (limits.bytes, limits.hard_bytes) = soft_and_hard(limit, limits.hard_bytes);
        }
        limits
    }

    pub(crate) fn is_exceeded_by(self, usage: Quota) -> bool {
        self.count.is_some_and(|it| Some(it) < usage.count)
            || self.bytes.is_some_and(|it| Some(it) < usage.bytes)
    }
}

/// Whether ZooKeeper can keep a quota for a znode.
pub(crate) fn is_possible_at(path: &ZnodePath) -> bool {
    let mut names = path.as_str().split('/');
    !path.is_root() && !path.is_reserved() && !names.any(|it| matches!(it, LIMITS | USAGE))
}

#[cfg(test)]
mod tests;
