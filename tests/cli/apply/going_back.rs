//! A bad change reaches one server, and every way back from it works.

mod matrix;

use crate::security::created_unprotected;
use std::time::Duration;

use super::*;

const PENDING: PodOutcome = PodOutcome::Unschedulable("Insufficient memory");
const CRASHES: PodOutcome = PodOutcome::Ended(78, "it cannot start");
const DAMAGED: PodOutcome = PodOutcome::Ended(
    1,
    "java.lang.RuntimeException: Unable to run quorum server \n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)\nCaused by: java.io.IOException: The current epoch, 1, is older than the last zxid, 17179869184\n",
);

/// Server 1 leads, so server 2 is the first to restart.
async fn serving(voters: u8, spec: &str) -> World {
    let world = empty(voters);
    let spec = format!("replicas: {voters}, {spec}");
    apply(&world, &spec, "--yes --release 1").await.succeeded();
    world.servers.members(|it| it.needs_quorum = true);
    // The recorded client would seem to use every port.
    world.servers.respond_with("10.99.0.1", "127.0.0.1".into());
    world
}

fn new_pods_end_as(world: &World, outcome: PodOutcome) {
    world
        .api
        .store(|it| it.controllers.set_new_template_outcome(outcome));
}

/// Returns the servers whose StatefulSets have had a new template since `new_pods_end_as`.
fn reached(world: &World) -> Vec<u8> {
    let mut sets = Vec::new();
    world
        .api
        .store(|it| sets = it.controllers.sets_with_new_template());
    let id = |set: &String| set.trim_start_matches("zk-server-").parse().unwrap();
    sets.iter().map(id).collect()
}

fn pod_key(id: u8) -> (String, String, String) {
    ("pods".into(), "default".into(), format!("zk-server-{id}-0"))
}

/// Deletes a server's pod. Its successors with the old template end as `outcome`.
fn lose_pod(world: &World, id: u8, outcome: PodOutcome) {
    world.api.store(|it| {
        it.controllers
            .set_outcome(&format!("zk-server-{id}"), outcome);
        it.remove_pod(&pod_key(id));
    });
}

/// Runs a command, and calls `event` as soon as `is_due` holds.
async fn meanwhile(
    command: impl Future<Output = Outcome>,
    is_due: impl Fn() -> bool,
    event: impl FnOnce(),
) -> Outcome {
    let mut command = Box::pin(command);
    while !is_due() {
        if let Ok(outcome) = tokio::time::timeout(Duration::from_millis(50), &mut command).await {
            panic!("the command ended too early: {outcome}");
        }
    }
    event();
    command.await
}

fn is_updating(world: &World) -> bool {
    !annotation(world, "updating").is_null()
}

#[tokio::test(start_paused = true)]
async fn status_and_diff_show_an_unfinished_update() {
    let world = serving(3, "").await;
    new_pods_end_as(&world, CRASHES);
    let update = "update zk --image zookeeper:3.9.6 --config tickTime=3000 --memory 2Gi --sasl";
    world.zk(update).await.failed();
    assert_eq!(reached(&world), [2]);
    let status = world.zk("status zk").await.to_string();
    assert!(status.contains("1 and 3 have not been updated"), "{status}");
    assert!(!status.contains("--force-conflicts"), "{status}");
    assert_says(&world.zk("diff zk").await, "an update is not finished");
}

#[tokio::test(start_paused = true)]
async fn repeating_a_bad_update_reaches_no_further_server() {
    let world = serving(3, "").await;
    new_pods_end_as(&world, PENDING);
    let update = "update zk --memory 640Gi --timeout 20s";
    world.zk(update).await;
    world.zk(update).await;
    world.zk("create zk --memory 640Gi --timeout 20s").await;
    lose_pod(&world, 3, PodOutcome::Waits("ContainerCreating", ""));
    world.zk(update).await;
    assert_eq!(reached(&world), [2]);
}

#[tokio::test(start_paused = true)]
async fn a_new_command_during_an_outage_reaches_the_servers_that_are_down() {
    let world = serving(5, "").await;
    new_pods_end_as(&world, PodOutcome::Runs);
    world.api.store(|it| it.controllers.pace.starting = 5);
    let update = || world.zk("update zk --memory 2Gi --timeout 100s");
    let crash = || (3..=5).for_each(|id| lose_pod(&world, id, CRASHES));
    meanwhile(update(), || 5 < pod_starts(&world), crash).await;
    assert_eq!(reached(&world), [2]);
    update().await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn each_tls_stage_is_tried_by_one_server() {
    for stage in 1..=2 {
        let world = created_unprotected("").await;
        world.api.store(|it| it.controllers.pace.starting = 5);
        let has_ended = || pod_starts(&world) == 3 + 3 * stage;
        let update = world.zk("update zk --tls");
        meanwhile(update, has_ended, || new_pods_end_as(&world, CRASHES))
            .await
            .failed();
        assert_eq!(reached(&world), [2]);
        world.zk("update zk --undo --force").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_never_served_is_no_evidence_for_the_guard() {
    for voters in [1, 3] {
        let world = serving(voters, "memory: 256Mi").await;
        set_data_size(&world, 70);
        new_pods_end_as(&world, PENDING);
        world.zk("update zk --memory 640Gi --timeout 20s").await;
        let more = world.zk("update zk --memory 266Mi --dry-run").await;
        assert!(!more.succeeded().stderr.contains("heap"), "{more}");
        assert_says(
            &world.zk("update zk --memory 250Mi --dry-run").await,
            "heap",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn going_back_needs_consent_only_after_a_server_has_served() {
    for (failing, exit) in [(2, Exit::Success), (3, Exit::Failure)] {
        let world = serving(3, "memory: 256Mi").await;
        set_data_size(&world, 70);
        let set = format!("zk-server-{failing}");
        world
            .api
            .store(|it| it.controllers.set_outcome(&set, CRASHES));
        let update = "update zk --memory 2Gi --sasl";
        world.zk(update).await.failed();
        world
            .api
            .store(|it| it.controllers.set_outcome(&set, PodOutcome::Runs));
        let back = apply(&world, "memory: 256Mi", "--dry-run").await;
        assert_eq!(back.exit, exit, "{back}");
        apply(&world, "memory: 256Mi", "--weaken-security --yes")
            .await
            .succeeded();
    }
}

const NAMES_SECRET: &str = "replicas: 1, podTemplate: {spec: {containers: [{name: zookeeper, env: [{name: A, valueFrom: {secretKeyRef: {name: new, key: a}}}]}]}}";

/// Applies a template whose Secret disappears once the only server has stopped.
async fn lose_secret(world: &World, flags: &str) -> Outcome {
    put_secret(world, "new", &[("a", "b")]);
    let waits = PodOutcome::Waits("CreateContainerConfigError", "secret \"new\" not found");
    new_pods_end_as(world, waits);
    let update = apply(world, NAMES_SECRET, flags);
    let has_stopped = || 1 < pod_starts(world);
    meanwhile(update, has_stopped, || remove(world, "secrets/new")).await
}

#[tokio::test(start_paused = true)]
async fn a_missing_secret_does_not_block_the_change_that_removes_it() {
    let world = serving(1, "").await;
    lose_secret(&world, "").await.failed();
    for flags in ["--undo", "--unset pod-template --cpu 1"] {
        let line = format!("update zk {flags} --dry-run");
        world.zk(&line).await.succeeded();
    }
    apply(&world, "replicas: 1", "").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_revert_is_dropped_once_the_server_serves() {
    let world = serving(1, "").await;
    let is_reverting = || 1 < pod_starts(&world) && !intent(&world).contains("secretKeyRef");
    let arrive = || {
        put_secret(&world, "new", &[("a", "b")]);
        world.api.store(|it| it.start_pod(&pod_key(1)));
    };
    meanwhile(lose_secret(&world, "--release 2"), is_reverting, arrive)
        .await
        .succeeded();
    apply(&world, NAMES_SECRET, NIGHT).await.succeeded();
    assert!(intent(&world).contains("secretKeyRef") && !is_updating(&world));
    assert_eq!(pod_starts(&world), 2);
}

#[tokio::test(start_paused = true)]
async fn a_damaged_disk_is_not_the_fault_of_any_file() {
    let world = serving(3, "").await;
    world
        .api
        .store(|it| it.controllers.set_outcome("zk-server-2", DAMAGED));
    let release = apply(&world, "memory: 2Gi", "--release 2").await;
    assert_says(release.failed(), "kubectl zk replace zk --id 2");
    assert!(!release.stderr.contains("revert the file"), "{release}");
    assert!(intent(&world).contains("2Gi"), "{release}");
    for (spec, id) in [("", 1), ("", 3), ("serviceAnnotations: {a: b}", 4)] {
        let flags = format!("--release {id}");
        apply(&world, spec, &flags).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_that_loads_its_data_is_not_reverted() {
    let world = serving(3, "").await;
    new_pods_end_as(&world, PENDING);
    let load = || {
        world.api.store(|it| {
            it.start_pod(&pod_key(2));
            it.change("pods", "zk-server-2-0", |pod| {
                pod["status"]["conditions"][0]["status"] = "False".into();
                pod["status"]["containerStatuses"][0]["ready"] = false.into();
            });
        });
        world.servers.set_behaviour(2, Behaviour::Hangs);
    };
    let release = || apply(&world, "memory: 2Gi", "--release 2 --timeout 60s");
    let late = meanwhile(release(), || 3 < pod_starts(&world), load).await;
    assert_eq!((late.exit.code(), pod_starts(&world)), (124, 4), "{late}");
    new_pods_end_as(&world, PodOutcome::Runs);
    world.api.store(|it| it.start_pod(&pod_key(2)));
    release().await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_revert_keeps_an_unfinished_change_with_which_the_servers_served() {
    let world = serving(3, "").await;
    lose_pod(&world, 3, PENDING);
    let manual = world.zk("update zk --label a=b --timeout 20s").await;
    assert!(is_updating(&world), "{manual}");
    let before = intent(&world);
    new_pods_end_as(&world, CRASHES);
    apply(&world, "labels: {a: b}, cpu: 1", "--release 2")
        .await
        .failed();
    assert_eq!(intent(&world), before);
}

#[tokio::test(start_paused = true)]
async fn a_release_that_began_in_an_outage_has_nothing_to_restore() {
    let world = serving(1, "").await;
    lose_pod(&world, 1, CRASHES);
    apply(&world, "replicas: 1, memory: 2Gi", "--release 2")
        .await
        .failed();
    assert!(intent(&world).contains("2Gi"));
    // Once the cure works, it is what the next release returns to.
    world.api.store(|it| it.start_pod(&pod_key(1)));
    apply(&world, "replicas: 1, memory: 3Gi", "--release 3")
        .await
        .failed();
    assert!(intent(&world).contains("2Gi"));
}

#[tokio::test(start_paused = true)]
async fn going_back_fails_only_for_a_server_that_served_before() {
    for (was_down, exit) in [(true, Exit::Success), (false, Exit::Failure)] {
        let world = serving(3, "").await;
        if was_down {
            lose_pod(&world, 2, CRASHES);
        }
        world
            .api
            .store(|it| it.controllers.set_outcome("zk-server-2", CRASHES));
        world.zk("update zk --memory 2Gi").await.failed();
        let back = world.zk("update zk --memory 1Gi").await;
        assert_eq!(back.exit, exit, "{back}");
    }
}

#[tokio::test(start_paused = true)]
async fn settings_whose_secret_is_gone_are_not_restored() {
    let world = serving(1, "").await;
    put_secret(&world, "new", &[("a", "b")]);
    apply(&world, NAMES_SECRET, "").await.succeeded();
    remove(&world, "secrets/new");
    new_pods_end_as(&world, PENDING);
    let release = apply(&world, "replicas: 1, cpu: 1", "--release 2 --timeout 9s").await;
    assert_says(&release, "the earlier settings are not restored");
    assert!(!intent(&world).contains("secretKeyRef"));
}

#[tokio::test(start_paused = true)]
async fn the_earlier_flags_keep_grown_disks() {
    let world = applied("").await;
    new_pods_end_as(&world, CRASHES);
    world
        .zk("update zk --memory 2Gi --storage 20Gi")
        .await
        .failed();
    let back = world.zk("update zk --memory 1Gi --storage 8Gi").await;
    assert_says(back.succeeded(), "the disks stay at 20Gi");
}

#[tokio::test(start_paused = true)]
async fn the_earlier_flags_cancel_an_expansion_that_has_not_begun() {
    let world = applied("").await;
    let before = intent(&world);
    let update = world.zk("update zk --storage 800Gi");
    let reject = |it: &mut Store| {
        for id in 1..=3 {
            it.change(
                "persistentvolumeclaims",
                &format!("data-zk-server-{id}-0"),
                |claim| {
                    claim["spec"]["resources"]["requests"]["storage"] = "8Gi".into();
                },
            );
        }
    };
    kill(&world, Trigger::Always("delete statefulsets"), update).await;
    world.api.store(reject);
    expire_lease(&world);
    world.zk("update zk --storage 8Gi").await.succeeded();
    assert_eq!(intent(&world), before);
}

/// Releases a sidecar that is not ready, and has this state once its server serves.
async fn release_sidecar(world: &World, state: Value) -> Outcome {
    new_pods_end_as(world, PENDING);
    let sidecar = json!({"name": "a", "image": "", "imageID": "", "ready": false, "restartCount": 0, "state": state});
    let add = |pod: &mut Value| {
        pod["status"]["containerStatuses"]
            .as_array_mut()
            .unwrap()
            .push(sidecar.clone());
        pod["status"]["conditions"][0]["status"] = "False".into();
    };
    let start = || {
        world.api.store(|it| {
            it.start_pod(&pod_key(2));
            it.change("pods", "zk-server-2-0", add);
        });
    };
    let spec = "podTemplate: {spec: {containers: [{name: a, image: localhost/absent}]}}";
    let release = apply(world, spec, "--release 2 --timeout 20s");
    meanwhile(release, || 3 < pod_starts(world), start).await
}

#[tokio::test(start_paused = true)]
async fn a_revert_does_not_wait_for_a_failing_sidecar() {
    let world = serving(3, "").await;
    let state = json!({"waiting": {"reason": "ImagePullBackOff", "message": "not found"}});
    release_sidecar(&world, state).await.failed();
    assert_eq!((reached(&world), is_updating(&world)), (vec![2], false));
}

#[tokio::test(start_paused = true)]
async fn a_revert_waits_for_a_sidecar_that_is_starting() {
    let world = serving(3, "").await;
    let release = release_sidecar(&world, json!({"running": {}})).await;
    assert_eq!(pod_starts(&world), 3 + 1, "{release}");
}
