//! Finds the connected clients that a new NetworkPolicy or client Service would no longer admit.

use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::observed::Fact;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::TLS_CLIENT;
use crate::observation::client_access::AccessChange;
use crate::observation::network_policies::Peer;
use crate::plan::client_impact::Impact;
use crate::plan::guard::Client;

/// `update` has the current and the wanted settings.
pub(super) async fn find_change(
    context: &Context<'_>,
    update: Option<(&Ensemble, &Ensemble)>,
) -> Option<AccessChange> {
    let (current, wanted) = update?;
    AccessChange::of(current, wanted, context.cluster.list_all().await.ok())
}

/// With `only_warns`, no client counts as cut off.
pub(super) async fn impacts(
    context: &Context<'_>,
    change: &AccessChange,
    clients: &[Client],
    only_warns: bool,
) -> Vec<(Impact, IpAddr)> {
    let cluster = context.cluster;
    let sources: BTreeSet<(IpAddr, bool)> = clients
        .iter()
        .map(|it| (it.address, it.facts.uses_tls_port))
        .collect();
    let mut found = Vec::new();
    for (address, uses_tls_port) in sources {
        let port = if uses_tls_port { TLS_CLIENT } else { CLIENT };
        let pod = cluster
            .client_pod(address)
            .await
            .map_or(Fact::Unknown, Fact::Known);
        let peer = Peer { address, pod, port };
        let impacts = change.impacts(&peer, &cluster.namespace, only_warns);
        found.extend(impacts.into_iter().map(|it| (it, address)));
    }
    found
}
