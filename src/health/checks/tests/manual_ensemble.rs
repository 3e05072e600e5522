//! Tests the rules for manually created ensembles and restricted four-letter commands.

use crate::ensemble::Observed;
use crate::ensemble::PeerService;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::fixture::response_mut;
use crate::health::checks::manual_ensemble::NO_ELECTION_PORT;
use crate::health::checks::tests::check;
use crate::health::checks::tests::finding_lines;
use crate::health::checks::tests::first;
use crate::health::checks::tests::last;

/// The finding that every manually created ensemble has.
const LIMITS: &str = "by-hand: made by hand, not by kubectl zk, so its intended size, its disks, and whether a server that lost its disk would vote with no data are unknown [-]";

/// Makes the ensemble look manually created: one Service per server, and no intent.
fn make_by_hand(seen: &mut Observed) {
    fixture::make_unmanaged(seen);
    for member in seen.members.values_mut() {
        member.peer_service = Some(PeerService {
            name: format!("zk-peer-{}", member.id),
            selector: [("server".to_owned(), member.id.to_string())].into(),
            pods: vec![format!("zk-{}", member.id)],
            lacks: None,
        });
    }
}

fn last_service(seen: &mut Observed) -> &mut PeerService {
    last(seen).peer_service.as_mut().unwrap()
}

#[test]
fn services() {
    check(make_by_hand, &[LIMITS]);
    check(
        |seen| {
            make_by_hand(seen);
            last_service(seen).pods.push("web".to_owned());
        },
        &[
            "shared-service: Service zk-peer-3 selects 2 pods, zk-3, web: traffic for server 3 reaches any of them [kubectl get pods --show-labels -l server=3 -n default]",
            LIMITS,
        ],
    );
}

/// The missing port is reported only while there is no leader.
#[test]
fn a_service_without_the_election_port() {
    let [mut alone, mut led] = [0, 3].map(|serving| fixture::ensemble(3, serving));
    for seen in [&mut alone, &mut led] {
        make_by_hand(seen);
        last_service(seen).lacks = Some(3888);
    }
    let lacks = r#"no-election-port: Service zk-peer-3 lacks the election port 3888: the other servers use this one address, and cannot elect a leader without the port [kubectl patch service zk-peer-3 --type=json -p '[{"op":"add","path":"/spec/ports/-","value":{"name":"election","port":3888}}]' -n default]"#;
    assert_eq!(finding_lines(&NO_ELECTION_PORT, &alone), [lacks]);
    assert!(finding_lines(&NO_ELECTION_PORT, &led).is_empty());
}

#[test]
fn servers_that_report_little() {
    check(
        |seen| {
            let members = seen.members.values_mut();
            members.for_each(|member| response_mut(member).config = None);
        },
        &[
            "members-unknown: no server reports its member list, so the voters are unknown: add conf to 4lw.commands.whitelist in zoo.cfg [-]",
        ],
    );
    check(
        |seen| response_mut(first(seen)).monitor = None,
        &[
            "sync-unknown: server 1 leads but does not answer mntr, so it is unknown whether all servers are in sync: add mntr to 4lw.commands.whitelist in zoo.cfg [-]",
        ],
    );
}
