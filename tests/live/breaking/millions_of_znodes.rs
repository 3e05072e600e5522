//! An ensemble with so many znodes that a snapshot takes about as long as ZooKeeper's usual
//! `initLimit`, or longer. These tests need 17 GiB of memory and 10 GB of disk. `ZNODES` sets another
//! size, as a multiple of 100,000, and the servers' memory follows it.

use std::path::Path;
use std::time::Duration;
use std::time::Instant;

use tempfile::TempDir;

use crate::harness::ensemble::Ensemble;
use crate::harness::library_writers::LibraryWriters;
use crate::harness::namespace::Namespace;
use crate::harness::previous_plugin;
use crate::harness::subprocess::command_within;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// Five servers with a larger tree do not fit a machine with 24 GiB.
const ZNODES: u32 = 5_000_000;

/// The znodes are empty, because such a tree has the slowest snapshot for its memory.
const ZNODES_PER_MEBIBYTE: u32 = 1_100;

const ZNODES_PER_PARENT: u32 = 100_000;

/// Longer than the default timeout of any command.
const DEADLINE: &str = "3600";

const RECOVERY: Duration = Duration::from_secs(900);

const CURE: &str = "kubectl zk update zk --config initLimit=";

fn znodes() -> u32 {
    std::env::var("ZNODES").map_or(ZNODES, |it| it.parse().unwrap())
}

fn create_line() -> String {
    let mebibytes = (znodes() / ZNODES_PER_MEBIBYTE).max(512);
    format!("kubectl zk create zk --memory {mebibytes}Mi --storage 20Gi")
}

#[live_test(tier = soak, area = load, minutes = 12)]
fn restarts_scales_and_loses_its_leader() {
    let namespace = Namespace::exclusive("millions");
    let (zk, directory) = (namespace.ensemble("zk"), TempDir::new().unwrap());
    let snapshot = directory.path().join("snapshot.1");
    write_snapshot(&snapshot);
    type_line(
        &zk,
        &format!("{} --from {}", create_line(), snapshot.display()),
    );
    let mut curator = LibraryWriters::outlasting(&zk);

    let epoch = zk.epoch();
    type_line(&zk, "kubectl zk restart zk --yes");
    assert_serves(&zk, 3, &mut curator);
    assert_eq!(zk.epoch(), epoch + 1, "a restart causes one election");

    for voters in [5, 3] {
        type_line(
            &zk,
            &format!("kubectl zk scale zk --replicas {voters} --yes"),
        );
        assert_serves(&zk, voters, &mut curator);
    }

    let leader = zk.pod(zk.leader());
    namespace.kubectl(&["delete", "pod", &leader]).ok();
    assert_serves(&zk, 3, &mut curator);
    curator.stop_and_verify(&zk);
}

#[live_test(tier = soak, area = load, minutes = 12)]
fn the_warning_cures_an_ensemble_of_a5971786() {
    let mut create = testbed::user(&previous_plugin::build("a5971786"), testbed::kubeconfig());
    let namespace = Namespace::exclusive("millions-previous");
    create.args(create_line().split(' ').skip(2));
    create.args(["-n", &namespace.name]);
    run(create, None).ok();
    // That release could not start its servers from a snapshot of this size.
    let zk = namespace.ensemble("zk");
    for parent in 0..znodes() / ZNODES_PER_PARENT {
        zk.fill(&format!("/{parent}"), ZNODES_PER_PARENT, 0);
    }
    let mut curator = LibraryWriters::outlasting(&zk);

    let line = cure(&zk).expect("check does not warn; below 2,300,000 znodes it need not");
    zk.roll("restart --dry-run")
        .exits_with(0)
        .stderr_contains(CURE);
    type_line(&zk, &format!("{line} --yes"));
    assert_serves(&zk, 3, &mut curator);
    assert_eq!(cure(&zk), None);
    curator.stop_and_verify(&zk);
}

/// Starting from a snapshot is several times faster than creating the znodes.
fn write_snapshot(file: &Path) {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/hack/bench/data.py");
    let mut data = command_within(DEADLINE, script);
    data.env("PATH", testbed::path()).arg("snapshot").arg(file);
    data.args([&znodes().to_string(), "0"]);
    run(data, None).ok();
}

/// Runs a command with its default timeouts, and prints its output and how long it took.
#[track_caller]
fn type_line(zk: &Ensemble<'_>, line: &str) {
    let namespace = format!(" -n {}", zk.namespace.name);
    let shell = testbed::shell(&(line.replace(&namespace, "") + &namespace));
    let start = Instant::now();
    let ran = run(killed_after(DEADLINE, &shell), None).exits_with(0);
    println!("$ {line}\n{}{}", ran.stderr, ran.stdout);
    println!("it took {:.0?}", start.elapsed());
}

/// Returns the command with which `check` advises a longer `initLimit`, if it does.
#[track_caller]
fn cure(zk: &Ensemble<'_>) -> Option<String> {
    let check = zk.namespace.zk(&["check", "zk"]).stdout;
    assert!(check.starts_with("healthy "), "{check}");
    let mut lines = check.lines().map(str::trim);
    lines.find(|it| it.starts_with(CURE)).map(str::to_owned)
}

/// Waits until the ensemble is healthy and Curator writes, and prints the leader's snapshot time.
#[track_caller]
fn assert_serves(zk: &Ensemble<'_>, voters: u8, curator: &mut LibraryWriters<'_>) {
    let is_healthy = poll_until(RECOVERY, || {
        let status = zk.status();
        status["verdict"] == "healthy" && status["inSync"] == voters
    });
    assert!(is_healthy, "{}", zk.status());
    curator.await_writes();
    zk.assert_znodes(1..=voters, znodes());
    let leader = format!("--id={}", zk.leader());
    let mntr = zk.namespace.zk(&["exec", "zk", "mntr", &leader]).ok();
    for line in mntr.lines().filter(|it| it.starts_with("zk_snapshottime_")) {
        println!("{line}");
    }
}
