//! The observed state of the old and the new servers during an adoption.

use std::collections::BTreeMap;

use crate::ensemble::membership::Membership;
use crate::ensemble::server_mode::Mode;
use crate::ensemble::zxid::Zxid;

/// The servers of both ensembles, by id.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AdoptionState {
    pub(crate) old: BTreeMap<u8, OldServer>,
    /// The new servers that have a StatefulSet or a pod.
    pub(crate) new: BTreeMap<u8, NewServer>,
}

impl AdoptionState {
    /// Whether the scheduling gate keeps a deleted old pod from returning.
    pub(crate) fn holds_back_old_pod(&self) -> bool {
        self.old
            .values()
            .any(|it| it.is_gated && it.pod == OldPod::Gone)
    }

    pub(crate) fn has_old_leader(&self) -> bool {
        self.old
            .values()
            .any(|it| it.serving.is_some_and(|it| it.mode == Mode::Leader))
    }
}

/// The response of a server that is serving, and whose pod is not terminating.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Serving {
    pub(crate) mode: Mode,
    pub(crate) zxid: Zxid,
    /// A leader's voting followers in sync, if it reports them.
    pub(crate) synced_followers: Option<u64>,
}

/// A server of the source.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct OldServer {
    pub(crate) pod: OldPod,
    /// Whether its workload cannot start it again.
    pub(crate) is_fenced: bool,
    /// Whether its pod or its workload's pod template has the scheduling gate.
    pub(crate) is_gated: bool,
    /// Whether its StatefulSet would recreate the pod from an earlier template than the pod has.
    pub(crate) has_stale_revision: bool,
    pub(crate) serving: Option<Serving>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OldPod {
    /// There is no pod that runs or could be scheduled.
    #[default]
    Gone,
    Terminating,
    Present,
}

/// A server of the new ensemble.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct NewServer {
    pub(crate) serving: Option<Serving>,
    pub(crate) member_list: Option<Membership>,
    pub(crate) is_ready: bool,
    /// Whether its pod has an earlier template. Unknown until the controller has seen the current one.
    pub(crate) is_outdated: Option<bool>,
    /// Whether it cannot start, and waiting will not help.
    pub(crate) is_stuck: bool,
    /// Whether a proposed or active member list on its disk gives it a vote. The disk is read only
    /// if no server can say whether a swap took place.
    pub(crate) has_vote_on_disk: Option<bool>,
}
