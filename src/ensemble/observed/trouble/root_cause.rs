//! Classifies why a server is down, by what would bring it back.
//! It holds the thresholds for an overdue pod termination and for a recent out-of-memory crash.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::disks_and_rescue_hints::NO_SPACE;
use crate::ensemble::observed::node_candidates::NodeState;
use crate::ensemble::observed::trouble::error_cause_extraction;
use crate::ensemble::observed::trouble::error_cause_extraction::DataLoadError;
use crate::ensemble::observed::trouble::exception;

/// The time that a pod may outlast its grace period before its kubelet counts as down, in seconds.
pub(crate) const OVERDUE_SECONDS: i64 = 30;

/// Seconds for which a restarted container counts as likely to run out of memory again.
const RECENT_RESTART_SECS: i64 = 900;

/// The reason why a server is down. A node has no name if the user may not read it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RootCause {
    /// Its StatefulSet has no replicas.
    Stopped,
    NoStatefulSet,
    /// This ResourceQuota rejects its pod or its claim.
    Quota(String),
    Cordoned(Option<String>),
    /// No node takes its pod. Holds the node of its disk, if there is only one.
    NoRoom(Option<String>),
    /// The node of its pod or its disk is not ready.
    NodeDown(Option<String>),
    /// No node exists that can mount its disk.
    NodeGone(Option<String>),
    /// The node of its disk does not take its pod. It may be tainted, down or deleted.
    NodeUnknown(Option<String>),
    FullDisk,
    DamagedData,
    /// Its claim has lost its volume or is being deleted.
    LostDisk,
    OutOfMemory,
}

impl Member {
    /// Returns `None` if the server serves, waits for others, or is down for another reason.
    pub(crate) fn root_cause(&self, seen: &Observed) -> Option<RootCause> {
        if self.answer().is_some() {
            return None;
        }
        let Some(pod) = &self.pod else {
            return self.cause_of_missing_pod(seen);
        };
        if pod.is_on_failed_node(seen.now) {
            return Some(RootCause::NodeDown(pod.node.clone()));
        }
        if !pod.running && self.claim.as_ref().is_some_and(|it| !it.lasts()) {
            return Some(RootCause::LostDisk);
        }
        if let Some(message) = self.scheduler_message(seen) {
            return Some(self.cause_of_pending_pod(message, seen));
        }
        let end = pod
            .last_end
            .as_ref()
            .filter(|_| !pod.is_running_stably(seen.now));
        let thrown = pod.exception.as_deref().unwrap_or_default();
        // A disk on which no server has ever run is more likely to have the wrong owner.
        let has_served = self.claim.as_ref().is_some_and(|it| it.marked);
        let is_full = |text: &str| {
            text.contains(NO_SPACE)
                || text.contains("Disk quota exceeded")
                // The start script writes this file last, so the disk is writable.
                || text.contains("/spare: is the disk full")
                || text.contains("is the disk full") && has_served && self.has_bad_disk(seen)
        };
        if is_full(thrown) || end.is_some_and(|it| is_full(&it.message)) {
            Some(RootCause::FullDisk)
        } else if end.is_some_and(|it| matches!(it.load_error(), Some(DataLoadError::Damaged(_))))
            || self.has_bad_disk(seen) && has_served && seen.leader().is_some()
            || exception::is_later_epoch(thrown) && seen.leader().is_some()
        {
            Some(RootCause::DamagedData)
        } else {
            pod.lacks_memory(seen.now).then_some(RootCause::OutOfMemory)
        }
    }

    /// Whether its disk ties the server to a node that is gone, or that takes no pod for an unknown reason.
    pub(crate) fn is_stranded(&self, seen: &Observed) -> bool {
        matches!(
            self.root_cause(seen),
            Some(RootCause::NodeGone(_) | RootCause::NodeUnknown(_))
        )
    }

    /// Returns the pod if its deletion would lose no data, and its node could complete that.
    pub(crate) fn deletable_pod(&self, seen: &Observed) -> Option<&Pod> {
        let pod = self.pod.as_ref()?;
        let keeps_data = self.claim.as_ref().is_some_and(Claim::lasts)
            || seen.ensemble()?.is_ephemeral() && pod.never_ran();
        (keeps_data && !pod.deleting && !pod.is_on_failed_node(seen.now)).then_some(pod)
    }

    /// Returns why the pod has no node, once it has waited too long for one.
    pub(crate) fn scheduler_message(&self, seen: &Observed) -> Option<&str> {
        let pod = self.pod.as_ref().filter(|it| !self.waits_for_volume(it))?;
        pod.unschedulable.as_deref().filter(|_| self.is_stuck(seen))
    }

    fn cause_of_missing_pod(&self, seen: &Observed) -> Option<RootCause> {
        match &self.workload {
            None => seen
                .missing_rights
                .is_empty()
                .then_some(RootCause::NoStatefulSet),
            Some(workload) if workload.replicas == 0 => Some(RootCause::Stopped),
            Some(workload) => {
                let why = workload.failed_create.as_deref();
                let why = why.filter(|it| it.contains("exceeded quota"))?;
                Some(RootCause::Quota(
                    error_cause_extraction::quota_name(why)?.to_owned(),
                ))
            }
        }
    }

    fn cause_of_pending_pod(&self, message: &str, seen: &Observed) -> RootCause {
        let known = seen.inspection.node_candidates.get(&self.id);
        let selected = known.and_then(|it| it.selected.clone());
        let says = |phrases: &[&str]| phrases.iter().any(|it| message.contains(it));
        let has_cordon = says(&["were unschedulable"]);
        let is_pinned = error_cause_extraction::is_volume_affinity_conflict(message);
        let Some(nodes) = known.and_then(|it| it.nodes.as_deref()) else {
            return match () {
                () if has_cordon => RootCause::Cordoned(selected),
                () if !is_pinned => RootCause::NoRoom(None),
                () if says(&["Insufficient", "Too many pods"]) => RootCause::NoRoom(selected),
                () => RootCause::NodeUnknown(selected),
            };
        };
        let name = |it: &NodeState| Some(it.name.clone());
        let cordoned = nodes
            .iter()
            .find(|it| has_cordon && it.is_ready && it.is_cordoned);
        match (nodes, cordoned) {
            (_, Some(node)) => RootCause::Cordoned(name(node)),
            ([], _) if is_pinned => RootCause::NodeGone(selected),
            ([first, ..], _) if nodes.iter().all(|it| !it.is_ready) => {
                RootCause::NodeDown(name(first))
            }
            ([only], _) if self.claim.as_ref().is_some_and(|it| it.phase == "Bound") => {
                RootCause::NoRoom(name(only))
            }
            _ => RootCause::NoRoom(None),
        }
    }
}

impl Pod {
    /// Whether the node cannot be expected to start or stop the pod.
    pub(crate) fn is_on_failed_node(&self, now: i64) -> bool {
        let is_overdue = self.due.is_some_and(|due| due + OVERDUE_SECONDS < now);
        self.node_trouble.is_some() || is_overdue && (self.running || self.finalizers.is_empty())
    }

    /// Whether the container has run out of memory, and has not run for long since.
    pub(crate) fn lacks_memory(&self, now: i64) -> bool {
        let is_recent = self
            .running_since
            .is_some_and(|it| now < it + RECENT_RESTART_SECS);
        let end = self.last_end.iter().find(|it| it.is_out_of_memory());
        end.is_some() && (!self.running || is_recent)
    }
}

impl Observed {
    /// Whether every StatefulSet was scaled to 0.
    pub(crate) fn is_stopped(&self) -> bool {
        let mut sets = self
            .members
            .values()
            .filter_map(|it| it.workload.as_ref())
            .peekable();
        self.is_managed() && sets.peek().is_some() && sets.all(|it| it.replicas == 0)
    }

    pub(crate) fn has_suspended_server(&self) -> bool {
        let mut sets = self.members.values().filter_map(|it| it.workload.as_ref());
        sets.any(|it| it.is_suspended)
    }

    /// Whether the ensemble is stopped on purpose, by `scale --replicas 0`.
    pub(crate) fn is_suspended(&self) -> bool {
        let mut sets = self.members.values().filter_map(|it| it.workload.as_ref());
        self.is_stopped() && sets.all(|it| it.is_suspended)
    }
}
