//! `check` judges the resources of the running pods, and its commands clear its findings.

use serde_json::Value;
use serde_json::json;

use crate::check::overload::result;
use crate::fake::World;
use crate::security::created;

async fn checked(world: &World, id: &str) -> Value {
    let said = world
        .zk(&format!(
            r#"check zk -o jsonpath={{.checks[?(@.id=="{id}")]}}"#
        ))
        .await;
    serde_json::from_str(&said.succeeded().stdout).unwrap()
}

async fn type_fix(world: &World, id: &str) {
    let found = checked(world, id).await;
    let fix = found["fix"].as_str().unwrap().strip_prefix("kubectl zk ");
    world.zk(fix.unwrap()).await.succeeded();
}

fn admit(world: &World, resources: Value) {
    world.api.store(|store| {
        store.change("pods", "zk-server-1-0", |pod| {
            pod["spec"]["containers"][0]["resources"] = resources;
        });
    });
}

#[tokio::test(start_paused = true)]
async fn one_update_brings_an_old_ensemble_up_to_date() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.change("configmaps", "zk", |map| {
            let text = &mut map["data"]["ensemble.json"];
            let mut intent: Value = serde_json::from_str(text.as_str().unwrap()).unwrap();
            intent.as_object_mut().unwrap().remove("defaults").unwrap();
            *text = intent.to_string().into();
        });
    });
    world.zk("update zk --force-conflicts").await.succeeded();
    for flag in ["--exit-code", "--fail-on warning", "--fail-on critical"] {
        world.zk(&format!("check zk {flag}")).await.succeeded();
    }
    for (cpu, servers) in [("10m", json!([2, 3])), ("0", json!([1, 2, 3]))] {
        admit(&world, json!({"requests": {"cpu": cpu}}));
        assert_eq!(checked(&world, "no-cpu-request").await["servers"], servers);
    }
    type_fix(&world, "old-defaults").await;
    for id in ["no-cpu-request", "old-defaults"] {
        assert_eq!(checked(&world, id).await["result"], "ok");
    }
}

#[tokio::test(start_paused = true)]
async fn the_advised_heap_fits_the_admitted_limit() {
    let (world, lowered) = (
        World::with_zk().await,
        json!({"limits": {"memory": "250Mi"}}),
    );
    admit(&world, lowered.clone());
    type_fix(&world, "heap-over-limit").await;
    admit(&world, lowered);
    assert_eq!(checked(&world, "heap-over-limit").await["result"], "ok");
}

#[tokio::test(start_paused = true)]
async fn a_claim_from_a_volume_snapshot_is_replaced_by_the_printed_command() {
    let world = created("").await;
    world.api.store(|store| {
        store.change("persistentvolumeclaims", "data-zk-server-1-0", |it| {
            it["spec"]["dataSource"] = json!({"kind": "VolumeSnapshot", "name": "nightly"});
        });
    });
    let found = result(&world, "restored-disk").await;
    assert_eq!(found["result"], "warning", "{found}");
    let fix = found["fix"].as_str().unwrap().replace("kubectl zk ", "");
    world.zk_answering("y", &fix).await.succeeded();
    assert_eq!(result(&world, "restored-disk").await["result"], "ok");
}
