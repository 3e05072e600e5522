//! `scale --replicas 0`, the verdict `stopped`, and the scale that starts the ensemble again.

use crate::apply::applied;
use crate::apply::apply;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::scale::ensemble;

async fn verdict(world: &World) -> String {
    world.zk("status zk -o jsonpath={.verdict}").await.stdout
}

fn count(world: &World, resource: &str) -> usize {
    let names = world.api.names();
    names.iter().filter(|it| it.starts_with(resource)).count()
}

#[tokio::test(start_paused = true)]
async fn it_stops_with_its_disks_and_starts_at_its_size() {
    let world = ensemble(3, 1).await;
    world.zk("scale zk --replicas 0").await.failed();
    world
        .zk("scale zk --replicas 0 --dry-run")
        .await
        .succeeded();
    assert!(world.api.was_dry());
    let stopped = world.zk("scale zk --replicas 0 --yes").await;
    insta::assert_snapshot!(stopped, @r"
    exit 0
    --- stdout
    stopped · 3 voters · disks kept
    cause: scale --replicas 0 has stopped servers 1, 2, 3 and 4
    next: start the ensemble
      kubectl zk scale zk --replicas 3 -n default

    SERVER   ROLE   STATE    POD   NODE   LAG   CLIENTS   LATENCY   AGE
    1        -      no pod   -     -      -     -         -         -
    2        -      no pod   -     -      -     -         -         -
    3        -      no pod   -     -      -     -         -         -
    4        -      no pod   -     -      -     -         -         -
    --- stderr
    stop servers 1, 2, 3 and 4, and keep the data
    ensemble/zk stopped
    ");
    assert_eq!(
        [
            count(&world, "pods/"),
            count(&world, "persistentvolumeclaims/")
        ],
        [0, 4]
    );
    assert_eq!(world.zk("status zk --exit-code").await.exit.code(), 3);
    world.api.reset();
    world.zk("scale zk --replicas 0").await.succeeded();
    for line in [
        "scale zk --replicas 5",
        "restart zk",
        "create zk --replicas 3 --observers 1",
        "backup zk -o /dev/null",
        "update zk --memory 2Gi",
    ] {
        let refused = world.zk(line).await;
        assert!(
            refused
                .failed()
                .stderr
                .contains("kubectl zk scale zk --replicas 3"),
            "{refused}"
        );
    }
    world
        .zk("scale zk --replicas 3 --dry-run")
        .await
        .succeeded();
    assert!(world.api.was_dry());
    world.zk("scale zk --replicas 3").await.succeeded();
    assert_eq!(verdict(&world).await, "healthy");
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_stop_or_start_can_go_either_way() {
    for (first, then, expected) in [
        (0, 0, "stopped"),
        (0, 3, "healthy"),
        (3, 3, "healthy"),
        (3, 0, "stopped"),
    ] {
        let world = World::with_zk().await;
        let scale = async |size: u8| world.zk(&format!("scale zk --replicas {size} --yes")).await;
        scale(3 - first).await.succeeded();
        let patch = Trigger::Always("patch statefulsets/zk-server-2");
        world.api.fault(patch, ApiFault::Forbidden);
        scale(first).await.failed();
        world.api.reset();
        let status = world.zk("status zk").await.stdout;
        assert!(
            status.contains("kubectl zk scale zk --replicas 3")
                && !status.contains("kubectl scale"),
            "{status}"
        );
        scale(then).await.succeeded();
        assert_eq!(verdict(&world).await, expected, "{first}, {then}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stop_that_would_lose_data_or_strand_a_change_is_refused() {
    let ephemeral = World::default();
    ephemeral.zk("create zk --ephemeral").await.succeeded();
    let terminating = World::with_zk().await;
    for id in [1, 2] {
        let claim = format!("persistentvolumeclaim/data-zk-server-{id}-0");
        terminating
            .api
            .store(|store| store.kubectl(&["delete", &claim]));
    }
    let unstartable = World::with_zk().await;
    unstartable
        .api
        .store(|store| store.remove("secrets", "zk-identity"));
    let updating = World::with_zk().await;
    let evict = Trigger::Always("create pods/zk-server-2-0/eviction");
    updating.api.fault(evict, ApiFault::Forbidden);
    updating.zk("update zk --memory 2Gi").await.failed();
    for (world, why) in [
        (ephemeral, "ephemeral"),
        (terminating, "being deleted"),
        (unstartable, "zk-identity"),
        (updating, "unfinished"),
    ] {
        world.api.reset();
        let refused = world.zk("scale zk --replicas 0 --yes").await;
        assert!(refused.failed().stderr.contains(why), "{refused}");
        assert!(world.api.was_dry());
    }
}

#[tokio::test(start_paused = true)]
async fn the_daily_run_leaves_it_stopped() {
    let world = applied("").await;
    world.zk("scale zk --replicas 0 --yes").await.succeeded();
    world.api.reset();
    for flags in ["--scheduled", "--scheduled --force-conflicts"] {
        apply(&world, "", flags).await.succeeded();
    }
    apply(&world, "memory: 2Gi", "--yes").await.failed();
    assert!(world.api.was_dry());
    assert_eq!(verdict(&world).await, "stopped");
}

#[tokio::test(start_paused = true)]
async fn status_leads_out_of_a_stop_whose_settings_are_lost() {
    let world = World::with_zk().await;
    world.zk("scale zk --replicas 0 --yes").await.succeeded();
    world.api.store(|store| store.remove("configmaps", "zk"));
    let (status, create) = (world.zk("status zk").await, "create zk --force-conflicts");
    assert!(status.stdout.contains(create), "{status}");
    world.zk(create).await.succeeded();
    assert_eq!(verdict(&world).await, "healthy");
}
