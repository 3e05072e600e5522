//! Rolling changes replace a server that runs but answers nobody.

use jiff::SignedDuration;
use jiff::Timestamp;
use kubectl_zk::testing::Exit;
use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::restarted;
use crate::rolling::undo::cannot_be_pulled;

/// The seconds since a container started, and since its pod was last ready.
type Ages = [i64; 2];

const NEVER_READY: Ages = [40, 41];
const HUNG: Ages = [900, 200];

/// Makes a server fail the plugin's probe and the kubelet's, while it keeps its vote.
fn silence(world: &World, id: u8, ages: Ages) {
    let [started, unready] = ages.map(|it| Timestamp::now() - SignedDuration::from_secs(it));
    world.api.store(|store| {
        store.change("pods", &format!("zk-server-{id}-0"), |pod| {
            let status = &mut pod["status"];
            status["phase"] = "Running".into();
            status["conditions"] = json!([{"type": "Ready", "status": "False", "lastTransitionTime": unready.to_string()}]);
            let container = &mut status["containerStatuses"][0];
            container["ready"] = false.into();
            container["started"] = true.into();
            container["state"] = json!({"running": {"startedAt": started.to_string()}});
        });
    });
    world.servers.set_behaviour(id, Behaviour::KubeletDown);
}

/// Returns an ensemble whose update has ended at its first server.
async fn after_failed_update(voters: u8) -> (World, u8) {
    let world = ensemble(voters, 0).await;
    let before = pods(&world);
    cannot_be_pulled(&world, "zookeeper:3.9.55");
    let update = world.zk("update zk --image zookeeper:3.9.55 --yes").await;
    update.failed();
    let [id] = restarted(&world, &before).try_into().unwrap();
    (world, id)
}

#[tokio::test(start_paused = true)]
async fn an_undo_or_a_correction_replaces_the_server_that_an_update_broke() {
    for voters in [1, 3] {
        for flags in ["--undo", "--image zookeeper:3.9.56"] {
            for is_running in [true, false] {
                let (world, id) = after_failed_update(voters).await;
                if is_running {
                    silence(&world, id, NEVER_READY);
                }
                let before = pods(&world);
                let line = format!("update zk {flags} --yes --timeout 90s");
                world.zk(&line).await.succeeded();
                assert!(restarted(&world, &before).contains(&id), "{line}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_restart_replaces_followers_a_leader_or_all() {
    for (voters, silent) in [
        (1, &[1][..]),
        (3, &[2]),
        (3, &[2, 3]),
        (3, &[1]),
        (3, &[1, 2, 3]),
    ] {
        let world = ensemble(voters, 0).await;
        let before = pods(&world);
        for &id in silent {
            silence(&world, id, HUNG);
        }
        world.zk("restart zk --timeout 90s").await.succeeded();
        assert_eq!(restarted(&world, &before).len(), usize::from(voters));
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_that_may_be_loading_with_the_wanted_settings_is_awaited() {
    let (updated, _) = after_failed_update(1).await;
    for (world, verb) in [(updated, "update"), (ensemble(1, 0).await, "restart")] {
        silence(&world, 1, [200, 201]);
        let before = pods(&world);
        let outcome = world.zk(&format!("{verb} zk --timeout 60s")).await;
        assert_eq!(outcome.exit, Exit::Deadline, "{outcome}");
        assert_eq!(pods(&world), before);
    }
}

#[tokio::test(start_paused = true)]
async fn a_resumed_update_gives_a_hung_server_one_new_pod() {
    let (world, id) = after_failed_update(3).await;
    silence(&world, id, HUNG);
    let before = pods(&world);
    let outcome = world.zk("update zk --timeout 60s").await;
    assert_eq!(restarted(&world, &before), [id], "{outcome}");
    assert!(outcome.failed().stderr.contains("cannot be pulled"));
}

#[tokio::test(start_paused = true)]
async fn a_silent_leader_stays_while_a_serving_follower_needs_its_vote() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    silence(&world, 1, HUNG);
    world
        .servers
        .set_behaviour(3, Behaviour::Electing(usize::MAX));
    let outcome = world.zk("restart zk --id 1 --timeout 90s").await;
    assert_eq!(outcome.exit, Exit::Deadline, "{outcome}");
    assert_eq!(pods(&world), before);
}

#[tokio::test(start_paused = true)]
async fn a_tls_server_that_is_silent_after_a_long_load_stops_the_update_but_stays() {
    let world = ensemble(3, 0).await;
    world.zk("update zk --tls --yes").await.succeeded();
    cannot_be_pulled(&world, "zookeeper:3.9.55");
    world
        .zk("update zk --image zookeeper:3.9.55")
        .await
        .failed();
    silence(&world, 2, [200, 201]);
    world.servers.set_behaviour(2, Behaviour::Refuses);
    let before = pods(&world);
    let opens_its_port = async {
        tokio::time::sleep(std::time::Duration::from_secs(60)).await;
        world.servers.set_behaviour(2, Behaviour::KubeletDown);
    };
    let (outcome, ()) = tokio::join!(world.zk("update zk"), opens_its_port);
    assert_eq!(pods(&world), before, "{outcome}");
    assert!(
        outcome.failed().stderr.contains("but answers nobody"),
        "{outcome}"
    );
}
