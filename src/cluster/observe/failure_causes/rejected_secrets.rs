//! Reads from the servers' logs why their pods have not loaded a TLS Secret.
//! Holds the period that is searched for the finding `rejected-secret`.

use std::collections::BTreeMap;

use futures::future::join_all;

use crate::cluster::Cluster;
use crate::cluster::observe::failure_causes::log_exceptions::recent_log;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::observed::Fact;

/// A pod repeats its reasons twice within this time (`manifest/files/secure.sh`).
const REPORT_SECS: i64 = 70;

/// Reads the log of each server that presents something other than its Secrets, or with
/// `reads_all` of each server that has TLS.
pub(crate) async fn add_rejected_secrets(cluster: &Cluster, seen: &mut Observed, reads_all: bool) {
    let members = seen
        .members
        .values()
        .filter(|it| reads_all || lags_behind_secrets(seen, it));
    let pods = members.filter_map(|it| Some((it.id, it.pod.as_ref()?)));
    let namespace = &seen.namespace;
    let reads = pods
        .filter(|(_, pod)| pod.running && pod.security.tests_secrets && pod.security.tls.is_on())
        .map(|(id, pod)| async move {
            let log = recent_log(cluster, namespace, pod, REPORT_SECS).await;
            Some((id, rejections(&log?)))
        });
    let all: BTreeMap<_, _> = join_all(reads).await.into_iter().flatten().collect();
    if !all.is_empty() {
        seen.inspection.rejected_secrets = Fact::Known(all);
    }
}

fn lags_behind_secrets(seen: &Observed, member: &Member) -> bool {
    let Some(state) = seen.inspection.security() else {
        return false;
    };
    let Fact::Known(stored) = &state.certificates else {
        return false;
    };
    state.handshakes.iter().any(|((domain, id), result)| {
        *id == member.id
            && result
                .as_ref()
                .is_ok_and(|it| !stored.is_loaded(*domain, it))
    })
}

/// Returns the reason for each Secret whose last line in the log is a rejection.
fn rejections(log: &str) -> BTreeMap<String, String> {
    let mut reasons = BTreeMap::new();
    for line in log
        .lines()
        .filter_map(|it| it.strip_prefix("kubectl-zk: Secret "))
    {
        if let Some((secret, reason)) = line.split_once(" is not loaded: ") {
            reasons.insert(secret.to_owned(), reason.to_owned());
        } else if let Some(secret) = line.strip_suffix(" is loaded") {
            reasons.remove(secret);
        }
    }
    reasons
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_line_about_a_secret_counts() {
        let log = "\
kubectl-zk: Secret a is not loaded: tls.key is encrypted
kubectl-zk: Secret b is not loaded: tls.key is encrypted
[myid:1] - WARN - path /kubectl-zk: Secret c is not loaded: a client wrote this
kubectl-zk: Secret a is loaded
kubectl-zk: Secret b is not loaded: Java cannot use it: why
";
        let expected = ("b".to_owned(), "Java cannot use it: why".to_owned());
        assert_eq!(rejections(log), [expected].into());
    }
}
