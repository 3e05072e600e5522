//! Followers that give up on every new leader while it writes its snapshot.

use super::*;
use crate::fake::ensemble::Behaviour;

const FOLLOWER: &str = "\
    2027-01-03T08:01:24Z 2027-01-03 08:01:24,123 [myid:3] - WARN  [QuorumPeer:o.a.z.s.q.Follower@131] - Exception when following the leader\n\
    2027-01-03T08:01:24Z java.net.SocketTimeoutException: Read timed out\n\
    2027-01-03T08:01:24Z \tat org.apache.zookeeper.server.quorum.Learner.readPacket(Learner.java:228)\n\
    2027-01-03T08:01:24Z \tat org.apache.zookeeper.server.quorum.Learner.registerWithLeader(Learner.java:512)\n\
    2027-01-03T08:01:24Z \tat org.apache.zookeeper.server.quorum.Follower.followLeader(Follower.java:91)\n";

const SLOW_LEADER: &str = "2027-01-03T08:01:26Z 2027-01-03 08:01:26,123 [myid:2] - INFO  [QuorumPeer:o.a.z.s.ZooKeeperServer@588] - Snapshot taken in 22000 ms\n";

const FAST_LEADER: &str = "2027-01-03T08:01:04Z 2027-01-03 08:01:04,123 [myid:2] - INFO  [QuorumPeer:o.a.z.s.ZooKeeperServer@588] - Snapshot taken in 15 ms\n";

fn lose_leader(world: &World, leader_log: &'static str) {
    for id in 1..=3 {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    world.api.store(|store| {
        store.logs = [("zk-server-2-0", leader_log), ("zk-server-3-0", FOLLOWER)].into();
    });
}

#[tokio::test(start_paused = true)]
async fn status_advises_a_limit_that_suits_the_logged_snapshot_or_the_heap() {
    for (memory, log, expected) in [
        ("1Gi", SLOW_LEADER, Some(99)),
        ("8Gi", "", Some(75)),
        ("8Gi", FAST_LEADER, None),
        ("1Gi", "", None),
    ] {
        let world = released(&format!("--memory {memory}")).await;
        // A restarted server of the fake serves at once, so the leader must be the last.
        world.servers.set_members(Members::new(3, 0, 3));
        lose_leader(&world, log);
        let status = world.zk("status zk").await;
        assert_eq!(
            status.stdout.contains("initLimit"),
            expected.is_some(),
            "{status}"
        );
        if let Some(expected) = expected {
            type_update(&world, &status.stdout).await;
            assert_eq!(init_limit(&world, "zk"), expected);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_timeout_before_the_last_quorum_does_not_explain_this_election() {
    let world = released("--memory 8Gi").await;
    lose_leader(&world, SLOW_LEADER);
    let joined = "2027-01-03T08:02:00Z INFO - Peer state changed: following - broadcast\n";
    let log = format!("{FOLLOWER}{joined}").leak();
    world
        .api
        .store(|it| it.logs.extend([("zk-server-3-0", &*log)]));
    let status = world.zk("status zk").await;
    assert!(!status.stdout.contains("initLimit"), "{status}");
}

#[tokio::test(start_paused = true)]
async fn the_cure_does_not_wait_for_the_pod_of_a_lost_node() {
    let world = released("--memory 8Gi").await;
    lose_leader(&world, SLOW_LEADER);
    world.servers.set_behaviour(1, Behaviour::Hangs);
    world.api.store(|store| {
        store.change("pods", "zk-server-1-0", |it| {
            it["metadata"]["deletionTimestamp"] = "2020-01-01T00:00:00Z".into();
            it["metadata"]["finalizers"] = serde_json::json!(["example.com/node"]);
        });
    });
    let status = world.zk("status zk").await;
    let cure = "update zk --config initLimit=99";
    assert!(status.stdout.contains(cure), "{status}");
    let update = world.zk(&format!("{cure} --timeout 3m")).await;
    assert!(update.stderr.contains("restart server 2"), "{update}");
}

#[tokio::test(start_paused = true)]
async fn a_timeout_before_the_sync_is_not_blamed_on_sync_limit() {
    let world = released("--memory 16Gi").await;
    set_millions(&world, 4);
    world.api.store(|store| {
        store.log = FOLLOWER;
        store.change("pods", "zk-server-3-0", |it| {
            let state = &mut it["status"]["containerStatuses"][0]["state"];
            state["running"]["startedAt"] = "2020-01-01T00:00:00Z".into();
        });
    });
    let check = world.zk("check zk -o json").await;
    assert!(check.stdout.contains("election timed out"), "{check}");
    assert!(!check.stdout.contains("syncLimit"), "{check}");
}

#[tokio::test(start_paused = true)]
async fn exec_says_that_a_stranded_server_does_not_serve() {
    let world = created("").await;
    world
        .servers
        .set_behaviour(3, Behaviour::Electing(usize::MAX));
    world.servers.change("zk-server-3-0", |it| {
        (it.unlisted, it.admin) = (&["mntr"], false);
    });
    let said = world.zk("exec zk mntr --id 3").await;
    assert!(said.failed().stderr.contains("is not serving"), "{said}");
}
