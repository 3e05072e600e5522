//! The copy of the seal in the identity Secret.

use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::objects::Store;

const DISKS: &str = "persistentvolumeclaims";

fn has_copy(world: &World) -> bool {
    world.api.object("secrets", "zk-identity").unwrap()["data"]["founded"].is_string()
}

fn remove(world: &World, resource: &str, name: &str) {
    world.api.store(|store| store.remove(resource, name));
}

async fn with_only_the_identity() -> World {
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    (1..=3).for_each(|id| remove(&world, DISKS, &format!("data-zk-server-{id}-0")));
    assert!(has_copy(&world));
    world
}

#[tokio::test(start_paused = true)]
async fn a_missing_right_is_named_once() {
    let world = World::default();
    world.api.deny("patch secrets");
    insta::assert_snapshot!(world.zk("create zk").await.succeeded().stderr, @"
    ensemble/zk: 16 objects created
    the second copy of the seal, in Secret zk-identity, is skipped: access was denied (patch secrets)
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
}

#[tokio::test(start_paused = true)]
async fn an_existing_ensemble_gets_it() {
    for command in ["create zk", "update zk --memory 2Gi --yes"] {
        let world = World::with_zk().await;
        world.api.store(|store| {
            store.change("secrets", "zk-identity", |it| {
                it["data"].as_object_mut().unwrap().remove("founded");
            });
        });
        world.zk(command).await.succeeded();
        assert!(has_copy(&world), "{command}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_recreated_identity_has_it_from_the_start() {
    let world = World::with_zk().await;
    remove(&world, "secrets", "zk-identity");
    world.api.deny("patch secrets");
    world.zk("create zk").await.succeeded();
    assert!(has_copy(&world));
}

#[tokio::test(start_paused = true)]
async fn a_new_bootstrap_removes_it_until_the_first_quorum() {
    let world = with_only_the_identity().await;
    world.api.store(Store::add_storage_classes);
    world.api.deny("list nodes");
    world
        .zk("create zk --dry-run=server --storage-class standard")
        .await
        .succeeded();
    assert!(has_copy(&world));
    world.zk("create zk --no-wait").await.succeeded();
    assert!(!has_copy(&world));
    world.zk("create zk").await.succeeded();
    assert!(has_copy(&world));
}

#[tokio::test(start_paused = true)]
async fn a_new_bootstrap_that_cannot_remove_it_prints_a_cure() {
    let world = with_only_the_identity().await;
    world.api.deny("patch secrets");
    let outcome = world.zk("create zk").await;
    let cure = "delete zk --delete-data";
    assert!(outcome.failed().stderr.contains(cure), "{outcome}");
    world.zk(&format!("{cure} --yes")).await.succeeded();
    world.zk("create zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn it_restores_the_seal_of_servers_without_marked_disks() {
    let world = World::with_zk().await;
    remove(&world, "configmaps", "zk-founded");
    world.api.store(|store| {
        for id in 1..=3 {
            store.change(DISKS, &format!("data-zk-server-{id}-0"), |it| {
                it["metadata"]["annotations"] = json!({});
            });
        }
    });
    let created = world.zk("create zk --no-wait").await;
    let cure = "delete zk --delete-data";
    assert!(created.succeeded().stderr.contains(cure), "{created}");
    assert!(has_copy(&world) && world.api.object("configmaps", "zk-founded").is_some());
}

#[tokio::test(start_paused = true)]
async fn claims_from_snapshots_do_not_bootstrap() {
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    for id in 1..=3 {
        let unmark = |it: &mut serde_json::Value| it["metadata"]["annotations"] = json!({});
        world
            .api
            .store(|store| store.change(DISKS, &format!("data-zk-server-{id}-0"), unmark));
    }
    world.zk("create zk --no-wait").await.succeeded();
    assert!(has_copy(&world) && world.api.object("configmaps", "zk-founded").is_some());
}

#[tokio::test(start_paused = true)]
async fn an_ephemeral_ensemble_has_none() {
    let world = World::default();
    world.zk("create zk --ephemeral").await.succeeded();
    assert!(!has_copy(&world));
}

#[tokio::test(start_paused = true)]
async fn a_missing_seal_is_reported_without_the_leader() {
    let world = World::with_zk().await;
    remove(&world, "configmaps", "zk-founded");
    for id in [2, 1, 3] {
        world.servers.set_behaviour(id, Behaviour::Hangs);
        let outcome = world.zk("status zk").await;
        assert!(
            outcome.stdout.contains("(the seal) is missing"),
            "{outcome}"
        );
    }
}
