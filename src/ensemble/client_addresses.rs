//! Compares the client addresses in the member list with those on which the servers listen.
//!
//! They differ during a migration to or from the TLS mode `only`. With Netty, a server loses its
//! client port if a reconfiguration lists it with another address, so every reconfiguration in that
//! time must restate all lines.

use std::collections::BTreeMap;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::membership::ServerLine;
use crate::ensemble::service_address_drift::is_loopback;

/// Returns the TLS stage of a server's pod, or of its next pod.
fn stage(seen: &Observed, id: ServerId) -> ClientTls {
    let member = seen.members.get(&id);
    let running = member.and_then(|it| Some(it.pod.as_ref()?.security.tls));
    let next = member.and_then(|it| Some(it.workload.as_ref()?.tls.clients));
    running
        .or(next)
        .or(seen.ensemble().map(|it| it.security.tls))
        .unwrap_or_default()
}

fn is_outdated(seen: &Observed, id: ServerId, line: &ServerLine) -> bool {
    let host = line.client.as_ref().and_then(|it| it.rsplit_once(':'));
    host.is_some_and(|(host, _)| is_loopback(host)) != (stage(seen, id) == ClientTls::Only)
}

/// Whether any server's member list has a client address on which that member does not listen.
pub(crate) fn are_outdated(seen: &Observed) -> bool {
    let lists = seen.serving().filter_map(|(_, it)| it.config.as_ref());
    // A sole member corrects its whole list when it starts.
    let mut lines = lists
        .filter(|it| 1 < it.servers.len())
        .flat_map(|it| &it.servers);
    lines.any(|(id, line)| is_outdated(seen, *id, line))
}

/// Completes the lines of an incremental reconfiguration, so that it moves no client port.
pub(crate) fn restate(
    seen: &Observed,
    mut joining: BTreeMap<ServerId, ServerLine>,
    leaving: &[ServerId],
) -> BTreeMap<ServerId, ServerLine> {
    if let Some(list) = seen.committed().filter(|_| are_outdated(seen)) {
        for (id, line) in list.servers.iter().filter(|(id, _)| !leaving.contains(id)) {
            joining.entry(*id).or_insert_with(|| line.clone());
        }
    }
    for (id, line) in &mut joining {
        if is_outdated(seen, *id, line) {
            line.client = Some(stage(seen, *id).client_address());
        }
    }
    joining
}

#[cfg(test)]
mod tests;
