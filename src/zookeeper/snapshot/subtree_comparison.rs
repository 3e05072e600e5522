//! Decides, for each znode of a subtree restore, what is written and what stays different.

use std::collections::BTreeSet;
use std::collections::HashSet;

use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;
use crate::zookeeper::snapshot::subtree_requests::children;
use crate::zookeeper::snapshot::undo::Undo;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::walk::WalkedZnode;
use crate::zookeeper::znode_data::ZnodeData;

/// What may be done to an existing znode.
#[derive(Clone, Copy)]
pub(crate) enum Policy<'a> {
    Keep,
    OverwriteData,
    /// Its data and ACL are restored if they are still as the transactions left them.
    Undo(&'a Undo),
}

/// Why a znode is not as in the backup afterwards.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Difference {
    Data,
    Acl,
    Ephemeral,
    /// It was created again, and is or was a container or TTL znode.
    Kind,
    HigherVersion,
    LowerVersion,
    Unreadable,
    /// It, or an ancestor, was written or deleted after the transactions that are undone.
    WrittenLater,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Verdict {
    /// `Differs` only if the data is written.
    pub(crate) state: ZnodeState,
    /// The current version of the ACL, if that is written.
    pub(crate) acl_version: Option<i32>,
    /// The data version after the writes, if the znode then has the backup's data.
    pub(crate) version: Option<i32>,
    pub(crate) difference: Option<Difference>,
}

const MISSING: Verdict = Verdict {
    state: ZnodeState::Missing,
    acl_version: None,
    version: Some(0),
    difference: None,
};

impl Verdict {
    pub(crate) fn writes_acl(&self) -> bool {
        self.state == ZnodeState::Missing || self.acl_version.is_some()
    }
}

impl Policy<'_> {
    pub(crate) fn judge(self, goal: &DesiredZnode, found: &WalkedZnode) -> Verdict {
        let stat = found.stat.unwrap_or_default();
        // The counter of a znode that cannot be read must not be advanced.
        let counter = found.stat.map_or(goal.children, |it| children(&it));
        let left = |difference| Verdict {
            state: ZnodeState::Exists(counter),
            version: None,
            difference,
            ..MISSING
        };
        if goal.is_ancestor {
            return left(None);
        }
        let Some(acl) = found.acl.as_deref().filter(|_| !found.is_refused) else {
            return left(Some(Difference::Unreadable));
        };
        let data = found.data.clone().map(ZnodeData::Memory);
        let (has_data, has_acl) = (data == goal.data, admit_the_same(acl, &goal.acl));
        let mut verdict = left(None);
        match self {
            _ if stat.session().is_some() => return left(Some(Difference::Ephemeral)),
            Self::Keep if !has_data => return left(Some(Difference::Data)),
            Self::Keep | Self::OverwriteData => {
                verdict.difference = (!has_acl).then_some(Difference::Acl);
            }
            Self::Undo(undo) => {
                let after = undo.after.get(&goal.path).and_then(Option::as_ref);
                let [wrote_data, wrote_acl] =
                    [&undo.later.data, &undo.later.acls].map(|it| it.contains(&goal.path));
                // A part that is restored already was written by an interrupted run.
                let is_untouched = (has_data
                    || !wrote_data && after.is_some_and(|it| it.data == data))
                    && (has_acl
                        || !wrote_acl && after.is_some_and(|it| admit_the_same(acl, &it.acl)));
                if !is_untouched {
                    return left(Some(Difference::WrittenLater));
                }
                let needs_acl = *acl != *goal.acl && after.is_some_and(|it| it.acl != goal.acl);
                verdict.acl_version = (needs_acl && !wrote_acl).then_some(stat.aversion);
                verdict.difference = after
                    .filter(|it| it.kind != goal.kind)
                    .and(Some(Difference::Kind));
            }
        }
        if !has_data {
            verdict.state = ZnodeState::Differs(counter, stat.version);
        }
        Verdict {
            version: Some(stat.version.wrapping_add((!has_data).into())),
            ..verdict
        }
    }

    /// Completes the verdicts with those of the missing znodes. The znodes that must stay missing leave
    /// `wanted`, and the affected ones among them are returned too.
    pub(crate) fn complete(
        self,
        wanted: &mut Vec<DesiredZnode>,
        found: Vec<Option<Verdict>>,
    ) -> (Vec<Verdict>, Vec<String>) {
        let (mut verdicts, mut left, mut absent) = (Vec::new(), Vec::new(), HashSet::new());
        let mut found = found.into_iter();
        wanted.retain(|goal| {
            let is_orphan = parent(&goal.path).is_some_and(|it| absent.contains(it));
            let verdict = found
                .next()
                .flatten()
                .or((!is_orphan && self.creates(goal)).then_some(MISSING));
            if verdict.is_none() {
                absent.insert(goal.path.clone());
                left.extend((!goal.is_ancestor).then(|| goal.path.clone()));
            }
            verdicts.extend(verdict);
            verdict.is_some()
        });
        (verdicts, left)
    }

    fn creates(self, goal: &DesiredZnode) -> bool {
        let Self::Undo(undo) = self else {
            return true;
        };
        match undo.after.get(&goal.path) {
            Some(after) => after.is_none() && !undo.later.data.contains(&goal.path),
            // The servers delete a container or TTL znode that has lost its children.
            None => goal.kind != ZnodeKind::default(),
        }
    }
}

/// Ignores password hashes, which change with the passwords, and which servers hide from most clients.
fn admit_the_same(one: &[Acl], other: &[Acl]) -> bool {
    fn grants(acl: &[Acl]) -> BTreeSet<(i32, &str, &str)> {
        let all = acl.iter().map(|it| {
            let user = it.id.split_once(':').filter(|_| it.scheme == "digest");
            (
                it.perms,
                it.scheme.as_str(),
                user.map_or(it.id.as_str(), |it| it.0),
            )
        });
        all.collect()
    }
    one == other || grants(one) == grants(other)
}
