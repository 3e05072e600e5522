//! Unfinished updates: `status` reports them, and `--undo` skips them.

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::objects::Store;
use crate::rolling::assert_matches_dry_run;
use crate::rolling::ensemble;
use crate::rolling::interference::when_it_writes;
use crate::rolling::pods;
use crate::rolling::restarted;
use crate::rolling::undo::cannot_be_pulled;
use crate::rolling::update::kept;
use crate::rolling::update::updated;

/// The finding IDs from `status`.
async fn found(world: &World) -> String {
    let status = world.zk("status zk -o jsonpath={.findings[*].id}").await;
    status.succeeded().stdout.clone()
}

/// An ensemble whose update was interrupted between the intent and the first object.
async fn cut_off(flags: &str) -> World {
    let writes = when_it_writes(flags).await;
    let world = ensemble(3, 0).await;
    world
        .api
        .fault(Trigger::At(writes + 1), ApiFault::Forbidden);
    updated(&world, flags).await.failed();
    assert_eq!(found(&world).await, "unfinished-update");
    world
}

#[tokio::test(start_paused = true)]
async fn cut_off_before_its_objects() {
    let world = cut_off("--memory 2Gi -q").await;
    let first = kept(&world, "before.json");
    assert!(first.contains("\"memory\": \"1Gi\""), "{first}");
    updated(&world, "--cpu 1 -q").await.succeeded();
    assert_eq!(kept(&world, "before.json"), first, "nobody ran what failed");
    assert_eq!(found(&world).await, "");
    updated(&world, "--undo -q").await.succeeded();
    assert_eq!(kept(&world, "ensemble.json"), first);
    updated(&world, "--undo -q").await.succeeded();
    assert!(kept(&world, "ensemble.json").contains("\"cpu\": \"1\""));
}

/// A new size is reverted only if no disk has it yet.
#[tokio::test(start_paused = true)]
async fn larger_disks_cut_off() {
    let world = cut_off("--storage 16Gi -q").await;
    let first = kept(&world, "before.json");
    updated(&world, "--undo -q").await.succeeded();
    assert_eq!(kept(&world, "ensemble.json"), first);
    assert_eq!(size(&world), "8Gi");
    updated(&world, "--storage 16Gi -q").await.succeeded();
    updated(&world, "--undo -q").await.succeeded();
    assert!(kept(&world, "ensemble.json").contains("16Gi"));
    assert_eq!(size(&world), "16Gi");
}

/// The storage request of the first claim.
fn size(world: &World) -> String {
    let claim = world
        .api
        .object("persistentvolumeclaims", "data-zk-server-1-0");
    let size = &claim.unwrap()["spec"]["resources"]["requests"]["storage"];
    size.as_str().unwrap().to_owned()
}

/// The earlier update completes between the observation and the write, so its state becomes the
/// undo target.
#[tokio::test(start_paused = true)]
async fn a_concurrently_finished_update_becomes_the_undo_target() {
    let ended = |store: &mut Store| {
        store.change("configmaps", "zk", |map| {
            let annotations = map["metadata"]["annotations"].as_object_mut().unwrap();
            annotations.remove("kubectl-zk/updating").unwrap();
            map["metadata"]["resourceVersion"] = "another".into();
        });
    };
    let world = cut_off("--memory 2Gi -q").await;
    world.api.reset();
    let reads = when_it_writes("--cpu 1 -q").await - 1;
    world
        .api
        .fault(Trigger::At(reads), ApiFault::Meanwhile(ended));
    updated(&world, "--cpu 1 -q").await.succeeded();
    assert!(kept(&world, "before.json").contains("\"memory\": \"2Gi\""));
}

/// The dry run of an undo is exact too: the other pods already have that template.
#[tokio::test(start_paused = true)]
async fn the_dry_run_predicts_the_undo() {
    let world = ensemble(3, 0).await;
    cannot_be_pulled(&world, "zookeeper:3.9.55");
    updated(&world, "--image zookeeper:3.9.55 -q")
        .await
        .failed();
    let before = pods(&world);
    assert_matches_dry_run(&world, "update zk --undo").await;
    assert_eq!(restarted(&world, &before), [2]);
}

/// A stuck undo does not suggest another undo.
#[tokio::test(start_paused = true)]
async fn a_way_back_that_is_stuck() {
    let world = ensemble(3, 0).await;
    updated(&world, "--image zookeeper:3.9.4 -q")
        .await
        .succeeded();
    cannot_be_pulled(&world, "docker.io/library/zookeeper:3.9.7");
    let stuck = updated(&world, "--undo").await;
    let said = &stuck.failed().stderr;
    let cure = "kubectl zk update zk --image IMAGE -n default\n";
    assert!(said.contains(cure) && !said.contains("--undo"), "{said}");
}

/// An edit of an already rolled StatefulSet is detected before success is reported.
#[tokio::test(start_paused = true)]
async fn someone_changed_what_was_rolled() {
    let other = |store: &mut Store| {
        store.change("statefulsets", "zk-server-2", |set| {
            let container = &mut set["spec"]["template"]["spec"]["containers"][0];
            container["image"] = "zookeeper:other".into();
        });
    };
    let world = ensemble(3, 0).await;
    let eviction = Trigger::Once("create pods/zk-server-1-0/eviction");
    world.api.fault(eviction, ApiFault::Meanwhile(other));
    let outcome = updated(&world, "--memory 2Gi").await;
    let why = "cannot update ensemble zk: someone else changed its StatefulSets or its ConfigMap while this command was running";
    assert!(outcome.failed().stderr.contains(why), "{outcome}");
    assert!(found(&world).await.contains("unfinished-update"));
    updated(&world, "-q").await.succeeded();
    assert_eq!(found(&world).await, "");
}

#[tokio::test(start_paused = true)]
async fn removing_the_annotations_does_not_finish_an_update() {
    let unlock = |store: &mut Store| {
        store.change("configmaps", "zk", |map| {
            let annotations = map["metadata"]["annotations"].as_object_mut().unwrap();
            annotations.remove("kubectl-zk/updating").unwrap();
            annotations.remove("kubectl-zk/change").unwrap();
        });
    };
    let world = ensemble(3, 0).await;
    let eviction = Trigger::Once("create pods/zk-server-2-0/eviction");
    world.api.fault(eviction, ApiFault::Meanwhile(unlock));
    let before = pods(&world);
    let outcome = updated(&world, "--memory 2Gi").await;
    let why = "someone else changed its StatefulSets or its ConfigMap";
    assert!(outcome.failed().stderr.contains(why), "{outcome}");
    assert_eq!(restarted(&world, &before), [2]);
    updated(&world, "-q").await.succeeded();
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
}
