//! The settings and the member list with which an ordinary client cannot hurt an ensemble.

use crate::closed_by_default::assert_says;
use crate::closed_by_default::zoo_cfg;
use crate::compatibility::recorded::replayed;
use crate::fake::World;
use crate::security::created;

fn has_client_addresses(world: &World) -> bool {
    let list = world.servers.member_list();
    assert!(list.starts_with("server.1="), "{list}");
    list.contains(';')
}

#[tokio::test(start_paused = true)]
async fn the_limits_follow_the_heap_and_the_users_own_win() {
    let world = created("").await;
    let config = zoo_cfg(&world);
    for line in ["extrasize=40239104\n", "maxSessionTimeout=600000\n"] {
        assert!(config.contains(line), "{config}");
    }
    assert!(!config.contains("autopurge"), "{config}");
    let flags =
        "--heap 320Mi --config autopurge.snapRetainCount=9 --config maxSessionTimeout=50000";
    let config = zoo_cfg(&created(flags).await);
    for line in [
        "extrasize=20971520",
        "Interval=1",
        "Count=9",
        "Timeout=50000",
    ] {
        assert!(config.contains(line), "{config}");
    }
    let own = "--jvm-flags=-Dzookeeper.jute.maxbuffer.extrasize=2000000";
    assert!(!zoo_cfg(&created(own).await).contains("extrasize"));
}

#[tokio::test(start_paused = true)]
async fn the_member_list_of_a_new_ensemble_never_has_client_addresses() {
    let world = created("").await;
    for line in [
        "scale zk --replicas 5",
        "update zk --tls=only --force",
        "scale zk --replicas 3 --yes",
    ] {
        world.zk(line).await.succeeded();
        assert!(!has_client_addresses(&world), "{line}");
    }
    let printed = world.zk("connection-string zk --for curator --chroot /app");
    assert!(!printed.await.succeeded().stderr.contains("Curator"));
}

#[tokio::test(start_paused = true)]
async fn an_earlier_list_keeps_its_addresses_until_the_upgrade_and_after_its_undo() {
    let world = replayed("7c0efa9b/created");
    for line in ["update zk --memory 2Gi", "scale zk --replicas 5"] {
        world.zk(line).await.succeeded();
        assert_eq!(
            world.servers.member_list().matches("server.").count(),
            world.servers.member_list().matches(';').count()
        );
    }
    assert_says(
        &world.zk("check zk").await,
        "a member list that Curator ignores",
    );
    world.zk("update zk").await.succeeded();
    assert!(!has_client_addresses(&world));
    assert!(!zoo_cfg(&world).contains("autopurge"));
    world.zk("update zk --undo --force").await.succeeded();
    assert_eq!(world.servers.member_list().matches(';').count(), 5);
}
