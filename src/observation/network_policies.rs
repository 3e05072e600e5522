//! Evaluates the effect of NetworkPolicies on an ensemble's servers. Policies are
//! additive, and pods that none selects are unrestricted (Kubernetes: "Network Policies"). Unless
//! a `Peer` is given, IP blocks and namespace selectors are assumed to match.

use std::collections::BTreeSet;
use std::net::IpAddr;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::networking::v1::NetworkPolicyPeer;
use k8s_openapi::api::networking::v1::NetworkPolicyPort;
use k8s_openapi::api::networking::v1::NetworkPolicySpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::network_policy::Ingress;
use crate::ensemble::intent::network_policy::parse_cidr;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::observed::Fact;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::ELECTION;
use crate::ensemble::security::MESH_TUNNEL_PORT;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::PEER;
use crate::ensemble::selectors::governs;
use crate::ensemble::selectors::selects;
use crate::manifest;
use crate::manifest::Objects;
use crate::manifest::network_policy::MESH_PROBE_SOURCE;
use crate::manifest::network_policy::NAMESPACE_NAME;
use crate::manifest::network_policy::configured_port;
use crate::observation::object_facts;

/// The peers and ports of a rule.
type Rule<'a> = (
    Option<&'a Vec<NetworkPolicyPeer>>,
    Option<&'a Vec<NetworkPolicyPort>>,
);

pub(crate) fn effect(
    policies: &[NetworkPolicy],
    ensemble: &Ensemble,
) -> (BTreeSet<String>, Ingress) {
    let objects = manifest::build(ensemble);
    let labels = &pod_labels(&objects);
    let blocking = ["Ingress", "Egress"]
        .into_iter()
        .flat_map(|direction| blocking_names(policies, labels, direction));
    let servers = objects
        .stateful_sets
        .iter()
        .map(|set| ingress(policies, ensemble, &template_labels(set)));
    (
        blocking.collect(),
        servers.reduce(combine).unwrap_or_default(),
    )
}

/// Returns the ports through which other pods can open a session.
fn client_ports(ensemble: &Ensemble) -> impl Iterator<Item = NamedPort> {
    let unnamed = configured_port(ensemble, "secureClientPort")
        .into_iter()
        .chain([MESH_TUNNEL_PORT]);
    let named = ensemble.security.tls.client_ports().iter().copied();
    named.chain(unnamed.map(|port| ("", port)))
}

/// Evaluates the policies for one server, whose pod has these labels.
fn ingress(policies: &[NetworkPolicy], ensemble: &Ensemble, labels: &Labels) -> Ingress {
    let (name, mut ingress) = (&ensemble.name, Ingress::default());
    let mut is_reachable = false;
    for policy in policies {
        let has_name = object_name(&policy.metadata) == name.intent();
        let is_own = has_name && object_facts::is_ours(&policy.metadata, name);
        ingress.is_name_taken |= has_name && !is_own;
        let applies = |spec: &&NetworkPolicySpec| {
            selects(spec.pod_selector.as_ref(), labels) && governs(spec, "Ingress")
        };
        let Some(spec) = policy.spec.as_ref().filter(applies) else {
            continue;
        };
        if is_own {
            ingress.has_own_policy = true;
        } else {
            ingress.isolating.push(object_name(&policy.metadata));
        }
        let exposes = |port| {
            rules(spec, "Ingress")
                .into_iter()
                .any(|(peers, ports)| allows_port(ports, port) && !admits_only_members(peers, name))
        };
        let admits_clients = client_ports(ensemble).any(exposes);
        is_reachable |= admits_clients;
        ingress.blocks_clients = !is_reachable;
        ingress.admits_clients |= !is_own && admits_clients;
        if exposes(PEER) || exposes(ELECTION) {
            ingress.exposing_quorum.push(object_name(&policy.metadata));
        }
    }
    ingress
}

/// Whether a rule admits no client: each of its peers is either the ensemble's own pods, or the
/// address from which a service mesh forwards the kubelet's probes.
fn admits_only_members(peers: Option<&Vec<NetworkPolicyPeer>>, name: &EnsembleName) -> bool {
    let is_member = |peer: &NetworkPolicyPeer| {
        let required = peer
            .pod_selector
            .as_ref()
            .and_then(|it| it.match_labels.as_ref());
        let has_ensemble_labels = |it: &Labels| {
            labels::selector(name)
                .iter()
                .all(|(key, value)| it.get(key) == Some(value))
        };
        peer.namespace_selector.is_none() && required.is_some_and(has_ensemble_labels)
    };
    let is_probe = |peer: &NetworkPolicyPeer| {
        peer.ip_block
            .as_ref()
            .is_some_and(|it| it.cidr == MESH_PROBE_SOURCE)
    };
    peers.is_some_and(|peers| {
        !peers.is_empty() && peers.iter().all(|it| is_member(it) || is_probe(it))
    })
}

/// Adds the result for one server to that for the servers before it.
fn combine(mut all: Ingress, server: Ingress) -> Ingress {
    all.is_uneven |= all.neutral_mode() != server.neutral_mode();
    all.admits_clients &= server.admits_clients;
    all.blocks_clients &= server.blocks_clients;
    for (names, more) in [
        (&mut all.isolating, server.isolating),
        (&mut all.exposing_quorum, server.exposing_quorum),
    ] {
        names.extend(more);
        names.sort();
        names.dedup();
    }
    all
}

pub(crate) fn pod_labels(objects: &Objects) -> Labels {
    objects
        .stateful_sets
        .first()
        .map(template_labels)
        .unwrap_or_default()
}

fn template_labels(set: &StatefulSet) -> Labels {
    let metadata = set
        .spec
        .as_ref()
        .and_then(|it| it.template.metadata.as_ref());
    metadata
        .and_then(|it| it.labels.clone())
        .unwrap_or_default()
}

/// Names the policies that keep the servers from reaching each other. `direction` is `Ingress` or `Egress`.
pub(crate) fn blocking_names(
    policies: &[NetworkPolicy],
    labels: &Labels,
    direction: &str,
) -> Vec<String> {
    let with_spec = policies
        .iter()
        .filter_map(|it| Some((it, it.spec.as_ref()?)));
    let governing = with_spec.filter(|(_, spec)| {
        selects(spec.pod_selector.as_ref(), labels) && governs(spec, direction)
    });
    let governing: Vec<(&NetworkPolicy, &NetworkPolicySpec)> = governing.collect();
    let is_open = |port| {
        let mut rules = governing
            .iter()
            .flat_map(|(_, spec)| rules(spec, direction));
        rules.any(|(peers, ports)| allows_peer(peers, labels) && allows_port(ports, port))
    };
    if is_open(PEER) && is_open(ELECTION) {
        Vec::new()
    } else {
        governing
            .iter()
            .map(|(policy, _)| object_name(&policy.metadata))
            .collect()
    }
}

fn rules<'a>(spec: &'a NetworkPolicySpec, direction: &str) -> Vec<Rule<'a>> {
    let inwards = spec.ingress.iter().flatten();
    let outwards = spec.egress.iter().flatten();
    match direction {
        "Ingress" => inwards
            .map(|it| (it.from.as_ref(), it.ports.as_ref()))
            .collect(),
        _ => outwards
            .map(|it| (it.to.as_ref(), it.ports.as_ref()))
            .collect(),
    }
}

/// Whether the peers of a rule may include a pod with these labels. Any address range may.
fn allows_peer(peers: Option<&Vec<NetworkPolicyPeer>>, labels: &Labels) -> bool {
    let may_match = |peer: &NetworkPolicyPeer| {
        peer.ip_block.is_some() || selects(peer.pod_selector.as_ref(), labels)
    };
    peers.is_none_or(|peers| peers.is_empty() || peers.iter().any(may_match))
}

/// Whether the ports of a rule include this TCP port, by name or number. No ports means all ports.
pub(crate) fn allows_port(
    ports: Option<&Vec<NetworkPolicyPort>>,
    (name, number): (&str, i32),
) -> bool {
    let matches = |port: &NetworkPolicyPort| {
        let is_tcp = port.protocol.as_deref().is_none_or(|it| it == "TCP");
        let is_same_port = match &port.port {
            None => true,
            Some(IntOrString::String(port)) => port == name,
            Some(IntOrString::Int(first)) => {
                (*first..=port.end_port.unwrap_or(*first)).contains(&number)
            }
        };
        is_tcp && is_same_port
    };
    ports.is_none_or(|ports| ports.is_empty() || ports.iter().any(matches))
}

/// A client, as NetworkPolicies see it.
pub(crate) struct Peer {
    pub(crate) address: IpAddr,
    /// Its pod, if it has one. Only a pod of another namespace can be unknown.
    pub(crate) pod: Fact<Option<ObjectMeta>>,
    pub(crate) port: NamedPort,
}

/// Whether policies admit a client. The order makes `max` an "or", and `min` an "and".
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Admission {
    Denied,
    Unknown,
    Allowed,
}

impl Peer {
    /// Evaluates the policies of `namespace` for a connection to a server with these labels.
    pub(crate) fn admission(
        &self,
        policies: &[NetworkPolicy],
        namespace: &str,
        server: &Labels,
    ) -> Admission {
        let admission_by_rule = |(peers, _): Rule<'_>| {
            let each = peers
                .into_iter()
                .flatten()
                .map(|peer| self.matches(peer, namespace));
            each.max().unwrap_or(Admission::Allowed)
        };
        let admission_by_policy = |spec: &NetworkPolicySpec| {
            let rules = rules(spec, "Ingress")
                .into_iter()
                .filter(|(_, ports)| allows_port(*ports, self.port));
            rules
                .map(admission_by_rule)
                .max()
                .unwrap_or(Admission::Denied)
        };
        let specs = policies.iter().filter_map(|policy| policy.spec.as_ref());
        let governing = specs
            .filter(|spec| selects(spec.pod_selector.as_ref(), server) && governs(spec, "Ingress"));
        governing
            .map(admission_by_policy)
            .max()
            .unwrap_or(Admission::Allowed)
    }

    fn matches(&self, peer: &NetworkPolicyPeer, namespace: &str) -> Admission {
        let known = |is_match: bool| {
            if is_match {
                Admission::Allowed
            } else {
                Admission::Denied
            }
        };
        // The proxy of a service mesh hides the client's address.
        if self.address.is_loopback() {
            return Admission::Unknown;
        }
        if let Some(block) = &peer.ip_block {
            let covers =
                |cidr: &String| parse_cidr(cidr).is_some_and(|it| it.contains(&self.address));
            return known(covers(&block.cidr) && !block.except.iter().flatten().any(covers));
        }
        let pod = match &self.pod {
            Fact::Known(Some(pod)) => pod,
            Fact::Unknown if peer.namespace_selector.is_some() => return Admission::Unknown,
            Fact::Known(None) | Fact::Unknown => return Admission::Denied,
        };
        let name = pod.namespace.clone().unwrap_or_default();
        let by_namespace = match &peer.namespace_selector {
            None => known(name == namespace),
            Some(selector) => {
                // The other labels of a namespace are not read.
                let labels = selector.match_labels.iter().flat_map(Labels::keys);
                let expressions = selector
                    .match_expressions
                    .iter()
                    .flatten()
                    .map(|it| &it.key);
                if labels.chain(expressions).all(|key| key == NAMESPACE_NAME) {
                    known(selects(
                        Some(selector),
                        &[(NAMESPACE_NAME.to_owned(), name)].into(),
                    ))
                } else {
                    Admission::Unknown
                }
            }
        };
        let labels = pod.labels.clone().unwrap_or_default();
        by_namespace.min(known(selects(peer.pod_selector.as_ref(), &labels)))
    }
}

/// Finds a policy that lets other pods connect to the client port of the `old` pods, but not of the `new` ones.
pub(crate) fn egress_policy_for_only(
    policies: &[NetworkPolicy],
    old: &Labels,
    new: &Labels,
) -> Option<String> {
    let allows = |spec: &NetworkPolicySpec, labels: &Labels| {
        rules(spec, "Egress")
            .into_iter()
            .any(|(peers, ports)| allows_peer(peers, labels) && allows_port(ports, CLIENT))
    };
    let may_select_clients = |spec: &NetworkPolicySpec| {
        !selects(spec.pod_selector.as_ref(), old) || selects(spec.pod_selector.as_ref(), new)
    };
    let policy = policies.iter().find(|it| {
        it.spec.as_ref().is_some_and(|it| {
            governs(it, "Egress") && may_select_clients(it) && allows(it, old) && !allows(it, new)
        })
    })?;
    Some(object_name(&policy.metadata))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;
    use serde_json::json;

    #[track_caller]
    fn found(specs: &[Value], direction: &str) -> Vec<String> {
        let policy = |(number, spec)| {
            let name = format!("p{number}");
            serde_json::from_value(json!({"metadata": {"name": name}, "spec": spec})).unwrap()
        };
        let policies: Vec<NetworkPolicy> = specs.iter().enumerate().map(policy).collect();
        let labels = [("app".to_owned(), "zk".to_owned())].into();
        blocking_names(&policies, &labels, direction)
    }

    #[test]
    fn policies_that_block_peer_traffic_are_found() {
        let none = json!({"podSelector": {}, "policyTypes": ["Ingress"]});
        let of = |from: Value, ports: Value| json!({"podSelector": {"matchLabels": {"app": "zk"}}, "ingress": [{"from": from, "ports": ports}]});
        let servers = || json!([{"podSelector": {"matchLabels": {"app": "zk"}}}]);
        let others = || json!([{"podSelector": {"matchLabels": {"app": "web"}}}]);
        let both = || json!([{"port": 2888}, {"port": "election"}]);
        for (policies, named) in [
            (vec![], 0),
            (vec![none.clone()], 1),
            (vec![none.clone(), of(servers(), both())], 0),
            (vec![none.clone(), of(others(), both())], 2),
            (vec![of(servers(), json!([{"port": 2888}]))], 1),
            (
                vec![of(servers(), json!([{"port": 2000, "endPort": 4000}]))],
                0,
            ),
            (
                vec![of(
                    servers(),
                    json!([{"port": 2000, "endPort": 4000, "protocol": "UDP"}]),
                )],
                1,
            ),
            (
                vec![of(json!([{"ipBlock": {"cidr": "10.0.0.0/8"}}]), json!([]))],
                0,
            ),
            (
                vec![json!({"podSelector": {"matchLabels": {"app": "web"}}})],
                0,
            ),
        ] {
            assert_eq!(found(&policies, "Ingress").len(), named, "{policies:?}");
            assert!(found(&policies, "Egress").is_empty(), "{policies:?}");
        }
        let out = json!({"podSelector": {}, "egress": [{"ports": [{"port": 53, "protocol": "UDP"}]}], "policyTypes": ["Egress"]});
        assert_eq!(found(std::slice::from_ref(&out), "Egress"), ["p0"]);
        assert!(found(&[out], "Ingress").is_empty());
    }
}
