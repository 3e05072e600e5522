//! `status` of a leader with outstanding requests.

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::server::Writes;

async fn with(writes: Writes) -> World {
    let world = World::with_zk().await;
    world
        .servers
        .change("zk-server-2-0", |it| it.writes = writes);
    world
}

/// The server that it handed over to is in election, and is not the one to restart.
#[tokio::test(start_paused = true)]
async fn a_leader_that_commits_nothing() {
    let world = with(Writes::Stuck(4)).await;
    world
        .servers
        .set_behaviour(3, Behaviour::Electing(usize::MAX));
    let said = world.zk("status zk --no-logs").await;
    let (found, fix) = ("server 2 leads, but", "kubectl exec zk-server-2-0");
    let stdout = &said.stdout;
    assert!(stdout.contains(found) && stdout.contains(fix), "{said}");
    let all = world.zk("status -o json").await;
    assert!(all.stdout.contains("leader-stalled"), "{all}");
    world.servers.set_behaviour(1, Behaviour::Hangs);
    let alone = world.zk("status zk --no-logs").await;
    assert!(!alone.stdout.contains(found), "it has no majority: {alone}");
}

#[tokio::test(start_paused = true)]
async fn a_busy_or_saturated_leader_is_not_reported_as_stalled() {
    for (writes, sessions) in [(Writes::Done, 0), (Writes::Busy, 1), (Writes::Unheard, 1)] {
        let world = with(writes).await;
        let before = world.servers.query_count("zk-server-2-0 session");
        let said = world.zk("status zk").await;
        assert!(said.stdout.starts_with("healthy"), "{said}");
        let opened = world.servers.query_count("zk-server-2-0 session") - before;
        assert_eq!(opened, sessions, "{writes:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_stays_behind_is_not_healthy() {
    for (first, later, verdict) in [
        ("0x100000001", "0x100000001", "degraded"),
        ("0x0", "0x0", "degraded"),
        ("0x100000001", "0x100000002", "healthy"),
    ] {
        let world = World::with_zk().await;
        let set_zxid = |zxid| world.servers.change("zk-server-1-0", |it| it.zxid = zxid);
        set_zxid(first);
        let (status, ()) = tokio::join!(world.zk("status zk"), async {
            tokio::time::sleep(std::time::Duration::from_millis(900)).await;
            set_zxid(later);
        });
        assert!(status.stdout.starts_with(verdict), "{status}");
        assert_eq!(
            status.stdout.contains("3 of 3"),
            verdict == "healthy",
            "{status}"
        );
    }
}
