//! `--create-chroot` creates the znodes through a serving server and reads them back.

use crate::fake::World;
use crate::fake::ensemble::Behaviour;

const LINE: &str = "connection-string zk --chroot /a/b --create-chroot";

#[tokio::test(start_paused = true)]
async fn every_node_is_made_once() {
    let world = World::with_zk().await;
    let before = world.servers.queries().len();
    let outcome = world.zk(LINE).await;
    insta::assert_snapshot!(outcome.succeeded(), @"
    exit 0
    --- stdout
    zk-client.default.svc:2181/a/b
    --- stderr
    created the znode /a/b, which everyone may change
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
    let asked = world.servers.queries()[before..].join("\n");
    let session = asked.split_once("zk-server-2-0 session\n").unwrap().1;
    insta::assert_snapshot!(session, @r"
    zk-server-2-0 sync /
    zk-server-2-0 exists /a
    zk-server-2-0 create /a
    zk-server-2-0 create /a/b
    zk-server-2-0 sync /
    zk-server-2-0 exists /a/b
    zk-server-2-0 close
    ");
    insta::assert_snapshot!(world.zk(&format!("{LINE} --servers")).await.succeeded(), @r#"
    exit 0
    --- stdout
    zk-peer-1.default.svc:2181,zk-peer-2.default.svc:2181,zk-peer-3.default.svc:2181/a/b
    --- stderr
    the znode /a/b exists already
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    "#);
    assert_eq!(world.api.changes(), "");
    assert!(
        world
            .servers
            .tree(|tree| tree.nodes.keys().eq(["/", "/a", "/a/b"]))
    );
}

/// An existing znode needs no create permission.
#[tokio::test(start_paused = true)]
async fn a_node_that_exists_where_none_may_be_made() {
    let world = World::with_zk().await;
    world.servers.tree(|tree| {
        tree.add(["/a/b"]);
        tree.closed = true;
    });
    world.zk(LINE).await.succeeded();
    world.servers.tree(|tree| tree.remove("/a/b"));
    insta::assert_snapshot!(world.zk(LINE).await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: cannot create the znode /a/b: the ACL of /a does not let everyone create znodes (NoAuth)
    hint: use --login with a user whom that ACL allows, or create it with `znode create --superuser`
    ");
}

#[tokio::test(start_paused = true)]
async fn a_node_that_is_gone_again() {
    let world = World::with_zk().await;
    world.servers.tree(|tree| tree.leaks = true);
    let outcome = world
        .zk("connection-string zk --chroot /a --create-chroot")
        .await;
    insta::assert_snapshot!(outcome.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: cannot create the znode /a: it was created, but is gone again
    hint: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn by_whoever_serves() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(1, Behaviour::Refuses);
    world.zk(LINE).await.succeeded();
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Electing(99));
    }
    insta::assert_snapshot!(world.zk(LINE).await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: cannot create the znode /a/b: no server serves
    hint: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn among_zookeepers_own_nodes_with_a_warning() {
    let world = World::with_zk().await;
    // The fake treats a new child of /zookeeper as the barrier znode and deletes it at once.
    world.servers.tree(|tree| tree.add(["/zookeeper/a"]));
    let said = world.zk(&LINE.replace("/a/", "/zookeeper/a/")).await;
    let warning = "Warning: /zookeeper is reserved";
    assert!(said.succeeded().stderr.starts_with(warning), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_creates_nothing_and_still_verifies() {
    let (world, line) = (World::with_zk().await, format!("{LINE} --dry-run --verify"));
    let outcome = world.zk(&line).await;
    assert_eq!(
        outcome.succeeded().stdout,
        "zk-client.default.svc:2181/a/b\n"
    );
    assert!(
        outcome.stderr.starts_with("would create the znode /a/b"),
        "{outcome}"
    );
    assert!(world.servers.tree(|tree| !tree.nodes.contains_key("/a")));
    for (acl, problem) in [
        ("digest:solr:hash:rwcda", "the ACL of /a does not"),
        ("world:anyone:r,sasl:solr:rwcda", "the ACL of /a may not"),
    ] {
        world.servers.tree(|it| it.protect("/a", acl));
        let outcome = world.zk(&line).await;
        assert!(outcome.stderr.contains(problem), "{outcome}");
    }
}
