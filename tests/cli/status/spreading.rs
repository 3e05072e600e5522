//! `status` reads nodes, volumes and StorageClasses to find the command that spreads servers.

use std::time::Duration;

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

fn class() -> Value {
    json!({"metadata": {"name": "disks", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
        "provisioner": "csi", "volumeBindingMode": "WaitForFirstConsumer"})
}

fn put(world: &World, resource: &str, object: Value) {
    world.api.store(|store| store.put(resource, "", object));
}

/// The servers run on these of three nodes in one zone, and the label `key` binds their volumes.
async fn placed(nodes: [&str; 3], key: &str) -> World {
    let world = World::with_zk().await;
    put(&world, "storageclasses", class());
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

async fn fix(world: &World) -> String {
    status(world)
        .await
        .lines()
        .filter_map(|it| it.strip_prefix("  kubectl zk "))
        .collect()
}

#[tokio::test(start_paused = true)]
async fn the_command_depends_on_the_volume() {
    for (key, verb) in [(ZONE, "restart"), (HOSTNAME, "replace")] {
        let world = crowded(key).await;
        assert!(
            status(&world)
                .await
                .contains("survives 1 more failure, but not the loss of node n1\n")
        );
        assert_eq!(fix(&world).await, format!("{verb} zk --id 1 -n default"));
        world
            .zk(&format!("{verb} zk --id 1 --dry-run"))
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_without_room_does_not_count() {
    for (part, value) in [
        ("spec", json!({"unschedulable": true})),
        (
            "spec",
            json!({"taints": [{"key": "gpu", "effect": "NoSchedule"}]}),
        ),
        (
            "status",
            json!({"conditions": [{"type": "Ready", "status": "Unknown"}]}),
        ),
        ("status", json!({"allocatable": {"memory": "900Mi"}})),
    ] {
        let (world, mut empty) = (crowded(HOSTNAME).await, node("n2", "a"));
        empty[part] = value;
        put(&world, "nodes", empty.clone());
        assert_eq!(fix(&world).await, "", "{empty}");
    }
    for (memory, fits) in [("3Gi", true), ("3073Mi", false)] {
        let world = crowded(HOSTNAME).await;
        let container = json!({"name": "app", "resources": {"requests": {"memory": memory}}});
        let pod = json!({"metadata": {"name": "app"}, "spec": {"nodeName": "n2", "containers": [container]}});
        world.api.store(|store| store.put("pods", "other", pod));
        assert_eq!(fix(&world).await.starts_with("replace"), fits);
    }
}

#[tokio::test(start_paused = true)]
async fn the_constraints_of_the_admitted_pod_apply() {
    let term =
        json!({"matchExpressions": [{"key": HOSTNAME, "operator": "NotIn", "values": ["n2"]}]});
    let affinity = json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}});
    for (field, value) in [
        ("nodeSelector", json!({"pool": "zk"})),
        ("affinity", affinity),
    ] {
        let world = crowded(HOSTNAME).await;
        world
            .api
            .store(|store| store.change("pods", "zk-server-1-0", |it| it["spec"][field] = value));
        assert_eq!(fix(&world).await, "", "{field}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_disk_is_deleted_unless_the_empty_node_gets_a_new_one() {
    let world = crowded(HOSTNAME).await;
    for (field, value) in [
        ("volumeBindingMode", json!("Immediate")),
        (
            "allowedTopologies",
            json!([{"matchLabelExpressions": [{"key": HOSTNAME, "values": ["n1"]}]}]),
        ),
        ("provisioner", json!("kubernetes.io/no-provisioner")),
    ] {
        let mut class = class();
        class[field] = value;
        put(&world, "storageclasses", class);
        assert_eq!(fix(&world).await, "", "{field}");
    }
    for (size, fits) in [("7Gi", false), ("8Gi", true)] {
        let mut spare = volume("spare", HOSTNAME, "n2");
        spare["spec"]["storageClassName"] = "disks".into();
        spare["spec"]["accessModes"] = json!(["ReadWriteOnce"]);
        spare["spec"]["capacity"] = json!({"storage": size});
        put(&world, "persistentvolumes", spare);
        assert_eq!(fix(&world).await.starts_with("replace"), fits);
    }
}

#[tokio::test(start_paused = true)]
async fn a_missing_right_is_named() {
    for right in ["get nodes", "list nodes", "get persistentvolumes"] {
        let world = crowded(HOSTNAME).await;
        world.api.deny(right);
        let said = status(&world).await;
        assert!(said.contains("but not the loss of node n1"), "{said}");
        assert!(
            said.ends_with(&format!("is unknown: could not {right}\n")),
            "{said}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_zone_is_a_finding_only_if_there_are_enough_others() {
    let world = placed(["n1", "n2", "n3"], ZONE).await;
    let said = status(&world).await;
    assert!(
        said.contains("but not the loss of zone a\n") && !said.contains("info"),
        "{said}"
    );
    let log = world.api.log();
    assert!(log.lines().last().unwrap().contains("zone!=a"), "{log}");
    put(&world, "nodes", node("n4", "b"));
    assert_eq!(fix(&world).await, "");
    put(&world, "nodes", node("n5", "c"));
    assert_eq!(
        fix(&world).await,
        "replace zk --id 1 -n default && kubectl zk replace zk --id 3 -n default"
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_that_the_scheduler_avoids_does_not_count() {
    let (world, mut empty) = (crowded(HOSTNAME).await, node("n2", "a"));
    empty["spec"] = json!({"taints": [{"key": "spot", "effect": "PreferNoSchedule"}]});
    put(&world, "nodes", empty);
    assert_eq!(fix(&world).await, "");
}

#[tokio::test(start_paused = true)]
async fn no_pods_are_listed_for_two_zones() {
    let world = placed(["n1", "n2", "n3"], ZONE).await;
    put(&world, "nodes", node("n4", "b"));
    status(&world).await;
    assert!(!world.api.log().contains("spec.nodeName"));
}

#[tokio::test(start_paused = true)]
async fn a_watch_searches_the_cache_of_the_api_server_once_a_minute() {
    for (seconds, expected) in [(9, 1), (69, 2)] {
        let world = crowded(HOSTNAME).await;
        let watch = tokio::time::timeout(Duration::from_secs(seconds), world.zk("status zk -w"));
        assert!(watch.await.is_err());
        let log = world.api.log();
        let mut lists = log.lines().filter(|it| it.contains("spec.nodeName=n2"));
        assert_eq!(lists.clone().count(), expected);
        assert!(lists.all(|it| it.contains("resourceVersion=0")));
    }
}
