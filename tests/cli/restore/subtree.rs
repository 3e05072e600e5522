//! `restore --path`: the znodes that it creates, and its refusals.

use kubectl_zk::testing::Exit;

use crate::backup::without_origin;
use crate::fake::World;
use crate::fake::tree::Tree;
use crate::restore::backup;

/// The `multi` requests that the servers received.
fn written(world: &World) -> Vec<String> {
    let asked = world.servers.queries().into_iter();
    asked
        .filter_map(|it| Some(it.split_once(" multi ")?.1.to_owned()))
        .collect()
}

#[tokio::test(start_paused = true)]
async fn missing_znodes_are_created_and_existing_ones_kept() {
    let from = backup("subtree.tgz").await;
    let world = World::with_zk().await;
    let line = format!("restore zk --from {from} --path /app/a");
    let outcome = world.zk(&line).await;
    insta::assert_snapshot!(without_origin(&outcome.succeeded().stderr), @"
    restored znodes have new transaction ids, times and ACL versions, and a TTL begins again
    ensemble/zk: znodes created: 2, overwritten: 0, unchanged: 0
    ");
    assert_eq!(written(&world), ["create /app=hello\ncreate /app/a=you"]);
    let change = |tree: &mut Tree| tree.set("/app/a", Some(b"new"));
    world.servers.tree(change);
    let again = world.zk(&line).await;
    insta::assert_snapshot!(without_origin(&again.succeeded().stderr), @"
    Warning: the restore leaves 1 znode with other data, which --overwrite would replace:
      /app/a
    ensemble/zk: znodes created: 0, overwritten: 0, unchanged: 0, left different: 1
    ");
    let all = world
        .zk(&format!("restore zk --from {from} --path /"))
        .await;
    insta::assert_snapshot!(without_origin(&all.succeeded().stderr), @"
    Warning: the restore leaves 1 znode with other data, which --overwrite would replace:
      /app/a
    restored znodes have new transaction ids, times and ACL versions, and a TTL begins again
    ensemble/zk: znodes created: 1, overwritten: 0, unchanged: 1, left different: 1
    ");
    assert_eq!(written(&world)[1..], ["create /b="]);
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn overwriting_needs_the_flag_and_a_confirmation() {
    let from = backup("subtree-other.tgz").await;
    let world = World::with_zk().await;
    world.servers.tree(|tree| {
        for node in ["/app", "/app/a"] {
            tree.set(node, Some(b"changed"));
        }
    });
    let line = format!("restore zk --from {from} --path /app");
    let overwrite = format!("{line} --overwrite");
    let asked = world.zk_answering("n\n", &overwrite).await;
    insta::assert_snapshot!(without_origin(&asked.failed().stderr), @r#"
    no client can lower a data version, so that of "/app" and 1 other znode is higher than before
    restored znodes have new transaction ids, times and ACL versions, and a TTL begins again
    Overwrite the data of 2 znodes of ensemble zk in namespace default, context test, with the earlier state? (y/N): error: nothing was restored
    "#);
    world.servers.tree(|tree| tree.znode("/app/a").owner = 1);
    let refused = world.zk(&format!("{overwrite} --yes")).await;
    assert!(refused.failed().stderr.contains("/app/a is now ephemeral"));
    world.servers.tree(|tree| tree.znode("/app/a").owner = 0);
    world.zk(&format!("{line} --to /old")).await.succeeded();
    let done = world.zk(&format!("{overwrite} --yes")).await;
    insta::assert_snapshot!(without_origin(&done.succeeded().stderr), @r#"
    no client can lower a data version, so that of "/app" and 1 other znode is higher than before
    restored znodes have new transaction ids, times and ACL versions, and a TTL begins again
    ensemble/zk: znodes created: 0, overwritten: 2, unchanged: 0
    "#);
    let beside = "create /old=hello\ncreate /old/a=you";
    let over = "set /app=hello\nset /app/a=you";
    assert_eq!(written(&world), [beside, over]);
}

/// Clients distinguish null from empty data. The backup has null in `/b`.
#[tokio::test(start_paused = true)]
async fn empty_data_is_overwritten_with_null() {
    let from = backup("subtree-null.tgz").await;
    let world = World::with_zk().await;
    world.servers.tree(|tree| tree.add(["/b"]));
    let line = format!("restore zk --from {from} --path /b --overwrite --yes");
    world.zk(&line).await.succeeded();
    assert_eq!(written(&world), ["set /b="]);
}

#[tokio::test(start_paused = true)]
async fn invalid_targets_and_denied_writes_are_reported() {
    let from = backup("subtree-refused.tgz").await;
    let world = World::with_zk().await;
    let mut said = String::new();
    for (name, flags) in [
        ("zk", "--path /nowhere"),
        ("zk", "--path /app --to /zookeeper/a"),
        ("zk", "--path /app --to /x/y"),
        ("other", "--path /app"),
    ] {
        let line = format!("restore {name} --from {from} {flags}");
        said += &world.zk(&line).await.failed().stderr;
    }
    world.servers.tree(|tree| tree.closed = true);
    let line = format!("restore zk --from {from} --path /app");
    said += &world.zk(&line).await.failed().stderr;
    insta::assert_snapshot!(without_origin(&said.replace(&from, "FILE")), @r#"
    error: FILE has no znode /nowhere to restore
    hint: ephemeral znodes and ZooKeeper's own znodes are never restored
    hint: to undo a recent change from the servers' logs: kubectl zk znode history zk /nowhere -n default
    error: /zookeeper/a is ZooKeeper's own: nothing is restored there
    error: the znode /x does not exist
    hint: create it: kubectl zk connection-string zk --chroot /x --create-chroot -n default
    error: ensemble "other" not found in namespace "default"
    hint: existing ensembles: zk
    restored znodes have new transaction ids, times and ACL versions, and a TTL begins again
    error: cannot restore znode /app; what was restored before stays: the server answered NoAuth (-102): the znode's ACL does not allow it
    hint: the superuser may write it: its password is read with the right to get secrets, and servers learn a new one when they restart
    "#);
    let usage = world.zk(&format!("{line} --replicas 3")).await;
    assert_eq!(usage.exit, Exit::Usage);
}
