//! The cluster IPs of the servers' Services are recorded before any server is created, and reused
//! when a Service is recreated.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

fn written(world: &World) -> String {
    let map = world.api.object("configmaps", "zk-addresses").unwrap();
    map["data"]["addresses"].as_str().unwrap().to_owned()
}

fn address(world: &World, id: u8) -> Value {
    let service = world.api.object("services", &format!("zk-peer-{id}"));
    service.unwrap()["spec"]["clusterIP"].clone()
}

/// An ensemble in which server 2 has a recorded address but no Service.
async fn without_service() -> World {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.change("configmaps", "zk-addresses", |map| {
            let text = map["data"]["addresses"].as_str().unwrap();
            map["data"]["addresses"] = text.replace("10.96.0.2", "10.96.77.2").into();
        });
        store.remove("services", "zk-peer-2");
    });
    world
}

#[tokio::test(start_paused = true)]
async fn addresses_are_written_before_servers_start() {
    let world = World::default();
    world.zk("create zk").await.succeeded();
    let changes = world.api.changes();
    let at = |what: &str| changes.find(what).unwrap_or_else(|| panic!("no {what}"));
    assert!(at("patch services/zk-election-3") < at("patch configmaps/zk-addresses"));
    assert!(at("patch configmaps/zk-addresses") < at("patch statefulsets/zk-server-1"));
    assert!(written(&world).contains("ZK_PEER_3_SERVICE_HOST=10.96.0.3\n"));
    world.api.reset();
    world.zk("create zk").await.succeeded();
    assert!(
        !world.api.changes().contains("zk-addresses"),
        "it is as it was"
    );
}

#[tokio::test(start_paused = true)]
async fn a_service_that_is_made_again_asks_for_its_own() {
    for line in ["create zk", "update zk"] {
        let world = without_service().await;
        world.zk(line).await.succeeded();
        assert_eq!(address(&world, 2), "10.96.77.2", "{line}");
        assert!(written(&world).contains("ZK_PEER_2_SERVICE_HOST=10.96.77.2\n"));
    }
}

/// The address now belongs to another Service, or is outside every range.
#[tokio::test(start_paused = true)]
async fn a_service_takes_a_new_address_if_its_old_one_is_refused() {
    for line in ["create zk", "update zk"] {
        let world = without_service().await;
        let taken = ApiFault::Status(422, "Invalid");
        world.api.fault(
            Trigger::Once("patch services/zk-peer-2 fieldManager"),
            taken,
        );
        world.zk(line).await.succeeded();
        assert_eq!(address(&world, 2), "10.96.0.2", "{line}");
        assert!(written(&world).contains("ZK_PEER_2_SERVICE_HOST=10.96.0.2\n"));
    }
}

/// `zk-addresses` is also the name of the intent ConfigMap of an ensemble called `zk-addresses`.
#[tokio::test(start_paused = true)]
async fn an_unrelated_config_map_is_not_overwritten() {
    let world = World::default();
    let theirs = json!({"metadata": {"name": "zk-addresses", "labels": {"app.kubernetes.io/instance": "zk-addresses", "app.kubernetes.io/managed-by": "kubectl-zk"}}, "data": {"ensemble.json": "{}"}});
    world
        .api
        .store(|store| store.put("configmaps", "default", theirs.clone()));
    let outcome = world.zk("create zk").await;
    let why = "ConfigMap zk-addresses already exists, but is not part of this ensemble";
    assert!(outcome.failed().stderr.contains(why), "{outcome}");
    assert_eq!(world.api.applied_changes(), "", "nothing was touched");
    let map = world.api.object("configmaps", "zk-addresses").unwrap();
    assert_eq!(map["data"], theirs["data"]);
    assert!(world.api.object("statefulsets", "zk-server-1").is_none());
}

#[tokio::test(start_paused = true)]
async fn edited_addresses_are_reported_and_restored() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.change("configmaps", "zk-addresses", |map| {
            map["data"]["addresses"] =
                "ZK_NAMESPACE=default\nZK_PEER_1_SERVICE_HOST=10.9.9.9\n".into();
        });
    });
    let status = world.zk("status zk").await;
    let told = "ConfigMap zk-addresses has a missing or outdated address for servers 1, 2 and 3";
    assert!(status.stdout.contains(told), "{status}");
    let diff = world.zk("diff zk").await;
    assert!(diff.stdout.contains("configmap/zk-addresses"), "{diff}");
    world.zk("update zk --force-conflicts").await.succeeded();
    assert!(written(&world).contains("ZK_PEER_2_SERVICE_HOST=10.96.0.2\n"));
    world.zk("diff zk").await.succeeded();
}

/// Like every other object that lost its labels.
#[tokio::test(start_paused = true)]
async fn missing_labels_are_reported_and_restored() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.change("configmaps", "zk-addresses", |map| {
            let labels = map["metadata"]["labels"].as_object_mut().unwrap();
            labels.remove("app.kubernetes.io/instance");
        });
    });
    let status = world.zk("status zk").await;
    let told = "ConfigMap zk-addresses is missing or does not have the ensemble's labels";
    assert!(status.stdout.contains(told), "{status}");
    world.zk("update zk --force-conflicts").await.succeeded();
    let map = world.api.object("configmaps", "zk-addresses").unwrap();
    assert_eq!(
        map["metadata"]["labels"]["app.kubernetes.io/instance"],
        "zk"
    );
    assert!(world.zk("status zk").await.stdout.starts_with("healthy"));
}

/// After this command reads the Services, another recreates one and records its address first.
#[tokio::test(start_paused = true)]
async fn stale_addresses_do_not_overwrite_newer_ones() {
    let world = without_service().await;
    let other = ApiFault::Meanwhile(|store| {
        store.change("services", "zk-peer-3", |it| {
            it["spec"]["clusterIP"] = "10.96.88.3".into();
        });
        store.change("configmaps", "zk-addresses", |map| {
            let text = map["data"]["addresses"].as_str().unwrap();
            map["data"]["addresses"] = text.replace("10.96.0.3", "10.96.88.3").into();
            map["metadata"]["resourceVersion"] = "9999".into();
        });
    });
    world.api.store(|store| {
        store.change("configmaps", "zk-addresses", |map| {
            let text = map["data"]["addresses"].as_str().unwrap();
            map["data"]["addresses"] = text.replace("10.96.0.1", "10.9.9.9").into();
        });
    });
    world
        .api
        .fault(Trigger::Once("patch configmaps/zk-addresses"), other);
    let first = world.zk("create zk").await;
    assert!(
        written(&world).contains("ZK_PEER_3_SERVICE_HOST=10.96.88.3\n"),
        "{first}"
    );
    world.zk("create zk").await;
    assert!(written(&world).contains("ZK_PEER_1_SERVICE_HOST=10.96.0.1\n"));
    assert!(written(&world).contains("ZK_PEER_3_SERVICE_HOST=10.96.88.3\n"));
}
