//! Paused readers fill the memory of a server that has TLS. These tests show why the plugin lets
//! that server be OOM-killed, and does not limit Netty's memory.
//!
//! 60 readers each leave 21 MB unread for about 20 seconds, while watches fire for them and for 16
//! other sessions. Half of the sessions use the Java client 3.9.5, and half kazoo 2.8. These were
//! the results with ZooKeeper 3.9.7 and 1Gi of memory; the tests repeat the first and the last:
//!
//! - With 150 MB of data, the server is OOM-killed and restarts. All 76 clients notice the
//!   disconnection and keep their sessions.
//! - With almost no data, it reaches Java's limit on direct memory, which equals the heap, and
//!   stalls. 37 clients lose their sessions, including 12 of the 16 others.
//! - With `-Dio.netty.maxDirectMemory` at 128Mi, it keeps running and drops what it cannot buffer.
//!   The Java readers reconnect, but 23 to 30 of the 30 kazoo readers stop for good. Other sessions
//!   can miss watch events and stay connected.

use serde_json::Value;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::fixture::python;

/// An eighth of the default memory.
const NETTY_LIMIT: &str = "--jvm-flags=-Dio.netty.maxDirectMemory=134217728 \
    -Dio.netty.tryReflectionSetAccessible=true --add-opens=java.base/java.nio=ALL-UNNAMED";

#[live_test(tier = full, area = load, minutes = 3)]
fn paused_readers_restart_the_server_and_no_event_is_lost_unnoticed() {
    let namespace = Namespace::new("overload");
    let zk = create(&namespace, &[]);
    let report = experiment(&zk);
    let pod = namespace.get("pod", &zk.pod(1));
    let last = &pod["status"]["containerStatuses"][0]["lastState"];
    assert_eq!(last["terminated"]["reason"], "OOMKilled", "{last}");
    assert_eq!(total(&report, "eventsLostUnnoticed"), 0);
    assert_eq!(total(&report, "served"), total(&report, "sessions"));
}

/// If a new ZooKeeper release fails this test, the limit may have become a safe default.
#[live_test(tier = soak, area = load, minutes = 5)]
fn a_limit_on_nettys_memory_loses_events_unnoticed() {
    let namespace = Namespace::new("overload-limit");
    let zk = create(&namespace, &[NETTY_LIMIT]);
    // The loss depends on which of Netty's pools serves a session.
    let mut reports = (0..8).map(|_| experiment(&zk));
    let report = reports
        .find(|it| 0 < total(it, "eventsLostUnnoticed"))
        .expect("no event was lost");
    assert_eq!(report["java readers"]["served"], 30);
    assert_ne!(report["kazoo readers"]["served"], 30);
    assert_eq!(zk.restarts(1), "0");
}

fn create<'a>(namespace: &'a Namespace, flags: &[&str]) -> Ensemble<'a> {
    let common = ["--replicas=1", "--tls=both", "--config=maxClientCnxns=300"];
    namespace.create_with_defaults(&[&common, flags].concat())
}

/// Runs the clients on the plaintext port, which Netty serves too. On the TLS port, the time that
/// encryption takes would decide the result.
fn experiment(zk: &Ensemble<'_>) -> Value {
    let mut command = killed_after("600", &python("overload/experiment.py"));
    command
        .args([&zk.address(1), "2181"])
        .arg(testbed::clients().0.join("lib"));
    let report = run(command, None).ok();
    println!("{report}");
    serde_json::from_str(&report).unwrap()
}

fn total(report: &Value, key: &str) -> u64 {
    let groups = report.as_object().unwrap().values();
    groups.map(|it| it[key].as_u64().unwrap()).sum()
}
