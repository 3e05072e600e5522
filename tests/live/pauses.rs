//! Servers pause, as in a long garbage collection or the migration of their machine, or their disks
//! stall.

use std::thread::sleep;
use std::time::Duration;

use serde_json::Value;
use serde_json::json;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::stability::soak_duration;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// Only shell built-ins run between the signals, so that a busy machine does not prolong the pause.
const PAUSE: &str =
    "pid=$(pgrep -x java); exec 3<> <(:); kill -STOP $pid; read -t 2 -u 3; kill -CONT $pid";

#[live_test(tier = soak, area = load, minutes = 31)]
fn pauses_of_two_seconds_cause_no_election() {
    let namespace = Namespace::new("pauses");
    let zk = namespace.create_with_defaults(&[]);
    let leader = zk.leader();
    let mut victims = [leader, 1, leader, 2, leader, 3].into_iter().cycle();
    // Rare writes are the hard case: a pause can then begin up to a second after the last packet.
    let stall = zk.assert_stable(soak_duration(), "1500", || {
        let id = victims.next().unwrap();
        zk.in_pod(id, &["bash", "-c", PAUSE]).ok();
        sleep(Duration::from_secs(5));
    });
    assert!(2.0 <= stall, "the pauses did not reach the writer");
}

#[live_test(tier = full, area = load, minutes = 6)]
fn check_leads_from_disk_stalls_to_a_sync_limit_that_outlasts_them() {
    let namespace = Namespace::new("disk-stalls");
    let zk = create_with_stall_library(&namespace);
    let writing = zk.start_writing(&["--pause", "100"]);
    writing.await_more(2);
    let epoch = zk.epoch();
    on_stall_files(&zk, "touch");
    await_until("the stalls cause an election", || epoch < zk.epoch());
    on_stall_files(&zk, "rm");
    writing.await_more(50);
    zk.await_healthy();
    zk.verify(&writing.stop());
    // The next writer creates the same znodes.
    namespace
        .zk(&["znode", "rm", "zk", "/writer", "-r", "--yes"])
        .ok();

    let output = namespace.zk(&["check", "zk", "-o=json"]).stdout;
    let report: Value = serde_json::from_str(&output).unwrap();
    let checks = report["checks"].as_array().unwrap().iter();
    let elections: Vec<&Value> = checks.filter(|it| it["id"] == "recent-election").collect();
    let longest = longest_sync(&zk);
    let spellings = [
        format!("{longest} ms"),
        format!("{:.1} s", f64::from(longest) / 1000.0),
    ];
    let names_it = |it: &&&Value| {
        spellings
            .iter()
            .any(|text| it["message"].as_str().unwrap().contains(text))
    };
    let Some(finding) = elections.iter().find(names_it) else {
        panic!("no finding names the sync of {longest} ms: {elections:#?}")
    };
    assert!(!output.contains("synced recent writes fast"), "{output}");
    let fix = finding["fix"].as_str().unwrap();
    assert!(
        fix.starts_with("kubectl zk update zk ") && fix.contains("--config syncLimit="),
        "{fix}"
    );

    run(
        killed_after("600", &testbed::shell(&format!("{fix} --yes"))),
        None,
    )
    .ok();
    on_stall_files(&zk, "touch");
    let stall = zk.assert_stable(Duration::from_secs(95), "100", || {
        sleep(Duration::from_secs(5));
    });
    assert!(5.0 <= stall, "the stalls did not reach the writer");
}

fn create_with_stall_library(namespace: &Namespace) -> Ensemble<'_> {
    let files = tempfile::tempdir().unwrap();
    let mut build = testbed::shell(&format!(
        "cc -shared -fPIC -o stall.so -x c - && kubectl create configmap stall --from-file stall.so -n {}",
        namespace.name
    ));
    build.current_dir(&files);
    run(build, Some(include_str!("pauses/stall.c"))).ok();
    let template = json!({"spec": {
        "volumes": [{"name": "stall", "configMap": {"name": "stall"}}],
        "containers": [{"name": "zookeeper", "env": [{"name": "LD_PRELOAD", "value": "/stall/stall.so"}],
            "volumeMounts": [{"name": "stall", "mountPath": "/stall"}]}]}});
    let path = files.path().join("template.json");
    std::fs::write(&path, template.to_string()).unwrap();
    namespace.create_with_defaults(&["--memory=384Mi", "--pod-template", path.to_str().unwrap()])
}

/// Runs a program on the file that turns each server's stalls on.
fn on_stall_files(zk: &Ensemble<'_>, program: &str) {
    for id in 1..=3 {
        zk.in_pod(id, &[program, "/tmp/stall"]).ok();
    }
}

/// Returns the longest sync that any server logged, in milliseconds.
fn longest_sync(zk: &Ensemble<'_>) -> u32 {
    let logs = [1, 2, 3]
        .map(|id| zk.namespace.kubectl(&["logs", &zk.pod(id)]).ok())
        .concat();
    let syncs = logs
        .lines()
        .filter(|line| line.contains("fsync-ing the write ahead log"));
    let duration = |line: &str| {
        line.split_once(" took ")?
            .1
            .split_once("ms")?
            .0
            .parse::<u32>()
            .ok()
    };
    syncs.filter_map(duration).max().unwrap()
}
