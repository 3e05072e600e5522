//! `clone` creates an ensemble with the data and settings of another. It resumes, and never
//! replaces data.

use kubectl_zk::testing::Exit;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;

/// The source `zk`, with a custom setting. A clone's first server has the data and votes; the
/// others join it.
pub(crate) async fn original() -> World {
    let world = World::default();
    world
        .zk("create zk --config snapCount=777")
        .await
        .succeeded();
    ready(&world);
    world.api.reset();
    world
}

pub(crate) fn ready(world: &World) {
    world.servers.size(3);
    world.servers.set_members(Members::new(1, 0, 1));
}

#[tokio::test(start_paused = true)]
async fn with_its_settings_unless_flags_say_otherwise() {
    let world = original().await;
    let said = world.zk("clone zk new --memory 3Gi").await;
    assert!(said.succeeded().stdout.contains("3 of 3 voters"), "{said}");
    let intent = world.api.object("configmaps", "new").unwrap()["data"].to_string();
    assert!(intent.contains("3Gi") && intent.contains("777"), "{intent}");
    assert!(
        !world.api.applied_changes().contains("/zk"),
        "{}",
        world.api.applied_changes()
    );
    insta::assert_snapshot!(world.zk("clone zk new --to-context b").await.failed().stderr, @"
    error: cannot restore ensemble new: statefulset.apps/new-server-1 exists, and no existing data is replaced
    hint: choose another name
    hint: or overwrite all its data with a backup: kubectl zk restore new --from FILE -n default --context b
    hint: or, if nobody needs its data any more: kubectl zk delete new --delete-data -n default --context b
    ");
    assert_eq!(world.zk("clone zk zk").await.exit, Exit::Usage);
}

/// Each run takes a new backup file with the same znodes.
#[tokio::test(start_paused = true)]
async fn cut_off_anywhere_it_continues_and_fills_the_disk_once() {
    for request in ["create pods", "create configmaps", "patch statefulsets"] {
        let world = original().await;
        world.api.fault(Trigger::Always(request), ApiFault::Drop);
        world.zk("clone zk new").await.failed();
        world.api.reset();
        world.zk("clone zk new").await.succeeded();
        assert_eq!(
            world.servers.query_count("new-restore filled"),
            1,
            "{request}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_has_the_same_data_from_elsewhere_is_not_taken_for_the_copy() {
    let world = original().await;
    let file = tempfile::NamedTempFile::new().unwrap();
    let file = file.path().display();
    world.zk(&format!("backup zk -o {file}")).await.succeeded();
    world
        .zk(&format!("restore new --from {file}"))
        .await
        .succeeded();
    let said = world.zk("clone zk new").await;
    assert!(said.failed().stderr.contains("has data already"), "{said}");
}
