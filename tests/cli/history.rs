//! `history`: what is recorded and what is not, the Events, and that recording fails no change.

use std::time::Duration;

use serde_json::Value;

use crate::apply::apply;
use crate::apply::document;
use crate::apply::with_file;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;

async fn recording(flags: &str) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world.api.keep_history();
    world.zk(&format!("create zk {flags}")).await.succeeded();
    world
}

async fn items(world: &World) -> Vec<Value> {
    let outcome = world.zk("history zk -o json").await;
    let list: Value = serde_json::from_str(&outcome.succeeded().stdout).unwrap();
    list["items"].as_array().unwrap().clone()
}

async fn story(world: &World) -> String {
    let line = |it: &Value| {
        let parts = [&it["user"], &it["outcome"], &it["command"], &it["steps"][0]];
        parts.map(|it| it.as_str().unwrap()).join(" | ") + "\n"
    };
    items(world).await.iter().map(line).collect()
}

fn events(world: &World) -> Vec<String> {
    let mut all = Vec::new();
    world.api.store(|store| {
        let line = |it: &Value| format!("{} {}", it["reason"], it["message"]).replace('"', "");
        all = store.of("events").map(line).collect();
    });
    all
}

/// Moves every entry this many seconds into the past.
fn age(world: &World, seconds: i64) {
    world.api.store(|store| {
        store.change("configmaps", "zk.history", |map| {
            for text in map["data"].as_object_mut().unwrap().values_mut() {
                let mut entry: Value = serde_json::from_str(text.as_str().unwrap()).unwrap();
                for time in ["started", "seen"] {
                    entry[time] = (entry[time].as_i64().unwrap() - seconds).into();
                }
                *text = entry.to_string().into();
            }
        });
    });
}

#[tokio::test(start_paused = true)]
async fn every_change_is_listed_and_nothing_else() {
    let world = recording("--tls").await;
    for line in [
        "scale zk --replicas=5",
        "scale zk --replicas=5",
        "create zk --tls --replicas 5",
        "update zk --memory 2Gi --dry-run",
        "update zk --memory 2Gi",
        "user create zk app",
        "tls rotate zk",
        "tls client zk app --secret",
        "backup zk -o /dev/null",
        "check zk",
        "delete zk --yes",
    ] {
        world.zk(line).await.succeeded();
    }
    insta::assert_snapshot!(story(&world).await, @r"
    dev | succeeded | create zk --tls=both | create the ensemble
    dev | succeeded | scale zk --replicas 5 | issue the certificate of the client ports
    dev | succeeded | update zk --memory 2Gi | save the settings: config.initLimit: 10 (default) -> 19 (default), memory: 1Gi -> 2Gi
    dev | succeeded | user create zk app | add the user to the ensemble's list
    dev | succeeded | tls rotate zk | issue the certificate of the quorum ports
    dev | succeeded | tls client zk app --secret | issue a certificate for app to Secret zk-tls-app
    dev | succeeded | delete zk | delete the ensemble, but keep its disks
    ");
    assert_eq!(events(&world).len(), 2 * 7);
    world.zk("delete zk --delete-data --yes").await.succeeded();
    assert_eq!(world.api.object("configmaps", "zk.history"), None);
    assert_eq!(
        events(&world).pop().unwrap(),
        "ChangeSucceeded dev ran: kubectl zk delete zk --delete-data"
    );
}

#[tokio::test(start_paused = true)]
async fn an_apply_is_listed_if_it_changes_something() {
    let world = World::default();
    world.api.keep_history();
    for (spec, count) in [("", 1), ("", 1), ("memory: 2Gi", 2), ("memory: 2Gi", 2)] {
        apply(&world, spec, "--yes").await.succeeded();
        assert_eq!(items(&world).await.len(), count, "{spec}");
    }
    let steps = items(&world).await[1]["steps"].to_string();
    assert!(steps.contains("memory: 1Gi -> 2Gi"), "{steps}");
}

#[tokio::test(start_paused = true)]
async fn a_failed_and_a_killed_change_are_told_apart() {
    let world = recording("").await;
    let evict = Trigger::Always("create pods/zk-server-1-0/eviction");
    world.api.fault(evict.clone(), ApiFault::Forbidden);
    world.zk("restart zk").await.failed();
    world.api.reset();
    world.api.fault(evict, ApiFault::Hangs);
    let killed = tokio::time::timeout(Duration::from_secs(25), world.zk("restart zk"));
    assert!(Box::pin(killed).await.is_err());
    let outcomes = async || world.zk("history zk -o jsonpath={..outcome}").await.stdout;
    assert_eq!(outcomes().await, "succeeded failed running");
    age(&world, 60);
    assert_eq!(outcomes().await, "succeeded failed interrupted");
    let reasons = events(&world).into_iter().skip(2);
    let reasons: Vec<_> = reasons
        .map(|it| it.replace(" dev ran: kubectl zk restart zk", ""))
        .collect();
    assert_eq!(reasons, ["ChangeStarted", "ChangeFailed", "ChangeStarted"]);
}

#[tokio::test(start_paused = true)]
async fn no_secret_is_recorded() {
    let world = recording("--token hunter2").await;
    let flags = "--jvm-flags=-Dapp.key=hunter2 --pod-annotation a/token=hunter2";
    let line = format!("--token=hunter2 update zk {flags} --config app.key=hunter2");
    world.zk(&line).await.succeeded();
    let stored = world.api.object("configmaps", "zk.history").unwrap();
    let all = format!("{stored}{:?}", events(&world));
    assert!(
        all.contains("--jvm-flags") && !all.contains("hunter2"),
        "{all}"
    );
}

#[tokio::test(start_paused = true)]
async fn only_the_last_hundred_are_kept() {
    let world = recording("").await;
    world.api.store(|store| {
        store.change("configmaps", "zk.history", |map| {
            let data = map["data"].as_object_mut().unwrap();
            let entry = data.values().next().unwrap().clone();
            data.extend((0..99).map(|it| (format!("{it:010}"), entry.clone())));
        });
    });
    world.zk("restart zk --yes").await.succeeded();
    let all = items(&world).await;
    assert_eq!(
        (all.len(), &all[99]["command"]),
        (100, &"restart zk".into())
    );
}

#[tokio::test(start_paused = true)]
async fn a_change_that_cannot_be_recorded_succeeds_and_says_so() {
    for (request, fault, said) in [
        (
            "create events",
            ApiFault::Forbidden,
            "no Event records this change; this right is missing: create events",
        ),
        (
            "patch configmaps/zk.history",
            ApiFault::Forbidden,
            "is not updated; this right is missing: patch configmaps",
        ),
        (
            "patch configmaps/zk.history",
            ApiFault::Hangs,
            "did not accept the write in time",
        ),
    ] {
        let world = recording("").await;
        world.api.fault(Trigger::Always(request), fault);
        let outcome = world.zk("restart zk").await;
        assert_eq!(
            outcome.succeeded().stderr.matches(said).count(),
            1,
            "{outcome}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn status_mentions_a_change_for_an_hour_and_a_report_has_all() {
    let world = recording("--replicas 3").await;
    age(&world, 1200);
    let status = world.zk("status zk").await.stdout;
    assert_eq!(
        status.lines().nth(1),
        Some("last change: create zk --replicas 3, 20m ago by dev, succeeded")
    );
    age(&world, 2400);
    assert!(!world.zk("status zk").await.stdout.contains("last change"));
    let file = crate::report::place("history.tgz");
    world
        .zk(&format!("report zk -o {}", file.display()))
        .await
        .succeeded();
    let files = crate::report::unpacked(&file);
    assert!(files["history.json"].contains("create zk --replicas 3"));
}

#[tokio::test(start_paused = true)]
async fn each_ensemble_of_one_apply_has_its_own_outcome() {
    let world = recording("").await;
    let other = document("image: 'zookeeper:3.4.14'").replace("name: zk", "name: other");
    let files = format!("{}\n---\n{other}", document("memory: 2Gi"));
    with_file(&world, "apply --yes", files).await.failed();
    let last = items(&world).await.pop().unwrap();
    assert!(last["command"].as_str().unwrap().starts_with("apply"));
    assert_eq!(last["outcome"], "succeeded");
}
