//! The disks of removed servers are retained unless deletion is requested.

use crate::scale::ensemble;
use crate::scale::scaled;

#[tokio::test(start_paused = true)]
async fn down_with_the_disks() {
    let world = ensemble(3, 0).await;
    let outcome = scaled(&world, "--replicas 1 --delete-data").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @r"
    (1 of 6) set the goal: 1 voter
    (2 of 6) reconfigure: servers 2 and 3 leave
    (3 of 6) check that the servers accept writes
    (4 of 6) stop servers 2 and 3
    (5 of 6) remove the Services of 2 and 3 and the disks of 2 and 3
    (6 of 6) set the disruption budget: 0 of 1 servers must be there
    ensemble/zk scaled: 1 voter
    ");
    let disks: Vec<String> = world
        .api
        .names()
        .into_iter()
        .filter(|name| name.starts_with("persistent"))
        .collect();
    assert_eq!(disks, ["persistentvolumeclaims/data-zk-server-1-0"]);
}

/// If the hint is run after the servers are back, it prompts, and removes them from the member list
/// before deleting their disks.
#[tokio::test(start_paused = true)]
async fn disks_that_stayed_are_deleted_as_the_hint_says() {
    let world = ensemble(5, 1).await;
    let outcome = scaled(&world, "--replicas 3").await;
    let hint = "with their data: kubectl zk scale zk --replicas 3 --observers 1 --delete-data -n default\n";
    assert!(outcome.succeeded().stderr.ends_with(hint), "{outcome}");
    world.api.reset();
    let typed = "scale zk --replicas 3 --observers 1 --delete-data";
    assert!(
        world
            .zk_answering("n", typed)
            .await
            .failed()
            .stderr
            .contains("THE DISKS")
    );
    assert_eq!(world.api.changes(), "");
    world.zk(&format!("{typed} --yes")).await.succeeded();
    let changes = world.api.changes();
    let deleted: Vec<&str> = changes
        .lines()
        .filter(|line| line.starts_with("delete "))
        .filter_map(|line| line.split(' ').nth(1))
        .collect();
    let disks = [5, 6].map(|id| format!("persistentvolumeclaims/data-zk-server-{id}-0"));
    assert_eq!(deleted, disks);
}
