//! Tests the summary line and the command for each placement. A node's name starts with its zone.

use super::*;
use crate::ensemble::Mode;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::room::NodeRoom;
use crate::health::assess;
use crate::health::failure_domains::summary_line;
use crate::health::verdict::Verdict;

/// The number of characters that the names of two nodes must share for a disk to move between them.
const NETWORK: usize = 0;
const ZONAL: usize = 1;
const LOCAL: usize = 2;

/// Server 1 leads.
fn placed(servers: &str, empty: &str, reach: usize) -> Observed {
    let nodes: Vec<(ServerId, &str)> = (1..).map(ServerId::any).zip(servers.split(' ')).collect();
    let size = u8::try_from(nodes.len()).unwrap();
    let mut seen = fixture::ensemble(size, size);
    seen.sealed = Fact::Known(true);
    for (member, (_, node)) in seen.members.values_mut().zip(&nodes) {
        member.pod.as_mut().unwrap().node = Some((*node).to_owned());
    }
    seen.zones = Fact::Known(
        nodes
            .iter()
            .map(|(id, it)| (*id, it[..1].to_owned()))
            .collect(),
    );
    let room = servers
        .split(' ')
        .chain(empty.split_whitespace())
        .map(|name| {
            let labels = [("kubernetes.io/hostname", name), (ZONE, &name[..1])];
            let room = NodeRoom {
                is_compared: true,
                labels: labels
                    .map(|(key, it)| (key.to_owned(), it.to_owned()))
                    .into(),
                pods: 9,
                new_disks: 9,
                unreachable_disks: nodes
                    .iter()
                    .filter(|(_, it)| it[..reach] != name[..reach])
                    .map(|it| it.0)
                    .collect(),
            };
            (name.to_owned(), room)
        });
    seen.room = Some(Ok(room.collect()));
    seen
}

fn command(seen: &Observed) -> String {
    let findings = assess(seen)
        .findings
        .into_iter()
        .filter(|it| ["co-located", "one-zone"].contains(&it.id));
    let fixes: String = findings.filter_map(|it| it.fix).collect();
    fixes.replace("kubectl zk ", "").replace(" -n default", "")
}

fn survives(seen: &Observed) -> String {
    let line = summary_line(&assess(seen).summary, seen);
    line.split_once("survives ").unwrap().1.to_owned()
}

fn last(seen: &mut Observed) -> &mut Member {
    seen.members.values_mut().last().unwrap()
}

#[test]
fn the_summary_names_what_the_quorum_needs() {
    for (servers, expected) in [
        ("a1", "no further failure"),
        ("a1 b1 c1", "1 more failure"),
        ("a1 a1 c1", "1 more failure, but not the loss of node a1"),
        ("a1 a1 a1", "1 more failure, but not the loss of node a1"),
        ("a1 a2 a3", "1 more failure, but not the loss of zone a"),
        ("a1 a1 b1 b1 c1", "2 more failures"),
        (
            "a1 a1 a2 b1 c1",
            "2 more failures, but not the loss of zone a",
        ),
    ] {
        let mut seen = placed(servers, "", NETWORK);
        assert_eq!(survives(&seen), expected);
        assert_eq!(assess(&seen).summary.verdict, Verdict::Healthy);
        fixture::make_unmanaged(&mut seen);
        assert_eq!(survives(&seen), expected);
    }
    let mut seen = placed("a1 a1 b1 b1 c1", "", NETWORK);
    last(&mut seen).probe = Probe::Refused;
    assert_eq!(
        survives(&seen),
        "1 more failure, but not the loss of node a1 or b1"
    );
}

#[test]
fn a_disk_is_deleted_only_if_that_protects_the_quorum() {
    for (servers, empty, reach, expected) in [
        ("a1 a1 a2", "a3", NETWORK, "restart zk --id 2"),
        ("a1 a1 a2", "a3", ZONAL, "restart zk --id 2"),
        ("a1 a1 a2", "a3", LOCAL, "replace zk --id 2"),
        ("a1 a1 b1", "c1", ZONAL, "replace zk --id 2"),
        ("a1 a2 b1", "c1", NETWORK, "restart zk --id 2"),
        ("a1 a2 b1", "a3 b2 c1", ZONAL, "replace zk --id 2"),
        ("a1 a1 a1", "a2 a3", NETWORK, "restart zk --id 2 --id 3"),
        (
            "a1 a1 a1",
            "a2 a3",
            LOCAL,
            "replace zk --id 2 && replace zk --id 3",
        ),
        ("a1 a1 a1 a2 a3", "a4 a5", LOCAL, "replace zk --id 2"),
        ("a1 a1 a1 a2 a3", "", LOCAL, "replace zk --id 2"),
        ("a1 a1 a2 a2 a3", "a4", NETWORK, "restart zk --id 2"),
        ("a1 a1 a2 a2 a3", "a4", LOCAL, ""),
        ("a1 a1 a2 a2 a3", "", NETWORK, ""),
        ("a1 a1 a1", "", NETWORK, ""),
        ("a1 a1 a1", "a2", LOCAL, ""),
        ("a1 a2 a3", "b1 b2", ZONAL, ""),
        ("a1 a1", "a2", NETWORK, ""),
        // The scheduler would rather keep a server alone on its node than move it to another zone.
        ("a1 a2 a3 b1 c1", "", ZONAL, ""),
    ] {
        assert_eq!(
            command(&placed(servers, empty, reach)),
            expected,
            "{servers} beside {empty}"
        );
    }
}

#[test]
fn missing_anti_affinity_is_added_first() {
    let update = "update zk --anti-affinity preferred";
    for (reach, rest) in [(NETWORK, ""), (LOCAL, " && replace zk --id 2")] {
        let mut seen = placed("a1 a1 a2", "a3", reach);
        fixture::intent_mut(&mut seen).placement.anti_affinity = AntiAffinity::None;
        assert_eq!(command(&seen), format!("{update}{rest}"));
    }
    let mut seen = placed("a1 a2 b1", "c1", NETWORK);
    fixture::intent_mut(&mut seen).placement.topology_keys.pop();
    assert_eq!(
        command(&seen),
        format!("update zk --topology-key kubernetes.io/hostname --topology-key {ZONE}")
    );
}

#[test]
fn a_spread_constraint_rules_out_nodes() {
    let mut seen = placed("a1 a1 b1 b2 c1 c2 d1", "b3", NETWORK);
    assert_eq!(command(&seen), "restart zk --id 2");
    fixture::intent_mut(&mut seen).placement.topology_spread = Some(ZONE.to_owned());
    assert_eq!(command(&seen), "");
}

#[test]
fn no_move_gives_a_zone_the_majority() {
    assert_eq!(command(&placed("a1 a1 b1 b2 c1", "b3", NETWORK)), "");
}

#[test]
fn an_observer_costs_no_quorum_and_moves_first() {
    for (reach, expected) in [(NETWORK, "restart zk --id 4"), (LOCAL, "")] {
        let mut seen = placed("a1 b1 c1 c1", "c2", reach);
        for member in seen.members.values_mut() {
            let list = fixture::response_mut(member).config.as_mut().unwrap();
            list.servers.values_mut().last().unwrap().role = Role::Observer;
        }
        fixture::response_mut(last(&mut seen)).mode = Mode::Observer;
        let ensemble = fixture::intent_mut(&mut seen);
        *ensemble = ensemble.scaled(3.try_into().unwrap(), 1);
        assert_eq!(
            [survives(&seen), command(&seen)],
            ["1 more failure", expected]
        );
    }
}

#[test]
fn no_command_that_would_refuse_or_do_something_else() {
    let changes: [fn(&mut Observed); 5] = [
        fixture::make_unmanaged,
        |seen| seen.updating = true,
        |seen| last(seen).probe = Probe::Refused,
        |seen| last(seen).claim = Some(Claim::default()),
        |seen| {
            let template = serde_json::json!({"spec": {"schedulerName": "packer"}});
            fixture::intent_mut(seen).pod_template = PodTemplate::new(template).ok();
        },
    ];
    for change in changes {
        let mut seen = placed("a1 a1 a2", "a3", LOCAL);
        change(&mut seen);
        assert_eq!(command(&seen), "");
    }
}

/// The scheduler may count a zone whose nodes are all full, which the room does not show.
#[test]
fn a_spread_constraint_could_leave_a_server_pending() {
    let mut seen = placed("a1 a1 b1", "a2", LOCAL);
    assert_eq!(command(&seen), "replace zk --id 2");
    fixture::intent_mut(&mut seen).placement.topology_spread = Some(ZONE.to_owned());
    assert_eq!(command(&seen), "");
}

#[test]
fn every_tied_node_must_keep_the_zones_safe() {
    let update = format!("update zk --topology-key kubernetes.io/hostname --topology-key {ZONE}");
    for (empty, expected) in [("a2 c2", "restart zk --id 2"), ("a2 b3", update.as_str())] {
        let mut seen = placed("a1 a1 b1 b2 c1", empty, NETWORK);
        fixture::intent_mut(&mut seen).placement.topology_keys.pop();
        assert_eq!(command(&seen), expected);
    }
}
