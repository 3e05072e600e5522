//! `--external`: addresses for clients outside the cluster, and their caveats.

use serde_json::Value;
use serde_json::json;

use crate::connection_string::service;
use crate::connection_string::unready;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

/// An ensemble whose client Service has this type.
async fn exposed(kind: &str) -> World {
    let world = World::with_zk().await;
    service(&world, "zk-client", |service| {
        service["spec"]["type"] = kind.into();
        service["spec"]["ports"][0]["nodePort"] = 31000.into();
    });
    world
}

/// Sets the host IP of a server's pod.
fn host(world: &World, id: u8, address: &str) {
    world.api.store(|store| {
        store.change("pods", &format!("zk-server-{id}-0"), |pod| {
            pod["status"]["hostIP"] = address.into();
        });
    });
}

fn ingress(world: &World, points: &Value) {
    service(world, "zk-client", |service| {
        service["status"] = json!({"loadBalancer": {"ingress": points}});
    });
}

#[tokio::test(start_paused = true)]
async fn the_load_balancers_address() {
    let world = exposed("LoadBalancer").await;
    for (points, string) in [
        (json!([{"ip": "192.0.2.7"}]), "192.0.2.7:2181/kafka\n"),
        (
            json!([{"hostname": "lb.example.com"}]),
            "lb.example.com:2181/kafka\n",
        ),
        (
            json!([{"ip": "2001:db8::7"}, {"ip": "192.0.2.7"}]),
            "192.0.2.7:2181,[2001:db8::7]:2181/kafka\n",
        ),
    ] {
        ingress(&world, &points);
        world.api.reset();
        let outcome = world
            .zk("connection-string zk --external --chroot /kafka -q")
            .await;
        assert_eq!(
            (outcome.succeeded().stdout.as_str(), outcome.stderr.as_str()),
            (string, "")
        );
        assert_eq!(
            world.api.log(),
            "list services fieldSelector=metadata.name=zk-client\nget configmaps/zk\n"
        );
    }
    let outcome = world.zk("connection-string zk --external -o json").await;
    assert!(
        outcome.succeeded().stdout.contains("\"external\": true"),
        "{outcome}"
    );
}

/// Host names from the cluster end up in a terminal and in other programs' configuration.
#[tokio::test(start_paused = true)]
async fn an_invalid_hostname_is_refused() {
    let world = exposed("LoadBalancer").await;
    ingress(&world, &json!([{"hostname": "a\u{1b}[31m,b"}]));
    insta::assert_snapshot!(world.zk("connection-string zk --external").await.failed(), @r#"
    exit 1
    --- stdout
    --- stderr
    error: "a\u{1b}[31m,b" is neither a DNS name nor an IP address
    "#);
}

#[tokio::test(start_paused = true)]
async fn a_load_balancer_that_is_not_there_yet() {
    let world = exposed("LoadBalancer").await;
    insta::assert_snapshot!(world.zk("connection-string zk --external").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: ensemble zk has no address outside the cluster yet: Service zk-client: no load balancer has given it an address
    hint: to wait for it: kubectl zk connection-string zk --external --wait -n default
    ");
    let outcome = world
        .zk("connection-string zk --external --wait --timeout 30s")
        .await;
    assert_eq!(outcome.exit.code(), 124);
    insta::assert_snapshot!(outcome, @r"
    exit 124
    --- stdout
    --- stderr
    service zk-client: no load balancer has given it an address
    error: ensemble zk has no address outside the cluster after 30s: Service zk-client: no load balancer has given it an address
    hint: kubectl describe service zk-client -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn waiting_until_it_is_there() {
    let world = exposed("LoadBalancer").await;
    // A brief API server outage is tolerated.
    world.api.fault(Trigger::At(3), ApiFault::Drop);
    let give = async {
        world.api.await_requests(5).await;
        ingress(&world, &json!([{"ip": "192.0.2.7"}]));
    };
    let wait = world.zk("connection-string zk --external --wait -v 1");
    let (outcome, ()) = futures::join!(wait, give);
    assert_eq!(outcome.succeeded().stdout, "192.0.2.7:2181\n");
    assert!(
        outcome
            .stderr
            .contains("service zk-client: no load balancer"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn the_nodes_of_ready_pods() {
    let world = exposed("NodePort").await;
    for (id, address) in [(1, "10.0.0.9"), (2, "10.0.0.12"), (3, "10.0.0.3")] {
        host(&world, id, address);
    }
    unready(&world, 3);
    let outcome = world.zk("connection-string zk --external").await;
    assert_eq!(
        outcome.succeeded().stdout,
        "10.0.0.12:31000,10.0.0.9:31000\n"
    );
    assert_eq!(world.api.log(), "list services fieldSelector=metadata.name=zk-client\nget configmaps/zk\nlist pods labelSelector=app.kubernetes.io/instance=zk,app.kubernetes.io/name=zookeeper,name=zookeeper-pod\n".replace("app.kubernetes.io/", ""));
    // Two servers on one node are one address.
    host(&world, 2, "10.0.0.9");
    let outcome = world.zk("connection-string zk --external").await;
    assert_eq!(outcome.succeeded().stdout, "10.0.0.9:31000\n");
    for id in 1..=2 {
        unready(&world, id);
    }
    insta::assert_snapshot!(world.zk("connection-string zk --external").await.failed().stderr, @r"
    error: ensemble zk has no address outside the cluster yet: Service zk-client: no pod behind it is ready, so no node is known to answer
    hint: to wait for it: kubectl zk connection-string zk --external --wait -n default
    ");
    world
        .api
        .fault(Trigger::Always("list pods"), ApiFault::Forbidden);
    let outcome = world.zk("connection-string zk --external").await;
    assert!(
        outcome.failed().stderr.contains("cannot list resource"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn an_unexposed_ensemble_gets_hints() {
    let world = World::with_zk().await;
    insta::assert_snapshot!(world.zk("connection-string zk --external").await.failed(), @"
    exit 1
    --- stdout
    --- stderr
    error: ensemble zk has no address outside the cluster: Service zk-client is of type ClusterIP
    hint: from this machine only: kubectl zk port-forward zk -n default
    hint: for all clients (NodePort works as well): kubectl zk update zk --service-type LoadBalancer --network-policy=open -n default
    ");
    // Nothing to wait for.
    world
        .zk("connection-string zk --external --wait")
        .await
        .failed();
    let outcome = exposed("LoadBalancer")
        .await
        .zk("connection-string zk --for curator")
        .await;
    insta::assert_snapshot!(outcome.succeeded(), @"
    exit 0
    --- stdout
    zk-client.default.svc:2181
    --- stderr
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: the servers cut this client's default session timeout from 60 s to 40 s; to allow it: kubectl zk update zk --config maxSessionTimeout=60000 -n default
    ");
}
