//! Detects drift between the addresses in the member list and those of the peer Services, and
//! chooses the command that repairs it.

use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::ensemble::Ensemble;
use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::membership::ServerLine;
use crate::ensemble::suggestion::command;
use crate::text::Text;

/// Returns the servers whose entry differs from their Service's address, or differs between member
/// lists of the same version.
pub(crate) fn drifted(seen: &Observed, config: &Membership) -> BTreeSet<ServerId> {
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
        let elsewhere = all.iter().any(|list| {
            !list
                .servers
                .get(id)
                .is_some_and(|it| it.is_equivalent(line))
        });
        elsewhere || address.is_some_and(|address| !is_same_host(address, &line.host))
    };
    let lines = config.servers.iter().filter(differs);
    lines.map(|(id, _)| *id).collect()
}

/// Returns the sole voter if its address differs from its entry in the member list. A leader hands
/// over when its address is reconfigured, which fails if there is no other voter (ZooKeeper:
/// `Leader.getDesignatedLeader`).
pub(crate) fn drifted_sole_voter(seen: &Observed) -> Option<ServerId> {
    let mut voters = seen.committed()?.voters();
    let (id, line) = voters.next().filter(|_| voters.next().is_none())?;
    let address = seen.members.get(&id)?.address.as_ref()?;
    (!is_same_host(address, &line.host)).then_some(id)
}

/// Returns the command that updates the addresses in the member list. A sole voter picks them up on
/// startup. Where `restart` would refuse, only the container is restarted: the data would be lost
/// with the pod, or observers would be out of sync in the meantime.
pub(crate) fn address_repair_command(seen: &Observed) -> Text {
    let name = &seen.name;
    let is_ephemeral = seen.ensemble().is_some_and(Ensemble::is_ephemeral);
    match drifted_sole_voter(seen).and_then(|id| seen.members.get(&id)?.pod.as_ref()) {
        Some(pod) if is_ephemeral || 1 < seen.members.len() => pod.kill_container_command(),
        Some(_) => command!("kubectl zk restart {}", name).into(),
        None => command!("kubectl zk repair {} --addresses", name).into(),
    }
}

/// Compares two hosts. IPv6 addresses are compared by value, because Java (`fd00:0:0:0:0:0:0:1`)
/// and Kubernetes (`fd00::1`) format them differently.
pub(crate) fn is_same_host(one: &str, other: &str) -> bool {
    let address = |text: &str| text.parse::<IpAddr>().ok();
    one == other || (address(one).is_some() && address(one) == address(other))
}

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
