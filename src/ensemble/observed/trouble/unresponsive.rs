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
use crate::ensemble::scope;

impl Pod {
    /// Without its stores, a server closes even plaintext connections. It recovers as soon as the
    /// Secret is corrected.
    pub(super) fn diagnose_unusable_store(&self, seen: &Observed) -> Option<Trouble> {
        let thrown = self
            .exception
            .as_deref()
            .filter(|_| self.security.tls.is_on())?;
        let (store, why) = exception::store_failure(thrown)?;
        Some(Trouble {
            fix: Some(format!("kubectl zk tls status {}", seen.name)),
            ..Trouble::transient(format!(
                "it cannot load the {store} from its TLS Secret: {why}"
            ))
        })
    }
}

impl Member {
    /// A server is hung if its node reports no problem, but it neither responds nor follows the
    /// leader. Only a restart fixes that.
    pub(super) fn diagnose_unresponsive(&self, pod: &Pod, seen: &Observed, why: &str) -> Trouble {
        let what = why.to_owned();
        if matches!(self.probe, Probe::UsedUp(_)) && !seen.is_uncounted_by_leader(self.id) {
            let (name, namespace) = (&seen.name, &seen.namespace);
            let lift = format!(
                "; to lift the limit: kubectl zk update {name} --config maxClientCnxns=0 {}",
                scope::flags(namespace)
            );
            // An update needs a responding leader.
            let may_lift = seen.is_managed() && seen.leader().is_some();
            return Trouble {
                what: what + if may_lift { &lift } else { "" },
                lasting: false,
                fix: Some(format!(
                    "kubectl zk exec {} cons --id {}",
                    seen.name, self.id
                )),
            };
        }
        let silent = matches!(self.probe, Probe::Unreachable(_) | Probe::UsedUp(_));
        let well = (pod.ready || pod.fails_probe) && pod.node_trouble.is_none() && !pod.deleting;
        if silent && well && pod.may_be_loading(seen.now) {
            return Trouble {
                fix: Some(pod.logs_command()),
                ..Trouble::transient(format!("{what}; it may still be loading its data"))
            };
        }
        // A restart would roll out external edits.
        let may_restart = silent && well && seen.is_managed() && !seen.has_template_drift(self.id);
        match self.hang_evidence(pod, seen).filter(|_| may_restart) {
            Some((sign, fix)) => Trouble {
                fix: Some(fix),
                ..Trouble::transient(format!("{what}, and {sign}"))
            },
            None => pod.transient_trouble(what),
        }
    }

    /// Returns further evidence that the server is hung, and the command that restarts it. For a
    /// single server that is not `restart`, which first waits for a leader.
    fn hang_evidence(&self, pod: &Pod, seen: &Observed) -> Option<(&'static str, String)> {
        let restart = format!("kubectl zk restart {} --id {}", seen.name, self.id);
        if seen.is_uncounted_by_leader(self.id) {
            return Some((
                "the leader does not count it as a follower in sync",
                restart,
            ));
        }
        let mut observers = seen.committed().into_iter().flat_map(Membership::observers);
        let fix = if observers.any(|(id, _)| id == self.id) && seen.leader().is_some() {
            restart
        } else if seen.members.len() == 1 && self.claim.as_ref().is_some_and(Claim::lasts) {
            format!("kubectl delete pod {}", pod.name)
        } else {
            return None;
        };
        (pod.fails_probe && pod.was_ready()).then_some(("its readiness probe fails, too", fix))
    }
}
