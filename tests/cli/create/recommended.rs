//! The CPU request and the tuned settings of new ensembles, and `--metrics`.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;

fn pod(world: &World, name: &str) -> Value {
    let set = world
        .api
        .object("statefulsets", &format!("{name}-server-1"));
    set.unwrap()["spec"]["template"]["spec"].clone()
}

/// The CPU request and limit.
fn cpu(world: &World, name: &str) -> Value {
    let resources = &pod(world, name)["containers"][0]["resources"];
    json!([resources["requests"]["cpu"], resources["limits"]["cpu"]])
}

/// The value of a key in the servers' `zoo.cfg`.
fn setting(world: &World, key: &str) -> Option<String> {
    let pod = pod(world, "zk");
    let mut volumes = pod["volumes"].as_array().unwrap().iter();
    let name = &volumes.find(|it| it["name"] == "config").unwrap()["configMap"]["name"];
    let map = world
        .api
        .object("configmaps", name.as_str().unwrap())
        .unwrap();
    let mut lines = map["data"]["zoo.cfg"].as_str().unwrap().lines();
    lines.find_map(|line| Some(line.strip_prefix(key)?.strip_prefix('=')?.to_owned()))
}

async fn created(flags: &str) -> World {
    let world = World::default();
    world
        .zk(format!("create zk {flags}").trim())
        .await
        .succeeded();
    world
}

fn add(world: &World, resource: &str, spec: &Value) {
    let object = json!({"metadata": {"name": "cpu"}, "spec": spec});
    world
        .api
        .store(|store| store.put(resource, "default", object));
}

fn add_limit_range(world: &World, request: &str, limit: &str) {
    let item =
        json!({"type": "Container", "defaultRequest": {"cpu": request}, "default": {"cpu": limit}});
    add(world, "limitranges", &json!({"limits": [item]}));
}

#[tokio::test(start_paused = true)]
async fn flags_replace_the_default_request() {
    for (flags, expected) in [
        ("--memory 2Gi", json!(["250m", null])),
        ("--cpu 1", json!(["1", null])),
        ("--cpu 0", json!([null, null])),
        ("--cpu-limit 100m", json!([null, "100m"])),
        ("--cpu-limit 2", json!([null, "2"])),
    ] {
        let world = created(flags).await;
        assert_eq!(cpu(&world, "zk"), expected, "create {flags}");
        world.zk(&format!("create zk {flags}")).await.succeeded();
        let world = created("").await;
        world
            .zk(&format!("update zk --yes {flags}"))
            .await
            .succeeded();
        assert_eq!(cpu(&world, "zk"), expected, "update {flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_update_removes_the_default_request() {
    let world = created("").await;
    let refused = world.zk("create zk --cpu 0").await;
    assert!(
        refused.stderr.contains("cpu: 250m (default) -> 0"),
        "{refused}"
    );
    world.zk("update zk --yes --unset cpu").await.succeeded();
    assert_eq!(cpu(&world, "zk"), json!([null, null]));
    world.zk("update zk --yes --undo").await.succeeded();
    assert_eq!(cpu(&world, "zk"), json!(["250m", null]));
}

#[tokio::test(start_paused = true)]
async fn the_request_fits_the_namespace_and_then_stays() {
    let world = World::default();
    add(
        &world,
        "resourcequotas",
        &json!({"hard": {"requests.cpu": "600m"}}),
    );
    let first = world.zk("create zk --memory 2Gi").await;
    assert!(
        first.stderr.contains("100m of CPU instead of 250m"),
        "{first}"
    );
    add_limit_range(&world, "50m", "50m");
    let again = world.zk("create zk --memory 2Gi").await;
    again.succeeded();
    assert!(!again.stderr.contains("CPU"), "{again}");
    assert_eq!(cpu(&world, "zk"), json!(["100m", null]));
    world.zk("create other").await.succeeded();
    assert_eq!(cpu(&world, "other"), json!([null, null]));
}

#[tokio::test(start_paused = true)]
async fn without_the_right_to_read_limit_ranges_a_hint_adds_the_request() {
    let world = World::default();
    world.api.deny("list limitranges");
    let said = world.zk("create zk").await;
    said.succeeded();
    assert!(said.stderr.contains("missing: list limitranges"), "{said}");
    assert_eq!(cpu(&world, "zk"), json!([null, null]));
    type_hint(&world, &said.stderr, "to add it later").await;
    assert_eq!(cpu(&world, "zk"), json!(["250m", null]));
}

#[tokio::test(start_paused = true)]
async fn flags_that_omit_the_request_of_retained_disks_keep_it() {
    let world = created("--cpu 1").await;
    world.zk("delete zk --yes").await.succeeded();
    world.zk("create zk --memory 2Gi").await.succeeded();
    assert_eq!(cpu(&world, "zk"), json!(["1", null]));
}

async fn type_hint(world: &World, stderr: &str, purpose: &str) {
    let (_, rest) = stderr
        .split_once(&format!("{purpose}: kubectl zk "))
        .unwrap();
    let line = format!("{} --yes", rest.lines().next().unwrap());
    world.zk(&line).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_users_settings_override_the_tuned_ones() {
    let threads = "commitProcessor.numWorkerThreads";
    for (flags, key, expected) in [
        ("", "syncLimit", Some("2")),
        ("", "tickTime", Some("2000")),
        ("--config syncLimit=7", "syncLimit", Some("7")),
        ("--config tickTime=500", "syncLimit", Some("5")),
        ("", threads, Some("0")),
        ("--cpu 4", threads, None),
        (
            &format!("--jvm-flags=-Dzookeeper.{threads}=8"),
            threads,
            None,
        ),
    ] {
        let world = created(flags).await;
        assert_eq!(setting(&world, key).as_deref(), expected, "{flags}");
    }
    let world = created("--config syncLimit=7").await;
    world.zk("update zk --yes --unset config").await.succeeded();
    assert_eq!(setting(&world, "syncLimit").unwrap(), "2");
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_of_an_earlier_release_gets_no_new_default() {
    let world = created("--memory 2Gi").await;
    let mut map = world.api.object("configmaps", "zk").unwrap();
    let stored = &mut map["data"]["ensemble.json"];
    let mut intent: Value = serde_json::from_str(stored.as_str().unwrap()).unwrap();
    intent.as_object_mut().unwrap().remove("defaults").unwrap();
    *stored = intent.to_string().into();
    world
        .api
        .store(|store| store.put("configmaps", "default", map));
    for line in [
        "update zk --yes --memory 3Gi",
        "create zk --memory 3Gi",
        "update zk --yes --unset config",
    ] {
        world.zk(line).await.succeeded();
        assert_eq!(cpu(&world, "zk"), json!([null, null]), "{line}");
        assert_eq!(setting(&world, "syncLimit").unwrap(), "5", "{line}");
    }
}

#[tokio::test(start_paused = true)]
async fn monitoring_says_how_to_turn_the_metrics_on() {
    let exports = |world: &World| {
        let has_port = pod(world, "zk").to_string().contains("7000");
        let provider = setting(world, "metricsProvider.className").unwrap();
        (has_port, provider.contains("Prometheus"))
    };
    let world = created("--metrics=false").await;
    world.zk("update zk --yes --unset config").await.succeeded();
    assert_eq!(exports(&world), (false, false));
    let said = world.zk("monitoring zk").await;
    type_hint(&world, &said.failed().stderr, "with a rolling restart").await;
    assert_eq!(exports(&world), (true, true));
}
