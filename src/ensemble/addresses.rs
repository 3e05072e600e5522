//! The addresses in a member list against those of the servers' Services. Knows which differ, and which command
//! mends that; not how.

use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::ensemble::Ensemble;
use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::membership::ServerLine;

/// Servers whose entry differs from their Service's address, or between the servers' lists.
pub fn drifted(seen: &Observed, config: &Membership) -> BTreeSet<ServerId> {
    let mut lists = seen
        .serving()
        .filter_map(|(_, answer)| answer.config.as_ref());
    let all: Vec<&Membership> = lists
        .by_ref()
        .filter(|it| it.version == config.version)
        .collect();
    let differs = |(id, line): &(&ServerId, &ServerLine)| {
        let address = seen
            .members
            .get(id)
            .and_then(|member| member.address.as_ref());
        let elsewhere = all.iter().any(|list| list.servers.get(id) != Some(line));
        elsewhere || address.is_some_and(|address| !is_same_host(address, &line.host))
    };
    let lines = config.servers.iter().filter(differs);
    lines.map(|(id, _)| *id).collect()
}

/// The only voter, if it has another address than its list says. A leader hands over when its address is reconfigured, and fails
/// where there is nobody to hand over to (`ZooKeeper`: `Leader.getDesignatedLeader`).
pub(crate) fn moved_alone(seen: &Observed) -> Option<ServerId> {
    let mut voters = seen.committed()?.voters();
    let (id, line) = voters.next().filter(|_| voters.next().is_none())?;
    let address = seen.members.get(&id)?.address.as_ref()?;
    (!is_same_host(address, &line.host)).then_some(id)
}

/// The command that brings the addresses into the list. The only voter takes them when it starts. Its container alone is ended
/// where `restart` refuses: its data would end with its pod, or observers would not be in sync with it meanwhile.
pub(crate) fn mending(seen: &Observed) -> String {
    let (name, namespace) = (&seen.name, &seen.namespace);
    let is_ephemeral = seen.ensemble().is_some_and(Ensemble::is_ephemeral);
    match moved_alone(seen).and_then(|id| seen.members.get(&id)?.pod.as_ref()) {
        Some(pod) if is_ephemeral || 1 < seen.members.len() => pod.end_container(namespace),
        Some(_) => format!("kubectl zk restart {name} -n {namespace}"),
        None => format!("kubectl zk repair {name} --addresses -n {namespace}"),
    }
}

/// Whether two texts are one host: an IPv6 address has many spellings, and Java's (`fd00:0:0:0:0:0:0:1`) is not Kubernetes'
/// (`fd00::1`).
pub(crate) fn is_same_host(one: &str, other: &str) -> bool {
    let address = |text: &str| text.parse::<IpAddr>().ok();
    one == other || (address(one).is_some() && address(one) == address(other))
}

/// Whether what listens at this address is reached from its own pod alone.
pub(crate) fn is_loopback(address: &str) -> bool {
    let address = address.trim();
    let known = address.parse().map(|ip: std::net::IpAddr| ip.is_loopback());
    known.unwrap_or(address == "localhost")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_address_has_many_spellings() {
        assert!(is_same_host("fd00:0:0:0:0:0:0:1", "fd00::1"));
        assert!(is_same_host("FD00::1", "fd00::1"));
        assert!(is_same_host("10.0.0.1", "10.0.0.1") && is_same_host("zk-1", "zk-1"));
        assert!(!is_same_host("fd00::2", "fd00::1"));
        assert!(!is_same_host("10.0.0.1", "10.0.0.2") && !is_same_host("zk-1", "zk-2"));
    }
}
