//! Tests that no reconfiguration moves a client port, at any point of a migration.

use super::*;

use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture;

fn id(number: u8) -> ServerId {
    ServerId::try_from(number).unwrap()
}

/// The servers in `restarted` run at stage `to`, and have changed their own line in their own list.
fn migrating(from: ClientTls, to: ClientTls, restarted: &[ServerId]) -> Observed {
    let mut seen = fixture::ensemble(3, 3);
    if let Intent::Known(ensemble) = &mut seen.intent {
        ensemble.security.tls = to;
    }
    for (own, member) in &mut seen.members {
        let running = if restarted.contains(own) { to } else { from };
        member.pod.as_mut().unwrap().security.tls = running;
        member.workload.as_mut().unwrap().tls.clients = to;
        for (id, line) in &mut fixture::response_mut(member)
            .config
            .as_mut()
            .unwrap()
            .servers
        {
            line.client = Some(if id == own { running } else { from }.client_address());
        }
    }
    seen
}

#[test]
fn every_line_is_restated_with_the_address_on_which_its_server_listens() {
    let joiner = BTreeMap::from([(id(4), ServerLine::with_default_ports("10.0.0.4".to_owned()))]);
    for (from, to) in [
        (ClientTls::Both, ClientTls::Only),
        (ClientTls::Only, ClientTls::Off),
    ] {
        for subset in 1..8 {
            let restarted: Vec<ServerId> = (1..=3)
                .filter(|n| subset >> (n - 1) & 1 == 1)
                .map(id)
                .collect();
            let seen = migrating(from, to, &restarted);
            assert!(are_outdated(&seen));
            for (joining, leaving, size) in [
                (BTreeMap::new(), &[][..], 3),
                (joiner.clone(), &[], 4),
                (BTreeMap::new(), &[id(3)], 2),
            ] {
                let expected = (1..=size).map(|n| {
                    let listens = if n == 4 || restarted.contains(&id(n)) {
                        to
                    } else {
                        from
                    };
                    let line = ServerLine {
                        client: Some(listens.client_address()),
                        ..ServerLine::with_default_ports(format!("10.0.0.{n}"))
                    };
                    (id(n), line)
                });
                assert_eq!(
                    restate(&seen, joining, leaving),
                    expected.collect(),
                    "{restarted:?} at {to:?}"
                );
            }
        }
    }
}

#[test]
fn outside_a_migration_only_the_joiner_is_listed() {
    for stage in ClientTls::ALL {
        let address = match stage {
            ClientTls::Off | ClientTls::Both => "2181",
            ClientTls::Only => "127.0.0.1:2181",
        };
        let seen = migrating(stage, stage, &[]);
        assert!(!are_outdated(&seen));
        let line = ServerLine::with_default_ports("10.0.0.4".to_owned());
        let lines = restate(&seen, [(id(4), line.clone())].into(), &[]);
        let client = Some(address.to_owned());
        assert_eq!(lines, [(id(4), ServerLine { client, ..line })].into());
    }
}

#[test]
fn a_server_without_a_pod_gets_the_address_of_its_next_pod() {
    let mut seen = migrating(ClientTls::Both, ClientTls::Only, &[]);
    assert!(!are_outdated(&seen));
    seen.members.get_mut(&id(3)).unwrap().pod = None;
    let lines = restate(&seen, BTreeMap::new(), &[]).into_values();
    assert_eq!(
        lines.filter_map(|it| it.client).collect::<Vec<_>>(),
        ["2181", "2181", "127.0.0.1:2181"]
    );
}
