//! Tests each infrastructure rule with and without its cause.

use super::*;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::network_policy::Ingress;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture;
use crate::health::checks::tests::finding_lines;

#[test]
fn zones() {
    let within = |zones: [&str; 5]| {
        let mut seen = fixture::ensemble(5, 5);
        seen.inspection.zones = Fact::Known(
            (1..=5)
                .map(ServerId::any)
                .zip(zones.map(str::to_owned))
                .collect(),
        );
        finding_lines(&ONE_ZONE, &seen)
    };
    assert!(within(["a", "a", "b", "b", "c"]).is_empty());
    assert_eq!(
        within(["a", "a", "b", "b", "b"]),
        ["one-zone: the loss of zone b, with servers 3, 4 and 5, would cost the quorum [-]"]
    );
}

#[test]
fn policies() {
    let mut seen = fixture::ensemble(3, 3);
    assert!(finding_lines(&BLOCKED_PEERS, &seen).is_empty());
    seen.inspection.barriers = Fact::Known(["deny".to_owned()].into());
    assert_eq!(
        finding_lines(&BLOCKED_PEERS, &seen),
        [
            "blocked-peers: no NetworkPolicy lets the servers reach each other at ports 2888 and 3888: deny [kubectl describe networkpolicy deny -n default]"
        ]
    );
}

#[test]
fn probes() {
    let mut seen = fixture::ensemble(3, 3);
    assert!(finding_lines(&NO_PROBE, &seen).is_empty());
    let first = seen.members.values_mut().next().unwrap();
    first.pod.as_mut().unwrap().has_no_probe = true;
    assert!(
        finding_lines(&NO_PROBE, &seen)[0]
            .starts_with("no-probe: there is no readiness probe for server 1:")
    );
}

#[test]
fn ingress() {
    let findings = |mode: Option<PolicyMode>, isolating: &[&str], exposing: &[&str]| {
        let mut seen = fixture::ensemble(3, 3);
        let ensemble = Ensemble {
            network_policy_mode: mode,
            security: SecuritySettings::default(),
            ..seen.ensemble().unwrap().clone()
        };
        seen.intent = Intent::Known(Box::new(ensemble));
        let names = |it: &[&str]| it.iter().map(ToString::to_string).collect();
        seen.inspection.ingress = Fact::Known(Ingress {
            has_own_policy: mode.is_some(),
            isolating: names(isolating),
            exposing_quorum: names(exposing),
            ..Ingress::default()
        });
        [OPEN_QUORUM_PORTS, POLICY_MODE]
            .map(|rule| finding_lines(&rule, &seen).concat())
            .concat()
    };
    let [open, isolated] = [PolicyMode::Open, PolicyMode::Isolated].map(Some);
    assert_eq!(findings(open, &[], &[]), "");
    assert_eq!(findings(isolated, &["deny"], &[]), "");
    assert_eq!(findings(None, &["deny"], &[]), "");
    assert!(findings(None, &[], &[]).starts_with("open-quorum-ports: pods that are not members"));
    assert!(
        findings(isolated, &["all"], &["all"])
            .ends_with("[kubectl describe networkpolicy all -n default]")
    );
    assert!(
        findings(open, &["deny"], &[])
            .starts_with("policy-mode: the ensemble's NetworkPolicy keeps ports open")
    );
    assert!(
        findings(isolated, &[], &[]).starts_with("policy-mode: no NetworkPolicy admits clients")
    );
}

#[test]
fn clients_count_as_blocked_only_once_the_ensemble_is_complete() {
    let mut seen = fixture::ensemble(3, 3);
    seen.sealed = Fact::Known(true);
    seen.inspection.ingress = Fact::Known(Ingress {
        isolating: vec!["deny".to_owned()],
        blocks_clients: true,
        ..Ingress::default()
    });
    assert_eq!(
        finding_lines(&BLOCKED_CLIENTS, &seen),
        [
            "blocked-clients: NetworkPolicies select the servers, and none admits a client to port 2181: deny [kubectl zk update zk --allow-from default -n default]"
        ]
    );
    seen.updating = true;
    assert!(finding_lines(&BLOCKED_CLIENTS, &seen).is_empty());
}
