//! Commands wait for pods that are merely slow, and report missing dependencies at once.

use std::time::Duration;

use serde_json::Value;
use serde_json::json;
use tempfile::NamedTempFile;
use tokio::time::Instant;

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;

const CREATING: PodOutcome = PodOutcome::Waits("ContainerCreating", "");

fn decide(world: &World, id: u8, fate: PodOutcome) {
    let set = format!("zk-server-{id}");
    world
        .api
        .store(|store| store.controllers.set_outcome(&set, fate));
}

/// Adds an event about an object, at the given second of the day.
fn event(world: &World, (kind, name): (&str, &str), second: u8, reason: &str, message: &str) {
    let level = if reason.contains("Failed") {
        "Warning"
    } else {
        "Normal"
    };
    let event = json!({"metadata": {"name": format!("{name}.{second}")}, "type": level, "reason": reason, "message": message,
        "involvedObject": {"kind": kind, "name": name}, "lastTimestamp": format!("2026-01-01T00:00:{second:02}Z")});
    world
        .api
        .store(|store| store.put("events", "default", event));
}

/// Runs a command, and lets the pod of a server start after two minutes.
async fn starting_late(world: &World, id: u8, line: &str) -> Outcome {
    let start = async {
        tokio::time::sleep(Duration::from_secs(120)).await;
        let name = format!("zk-server-{id}-0");
        world.api.store(|store| {
            store.change("pods", &name, |pod| {
                pod["spec"]["nodeName"] = "late".into();
                pod["status"] = status(&pod["spec"]["containers"][0]["name"], &PodOutcome::Runs);
            });
        });
        world.servers.reset_server(&name, true);
    };
    let began = Instant::now();
    let (outcome, took) = tokio::join!(start, async { (world.zk(line).await, began.elapsed()) }).1;
    assert!(120 <= took.as_secs(), "{outcome}");
    outcome
}

#[tokio::test(start_paused = true)]
async fn every_change_waits_for_a_node_and_for_a_registry() {
    for (fate, why) in [
        (
            PodOutcome::Unschedulable("3 Insufficient cpu"),
            "its pod cannot be scheduled: 3 Insufficient cpu",
        ),
        (
            PodOutcome::Waits("ErrImagePull", "pull QPS exceeded"),
            "cannot be pulled: pull QPS exceeded",
        ),
    ] {
        for (id, line) in [
            (2, "create zk"),
            (4, "scale zk --replicas 5"),
            (2, "restart zk --yes"),
            (2, "update zk --memory 2Gi --yes"),
            (2, "replace zk --id 2 --yes"),
        ] {
            let world = World::default();
            world.servers.set_members(Members::new(3, 0, 1));
            if line != "create zk" {
                world.zk("create zk -q").await.succeeded();
            }
            decide(&world, id, fate.clone());
            let outcome = starting_late(&world, id, line).await;
            assert!(
                outcome.succeeded().stderr.contains(why),
                "{line}: {outcome}"
            );
        }
    }
}

/// Returns the error that `create` prints when it times out.
async fn waited_for(world: &World) -> String {
    let outcome = world.zk("create zk --timeout 60s").await;
    assert_eq!(outcome.exit.code(), 124, "{outcome}");
    let error = outcome.stderr.lines().find(|it| it.starts_with("error: "));
    error.unwrap().to_owned()
}

#[tokio::test(start_paused = true)]
async fn a_claim_by_its_events() {
    let world = World::default();
    decide(
        &world,
        2,
        PodOutcome::Unschedulable("pod has unbound immediate PersistentVolumeClaims"),
    );
    world.zk("create zk --no-wait -q").await.succeeded();
    let claim = ("PersistentVolumeClaim", "data-zk-server-2-0");
    world.api.store(|store| {
        store.change("persistentvolumeclaims", claim.1, |it| {
            it["status"]["phase"] = "Pending".into();
        });
    });
    let no_class = "storageclass.storage.k8s.io \"fast\" not found";
    event(&world, claim, 1, "ProvisioningFailed", no_class);
    world.zk("create zk").await.failed();
    event(&world, claim, 2, "Provisioning", "the class exists by now");
    let why = "its disk data-zk-server-2-0 is waiting for a volume to be provisioned";
    assert!(waited_for(&world).await.contains(why));
    event(&world, claim, 3, "ProvisioningFailed", "no topology key");
    event(&world, claim, 4, "Provisioning", "the next attempt");
    assert!(
        waited_for(&world)
            .await
            .contains("is not available: no topology key")
    );
}

#[tokio::test(start_paused = true)]
async fn a_pull_by_its_events() {
    let (world, pod) = (World::default(), ("Pod", "zk-server-2-0"));
    decide(&world, 2, CREATING);
    event(&world, pod, 1, "Pulling", "Pulling image \"z\"");
    assert!(
        waited_for(&world)
            .await
            .contains("its container yet: Pulling image \"z\"")
    );

    let world = World::default();
    decide(
        &world,
        2,
        PodOutcome::Waits("ImagePullBackOff", "Back-off pulling image \"z\""),
    );
    event(
        &world,
        pod,
        1,
        "Failed",
        "Failed to pull image \"z\": toomanyrequests",
    );
    event(&world, pod, 2, "Failed", "Error: ImagePullBackOff");
    assert!(
        waited_for(&world)
            .await
            .contains("cannot be pulled: toomanyrequests")
    );
    event(
        &world,
        pod,
        3,
        "Failed",
        "Failed to pull image \"z\": not found",
    );
    let refused = world.zk("create zk").await;
    assert!(
        refused
            .failed()
            .stderr
            .contains("cannot be pulled: not found"),
        "{refused}"
    );
}

/// `create` with a pod template that has this volume.
fn with_volume(volume: &Value) -> (NamedTempFile, String) {
    let file = NamedTempFile::new().unwrap();
    let mount = json!({"name": volume["name"], "mountPath": "/more"});
    let server = json!({"name": "zookeeper", "volumeMounts": [mount]});
    let spec = json!({"volumes": [volume], "containers": [server]});
    std::fs::write(&file, json!({"spec": spec}).to_string()).unwrap();
    let line = format!(
        "create zk --timeout 60s --pod-template {}",
        file.path().display()
    );
    (file, line)
}

#[tokio::test(start_paused = true)]
async fn a_missing_secret_is_named_also_before_the_pod_has_a_node() {
    let world = World::default();
    decide(&world, 2, PodOutcome::Unschedulable("3 Insufficient cpu"));
    let (_file, line) = with_volume(&json!({"name": "jaas", "secret": {"secretName": "zk-jaas"}}));
    let outcome = world.zk(&line).await;
    let why =
        "cannot come up; server 2: its pod template names Secret zk-jaas, which does not exist\n";
    assert!(outcome.failed().stderr.contains(why), "{outcome}");
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "zk-jaas"}});
    world
        .api
        .store(|store| store.put("secrets", "default", secret));
    assert_eq!(world.zk(&line).await.exit.code(), 124);
}

/// An unreadable ConfigMap counts as missing only if the kubelet reports it so.
#[tokio::test(start_paused = true)]
async fn a_config_map_that_may_not_be_read() {
    let world = World::default();
    decide(&world, 2, CREATING);
    world
        .api
        .fault(Trigger::Always("get configmaps/rules"), ApiFault::Forbidden);
    let (_file, line) = with_volume(&json!({"name": "rules", "configMap": {"name": "rules"}}));
    assert_eq!(world.zk(&line).await.exit.code(), 124);
    let message = "MountVolume.SetUp failed for volume \"rules\" : configmap \"rules\" not found";
    event(&world, ("Pod", "zk-server-2-0"), 1, "FailedMount", message);
    let outcome = world.zk(&line).await;
    assert!(
        outcome
            .failed()
            .stderr
            .contains("names ConfigMap rules, which"),
        "{outcome}"
    );
}
