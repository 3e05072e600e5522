//! A remaining server is frozen. `scale` does not start, or waits, until it serves again.

use std::time::Instant;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

/// A server whose JVM is stopped until this is dropped. Its port still accepts, so it is not
/// restarted.
struct Frozen<'a> {
    zk: &'a Ensemble<'a>,
    id: u8,
}

impl<'a> Frozen<'a> {
    #[track_caller]
    fn new(zk: &'a Ensemble<'a>, id: u8) -> Self {
        zk.in_pod(id, &["pkill", "-STOP", "java"]).ok();
        Self { zk, id }
    }
}

impl Drop for Frozen<'_> {
    fn drop(&mut self) {
        self.zk.in_pod(self.id, &["pkill", "-CONT", "java"]);
    }
}

#[track_caller]
fn nothing_is_begun_while_a_server_that_stays_is_frozen(zk: &Ensemble<'_>) {
    let before = (zk.intent(), zk.status()["configVersion"].clone());
    let id = zk.follower();
    let frozen = Frozen::new(zk, id);
    let began = Instant::now();
    let patient = "--replicas 3 --probe-timeout 10s";
    let refused = zk.scale_to(patient).exits_with(1);
    println!("refused after {:.1} s", began.elapsed().as_secs_f64());
    assert!(began.elapsed().as_secs() < 60, "on a busy machine");
    let why = format!(
        "server {id} must stay but is not in sync: 4 of 5 voters are in sync, a majority is 3, 1 more may be lost"
    );
    refused.stderr_contains(&why);
    let after = (zk.intent(), zk.status()["configVersion"].clone());
    assert_eq!(before, after);
    assert_eq!(zk.disks().len(), zk.ids().len());
    drop(frozen);
    zk.await_healthy();
    zk.assert_members(5, 0);
}

#[live_test(tier = full, area = scale, minutes = 3)]
fn a_started_scale_waits_for_a_frozen_server() {
    let namespace = Namespace::new("frozen-midway");
    let zk = namespace.create("zk", &[]);
    let writers = zk.start_writers(1..=3);
    waits(&zk, 5, || zk.intent() == (5, 0));
    writers.lap("3→5 with a frozen server, thawed");
    nothing_is_begun_while_a_server_that_stays_is_frozen(&zk);
    writers.lap("frozen, refused");
    waits(&zk, 3, || zk.lists_three());
    writers.lap("5→3 with a frozen server, thawed");
    writers.stop("frozen on the way");
}

/// Freezes a server once `begun` holds. The command times out with the reason, and a rerun finishes
/// after the thaw.
#[track_caller]
fn waits(zk: &Ensemble<'_>, voters: u8, begun: impl FnMut() -> bool) {
    let goal = format!("--replicas {voters}");
    let short = format!("{goal} --timeout 25s --v=1");
    let (id, scale) = (zk.follower(), zk.start_scale(&short));
    await_until("it has begun", begun);
    let frozen = Frozen::new(zk, id);
    let ended = scale.end().exits_with(124);
    println!("{}", ended.error());
    ended.stderr_contains(&format!("server {id} is not in sync"));
    assert_eq!(zk.ids(), (1..=5).collect::<Vec<u8>>(), "nobody is stopped");
    drop(frozen);
    zk.scale_to(&goal).ok();
    zk.assert_members(voters, 0);
}
