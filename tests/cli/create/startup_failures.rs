//! `create` with servers that cannot start.

use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;

/// A cluster in which the pod of server 2 gets stuck in the given state.
fn stuck(fate: PodOutcome) -> World {
    let world = World::default();
    world
        .api
        .store(|store| store.controllers.set_outcome("zk-server-2", fate));
    world
}

#[tokio::test(start_paused = true)]
async fn an_image_that_cannot_be_pulled() {
    let world = stuck(PodOutcome::Waits(
        "ImagePullBackOff",
        "Back-off pulling image \"docker.io/library/zookeeper:3.9.7\": ErrImagePull: not found",
    ));
    insta::assert_snapshot!(world.zk("create zk").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    ensemble/zk: 16 objects created
    server 2: preparing: image docker.io/library/zookeeper:3.9.7 cannot be pulled: not found
    error: ensemble zk cannot come up; server 2: image docker.io/library/zookeeper:3.9.7 cannot be pulled: not found
    hint: kubectl describe pod zk-server-2-0 -n default
    hint: what was created is kept; once the cause is fixed, run the same command again
    hint: or delete it, as no quorum of it was seen yet; disks and identity are kept: kubectl zk delete zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_no_node_takes() {
    let world = stuck(PodOutcome::Unschedulable(
        "0/3 nodes are available: 3 Insufficient memory",
    ));
    insta::assert_snapshot!(world.zk("create zk --timeout 90s").await, @r"
    exit 124
    --- stdout
    --- stderr
    ensemble/zk: 16 objects created
    server 2: pending: its pod cannot be scheduled: 0/3 nodes are available: 3 Insufficient memory
    error: ensemble zk has no verified quorum yet: no server leads; server 2: its pod cannot be scheduled: 0/3 nodes are available: 3 Insufficient memory (timed out after 90s)
    hint: cause: no node takes server 2
    hint: next: ask the cluster's administrator to add a node, or make room on one; the server then starts by itself
    hint: kubectl zk status zk -n default
    hint: run the same command again to keep waiting
    ");
}

#[tokio::test(start_paused = true)]
async fn a_quota_that_is_used_up() {
    let world = stuck(PodOutcome::Denied(
        "pods \"zk-server-2-0\" is forbidden: exceeded quota: small",
    ));
    insta::assert_snapshot!(world.zk("create zk").await.failed().stderr, @r#"
    ensemble/zk: 16 objects created
    server 2: its pod cannot be created: pods "zk-server-2-0" is forbidden: exceeded quota: small
    error: ensemble zk cannot come up; server 2: its pod cannot be created: pods "zk-server-2-0" is forbidden: exceeded quota: small
    hint: kubectl describe resourcequota small -n default
    hint: what was created is kept; once the cause is fixed, run the same command again
    hint: or delete it, as no quorum of it was seen yet; disks and identity are kept: kubectl zk delete zk -n default
    "#);
}

/// A refusal by the start script fails the command at once.
#[tokio::test(start_paused = true)]
async fn a_disk_of_another_ensemble() {
    let world = stuck(PodOutcome::Ended(
        78,
        "this disk belongs to another ensemble",
    ));
    insta::assert_snapshot!(world.zk("create zk").await.failed().stderr, @r"
    ensemble/zk: 16 objects created
    server 2: crashed: it refuses to start: this disk belongs to another ensemble
    error: ensemble zk cannot come up; server 2: it refuses to start: this disk belongs to another ensemble
    hint: kubectl logs zk-server-2-0 -n default
    hint: what was created is kept; once the cause is fixed, run the same command again
    hint: or delete it, as no quorum of it was seen yet; disks and identity are kept: kubectl zk delete zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn a_server_that_crashes_shows_the_end_of_its_log() {
    let world = stuck(PodOutcome::Ended(78, "no membership"));
    world
        .api
        .store(|store| store.log = "starting\nthere is no server to join\n");
    let outcome = world.zk("create zk").await;
    insta::assert_snapshot!(outcome.failed().stderr, @r"
    ensemble/zk: 16 objects created
    server 2: crashed: it refuses to start: no membership
    the end of the log of server 2:
    starting
    there is no server to join
    error: ensemble zk cannot come up; server 2: it refuses to start: no membership
    hint: kubectl logs zk-server-2-0 -n default
    hint: what was created is kept; once the cause is fixed, run the same command again
    hint: or delete it, as no quorum of it was seen yet; disks and identity are kept: kubectl zk delete zk -n default
    ");
    assert!(world.api.log().contains("get pods/zk-server-2-0/log"));
}

/// No volume is provisioned: the pod stays unscheduled, and the claim's event gives the reason.
#[tokio::test(start_paused = true)]
async fn a_disk_that_is_not_to_be_had() {
    let world = stuck(PodOutcome::Unschedulable(
        "pod has unbound immediate PersistentVolumeClaims",
    ));
    world.zk("create zk --no-wait -q").await.succeeded();
    world.api.store(|store| {
        let claim = "data-zk-server-2-0";
        store.change("persistentvolumeclaims", claim, |claim| {
            claim["status"]["phase"] = "Pending".into();
        });
        let event = json!({
            "metadata": {"name": "claim.1"}, "type": "Warning", "reason": "ProvisioningFailed",
            "involvedObject": {"kind": "PersistentVolumeClaim", "name": claim},
            "message": "storageclass.storage.k8s.io \"fast\" not found",
        });
        store.put("events", "default", event);
    });
    insta::assert_snapshot!(world.zk("create zk").await.failed().stderr, @r#"
    ensemble/zk unchanged
    server 2: pending: its disk data-zk-server-2-0 is not available: storageclass.storage.k8s.io "fast" not found
    error: ensemble zk cannot come up; server 2: its disk data-zk-server-2-0 is not available: storageclass.storage.k8s.io "fast" not found
    hint: kubectl describe pvc data-zk-server-2-0 -n default
    hint: what was created is kept; once the cause is fixed, run the same command again
    hint: or delete it, as no quorum of it was seen yet; disks and identity are kept: kubectl zk delete zk -n default
    "#);
}

/// An ensemble that once had a quorum has data, so deleting it must not be suggested.
#[tokio::test(start_paused = true)]
async fn an_ensemble_with_data_is_not_to_be_removed() {
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    let fate = PodOutcome::Waits("ErrImagePull", "not found");
    world
        .api
        .store(|store| store.controllers.set_outcome("zk-server-2", fate));
    for _ in 0..2 {
        let outcome = world.zk("create zk").await;
        let said = &outcome.failed().stderr;
        let cure = "available to the nodes; the server then starts by itself\n";
        assert!(said.ends_with(cure) && !said.contains("delete"), "{said}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_deadline() {
    let world = World::default();
    world
        .servers
        .set_behaviour(2, Behaviour::Electing(usize::MAX));
    let began = tokio::time::Instant::now();
    insta::assert_snapshot!(world.zk("create zk --timeout 12s").await, @r"
    exit 124
    --- stdout
    --- stderr
    ensemble/zk: 16 objects created
    server 2: looking
    error: ensemble zk has no verified quorum yet: no server leads: timed out after 12s
    hint: kubectl zk status zk -n default
    hint: run the same command again to keep waiting
    ");
    assert_eq!(began.elapsed().as_secs(), 12);
}

/// A server that accepts and never responds delays an observation by at most the probe timeout.
#[tokio::test(start_paused = true)]
async fn the_deadline_with_a_server_that_hangs() {
    let world = World::default();
    world.servers.set_behaviour(2, Behaviour::Hangs);
    let outcome = world.zk("create zk --timeout 9s").await;
    assert_eq!(outcome.exit.code(), 124);
    insta::assert_snapshot!(outcome.stderr, @"
    ensemble/zk: 16 objects created
    error: ensemble zk has no verified quorum yet: no server leads; server 2: no answer within 2s (timed out after 9s)
    hint: kubectl zk status zk -n default
    hint: run the same command again to keep waiting
    ");
}
