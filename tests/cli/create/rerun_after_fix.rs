//! Once the cause of a failed `create` is fixed, a rerun retries the failed pods immediately.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

const REFUSED: PodOutcome = PodOutcome::Ended(
    78,
    "cannot write /data/myid: is the disk full or read-only?",
);

fn decide(world: &World, fate: PodOutcome) {
    world
        .api
        .store(|store| store.controllers.set_outcome("zk-server-2", fate));
}

/// Lets `create` fail, then removes the cause.
async fn failed_then_mended(fate: PodOutcome) -> World {
    let world = World::default();
    decide(&world, fate);
    world.zk("create zk").await.failed();
    decide(&world, PodOutcome::Runs);
    world.api.reset();
    world
}

#[tokio::test(start_paused = true)]
async fn a_crashed_pod_is_recreated() {
    let world = failed_then_mended(REFUSED).await;
    world.zk("create zk").await.succeeded();
    assert!(world.api.changes().contains("delete pods/zk-server-2-0"));
}

#[tokio::test(start_paused = true)]
async fn a_stateful_set_without_a_pod_is_touched() {
    let world = failed_then_mended(PodOutcome::Denied("exceeded quota: small")).await;
    world.zk("create zk").await.succeeded();
    let set = world.api.object("statefulsets", "zk-server-2").unwrap();
    assert!(set["metadata"]["annotations"]["kubectl-zk/retried"].is_string());
}

/// There is one retry; a second failure is reported.
#[tokio::test(start_paused = true)]
async fn a_persistent_failure_is_retried_once() {
    let world = failed_then_mended(REFUSED).await;
    decide(&world, REFUSED);
    let outcome = world.zk("create zk").await;
    let why = "server 2: it refuses to start: cannot write /data/myid";
    assert!(outcome.failed().stderr.contains(why), "{outcome}");
    let deleted = world.api.changes().matches("delete pods/").count();
    assert_eq!(deleted, 1, "{}", world.api.changes());
}

/// A user who may not delete pods still gets the cause and a command to run.
#[tokio::test(start_paused = true)]
async fn without_the_right_to_delete_pods() {
    let world = failed_then_mended(REFUSED).await;
    decide(&world, REFUSED);
    world
        .api
        .fault(Trigger::Always("delete pods"), ApiFault::Forbidden);
    insta::assert_snapshot!(world.zk("create zk").await.failed().stderr, @r#"
    ensemble/zk unchanged
    server 2: crashed: it refuses to start: cannot write /data/myid: is the disk full or read-only?
    Warning: server 2 is not retried at once, but by Kubernetes within minutes; this right is missing: delete pods
    error: ensemble zk cannot come up; server 2: it refuses to start: cannot write /data/myid: is the disk full or read-only?
    hint: kubectl logs zk-server-2-0 -n default
    hint: what was created is kept; once the cause is fixed, run the same command again
    hint: or delete it, as no quorum of it was seen yet; disks and identity are kept: kubectl zk delete zk -n default
    "#);
}

fn scaling(reason: &str, at: &str) -> Value {
    json!({
        "metadata": {"name": format!("pod.{reason}")}, "type": "Normal", "reason": reason, "lastTimestamp": at,
        "involvedObject": {"kind": "Pod", "name": "zk-server-2-0"},
    })
}

/// The autoscaler's events are shown. An autoscaler that declines may still add a node later.
#[tokio::test(start_paused = true)]
async fn a_node_that_is_on_its_way_is_waited_for() {
    let world = World::default();
    decide(
        &world,
        PodOutcome::Unschedulable(
            "0/3 nodes are available: 3 Insufficient memory. preemption: none",
        ),
    );
    let event = |reason, at| {
        world
            .api
            .store(|store| store.put("events", "default", scaling(reason, at)));
    };
    event("TriggeredScaleUp", "2026-01-01T00:00:00Z");
    let waited = world.zk("create zk --timeout 20s").await;
    insta::assert_snapshot!(waited, @r"
    exit 124
    --- stdout
    --- stderr
    ensemble/zk: 16 objects created
    server 2: pending: its pod cannot be scheduled: 0/3 nodes are available: 3 Insufficient memory (a node is being prepared for it)
    error: ensemble zk has no verified quorum yet: no server leads; server 2: its pod cannot be scheduled: 0/3 nodes are available: 3 Insufficient memory (a node is being prepared for it); timed out after 20s
    hint: cause: no node takes server 2
    hint: next: ask the cluster's administrator to add a node, or make room on one; the server then starts by itself
    hint: kubectl zk status zk -n default
    hint: run the same command again to keep waiting
    ");
    event("NotTriggerScaleUp", "2026-01-01T00:00:01Z");
    let waited = world.zk("create zk --timeout 20s").await;
    let why = "3 Insufficient memory (timed out after 20s)\n";
    assert!(waited.stderr.contains(why), "{waited}");
}
