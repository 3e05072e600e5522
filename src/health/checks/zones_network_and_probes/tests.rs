//! Tests each infrastructure rule with and without its cause.

use super::*;

use crate::ensemble::observed::fixture;
use crate::health::checks::tests::finding_lines;

#[test]
fn zones() {
    let within = |zones: [&str; 5]| {
        let mut seen = fixture::ensemble(5, 5);
        seen.zones = Fact::Known(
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
    seen.barriers = Fact::Known(["deny".to_owned()].into());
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
