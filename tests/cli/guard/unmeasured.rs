//! What could not be measured is named as unknown. It refuses nothing.

use super::*;

use crate::fake::objects::Store;

async fn assert_warns(world: &World, line: &str, text: &str) {
    let outcome = world.zk(line).await;
    assert!(outcome.succeeded().to_string().contains(text), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn the_files_of_a_disk_that_shrinks() {
    let world = World::default();
    world.api.store(Store::add_storage_classes);
    world.zk("create zk").await.succeeded();
    let line = "update zk --storage 100Mi --replace-disks --dry-run";
    let measured = world.zk(line).await;
    assert!(
        !measured.succeeded().stderr.contains("unknown"),
        "{measured}"
    );
    for (id, servers) in [
        (1, "server 1"),
        (2, "servers 1 and 2"),
        (3, "servers 1, 2 and 3"),
    ] {
        world.servers.change(&format!("zk-server-{id}-0"), |it| {
            (it.admin, it.unlisted) = (false, &["dirs"]);
        });
        assert_warns(
            &world,
            line,
            &format!("unknown whether the files of {servers} fit"),
        )
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn the_watches_and_transactions_under_a_lower_max_buffer() {
    let world = created("--jvm-flags=-Djute.maxbuffer=8388608").await;
    let line = "update zk --unset jvm-flags --dry-run";
    world
        .servers
        .respond_with("watch_count\t", "watch_count\t9".to_owned());
    assert_warns(&world, line, "the size of the watched paths is unknown").await;
    world
        .servers
        .respond_with("Proposal sizes", "Other".to_owned());
    assert_warns(&world, line, "the size of the transactions is unknown").await;
}

#[tokio::test(start_paused = true)]
async fn the_data_of_retained_disks_under_a_lower_heap() {
    let world = created("").await;
    world.zk("delete zk --yes").await.succeeded();
    assert_warns(
        &world,
        "create zk --memory 512Mi",
        "unknown whether the data fits",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn the_quota_for_a_backup_pod() {
    let world = crate::preflight::world(3);
    world.api.deny("list resourcequotas");
    assert_warns(
        &world,
        "check zk --pre -o json",
        "the quotas could not be read",
    )
    .await;
}
