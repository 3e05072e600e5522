//! Retained volumes that have outlived their claims, or their whole namespace.

use base64::prelude::*;
use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::restore::pasting::CLAIMS;
use crate::restore::pasting::add_volume;
use crate::restore::pasting::first_command;
use crate::restore::pasting::paste;

const REPAIR: &str = "kubectl zk repair zk --quorum";

fn released_at(time: impl Into<Value>) -> Value {
    json!({"status": {"lastPhaseTransitionTime": time.into()}})
}

fn released(ids: &[u8]) -> World {
    let world = World::default();
    for id in ids {
        add_volume(
            &world,
            &format!("v{id}"),
            *id,
            &released_at("2026-05-05T10:00:00Z"),
        );
    }
    world
}

#[tokio::test(start_paused = true)]
async fn status_leads_to_an_ensemble_on_the_latest_volumes() {
    let world = released(&[1, 2, 3]);
    for (name, id) in [("replaced", 2), ("removed", 5)] {
        add_volume(&world, name, id, &released_at("2026-04-05T10:00:00Z"));
    }
    add_volume(
        &world,
        "other",
        4,
        &json!({"spec": {"claimRef": {"namespace": "other"}}}),
    );
    assert!(
        paste(&world)
            .await
            .starts_with("kubectl patch pv v1 v2 v3 -p")
    );
    // Either would found an empty ensemble.
    for flags in ["--storage 3Gi", "--storage 2Gi --replicas 7"] {
        world.zk(&format!("create zk {flags}")).await.failed();
    }
    insta::assert_snapshot!(paste(&world).await, @"kubectl create namespace default && kubectl zk create zk --replicas 3 --storage 2Gi --storage-class local --no-wait");
}

#[tokio::test(start_paused = true)]
async fn a_minority_of_the_volumes_is_named_but_not_offered() {
    let world = released(&[3]);
    let said = world.zk("status zk").await;
    assert!(
        said.stderr.contains("v3") && !said.stderr.contains("patch"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn create_and_apply_name_the_volumes() {
    let world = released(&[1, 2, 3]);
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, World::with_zk().await.zk("export zk").await.stdout).unwrap();
    let apply = format!("apply -f {} --bootstrap=false", file.path().display());
    let said = world.zk(&apply).await;
    assert!(said.failed().stderr.contains("patch pv v1"), "{said}");
    world.zk_answering("n", "create zk").await.failed();
    let said = world.zk("create zk").await;
    assert!(said.failed().stderr.contains("--yes"), "{said}");
    assert_eq!(world.api.applied_changes(), "");
    let said = world.zk("create zk --yes").await;
    assert!(said.succeeded().stderr.contains("v1"), "{said}");
}

fn uuid(world: &World) -> String {
    let secret = world.api.object("secrets", "zk-identity").unwrap();
    let uuid = BASE64_STANDARD.decode(secret["data"]["ensemble"].as_str().unwrap());
    String::from_utf8(uuid.unwrap()).unwrap()
}

/// An ensemble whose servers refuse disks with these owners. A server without one is in election.
async fn refusing(flags: &str, owners: [&str; 3]) -> World {
    let world = World::default();
    world.zk(&format!("create zk {flags}")).await.succeeded();
    for (id, owner) in (1..).zip(owners) {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
        let why = format!(
            "this disk belongs to '{owner}', not to '{} {id}'",
            uuid(&world)
        );
        let container = format!("zookeeper-server-{id}").into();
        let ended = status(&container, &PodOutcome::Ended(78, why.leak()));
        let mut electing = status(&container, &PodOutcome::Runs);
        electing["conditions"][0]["status"] = "False".into();
        electing["containerStatuses"][0]["ready"] = false.into();
        let state = if owner.is_empty() { electing } else { ended };
        let pod = format!("zk-server-{id}-0");
        world
            .api
            .store(|store| store.change("pods", &pod, |it| it["status"] = state));
    }
    world
}

#[tokio::test(start_paused = true)]
async fn a_repair_asks_and_takes_the_uuid_of_the_disks() {
    for third in ["a 3", ""] {
        let world = refusing("--no-wait", ["a 1", "a 2", third]).await;
        world.api.reset();
        let said = world.zk("repair zk --quorum --dry-run").await;
        let is_named = said
            .succeeded()
            .stderr
            .contains("server 3 has never served");
        assert_eq!(is_named, third.is_empty(), "{said}");
        world.zk("repair zk --quorum --yes").await.failed();
        assert_eq!(world.api.applied_changes(), "");
        let serve = ApiFault::Meanwhile(|store| store.controllers.zoo.size(3));
        world.api.fault(Trigger::Once("delete statefulsets"), serve);
        assert_eq!(paste(&world).await, REPAIR);
        assert_eq!(uuid(&world), "a");
        let deleted = world
            .api
            .applied_changes()
            .matches("delete persistentvol")
            .count();
        assert_eq!(deleted, usize::from(third.is_empty()));
    }
}

#[tokio::test(start_paused = true)]
async fn fenced_mixed_swapped_and_too_few_disks_are_not_offered() {
    for (flags, owners) in [
        ("", ["", "a 2", "a 3"]),
        ("--no-wait", ["b 1", "a 2", "a 3"]),
        ("--no-wait", ["a 2", "a 1", "a 3"]),
        ("--no-wait", ["a 1", "", ""]),
    ] {
        let world = refusing(flags, owners).await;
        let said = world.zk("repair zk --quorum --dry-run").await;
        assert!(!said.stderr.contains("UUID a"), "{owners:?}: {said}");
    }
}

#[tokio::test(start_paused = true)]
async fn servers_on_empty_claims_get_their_volumes_back() {
    for (restarts, is_offered) in [(0, true), (1, false)] {
        let world = World::with_zk().await;
        for id in 1..=3 {
            let (claim, pod) = (
                format!("data-zk-server-{id}-0"),
                format!("zk-server-{id}-0"),
            );
            let new = format!("new{id}");
            world.api.store(|store| {
                store.kubectl(&["delete", "persistentvolumeclaim", &claim]);
                store.kubectl(&["delete", "pod", &pod]);
                store.change(CLAIMS, &claim, |it| it["spec"]["volumeName"] = json!(new));
                store.change("pods", &pod, |it| {
                    it["status"]["conditions"][0]["status"] = "False".into();
                    it["status"]["containerStatuses"][0]["ready"] = false.into();
                    // An earlier container may have served.
                    it["status"]["containerStatuses"][0]["restartCount"] = restarts.into();
                });
            });
            world
                .servers
                .set_behaviour(id, Behaviour::Electing(usize::MAX));
            let claim = world.api.object(CLAIMS, &claim).unwrap();
            let then = released_at(claim["metadata"]["creationTimestamp"].clone());
            add_volume(&world, &format!("v{id}"), id, &then);
            add_volume(&world, &new, id, &json!({"status": {"phase": "Bound"}}));
        }
        let line = first_command(&world).await;
        assert_eq!(
            line.contains("patch pv v1 v2 v3 new1 new2 new3"),
            is_offered,
            "{line}"
        );
        for (id, guard) in (1..=3).zip(line.split(" && ")).filter(|_| is_offered) {
            let name = format!("data-zk-server-{id}-0");
            assert!(
                guard.starts_with(&format!("kubectl patch pvc {name} ")),
                "{line}"
            );
            let claim = world.api.object(CLAIMS, &name).unwrap();
            for field in ["uid", "resourceVersion"] {
                let same = format!(r#""{field}":{}"#, claim["metadata"][field]);
                assert!(guard.contains(&same), "{line}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_may_have_served_is_not_empty() {
    let world = refusing("--no-wait", ["a 1", "a 2", ""]).await;
    world.api.store(|store| {
        store.change("pods", "zk-server-3-0", |it| {
            it["status"]["containerStatuses"][0]["restartCount"] = 1.into();
        });
    });
    let said = world.zk("repair zk --quorum --dry-run").await;
    assert!(!said.stderr.contains("takes UUID a"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_volume_that_was_released_late_does_not_hide_the_others() {
    let world = released(&[2, 3]);
    add_volume(&world, "v1", 1, &released_at("2026-05-05T10:11:00Z"));
    let said = world.zk("status zk").await;
    assert!(
        said.stderr.contains("if it consisted of server 1 "),
        "{said}"
    );
    assert!(paste(&world).await.contains("patch pv v1 v2 v3 -p"));
    assert!(paste(&world).await.contains("--replicas 3"));
}
