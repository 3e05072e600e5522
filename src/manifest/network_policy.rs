//! The NetworkPolicy that admits only members to the quorum ports, and the ensemble's clients to the
//! client ports.
//! It holds the limit on port entries, and the source address of probes in Istio's ambient mode.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::networking::v1::IPBlock;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::networking::v1::NetworkPolicyIngressRule;
use k8s_openapi::api::networking::v1::NetworkPolicyPeer;
use k8s_openapi::api::networking::v1::NetworkPolicyPort;
use k8s_openapi::api::networking::v1::NetworkPolicySpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::network_policy::ALL_NAMESPACES;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::setting::keys::PORT_KEYS;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::ELECTION;
use crate::ensemble::security::MESH_PORTS;
use crate::ensemble::security::MESH_TUNNEL_PORT;
use crate::ensemble::security::METRICS;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::PEER;
use crate::ensemble::security::QUORUM_PORTS;

/// The label that the API server sets on every namespace.
pub(crate) const NAMESPACE_NAME: &str = "kubernetes.io/metadata.name";

/// The source address of the kubelet's probes in Istio's ambient mode. Unlike the node's address,
/// it is not exempt from policies (Istio: "Ambient and Kubernetes NetworkPolicy").
pub(crate) const MESH_PROBE_SOURCE: &str = "169.254.7.127/32";

/// The port entries that Amazon's network policy agent keeps for one source, over all rules that
/// match it. It drops further ones at random (`ComputeTrieValue`).
const MAX_PORT_ENTRIES: usize = 24;

/// Builds the policy, if it is enabled.
pub(super) fn build(ensemble: &Ensemble, servers: &[StatefulSet]) -> Option<NetworkPolicy> {
    ensemble.network_policy.then(|| NetworkPolicy {
        metadata: labels::applied_metadata(
            ensemble,
            ensemble.name.intent(),
            labels::versioned(ensemble),
        ),
        spec: Some(NetworkPolicySpec {
            pod_selector: Some(labels::matching(labels::selector(&ensemble.name))),
            policy_types: Some(vec!["Ingress".to_owned()]),
            ingress: Some(rules(ensemble, servers)),
            egress: None,
        }),
    })
}

fn rules(ensemble: &Ensemble, servers: &[StatefulSet]) -> Vec<NetworkPolicyIngressRule> {
    let members = Some(vec![NetworkPolicyPeer {
        pod_selector: Some(labels::matching(labels::selector(&ensemble.name))),
        ..NetworkPolicyPeer::default()
    }]);
    // The plaintext port stays listed in every mode, because servers listen on it until they restart.
    let clients = ensemble
        .security
        .tls
        .min(ClientTls::Both)
        .client_ports()
        .iter()
        .copied();
    if ensemble.network_policy_mode.is_none() && ensemble.allow_from.is_empty() {
        return vec![
            rule(None, clients.chain([METRICS]).map(named)),
            rule(
                members,
                [named(PEER), named(ELECTION), tcp(MESH_TUNNEL_PORT)],
            ),
        ];
    }
    let mut client_ports: BTreeSet<i32> = configured_port(ensemble, "secureClientPort")
        .into_iter()
        .chain(clients.map(|(_, port)| port))
        .collect();
    let admitted = ensemble.admitted_clients();
    let restricts_clients = admitted.is_some();
    client_ports.extend(restricts_clients.then_some(MESH_TUNNEL_PORT));
    // A follower sends all data to whoever connects to its `observerMasterPort`.
    let mut restricted: BTreeSet<i32> = configured_port(ensemble, "observerMasterPort")
        .into_iter()
        .chain(QUORUM_PORTS)
        .collect();
    // The start script reads the member list from the other servers' client port.
    let member_ports = &restricted | &client_ports;
    let mut rules = vec![rule(members, member_ports.iter().copied().map(tcp))];
    if let Some(clients) = admitted.filter(|it| !it.is_empty()) {
        let clients = clients.iter().map(peer).collect();
        rules.push(rule(Some(clients), client_ports.iter().copied().map(tcp)));
        restricted.extend(&client_ports);
    }
    match ensemble.network_policy_mode {
        Some(PolicyMode::Open | PolicyMode::Namespace) => {
            let mut known = known_ports(ensemble, servers);
            known.sort_by_key(|port| !client_ports.contains(port));
            // Members are also clients of their own namespace.
            let is_own = ensemble.network_policy_mode == Some(PolicyMode::Namespace);
            let limit =
                MAX_PORT_ENTRIES - member_ports.len() - if is_own { client_ports.len() } else { 0 };
            rules.push(rule(None, open_ports(&restricted, &known, limit)));
        }
        Some(PolicyMode::Isolated) => {}
        None => rules.push(rule(None, [named(METRICS)])),
    }
    // An exec probe would need no rule, but then a change of the policy would restart the servers.
    if restricts_clients {
        let kubelet = peer(&ClientSource::Cidr(MESH_PROBE_SOURCE.to_owned()));
        rules.push(rule(Some(vec![kubelet]), [tcp(CLIENT.1)]));
    }
    rules
}

/// Whether this is the ensemble's policy, and was built to admit other clients than all or the default ones.
pub(crate) fn restricts_clients(policy: &NetworkPolicy, name: &EnsembleName) -> bool {
    let has_rule_for = |source: &ClientSource| {
        let mut rules = policy
            .spec
            .iter()
            .flat_map(|it| it.ingress.iter().flatten());
        rules.any(|it| it.from == Some(vec![peer(source)]))
    };
    policy.metadata.name == Some(name.intent())
        && has_rule_for(&ClientSource::Cidr(MESH_PROBE_SOURCE.to_owned()))
        && !has_rule_for(&ClientSource::OWN_NAMESPACE)
}

/// Lists every port but the restricted TCP ports, in at most `limit` entries. A range starts at as
/// many of the first known ports as fit, because a network plugin without support for `endPort`
/// opens only the first port of a range.
fn open_ports(
    restricted: &BTreeSet<i32>,
    mut known: &[i32],
    limit: usize,
) -> Vec<NetworkPolicyPort> {
    loop {
        let ports = all_ports_except(restricted, known);
        match known {
            [fewer @ .., _] if limit < ports.len() => known = fewer,
            _ => return ports,
        }
    }
}

fn all_ports_except(restricted: &BTreeSet<i32>, starts: &[i32]) -> Vec<NetworkPolicyPort> {
    let end = i32::from(u16::MAX) + 1;
    let mut bounds: BTreeSet<i32> = starts.iter().copied().collect();
    bounds.extend(
        restricted
            .iter()
            .flat_map(|port| [*port, port + 1])
            .chain([1, end]),
    );
    bounds.retain(|port| (1..=end).contains(port));
    let ranges = bounds
        .iter()
        .zip(bounds.iter().skip(1))
        .filter(|(first, _)| !restricted.contains(first));
    let ranges = ranges.map(|(&first, &next)| NetworkPolicyPort {
        end_port: (first < next - 1).then_some(next - 1),
        ..tcp(first)
    });
    ranges.chain(["UDP", "SCTP"].map(protocol)).collect()
}

/// Returns the ports of the containers, the settings and service meshes.
fn known_ports(ensemble: &Ensemble, servers: &[StatefulSet]) -> Vec<i32> {
    let pods = servers
        .iter()
        .filter_map(|set| set.spec.as_ref()?.template.spec.as_ref());
    let containers = pods.flat_map(|pod| {
        pod.containers
            .iter()
            .chain(pod.init_containers.iter().flatten())
    });
    let declared = containers
        .flat_map(|it| it.ports.iter().flatten())
        .map(|it| it.container_port);
    let configured = PORT_KEYS
        .iter()
        .filter_map(|key| configured_port(ensemble, key));
    declared.chain(configured).chain(MESH_PORTS).collect()
}

pub(crate) fn configured_port(ensemble: &Ensemble, key: &str) -> Option<i32> {
    let port: u16 = ensemble.config.get(key)?.trim().parse().ok()?;
    (0 < port).then_some(port.into())
}

fn peer(source: &ClientSource) -> NetworkPolicyPeer {
    let namespaces = |name: &str| match name {
        ALL_NAMESPACES => LabelSelector::default(),
        name => labels::matching([(NAMESPACE_NAME.to_owned(), name.to_owned())].into()),
    };
    match source {
        ClientSource::Pods { namespace, labels } => NetworkPolicyPeer {
            namespace_selector: namespace.as_deref().map(namespaces),
            pod_selector: if labels.is_empty() {
                namespace.is_none().then(LabelSelector::default)
            } else {
                Some(labels::matching(labels.clone()))
            },
            ip_block: None,
        },
        ClientSource::Cidr(cidr) => NetworkPolicyPeer {
            ip_block: Some(IPBlock {
                cidr: cidr.clone(),
                except: None,
            }),
            ..NetworkPolicyPeer::default()
        },
    }
}

fn rule(
    from: Option<Vec<NetworkPolicyPeer>>,
    ports: impl IntoIterator<Item = NetworkPolicyPort>,
) -> NetworkPolicyIngressRule {
    NetworkPolicyIngressRule {
        from,
        ports: Some(ports.into_iter().collect()),
    }
}

fn protocol(name: &str) -> NetworkPolicyPort {
    NetworkPolicyPort {
        protocol: Some(name.to_owned()),
        ..NetworkPolicyPort::default()
    }
}

pub(crate) fn tcp(number: i32) -> NetworkPolicyPort {
    NetworkPolicyPort {
        port: Some(IntOrString::Int(number)),
        ..protocol("TCP")
    }
}

fn named((name, _): NamedPort) -> NetworkPolicyPort {
    NetworkPolicyPort {
        port: Some(IntOrString::String(name.to_owned())),
        ..protocol("TCP")
    }
}
