//! `top` on a real server with three client pods at known rates, into a pipe and on a terminal.

mod paced_client;

use serde_json::Value;

use crate::harness::namespace::Namespace;
use crate::harness::namespace::PATIENT;
use crate::harness::subprocess::await_until;
use crate::harness::terminal::Shell;
use crate::harness::terminal::Terminal;
use crate::harness::testbed;
use crate::schemas::assert_valid;
use crate::top::paced_client::BYTES;
use crate::top::paced_client::PacedClient;

#[live_test(tier = gate, area = monitoring, minutes = 1)]
fn names_the_busiest_pods_and_paths() {
    let namespace = Namespace::new("top");
    let other = namespace.beside("top-clients");
    let zk = namespace.create("zk", &["--replicas", "1"]);
    let pod = namespace.get("pod", &zk.pod(1));
    let clients = [
        (&namespace, "orders", 20, false, 4, 1),
        (&other, "search", 10, false, 6, 3),
        (&namespace, "billing", 5, true, 5, 2),
    ]
    .map(
        |(namespace, name, rate, writes, watches, ephemerals)| PacedClient {
            namespace,
            name,
            rate,
            writes,
            watches,
            ephemerals,
        },
    );
    for client in &clients {
        client.start(
            pod["spec"]["containers"][0]["image"].as_str().unwrap(),
            &zk.address(1),
        );
    }
    await_until("the clients run", || {
        clients
            .iter()
            .all(|it| it.namespace.field("pod", it.name, ".status.phase") == "Running")
    });
    measures(&namespace, "client", |items| {
        clients.iter().enumerate().all(|(row, client)| {
            let item = &items[row];
            item["pod"] == client.name
                && item["namespace"] == client.namespace.name
                && is_near(&item["requestsPerSecond"], client.rate.into())
                && item["sessions"] == 1
                && item["watches"] == client.watches
                && item["ephemerals"] == client.ephemerals
        })
    });
    measures(&namespace, "path", |items| {
        clients.iter().enumerate().all(|(row, client)| {
            let bytes = f64::from(client.rate) * f64::from(BYTES);
            let (read, written) = if client.writes {
                (0.0, bytes)
            } else {
                (bytes, 0.0)
            };
            let item = &items[row];
            item["path"] == format!("/{}", client.name)
                && is_near(&item["readBytesPerSecond"], read)
                && is_near(&item["writtenBytesPerSecond"], written)
        })
    });
    measures(&namespace, "server", |items| {
        is_near(&items[0]["requestsPerSecond"], 35.0)
            && !items[0].as_object().unwrap().values().any(Value::is_null)
    });
    // The printed Role may not list the pods of other namespaces.
    let user = namespace.user_for("viewer", &["top"]);
    let table = user
        .zk(&["top", &format!("pod/{}", zk.pod(1)), "--by", "client"])
        .ok();
    let address = other.field("pod", "search", ".status.podIP");
    assert!(
        table.contains("orders") && table.contains(&address),
        "{table}"
    );
    full_screen(&namespace, 80, "q", 0);
    full_screen(&namespace, 120, "C-c", 130);
}

fn is_near(measured: &Value, expected: f64) -> bool {
    measured
        .as_f64()
        .is_some_and(|it| (it - expected).abs() <= expected / 10.0)
}

/// A busy machine can delay a sample, so each further attempt has a longer interval.
#[track_caller]
fn measures(namespace: &Namespace, by: &str, is_right: impl Fn(&Value) -> bool) {
    let mut attempts = ["5s", "10s", "15s", "30s"].into_iter();
    let is_measured = attempts.any(|interval| {
        let run = namespace.zk(&[
            "top",
            "zk",
            "--by",
            by,
            "--interval",
            interval,
            "-o",
            "json",
        ]);
        let view = assert_valid("top", &run.ok());
        eprintln!("by {by} over {interval}: {}", view["items"]);
        is_right(&view["items"])
    });
    assert!(is_measured, "top --by {by} does not show the clients' load");
}

/// Visits each view, and leaves with this key and exit code.
fn full_screen(namespace: &Namespace, columns: u16, key: &str, code: u8) {
    let terminal = Terminal::start(Shell::Bash, testbed::path());
    terminal.resize(columns, 24);
    let shows = |words: &str| {
        await_until(&format!("the screen shows {words:?} in this order"), || {
            let screen = terminal.screen();
            let mut shown = screen.split_whitespace();
            words.split(' ').all(|word| shown.any(|it| it == word))
        });
    };
    let (plugin, name) = (env!("CARGO_BIN_EXE_kubectl-zk"), &namespace.name);
    terminal.types(&format!(
        "modes=$(stty -g); echo earlier-$((1 + 1)); {plugin} top sts/zk-server-1 --interval 1s -n {name} {PATIENT}; \
         echo exit-$?; [ $modes = $(stty -g) ]; echo modes-$?"
    ));
    terminal.presses("Enter");
    shows("SERVER ROLE REQ/S LATENCY FSYNC WAITING LAG CONNS HEAP HISTORY 1 leader q quit");
    assert!(!terminal.screen().contains("earlier-2"));
    terminal.presses("p");
    shows("PATH READ/S WRITTEN/S TOTAL/S HISTORY /orders /search /billing");
    terminal.presses("c");
    shows("CLIENT REQ/S SESSIONS WATCHES EPHEMERALS HISTORY orders search billing");
    await_until("the screen shows a sparkline", || {
        terminal.screen().contains(|it| ('▁'..='█').contains(&it))
    });
    terminal.presses("Left");
    shows("billing orders search");
    terminal.presses("r");
    shows("search orders billing");
    terminal.presses(key);
    shows(&format!("earlier-2 exit-{code} modes-0"));
    assert!(!terminal.screen().contains("HISTORY"));
    assert_eq!(terminal.cursor(), "1");
}
