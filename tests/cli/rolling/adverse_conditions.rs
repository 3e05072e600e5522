//! Rolling changes under adverse conditions: an edited image, a sidecar, a lost volume, a quota, a
//! slow connection.

use std::time::Duration;

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::refusals::refused;
use crate::rolling::replace::broken;
use crate::rolling::replace::damaged;

#[tokio::test(start_paused = true)]
async fn an_image_is_not_changed_by_a_restart_or_a_replacement() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("statefulsets", "zk-server-2", |set| {
            set["spec"]["template"]["spec"]["containers"][0]["image"] = "zookeeper:9.9.9".into();
        });
    });
    insta::assert_snapshot!(refused(&world, "restart zk").await, @r"
    error: cannot restart ensemble zk: someone else changed the image of server 2, and a new pod would run it
    hint: kubectl zk update zk --force-conflicts -n default
    ");
    insta::assert_snapshot!(refused(&world, "replace zk --id 2 --yes").await, @"
    error: cannot replace server 2 of ensemble zk: someone else changed the image of server 2, and a new pod would run it
    hint: kubectl zk update zk --force-conflicts -n default
    ");
    world.zk("restart zk --id 3").await.succeeded();
    world.zk("update zk --force-conflicts").await.succeeded();
    world.zk("restart zk").await.succeeded();
}

/// An admission policy has rewritten the image of every `StatefulSet` to that of a registry mirror.
#[tokio::test(start_paused = true)]
async fn the_image_of_a_mirror_is_adopted_as_the_finding_says() {
    let world = ensemble(3, 0).await;
    for id in 1..=3 {
        world.api.store(|store| {
            store.change("statefulsets", &format!("zk-server-{id}"), |set| {
                set["spec"]["template"]["spec"]["containers"][0]["image"] =
                    "mirror.example.com/zookeeper:3.9.5".into();
            });
        });
    }
    let shown = world.zk("status zk").await.stdout;
    let (_, adopt) = shown
        .split_once("to adopt it instead: kubectl zk ")
        .unwrap();
    world.zk(adopt.lines().next().unwrap()).await.succeeded();
    assert_eq!(fix(&world, "image-differs").await, None);
    world.zk("restart zk --id 1").await.succeeded();
}

/// `update`, which reverts an image, refuses until the replacement is finished, so the two must not
/// suggest each other.
#[tokio::test(start_paused = true)]
async fn a_replacement_that_has_begun_is_not_held_up_by_an_image() {
    let (world, line) = (
        ensemble(3, 0).await,
        "replace zk --id 2 --yes --timeout 20s",
    );
    world
        .api
        .fault(Trigger::Always("delete pods"), ApiFault::Drop);
    assert_ne!(world.zk(line).await.exit.code(), 0);
    world.api.reset();
    world.api.store(|store| {
        store.change("statefulsets", "zk-server-2", |set| {
            set["spec"]["template"]["spec"]["containers"][0]["image"] = "zookeeper:3.9.4".into();
        });
    });
    world.zk(line).await.succeeded();
}

/// A pod that is not ready gets no clients, whatever its server says.
#[tokio::test(start_paused = true)]
async fn a_sidecar_that_cannot_be_pulled() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("pods", "zk-server-2-0", |pod| {
            let since = pod["metadata"]["creationTimestamp"].clone();
            let waits = json!({"waiting": {"reason": "ImagePullBackOff", "message": "no such image"}});
            let sidecar = json!({"name": "mesh", "image": "mesh", "imageID": "", "ready": false, "restartCount": 0, "state": waits});
            let containers = pod["spec"]["containers"].as_array_mut().unwrap();
            containers.insert(0, json!({"name": "mesh", "image": "mesh"}));
            let states = pod["status"]["containerStatuses"].as_array_mut().unwrap();
            states.insert(0, sidecar);
            pod["status"]["conditions"] = json!([{"type": "Ready", "status": "False", "lastTransitionTime": since}]);
        });
    });
    let shown = world.zk("status zk").await.stdout;
    let told = "send it no clients: container mesh: ImagePullBackOff: no such image";
    assert!(
        shown.starts_with("degraded") && shown.contains(told),
        "{shown}"
    );
    let before = pods(&world);
    let said = world.zk("restart zk --id 3 --timeout 1m").await;
    let why = "in time: server 2 is serving, but Kubernetes does not report it ready";
    assert!(said.stderr.contains(why), "{said}");
    assert_eq!(pods(&world), before);
}

/// The earlier failure must not block the update that fixes it.
#[tokio::test(start_paused = true)]
async fn a_quota_that_an_update_satisfies() {
    let world = World::default();
    let decide = |fate: PodOutcome| {
        let all = ["zk-server-1", "zk-server-2", "zk-server-3"];
        let each = |set| {
            world
                .api
                .store(|it| it.controllers.set_outcome(set, fate.clone()));
        };
        all.into_iter().for_each(each);
    };
    decide(PodOutcome::Denied(
        "failed quota: cpu: must specify limits.cpu",
    ));
    world.zk("create zk").await.failed();
    decide(PodOutcome::Runs);
    world.zk("update zk --cpu 1").await.succeeded();
    world.zk("create zk").await.succeeded();
    world.zk("status zk --exit-code").await.succeeded();
}

/// Probes go through the API server, so they get more time when it is slow.
#[tokio::test(start_paused = true)]
async fn a_slow_way_to_the_cluster() {
    let world = ensemble(3, 0).await;
    world.servers.delay(Duration::from_millis(1500));
    let said = refused(&world, "restart zk --dry-run").await;
    assert!(said.contains("no answer within"), "{said}");
    let told = "restart zk --dry-run --probe-timeout 10s";
    world.zk(told).await.succeeded();
    let slow = ApiFault::Slow(Duration::from_millis(700));
    world.api.fault(Trigger::Always("list pods"), slow);
    world.zk("restart zk --dry-run").await.succeeded();
    world.zk("status zk --exit-code").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_has_lost_its_volume() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("persistentvolumeclaims", "data-zk-server-2-0", |claim| {
            claim["status"]["phase"] = "Lost".into();
        });
    });
    let shown = world.zk("status zk").await.stdout;
    for told in [
        "has lost its volume\n",
        "\n  kubectl zk replace zk --id 2 -n default\n",
    ] {
        assert!(shown.contains(told), "{shown}");
    }
    world.zk("replace zk --id 2 --yes").await.succeeded();
    world.zk("status zk --exit-code").await.succeeded();
}

/// As after `kubectl delete pvc`, and the usual patch that removes its finalizer.
#[tokio::test(start_paused = true)]
async fn a_claim_that_is_gone_under_its_pod() {
    let without_claim = async |voters| {
        let world = ensemble(voters, 0).await;
        let claim = "data-zk-server-1-0";
        world
            .api
            .store(|store| store.remove("persistentvolumeclaims", claim));
        let shown = world.zk("status zk").await.stdout;
        assert!(
            shown.contains(&format!("{claim}, was deleted: its data is gone")),
            "{shown}"
        );
        let told = refused(&world, &format!("restart zk --id {voters} --yes")).await;
        assert!(told.contains("will be gone with its pod"), "{told}");
        world
    };
    for voters in [1, 3] {
        let world = without_claim(voters).await;
        let cure = fix(&world, "disk-going").await.unwrap();
        world.zk(&format!("{cure} --yes")).await.succeeded();
        if let Some(last) = fix(&world, "disk-going").await {
            assert_eq!((voters, &*last), (1, "replace zk --id 1 -n default"));
            world.zk(&format!("{last} --yes")).await.succeeded();
        }
        world.zk("status zk --exit-code").await.succeeded();
    }
}

/// The command that `status` prints for the finding of this id, without `kubectl zk`.
async fn fix(world: &World, id: &str) -> Option<String> {
    let status = world.zk("status zk -o json").await.stdout;
    let status: Value = serde_json::from_str(&status).unwrap();
    let mut findings = status["findings"].as_array()?.iter();
    let fix = findings.find(|it| it["id"] == id)?["fix"].as_str()?;
    Some(fix.strip_prefix("kubectl zk ")?.to_owned())
}

/// An unready server must not block the command that fixes it.
#[tokio::test(start_paused = true)]
async fn a_server_that_serves_and_is_not_ready() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("pods", "zk-server-2-0", |pod| {
            let since = "2020-01-01T00:00:00Z";
            pod["status"]["conditions"] =
                json!([{"type": "Ready", "status": "False", "lastTransitionTime": since}]);
        });
    });
    let restart = fix(&world, "not-ready").await.unwrap();
    assert_eq!(restart, "restart zk --id 2 -n default");
    world.zk(&restart).await.succeeded();
    world.zk("status zk --fail-on warning").await.succeeded();
}

/// As after a server lost its disk and resynced to a new one.
#[tokio::test(start_paused = true)]
async fn a_disk_that_does_not_say_whose_it_is() {
    let world = ensemble(3, 0).await;
    assert_eq!(fix(&world, "unmarked-disk").await, None);
    world.api.store(|store| {
        store.change("persistentvolumeclaims", "data-zk-server-2-0", |claim| {
            claim["metadata"]["annotations"] = json!({});
        });
    });
    let before = pods(&world);
    let create = fix(&world, "unmarked-disk").await.unwrap();
    let said = world.zk(&create).await;
    assert!(
        said.stdout.starts_with("healthy") && !said.stdout.contains("marked"),
        "{said}"
    );
    assert_eq!(fix(&world, "unmarked-disk").await, None);
    assert_eq!(pods(&world), before);
}

/// `update` waits for that server, so `replace` must not wait for `update`.
#[tokio::test(start_paused = true)]
async fn a_server_that_is_down_is_replaced_whatever_its_image() {
    let world = broken().await;
    world.api.store(damaged);
    world.api.store(|store| {
        store.change("statefulsets", "zk-server-2", |set| {
            set["spec"]["template"]["spec"]["containers"][0]["image"] = "zookeeper:3.8.6".into();
        });
    });
    world.zk("replace zk --id 2 --yes").await.succeeded();
}
