//! An ensemble with 2 GB of data. These tests need 15 GiB of memory and 40 GB of disk.

use std::collections::BTreeSet;
use std::thread::sleep;
use std::time::Duration;
use std::time::Instant;

use crate::harness::ensemble::APART;
use crate::harness::ensemble::Ensemble;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::stability::soak_duration;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

const LARGE: [&str; 3] = ["--memory=6Gi", "--storage=40Gi", APART];

const ZNODE_BYTES: u64 = 100_000;

fn fill(zk: &Ensemble<'_>) {
    for part in 0..10 {
        zk.fill(&format!("/data-{part}"), 2000, ZNODE_BYTES);
    }
}

#[live_test(tier = soak, area = load, minutes = 35)]
fn writes_and_snapshots_cause_no_election() {
    let namespace = Namespace::exclusive("large-snapshots");
    let zk = namespace.create_with_defaults(&[&LARGE[..], &["--config=snapCount=20000"]].concat());
    fill(&zk);
    let mut snapshots = BTreeSet::new();
    let older = purge(&zk);
    zk.assert_stable(soak_duration(), "20", || {
        // These znodes live long enough to become garbage in the old generation.
        zk.fill("/garbage", 500, ZNODE_BYTES);
        sleep(Duration::from_secs(30));
        plugin(&zk, "znode rm zk /garbage --recursive --yes");
        snapshots.extend(purge(&zk));
    });
    let written = snapshots.difference(&older).count();
    println!("the servers wrote {written} snapshots");
    assert!(3 <= written, "{snapshots:?}");
}

/// Keeps two snapshots of each server, because all share one disk. Returns their names.
fn purge(zk: &Ensemble<'_>) -> BTreeSet<String> {
    let script = "cd /data/version-2; ls -t snapshot.* | tail -n +3 | xargs -r rm; ls snapshot.*";
    let names = [1, 2, 3].map(|id| zk.in_pod(id, &["bash", "-c", script]).ok());
    names.concat().lines().map(str::to_owned).collect()
}

#[live_test(tier = soak, area = load, minutes = 15)]
fn scales_restarts_replaces_and_restores_over_a_slow_link() {
    let namespace = Namespace::exclusive("large-slow-link");
    let zk = namespace.create_with_defaults(&[&LARGE[..], &["--replicas=1"]].concat());
    fill(&zk);
    let _links = ["n1", "n2", "n3"].map(|node| testbed::slow_link(node, "500mbit"));
    let writing = zk.start_writing(&["--pause", "100"]);
    plugin(&zk, "scale zk --replicas 3 --yes");
    plugin(&zk, "restart zk --yes");
    plugin(&zk, &format!("replace zk --id {} --yes", zk.leader()));
    writing.await_more(10);
    let written = writing.stop();

    let directory = tempfile::tempdir().unwrap();
    let directory = directory.path().display();
    plugin(&zk, &format!("backup zk --file {directory}/zk.tgz"));
    plugin(&zk, "znode rm zk /data-0 --recursive --yes");
    plugin(
        &zk,
        &format!("restore zk --from {directory}/zk.tgz --confirm zk --save-to {directory}"),
    );
    zk.await_healthy();
    let _data = DataCheck;
    for id in 1..=3 {
        println!("server {id}: {}", zk.verify_at(id, &written));
        let mntr = plugin(&zk, &format!("exec zk mntr --id {id}"));
        let mut lines = mntr.lines();
        let size = lines.find_map(|it| it.strip_prefix("zk_approximate_data_size"));
        let size: f64 = size.unwrap().trim().parse().unwrap();
        assert!(2e9 < size, "server {id} has {size} bytes");
    }
}

/// Runs a command with its default timeout, and prints how long it took.
#[track_caller]
fn plugin(zk: &Ensemble<'_>, line: &str) -> String {
    let args = line.split(' ').collect::<Vec<_>>();
    let command = zk.namespace.zk_command(testbed::kubeconfig(), &args);
    let start = Instant::now();
    let output = run(killed_after("1500", &command), None).ok();
    println!("{line}: {:.0?}", start.elapsed());
    output
}
