//! The warnings of a filling heap, disk and quota on a real server, and the commands that they print.

use serde_json::Value;

use crate::harness::namespace::Namespace;
use crate::harness::namespace::PATIENT;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::monitoring::prometheus::Prometheus;
use crate::monitoring::prometheus::Timing;

#[live_test(tier = full, area = monitoring, minutes = 2)]
fn growing_metrics_and_a_small_disk() {
    let namespace = Namespace::new("capacity");
    let zk = namespace.create(
        "zk",
        &[
            "--metrics",
            "--replicas=1",
            "--storage-class=expandable",
            // The snapshots alone must fill the disk, because a new server's write rate sizes none.
            "--config=autopurge.snapRetainCount=1500",
        ],
    );
    let prometheus = Prometheus::start(&zk, Timing::Shortened);
    await_result(&namespace, "growing-metrics", "ok");
    await_result(&namespace, "disk-peak", "ok");

    let names = tempfile::tempdir().unwrap();
    for number in 0..3000 {
        std::fs::write(names.path().join(format!("job-{number}")), [b'x'; 2000]).unwrap();
    }
    namespace
        .zk(&[
            "znode",
            "cp",
            "zk",
            "-r",
            names.path().to_str().unwrap(),
            "zk:/",
        ])
        .ok();
    prometheus.await_values(
        r#"ALERTS{alertname="ZooKeeperMetricsGrowing",alertstate="firing"}"#,
        &["1"],
    );
    prometheus.assert_no_rule_failed();
    drop(prometheus);
    zk.await_healthy();
    assert!(namespace.zk(&["top", "zk"]).ok().contains("leader"));

    for (id, result) in [("disk-peak", "info"), ("growing-metrics", "warning")] {
        let found = await_result(&namespace, id, result);
        println!("{found}");
        run(
            testbed::shell(&format!(
                "{} --yes {PATIENT}",
                found["fix"].as_str().unwrap()
            )),
            None,
        )
        .ok();
    }
    for id in ["disk-peak", "slow-writes", "slow-disk", "filling-heap"] {
        await_result(&namespace, id, "ok");
    }
    assert_eq!(checked(&namespace, "growing-metrics"), None);
    let writing = zk.start_writing(&[]);
    await_until(
        "top has every figure without the Prometheus provider",
        || {
            let table = namespace.zk(&["top", "zk"]).ok();
            table.contains("leader") && table.split_whitespace().all(|it| it != "-")
        },
    );
    writing.stop();
}

#[live_test(tier = full, area = monitoring, minutes = 2)]
fn a_full_quota_is_reported() {
    let namespace = Namespace::new("quota");
    let zk = namespace.create(
        "zk",
        &["--metrics", "--replicas=1", "--config=enforceQuota=true"],
    );
    let znode = |line: &str| {
        namespace.zk(&["znode"]
            .into_iter()
            .chain(line.split(' '))
            .collect::<Vec<_>>())
    };
    let prometheus = Prometheus::start(&zk, Timing::Shortened);
    for (path, limit) in [("/a", "--count=1"), ("/b", "--bytes=4")] {
        znode(&format!("create zk {path} data")).ok();
        znode(&format!("quota set zk {path} {limit} --hard --superuser")).ok();
    }
    let firing = |name| format!(r#"ALERTS{{alertname="{name}",alertstate="firing"}}"#);
    prometheus.await_values(&firing("ZooKeeperQuotaFilling"), &["1", "1"]);
    await_until("refused writes fire an alert", || {
        znode("create zk /a/new").stderr_contains("QuotaExceeded");
        prometheus.values(&[firing("ZooKeeperQuotaExceeded")]) == [["1"]]
    });
    for path in ["/a", "/b"] {
        let found = await_result(&namespace, "filling-quota", "warning");
        run(testbed::shell(found["fix"].as_str().unwrap()), None).ok();
        znode(&format!("create zk {path}/new x")).ok();
        znode(&format!("rm zk {path}/new --yes")).ok();
    }
    await_result(&namespace, "filling-quota", "ok");
    prometheus.await_values(&firing("ZooKeeperQuotaFilling"), &[]);
    prometheus.assert_no_rule_failed();
}

fn checked(namespace: &Namespace, id: &str) -> Option<Value> {
    let view: Value =
        serde_json::from_str(&namespace.zk(&["check", "zk", "-o", "json"]).ok()).unwrap();
    view["checks"]
        .as_array()
        .unwrap()
        .iter()
        .find(|it| it["id"] == id)
        .cloned()
}

#[track_caller]
fn await_result(namespace: &Namespace, id: &str, result: &str) -> Value {
    await_some(&format!("{id} is {result}"), || {
        checked(namespace, id).filter(|it| it["result"] == result)
    })
}
