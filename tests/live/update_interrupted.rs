//! `update` killed at random moments and run again, under writers.

use std::time::Duration;
use std::time::Instant;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[live_test(tier = full, area = rolling, minutes = 3)]
fn killed_and_run_again() {
    let namespace = Namespace::new("update-cut");
    let zk = namespace.create("zk", &[]);
    let writers = zk.start_writers(1..=3);
    let mut rng = Rng::new();
    let began = Instant::now();
    zk.roll("update --memory 400Mi").ok();
    let took = began.elapsed();
    for round in 0..2 {
        let wish = format!("update --memory {}Mi", 401 + round);
        killed(&zk, &wish, rng.moment(took));
        killed(&zk, &wish, rng.moment(took / 2));
        zk.roll(&wish).ok();
        writers.lap(&wish);
        zk.await_no_findings();
        has_memory(&zk, 401 + round);
    }
    writers.stop("update killed");
}

#[track_caller]
fn killed(zk: &Ensemble<'_>, line: &str, moment: Duration) {
    let namespace = zk.namespace;
    let update = namespace.zk_command(testbed::kubeconfig(), &zk.rolling_args(line));
    let seconds = format!("{:.3}", moment.as_secs_f64());
    let killed = run(killed_after(&seconds, &update), None);
    let last = killed.stderr.lines().last().unwrap_or_default();
    println!("{line} killed after {seconds} s, after {last:?}");
}

#[track_caller]
fn has_memory(zk: &Ensemble<'_>, mebibytes: i32) {
    for id in 1..=3 {
        let limit = ".spec.containers[0].resources.limits.memory";
        let have = zk.namespace.field("pod", &zk.pod(id), limit);
        assert_eq!(have, format!("{mebibytes}Mi"));
    }
}
