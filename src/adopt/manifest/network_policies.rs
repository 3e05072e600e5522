//! The temporary NetworkPolicies that let the old and the new servers reach each other.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::networking::v1::NetworkPolicyEgressRule;
use k8s_openapi::api::networking::v1::NetworkPolicyIngressRule;
use k8s_openapi::api::networking::v1::NetworkPolicyPeer;
use k8s_openapi::api::networking::v1::NetworkPolicySpec;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::security::QUORUM_PORTS;
use crate::manifest::network_policy::tcp;

/// Returns the names of the policies for the old and for the new pods.
pub(crate) fn peering_policy_names(name: &EnsembleName) -> [String; 2] {
    ["old", "new"].map(|side| format!("{}-{side}", name.adoption()))
}

/// Builds a policy that opens the quorum ports between `pods` and `peers`. `directions` must be
/// those in which the pods are isolated already, because the policy would isolate them in any other.
pub(crate) fn peering_policy(
    ensemble: &Ensemble,
    name: String,
    pods: &Labels,
    peers: &Labels,
    directions: &[&str],
) -> NetworkPolicy {
    let peers = Some(vec![NetworkPolicyPeer {
        pod_selector: Some(labels::matching(peers.clone())),
        ..NetworkPolicyPeer::default()
    }]);
    let ports = Some(QUORUM_PORTS.map(tcp).to_vec());
    NetworkPolicy {
        metadata: labels::applied_metadata(ensemble, name, labels::common(&ensemble.name)),
        spec: Some(NetworkPolicySpec {
            pod_selector: Some(labels::matching(pods.clone())),
            policy_types: Some(directions.iter().map(ToString::to_string).collect()),
            ingress: directions.contains(&"Ingress").then(|| {
                vec![NetworkPolicyIngressRule {
                    from: peers.clone(),
                    ports: ports.clone(),
                }]
            }),
            egress: directions
                .contains(&"Egress")
                .then(|| vec![NetworkPolicyEgressRule { to: peers, ports }]),
        }),
    }
}
