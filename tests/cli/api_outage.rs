//! The API server hangs or drops the connection, at each request of each verb. The verb recovers or
//! reports the outage in bounded time, and a rerun finishes the work.

use kubectl_zk::testing::Exit;
use tokio::time::Instant;

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::sample::sample;

/// The request timeout plus the longest wait of any verb here, in seconds.
const PATIENCE: u64 = 30 + 40;

/// The initial state for a verb.
async fn before(verb: &str) -> World {
    if verb.starts_with("create") {
        World::default()
    } else {
        World::with_zk().await
    }
}

/// Asserts that the command either finished or reported the outage in one line.
#[track_caller]
fn went_on_or_told(outcome: &Outcome, what: &str) {
    let told = outcome.stderr.contains("Unable to connect to the server");
    let ended = matches!(outcome.exit, Exit::Failure | Exit::Deadline);
    assert!(
        outcome.exit == Exit::Success || (ended && told),
        "{what}: {outcome}"
    );
}

async fn away(verb: &str, step: usize) {
    let world = before(verb).await;
    world.zk(verb).await.succeeded();
    let (wanted, requests) = (world.api.names(), world.api.count());
    for k in sample(4, (1..=requests).step_by(step)) {
        for how in [ApiFault::Hangs, ApiFault::Drop] {
            let what = format!("{verb}, {how:?} at {k} of {requests}");
            let world = before(verb).await;
            world.api.fault(Trigger::At(k), how);
            let began = Instant::now();
            went_on_or_told(&world.zk(verb).await, &what);
            assert!(began.elapsed().as_secs() <= PATIENCE, "{what}");
            world.api.reset();
            let again = world.zk(verb).await;
            let done = again.stderr.contains("already deleted");
            assert!(again.exit == Exit::Success || done, "{what}: {again}");
            assert_eq!(world.api.names(), wanted, "{what}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn create() {
    away("create zk --timeout 40s", 5).await;
}

#[tokio::test(start_paused = true)]
async fn status() {
    away("status zk", 1).await;
}

#[tokio::test(start_paused = true)]
async fn exec() {
    away("exec zk srvr", 1).await;
}

#[tokio::test(start_paused = true)]
async fn delete() {
    away("delete zk --yes --timeout 40s", 5).await;
}

/// An outage that starts during the wait and ends before the deadline needs no rerun.
#[tokio::test(start_paused = true)]
async fn create_survives_hung_reads_and_status_reports_a_reset() {
    let world = World::default();
    world.zk("create zk").await.succeeded();
    let making = world.api.requests_before_wait();
    for k in making + 1..making + 7 {
        let world = World::default();
        world.api.fault(Trigger::At(k), ApiFault::Hangs);
        world.zk("create zk").await.succeeded();
    }
    let world = World::with_zk().await;
    world.api.fault(
        Trigger::Once("list pods labelSelector=name=zookeeper-pod,instance=zk"),
        ApiFault::Drop,
    );
    let cut = world.zk("status zk").await;
    insta::assert_snapshot!(cut.failed().stderr, @"Unable to connect to the server: connection reset");
}
