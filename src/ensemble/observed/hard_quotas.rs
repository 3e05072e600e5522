//! The hard limits of ZooKeeper's quotas, and how much of each is used.

use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::ensemble::shell::quote;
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

    /// Returns the command that sets the limit to twice of what is needed.
    pub(crate) fn raise_command(&self, seen: &Observed, needed: u64) -> String {
        let flag = match self.unit {
            QuotaUnit::Znodes => "--count",
            QuotaUnit::Bytes => "--bytes",
        };
        // An observation of the pods alone has no intent.
        let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
        let has_superuser = seen.is_managed() || pods.any(|it| it.security.ensemble.is_some());
        format!(
            "kubectl zk znode quota set {} {} {flag} {} --hard{} -n {}",
            seen.name,
            quote(self.path.as_str()),
            needed.max(1).saturating_mul(2),
            if has_superuser { " --superuser" } else { "" },
            seen.namespace
        )
    }
}
