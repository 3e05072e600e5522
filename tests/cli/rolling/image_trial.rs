//! `update` starts the image in a temporary pod before a serving server stops for it.

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::rolling::admission::admit;
use crate::rolling::admission::succeeds_with;
use crate::rolling::ensemble;
use crate::rolling::pods;

const NOT_FOUND: PodOutcome = PodOutcome::Waits("ErrImagePull", "it is not found");
const UPDATE: &str = "update zk --image localhost/zookeeper:3.9.7";

async fn assert_refused(world: &World, trial: PodOutcome, line: &str, text: &str) {
    world.api.store(|it| it.controllers.trial = Some(trial));
    let before = (pods(world), world.api.names());
    let outcome = world.zk(line).await;
    assert!(outcome.failed().stderr.contains(text), "{outcome}");
    assert_eq!((pods(world), world.api.names()), before);
}

#[tokio::test(start_paused = true)]
async fn an_image_that_fails_to_start_is_refused() {
    let world = ensemble(1, 0).await;
    for trial in [
        PodOutcome::Ended(128, "exec: \"bash\": executable file not found in $PATH"),
        PodOutcome::Ended(255, "exec /usr/bin/bash: exec format error"),
        PodOutcome::Waits("CreateContainerError", "executable file `bash` not found"),
        PodOutcome::Waits(
            "CreateContainerConfigError",
            "container has runAsNonRoot and image will run as root",
        ),
    ] {
        assert_refused(&world, trial, UPDATE, "fails to start").await;
    }
    world.zk(&format!("{UPDATE} --force")).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_trial_that_is_killed_or_held_up_proves_nothing() {
    for trial in [
        PodOutcome::Ended(137, ""),
        PodOutcome::Waits("ErrImagePull", "429 Too Many Requests"),
        PodOutcome::Ended(128, "container init was OOM-killed (memory limit too low?)"),
        PodOutcome::Waits("CreateContainerError", "context deadline exceeded"),
    ] {
        let world = ensemble(1, 0).await;
        world.api.store(|it| it.controllers.trial = Some(trial));
        succeeds_with(&world, UPDATE, "the trial is skipped").await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_registry_that_stays_unreachable_is_a_failure() {
    let world = ensemble(1, 0).await;
    for why in [
        "dial tcp 127.0.0.1:80: connect: connection refused",
        "dial tcp 127.0.0.1:443: i/o timeout",
        "no space left on device",
    ] {
        assert_refused(&world, PodOutcome::Waits("ErrImagePull", why), UPDATE, why).await;
    }
}

#[tokio::test(start_paused = true)]
async fn another_way_to_pull_is_tried() {
    let world = ensemble(1, 0).await;
    for flags in ["--image-pull-policy Always", "--image-pull-secret other"] {
        assert_refused(
            &world,
            NOT_FOUND,
            &format!("update zk {flags}"),
            "cannot be pulled",
        )
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_minimum_of_a_limit_range_does_not_prevent_the_trial() {
    let world = ensemble(1, 0).await;
    admit(&world, |pod| {
        (pod["spec"]["containers"][0]["resources"]["limits"]["memory"] == "64Mi")
            .then_some("minimum memory usage per Container is 100Mi, but request is 64Mi")
    });
    assert_refused(&world, NOT_FOUND, UPDATE, "cannot be pulled").await;
}

#[tokio::test(start_paused = true)]
async fn the_trial_runs_as_long_as_a_server_serves() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(2, Behaviour::Refuses);
    assert_refused(&world, NOT_FOUND, UPDATE, "cannot be pulled").await;
    world.api.store(|it| it.controllers.trial = None);
    world.zk(UPDATE).await.succeeded();

    let world = ensemble(1, 0).await;
    world.api.store(|it| {
        it.controllers
            .set_image_outcome("localhost/typo", NOT_FOUND);
    });
    world
        .zk("update zk --image localhost/typo --force")
        .await
        .failed();
    world.api.store(|it| it.controllers.trial = Some(NOT_FOUND));
    world.zk(UPDATE).await.succeeded();
}
