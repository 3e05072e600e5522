//! Connected clients are cut off only with `--force`. The recorded client has the address 10.99.0.1.

use super::*;

pub(crate) fn run_client_in(world: &World, namespace: &str) {
    let pod = json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "web", "namespace": namespace, "labels": {"app": "web"}},
        "spec": {"containers": []},
        "status": {"phase": "Running", "podIP": "10.99.0.1"},
    });
    world.api.store(|it| it.put("pods", namespace, pod));
}

#[tokio::test(start_paused = true)]
async fn a_connection_limit_must_admit_the_connected_clients() {
    let world = created("--config maxClientCnxns=300").await;
    let more = " /10.0.0.7:1[1](sid=0x1)\n".repeat(70);
    world
        .servers
        .respond_with("sent=0)\n", format!("sent=0)\n{more}"));
    let line = "update zk --yes --config maxClientCnxns-";
    assert_refused(&world, line, "10.0.0.7 has 70 connections").await;
    assert_refused(&world, "update zk --config maxCnxns=50", "71 connections").await;
    for limit in [
        "maxClientCnxns=70",
        "maxClientCnxns=0",
        "maxClientCnxns- --force",
    ] {
        world
            .zk(&format!("update zk --dry-run --config {limit}"))
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_network_policy_must_admit_the_connected_clients() {
    let world = created("--network-policy=open").await;
    run_client_in(&world, "search");
    for source in ["shop", "app=web", "10.98.0.0/16"] {
        let line = format!("update zk --yes --allow-from {source}");
        assert_refused(&world, &line, "pod search/web (10.99.0.1)").await;
    }
    for source in ["search", "search:app=web", "10.99.0.0/16", "shop --force"] {
        world
            .zk(&format!("update zk --allow-from {source}"))
            .await
            .succeeded();
    }
    // A client that is already denied loses nothing, and an undo only warns.
    for flags in ["--allow-from billing", "--allow-from search", "--undo"] {
        world.zk(&format!("update zk {flags}")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn another_policy_can_admit_a_client() {
    let world = created("").await;
    run_client_in(&world, "default");
    let line = "update zk --allow-from shop";
    assert_refused(&world, line, "1 client would be cut off").await;
    let policy = json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": "neighbours"},
        "spec": {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]},
    });
    world
        .api
        .store(|it| it.put("networkpolicies", "default", policy));
    world.zk(line).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_log_shows_which_tls_clients_have_no_certificate() {
    let world = created("--tls").await;
    // The recorded clients connected at 04:20:00.
    for (time, subject, is_cut_off) in [
        ("04:20:00.2", "CN=app", false),
        ("04:20:00.2", "CN=zk servers", true),
        ("04:19:00", "CN=app", true),
        ("04:21:00", "CN=app", true),
    ] {
        let log =
            format!("2026-11-23T{time}Z INFO - Authenticated Id '{subject}' for scheme 'x509'\n");
        world.api.store(|it| it.log = log.leak());
        let said = refusal(&world, "update zk --require-auth x509 --yes").await;
        assert_eq!(
            said.contains("has no certificate"),
            is_cut_off,
            "{time}: {said}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_update_does_not_recreate_a_policy_that_would_deny_a_client() {
    let world = created("--allow-from shop --sasl").await;
    run_client_in(&world, "search");
    world.api.store(|it| it.remove("networkpolicies", "zk"));
    assert_refused(&world, "user create zk app --yes", "update --allow-from").await;
    assert_refused(&world, "update zk --cpu 1", "pod search/web (10.99.0.1)").await;
    world
        .zk("update zk --cpu 1 --allow-from search")
        .await
        .succeeded();
}

/// Gives each server 25 more sessions from each of these addresses.
fn crowd(world: &World, addresses: &[&str]) {
    let sessions = |address| format!(" /{address}:1[1](sid=0x1)\n").repeat(25);
    let more: String = addresses.iter().map(sessions).collect();
    world
        .servers
        .respond_with("sent=0)\n", format!("sent=0)\n{more}"));
}

#[tokio::test(start_paused = true)]
async fn the_remaining_servers_must_admit_the_connected_clients() {
    for (flags, why) in [
        (
            "",
            "client 10.0.0.7 has 75 connections, and maxClientCnxns admits 60 on 1 server; pod shop/web (10.99.0.1) has 78",
        ),
        (
            "--config maxClientCnxns=0 --config maxCnxns=77",
            "the clients have 153 connections, and maxCnxns admits 77",
        ),
    ] {
        let world = created(flags).await;
        run_client_in(&world, "shop");
        crowd(&world, &["10.0.0.7", "10.99.0.1", "127.0.0.1"]);
        let line = "scale zk --replicas 1 --yes";
        let said = refusal(&world, line).await;
        assert!(said.contains(why) && !said.contains("127.0.0.1"), "{said}");
        world
            .zk(&format!("{line} --observers 1 --dry-run"))
            .await
            .succeeded();
        type_hint(&world, &said).await;
        world.zk(line).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_forced_or_continued_scale_only_warns_of_the_connections() {
    let world = crate::apply::applied("").await;
    crowd(&world, &["10.0.0.7"]);
    for (flags, exit) in [("--yes", 1), ("--force --dry-run", 0)] {
        let outcome = crate::apply::apply(&world, "replicas: 1", flags).await;
        assert!(outcome.stderr.contains("has 75 connections"), "{outcome}");
        assert_eq!(outcome.exit.code(), exit, "{outcome}");
    }
    crowd(&world, &[]);
    world
        .api
        .fault(Trigger::Always("delete statefulsets"), ApiFault::Forbidden);
    world.zk("scale zk --replicas 1 --yes").await.failed();
    world.api.reset();
    crowd(&world, &["10.0.0.7"]);
    let outcome = world.zk("scale zk --replicas 1 --yes").await;
    assert!(
        outcome.succeeded().stderr.contains("has 75 connections"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_scale_names_the_server_whose_clients_are_unknown() {
    let world = created("").await;
    world
        .servers
        .change("zk-server-3-0", |it| it.unlisted = &["cons"]);
    let outcome = world.zk("scale zk --replicas 1 --dry-run").await;
    assert!(
        outcome
            .succeeded()
            .stderr
            .contains("the clients of server 3 are unknown"),
        "{outcome}"
    );
}
