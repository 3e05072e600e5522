//! Diagnoses a running server that does not respond: it may be loading data, at its connection
//! limit, without a usable certificate, or hung.

use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::observed::trouble::exception;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::text::text;

impl Pod {
    /// Without its stores, a server closes even plaintext connections. It recovers as soon as the
    /// Secret is corrected.
    pub(super) fn diagnose_unusable_store(&self, seen: &Observed) -> Option<Trouble> {
        let thrown = self
            .exception
            .as_deref()
            .filter(|_| self.security.stage().is_on())?;
        let (store, why) = exception::store_failure(thrown)?;
        Some(Trouble::new(
            format!("it cannot load the {store} from its TLS Secret: {why}"),
            false,
            command!("kubectl zk tls status {}", seen.name),
        ))
    }
}

impl Member {
    /// A server is hung if its node reports no problem, but it neither responds nor follows the
    /// leader. Only a restart fixes that.
    pub(super) fn diagnose_unresponsive(&self, pod: &Pod, seen: &Observed, why: &str) -> Trouble {
        let what = why.to_owned();
        if matches!(self.probe, Probe::UsedUp(_)) && !seen.is_uncounted_by_leader(self.id) {
            let lift = seen.advice(&CONFIG.set_entry("maxClientCnxns", 0).urgent());
            let lift = text!("to lift the limit: {}", lift);
            // An update needs a responding leader.
            let may_lift = seen.is_managed() && seen.leader().is_some();
            return Trouble::new(
                what,
                false,
                command!("kubectl zk exec {} cons --id {}", seen.name, self.id),
            )
            .with_advice(may_lift.then_some(lift));
        }
        if self.is_silent(pod) && pod.may_be_loading(seen.now) {
            return Trouble::new(
                format!("{what}; it may still be loading its data"),
                false,
                pod.logs_command(),
            );
        }
        match self.hang_evidence(seen) {
            Some((sign, fix)) => Trouble::new(format!("{what}, and {sign}"), false, fix),
            None => pod.transient_trouble(what),
        }
    }

    /// Whether the server does not respond, although its pod runs on a working node.
    fn is_silent(&self, pod: &Pod) -> bool {
        let runs = (pod.ready || pod.fails_probe) && pod.node_trouble.is_none() && !pod.deleting;
        runs && matches!(self.probe, Probe::Unreachable(_) | Probe::UsedUp(_))
    }

    /// Returns further evidence that the server is hung, and the command that restarts it. Without
    /// a quorum, that is not `restart`, which first waits for a leader.
    pub(crate) fn hang_evidence(&self, seen: &Observed) -> Option<(&'static str, Suggestion)> {
        let pod = self
            .pod
            .as_ref()
            .filter(|it| self.is_silent(it) && !it.may_be_loading(seen.now))?;
        // A restart would roll out external edits.
        if !seen.is_managed() || seen.has_template_drift(self.id) {
            return None;
        }
        let restart = command!("kubectl zk restart {} --id {}", seen.name, self.id);
        if seen.is_uncounted_by_leader(self.id) {
            return Some((
                "the leader does not count it as a follower in sync",
                restart,
            ));
        }
        let mut observers = seen.committed().into_iter().flat_map(Membership::observers);
        let is_looking = |it: &Self| matches!(it.probe, Probe::NotServing);
        let lacks_quorum = seen.members.len() == 1
            || seen.serving().next().is_none() && seen.members.values().any(is_looking);
        let is_unlisted = seen
            .leader()
            .and(seen.committed())
            .is_some_and(|it| !it.servers.contains_key(&self.id));
        let fix = if observers.any(|(id, _)| id == self.id) && seen.leader().is_some() {
            restart
        } else if (lacks_quorum || is_unlisted) && self.claim.as_ref().is_some_and(Claim::lasts) {
            command!("kubectl delete pod {}", pod.name)
        } else {
            return None;
        };
        (pod.fails_probe && pod.was_ready() && !matches!(self.probe, Probe::UsedUp(_)))
            .then_some(("its readiness probe fails, too", fix))
    }
}
