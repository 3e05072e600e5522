//! Provokes alerts on real servers, with the rules and the scrape interval as they are printed.

use std::process::Stdio;
use std::time::Duration;
use std::time::SystemTime;

use rcgen::CertificateParams;
use rcgen::KeyPair;
use serde_json::json;

use crate::harness::ensemble::start_writing;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::killed_after;
use crate::harness::testbed;
use crate::monitoring::prometheus::Prometheus;
use crate::monitoring::prometheus::Timing;
use crate::monitoring::queries::await_data_for_every_query;
use crate::monitoring::queries::await_first_row;

const OLD_IMAGE: &str = "--image=zookeeper:3.8.6";

/// The three parts mostly wait, so they run at the same time.
#[live_test(tier = soak, area = monitoring, minutes = 17)]
fn faults_fire_and_planned_changes_do_not() {
    let namespace = Namespace::new("alerts");
    std::thread::scope(|scope| {
        scope.spawn(|| limits_of_one_server(&namespace.beside("alerts-limits")));
        scope.spawn(|| restarts_and_deletion(&namespace.beside("alerts-restarts")));
        changes_and_outages(&namespace);
    });
}

fn changes_and_outages(namespace: &Namespace) {
    let zk = namespace.create("zk", &["--metrics"]);
    let prometheus = Prometheus::start(&zk, Timing::Printed);
    await_data_for_every_query(&prometheus, &zk);
    for (line, servers, in_sync, may_fail) in [
        ("restart zk", "3", "3", "1"),
        ("scale zk --replicas 5 --observers 1 --yes", "6", "5", "2"),
        ("scale zk --replicas 3 --observers 0 --yes", "3", "3", "1"),
        ("update zk --config snapCount=50000", "3", "3", "1"),
    ] {
        namespace.zk(&line.split(' ').collect::<Vec<_>>()).ok();
        prometheus.await_values("count(quorum_size) == count(up)", &[servers]);
        await_first_row(&prometheus, &zk, ["1", "1", in_sync, may_fail]);
        assert_eq!(prometheus.ever_fired(), [""; 0], "{line}");
        println!("{line} fired no alert");
    }
    prometheus.await_values(r#"ALERTS{alertname!~"ZooKeeperSlow.*"}"#, &[]);

    zk.scale(1, 0);
    prometheus.await_firing(&["ServerDown"]);
    assert_eq!(prometheus.ever_fired(), ["ServerDown"]);
    prometheus.await_firing(&["NoFailureToSpare"]);
    zk.scale(2, 0);
    prometheus.await_firing(&["NoQuorum"]);
    assert_eq!(
        prometheus.ever_fired(),
        ["NoFailureToSpare", "NoQuorum", "ServerDown"]
    );
    prometheus.assert_no_rule_failed();
}

fn limits_of_one_server(namespace: &Namespace) {
    const TEN_DAYS: u64 = 10 * 86_400;
    let zk = namespace.create(
        "zk",
        &[
            "--metrics",
            OLD_IMAGE,
            "--replicas=1",
            "--tls",
            "--heap=128Mi",
            "--config=maxClientCnxns=20",
        ],
    );
    for part in 0..6 {
        zk.fill(&format!("/part-{part}"), 750, 10_000);
        // The server keeps its last 500 transactions in the heap, where all large ones would not fit.
        let small = format!("/small-{part}");
        start_writing(&zk.addresses(), &small, &["--pause", "1"]).await_more(500);
    }
    // No server mounts the CA's Secret, so a certificate that expires soon disturbs nothing there.
    let mut params = CertificateParams::default();
    params.not_after = (SystemTime::now() + Duration::from_secs(TEN_DAYS)).into();
    let certificate = params.self_signed(&KeyPair::generate().unwrap()).unwrap();
    let patch = json!({"stringData": {"tls.crt": certificate.pem()}}).to_string();
    namespace
        .kubectl(&["patch", "secret", "zk-quorum-ca", "--patch", &patch])
        .ok();

    let prometheus = Prometheus::start(&zk, Timing::Printed);
    await_data_for_every_query(&prometheus, &zk);
    await_first_row(&prometheus, &zk, ["1", "1", "1", "0"]);
    zk.fill("/large", 1, 900_000);
    let child = namespace.zk(&["znode", "ls", "zk", "/large"]).ok();
    let znode = format!("/large/{}", child.trim().trim_start_matches("/large/"));
    namespace.zk(&["znode", "get", "zk", &znode]).ok();

    // With TLS, a server counts a connection only after its first bytes, so each starts a request.
    // The loop ends by itself when the server is gone.
    let open = format!(
        r#"exec {{fd}}<>/dev/tcp/{}/2181 || exit; printf "\0\0\0\54\0\0" >&$fd; sleep 0.1"#,
        zk.address(1)
    );
    let mut client = killed_after("900", &testbed::inside("bash"));
    client.args([
        "-c",
        &format!("while (for i in {{1..30}}; do {open}; done; sleep 5); do :; done"),
    ]);
    client.stderr(Stdio::null());
    let client = Running::start(client);
    let expected = [
        "CertificateExpiring",
        "ClientsRefused",
        "HeapFilling",
        "ReplyNearLimit",
    ];
    prometheus.await_firing(&expected);
    client.kill();
    assert_eq!(prometheus.ever_fired(), expected);
    prometheus.assert_no_rule_failed();
}

/// With two voters, each restart of one makes the other take part in an election.
fn restarts_and_deletion(namespace: &Namespace) {
    let zk = namespace.create("zk", &[OLD_IMAGE, "--metrics", "--replicas=2"]);
    let prometheus = Prometheus::start(&zk, Timing::Printed);
    prometheus.await_values("count(quorum_size)", &["2"]);
    let restarts = r#"changes(process_start_time_seconds{server="1"}[1h]) and quorum_size"#;
    for count in 1..=5 {
        zk.in_pod(1, &["bash", "-c", "kill 1"]).ok();
        prometheus.await_values(restarts, &[&count.to_string()]);
    }
    prometheus.await_firing(&["FrequentElections", "Restarting"]);
    namespace.zk(&["delete", "zk", "--yes"]).ok();
    prometheus.await_firing(&["NotScraped"]);
    prometheus.assert_no_rule_failed();
}
