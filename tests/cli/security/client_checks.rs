//! A rollout connects to each restarted server as a client, before the next one stops.

use std::time::Duration;

use kubectl_zk::testing::Exit;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::members::Members;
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
async fn each_server_has_one_handshake_before_and_one_after_its_restart() {
    let world = created("--tls=only").await;
    world.servers.tls(|tls| tls.handshakes.clear());
    // The final status would add handshakes of its own.
    world
        .zk("update zk --tls=both --yes -o name")
        .await
        .succeeded();
    let mut all = handshakes(&world);
    all.sort();
    insta::assert_snapshot!(all.join("\n"), @r#"
    zk-server-1-0 {1: "both", 2: "both", 3: "both"}
    zk-server-1-0 {1: "only", 2: "both", 3: "only"}
    zk-server-2-0 {1: "only", 2: "both", 3: "only"}
    zk-server-2-0 {1: "only", 2: "only", 3: "only"}
    zk-server-3-0 {1: "only", 2: "both", 3: "both"}
    zk-server-3-0 {1: "only", 2: "both", 3: "only"}
    "#);
}

#[tokio::test(start_paused = true)]
async fn a_handshake_that_hung_before_fails_no_restart() {
    let world = with_handshake_delay(86_400).await;
    let outcome = world.zk("restart zk -o name").await;
    let warnings = outcome
        .succeeded()
        .stderr
        .matches("failed before this change too");
    assert_eq!(warnings.count(), 3, "{outcome}");
    assert_eq!((restarts(&world), handshakes(&world).len()), (3, 18));
}

#[tokio::test(start_paused = true)]
async fn a_server_that_fails_during_its_handshake_stops_the_rollout() {
    let world = with_handshake_delay(2).await;
    let fail = tokio::time::timeout(Duration::from_secs(60), async {
        while handshakes(&world).len() < 2 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        world.servers.set_behaviour(2, Behaviour::Refuses);
    });
    let (outcome, _) = tokio::join!(world.zk("restart zk --timeout 20s"), fail);
    assert_eq!(outcome.exit, Exit::Deadline, "{outcome}");
    assert_eq!(restarts(&world), 1, "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn an_update_that_locks_clients_out_stops_until_it_is_undone() {
    for (voters, flags, fault) in [
        (3, "--tls", "handshake"),
        (1, "--tls", "handshake"),
        (3, "--sasl", "login"),
        (1, "--tls --require-auth sasl", "login"),
    ] {
        let world = World::default();
        world.servers.set_members(Members::new(voters, 0, 1));
        let create = format!("create zk --replicas {voters} --pod-annotation fault=none {flags}");
        world.zk(&create).await.succeeded();
        world.api.reset();
        let update = format!("update zk --pod-annotation fault={fault} --yes");
        for _ in 0..2 {
            let stopped = world.zk(&update).await;
            let (_, error) = stopped.failed().stderr.split_once("error: ").unwrap();
            assert!(error.lines().next().unwrap().contains(fault), "{stopped}");
            assert!(
                error.ends_with("to go back: kubectl zk update zk --undo -n default\n"),
                "{stopped}"
            );
            let changes = world.api.applied_changes();
            assert_eq!(changes.matches("eviction").count(), 1, "{changes}");
        }
        let undone = world.zk("update zk --undo -n default --yes").await;
        assert!(
            !undone.succeeded().stderr.contains("continuing"),
            "{undone}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_certificate_of_another_ca_stops_a_restart() {
    let (world, other) = (created("--tls").await, created("--tls").await);
    other.servers.tls(|other| {
        world
            .servers
            .tls(|tls| tls.stale = Some((2, other.secrets.clone())));
    });
    let stopped = world.zk("restart zk").await;
    let error = "error: cannot restart ensemble zk: server 2: its certificate ";
    assert!(stopped.failed().stderr.contains(error), "{stopped}");
    assert_eq!(restarts(&world), 1);
}

#[tokio::test(start_paused = true)]
async fn an_existing_fault_can_be_cured_but_not_worsened() {
    let world = created("--tls --sasl --pod-annotation fault=login").await;
    world
        .zk("update zk --pod-annotation fault=handshake")
        .await
        .failed();
    assert_eq!(restarts(&world), 1);
    let cured = world.zk("update zk --pod-annotation fault=none").await;
    assert!(!cured.succeeded().stderr.contains("continuing"), "{cured}");
    assert_eq!(restarts(&world), 4);
}

#[tokio::test(start_paused = true)]
async fn a_missing_right_is_named_once_and_the_handshake_still_counts() {
    let world = created("--tls --require-auth sasl").await;
    world.api.deny("get secrets");
    let outcome = world.zk("restart zk").await;
    for part in ["login", "certificate's issuer"] {
        let warning = format!("omits the {part}: this right is missing: get secrets");
        assert_eq!(
            outcome.succeeded().stderr.matches(&warning).count(),
            1,
            "{outcome}"
        );
    }
    world.servers.tls(|tls| tls.resetting = [2].into());
    world.zk("restart zk").await.failed();
    assert_eq!(restarts(&world), 4);
}

#[tokio::test(start_paused = true)]
async fn suites_that_the_plugin_lacks_must_fit_the_key() {
    for (key, exit, restarted) in [("RSA", 1, 1), ("ECDSA", 0, 3)] {
        let world = created("--tls").await;
        let line =
            format!("update zk --config ssl.ciphersuites=TLS_ECDHE_{key}_WITH_AES_128_CBC_SHA256");
        let outcome = world.zk(&line).await;
        assert_eq!(
            (outcome.exit.code(), restarts(&world)),
            (exit, restarted),
            "{outcome}"
        );
    }
}
