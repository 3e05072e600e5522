//! `--servers` lists exactly the members of the committed configuration.

use crate::connection_string::ADMITTED;
use crate::connection_string::by_hand;
use crate::connection_string::service;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::ensemble::Behaviour;
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn every_member_by_its_own_service() {
    let world = World::with_zk().await;
    let outcome = world.zk("connection-string zk --servers").await;
    assert_eq!(
        outcome.succeeded().stdout,
        "zk-peer-1.default.svc:2181,zk-peer-2.default.svc:2181,zk-peer-3.default.svc:2181\n"
    );
    assert_eq!(
        (outcome.stderr.as_str(), world.api.changes().as_str()),
        (ADMITTED, "")
    );
    let outcome = world
        .zk("connection-string zk --servers --cluster-domain k8s.example --chroot /a")
        .await;
    assert_eq!(
        outcome.succeeded().stdout,
        "zk-peer-1.default.svc.k8s.example:2181,zk-peer-2.default.svc.k8s.example:2181,zk-peer-3.default.svc.k8s.example:2181/a\n"
    );
}

#[tokio::test(start_paused = true)]
async fn a_server_that_is_no_member_is_not_listed() {
    let world = World::with_zk().await;
    for id in 1..=3 {
        world
            .servers
            .change(&format!("zk-server-{id}-0"), |server| server.voters = 2);
    }
    let outcome = world.zk("connection-string zk --servers").await;
    assert_eq!(
        outcome.succeeded().stdout,
        "zk-peer-1.default.svc:2181,zk-peer-2.default.svc:2181\n"
    );
}

#[tokio::test(start_paused = true)]
async fn a_member_that_is_down_is_listed() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    let outcome = world.zk("connection-string zk --servers").await;
    assert!(
        outcome
            .succeeded()
            .stdout
            .contains("zk-peer-3.default.svc:2181"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_member_without_a_service_is_left_out() {
    let world = World::with_zk().await;
    world
        .api
        .store(|store| store.remove("services", "zk-peer-2"));
    insta::assert_snapshot!(world.zk("connection-string zk --servers").await.succeeded(), @"
    exit 0
    --- stdout
    zk-peer-1.default.svc:2181,zk-peer-3.default.svc:2181
    --- stderr
    Warning: server 2 is left out: it has no Service zk-peer-2
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
    for id in [1, 3] {
        world
            .api
            .store(|store| store.remove("services", &format!("zk-peer-{id}")));
    }
    insta::assert_snapshot!(world.zk("connection-string zk --servers").await.failed().stderr, @r"
    Warning: server 1 is left out: it has no Service zk-peer-1
    Warning: server 2 is left out: it has no Service zk-peer-2
    Warning: server 3 is left out: it has no Service zk-peer-3
    error: cannot list the servers of ensemble zk: no server has a Service of its own
    hint: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn nothing_is_printed_without_a_member_list() {
    let world = World::with_zk().await;
    for (mood, stage) in [
        (Behaviour::Refuses, "unreachable"),
        (Behaviour::Hangs, "unreachable"),
        (Behaviour::Electing(99), "looking"),
    ] {
        for id in 1..=3 {
            world.servers.set_behaviour(id, mood);
        }
        let outcome = world.zk("connection-string zk --servers").await;
        let expected = format!(
            "exit 1\n--- stdout\n--- stderr\nerror: cannot list the servers of ensemble zk: no server reports the committed configuration (servers 1, 2 and 3: {stage})\nhint: kubectl zk status zk -n default\n\n"
        );
        assert_eq!(outcome.to_string(), expected, "{mood:?}");
        // The client Service's address needs no running server.
        world.zk("connection-string zk").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_missing_permission_is_named() {
    let world = World::with_zk().await;
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Forbidden);
    }
    insta::assert_snapshot!(world.zk("connection-string zk --servers").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: server 1 does not answer srvr: forbidden; this right is missing: get and create pods/portforward
    hint: an administrator can grant all rights that connection-string needs: kubectl zk rbac connection-string --for user dev -n default | kubectl apply -f -
    ");
}

#[tokio::test(start_paused = true)]
async fn one_made_by_hand_with_client_ports() {
    let world = by_hand();
    let outcome = world.zk("connection-string old --servers").await;
    assert_eq!(
        outcome.succeeded().stdout,
        "old-peer-1.default.svc:2181,old-peer-2.default.svc:2181,old-peer-3.default.svc:2181\n"
    );
}

#[tokio::test(start_paused = true)]
async fn one_made_by_hand_whose_peer_services_carry_no_client_port() {
    let world = by_hand();
    service(&world, "old-peer-2", |service| {
        service["spec"]["ports"] =
            json!([{"name": "peer", "port": 2888}, {"name": "election", "port": 3888}]);
    });
    insta::assert_snapshot!(world.zk("connection-string old --servers").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: Service old-peer-2 has no port for clients
    hint: kubectl get service old-peer-2 -n default
    hint: the Service of all servers: kubectl zk connection-string old -n default
    ");
}

/// The servers have no Services of their own, only host names in the member list. The first leader
/// lists itself as `0.0.0.0`.
#[tokio::test(start_paused = true)]
async fn third_party_members_are_listed() {
    let world = World::default();
    let labels = json!({"app.kubernetes.io/name": "zookeeper"});
    let line = |id: u8| {
        format!("server.{id}=depot-{id}.depot-hs.default.svc:2888:3888:participant;2181\n")
    };
    let list = (1..=3).map(line).collect::<String>() + "version=0";
    let list = list.replace("depot-1.depot-hs.default.svc", "0.0.0.0");
    for id in 1..=3 {
        let name = format!("depot-{id}");
        let pod = json!({
            "metadata": {"name": name, "labels": labels},
            "spec": {"containers": [{"name": "box", "image": "zookeeper", "ports": [{"containerPort": 2888}, {"containerPort": 3888}, {"containerPort": 2181}]}]},
            "status": status(&"box".into(), &PodOutcome::Runs),
        });
        world.api.store(|store| store.put("pods", "default", pod));
        world
            .servers
            .change(&name, |server| server.lines = Some(list.clone()));
    }
    let ports = json!([{"name": "zk", "port": 9, "targetPort": 2181}]);
    let service = json!({"metadata": {"name": "depot"}, "spec": {"clusterIP": "10.96.0.9", "selector": labels, "ports": ports}});
    world
        .api
        .store(|store| store.put("services", "default", service));
    let said = world.zk("connection-string depot").await;
    assert_eq!(said.succeeded().stdout, "depot.default.svc:9\n");
    let said = world.zk("connection-string depot --servers --verify --cluster-domain k8s.example");
    insta::assert_snapshot!(said.await.succeeded(), @r"
    exit 0
    --- stdout
    depot-1.depot-hs.default.svc.k8s.example:2181,depot-2.depot-hs.default.svc.k8s.example:2181,depot-3.depot-hs.default.svc.k8s.example:2181
    --- stderr
    depot-1.depot-hs.default.svc.k8s.example:2181 by port-forward to pod depot-1: a session was opened
    depot-2.depot-hs.default.svc.k8s.example:2181 by port-forward to pod depot-2: a session was opened
    depot-3.depot-hs.default.svc.k8s.example:2181 by port-forward to pod depot-3: a session was opened
    ");
    // Responses from the other servers prove nothing about a server without a pod.
    world.api.store(|store| store.remove("pods", "depot-3"));
    let said = world.zk("connection-string depot --servers --verify").await;
    insta::assert_snapshot!(said.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    depot-1.depot-hs.default.svc:2181 by port-forward to pod depot-1: a session was opened
    depot-2.depot-hs.default.svc:2181 by port-forward to pod depot-2: a session was opened
    error: not printed, as it could not be verified: 1 of 3 failed: depot-3.depot-hs.default.svc:2181 by port-forward: no pod is ready behind it
    hint: kubectl zk status depot -n default
    ");
}
