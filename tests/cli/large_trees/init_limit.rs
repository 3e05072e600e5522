//! The default `initLimit` follows the heap, and the guard keeps any other from being too short.

use kubectl_zk::testing::Exit;

use super::*;
use crate::apply::apply;
use crate::fake::controllers::PodOutcome;

#[tokio::test(start_paused = true)]
async fn a_new_ensemble_gets_the_limit_of_its_heap() {
    for (flags, expected) in [
        ("", 10),
        ("--memory 256Mi", 10),
        ("--memory 6Gi", 56),
        ("--memory 8Gi --heap 1Gi", 16),
        ("--memory 8Gi --jvm-flags=-Xmx7g", 109),
        ("--memory 6Gi --config tickTime=500", 223),
        ("--memory 6Gi --config initLimit=4", 4),
    ] {
        let world = created(flags).await;
        assert_eq!(init_limit(&world, "zk"), expected, "{flags}");
        world.zk(&format!("create zk {flags}")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn it_follows_the_heap_unless_the_user_set_it() {
    let world = created("--heap 256Mi").await;
    let plan = world
        .zk("update zk --memory 6Gi --heap 2Gi --dry-run")
        .await;
    let line = "config.initLimit: 10 (default) -> 31 (default)";
    assert!(plan.succeeded().stdout.contains(line), "{plan}");
    for (flags, expected) in [
        ("--memory 6Gi", 10),
        ("--unset heap", 56),
        ("--undo", 10),
        ("--undo", 56),
        ("--memory 2Gi", 19),
        ("--config tickTime=100 --force", 371),
        ("--unset config --force", 19),
        ("--config initLimit=30 --memory 8Gi", 30),
        ("--config initLimit-", 75),
    ] {
        world.zk(&format!("update zk {flags}")).await.succeeded();
        assert_eq!(init_limit(&world, "zk"), expected, "{flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_released_ensemble_keeps_its_limit_until_its_heap_changes() {
    let world = released("--memory 6Gi").await;
    world.zk("create zk --memory 6Gi").await.succeeded();
    world.zk("update zk --cpu 1").await.succeeded();
    for _ in 0..2 {
        let file = "memory: 6Gi, cpu: 1";
        apply(&world, file, "--yes").await.succeeded();
        assert_eq!(init_limit(&world, "zk"), 10);
    }
    apply(&world, "memory: 8Gi", "--yes").await.succeeded();
    assert_eq!(init_limit(&world, "zk"), 75);
}

#[tokio::test(start_paused = true)]
async fn the_liveness_probe_outlasts_the_load_of_a_new_ensemble() {
    for (world, failures) in [
        (created("").await, 8),
        (created("--memory 6Gi").await, 17),
        (released("--memory 6Gi").await, 8),
    ] {
        assert_eq!(liveness_failures(&world), failures);
    }
}

#[tokio::test(start_paused = true)]
async fn setting_the_limit_gives_a_released_ensemble_the_defaults_of_its_heap() {
    let world = released("--memory 6Gi").await;
    for (flags, expected, failures) in [
        ("initLimit=10", 10, 8),
        ("initLimit=99", 99, 17),
        ("initLimit-", 56, 17),
    ] {
        let line = format!("update zk --config {flags}");
        world.zk(&line).await.succeeded();
        assert_eq!(init_limit(&world, "zk"), expected);
        assert_eq!(liveness_failures(&world), failures, "{flags}");
    }
}

fn liveness_failures(world: &World) -> u64 {
    let set = world.api.object("statefulsets", "zk-server-2").unwrap();
    let probe = &set["spec"]["template"]["spec"]["containers"][0]["livenessProbe"];
    probe["failureThreshold"].as_u64().unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_clone_is_sized_and_never_gets_less_than_its_source() {
    for (world, flags, least) in [
        (released("--memory 6Gi").await, "", 19),
        (created("--memory 6Gi").await, "", 56),
        (created("--memory 6Gi").await, "--memory 1Gi", 56),
    ] {
        crate::clone::ready(&world);
        world.zk(&format!("clone zk new {flags}")).await.succeeded();
        assert_eq!(init_limit(&world, "new"), 56, "{flags}");
        world.zk("update new --memory 2Gi").await.succeeded();
        assert_eq!(init_limit(&world, "new"), least, "{flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_restored_limit_is_kept_as_a_time_and_also_on_a_disk() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("zk.tgz").display().to_string();
    let source = created("--memory 6Gi").await;
    source.zk(&format!("backup zk -o {file}")).await.succeeded();
    for (restores_first, flags, expected) in [
        (true, "--memory 1Gi", 56),
        (false, "--memory 1Gi --config tickTime=4000", 28),
    ] {
        let world = World::default();
        crate::clone::ready(&world);
        if restores_first {
            world
                .zk(&format!("restore new --from {file}"))
                .await
                .succeeded();
        }
        let create = format!("create new --from {file} {flags}");
        world.zk(&create).await.succeeded();
        assert_eq!(init_limit(&world, "new"), expected, "{flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn going_back_from_a_failed_update_takes_its_limit_back() {
    for (by_file, wrong) in [
        (false, "640Gi"),
        (true, "640Gi"),
        (false, "1Gi"),
        (true, "1Gi"),
    ] {
        let world = released("--memory 2Gi").await;
        let change = async |memory: &str| {
            if by_file {
                apply(&world, &format!("memory: {memory}"), "--yes --timeout 60s").await
            } else {
                let line = format!("update zk --memory {memory} --timeout 60s");
                world.zk(&line).await
            }
        };
        let decide = |fate| {
            let store = &world.api;
            store.store(|it| it.controllers.set_outcome("zk-server-2", fate));
        };
        decide(PodOutcome::Unschedulable("Insufficient memory"));
        assert_ne!(change(wrong).await.exit.code(), 0);
        decide(PodOutcome::Runs);
        let diff = world.zk("diff zk --memory 2Gi").await;
        assert!(!diff.stdout.contains("-> 19"), "{diff}");
        world.api.reset();
        change("2Gi").await.succeeded();
        assert_eq!(init_limit(&world, "zk"), 10, "{by_file} {wrong}");
        assert!(!world.api.log().contains("zk-server-1-0/eviction"));
    }
}

#[tokio::test(start_paused = true)]
async fn the_guard_refuses_a_limit_of_which_check_would_warn() {
    let world = created("--memory 16Gi --config initLimit=100").await;
    set_millions(&world, 4);
    for flags in ["initLimit=4", "initLimit=22", "tickTime=400"] {
        let said = refusal(&world, &format!("update zk --yes --config {flags}")).await;
        let cure = "the data needs --config initLimit=";
        assert!(said.contains("about 15 s") && said.contains(cure), "{said}");
    }
    let update = async |flags: &str| world.zk(&format!("update zk {flags}")).await;
    update("--config initLimit=23").await.succeeded();
    assert!(!world.zk("check zk").await.stdout.contains("initLimit="));
    update("--config initLimit=22 --force").await.succeeded();
    assert!(world.zk("check zk").await.stdout.contains("initLimit="));
    // The finding blocks neither an unrelated change nor the way back from its cure.
    update("--cpu 1").await.succeeded();
    update("--config initLimit=50").await.succeeded();
    let undone = update("--undo").await;
    let advice = "use this limit instead: kubectl zk update zk --config initLimit=";
    assert!(undone.succeeded().stderr.contains(advice), "{undone}");
}

#[tokio::test(start_paused = true)]
async fn a_limit_that_overflows_in_zookeeper_is_refused() {
    let world = created("").await;
    for line in [
        "update zk --config initLimit=1073742",
        "update zk --config syncLimit=2000000",
        "update zk --config initLimit=60000 --config tickTime=60000",
        "create other --config initLimit=2000000",
    ] {
        let said = world.zk(line).await;
        assert_eq!(said.exit, Exit::Usage, "{said}");
        assert!(said.stderr.contains("would overflow"), "{said}");
    }
    let longest = "update zk --config initLimit=1073741";
    world.zk(longest).await.succeeded();
}
