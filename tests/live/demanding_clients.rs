//! What one client can build from legal requests, or from malformed ones, does not cost the quorum.

use std::process::Command;

use serde_json::Value;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::fixture::plugin;
use crate::unwritable_disks::Disk;

/// `Demanding.java` describes the kinds. The client goes straight to the pod, because a Service of the
/// test bed can reset a connection that sends hundreds of megabytes at full speed.
fn demand(zk: &Ensemble<'_>, kind: &str, size: u32) -> Command {
    let mut client = testbed::on_host("in", &testbed::clients().0.join("client"));
    let pod = zk.namespace.get("pod", &zk.pod(1));
    let address = pod["status"]["podIP"].as_str().unwrap();
    client.args(["demand", address, kind, &size.to_string()]);
    killed_after("500", &client)
}

fn restarts(zk: &Ensemble<'_>) -> String {
    let path = "jsonpath={.items[*].status.containerStatuses[0].restartCount}";
    zk.namespace.kubectl(&["get", "pods", "-o", path]).ok()
}

#[live_test(tier = full, area = clients, minutes = 5)]
fn every_server_reads_back_what_one_has_accepted() {
    let namespace = Namespace::new("demanding");
    let zk = namespace.create("zk", &[]);
    let written = zk.write(20);
    for (kind, size) in [
        ("ephemerals", 20_000),
        ("multi", 18_000),
        ("wide", 20_000),
        ("watches", 20_000),
        ("acls", 10_000),
        ("deep", 10_000),
    ] {
        assert_eq!(
            run(demand(&zk, kind, size), None).ok(),
            "session timeout 90000\n"
        );
    }
    assert_eq!(restarts(&zk), "0 0 0");
    zk.delete_pods();
    zk.await_healthy();
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path().display();
    for line in [
        "replace zk --id 1".to_owned(),
        format!("backup zk -o {folder}/now.tgz"),
        format!("backup zk --before 1s -o {folder}/before.tgz"),
        format!("backup diff {folder}/before.tgz {folder}/now.tgz"),
    ] {
        namespace
            .zk(&line
                .split(' ')
                .chain(line.starts_with("replace").then_some("--yes"))
                .collect::<Vec<_>>())
            .ok();
    }
    zk.verify(&written);
}

#[live_test(tier = full, area = clients, minutes = 2)]
fn writes_resume_after_malformed_packets() {
    let namespace = Namespace::new("malformed");
    // The default number of threads follows the cores of the node.
    let zk = namespace.create("zk", &["--jvm-flags=-XX:ActiveProcessorCount=64"]);
    let written = zk.write(20);
    run(demand(&zk, "malformed", 41_000_000), None).ok();
    assert_eq!(restarts(&zk), "0 0 0");
    await_until("a write succeeds", || {
        namespace
            .zk(&["znode", "create", "zk", "/after", "--sequential"])
            .code
            == Some(0)
    });
    zk.await_healthy();
    zk.verify(&written);
}

#[live_test(tier = full, area = status, minutes = 4)]
fn check_warns_of_what_exceeds_the_heap_and_the_cure_works_in_the_outage() {
    let namespace = Namespace::new("large-session");
    let zk = namespace.create("zk", &["--replicas", "1"]);
    let mut client = demand(&zk, "long-ephemerals", 430);
    client.env("HOLD", "yes");
    let session = Running::start(client);
    // `check` lists 43 MB of names, for which this heap has no room while the writes are in flight.
    await_until("the client has its znodes", || {
        let metrics = namespace.zk(&["exec", "zk", "mntr"]).stdout;
        metrics.contains("zk_ephemerals_count\t430\n")
    });
    let says = |check: &Value, text| check["message"].as_str().unwrap().contains(text);
    await_until("check warns of the session", || {
        says(&checks(&zk, ["large-session"])[0], "430 ephemeral znodes")
    });
    assert_eq!(restarts(&zk), "0");
    session.kill();
    await_until("its znodes are gone", || {
        namespace
            .zk(&["znode", "ls", "zk", "/long-ephemerals", "-o", "name"])
            .stdout
            .is_empty()
    });
    // The server reads that transaction from its log only when it starts.
    zk.delete_pods();
    let cure = await_some("status names the cure", || {
        let shown = namespace.zk(&["status", "zk"]).stdout;
        Some(
            shown
                .lines()
                .find(|it| it.contains("update zk --memory"))?
                .trim()
                .to_owned(),
        )
    });
    run_hint(&cure);
    zk.await_healthy();
}

#[live_test(tier = full, area = status, minutes = 2)]
fn check_warns_of_large_writes_before_they_fill_the_heap() {
    let namespace = Namespace::new("large-writes");
    let zk = namespace.create("zk", &["--replicas=1", "--memory=1Gi"]);
    let [heap] = checks(&zk, ["filling-heap"]);
    assert_eq!(heap["result"], "ok", "{heap}");
    run(demand(&zk, "large", 120), None).ok();
    let [heap] = checks(&zk, ["filling-heap"]);
    assert!(
        heap["message"].to_string().contains("the last 500 writes"),
        "{heap}"
    );
}

#[live_test(tier = full, area = disks, minutes = 5)]
fn ten_times_the_disk_in_logs_never_fill_it() {
    // Beside other tests, two cores may not write 10 GiB before the client's deadline.
    let namespace = Namespace::exclusive("burst");
    let disk = Disk::new(&namespace, "size=1g");
    // The disk is a tmpfs, which counts as the pod's memory.
    let zk = namespace.create(
        "zk",
        &[
            "--replicas=1",
            "--memory=3Gi",
            "--storage=1Gi",
            "--storage-class",
            &disk.name,
        ],
    );
    let written = zk.write(20);
    let sampler = "while sleep 0.1; do df --output=pcent /data; done >/tmp/used 2>&1 &";
    zk.in_pod(1, &["bash", "-c", sampler]).ok();
    run(demand(&zk, "burst", 10 << 14), None).ok();
    let used = zk.in_pod(1, &["cat", "/tmp/used"]).ok();
    let percents = used
        .lines()
        .filter_map(|it| it.trim().strip_suffix('%')?.parse().ok());
    let most: u8 = percents.max().unwrap();
    println!("the disk was at most {most} % full");
    assert!((40..=75).contains(&most), "{most} %");
    assert_eq!(restarts(&zk), "0");
    plugin(&zk, "restart zk").ok();
    zk.verify(&written);
}

fn checks<const N: usize>(zk: &Ensemble<'_>, ids: [&str; N]) -> [Value; N] {
    let said = zk.namespace.zk(&["check", "zk", "-o", "json"]).ok();
    let view: Value = serde_json::from_str(&said).unwrap();
    let all = view["checks"].as_array().unwrap();
    ids.map(|id| all.iter().find(|it| it["id"] == id).unwrap().clone())
}
