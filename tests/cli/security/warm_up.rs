//! The handshake that prepares a restarted server for the clients of the next one.

use std::time::Duration;

use kubectl_zk::error::Exit;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::security::created;
use crate::security::restarts;

fn handshakes(world: &World) -> Vec<String> {
    let mut all = Vec::new();
    world.servers.tls(|tls| all.clone_from(&tls.handshakes));
    all
}

async fn with_handshake_delay(seconds: u64) -> World {
    let world = created("--tls").await;
    world.servers.tls(|tls| {
        tls.handshakes.clear();
        tls.handshake_delay = Some(Duration::from_secs(seconds));
    });
    world
}

#[tokio::test(start_paused = true)]
async fn each_restarted_server_has_one_handshake_before_the_next_stops() {
    let world = created("--tls=only").await;
    world.servers.tls(|tls| tls.handshakes.clear());
    world.zk("update zk --tls=both --yes").await.succeeded();
    insta::assert_snapshot!(handshakes(&world).join("\n"), @r#"
    zk-server-2-0 {1: "only", 2: "both", 3: "only"}
    zk-server-3-0 {1: "only", 2: "both", 3: "both"}
    zk-server-1-0 {1: "both", 2: "both", 3: "both"}
    "#);
}

#[tokio::test(start_paused = true)]
async fn a_handshake_that_hangs_is_not_repeated_and_fails_no_restart() {
    let world = with_handshake_delay(86_400).await;
    world.zk("restart zk").await.succeeded();
    assert_eq!((restarts(&world), handshakes(&world).len()), (3, 3));
}

#[tokio::test(start_paused = true)]
async fn a_server_that_fails_during_its_handshake_stops_the_rollout() {
    let world = with_handshake_delay(2).await;
    let fail = tokio::time::timeout(Duration::from_secs(60), async {
        while handshakes(&world).is_empty() {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        world.servers.set_behaviour(2, Behaviour::Refuses);
    });
    let (outcome, _) = tokio::join!(world.zk("restart zk --timeout 20s"), fail);
    assert_eq!(outcome.exit, Exit::Deadline, "{outcome}");
    assert_eq!(restarts(&world), 1, "{outcome}");
}
