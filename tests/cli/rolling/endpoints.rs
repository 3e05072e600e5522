//! Terminating pods leave their Services before their network goes; ensembles and Roles of earlier releases keep working.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::rolling::done;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::restarted;

const LABEL: &str = "app.kubernetes.io/name";

/// The Services that select the pod of a server.
fn services_of(world: &World, id: u8) -> Vec<String> {
    let pod = world.api.object("pods", &format!("zk-server-{id}-0"));
    let labels = &pod.unwrap()["metadata"]["labels"];
    let selects = |name: &String| {
        let service = world.api.object("services", name).unwrap();
        let mut selector = service["spec"]["selector"].as_object().unwrap().iter();
        selector.all(|(key, value)| labels[key] == *value)
    };
    let names = [
        "zk-client".to_owned(),
        format!("zk-election-{id}"),
        format!("zk-peer-{id}"),
    ];
    names.into_iter().filter(selects).collect()
}

/// An ensemble as release 2efd1db made it: without a shutdown delay.
async fn earlier_ensemble() -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk("create zk --memory 2Gi -q").await.succeeded();
    world.api.store(|store| {
        store.change("configmaps", "zk", |map| {
            let text = &mut map["data"]["ensemble.json"];
            let mut intent: Value = serde_json::from_str(text.as_str().unwrap()).unwrap();
            let fields = intent.as_object_mut().unwrap();
            fields.shift_remove("shutdownDelaySeconds").unwrap();
            *text = (serde_json::to_string_pretty(&intent).unwrap() + "\n").into();
        });
    });
    world.zk("update zk --yes").await.succeeded();
    let service = world.api.object("services", "zk-client").unwrap();
    assert!(service["spec"]["selector"][LABEL].is_null());
    world.api.reset();
    world
}

#[tokio::test(start_paused = true)]
async fn a_terminating_pod_is_in_no_service_and_keeps_its_controller() {
    for line in [
        "restart zk --id 2",
        "update zk --memory 2Gi",
        "replace zk --id 2",
    ] {
        let world = ensemble(3, 0).await;
        world
            .api
            .store(|store| store.controllers.pace.ending = 1000);
        let outcome = world.zk(&format!("{line} --yes --timeout 20s")).await;
        assert_eq!(outcome.exit.code(), 124, "{outcome}");
        assert!(services_of(&world, 2).is_empty(), "{line}");
        assert_eq!(services_of(&world, 3).len(), 3, "{line}");
        let pod = world.api.object("pods", "zk-server-2-0").unwrap();
        let set = world.api.object("statefulsets", "zk-server-2").unwrap();
        let selector = set["spec"]["selector"]["matchLabels"].as_object().unwrap();
        for (key, value) in selector {
            assert_eq!(pod["metadata"]["labels"][key], *value, "{line}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_pod_that_replaces_it_stays_in_its_services() {
    let world = ensemble(3, 0).await;
    world.zk("restart zk --id 2").await.succeeded();
    assert!(done(&world).contains("patch pods/zk-server-2-0"));
    assert_eq!(services_of(&world, 2).len(), 3);
}

#[tokio::test(start_paused = true)]
async fn a_pod_whose_eviction_is_refused_stays_in_its_services() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("poddisruptionbudgets", "zk", |budget| {
            budget["spec"]["minAvailable"] = json!(3);
        });
    });
    let outcome = world.zk("restart zk --id 2 --timeout 20s").await;
    assert!(outcome.stderr.contains("Cannot evict pod"), "{outcome}");
    assert_eq!(services_of(&world, 2).len(), 3);
}

#[tokio::test(start_paused = true)]
async fn without_the_right_it_restarts_all_and_warns_once() {
    let world = ensemble(3, 0).await;
    world.api.deny("patch pods");
    let before = pods(&world);
    let outcome = world.zk("restart zk").await;
    let said = &outcome.succeeded().stderr;
    assert_eq!(said.matches("missing: patch pods").count(), 1, "{said}");
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
}

#[tokio::test(start_paused = true)]
async fn a_failed_patch_does_not_stop_the_restart() {
    let world = ensemble(3, 0).await;
    world
        .api
        .fault(Trigger::Always("patch pods"), ApiFault::Drop);
    let before = pods(&world);
    world.zk("restart zk").await.succeeded();
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
}

#[tokio::test(start_paused = true)]
async fn an_earlier_ensemble_is_not_changed_unasked() {
    let world = earlier_ensemble().await;
    let before = pods(&world);
    for line in ["create zk --memory 2Gi", "update zk", "diff zk"] {
        world.zk(line).await.succeeded();
    }
    assert_eq!(pods(&world), before);
    let other = world.zk("create zk --memory 2Gi --shutdown-delay 9s").await;
    let said = &other.failed().stderr;
    assert!(said.contains("shutdownDelay: <none> -> 9s"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn an_earlier_ensemble_gets_the_delay_by_the_command_that_is_printed() {
    let world = earlier_ensemble().await;
    let outcome = world.zk("restart zk").await;
    let said = &outcome.succeeded().stderr;
    assert_eq!(said.matches("has no shutdown delay").count(), 1, "{said}");
    assert!(!done(&world).contains("patch pods"));
    let (_, command) = said.split_once("rolling restart: kubectl zk ").unwrap();
    world.zk(command.lines().next().unwrap()).await.succeeded();
    let outcome = world.zk("restart zk").await;
    assert!(!outcome.succeeded().stderr.contains("hang"), "{outcome}");
    let pod = world.api.object("pods", "zk-server-1-0").unwrap();
    let variables = pod["spec"]["containers"][0]["env"].as_array().unwrap();
    assert!(variables.contains(&json!({"name": "ZK_LINGER", "value": "5"})));
}

#[tokio::test(start_paused = true)]
async fn a_delay_that_does_not_fit_the_grace_period_is_refused() {
    let world = ensemble(3, 0).await;
    for delay in ["0s", "1500ms", "31s"] {
        let line = format!("update zk --shutdown-delay {delay}");
        let outcome = world.zk(&line).await;
        assert_eq!(outcome.exit.code(), 2, "{outcome}");
        assert!(outcome.stderr.contains("from 1s to 30s"), "{outcome}");
    }
    assert_eq!(done(&world), "");
}
