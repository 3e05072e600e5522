//! A restore or repair that stalls while another command takes over: it leaves that command's helper pod alone, removes its
//! own, and does not report the other command's data as its own.

use serde_json::Value;
use serde_json::json;
use tempfile::TempDir;

use crate::backup::disk_archives::files;
use crate::backup::disk_archives::packed;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::objects::Store;
use crate::sample::sample;

const RESTORE: &str = "restore zk --from tests/cli/restore/zk.tgz --timeout 20s";
const CLAIMS: &str = "persistentvolumeclaims";
const FIRST_CLAIM: &str = "data-zk-server-1-0";

fn confirmed(command: &str, folder: &TempDir) -> String {
    let folder = folder.path().display();
    format!("{command} --confirm zk --save-to {folder}")
}

fn put_helper_pod(store: &mut Store, uid: &str) {
    let labels = json!({"app.kubernetes.io/managed-by": "kubectl-zk"});
    let volume = json!({"name": "data", "persistentVolumeClaim": {"claimName": FIRST_CLAIM}});
    let pod = json!({
        "metadata": {"name": "zk-restore", "uid": uid, "labels": labels},
        "spec": {"containers": [], "volumes": [volume]},
    });
    store.put("pods", "default", pod);
}

fn helper_pod(world: &World) -> Value {
    world.api.object("pods", "zk-restore").unwrap_or_default()["metadata"]["uid"].clone()
}

fn announce(store: &mut Store, change: Option<Value>) {
    let version = store.version();
    store.change("configmaps", "zk", |intent| {
        intent["metadata"]["resourceVersion"] = version;
        let annotations = change.map(|it| json!({"kubectl-zk/change": it.to_string()}));
        intent["metadata"]["annotations"] = annotations.unwrap_or(json!({}));
    });
}

/// The other restore is running and is past the point where it can be undone.
fn announce_another_restore(store: &mut Store) {
    let seeded = json!({"aim": {"verb": "restore", "wish": "other"}, "disk": "", "uuid": "other"});
    let change = json!({
        "id": "other", "verb": "restore", "wish": "other", "since": 0, "seen": u32::MAX, "by": "other", "seeded": seeded,
    });
    announce(store, Some(change));
}

fn another_restore_takes_over(store: &mut Store) {
    announce_another_restore(store);
    put_helper_pod(store, "other");
}

/// Lets another command take over before each request in turn, up to the last request about the helper pod.
async fn leaves_the_other_pod_alone(
    prepare: impl AsyncFn() -> World,
    command: &str,
    take_over: fn(&mut Store),
) {
    let alone = prepare().await;
    alone.zk(command).await.succeeded();
    let log = alone.api.log();
    let until_last = &log[..log.rfind("pods/zk-restore").unwrap()];
    for (number, request) in sample(8, (1..).zip(until_last.lines())) {
        // The fake API server injects no faults into access reviews.
        if request.contains("accessreviews") {
            continue;
        }
        let world = prepare().await;
        world
            .api
            .fault(Trigger::At(number), ApiFault::Meanwhile(take_over));
        let outcome = world.zk(command).await;
        assert_eq!(helper_pod(&world), "other", "{number} {request}: {outcome}");
        outcome.failed();
    }
}

#[tokio::test(start_paused = true)]
async fn a_stalled_undo_leaves_the_pod_of_another_restore_alone() {
    let folder = TempDir::new().unwrap();
    let interrupted = async || {
        let world = World::with_zk().await;
        let stop = Trigger::Once("delete statefulsets/zk-server-3");
        world.api.fault(stop, ApiFault::Forbidden);
        world.zk(&confirmed(RESTORE, &folder)).await.failed();
        world.api.store(|store| put_helper_pod(store, "left"));
        world.api.reset();
        world
    };
    leaves_the_other_pod_alone(interrupted, "restore zk --undo", another_restore_takes_over).await;
}

#[tokio::test(start_paused = true)]
async fn a_stalled_restore_leaves_the_pod_of_another_restore_alone() {
    let command = format!("{RESTORE} --confirm zk --no-backup");
    leaves_the_other_pod_alone(World::with_zk, &command, another_restore_takes_over).await;
}

#[tokio::test(start_paused = true)]
async fn a_stalled_repair_leaves_the_pod_of_a_restore_alone() {
    let folder = TempDir::new().unwrap();
    let disk = packed(&files("version-2", 1, 1).await);
    let without_quorum = async || {
        let world = World::with_zk().await;
        for id in 1..=3 {
            world
                .servers
                .helper_pod(|it| it.disks.insert(id, disk.clone()));
            world
                .servers
                .set_behaviour(id, Behaviour::Electing(usize::MAX));
        }
        world
    };
    let command = confirmed("repair zk --quorum --timeout 20s", &folder);
    leaves_the_other_pod_alone(without_quorum, &command, another_restore_takes_over).await;
}

#[tokio::test(start_paused = true)]
async fn a_stalled_restore_under_a_new_name_leaves_the_pod_of_another_restore_alone() {
    let take_over = |store: &mut Store| {
        let annotations = json!({"kubectl-zk/founded": "other"});
        let claim = json!({"metadata": {"name": FIRST_CLAIM, "annotations": annotations}});
        store.put(CLAIMS, "default", claim);
        put_helper_pod(store, "other");
    };
    leaves_the_other_pod_alone(async || World::default(), RESTORE, take_over).await;
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_keeps_a_deleted_claim_from_going_is_removed() {
    let world = World::default();
    world
        .api
        .fault(Trigger::Once("create pods"), ApiFault::DropResponse);
    world.zk(RESTORE).await.failed();
    world.api.store(|store| {
        put_helper_pod(store, "left");
        store.change(CLAIMS, FIRST_CLAIM, |claim| {
            claim["metadata"]["deletionTimestamp"] = "2026-12-01T00:00:00Z".into();
        });
    });
    world.zk(RESTORE).await.succeeded();
}

/// Restores in place, with a change just before the request that `position` finds in the log of an undisturbed run.
async fn restore_disturbed(
    position: impl Fn(&str) -> Option<usize>,
    change: fn(&mut Store),
) -> (World, Outcome) {
    let command = format!("{RESTORE} --confirm zk --no-backup");
    let (alone, world) = (World::with_zk().await, World::with_zk().await);
    alone.zk(&command).await.succeeded();
    let log = alone.api.log();
    let number = log[..=position(&log).unwrap()].lines().count();
    world
        .api
        .fault(Trigger::At(number), ApiFault::Meanwhile(change));
    let outcome = world.zk(&command).await;
    (world, outcome)
}

#[tokio::test(start_paused = true)]
async fn an_overtaken_restore_removes_its_own_pod_and_does_not_offer_to_undo_the_other() {
    let creation = |log: &str| log.find("create pods/zk-restore\n");
    let (world, outcome) = restore_disturbed(creation, announce_another_restore).await;
    assert_eq!(helper_pod(&world), Value::Null);
    assert!(!outcome.failed().stderr.contains("--undo"), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn a_late_pod_of_an_earlier_run_is_removed() {
    for request in [
        "create pods/zk-restore\n",
        "delete persistentvolumeclaims/data-zk-server-3-0",
    ] {
        let late = |store: &mut Store| put_helper_pod(store, "late");
        let (world, outcome) = restore_disturbed(|log| log.find(request), late).await;
        outcome.succeeded();
        assert_eq!(helper_pod(&world), Value::Null, "{request}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_first_disk_keeps_the_settings_if_a_delete_takes_over() {
    let world = World::default();
    world.zk("create zk --memory 3Gi").await.succeeded();
    let lose_disk = ApiFault::Meanwhile(|store| store.remove(CLAIMS, FIRST_CLAIM));
    world
        .api
        .fault(Trigger::Once("delete statefulsets/zk-server-3"), lose_disk);
    world
        .api
        .fault(Trigger::Always("patch statefulsets"), ApiFault::Forbidden);
    let command = format!("{RESTORE} --confirm zk --no-backup");
    let stopped = world.zk(&command).await;
    assert!(
        stopped.failed().stderr.contains("start server 1"),
        "{stopped}"
    );
    world.api.reset();
    world.zk("delete zk --yes").await.succeeded();
    world.zk("create zk --no-wait").await.succeeded();
    let intent = world.api.object("configmaps", "zk").unwrap()["data"].to_string();
    assert!(intent.contains("3Gi"), "{intent}");
}

/// While the restore waits for a quorum, other commands finish the start, and may replace the data again.
#[tokio::test(start_paused = true)]
async fn a_quorum_that_another_command_finished_counts_only_with_the_restored_data() {
    let wait = |log: &str| {
        let started = log.rfind("patch statefulsets/zk-server-3")?;
        Some(started + log[started..].find("list ")?)
    };
    let (_, same_data) = restore_disturbed(wait, |store| announce(store, None)).await;
    same_data.succeeded();

    let replace_data = |store: &mut Store| {
        announce(store, None);
        store.change("secrets", "zk-identity", |secret| {
            secret["data"]["ensemble"] = "b3RoZXI=".into();
        });
        store.change(CLAIMS, FIRST_CLAIM, |claim| {
            claim["metadata"]["annotations"]["kubectl-zk/founded"] = "other".into();
        });
    };
    let (_, other_data) = restore_disturbed(wait, replace_data).await;
    let error = "someone deleted or replaced the data";
    assert!(other_data.failed().stderr.contains(error), "{other_data}");
}
