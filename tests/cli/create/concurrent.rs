//! `create` running concurrently with another command.

use std::time::Duration;

use kubectl_zk::testing::Exit;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

/// Longer than the other command takes, and shorter than the request timeout.
const LATE: Duration = Duration::from_secs(20);

/// Both find the name free, one claims it, and both converge on the same ensemble.
#[tokio::test(start_paused = true)]
async fn identical_commands_create_one_ensemble() {
    let (world, alone) = (World::default(), World::with_zk().await);
    let (one, other) = tokio::join!(world.zk("create zk"), world.zk("create zk"));
    one.succeeded();
    other.succeeded();
    assert_eq!(world.api.names(), alone.api.names());
    let intents = world
        .api
        .changes()
        .matches("create configmaps/zk field")
        .count();
    assert_eq!(intents, 2, "they did not meet");
}

/// The slower command finds its change already ended, and the faster one relies on the objects that
/// it created.
#[tokio::test(start_paused = true)]
async fn the_slower_of_two_identical_commands_keeps_its_objects() {
    for (line, slow) in [
        ("create zk", "patch poddisruptionbudgets/zk"),
        ("scale zk --replicas 5", "patch services/zk-peer-4"),
        (
            "update zk --config snapCount=777",
            "patch configmaps/zk-config-",
        ),
    ] {
        let (world, alone) = (without_budget(line).await, without_budget(line).await);
        alone.zk(line).await.succeeded();
        world.api.fault(Trigger::Once(slow), ApiFault::Slow(LATE));
        let (one, other) = tokio::join!(world.zk(line), world.zk(line));
        let well = [&one, &other].map(|it| it.exit == Exit::Success);
        assert!(well.contains(&true), "{one}{other}");
        assert!(
            well == [true; 2] || !line.starts_with("create"),
            "{one}{other}"
        );
        let (changes, taken_back) = (world.api.changes(), slow.replace("patch", "delete"));
        let count = |changes: &str| changes.matches(&taken_back).count();
        assert!(count(&changes) <= count(&alone.api.changes()), "{changes}");
        assert_eq!(world.api.names(), alone.api.names(), "{line}: {one}{other}");
    }
}

/// An ensemble of three. For `create`, the disruption budget is deleted so that it has work to do.
async fn without_budget(line: &str) -> World {
    let world = crate::scale::ensemble(3, 0).await;
    if line.starts_with("create") {
        world
            .api
            .store(|store| store.remove("poddisruptionbudgets", "zk"));
    }
    world
}

/// An update completes during the last request of `create`, so the requested state no longer holds.
#[tokio::test(start_paused = true)]
async fn a_create_overtaken_by_an_update_fails() {
    let (world, line) = (crate::scale::ensemble(3, 0).await, "create zk --memory 1Gi");
    world.api.fault(
        Trigger::Once("patch statefulsets/zk-server-3"),
        ApiFault::Slow(LATE),
    );
    let others = async {
        tokio::time::sleep(LATE / 4).await;
        world.zk(line).await.succeeded();
        world.zk("update zk --memory 2Gi --yes").await.succeeded();
    };
    let (late, ()) = tokio::join!(world.zk(line), others);
    assert!(
        late.failed().stderr.contains("different settings"),
        "{late}"
    );
}

/// Another `create` has ended this one's change. The ensemble is deleted just before this one
/// starts over.
#[tokio::test(start_paused = true)]
async fn a_retried_create_does_not_revive_a_deleted_ensemble() {
    let world = without_budget("create").await;
    let slow = |request| {
        world
            .api
            .fault(Trigger::Once(request), ApiFault::Slow(LATE));
    };
    slow("patch poddisruptionbudgets/zk");
    let others = async {
        tokio::time::sleep(LATE / 4).await;
        world.zk("create zk").await.succeeded();
        // The last request of the observation that finds the ensemble complete.
        slow("list poddisruptionbudgets");
        tokio::time::sleep(LATE).await;
        world.zk("delete zk --delete-data --yes").await.succeeded();
    };
    let (late, ()) = tokio::join!(world.zk("create zk"), others);
    late.failed();
    assert_eq!(world.api.names(), [""; 0]);
}

/// The second command is refused before it changes anything.
#[tokio::test(start_paused = true)]
async fn the_first_of_two_different_commands_wins() {
    let world = World::default();
    let (one, other) = tokio::join!(
        world.zk("create zk --memory 1Gi"),
        world.zk("create zk --memory 2Gi")
    );
    let (one, other) = match one.exit {
        Exit::Success => (one, other),
        _ => (other, one),
    };
    one.succeeded();
    insta::assert_snapshot!(other.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: cannot create ensemble zk: the ensemble already exists with different settings
    hint: memory: 1Gi -> 2Gi (use `kubectl zk update`)
    ");
    assert_eq!(world.api.changes().matches("patch statefulsets").count(), 3);
}

/// `create NAME` without flags uses the stored desired state.
#[tokio::test(start_paused = true)]
async fn a_name_alone_finishes_what_was_begun() {
    let world = World::default();
    world
        .zk("create zk --replicas 1 --memory 2Gi --no-wait")
        .await
        .succeeded();
    let before = world.api.names();
    let again = world.zk("create zk --no-wait").await;
    let said = &again.succeeded().stderr;
    assert!(said.starts_with("ensemble/zk unchanged\n"), "{said}");
    assert_eq!(world.api.names(), before);
}
