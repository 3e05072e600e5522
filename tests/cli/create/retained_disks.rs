//! `create` over the retained disks of a deleted ensemble.

use crate::delete::is_of_what_was_seen;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

/// The state after `delete zk`, without the disks of the `lost` servers.
async fn remains(lost: &[u8]) -> World {
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    world.api.store(|store| {
        for id in lost {
            store.remove("persistentvolumeclaims", &format!("data-zk-server-{id}-0"));
        }
    });
    world.api.reset();
    world
}

/// The number of the first request with this prefix.
fn number(world: &World, words: &str) -> usize {
    let log = world.api.log();
    log.lines()
        .position(|line| line.starts_with(words))
        .unwrap()
}

#[tokio::test(start_paused = true)]
async fn disks_are_taken_back_and_sealed_before_any_server_starts() {
    let world = remains(&[]).await;
    let before = world.api.object("secrets", "zk-identity");
    insta::assert_snapshot!(world.zk("create zk").await, @"
    exit 0
    --- stdout
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h

    clients connect to zk-client.default.svc:2181
    --- stderr
    reusing the data on the disks of servers 1, 2 and 3
    ensemble/zk: 16 objects created
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
    assert!(number(&world, "create configmaps/zk-founded") < number(&world, "patch statefulsets"));
    assert_eq!(world.api.object("secrets", "zk-identity"), before);
}

#[tokio::test(start_paused = true)]
async fn a_majority_of_the_disks_carries_the_rest() {
    let world = remains(&[3]).await;
    insta::assert_snapshot!(world.zk("create zk").await.succeeded().stderr, @"
    reusing the data on the disks of servers 1 and 2
    Warning: the disks of server 3 are gone: their new disks are filled from the other servers
    ensemble/zk: 16 objects created
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
    assert!(number(&world, "create configmaps/zk-founded") < number(&world, "patch statefulsets"));
}

#[tokio::test(start_paused = true)]
async fn less_than_a_majority_is_refused() {
    let world = remains(&[1, 3]).await;
    insta::assert_snapshot!(world.zk("create zk").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: cannot create ensemble zk: of the disks of servers 1, 2 and 3, only that of server 2 is left: fewer than a majority, so the last writes are unknown
    hint: bring the other disks back, if possible
    hint: or start over with create --discard-data: all data is lost permanently
    ");
    assert_eq!(world.api.applied_changes(), "");
}

#[tokio::test(start_paused = true)]
async fn another_size_is_refused() {
    let world = remains(&[]).await;
    insta::assert_snapshot!(world.zk("create zk --replicas 5").await.failed().stderr, @"
    error: cannot create ensemble zk: the kept disks belong to an ensemble of servers 1, 2 and 3, not of 5
    hint: reuse them as they are: kubectl zk create zk --replicas 3 -n default
    hint: or start over with create --discard-data: all data is lost permanently
    ");
    assert_eq!(world.api.applied_changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_lost_identity_comes_back_from_the_disks() {
    let world = remains(&[]).await;
    let uuid = |world: &World| {
        world.api.object("secrets", "zk-identity").unwrap()["data"]["ensemble"].clone()
    };
    let before = uuid(&world);
    world
        .api
        .store(|store| store.remove("secrets", "zk-identity"));
    world.zk("create zk").await.succeeded();
    assert_eq!(uuid(&world), before);
}

#[tokio::test(start_paused = true)]
async fn a_discarded_disk_that_does_not_go() {
    let world = remains(&[1, 3]).await;
    world.api.fault(
        Trigger::Always("delete persistentvolumeclaims"),
        ApiFault::Status(404, "NotFound"),
    );
    let outcome = world.zk("create zk --discard-data --yes").await;
    insta::assert_snapshot!(outcome.stderr, @r"
    error: the old data of ensemble zk is being deleted, and is not gone yet: timed out after 60s
    hint: see what still uses it: kubectl describe pvc -l app.kubernetes.io/instance=zk -n default
    hint: then run the same command again
    ");
}

#[tokio::test(start_paused = true)]
async fn data_is_discarded_when_someone_says_yes() {
    let world = remains(&[1, 3]).await;
    insta::assert_snapshot!(world.zk("create zk --discard-data").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: cannot ask for confirmation without a terminal; pass --yes to go ahead
    ");
    insta::assert_snapshot!(world.zk_answering("n", "create zk --discard-data").await.failed(), @"
    exit 1
    --- stdout
    --- stderr
    Permanently delete the data of ensemble zk (persistentvolumeclaim/data-zk-server-2-0, secret/zk-quorum-ca,
      secret/zk-quorum-tls, secret/zk-identity) in namespace default, context test? (y/N): error: nothing was changed
    ");
    assert_eq!(world.api.applied_changes(), "");
    let old = world.api.object("secrets", "zk-identity");
    world.zk("create zk --discard-data --yes").await.succeeded();
    assert_ne!(world.api.object("secrets", "zk-identity"), old);
    let changes = world.api.changes();
    assert!(
        changes
            .lines()
            .filter(|line| line.starts_with("delete"))
            .all(is_of_what_was_seen),
        "{changes}"
    );
    assert!(number(&world, "patch statefulsets") < number(&world, "create configmaps/zk-founded"));
}

fn marked(world: &World, id: u8, uuid: &str) {
    let name = format!("data-zk-server-{id}-0");
    world.api.store(|store| {
        store.change("persistentvolumeclaims", &name, |claim| {
            claim["metadata"]["annotations"]["kubectl-zk/founded"] = uuid.into();
        });
    });
}

/// Each error suggests the remedy that loses no data first.
#[tokio::test(start_paused = true)]
async fn hints_offer_to_keep_data_before_discarding_it() {
    let mut said = String::new();
    let world = remains(&[]).await;
    said += &world.zk("create zk --ephemeral").await.failed().stderr;
    world
        .api
        .store(|store| store.remove("secrets", "zk-identity"));
    for (id, uuid) in [(1, "a"), (2, "b"), (3, "a")] {
        marked(&world, id, uuid);
    }
    said += &world.zk("create zk").await.failed().stderr;
    let world = World::with_zk().await;
    for id in [1, 2] {
        let name = format!("data-zk-server-{id}-0");
        world
            .api
            .store(|store| store.remove("persistentvolumeclaims", &name));
    }
    said += &world.zk("create zk").await.failed().stderr;
    insta::assert_snapshot!(said, @"
    Warning: --ephemeral keeps the data in the pods: if all of them are lost at once, the data is gone, and only a new ensemble can take its place
    error: cannot create ensemble zk: the disks of servers 1, 2 and 3 were kept, but an ephemeral ensemble would not use them
    hint: to reuse them with their data, omit --ephemeral
    hint: or start over with create --discard-data: all data is lost permanently
    error: cannot create ensemble zk: the kept disks belong to different ensembles: a, b
    hint: see which ensemble each belongs to, and keep them apart: kubectl get pvc -o custom-columns=NAME:.metadata.name,ENSEMBLE:.metadata.annotations.kubectl-zk/founded -n default
    hint: or start over with create --discard-data: all data is lost permanently
    error: cannot create ensemble zk: of the disks of servers 1, 2 and 3, only that of server 3 is left: fewer than a majority, so the last writes are unknown
    hint: bring the other disks back, if possible
    hint: or continue with the data that is left: kubectl zk repair zk --quorum --lost 1,2 -n default
    ");
}
