//! One glimpse of a server in sync proves nothing about its settings.

use std::time::Duration;

use jiff::Timestamp;
use kubectl_zk::testing::Exit;
use tokio::time::Instant;

use crate::check::overload::result;
use crate::effective_settings::store_setting;
use crate::fake::World;
use crate::security::created;
use crate::security::created_unprotected;

const UPDATE: &str = "update zk --config snapCount=5000 --yes";

/// Makes the followers report how long they have served, and how often they have joined a quorum.
fn report(world: &World, seconds: u64, joins: u64) {
    let servers = &world.servers;
    servers.respond_with(
        "zk_uptime\t851386",
        format!("zk_uptime\t{}", seconds * 1000),
    );
    servers.respond_with(
        "zk_cnt_unavailable_time\t1",
        format!("zk_cnt_unavailable_time\t{joins}"),
    );
}

fn updated(world: &World) -> usize {
    let sets =
        (1..=3).filter_map(|id| world.api.object("statefulsets", &format!("zk-server-{id}")));
    sets.filter(|it| it["metadata"]["generation"] != 1).count()
}

#[tokio::test(start_paused = true)]
async fn the_first_server_must_stay_in_sync_for_a_sync_limit() {
    let world = created("--config syncLimit=5").await;
    report(&world, 9, 1);
    for _ in 0..2 {
        let stopped = world.zk(&format!("{UPDATE} --timeout 1m")).await;
        assert!(
            stopped.exit == Exit::Deadline && stopped.stderr.contains("stays in sync"),
            "{stopped}"
        );
        assert_eq!(updated(&world), 1);
    }
    report(&world, 11, 1);
    world.zk(UPDATE).await.succeeded();
    assert_eq!(updated(&world), 3);
}

/// The first server has dropped out once, and has stayed in sync since.
async fn after_a_drop() -> World {
    let world = created("").await;
    drop_out_during(&world, &format!("{UPDATE} --force")).await;
    assert_eq!(updated(&world), 1);
    world
}

async fn drop_out_during(world: &World, command: &str) {
    report(world, 1, 1);
    let drop_out = async {
        tokio::time::sleep(Duration::from_secs(30)).await;
        world.api.store(|store| {
            store.change("pods", "zk-server-2-0", |it| {
                it["status"]["containerStatuses"][0]["state"]["running"]["startedAt"] =
                    Timestamp::now().to_string().into();
            });
        });
        report(world, 1, 2);
    };
    let began = Instant::now();
    let (failed, ()) = tokio::join!(world.zk(command), drop_out);
    assert!(failed.failed().stderr.contains("dropped out"), "{failed}");
    assert!(began.elapsed() < Duration::from_secs(60));
    report(world, 20, 2);
}

#[tokio::test(start_paused = true)]
async fn only_force_continues_after_a_drop() {
    let world = after_a_drop().await;
    world.zk("update zk").await.failed();
    let other = world
        .zk("status zk -o jsonpath={.nextStep.otherwise.command}")
        .await;
    world.typed(&other.stdout).await.succeeded();
    assert_eq!(updated(&world), 3);
}

#[tokio::test(start_paused = true)]
async fn both_next_steps_lead_out_of_a_drop_in_the_undo_of_a_finished_update() {
    for step in ["next", "otherwise"] {
        let world = created("").await;
        world.zk(UPDATE).await.succeeded();
        drop_out_during(&world, "update zk --undo --yes").await;
        let offered = world
            .zk(&format!(
                "status zk -o jsonpath={{.nextStep.{step}.command}}"
            ))
            .await;
        world.typed(&offered.stdout).await.succeeded();
        assert_eq!(result(&world, "unfinished-update").await["result"], "ok");
    }
}

#[tokio::test(start_paused = true)]
async fn force_does_not_shorten_the_trial_of_other_settings() {
    let world = created("--config syncLimit=5").await;
    report(&world, 9, 1);
    for flags in ["--config snapCount=5000", "--config snapCount=6000 --force"] {
        let stopped = world
            .zk(&format!("update zk {flags} --yes --timeout 1m"))
            .await;
        assert!(stopped.stderr.contains("stays in sync"), "{stopped}");
        assert_eq!(updated(&world), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn force_does_not_shorten_the_trial_of_a_later_tls_stage() {
    let world = created_unprotected("--config syncLimit=5").await;
    report(&world, 9, 1);
    for flags in ["--tls", "--force"] {
        let stopped = world
            .zk(&format!("update zk {flags} --yes --timeout 1m"))
            .await;
        assert!(stopped.stderr.contains("stays in sync"), "{stopped}");
    }
    assert_eq!(updated(&world), 3);
}

#[tokio::test(start_paused = true)]
async fn a_first_server_that_drops_out_fails_the_change() {
    let world = after_a_drop().await;
    let status = world
        .zk("status zk -o jsonpath={.nextStep.next.command}")
        .await;
    assert_eq!(status.stdout, "kubectl zk update zk --undo -n default");
    report(&world, 1, 3);
    world.zk("update zk --undo").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn servers_that_keep_losing_their_leader_or_sessions_are_not_healthy() {
    let world = created("--config tickTime=3000").await;
    report(&world, 1, 320);
    let status = world.zk("status zk").await;
    assert!(
        status.stdout.contains("degraded") && status.stdout.contains("320 times"),
        "{status}"
    );

    report(&world, 1, 1);
    store_setting(&world, r#""tickTime": "3000""#, r#""tickTime": "2""#);
    let found = result(&world, "unstable").await;
    let fix = found["fix"].as_str().unwrap_or_default();
    assert!(fix.contains("--config tickTime-"), "{found}");
    world.typed(fix).await.succeeded();
    assert_eq!(result(&world, "unstable").await["result"], "ok");
}
