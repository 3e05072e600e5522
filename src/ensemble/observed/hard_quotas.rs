//! The hard limits of ZooKeeper's quotas, and how much of each is used.

use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;

#[derive(Clone, Debug, Default)]
pub(crate) struct HardQuotas {
    pub(crate) limits: Vec<HardLimit>,
    /// Whether every quota could be read.
    pub(crate) is_complete: bool,
    /// Whether the servers have `enforceQuota=true`, if one of them said so.
    pub(crate) is_enforced: Option<bool>,
}

#[derive(Clone, Debug)]
pub(crate) struct HardLimit {
    pub(crate) path: ZnodePath,
    pub(crate) unit: QuotaUnit,
    pub(crate) used: u64,
    pub(crate) limit: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum QuotaUnit {
    Znodes,
    Bytes,
}

impl HardLimit {
    /// Formats a number with the limit's unit.
    pub(crate) fn amount(&self, number: u64) -> String {
        match self.unit {
            QuotaUnit::Znodes => count(number, "znode"),
            QuotaUnit::Bytes => count(number, "byte"),
        }
    }
}
