//! Tests the policies that join the two ensembles, and the check for those that would cut off clients.

use serde_json::json;

use crate::adopt::manifest::network_policies::peering_policy;
use crate::adopt::plan::tests::layout::object;
use crate::ensemble::adoption::tests::fixture::new_ensemble;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::selectors::isolated_directions;
use crate::observation::network_policies::egress_policy_for_only;

fn app(name: &str) -> Labels {
    [("app".to_owned(), name.to_owned())].into()
}

#[test]
fn a_peering_policy_opens_the_quorum_ports_and_isolates_nothing_more() {
    for directions in [&["Ingress"][..], &["Egress"], &["Ingress", "Egress"]] {
        let policies = [peering_policy(
            &new_ensemble(3),
            "peering".to_owned(),
            &app("old"),
            &app("new"),
            directions,
        )];
        assert_eq!(isolated_directions(&policies, &app("old")), directions);
        assert!(isolated_directions(&policies, &app("new")).is_empty());
        for (direction, peers) in [("Ingress", "from"), ("Egress", "to")] {
            let rules = json!([{
                peers: [{"podSelector": {"matchLabels": app("new")}}],
                "ports": [{"port": 2888, "protocol": "TCP"}, {"port": 3888, "protocol": "TCP"}],
            }]);
            assert_eq!(
                json!(policies[0].spec).get(direction.to_lowercase()),
                directions.contains(&direction).then_some(&rules)
            );
        }
    }
}

#[test]
fn an_egress_rule_for_only_the_old_client_port_is_found() {
    for (pods, peers, port, cuts_off) in [
        (app("kafka"), app("old"), 2181, true),
        (Labels::new(), app("old"), 2181, true),
        (app("kafka"), Labels::new(), 2181, false),
        (app("kafka"), app("old"), 7000, false),
        (app("old"), app("old"), 2181, false),
    ] {
        let policy = json!({"metadata": {"name": "egress"}, "spec": {
            "podSelector": {"matchLabels": pods},
            "policyTypes": ["Egress"],
            "egress": [{"to": [{"podSelector": {"matchLabels": peers}}], "ports": [{"port": port}]}],
        }});
        let found = egress_policy_for_only(&[object(policy.clone())], &app("old"), &app("new"));
        assert_eq!(found.is_some(), cuts_off, "{policy}");
    }
}
