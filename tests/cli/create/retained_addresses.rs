//! Clients that follow the member list find an ensemble again after `delete` and `create`.

use serde_json::Value;

use crate::fake::World;
use crate::security::created;

fn addresses(world: &World) -> [Value; 4] {
    ["zk-client", "zk-peer-1", "zk-peer-2", "zk-peer-3"]
        .map(|it| world.api.object("services", it).unwrap()["spec"]["clusterIP"].take())
}

async fn deleted() -> (World, [Value; 4]) {
    let world = World::with_zk().await;
    let before = addresses(&world);
    world.zk("delete zk --yes").await.succeeded();
    (world, before)
}

#[tokio::test(start_paused = true)]
async fn the_services_get_their_earlier_addresses() {
    let (world, before) = deleted().await;
    world.zk("create zk --no-wait").await.succeeded();
    assert_eq!(addresses(&world), before);
    // Without a dry run, the plugin predicts what becomes of the fields that it has applied.
    world.zk("create zk").await.succeeded();
    world.api.deny("patch services");
    let said = world.zk("diff zk").await;
    assert!(!said.stdout.contains("clusterIP"), "{said}");
}

/// The claims are copies of those of another namespace.
#[tokio::test(start_paused = true)]
async fn copied_claims_get_new_addresses() {
    let (world, before) = deleted().await;
    world.api.store(|store| {
        for id in 1..=3 {
            store.change(
                "persistentvolumeclaims",
                &format!("data-zk-server-{id}-0"),
                |it| {
                    let recorded = &mut it["metadata"]["annotations"]["kubectl-zk/addresses"];
                    *recorded = recorded
                        .as_str()
                        .unwrap_or_default()
                        .replace("default", "prod")
                        .into();
                },
            );
        }
    });
    world.zk("create zk --no-wait").await.succeeded();
    assert_ne!(addresses(&world), before);
}

#[tokio::test(start_paused = true)]
async fn deleting_the_data_needs_a_restart_of_all_clients() {
    for (created_with, flags) in [("", "--delete-data"), ("--ephemeral", "")] {
        let said = created(created_with)
            .await
            .zk(&format!("delete zk --yes {flags}"))
            .await;
        assert!(
            said.succeeded().stderr.contains("restart all its clients"),
            "{said}"
        );
    }
}
