//! `top` into a pipe, against servers with a known load. `tests/live/top.rs` covers the full screen.

use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;
use tokio::time::Instant;

use crate::control_characters::EVIL;
use crate::control_characters::check;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::load::Connection;
use crate::fake::load::Load;
use crate::fake::server::Server;
use crate::fake::server::Writes;

/// Each server's connections. The AdminServer prints session ids as signed numbers.
const CONNECTIONS: [&[Connection]; 3] = [
    &[("10.1.0.1:4000", 1, 4), ("10.1.0.2:4000", 2, 30)],
    &[("10.1.0.1:4001", -3, 5)],
    &[("10.1.0.3:4000", 4, 200), ("[fd00::9]:4000", 5, 0)],
];

/// The servers have 50, 100 and 150 requests per second, and server 3 is behind.
async fn loaded(change: impl Fn(&mut Server, &mut Load)) -> World {
    let world = World::with_zk().await;
    for (factor, connections) in (1..).zip(CONNECTIONS) {
        world
            .servers
            .change(&format!("zk-server-{factor}-0"), |server| {
                let mut load = Load {
                    since: Instant::now(),
                    factor,
                    has_prometheus: true,
                    reset: None,
                    connections,
                    watch_count: 49_999,
                    znode: "my_queue",
                };
                if factor == 3 {
                    (server.zxid, server.writes) = ("0x100000001", Writes::Stuck(7));
                }
                change(server, &mut load);
                server.load = Some(load);
            });
    }
    for (namespace, name, address, phase) in [
        ("default", "web", "10.1.0.1", "Running"),
        ("default", "finished", "10.1.0.2", "Succeeded"),
        ("kafka", "broker", "10.1.0.2", "Running"),
        ("default", "agent", "10.1.0.3", "Running"),
    ] {
        let pod = json!({"metadata": {"name": name}, "status": {"podIP": address, "phase": phase},
            "spec": {"containers": [], "hostNetwork": name == "agent"}});
        world.api.store(|store| store.put("pods", namespace, pod));
    }
    world
}

/// Returns the lines with single spaces between their cells.
async fn rows(world: &World, flags: &str) -> Vec<String> {
    let outcome = world.zk(&format!("top zk {flags}")).await;
    outcome
        .succeeded()
        .stdout
        .lines()
        .map(|it| it.split_whitespace().collect::<Vec<_>>().join(" "))
        .collect()
}

/// Returns the connections and commands that server 1 got under load.
fn received(world: &World) -> String {
    let queries = world.servers.queries();
    let own = queries
        .iter()
        .filter_map(|it| it.strip_prefix("zk-server-1-0 "));
    own.skip_while(|it| *it != "connect")
        .collect::<Vec<_>>()
        .join(" ")
}

#[tokio::test(start_paused = true)]
async fn servers_with_either_metrics_provider_and_any_interval() {
    for (has_prometheus, seconds, commands) in [
        (true, 2, "server_stats monitor"),
        (false, 7, "server_stats monitor environment"),
    ] {
        let world = loaded(|_, load| load.has_prometheus = has_prometheus).await;
        let began = Instant::now();
        assert_eq!(
            rows(&world, &format!("--interval {seconds}s")).await,
            [
                "SERVER ROLE REQ/S LATENCY FSYNC WAITING LAG CONNS HEAP",
                "1 follower 50.0 2.5ms 1.5ms 0 0 2 64/256Mi",
                "2 leader 100 5.0ms 1.5ms 0 0 1 64/256Mi",
                "3 follower 150 7.5ms 1.5ms 7 3 2 64/256Mi",
            ]
        );
        assert_eq!(began.elapsed().as_secs(), seconds);
        assert_eq!(received(&world), format!("connect {commands} {commands}"));
        assert_eq!(world.api.changes(), "");
    }
}

#[tokio::test(start_paused = true)]
async fn clients_are_summed_over_servers_and_named_by_pod() {
    let world = loaded(|_, _| ()).await;
    assert_eq!(
        rows(&world, "--by client").await,
        [
            "NAMESPACE CLIENT REQ/S SESSIONS WATCHES EPHEMERALS",
            "- 10.1.0.3 200 1 3 1",
            "kafka broker 30.0 1 3 1",
            "default web 9.0 2 6 2",
            "- fd00::9 0.0 1 3 1",
        ]
    );
    assert_eq!(
        received(&world),
        "connect monitor connections watches dump monitor connections"
    );
}

#[tokio::test(start_paused = true)]
async fn clients_whose_pods_may_not_be_listed_keep_their_addresses() {
    let world = loaded(|_, _| ()).await;
    world.api.fault(Trigger::After(1), ApiFault::Forbidden);
    assert_eq!(
        rows(&world, "--by client").await[2..4],
        ["- 10.1.0.2 30.0 1 3 1", "- 10.1.0.1 9.0 2 6 2"]
    );
}

#[tokio::test(start_paused = true)]
async fn very_many_watches_are_not_listed() {
    let world = loaded(|_, load| load.watch_count = 50_000).await;
    assert_eq!(
        rows(&world, "--by client").await[3],
        "default web 9.0 2 - 2"
    );
    assert!(!received(&world).contains("watches"));
}

#[tokio::test(start_paused = true)]
async fn reads_are_summed_and_writes_are_not() {
    for setup in [(true, true), (true, false), (false, true), (false, false)] {
        let world = loaded(|server, load| (server.admin, load.has_prometheus) = setup).await;
        let outcome = world.zk("top zk --by path -o json").await;
        let view: Value = serde_json::from_str(&outcome.succeeded().stdout).unwrap();
        let expected = json!([
            {"path": "/my_queue", "readBytesPerSecond": 60.0, "writtenBytesPerSecond": 500.0},
            {"path": "/app", "readBytesPerSecond": 120.0, "writtenBytesPerSecond": 0.0},
        ]);
        assert_eq!(view["items"], expected, "{setup:?}");
    }
}

/// A restart resets all counters, `srst` those of the server, and `crst` those of the connections.
#[tokio::test(start_paused = true)]
async fn a_reset_gives_no_wrong_rate() {
    for (reset, by, row) in [
        ("", "server", "1 follower - - - 0 0 2 64/256Mi"),
        ("", "client", "kafka broker - 1 3 1"),
        (
            "packets",
            "server",
            "1 follower - 2.5ms 1.5ms 0 0 2 64/256Mi",
        ),
        ("recved", "client", "kafka broker 30.0 1 3 1"),
    ] {
        let world = loaded(|_, load| load.reset = Some(reset)).await;
        let rows = rows(&world, &format!("--by {by}")).await;
        assert!(rows.iter().any(|it| it == row), "{row}: {rows:#?}");
    }
}

#[tokio::test(start_paused = true)]
async fn without_an_admin_server_a_refresh_is_one_word() {
    for (unlisted, by, words, row) in [
        (
            &[][..],
            "server",
            "connect mntr connect mntr",
            "3 follower 150 7.5ms 1.5ms 7 - 2 64/256Mi",
        ),
        (
            &["mntr"],
            "server",
            "connect mntr connect srvr connect srvr",
            "3 follower 150 - - 7 3 2 -",
        ),
        (
            &[],
            "client",
            "connect cons connect cons",
            "default web 9.0 2 - -",
        ),
        (
            &["cons"],
            "client",
            "connect cons connect stat connect stat",
            "default web 9.0 2 - -",
        ),
    ] {
        let world = loaded(|server, _| (server.admin, server.unlisted) = (false, unlisted)).await;
        let rows = rows(&world, &format!("--by {by}")).await;
        assert_eq!(rows[3], row);
        assert!(
            !rows.concat().contains("10.99.0.1"),
            "the word's own connection is listed: {rows:#?}"
        );
        assert_eq!(received(&world), words);
    }
}

#[tokio::test(start_paused = true)]
async fn a_connection_that_jetty_may_have_closed_is_not_reused() {
    let world = loaded(|_, _| ()).await;
    rows(&world, "--by path --interval 30s").await;
    assert_eq!(received(&world), "connect monitor connect monitor");
}

#[tokio::test(start_paused = true)]
async fn a_server_that_is_down_has_an_empty_row_and_a_warning() {
    for behaviour in [Behaviour::Refuses, Behaviour::Hangs, Behaviour::KubeletDown] {
        let world = loaded(|_, _| ()).await;
        world.servers.set_behaviour(1, behaviour);
        let rows = rows(&world, "--sort-by req --no-headers").await;
        assert!(rows[0].starts_with("3 follower 150 "), "{rows:#?}");
        assert_eq!(rows[2], "1 - - - - - - - -");
        let outcome = world.zk("top zk -o json").await;
        assert!(
            outcome.stderr.starts_with("Warning: server 1: ")
                && outcome.stdout.contains("\"server 1: "),
            "{outcome}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn it_fails_without_any_sample() {
    let world = loaded(|server, _| (server.admin, server.unlisted) = (false, &["mntr"])).await;
    let outcome = world.zk("top zk --by path").await;
    assert_eq!(outcome.failed().stdout, "");
    for text in [
        "mntr is not in its 4lw.commands.whitelist",
        "no server of ensemble zk reported its load",
    ] {
        assert!(outcome.stderr.contains(text), "{outcome}");
    }
}

#[tokio::test(start_paused = true)]
async fn numbers_descend_and_names_ascend() {
    let world = loaded(|_, _| ()).await;
    for (flags, first) in [
        ("--sort-by latency", "3"),
        ("--sort-by REQ/S", "3"),
        ("--sort-by server", "1"),
        ("--by client --sort-by watches", "10.1.0.1"),
        ("--by path --sort-by read", "/app"),
        ("--by path --sort-by written", "/my_queue"),
        ("--by path --sort-by path", "/app"),
    ] {
        assert_eq!(
            rows(&world, &format!("{flags} -o name")).await[0],
            first,
            "{flags}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn bad_flags_are_refused_before_any_request() {
    let world = World::default();
    for (flags, reason) in [
        ("--interval 500ms", "at least 1s"),
        ("--sort-by watches", "the columns are: server, role"),
        ("--by pod", "client"),
    ] {
        let outcome = world.zk(&format!("top zk {flags}")).await;
        assert!(
            outcome.exit == Exit::Usage && outcome.stderr.contains(reason),
            "{outcome}"
        );
    }
    assert_eq!(world.api.log(), "");
}

#[tokio::test(start_paused = true)]
async fn the_names_of_znodes_are_escaped() {
    let world = loaded(|_, load| load.znode = EVIL).await;
    for format in ["table", "name", "json", "yaml"] {
        let outcome = check(&world, &format!("top zk --by path -o {format}")).await;
        assert!(
            outcome.stdout.contains("[2J") && !outcome.stdout.contains("\nhint"),
            "{outcome}"
        );
    }
}

/// `Outcome` validates the output against the schema of its kind.
#[tokio::test(start_paused = true)]
async fn json_of_servers_and_clients() {
    let world = loaded(|_, _| ()).await;
    let server = json!({"server": 3, "role": "follower", "requestsPerSecond": 150.0, "latencyMs": 7.5,
        "fsyncMs": 1.5, "outstanding": 7, "lag": 3, "connections": 2,
        "heapBytes": 64 << 20, "maxHeapBytes": 256 << 20});
    let client = json!({"address": "10.1.0.1", "namespace": "default", "pod": "web",
        "requestsPerSecond": 9.0, "sessions": 2, "watches": 6, "ephemerals": 2});
    for (by, item) in [("server", server), ("client", client)] {
        let outcome = world.zk(&format!("top zk --by {by} -o json")).await;
        let view: Value = serde_json::from_str(&outcome.succeeded().stdout).unwrap();
        assert_eq!(
            [&view["apiVersion"], &view["kind"], &view["by"]],
            ["kubectl-zk/v1", "EnsembleLoad", by]
        );
        assert_eq!(view["items"][2], item);
    }
}
