//! The request cost of waiting: pods are listed when they may have changed; other objects and
//! serving servers are polled rarely.

use std::cell::Cell;
use std::time::Duration;

use kubectl_zk::testing::Connection;
use kubectl_zk::testing::Poller;
use kubectl_zk::testing::ProbeOptions;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::rolling::ensemble;

#[tokio::test(start_paused = true)]
async fn waiting_sends_few_requests() {
    let world = World::default();
    world
        .servers
        .set_behaviour(1, Behaviour::Electing(usize::MAX));
    let waited = world.zk("create zk -q --timeout 40s").await;
    assert_eq!(waited.exit.code(), 124, "{waited}");
    let log = world.api.log();
    // The diagnosis after the timeout reads each object once by its name.
    let lists = |of: &str| {
        let all = log.lines().filter(|it| it.contains(&format!("list {of} ")));
        all.filter(|it| !it.contains("metadata.name=")).count()
    };
    let looks = lists("pods");
    assert!(30 < looks, "it looks about once a second: {looks}\n{log}");
    for of in [
        "configmaps",
        "statefulsets",
        "persistentvolumeclaims",
        "services",
    ] {
        let count = lists(of);
        assert!(
            (5..=9).contains(&count),
            "{of}: {count}, about every eight seconds"
        );
    }
    let asked = world.servers.queries();
    let times = |of: &str| asked.iter().filter(|it| *it == of).count();
    let (silent, serving) = (times("zk-server-1-0 srvr"), times("zk-server-3-0 srvr"));
    assert!(
        looks * 3 / 4 < silent,
        "who does not serve is asked nearly each time: {silent} of {looks}"
    );
    assert!(serving * 2 < silent, "{serving} of {looks}");
}

/// Counts a step's pod lists, StatefulSet lists and probes of server 3.
struct Costs<'a> {
    world: &'a World,
    again: Poller<'a>,
    is_quiet: Cell<bool>,
}

impl Costs<'_> {
    async fn of(&self, waits: bool) -> [usize; 3] {
        self.of_what(waits, false).await
    }

    /// `shows` is whether the step's effect is visible in the pods.
    async fn of_what(&self, waits: bool, shows: bool) -> [usize; 3] {
        let before = self.so_far();
        let (again, is_quiet) = (&self.again, self.is_quiet.get());
        let decided = again.decided(is_quiet, |_| (), |()| waits, |()| shows);
        assert!(decided.await.unwrap().is_some(), "the ensemble is there");
        let now = self.so_far();
        [0, 1, 2].map(|n| now[n] - before[n])
    }

    fn so_far(&self) -> [usize; 3] {
        let log = self.world.api.log();
        let asked = self.world.servers.queries();
        let third = asked.iter().filter(|it| *it == "zk-server-3-0 srvr");
        let lists = ["list pods ", "list statefulsets "].map(|it| log.matches(it).count());
        [lists[0], lists[1], third.count()]
    }
}

#[tokio::test(start_paused = true)]
async fn steps_are_decided_from_a_full_observation() {
    let world = ensemble(3, 0).await;
    let cluster = world.cluster(&Connection::default());
    let name = "zk".parse().unwrap();
    let again = Poller::new(&cluster, &name, ProbeOptions::default());
    let costs = Costs {
        world: &world,
        again,
        is_quiet: Cell::new(false),
    };
    assert_eq!(costs.of(true).await, [1, 1, 1], "nothing was known");
    assert_eq!(costs.of(true).await, [1, 0, 0], "it waits");
    assert_eq!(costs.of(false).await, [2, 1, 1], "it does something");
    assert_eq!(costs.of(true).await, [1, 1, 1], "something was done");
    let pod_deleted = costs.of_what(false, true).await;
    assert_eq!(pod_deleted, [2, 1, 1], "it does what shows in the pods");
    assert_eq!(costs.of(true).await, [1, 0, 0], "that was done");
    let touch = |version: &str| {
        world.api.store(|store| {
            store.change("pods", "zk-server-1-0", |pod| {
                pod["metadata"]["resourceVersion"] = version.into();
            });
        });
    };
    touch("90001");
    assert_eq!(costs.of(true).await, [1, 0, 0], "server 1 says the same");
    world
        .servers
        .set_behaviour(1, Behaviour::Electing(usize::MAX));
    touch("90002");
    assert_eq!(costs.of(true).await, [1, 0, 1], "it plays another part");
    costs.is_quiet.set(true);
    assert_eq!(costs.of(true).await, [0, 0, 0], "no pod has changed");
    assert_eq!(costs.of(false).await, [1, 1, 1], "a watch decides nothing");
    costs.of(true).await;
    tokio::time::advance(Duration::from_secs(2)).await;
    assert_eq!(costs.of(true).await[0], 1, "the watch may be dead");
}
