//! Finds the connected clients that a new NetworkPolicy or client Service would no longer admit.

use std::collections::BTreeSet;
use std::net::IpAddr;

use k8s_openapi::api::networking::v1::NetworkPolicy;

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::observed::Fact;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::TLS_CLIENT;
use crate::manifest;
use crate::observation::network_policies::Admission;
use crate::observation::network_policies::Peer;
use crate::observation::network_policies::pod_labels;
use crate::observation::object_facts::is_ours;
use crate::plan::client_impact::Impact;
use crate::plan::guard::Client;

// These complete "client ADDRESS …".
pub(super) const DENIED: &str = "would not be admitted by the NetworkPolicies";
const UNKNOWN: &str = "may not be admitted by the NetworkPolicies: its pod or the labels of its namespace are unknown (list pods in all namespaces)";
const UNREAD: &str =
    "may not be admitted: the NetworkPolicies could not be read (list networkpolicies)";
const EXTERNAL: &str = "may use an external address that the client Service would close to it";

/// Whether other clients may reach the servers under the wanted settings.
pub(super) fn is_changed(current: &Ensemble, wanted: &Ensemble) -> bool {
    current.allow_from != wanted.allow_from
        || current.network_policy != wanted.network_policy
        || current.network_policy_mode != wanted.network_policy_mode
        || current.pod_labels != wanted.pod_labels
        || narrows_service(current, wanted)
}

fn narrows_service(current: &Ensemble, wanted: &Ensemble) -> bool {
    let (old, new) = (&current.service, &wanted.service);
    let drops_range = old.source_ranges.is_empty()
        || old
            .source_ranges
            .iter()
            .any(|range| !new.source_ranges.contains(range));
    old.kind != ServiceType::ClusterIp
        && (old.kind != new.kind && new.kind != ServiceType::LoadBalancer
            || drops_range && !new.source_ranges.is_empty())
}

/// With `only_warns`, no client counts as cut off.
pub(super) async fn impacts(
    context: &Context<'_>,
    (current, wanted): (&Ensemble, &Ensemble),
    clients: &[Client],
    only_warns: bool,
) -> Vec<(Impact, IpAddr)> {
    let (cluster, name) = (context.cluster, &wanted.name);
    let (old, new) = (manifest::build(current), manifest::build(wanted));
    let before: Option<Vec<NetworkPolicy>> = cluster.list_all().await.ok();
    let mut after = before.clone().unwrap_or_default();
    after.retain(|it| object_name(&it.metadata) != name.intent() || !is_ours(&it.metadata, name));
    after.extend(new.network_policy.clone());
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
        // The address of an external client is usually replaced with that of a node.
        if narrows_service(current, wanted) && !matches!(peer.pod, Fact::Known(Some(_))) {
            found.push((Impact::Possible(EXTERNAL), address));
        }
        let was = before
            .as_ref()
            .map(|it| peer.admission(it, &cluster.namespace, &pod_labels(&old)));
        let impact = match (
            was,
            peer.admission(&after, &cluster.namespace, &pod_labels(&new)),
        ) {
            (Some(Admission::Denied), _) | (_, Admission::Allowed) => continue,
            (None, _) => Impact::Possible(UNREAD),
            (_, Admission::Unknown) => Impact::Possible(UNKNOWN),
            (_, Admission::Denied) if only_warns => Impact::Possible(DENIED),
            (_, Admission::Denied) => Impact::CutOff(DENIED),
        };
        found.push((impact, address));
    }
    found
}
