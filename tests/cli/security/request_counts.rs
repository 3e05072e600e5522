//! What TLS and users add to the requests of a command.

use std::time::Duration;

use serde_json::json;
use tokio::time::Instant;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::security::created;
use crate::security::findings;

/// Runs `status`, and returns how many of the requests with this prefix it sent one after another.
async fn round_trips(world: &World, prefix: &'static str) -> u64 {
    world.api.reset();
    let slow = ApiFault::Slow(Duration::from_secs(1));
    world.api.fault(Trigger::Always(prefix), slow);
    let began = Instant::now();
    world.zk("status zk").await.succeeded();
    began.elapsed().as_secs()
}

#[tokio::test(start_paused = true)]
async fn tls_adds_two_secrets_but_no_round_trip_to_status() {
    let (plain, secure) = (created("").await, created("--tls=only").await);
    assert_eq!(
        round_trips(&secure, "").await,
        round_trips(&plain, "").await
    );
    let log = secure.api.log();
    assert_eq!(secure.api.count(), plain.api.count() + 2, "{log}");
}

#[tokio::test(start_paused = true)]
async fn status_needs_only_one_connection_for_the_tls_secrets() {
    let world = created("--tls=only").await;
    for prefix in ["get secrets/zk-quorum-", "get secrets/zk-client-"] {
        assert_eq!(round_trips(&world, prefix).await, 2, "{prefix}");
    }
}

#[tokio::test(start_paused = true)]
async fn status_does_not_repeat_a_forbidden_request_for_a_tls_secret() {
    let world = created("--tls=only").await;
    world.api.deny("get secrets");
    world.zk("status zk").await.succeeded();
    let log = world.api.log();
    // The other one is the identity.
    assert_eq!(log.matches("get secrets/").count(), 2, "{log}");
}

#[tokio::test(start_paused = true)]
async fn status_finds_a_new_address_in_its_only_list_of_services() {
    let world = created("--tls=only").await;
    let mut service = world.api.object("services", "zk-client").unwrap();
    service["status"] = json!({"loadBalancer": {"ingress": [{"hostname": "zk.example.com"}]}});
    world
        .api
        .store(|store| store.put("services", "default", service));
    assert_eq!(findings(&world, "status zk").await, ["certificate-names"]);
    let log =
        world
            .api
            .log()
            .replacen("list services labelSelector=kubectl-zk/adopted-by\n", "", 1);
    assert_eq!(log.matches("list services").count(), 1);
    world.zk("tls rotate zk").await.succeeded();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn status_lists_events_once_after_every_server_has_restarted() {
    let (world, now) = (
        created("--tls=only").await,
        jiff::Timestamp::now().to_string(),
    );
    world.api.store(|store| {
        for id in 1..=3 {
            store.change("pods", &format!("zk-server-{id}-0"), |pod| {
                pod["metadata"]["creationTimestamp"] = now.clone().into();
            });
        }
        for (name, pod) in [
            ("a", "zk-server-2-0"),
            ("b", "zk-server-2-0"),
            ("c", "other"),
        ] {
            let event = json!({"apiVersion": "v1", "kind": "Event", "metadata": {"name": name},
                "involvedObject": {"kind": "Pod", "name": pod},
                "reason": "Evicted", "message": "Too large.", "lastTimestamp": now});
            store.put("events", "default", event);
        }
    });
    let said = world.zk("status zk").await;
    assert!(
        said.stdout.contains("server 2 was evicted 2 times"),
        "{said}"
    );
    assert_eq!(said.stdout.matches("was evicted").count(), 1, "{said}");
    assert_eq!(world.api.log().matches("list events").count(), 1);
}

#[tokio::test(start_paused = true)]
async fn the_steps_of_user_create_share_an_observation_only_while_it_is_recent() {
    let mut observations = Vec::new();
    for seconds in [0, 2] {
        let world = created("").await;
        world.api.reset();
        let slow = ApiFault::Slow(Duration::from_secs(seconds));
        world.api.fault(Trigger::Always(""), slow);
        world.zk("user create zk app").await.succeeded();
        observations.push(world.api.log().matches("list statefulsets").count());
    }
    assert!(observations[0] + 2 <= observations[1], "{observations:?}");
}
