//! An unfinished change neither blocks a repair nor is forgotten by it.

use serde_json::Value;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::rolling::ensemble;
use crate::rolling::replace::disk;
use crate::scale::abandoned::growing_without_room;
use crate::scale::abandoned::scaling;
use crate::security::created;
use crate::security::refusal;

fn crash(world: &World, id: u8) {
    world.servers.set_behaviour(id, Behaviour::Refuses);
    world.api.store(|store| {
        store.change("pods", &format!("zk-server-{id}-0"), |pod| {
            let end = PodOutcome::Ended(3, "java.lang.OutOfMemoryError: Java heap space");
            pod["status"] = status(&"zookeeper".into(), &end);
            pod["status"]["containerStatuses"][0]["restartCount"] = 3.into();
        });
    });
}

async fn replace(world: &World, id: u8) {
    let (old, line) = (disk(world, id), format!("replace zk --id {id} --yes"));
    world.zk(&line).await.succeeded();
    assert_ne!(disk(world, id), old);
}

/// Asserts that `status` names this command, and that it leaves nothing unfinished.
async fn finish(world: &World, line: &str) {
    let before = world.zk("status zk").await;
    assert!(before.stdout.contains(line), "{line}: {before}");
    world.zk(&format!("{line} --yes")).await.succeeded();
    let after = world.zk("status zk").await;
    assert!(after.stdout.starts_with("healthy"), "{line}: {after}");
    let intent = world.api.object("configmaps", "zk").unwrap();
    assert!(intent["metadata"]["annotations"]["kubectl-zk/change"].is_null());
}

/// Interrupts a command while its first new pod starts.
async fn interrupt(world: &World, line: &str) {
    world
        .api
        .store(|it| it.controllers.pace.starting = usize::MAX);
    let cut = world.zk(&format!("{line} --yes --timeout 8s")).await;
    assert_eq!(cut.exit.code(), 124, "{line}: {cut}");
    world.api.store(|store| {
        store.controllers.pace.starting = 0;
        for key in std::mem::take(&mut store.controllers.starting).keys() {
            store.start_pod(key);
        }
    });
}

fn requested_size(world: &World, id: u8) -> Value {
    let name = format!("data-zk-server-{id}-0");
    let claim = world.api.object("persistentvolumeclaims", &name).unwrap();
    claim["spec"]["resources"]["requests"]["storage"].clone()
}

#[tokio::test(start_paused = true)]
async fn replace_during_a_scale() {
    for (from, to, id) in [(3, 5, 2), (3, 5, 4), (5, 3, 2), (5, 3, 5), (1, 3, 2)] {
        let world = scaling(from, to).await;
        world.servers.set_behaviour(id, Behaviour::Refuses);
        replace(&world, id).await;
        finish(&world, &format!("scale zk --replicas {to}")).await;
    }
    let world = growing_without_room().await;
    crash(&world, 2);
    replace(&world, 2).await;
}

#[tokio::test(start_paused = true)]
async fn a_proposed_list_without_a_majority_is_abandoned_first() {
    for (to, down) in [(5, &[2, 4, 5][..]), (2, &[2])] {
        let world = scaling(3, to).await;
        for id in down {
            crash(&world, *id);
        }
        let said = refusal(&world, "replace zk --id 2 --yes").await;
        assert!(said.contains("membership change is not"), "{said}");
        world.zk("scale zk --replicas 3").await.succeeded();
        replace(&world, 2).await;
    }
}

#[tokio::test(start_paused = true)]
async fn replace_during_a_rollout() {
    for (line, flags) in [
        ("update zk", "--image localhost/zookeeper:3.9.8"),
        ("update zk", "--tls"),
        ("update zk --replace-disks", "--storage-class fast"),
        ("restart zk", ""),
        ("user passwd zk --superuser", ""),
    ] {
        let world = ensemble(3, 0).await;
        world
            .api
            .store(crate::fake::objects::Store::add_storage_classes);
        interrupt(&world, &format!("{line} {flags}")).await;
        crash(&world, 3);
        replace(&world, 3).await;
        finish(&world, line).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_rotation_outlasts_interrupted_repairs() {
    let world = created("--sasl").await;
    world.zk("user create zk app --yes").await.succeeded();
    interrupt(&world, "user passwd zk app").await;
    interrupt(&world, "replace zk --id 3").await;
    for line in ["create zk", "update zk --memory 2Gi"] {
        let said = world.zk("status zk").await;
        assert!(said.stdout.contains("no longer running"), "{line}: {said}");
        world.zk(line).await.succeeded();
    }
    finish(&world, "user passwd zk app").await;
}

#[tokio::test(start_paused = true)]
async fn a_replacement_blocks_other_changes_only_while_it_can_sync() {
    let world = ensemble(5, 0).await;
    interrupt(&world, "replace zk --id 2").await;
    world.servers.set_behaviour(2, Behaviour::LacksQuorum);
    let said = refusal(&world, "replace zk --id 3 --yes").await;
    assert!(said.contains("must get in sync first"), "{said}");
    world.servers.members(|it| it.needs_quorum = true);
    crash(&world, 3);
    crash(&world, 4);
    world.zk("update zk --memory 2Gi").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_new_disk_on_a_lost_node_is_replaced_again() {
    let world = ensemble(3, 0).await;
    interrupt(&world, "replace zk --id 2").await;
    world.servers.set_behaviour(2, Behaviour::Hangs);
    world.api.store(|it| it.lose_node("node-2"));
    replace(&world, 2).await;
}

#[tokio::test(start_paused = true)]
async fn update_during_a_scale() {
    for (to, down) in [(5, &[2][..]), (5, &[2, 3, 4]), (1, &[2]), (1, &[2, 3])] {
        let world = scaling(3, to).await;
        world.servers.members(|it| it.needs_quorum = true);
        for id in down {
            crash(&world, *id);
        }
        let line = "update zk --memory 2Gi --storage 50Gi";
        world.zk(line).await.succeeded();
        assert_eq!(requested_size(&world, 3), "50Gi");
        finish(&world, &format!("scale zk --replicas {to}")).await;
    }
    let world = growing_without_room().await;
    let said = refusal(&world, "update zk --memory 2Gi").await;
    assert!(said.contains("membership change is not"), "{said}");
    world.zk("scale zk --replicas 3").await.succeeded();
    world.zk("update zk --memory 2Gi").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn create_during_a_shrink() {
    for (from, to) in [(3, 1), (5, 3)] {
        let world = scaling(from, to).await;
        for id in 1..=from {
            let set = format!("statefulset/zk-server-{id}");
            world.api.store(|it| it.kubectl(&["delete", &set]));
        }
        world.zk("create zk --timeout 20s").await.succeeded();
        finish(&world, &format!("scale zk --replicas {to}")).await;
    }
}

#[tokio::test(start_paused = true)]
async fn create_beside_new_servers_that_cannot_start() {
    let world = growing_without_room().await;
    world.api.store(|it| it.remove("services", "zk-election-1"));
    world.zk("create zk --timeout 20s").await.succeeded();
    assert!(world.api.object("services", "zk-election-1").is_some());
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_of_an_undo_needs_no_quorum() {
    let world = ensemble(3, 0).await;
    world.servers.members(|it| it.needs_quorum = true);
    interrupt(&world, "update zk --memory 2Gi").await;
    crash(&world, 2);
    world.servers.set_behaviour(3, Behaviour::LacksQuorum);
    let dry = world.zk("update zk --undo --dry-run").await;
    assert!(dry.succeeded().stdout.contains("restart server 2"), "{dry}");
}

#[tokio::test(start_paused = true)]
async fn an_edit_that_was_taken_back_does_not_keep_disks_from_growing() {
    let world = ensemble(3, 0).await;
    for replicas in ["0", "1"] {
        let words = ["scale", "statefulset/zk-server-2", "--replicas", replicas];
        world.api.store(|it| it.kubectl(&words));
    }
    world.zk("update zk --storage 50Gi").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_new_disk_is_as_large_as_the_old_one() {
    let world = ensemble(3, 0).await;
    for (id, size) in [(1, "30Gi"), (2, "40Gi"), (3, "30Gi")] {
        let name = format!("data-zk-server-{id}-0");
        world.api.store(|store| {
            store.change("persistentvolumeclaims", &name, |it| {
                it["spec"]["resources"]["requests"]["storage"] = size.into();
                it["status"]["capacity"]["storage"] = size.into();
            });
        });
    }
    // The Role of `replace` lacks this right.
    let get = Trigger::Always("get persistentvolumeclaims");
    world.api.fault(get, ApiFault::Forbidden);
    let dry = world.zk("replace zk --id 2 --dry-run").await;
    assert!(dry.stdout.contains("server 2 to 40Gi"), "{dry}");
    replace(&world, 2).await;
    assert_eq!(requested_size(&world, 2), "40Gi");
}

#[tokio::test(start_paused = true)]
async fn a_healthy_server_is_not_said_to_lack_a_quorum() {
    let said = refusal(&ensemble(1, 0).await, "replace zk --id 1 --dry-run").await;
    assert!(said.contains("there would be no majority"), "{said}");
    assert!(!said.contains("there is no"), "{said}");
}
