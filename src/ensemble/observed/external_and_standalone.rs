//! Detects members outside the namespace, and standalone servers in an ensemble with several pods.

use std::collections::BTreeMap;
use std::net::IpAddr;

use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::membership::WILDCARD_HOST;
use crate::ensemble::observed::quorum::voters;

/// `servers 1 and 2 run standalone, each with its own data`
pub(crate) fn describe_standalone(ids: &[ServerId]) -> String {
    let (run, what) = match ids {
        [_] => ("runs", "apart from the others"),
        _ => ("run", "each with its own data"),
    };
    format!("{} {run} standalone, {what}", servers(ids.iter().copied()))
}

/// Extracts the namespace from a cluster DNS name: `demo` from `zk-0.zk-hl.demo.svc.cluster.local`.
pub(crate) fn namespace_of(host: &str) -> Option<&str> {
    let labels: Vec<&str> = host.split('.').collect();
    let at = labels.iter().rposition(|it| *it == "svc")?;
    labels[..at].last().copied().filter(|_| 2 <= at)
}

/// Whether a host in the member list is outside the namespace. Returns `None` if the host is
/// ambiguous, such as an IP address.
fn is_outside(host: &str, namespace: &str) -> Option<bool> {
    if host == WILDCARD_HOST || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok() {
        return None;
    }
    if let Some(other) = namespace_of(host) {
        return Some(other != namespace);
    }
    match host.split('.').collect::<Vec<_>>()[..] {
        [_] => Some(false),
        [_, last] | [_, _, last] if last == namespace => Some(false),
        // Either `pod.service` or `service.namespace`.
        [_, _] => None,
        _ => Some(true),
    }
}

impl Observed {
    /// Returns the members of a third-party ensemble that run outside this namespace, with their
    /// hosts. They cannot be probed, but may be up. For an ambiguous host, the leader's follower
    /// count decides.
    pub(crate) fn external_members(&self) -> BTreeMap<ServerId, &str> {
        let Some(list) = self.committed().filter(|_| self.is_third_party()) else {
            return BTreeMap::new();
        };
        let has_pod = |id: &ServerId| self.members.get(id).is_some_and(|it| it.pod.is_some());
        let uncounted = voters(list)
            .len()
            .saturating_sub(self.voters_in_sync().len());
        let are_all_counted = self
            .unconfirmed_synced_voters()
            .is_some_and(|it| uncounted <= it);
        let are_all_in_sync = are_all_counted || uncounted == 1 && self.follows_unseen_leader();
        let lines = list.servers.iter();
        let lines = lines.filter(|(id, _)| !has_pod(id) && !self.lacks_pod(**id));
        let hosts = lines.map(|(id, line)| (*id, line.host.as_str()));
        let outside = hosts.filter(|(id, host)| {
            let runs = are_all_in_sync && voters(list).contains(id);
            is_outside(host, &self.namespace).unwrap_or(runs)
        });
        outside.collect()
    }

    /// Whether a server is following although no responding server is the leader.
    pub(crate) fn follows_unseen_leader(&self) -> bool {
        let follows = |mode| matches!(mode, Mode::Follower | Mode::Observer);
        self.leaders().is_empty() && self.serving().any(|(_, answer)| follows(answer.mode))
    }

    /// Returns the voters outside this namespace and, if the local servers reveal it, how many of
    /// them are in sync.
    pub(crate) fn external_voters(&self) -> (Vec<ServerId>, Option<usize>) {
        let all = self.committed().map(voters).unwrap_or_default();
        let elsewhere = self.external_members().into_keys();
        let elsewhere: Vec<ServerId> = elsewhere.filter(|id| all.contains(id)).collect();
        // The only voter that did not respond must be the leader.
        let leads = elsewhere.len() == 1
            && all.len() == self.voters_in_sync().len() + 1
            && self.follows_unseen_leader();
        let counted = self.unconfirmed_synced_voters().or(leads.then_some(1));
        let in_sync = counted.map(|it| it.min(elsewhere.len()));
        (elsewhere, in_sync)
    }

    /// The servers that run standalone although the ensemble has several pods: each has data of its own.
    pub(crate) fn standalone_servers(&self) -> Vec<ServerId> {
        let pods = self.members.values().filter(|it| it.pod.is_some()).count();
        let serving = self.serving();
        let alone = serving.filter(|(_, answer)| 1 < pods && answer.mode == Mode::Standalone);
        alone.map(|(member, _)| member.id).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_inside_and_outside_the_namespace() {
        for (host, outside) in [
            ("zk-0.zk-hl.demo.svc.cluster.local", Some(false)),
            ("zk-0.zk-hl.demo", Some(false)),
            ("zk-1.demo", Some(false)),
            ("zk-1", Some(false)),
            ("zk-0.demo.old.svc", Some(true)),
            ("zk-0.zk-hl.old", Some(true)),
            ("zk1.example.com", Some(true)),
            ("zk-0.zk-hl", None),
            ("zk-0.svc", None),
            ("10.0.0.1", None),
            ("[2001:db8::1]", None),
        ] {
            assert_eq!(is_outside(host, "demo"), outside, "{host}");
        }
    }
}
