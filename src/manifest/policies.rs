//! The pod disruption budget and the optional network policy.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::networking::v1::NetworkPolicyIngressRule;
use k8s_openapi::api::networking::v1::NetworkPolicyPeer;
use k8s_openapi::api::networking::v1::NetworkPolicyPort;
use k8s_openapi::api::networking::v1::NetworkPolicySpec;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::api::policy::v1::PodDisruptionBudgetSpec;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::ensemble::security::ELECTION;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::PEER;
use crate::ensemble::security::Security;

/// Builds a budget that keeps all but one of `servers` available. `maxUnavailable: 1` would count
/// only the controllers whose pod exists.
pub fn budget(ensemble: &Ensemble, servers: usize) -> PodDisruptionBudget {
    let kept = i32::try_from(servers).unwrap_or(i32::MAX) - 1;
    PodDisruptionBudget {
        metadata: labels::applied_metadata(
            ensemble,
            ensemble.name.intent(),
            labels::versioned(ensemble),
        ),
        spec: Some(PodDisruptionBudgetSpec {
            min_available: Some(IntOrString::Int(kept)),
            selector: Some(labels::matching(labels::selector(&ensemble.name))),
            ..PodDisruptionBudgetSpec::default()
        }),
        status: None,
    }
}

/// Builds the policy, if enabled, that restricts the peer and election ports to members. The client
/// and metrics ports stay open.
pub(crate) fn network_policy(ensemble: &Ensemble) -> Option<NetworkPolicy> {
    let members = NetworkPolicyPeer {
        pod_selector: Some(labels::matching(labels::selector(&ensemble.name))),
        ..NetworkPolicyPeer::default()
    };
    let security = Security::of(ensemble);
    let open = rule(None, &security.open_ports());
    let closed = rule(Some(members), &[PEER, ELECTION]);
    security.restricts_quorum_ports.then(|| NetworkPolicy {
        metadata: labels::applied_metadata(
            ensemble,
            ensemble.name.intent(),
            labels::versioned(ensemble),
        ),
        spec: Some(NetworkPolicySpec {
            pod_selector: Some(labels::matching(labels::selector(&ensemble.name))),
            policy_types: Some(vec!["Ingress".to_owned()]),
            ingress: Some(vec![open, closed]),
            egress: None,
        }),
    })
}

fn rule(from: Option<NetworkPolicyPeer>, ports: &[NamedPort]) -> NetworkPolicyIngressRule {
    let port = |(name, _): &NamedPort| NetworkPolicyPort {
        port: Some(IntOrString::String((*name).to_owned())),
        protocol: Some("TCP".to_owned()),
        end_port: None,
    };
    NetworkPolicyIngressRule {
        from: from.map(|peer| vec![peer]),
        ports: Some(ports.iter().map(port).collect()),
    }
}
