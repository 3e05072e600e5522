//! Default timeouts grow with the heap, and a wait says what a server with much data is doing.

use std::time::Duration;

use kubectl_zk::testing::Exit;
use tokio::time::Instant;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::members::Members;

const NEVER_JOINS: Behaviour = Behaviour::Electing(usize::MAX);

async fn ensemble(memory: &str) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    let create = format!("create zk --memory {memory} -q");
    world.zk(&create).await.succeeded();
    world
}

async fn minutes_until_timeout(world: &World, line: &str) -> u64 {
    let began = Instant::now();
    let outcome = world.zk(line).await;
    assert_eq!(outcome.exit, Exit::Deadline, "{outcome}");
    began.elapsed().as_secs() / 60
}

#[tokio::test(start_paused = true)]
async fn only_a_default_timeout_grows_with_the_heap() {
    for (memory, flags, minutes) in [("1Gi", "", 5), ("2Gi", "", 6), ("2Gi", " --timeout 5m", 5)] {
        let world = ensemble(memory).await;
        world.servers.set_behaviour(3, Behaviour::Refuses);
        let line = format!("status zk --wait{flags}");
        assert_eq!(minutes_until_timeout(&world, &line).await, minutes);
    }
}

#[tokio::test(start_paused = true)]
async fn a_change_gets_the_time_for_every_server() {
    let world = ensemble("2Gi").await;
    let pending = PodOutcome::Unschedulable("Insufficient memory");
    world
        .api
        .store(|it| it.controllers.set_outcome("zk-server-3", pending));
    assert_eq!(minutes_until_timeout(&world, "restart zk --id 3").await, 16);
}

#[tokio::test(start_paused = true)]
async fn a_creation_gets_the_time_for_every_server() {
    let world = World::default();
    world.servers.set_behaviour(3, Behaviour::Refuses);
    let line = "create zk --memory 2Gi";
    assert_eq!(minutes_until_timeout(&world, line).await, 6);
}

#[tokio::test(start_paused = true)]
async fn a_wait_says_how_long_a_sync_and_an_election_take() {
    let world = ensemble("6Gi").await;
    let count = "Node count: 3999000".to_owned();
    world.servers.respond_with("Node count: 7", count);
    world.servers.set_behaviour(3, NEVER_JOINS);
    let sync = "syncing with the leader, which takes about 36 s for a full copy";
    // The fake resets the server of a new pod.
    let keep_syncing = async {
        for _ in 0..30_000 {
            world.servers.set_behaviour(3, NEVER_JOINS);
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    let restart = world.zk("restart zk --id 3 --timeout 30s");
    let (restart, ()) = tokio::join!(restart, keep_syncing);
    let expected = format!("; server 3 is {sync}\n");
    assert!(restart.stderr.contains(&expected), "{restart}");

    let lose_leader = async {
        tokio::time::sleep(Duration::from_secs(5)).await;
        for id in [1, 2] {
            world.servers.set_behaviour(id, NEVER_JOINS);
        }
    };
    let wait = world.zk("status zk --wait --timeout 20s -v 1");
    let (waited, ()) = tokio::join!(wait, lose_leader);
    let election = "electing a leader, which first writes a snapshot for about 12 s";
    for activity in [sync, election] {
        let line = format!("server 3: {activity}\n");
        assert!(waited.stderr.contains(&line), "{waited}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_wait_that_begins_without_a_leader_goes_by_the_heap() {
    for (memory, says_so) in [("1Gi", false), ("6Gi", true)] {
        let world = ensemble(memory).await;
        for id in 1..=3 {
            world.servers.set_behaviour(id, NEVER_JOINS);
        }
        let waited = world.zk("status zk --wait --timeout 20s -v 1").await;
        let activity = "first writes a snapshot for about 38 s if the tree fills the heap\n";
        assert_eq!(waited.stderr.contains(activity), says_so, "{waited}");
        assert_eq!(waited.stderr.contains("snapshot"), says_so, "{waited}");
    }
}
