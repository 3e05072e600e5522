//! Finds the connected clients that a new NetworkPolicy or client Service would no longer admit.

use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::cluster::observe::connected_clients::client_connections;
use crate::cluster::observe::connected_clients::client_pod;
use crate::cluster::observe::preflight::network_policies::current_policies;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::observed::Fact;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::TLS_CLIENT;
use crate::manifest;
use crate::observation::client_access::AccessChange;
use crate::observation::network_policies::Admission;
use crate::observation::network_policies::Peer;
use crate::observation::network_policies::pod_labels;
use crate::plan::client_impact::Impact;
use crate::plan::client_impact::OWN_POD;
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
        let peer = peer(context, address, uses_tls_port).await;
        let impacts = change.impacts(&peer, &cluster.namespace, only_warns);
        found.extend(impacts.into_iter().map(|it| (it, address)));
    }
    found
}

/// Whether recreating the ensemble's missing policy is known to cut off no connected client.
pub(crate) async fn policy_can_return(
    context: &Context<'_>,
    seen: &Observed,
    current: &Ensemble,
) -> bool {
    let (cluster, objects) = (context.cluster, manifest::build(current));
    // Beside other policies that select all servers, one more can only admit more.
    let is_additive = match current_policies(cluster, current).await {
        Ok((_, ingress)) => !ingress.isolating.is_empty() && !ingress.is_uneven,
        Err(_) => current.network_policy_mode == Some(PolicyMode::Isolated),
    };
    if is_additive {
        return true;
    }
    let mut sources = BTreeSet::new();
    let alive = seen
        .members
        .values()
        .filter(|it| it.answer().is_some() || it.is_state_unknown());
    for pod in alive.filter_map(|it| it.pod.as_ref()) {
        let Ok(connections) = client_connections(cluster, pod).await else {
            return false;
        };
        sources.extend(connections.iter().map(|it| (it.address, it.uses_tls_port)));
    }
    // No policy applies to a port-forward.
    sources.retain(|(it, _)| !OWN_POD.contains(it));
    let (policy, labels) = (objects.network_policy.as_slice(), pod_labels(&objects));
    for (address, uses_tls_port) in sources {
        let peer = peer(context, address, uses_tls_port).await;
        if peer.admission(policy, &cluster.namespace, &labels) != Admission::Allowed {
            return false;
        }
    }
    true
}

async fn peer(context: &Context<'_>, address: IpAddr, uses_tls_port: bool) -> Peer {
    let pod = client_pod(context.cluster, address).await;
    Peer {
        address,
        pod: pod.map_or(Fact::Unknown, Fact::Known),
        port: if uses_tls_port { TLS_CLIENT } else { CLIENT },
    }
}
