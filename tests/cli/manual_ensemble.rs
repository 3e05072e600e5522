//! The read-only verbs on manually created ensembles that follow the naming and label convention.

mod refusals;
mod whitelist;

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::server::Server;

fn world() -> World {
    let world = World::default();
    world.add_manual_ensemble("old");
    world
}

/// The parsed output of `status -o json`.
async fn status(world: &World, name: &str) -> Value {
    let said = world.zk(&format!("status {name} -o json")).await;
    serde_json::from_str(&said.succeeded().stdout).unwrap()
}

fn findings(status: &Value) -> Vec<String> {
    let findings = status["findings"].as_array().unwrap().iter();
    findings
        .map(|finding| format!("{} {}", finding["id"], finding["servers"]).replace('"', ""))
        .collect()
}

/// The pod of each server.
fn pods(status: &Value) -> Vec<Option<&str>> {
    let servers = status["servers"].as_array().unwrap().iter();
    servers.map(|server| server["pod"].as_str()).collect()
}

#[tokio::test(start_paused = true)]
async fn status_shows_known_and_unknown_facts() {
    insta::assert_snapshot!(world().zk("status old").await.succeeded(), @r"
    exit 0
    --- stdout
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD     NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   old-1   node-1   0     1         3.7ms     3d1h
    2        leader     serving   old-2   node-2   0     1         11.0ms    3d1h
    3        follower   serving   old-3   node-3   0     1         3.7ms     3d1h

    info: made by hand, not by kubectl zk, so its intended size, its disks, and whether a server that lost its disk would vote with no data are unknown
    --- stderr
    ");
    let status = status(&world(), "old").await;
    assert_eq!(
        (&status["managed"], &status["inSync"], &status["leader"]),
        (&json!(false), &json!(3), &json!(2))
    );
}

#[tokio::test(start_paused = true)]
async fn by_a_name_with_hyphens() {
    let world = World::default();
    world.add_manual_ensemble("kafka-zk");
    let listed = world.zk("status --no-headers").await;
    insta::assert_snapshot!(listed.succeeded().stdout, @r"kafka-zk   healthy   3/3   2     3.9.5   3d1h");
    assert_eq!(status(&world, "kafka-zk").await["verdict"], "healthy");
}

/// The pods of both ensembles have the same `name` and `server` labels; only the Services
/// distinguish them.
#[tokio::test(start_paused = true)]
async fn two_in_one_namespace() {
    let world = World::default();
    world.add_manual_ensemble_with("a", &json!({"app": "a"}));
    world.add_manual_ensemble_with("b", &json!({"app": "b"}));
    for name in ["a", "b"] {
        let status = status(&world, name).await;
        let expected = [1, 2, 3].map(|id| format!("{name}-{id}"));
        let expected: Vec<_> = expected.iter().map(|pod| Some(pod.as_str())).collect();
        assert_eq!(pods(&status), expected);
        assert_eq!(findings(&status), ["by-hand []"]);
    }
}

#[tokio::test(start_paused = true)]
async fn two_whose_services_cannot_tell_them_apart() {
    let world = World::default();
    world.add_manual_ensemble("a");
    world.add_manual_ensemble("b");
    insta::assert_snapshot!(world.zk("status b").await.succeeded().stdout, @r"
    degraded · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD   NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   b-1   node-1   0     1         3.7ms     3d1h
    2        leader     serving   b-2   node-2   0     1         11.0ms    3d1h
    3        follower   serving   b-3   node-3   0     1         3.7ms     3d1h

    critical: Service b-peer-1 selects 2 pods, a-1, b-1: traffic for server 1 reaches any of them
      kubectl get pods --show-labels -l name=zookeeper-pod,server=1 -n default
    critical: Service b-peer-2 selects 2 pods, a-2, b-2: traffic for server 2 reaches any of them
      kubectl get pods --show-labels -l name=zookeeper-pod,server=2 -n default
    critical: Service b-peer-3 selects 2 pods, a-3, b-3: traffic for server 3 reaches any of them
      kubectl get pods --show-labels -l name=zookeeper-pod,server=3 -n default
    info: made by hand, not by kubectl zk, so its intended size, its disks, and whether a server that lost its disk would vote with no data are unknown
    ");
    let refused = world.zk("delete b").await;
    assert!(!refused.failed().stderr.contains("pod/"), "{refused}");
}

/// A manually created ensemble beside a managed one, whose pods have the instance label.
#[tokio::test(start_paused = true)]
async fn beside_one_of_ours() {
    let world = World::with_zk().await;
    world.add_manual_ensemble_with("old", &json!({"app": "old"}));
    for (name, managed) in [("zk", true), ("old", false)] {
        let status = status(&world, name).await;
        assert_eq!(status["managed"], managed);
        assert_eq!(status["servers"].as_array().unwrap().len(), 3);
        assert_eq!(status["verdict"], "healthy");
    }
    assert_eq!(pods(&status(&world, "old").await)[0], Some("old-1"));
}

/// The manually created Services also select the managed ensemble's pods.
#[tokio::test(start_paused = true)]
async fn with_services_that_find_ours_as_well() {
    let world = World::with_zk().await;
    world.add_manual_ensemble("old");
    let old = status(&world, "old").await;
    assert_eq!(pods(&old)[0], Some("old-1"));
    assert_eq!(
        findings(&old),
        [
            "shared-service [1]",
            "shared-service [2]",
            "shared-service [3]",
            "by-hand []"
        ]
    );
}

/// A Deployment's evicted and terminating pods are still listed. The running pod is the server.
#[tokio::test(start_paused = true)]
async fn pods_that_ended_or_go() {
    let world = world();
    world.api.store(|store| {
        for name in ["old-1", "old-2"] {
            let key = ("pods".to_owned(), "default".to_owned(), name.to_owned());
            let mut pod = store.objects[&key].clone();
            pod["metadata"]["uid"] = json!(format!("other-{name}"));
            for (number, phase) in [("0", "Failed"), ("9", "Succeeded")] {
                pod["metadata"]["name"] = json!(format!("old-{number}-{name}"));
                pod["status"] = json!({"phase": phase});
                store.put("pods", "default", pod.clone());
            }
            pod["metadata"]["name"] = json!(format!("a-{name}"));
            pod["metadata"]["deletionTimestamp"] = json!("2026-01-01T00:00:00Z");
            store.put("pods", "default", pod);
        }
    });
    let status = status(&world, "old").await;
    assert_eq!(pods(&status), [Some("old-1"), Some("old-2"), Some("old-3")]);
    assert_eq!(findings(&status), ["by-hand []"]);
}

#[tokio::test(start_paused = true)]
async fn a_server_without_a_pod() {
    let world = world();
    world.api.store(|store| store.remove("pods", "old-3"));
    insta::assert_snapshot!(world.zk("status old").await.succeeded().stdout, @r"
    degraded · leader 2 · 2 of 3 voters in sync · survives no further failure

    SERVER   ROLE       STATE     POD     NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   old-1   node-1   0     1         3.7ms     3d1h
    2        leader     serving   old-2   node-2   0     1         11.0ms    3d1h
    3        -          no pod    -       -        -     -         -         -

    critical: server 3 is a member of the committed configuration but has no pod
    warning: server 3: Service old-peer-3 selects no pod
      kubectl get pods -l name=zookeeper-pod,server=3 -n default
    info: made by hand, not by kubectl zk, so its intended size, its disks, and whether a server that lost its disk would vote with no data are unknown
    ");
    let said = world.zk("exec old ruok").await;
    assert!(
        said.succeeded()
            .stdout
            .contains("--- ruok of server 2 ---\nimok\n"),
        "{said}"
    );
    world.zk("exec old ruok --id 3").await.failed();
}

#[tokio::test(start_paused = true)]
async fn a_server_that_is_down() {
    let world = world();
    world
        .servers
        .change("old-3", |server| server.behaviour = Behaviour::Refuses);
    let status = status(&world, "old").await;
    assert_eq!(status["verdict"], "degraded");
    assert_eq!(findings(&status), ["server-down [3]", "by-hand []"]);
    for finding in status["findings"].as_array().unwrap() {
        let fix = finding["fix"].as_str().unwrap_or_default();
        assert!(!fix.contains("kubectl zk create"), "{finding}");
    }
}

/// The Services exactly as they were specified in 2014.
#[tokio::test(start_paused = true)]
async fn a_peer_service_without_the_elections_port() {
    let world = world();
    world.api.store(|store| {
        for (kind, port) in [("peer", 2888), ("election", 3888)] {
            store.change("services", &format!("old-{kind}-1"), |service| {
                service["spec"]["ports"] = json!([{"name": kind, "port": port}]);
            });
        }
    });
    assert_eq!(findings(&status(&world, "old").await), ["by-hand []"]);
    for id in 1..=3 {
        let looks = |server: &mut Server| server.behaviour = Behaviour::Electing(9);
        world.servers.change(&format!("old-{id}"), looks);
    }
    insta::assert_snapshot!(world.zk("status old").await.succeeded().stdout, @r#"
    no quorum · no leader · 0 of 3 voters in sync · needs 2 to serve

    SERVER   ROLE   STATE     POD     NODE     LAG   CLIENTS   LATENCY   AGE
    1        -      looking   old-1   node-1   -     -         -         3d1h
    2        -      looking   old-2   node-2   -     -         -         3d1h
    3        -      looking   old-3   node-3   -     -         -         3d1h

    critical: Service old-peer-1 lacks the election port 3888: the other servers use this one address, and cannot elect a leader without the port
      kubectl patch service old-peer-1 --type=json -p '[{"op":"add","path":"/spec/ports/-","value":{"name":"election","port":3888}}]' -n default
    warning: server 1: it is running and looking for a quorum
      kubectl logs old-1 -n default
    warning: server 2: it is running and looking for a quorum
      kubectl logs old-2 -n default
    warning: server 3: it is running and looking for a quorum
      kubectl logs old-3 -n default
    info: made by hand, not by kubectl zk, so its intended size, its disks, and whether a server that lost its disk would vote with no data are unknown
    "#);
}

/// A Service without a selector has manual endpoints, so the convention's label identifies the
/// pods.
#[tokio::test(start_paused = true)]
async fn services_without_a_selector() {
    let world = world();
    world.api.store(|store| {
        for id in 1..=3 {
            store.change("services", &format!("old-peer-{id}"), |service| {
                service["spec"] = json!({"clusterIP": format!("10.96.0.{id}")});
            });
        }
    });
    let status = status(&world, "old").await;
    assert_eq!(pods(&status), [Some("old-1"), Some("old-2"), Some("old-3")]);
    assert_eq!(status["verdict"], "healthy");
}
