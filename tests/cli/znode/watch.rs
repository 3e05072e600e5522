//! `znode watch`: its events, and the gaps that it marks when it loses its server.

use std::time::Duration;

use serde_json::Value;
use tokio::time::Instant;
use tokio::time::sleep;
use tokio::time::timeout;

use crate::control_characters::harmless;
use crate::fake::Outcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::ensemble::FakeServers;
use crate::fake::schema::schema_errors;
use crate::fake::traffic::Traffic;
use crate::znode::Fixture;

fn stop_all(servers: &FakeServers) {
    (1..=3).for_each(|id| servers.set_behaviour(id, Behaviour::Refuses));
    servers.traffic(Traffic::disconnect_watchers);
}

/// Watches `/a` during these steps, and then stops all servers so that the command gives up. A
/// session without pings would expire between two steps.
fn watch(flags: &str, steps: &[fn(&FakeServers)]) -> Outcome {
    let zk = Fixture::new(&[]);
    let line = format!("znode watch zk /a {flags}");
    let others = async {
        for step in [steps, &[stop_all]].concat() {
            sleep(Duration::from_secs(45)).await;
            step(&zk.world.servers);
        }
        Instant::now()
    };
    zk.runtime.block_on(async {
        let command = timeout(Duration::from_secs(1000), Box::pin(zk.world.zk(&line)));
        let (outcome, stopped) = tokio::join!(command, others);
        assert!(
            (300..310).contains(&stopped.elapsed().as_secs()),
            "{}",
            outcome.unwrap()
        );
        outcome.unwrap()
    })
}

#[test]
fn data_is_shown_while_the_znode_exists() {
    let steps: [fn(&FakeServers); 3] = [
        |it| it.tree(|tree| tree.add(["/a"])),
        |it| it.tree(|tree| tree.set("/a", Some(b"new\nvalue"))),
        |it| {
            it.tree(|tree| {
                tree.set("/a", Some(b"last"));
                tree.remove("/a");
            });
        },
    ];
    let text = watch("--data", &steps).stdout;
    let ends: Vec<&str> = text
        .lines()
        .map(|it| it.split_once("/a").unwrap().1)
        .collect();
    assert_eq!(ends[1..4], [r"   version 1   new^Jvalue", "", ""], "{text}");
    let json = watch("--data -o json", &steps).stdout;
    let event: Value = serde_json::from_str(json.lines().nth(1).unwrap()).unwrap();
    assert_eq!(event["znode"]["data"], "bmV3CnZhbHVl");
}

#[test]
fn one_line_for_each_event() {
    let outcome = watch(
        "",
        &[
            |it| it.tree(|tree| tree.add(["/a/b", "/ab"])),
            |it| it.tree(|tree| tree.set("/a", None)),
        ],
    );
    let lines = outcome.failed().stdout.lines();
    let events: Vec<&str> = lines
        .map(|it| it.split_whitespace().nth(1).unwrap())
        .collect();
    assert_eq!(
        events,
        [
            "created",
            "children-changed",
            "data-changed",
            "disconnected"
        ]
    );
    assert!(
        outcome
            .stderr
            .starts_with("watching /a, which does not exist yet"),
        "{outcome}"
    );
}

#[test]
fn paths_are_escaped() {
    for flags in ["-r", "-r -o json"] {
        let outcome = watch(
            flags,
            &[|it| it.tree(|tree| tree.add(["/a/\u{1b}[2J\u{202e}\nx"]))],
        );
        harmless(flags, &outcome);
        assert_eq!(outcome.stdout.lines().count(), 3, "{outcome}");
    }
}

#[test]
fn a_gap_is_marked_and_another_server_takes_over() {
    let outcome = watch(
        "-r -o json",
        &[
            |it| it.tree(|tree| tree.add(["/a/b"])),
            stop_all,
            |it| it.tree(|tree| tree.add(["/a/missed"])),
            |it| it.set_behaviour(3, Behaviour::Serves),
            |it| it.tree(|tree| tree.remove("/a/b")),
        ],
    );
    let event = |line| {
        let event: Value = serde_json::from_str(line).unwrap();
        assert_eq!(schema_errors("ZnodeEvent", &event), [""; 0]);
        ["type", "path"]
            .map(|it| event[it].as_str().unwrap())
            .join(" ")
    };
    let events: Vec<String> = outcome.failed().stdout.lines().map(event).collect();
    assert_eq!(
        events,
        [
            "created /a",
            "created /a/b",
            "disconnected /a",
            "reconnected /a",
            "deleted /a/b",
            "disconnected /a"
        ]
    );
    assert_eq!(
        outcome.stderr.matches("may be missing").count(),
        1,
        "{outcome}"
    );
}
