//! Evaluates how NetworkPolicies treat the new servers of an adoption, compared with the old ones.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::networking::v1::NetworkPolicyEgressRule;
use k8s_openapi::api::networking::v1::NetworkPolicyPeer;
use k8s_openapi::api::networking::v1::NetworkPolicySpec;

use crate::adopt::plan::advice::preconditions::PolicyEffects;
use crate::adopt::plan::advice::surroundings::Surroundings;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::security::CLIENT;
use crate::ensemble::selectors::governs;
use crate::ensemble::selectors::isolated_directions;
use crate::ensemble::selectors::selects;
use crate::manifest;
use crate::manifest::pod::ensemble_pod_labels;
use crate::observation::inheritance::assessment::stale_egress;
use crate::observation::network_policies::allows_port;
use crate::observation::network_policies::effect;
use crate::observation::network_policies::egress_policy_for_only;

pub(crate) fn local_effects(
    around: &Surroundings,
    ensemble: &Ensemble,
    old: &Labels,
) -> PolicyEffects {
    let (leaving, mut later) = around.split_policies(&ensemble.name);
    later.extend(manifest::build(ensemble).network_policy);
    let (now, new) = (
        [leaving, later.clone()].concat(),
        ensemble_pod_labels(ensemble),
    );
    let (blocking, ingress) = effect(&now, ensemble);
    PolicyEffects {
        blocks_clients: ingress.blocks_clients || effect(&later, ensemble).1.blocks_clients,
        blocking_peers: blocking.into_iter().collect(),
        losing_clients: lost_clients(around, ensemble, old)
            .into_iter()
            .map(|(policy, _)| policy)
            .collect(),
        only_to_old_pods: stale_egress(&now, old, &new),
        unexamined: Vec::new(),
    }
}

/// A policy's name, and a peer that it admits. Without a peer, it admits everyone.
type Admission = (String, Option<NetworkPolicyPeer>);

/// Returns the clients that are admitted to the `old` pods, but would not be to the new ones.
/// With `--allow-from`, the user has named the clients.
pub(crate) fn lost_clients(
    around: &Surroundings,
    ensemble: &Ensemble,
    old: &Labels,
) -> Vec<Admission> {
    let (_, mut later) = around.split_policies(&ensemble.name);
    later.extend(manifest::build(ensemble).network_policy);
    let new = ensemble_pod_labels(ensemble);
    if !ensemble.allow_from.is_empty() || !isolated_directions(&later, &new).contains(&"Ingress") {
        return Vec::new();
    }
    let (kept, mut lost) = (
        admissions(&later, &new),
        admissions(&around.objects.policies, old),
    );
    let others = around.other_pods(&ensemble.name);
    lost.retain(|(_, peer)| {
        let is_server = peer.as_ref().is_some_and(|it| {
            let pods = it.pod_selector.as_ref();
            let is_shared = others
                .iter()
                .filter_map(|it| it.metadata.labels.as_ref())
                .any(|it| selects(pods, it));
            !is_shared
                && it.namespace_selector.is_none()
                && selects(pods, old)
                && !selects(pods, &Labels::new())
        });
        !is_server
            && !kept.iter().any(|(_, wide)| {
                wide.as_ref()
                    .is_none_or(|wide| peer.as_ref().is_some_and(|it| covers(wide, it)))
            })
    });
    lost
}

fn admissions(policies: &[NetworkPolicy], pod: &Labels) -> Vec<Admission> {
    let mut all = Vec::new();
    for policy in policies {
        let spec = policy
            .spec
            .iter()
            .filter(|it| governs(it, "Ingress") && selects(it.pod_selector.as_ref(), pod));
        let rules = spec.flat_map(|it| it.ingress.iter().flatten());
        for rule in rules.filter(|it| allows_port(it.ports.as_ref(), CLIENT)) {
            let peers = rule.from.clone().unwrap_or_default();
            all.extend(
                peers
                    .is_empty()
                    .then(|| (object_name(&policy.metadata), None)),
            );
            all.extend(
                peers
                    .into_iter()
                    .map(|it| (object_name(&policy.metadata), Some(it))),
            );
        }
    }
    all
}

fn covers(wide: &NetworkPolicyPeer, peer: &NetworkPolicyPeer) -> bool {
    let pods = peer.pod_selector.clone().and_then(|it| it.match_labels);
    let has_namespace = wide.namespace_selector == peer.namespace_selector
        || wide
            .namespace_selector
            .as_ref()
            .is_some_and(|it| selects(Some(it), &Labels::new()));
    wide == peer
        || wide.ip_block == peer.ip_block
            && has_namespace
            && selects(wide.pod_selector.as_ref(), &pods.unwrap_or_default())
}

/// Names the policies of other namespaces that let their pods connect to the `old` pods, while no
/// policy for the same pods lets them connect to the `new` ones.
pub(crate) fn remote_policies_for_only(
    all: &[NetworkPolicy],
    namespace: &Labels,
    old: &Labels,
    new: &Labels,
) -> Vec<String> {
    let cuts_off = |rules: Vec<NetworkPolicyEgressRule>| {
        let spec = NetworkPolicySpec {
            egress: Some(rules),
            ..NetworkPolicySpec::default()
        };
        egress_policy_for_only(
            &[NetworkPolicy {
                spec: Some(spec),
                ..NetworkPolicy::default()
            }],
            old,
            new,
        )
        .is_some()
    };
    let selector =
        |policy: &NetworkPolicy| policy.spec.as_ref().and_then(|it| it.pod_selector.clone());
    let found = all
        .iter()
        .filter(|it| cuts_off(rules_towards(it, namespace)))
        .filter(|policy| {
            let pods = selector(policy)
                .and_then(|it| it.match_labels)
                .unwrap_or_default();
            let same_pods = all.iter().filter(|it| {
                it.metadata.namespace == policy.metadata.namespace
                    && (selector(it) == selector(policy) || selects(selector(it).as_ref(), &pods))
            });
            cuts_off(
                same_pods
                    .flat_map(|it| rules_towards(it, namespace))
                    .collect(),
            )
        });
    found
        .map(|it| {
            format!(
                "{}/{}",
                it.metadata.namespace.as_deref().unwrap_or_default(),
                object_name(&it.metadata)
            )
        })
        .collect()
}

/// Returns a policy's egress rules with only the peers that may be in another namespace with these labels.
fn rules_towards(policy: &NetworkPolicy, namespace: &Labels) -> Vec<NetworkPolicyEgressRule> {
    let spec = policy.spec.as_ref().filter(|it| governs(it, "Egress"));
    let mut rules = spec.and_then(|it| it.egress.clone()).unwrap_or_default();
    rules.retain_mut(|rule| {
        rule.to
            .as_mut()
            .filter(|it| !it.is_empty())
            .is_none_or(|peers| {
                peers.retain(|it| {
                    it.ip_block.is_some()
                        || it
                            .namespace_selector
                            .as_ref()
                            .is_some_and(|it| selects(Some(it), namespace))
                });
                !peers.is_empty()
            })
    });
    rules
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::adoption::source::Source;
    use crate::ensemble::adoption::tests::fixture::new_ensemble;
    use crate::ensemble::intent::network_policy::PolicyMode;
    use serde_json::Value;
    use serde_json::json;

    fn policy(name: &str, spec: &Value) -> NetworkPolicy {
        serde_json::from_value(
            json!({"metadata": {"name": name, "namespace": "apps"}, "spec": spec}),
        )
        .unwrap()
    }

    fn app(name: &str) -> Labels {
        [("app.kubernetes.io/name".to_owned(), name.to_owned())].into()
    }

    #[test]
    fn a_selector_that_a_client_shares_with_the_old_pods_is_a_client() {
        let old = json!({"matchLabels": app("old")});
        let spec = json!({"podSelector": old, "ingress": [{"from": [{"podSelector": old}]}]});
        let mut around = Surroundings::default();
        around.objects.policies = vec![policy("deny", &json!({})), policy("old", &spec)];
        assert!(lost_clients(&around, &new_ensemble(3), &app("old")).is_empty());
        around.objects.pods =
            serde_json::from_value(json!([{"metadata": {"labels": app("old")}}])).unwrap();
        assert_eq!(
            lost_clients(&around, &new_ensemble(3), &app("old")).len(),
            1
        );
    }

    #[test]
    fn clients_that_only_the_old_policy_admits_are_found() {
        let local = policy(
            "local",
            &json!({"ingress": [{"from": [{"podSelector": {}}]}]}),
        );
        for (from, lost) in [
            (json!([]), "old"),
            (
                json!([{"namespaceSelector": {"matchLabels": app("shop")}}]),
                "old",
            ),
            (json!([{"podSelector": {"matchLabels": app("kafka")}}]), ""),
        ] {
            let spec =
                json!({"podSelector": {"matchLabels": app("old")}, "ingress": [{"from": from}]});
            let mut around = Surroundings::default();
            around.objects.policies = vec![local.clone(), policy("old", &spec)];
            let effects = local_effects(&around, &new_ensemble(3), &app("old"));
            assert_eq!(effects.losing_clients.concat(), lost);
        }
    }

    #[test]
    fn an_egress_rule_in_the_namespace_of_a_client_is_found() {
        let to = |namespace: Option<&str>, pod: &str| {
            let peer = json!({"namespaceSelector": namespace.map(|it| json!({"matchLabels": app(it)})), "podSelector": {"matchLabels": app(pod)}});
            policy(
                pod,
                &json!({"podSelector": {"matchLabels": app("kafka")}, "egress": [{"to": [peer]}]}),
            )
        };
        for (policies, expected) in [
            (vec![to(Some("ours"), "old")], "apps/old"),
            (vec![to(Some("ours"), "old"), to(None, "new")], "apps/old"),
            (vec![to(Some("ours"), "old"), to(Some("ours"), "new")], ""),
            (vec![to(Some("other"), "old"), to(None, "old")], ""),
        ] {
            let found = remote_policies_for_only(&policies, &app("ours"), &app("old"), &app("new"));
            assert_eq!(found.concat(), expected);
        }
    }

    #[test]
    fn a_policy_of_the_source_does_not_count_as_admitting_clients() {
        let ensemble = Ensemble {
            network_policy: true,
            network_policy_mode: Some(PolicyMode::Isolated),
            ..new_ensemble(3)
        };
        let spec = json!({"podSelector": {"matchLabels": app("zookeeper")}, "ingress": [{}]});
        for (name, blocks) in [("old", true), ("platform", false)] {
            let source = Source {
                name: "old".to_owned(),
                labels: app("zookeeper"),
                ..Source::default()
            };
            let mut around = Surroundings {
                source,
                ..Surroundings::default()
            };
            around.objects.policies = vec![policy(name, &spec)];
            assert_eq!(
                local_effects(&around, &ensemble, &app("zookeeper")).blocks_clients,
                blocks
            );
        }
    }
}
