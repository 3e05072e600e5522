//! Decides which lines of the member list have a client address.
//!
//! Curator replaces its connection string with those addresses, so no line of a new ensemble has one.
//! The line of an earlier ensemble's server keeps it until the upgrade, because the start script of an
//! earlier release removes `clientPort` from `zoo.cfg`.

use std::collections::BTreeMap;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::membership::ServerLine;
use crate::ensemble::service_address_drift::is_loopback;

/// Returns the TLS mode whose address the line needs for the server's pod, or for its next pod.
fn needed(seen: &Observed, id: ServerId) -> Option<ClientTls> {
    let member = seen.members.get(&id);
    let running = member.and_then(|it| it.pod.as_ref());
    let next = member.and_then(|it| it.workload.as_ref());
    let (has_static_port, tls) = running
        .map(|it| (it.security.has_static_port, it.security.tls))
        .or(next.map(|it| (it.has_static_port, it.tls.clients)))
        .or(seen
            .ensemble()
            .map(|it| (it.has_safeguards(), it.security.tls)))
        .unwrap_or_default();
    (!has_static_port).then_some(tls)
}

fn is_outdated(seen: &Observed, id: ServerId, line: &ServerLine) -> bool {
    let is_local = |it: &str| {
        it.rsplit_once(':')
            .is_some_and(|(host, _)| is_loopback(host))
    };
    line.client.as_deref().map(is_local) != needed(seen, id).map(|it| it == ClientTls::Only)
}

/// Whether a reconfiguration would change a client address in the list of any server.
pub(crate) fn are_outdated(seen: &Observed) -> bool {
    let lists = seen.serving().filter_map(|(_, it)| it.config.as_ref());
    let mut lines = lists.flat_map(|it| &it.servers);
    lines.any(|(id, line)| is_outdated(seen, *id, line))
}

/// Gives each line the client address on which its server listens, or none.
pub(crate) fn restate(seen: &Observed, lines: &mut BTreeMap<ServerId, ServerLine>) {
    for (id, line) in lines
        .iter_mut()
        .filter(|(id, it)| is_outdated(seen, **id, it))
    {
        line.client = needed(seen, *id).map(ClientTls::client_address);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::ensemble::observed::fixture;

    #[test]
    fn a_line_loses_its_address_only_once_its_server_has_another_source() {
        let (mut seen, id) = (fixture::ensemble(3, 3), ServerId::any);
        assert!(!are_outdated(&seen));
        for member in seen.members.values_mut() {
            member.workload.as_mut().unwrap().has_static_port = true;
            let security = &mut member.pod.as_mut().unwrap().security;
            security.has_static_port = member.id == id(1);
            security.tls = ClientTls::Only;
        }
        seen.members.get_mut(&id(3)).unwrap().pod = None;
        let mut lines = seen.committed().unwrap().servers.clone();
        restate(&seen, &mut lines);
        let addresses = lines
            .values()
            .map(|it| it.client.as_deref())
            .collect::<Vec<_>>();
        assert_eq!(addresses, [None, Some("127.0.0.1:2181"), None]);
    }
}
