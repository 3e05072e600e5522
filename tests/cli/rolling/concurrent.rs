//! Concurrent commands: two identical ones that share a change, and one that races with `delete`.

use std::time::Duration;

use tokio::time::sleep;

use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::rolling::ensemble;
use crate::sample::sample;

/// Longer than the other command takes, and shorter than the request timeout.
const LATE: Duration = Duration::from_secs(20);

#[tokio::test(start_paused = true)]
async fn an_early_failure_does_not_disturb_the_other_run() {
    let world = ensemble(3, 0).await;
    let once = |request, how| world.api.fault(Trigger::Once(request), how);
    once("patch persistentvolumeclaims", ApiFault::Slow(LATE / 2));
    // The claims are fenced together, so the first run fails when the slow request has ended.
    once("patch persistentvolumeclaims", ApiFault::Forbidden);
    once("patch statefulsets", ApiFault::Slow(LATE));
    let second = async {
        sleep(LATE / 8).await;
        world.zk("restart zk").await
    };
    let (first, second) = tokio::join!(world.zk("restart zk"), second);
    first.failed();
    second.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_slower_update_succeeds_or_names_the_other() {
    let (line, alone) = ("update zk --config snapCount=777", ensemble(1, 0).await);
    alone.zk(line).await.succeeded();
    for (at, request) in sample(4, (1..).zip(alone.api.log().lines()).step_by(3)) {
        let world = ensemble(1, 0).await;
        world.api.fault(Trigger::At(at), ApiFault::Slow(LATE));
        let second = async {
            sleep(LATE / 4).await;
            world.zk(line).await
        };
        let (slow, fast) = tokio::join!(world.zk(line), second);
        fast.succeeded();
        let names_it = slow.stderr.contains("another command has finished");
        assert!(
            slow.exit == fast.exit || names_it,
            "{at}, {request}: {slow}"
        );
        assert_eq!(world.api.names(), alone.api.names(), "{at}, {request}");
    }
}

/// Without StatefulSets no server is left to restart, while their pods may still serve.
#[tokio::test(start_paused = true)]
async fn a_change_overtaken_by_a_delete_fails() {
    for line in ["restart zk", "update zk --config snapCount=777"] {
        let (world, alone) = (ensemble(3, 0).await, ensemble(3, 0).await);
        alone.zk(line).await.succeeded();
        let log = alone.api.log();
        let before: Vec<_> = log
            .lines()
            .take_while(|it| !it.contains("/eviction"))
            .collect();
        let look = before
            .iter()
            .rposition(|it| it.starts_with("list pods"))
            .unwrap();
        world
            .api
            .fault(Trigger::At(look + 1), ApiFault::Slow(LATE / 2));
        world
            .api
            .fault(Trigger::Once("delete statefulsets"), ApiFault::Hangs);
        let sets = async {
            sleep(LATE / 4).await;
            world
                .api
                .store(|store| store.objects.retain(|key, _| key.0 != "statefulsets"));
        };
        let delete = async {
            sleep(LATE / 8).await;
            world.zk("delete zk --yes").await
        };
        let (first, _, ()) = tokio::join!(world.zk(line), delete, sets);
        assert!(first.failed().stderr.contains("being deleted"), "{first}");
    }
}
