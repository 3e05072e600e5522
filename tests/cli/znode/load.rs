//! The load on an ensemble: which server is used, what is in flight, and what is never repeated.

use std::time::Duration;

use crate::fake::ensemble::Behaviour;
use crate::fake::leader_sync::SnapshotSupport;
use crate::fake::traffic::SessionFault::DropResponse;
use crate::znode::Fixture;
use crate::znode::WRITES;

#[test]
fn at_most_128_requests_are_in_flight() {
    let zk = Fixture::new(&[]);
    zk.fill("/a", 1500, 4);
    let servers = &zk.world.servers;
    servers.traffic(|it| it.latency = Some(Duration::from_millis(50)));
    for line in [
        "ls zk /a -R",
        "find zk /a --data x",
        "cp zk -r zk:/a zk:/b",
        "acl set zk /b world:anyone:ra -R --yes",
        "rm zk /a -r --yes",
    ] {
        zk.ok(line);
        assert_eq!(
            servers.traffic(|it| std::mem::take(&mut it.most_in_flight)),
            128,
            "{line}"
        );
    }
    assert!(
        zk.requests(&["children"])
            .iter()
            .all(|it| ["/a", "/b"].contains(&&*it.path)),
        "a leaf was listed"
    );
}

/// The tree spans several rounds of the walk, by its number of znodes and by its data.
#[test]
fn a_long_walk_reads_each_znode_once_and_keeps_the_order() {
    let zk = Fixture::new(&[]);
    for parent in ["/a", "/a/0003", "/a/0003/1100", "/a/1024"] {
        zk.fill(parent, 1200, 4);
    }
    zk.tree(|tree| (0..9).for_each(|it| tree.set(&format!("/a/000{it}"), Some(&vec![0; 1 << 20]))));
    assert!(zk.ok("find zk /a --data ^").lines().eq(zk.paths()));
    assert_eq!(zk.requests(&["get"]).len(), zk.paths().len());
}

#[test]
fn a_huge_list_is_announced_and_never_retried() {
    let zk = Fixture::new(&[]);
    zk.fill("/a", 20_000, 60);
    let listed = zk.run("ls zk /a");
    assert_eq!(
        (listed.stdout.lines().count(), &*listed.stderr),
        (20_000, "")
    );
    assert_eq!(zk.requests(&["exists"]).len(), 1);
    zk.fill("/a", 1, 1);
    zk.fault("children", 1, DropResponse);
    insta::assert_snapshot!(zk.run("ls zk /a").failed().stderr, @r#"
    listing the 20001 children of /a, which the server sends in one reply
    error: cannot read znode "/a": connection closed
    hint: the request was not repeated; check the servers first: kubectl zk status zk -n default
    "#);
    assert_eq!(zk.requests(&["children"]).len(), 2);
}

#[test]
fn a_write_whose_reply_is_lost_is_not_repeated() {
    let zk = Fixture::new(&["/a"]);
    zk.fault("create", 1, DropResponse);
    zk.fails(
        "create zk /a/n- --sequential",
        "the change may have been applied",
    );
    assert_eq!(zk.paths(), ["/a", "/a/n-0000000000"]);
}

#[test]
fn an_observer_is_preferred_then_a_follower() {
    let zk = Fixture::new(&["/a"]);
    let servers = &zk.world.servers;
    let uses = |id: u8, flags: &str| {
        for line in ["ls zk / -R", "set zk /a x"] {
            let before = servers.queries().len();
            zk.ok(&format!("{line} {flags}"));
            let mut asked = servers.queries().split_off(before);
            asked.retain(|it| !it.ends_with("srvr"));
            let expected =
                ["session", "sync /", "close"].map(|it| format!("zk-server-{id}-0 {it}"));
            assert_eq!(
                [&asked[0], &asked[1], asked.last().unwrap()],
                expected.each_ref()
            );
        }
    };
    servers.size(3);
    uses(2, "");
    servers.change("zk-server-3-0", |it| it.observes = true);
    uses(3, "");
    uses(1, "--id 1");
    servers.set_behaviour(3, Behaviour::Hangs);
    uses(2, "");
    servers.set_behaviour(2, Behaviour::Refuses);
    uses(1, "");
    zk.fails("ls zk / --id 2", "cannot open a session");
}

#[test]
fn only_a_long_list_leaves_the_leader() {
    for (children, expected) in [(1000, "zk-server-1-0"), (1001, "zk-server-2-0")] {
        let zk = Fixture::new(&[]);
        zk.fill("/a", children, 4);
        zk.world.servers.size(3);
        assert_eq!(zk.ok("ls zk /a").lines().count(), children);
        let mut asked = zk.world.servers.queries();
        asked.retain(|it| it.ends_with(" session"));
        assert_eq!(asked.last(), Some(&format!("{expected} session")));
    }
}

#[test]
fn a_list_does_not_wait_for_a_hung_server() {
    let zk = Fixture::new(&["/a"]);
    zk.world.servers.size(3);
    zk.world.servers.set_behaviour(1, Behaviour::Hangs);
    let now = || zk.runtime.block_on(async { tokio::time::Instant::now() });
    let began = now();
    assert_eq!(zk.ok("ls zk /"), "a\nzookeeper\n");
    assert!(
        now() - began < Duration::from_secs(2),
        "{:?}",
        now() - began
    );
}

#[test]
fn a_list_avoids_a_standalone_server() {
    let zk = Fixture::new(&["/a"]);
    zk.world.servers.size(3);
    zk.world
        .servers
        .change("zk-server-1-0", |it| it.is_standalone = true);
    let said = zk.run("ls zk /").stderr;
    assert_eq!(
        said.matches("server 1 runs standalone").count(),
        1,
        "{said}"
    );
    let mut asked = zk.world.servers.queries();
    asked.retain(|it| it.ends_with(" session"));
    assert_eq!(asked.last().unwrap(), "zk-server-2-0 session");
}

#[test]
fn standalone_servers_are_written_only_one_at_a_time() {
    let zk = Fixture::new(&["/a"]);
    for id in 1..=3 {
        zk.world.servers.change(&format!("zk-server-{id}-0"), |it| {
            (it.leads, it.is_standalone) = (true, true);
        });
    }
    zk.fails("set zk /a x", "each with its own data");
    assert_eq!(zk.requests(&WRITES), []);
    zk.ok("set zk /a x --id 2");
}

#[test]
fn a_snapshot_gives_the_results_of_a_walk() {
    // The fake leader's snapshot has the same subtree.
    let zk = Fixture::new(&["/app=hello", "/app/a=you"]);
    for line in [
        "du zk /app",
        "find zk /app --min-children 1",
        "find zk /app --data ^y",
    ] {
        assert_eq!(zk.ok(line), zk.ok(&format!("{line} --source snapshot")));
    }
    assert_eq!(zk.world.servers.query_count("zk-server-2-0 copy"), 3);
    zk.world
        .servers
        .change("zk-server-2-0", |it| it.sends = SnapshotSupport::Nothing);
    zk.fails("du zk /app --source snapshot", "use --source walk");
}
