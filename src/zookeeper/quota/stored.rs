//! Reads the quotas of a serving ensemble.

use std::collections::BTreeMap;

use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;

use crate::ensemble::observed::hard_quotas::HardLimit;
use crate::ensemble::observed::hard_quotas::QuotaUnit;
use crate::ensemble::znode_path::ZnodePath;
use crate::ensemble::znode_path::is_below;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::quota;
use crate::zookeeper::quota::Quota;
use crate::zookeeper::session::Session;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Selection;
use crate::zookeeper::walk::Walk;
use crate::zookeeper::walk::WalkedZnode;

pub(crate) struct StoredQuotas {
    /// The quotas, parents first.
    pub(crate) readable: Vec<StoredQuota>,
    /// The znodes that the session may not read.
    pub(crate) refused: Vec<ZnodePath>,
}

/// A subtree's quota, with the versions of its two znodes where they exist.
#[derive(Default)]
pub(crate) struct StoredQuota {
    pub(crate) path: ZnodePath,
    pub(crate) limits: Option<(Quota, i32)>,
    pub(crate) usage: Option<(Quota, i32)>,
}

impl StoredQuotas {
    /// Reads the quotas at, above and below a path.
    pub(crate) async fn read<S: AsyncRead + AsyncWrite + Unpin>(
        session: &mut Session<S>,
        path: &ZnodePath,
    ) -> Result<Self, SessionError> {
        let related = RelatedTo(path.prefix());
        let mut walk = Walk::new([ZnodePath::from_server(quota::ROOT)], &related);
        let (mut all, mut refused) = (BTreeMap::<String, StoredQuota>::new(), Vec::new());
        while let Some(znode) = walk.next(session).await? {
            if znode.is_refused {
                refused.push(znode.path);
            } else if let ((subtree, Some(name)), Some(stat)) = (split(&znode.path), znode.stat) {
                let stored = all.entry(subtree.to_owned()).or_default();
                stored.path = ZnodePath::from_server(subtree);
                let part = if name == quota::LIMITS {
                    &mut stored.limits
                } else {
                    &mut stored.usage
                };
                *part = Some((Quota::parse(&znode.data.unwrap_or_default()), stat.version));
            }
        }
        Ok(Self {
            readable: all.into_values().collect(),
            refused,
        })
    }

    /// Omits a limit without a record of its usage, as servers do.
    pub(crate) fn hard_limits(&self) -> impl Iterator<Item = HardLimit> {
        self.readable.iter().flat_map(|quota| {
            let [limits, usage] = [quota.limits, quota.usage].map(|it| it.unwrap_or_default().0);
            let both = [
                (QuotaUnit::Znodes, usage.count, limits.hard_count),
                (QuotaUnit::Bytes, usage.bytes, limits.hard_bytes),
            ];
            both.into_iter().filter_map(|(unit, used, limit)| {
                Some(HardLimit {
                    path: quota.path.clone(),
                    unit,
                    used: used?,
                    limit: limit?,
                })
            })
        })
    }
}

struct RelatedTo<'a>(&'a str);

impl Selection for RelatedTo<'_> {
    fn inspects(&self, znode: &WalkedZnode) -> bool {
        let (subtree, _) = split(&znode.path);
        is_below(subtree, self.0) || is_below(self.0, subtree)
    }

    fn reads(&self, _: &WalkedZnode, stat: &Stat) -> Reads {
        Reads {
            children: true,
            data: 0 < stat.size(),
            acl: false,
        }
    }
}

/// Returns the subtree that a znode below `quota::ROOT` is about, and its name if it holds limits or usage.
fn split(path: &ZnodePath) -> (&str, Option<&str>) {
    let rest = path.prefix().strip_prefix(quota::ROOT).unwrap_or_default();
    match rest.rsplit_once('/') {
        Some((subtree, name @ (quota::LIMITS | quota::USAGE))) => (subtree, Some(name)),
        _ => (rest, None),
    }
}
