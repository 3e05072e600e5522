//! A bad file does little harm, and another file cures it.

use super::*;

const NOT_FOUND: PodOutcome = PodOutcome::Waits("ErrImagePull", "it is not found");

#[tokio::test(start_paused = true)]
async fn an_image_that_cannot_be_pulled_stops_no_server() {
    let world = applied("").await;
    let before = (world.api.names(), intent(&world));
    world.api.store(|it| it.controllers.trial = Some(NOT_FOUND));
    assert_says(
        apply(&world, BAD_IMAGE, "").await.failed(),
        "cannot be pulled",
    );
    assert_says(
        world
            .zk("update zk --image zookeeper:3.9.55")
            .await
            .failed(),
        "cannot be pulled",
    );
    assert_eq!((world.api.names(), intent(&world)), before);
    assert_eq!(pod_starts(&world), 3);
}

#[tokio::test(start_paused = true)]
async fn an_inconclusive_trial_is_skipped_and_an_undo_has_none() {
    let update = "update zk --image zookeeper:3.9.5";
    for outcome in [
        None,
        Some(PodOutcome::Unschedulable("no room")),
        Some(PodOutcome::Waits("ErrImagePull", "i/o timeout")),
    ] {
        let world = applied("").await;
        if outcome.is_none() {
            world
                .api
                .fault(Trigger::Always("create pods/zk-image"), ApiFault::Forbidden);
        }
        world.api.store(|it| it.controllers.trial = outcome);
        assert_says(
            world.zk(update).await.succeeded(),
            "can be pulled is unknown",
        );
        world.api.reset();
        world.zk("update zk --undo").await.succeeded();
        assert!(!world.api.log().contains("trial"));
        world.servers.set_behaviour(3, Behaviour::Refuses);
        world.zk(update).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_release_restores_the_settings_when_its_first_server_fails() {
    for outcome in [NOT_FOUND, PodOutcome::Unschedulable("Insufficient memory")] {
        let world = applied("").await;
        world.api.store(|it| {
            it.controllers
                .set_image_outcome("zookeeper:3.9.55", outcome);
        });
        let (before, began) = (intent(&world), tokio::time::Instant::now());
        let release = || apply(&world, BAD_IMAGE, "--yes --release 2");
        let (job, hook) = tokio::join!(release(), release());
        assert!(began.elapsed().as_secs() < 360);
        for run in [job, hook, release().await] {
            assert_says(run.failed(), "the earlier settings");
        }
        apply(&world, BAD_IMAGE, NIGHT).await.failed();
        assert_eq!((intent(&world), pod_starts(&world)), (before, 3 + 2));
        world.api.store(|it| {
            it.controllers
                .set_image_outcome("zookeeper:3.9.55", PodOutcome::Runs);
        });
        apply(&world, BAD_IMAGE, "--yes --release 3")
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn grown_disks_stay_when_the_file_returns() {
    let world = applied("").await;
    break_image(&world);
    apply(&world, &format!("storage: 20Gi, {BAD_IMAGE}"), "")
        .await
        .failed();
    for (spec, flags) in [
        ("", ""),
        ("", "--yes --scheduled --replace-disks"),
        ("memory: 2Gi", ""),
    ] {
        assert_says(
            apply(&world, spec, flags).await.succeeded(),
            "the disks stay at 20Gi",
        );
    }
    assert_refused(&world, "storage: 4Gi", "--yes", "smaller").await;
    assert!(intent(&world).contains("20Gi"));
}

#[tokio::test(start_paused = true)]
async fn only_a_claim_that_never_had_a_volume_is_simply_replaced() {
    for phase in ["Pending", "Bound"] {
        let (world, claim) = (empty(1), "data-zk-server-1-0");
        world.api.store(|it| {
            it.controllers
                .set_outcome("zk-server-1", PodOutcome::Unschedulable("no volume"));
        });
        apply(&world, "replicas: 1, storageClass: gp3", "--timeout 3s").await;
        world.api.store(|it| {
            it.controllers.set_outcome("zk-server-1", PodOutcome::Runs);
            it.change("persistentvolumeclaims", claim, |it| {
                it["status"] = json!({"phase": phase});
            });
        });
        let outcome = apply(&world, "replicas: 1, storageClass: fast", "").await;
        let claim = world.api.object("persistentvolumeclaims", claim).unwrap();
        assert_eq!(
            outcome.exit == Exit::Success,
            phase == "Pending",
            "{outcome}"
        );
        assert_eq!(
            claim["spec"]["storageClassName"] == "fast",
            phase == "Pending"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn only_one_of_two_runs_drives_a_step() {
    for lead in [0, 30, 60] {
        let world = with_claim("").await;
        let run = || apply(&world, "storageClass: fast", "--yes --replace-disks");
        let runs = tokio::join!(run(), async {
            world.api.await_requests(lead).await;
            run().await
        });
        let output = format!("{}{}", runs.0.succeeded(), runs.1.succeeded());
        assert_eq!(output.matches("try a new disk").count(), 1, "{output}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_release_waits_for_a_late_secret_or_claim() {
    let (world, issuer) = (empty(3), applied("tls: both").await);
    let data = issuer.api.object("secrets", "zk-client-tls").unwrap()["data"].take();
    let arrive = async {
        tokio::time::sleep(std::time::Duration::from_secs(20)).await;
        put(&world, "persistentvolumeclaims", "backups");
        tokio::time::sleep(std::time::Duration::from_secs(160)).await;
        world.api.store(|it| {
            it.put(
                "secrets",
                "default",
                json!({"metadata": {"name": "public"}, "data": data}),
            );
        });
    };
    let spec = format!("tls: both, tlsSecret: public, {BACKUP}");
    tokio::join!(apply(&world, &spec, "--release 1"), arrive)
        .0
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_successor_of_a_killed_release_restores_the_settings() {
    let edited = format!("{BAD_IMAGE}, replicas: 3");
    for (spec, successor) in [
        (BAD_IMAGE, "--release 2"),
        (BAD_IMAGE, "--release 3"),
        (&edited, "--release 3"),
    ] {
        let world = applied("").await;
        break_image(&world);
        let (before, release) = (intent(&world), || apply(&world, BAD_IMAGE, "--release 2"));
        kill(
            &world,
            Trigger::Always("create pods/zk-server-2-0/eviction"),
            release(),
        )
        .await;
        world
            .api
            .store(|it| it.remove_pod(&("pods".into(), "default".into(), "zk-server-2-0".into())));
        expire_lease(&world);
        apply(&world, spec, successor).await.failed();
        assert_eq!(intent(&world), before);
        for _ in 0..2 {
            assert_says(apply(&world, spec, NIGHT).await.failed(), "it is not found");
        }
        apply(&world, "", "").await.succeeded();
        assert_refused(&world, spec, NIGHT, "failed with this file before").await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_pod_for_which_a_node_is_being_added_has_the_whole_timeout() {
    let world = applied("").await;
    world.api.store(|it| {
        it.controllers.set_image_outcome(
            "zookeeper:3.9.55",
            PodOutcome::Unschedulable("Insufficient memory"),
        );
    });
    let (before, began) = (intent(&world), tokio::time::Instant::now());
    let autoscaler = async {
        tokio::time::sleep(std::time::Duration::from_secs(30)).await;
        let uid = world.api.object("pods", "zk-server-2-0").unwrap()["metadata"]["uid"].take();
        let pod = json!({"kind": "Pod", "name": "zk-server-2-0", "uid": uid});
        let event = json!({"metadata": {"name": "up"}, "involvedObject": pod, "reason": "TriggeredScaleUp"});
        world.api.store(|it| it.put("events", "default", event));
    };
    tokio::join!(
        apply(&world, BAD_IMAGE, "--release 2 --timeout 300s"),
        autoscaler
    )
    .0
    .failed();
    assert!(300 <= began.elapsed().as_secs());
    assert_eq!(intent(&world), before);
}

#[tokio::test(start_paused = true)]
async fn a_release_waits_for_a_late_pull_secret() {
    let world = applied("").await;
    world.api.store(|it| it.controllers.trial = Some(NOT_FOUND));
    let arrive = async {
        tokio::time::sleep(std::time::Duration::from_secs(100)).await;
        put(&world, "secrets", "registry");
        world.api.store(|it| it.controllers.trial = None);
    };
    let spec = "image: 'zookeeper:3.9.5', imagePullSecrets: [registry]";
    let (outcome, ()) = tokio::join!(apply(&world, spec, "--release 2"), arrive);
    assert_says(outcome.succeeded(), "waiting for it");
}
