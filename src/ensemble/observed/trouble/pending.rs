//! Diagnoses pending pods, distinguishing slow dependencies from permanent failures.
//! It covers unschedulable pods and unbound claims, and holds the time limits for provisioning and
//! for a normal start.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::observed::trouble::error_cause_extraction;
use crate::ensemble::observed::trouble::error_patterns;
use crate::ensemble::suggestion::command;

/// How long a provisioner or an autoscaler that reports no problem may take before someone should look at it, in seconds.
const MAX_PROVISIONING_SECS: i64 = 300;

/// Seconds within which a server normally starts and joins.
const START_SECS: i64 = 60;

impl Member {
    /// Whether the server is known to serve no clients, and waiting is not expected to change that.
    pub(crate) fn is_in_trouble(&self, seen: &Observed) -> bool {
        let is_ready = self.pod.as_ref().is_some_and(|it| it.ready);
        let may_serve = is_ready && (self.answer().is_some() || self.probe.is_inconclusive());
        self.workload.is_some() && !may_serve && (self.is_stuck(seen) || !self.is_starting(seen))
    }

    /// Whether the pod is missing, or has changed its state within the time of a normal start.
    pub(crate) fn is_starting(&self, seen: &Observed) -> bool {
        let limit = START_SECS + i64::from(seen.allowance().full_sync);
        self.pod.as_ref().is_none_or(|pod| {
            let times = [pod.created, pod.running_since, pod.unready_since, pod.due];
            times.into_iter().flatten().any(|it| seen.now < it + limit)
        })
    }

    /// Whether the server needs attention: its problem is permanent, or its pod has waited
    /// unusually long for a node, a volume or an image. In the latter case, commands still wait
    /// until their timeout.
    pub(crate) fn is_stuck(&self, seen: &Observed) -> bool {
        let is_overdue = |pod: &Pod| {
            let is_provided = pod.makes_room
                || self.waits_for_volume(pod)
                    && self.claim.as_ref().is_some_and(|it| it.reason.is_none());
            if is_provided {
                MAX_PROVISIONING_SECS < pod.age(seen.now)
            } else {
                pod.is_overdue(seen.now)
            }
        };
        let pod = self.pod.as_ref().filter(|_| self.waits_for_cluster());
        self.trouble(seen)
            .is_some_and(|trouble| trouble.lasting || pod.is_some_and(is_overdue))
    }

    /// Whether the pod is waiting for a node, a volume or an image pull retry.
    pub(crate) fn waits_for_cluster(&self) -> bool {
        self.pod.as_ref().is_some_and(|pod| {
            pod.unschedulable.is_some() || self.waits_for_volume(pod) || pod.fails_to_pull()
        })
    }

    /// Whether the claim prevents the pod from being scheduled. With `WaitForFirstConsumer`, the
    /// scheduler reports nothing while the volume is provisioned, and a claim also stays pending
    /// while no node has capacity for the pod.
    pub(super) fn waits_for_volume(&self, pod: &Pod) -> bool {
        let is_pending = self.claim.as_ref().is_some_and(|it| it.phase == "Pending");
        let why = pod.unschedulable.as_deref();
        is_pending
            && pod.node.is_none()
            && why.is_none_or(error_cause_extraction::is_waiting_for_binding)
    }

    /// Diagnoses an unbound claim. Provisioners retry after a warning, so only a missing
    /// StorageClass is permanent.
    pub(super) fn diagnose_unbound_claim(&self, pod: &Pod, seen: &Observed) -> Option<Trouble> {
        let claim = self.claim.as_ref().filter(|it| it.phase != "Bound")?;
        let is_late = pod.node.is_none() && pod.is_overdue(seen.now);
        let is_told = is_late || pod.unschedulable.is_some();
        let (what, lasting) = match &claim.reason {
            Some(why) if is_late => (
                format!("its disk {} is not available: {why}", claim.name),
                error_patterns::is_storage_class_missing(why),
            ),
            None if is_told && self.waits_for_volume(pod) => (
                format!(
                    "its disk {} is waiting for a volume to be provisioned",
                    claim.name
                ),
                false,
            ),
            _ => return None,
        };
        let fix = Some(command!("kubectl describe pvc {}", claim.name));
        Some(Trouble::new(what, lasting, fix))
    }
}

impl Pod {
    /// Diagnoses missing Secrets and ConfigMaps of the pod template. Nothing in the cluster is
    /// expected to create them.
    pub(super) fn diagnose_missing_references(&self) -> Option<Trouble> {
        let names: Vec<String> = self.missing.iter().map(ToString::to_string).collect();
        let verb = match names.len() {
            0 => return None,
            1 => "does",
            _ => "do",
        };
        let names = names.join(" and ");
        Some(Trouble::lasting(
            format!("its pod template names {names}, which {verb} not exist"),
            self.describe_command(),
        ))
    }

    /// Diagnoses an unschedulable pod. This is usually transient: an autoscaler may add a node
    /// without reporting it, and other pods may free capacity.
    pub(super) fn diagnose_scheduling(&self, now: i64) -> Option<Trouble> {
        let message = self.unschedulable.as_ref()?;
        let why = error_cause_extraction::first_sentence(message);
        let makes_room = if self.makes_room {
            " (a node is being prepared for it)"
        } else {
            ""
        };
        Some(Trouble::new(
            format!("its pod cannot be scheduled: {why}{makes_room}"),
            error_patterns::is_claim_missing(message) && self.is_overdue(now),
            self.describe_command(),
        ))
    }
}
