//! `status` names the node or zone that the quorum needs, and `check` the disks that are bound to it.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;

const HOSTNAME: &str = "kubernetes.io/hostname";
const ZONE: &str = "topology.kubernetes.io/zone";

fn node(name: &str, zone: &str) -> Value {
    json!({"metadata": {"name": name, "labels": {HOSTNAME: name, ZONE: zone}},
        "status": {"allocatable": {"cpu": "2", "memory": "4Gi", "pods": "110"}}})
}

fn volume(name: &str, key: &str, value: &str) -> Value {
    let term = json!({"matchExpressions": [{"key": key, "operator": "In", "values": [value]}]});
    json!({"metadata": {"name": name}, "spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}})
}

fn put(world: &World, resource: &str, object: Value) {
    world.api.store(|store| store.put(resource, "", object));
}

/// The servers run on these of three nodes in one zone, and the label `key` binds their volumes.
async fn placed(nodes: [&str; 3], key: &str) -> World {
    let world = World::with_zk().await;
    for (id, on) in (1..).zip(nodes) {
        let name = format!("volume-{id}");
        put(&world, "nodes", node(&format!("n{id}"), "a"));
        put(
            &world,
            "persistentvolumes",
            volume(&name, key, if key == ZONE { "a" } else { on }),
        );
        world.api.store(|store| {
            store.change("pods", &format!("zk-server-{id}-0"), |it| {
                it["spec"]["nodeName"] = on.into();
            });
            store.change(
                "persistentvolumeclaims",
                &format!("data-zk-server-{id}-0"),
                |it| {
                    it["spec"]["volumeName"] = name.into();
                },
            );
        });
    }
    world
}

async fn crowded(key: &str) -> World {
    placed(["n1", "n1", "n3"], key).await
}

async fn status(world: &World) -> String {
    let said = world
        .zk("status zk --wait --exit-code --fail-on warning")
        .await;
    said.succeeded().stdout.clone()
}

/// Returns the result of `disks-on-one-node`, and its message.
async fn bound_disks(world: &World) -> (String, String) {
    let said = world.zk("check zk -o json").await;
    let view: Value = serde_json::from_str(&said.succeeded().stdout).unwrap();
    let mut checks = view["checks"].as_array().unwrap().iter();
    let check = checks.find(|it| it["id"] == "disks-on-one-node").unwrap();
    (
        check["result"].as_str().unwrap().to_owned(),
        check.to_string(),
    )
}

#[tokio::test(start_paused = true)]
async fn the_summary_names_the_node_or_zone_without_listing_nodes() {
    for (nodes, needed) in [
        (["n1", "n1", "n3"], "node n1"),
        (["n1", "n2", "n3"], "zone a"),
    ] {
        let world = placed(nodes, HOSTNAME).await;
        let said = status(&world).await;
        let summary = format!("survives 1 more failure, but not the loss of {needed}\n");
        assert!(said.contains(&summary), "{said}");
        let log = world.api.log();
        assert!(!log.contains("list nodes"), "{log}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_disks_that_cannot_move_are_a_warning() {
    assert_eq!(bound_disks(&crowded(ZONE).await).await.0, "ok");
    let (result, said) = bound_disks(&crowded(HOSTNAME).await).await;
    assert_eq!(result, "warning");
    assert!(
        said.contains("servers 1 and 2 are bound to node n1"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_that_cannot_run_a_server_does_not_count() {
    for (part, value) in [
        ("spec", json!({"unschedulable": true})),
        (
            "spec",
            json!({"taints": [{"key": "gpu", "effect": "NoSchedule"}]}),
        ),
        ("status", json!({"allocatable": {"memory": "900Mi"}})),
    ] {
        let world = placed(["n1"; 3], HOSTNAME).await;
        for (name, expected) in [("n2", "warning"), ("n3", "ok")] {
            let mut unsuitable = node(name, "a");
            unsuitable[part] = value.clone();
            put(&world, "nodes", unsuitable);
            assert_eq!(bound_disks(&world).await.0, expected, "{value}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_constraints_of_the_admitted_pod_apply() {
    let term = json!({"matchExpressions": [{"key": HOSTNAME, "operator": "NotIn", "values": ["n2", "n3"]}]});
    let affinity = json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}});
    for (field, value) in [
        ("nodeSelector", json!({HOSTNAME: "n1"})),
        ("affinity", affinity),
    ] {
        let world = placed(["n1"; 3], HOSTNAME).await;
        world
            .api
            .store(|store| store.change("pods", "zk-server-1-0", |it| it["spec"][field] = value));
        assert_eq!(bound_disks(&world).await.0, "ok", "{field}");
    }
}

#[tokio::test(start_paused = true)]
async fn neither_many_nodes_nor_an_unbound_claim_hide_the_warning() {
    let world = crowded(HOSTNAME).await;
    for number in 0..600 {
        let mut cordoned = node(&format!("cordoned-{number}"), "a");
        cordoned["spec"] = json!({"unschedulable": true});
        put(&world, "nodes", cordoned);
    }
    world.api.store(|store| {
        store.change("persistentvolumeclaims", "data-zk-server-3-0", |it| {
            it["spec"]["volumeName"] = Value::Null;
        });
    });
    assert_eq!(bound_disks(&world).await.0, "warning");
}

#[tokio::test(start_paused = true)]
async fn a_missing_right_is_named() {
    for right in ["list nodes", "get persistentvolumes"] {
        let world = crowded(HOSTNAME).await;
        world.api.deny(right);
        let (result, said) = bound_disks(&world).await;
        assert_eq!(result, "unknown");
        assert!(said.contains(&format!("could not {right}")), "{said}");
    }
}
