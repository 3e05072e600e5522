//! A stored transaction is longer than a server can read. Every verb suggests raising that limit, never
//! replacing the disk.

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::without_hash;
use crate::rolling::ensemble;

/// The exit message of ZooKeeper 3.9.5 for a log with a 90 MB transaction.
const SAID: &str = "java.lang.RuntimeException: Unable to run quorum server \n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)\nCaused by: java.io.IOException: Unreasonable length = 90000090\n\tat org.apache.jute.BinaryInputArchive.checkLength(BinaryInputArchive.java:168)\n\t... 4 common frames omitted\n";

/// The suggested command.
const RAISE: &str = "kubectl zk update zk --memory 7Gi -n default\n";

/// Runs the suggested command.
async fn raise(world: &World) {
    let line = RAISE.trim_start_matches("kubectl zk ").trim_end();
    world.zk(line).await.succeeded();
}

fn decide(world: &World, set: &str, fate: PodOutcome) {
    world
        .api
        .store(|store| store.controllers.set_outcome(set, fate));
}

#[tokio::test(start_paused = true)]
async fn the_limit_is_raised_and_no_disk_is_given_up() {
    let world = ensemble(3, 0).await;
    decide(&world, "zk-server-2", PodOutcome::Ended(1, SAID));
    insta::assert_snapshot!(without_hash(&world.zk("update zk --memory 2Gi").await.failed().stderr), @r"
    (1 of 6) save the settings: config.initLimit: 10 (default) -> 19 (default), memory: 1Gi -> 2Gi
    (2 of 6) apply configmap/zk-config-HASH, statefulset.apps/zk-server-2
    (3 of 6) restart server 2
    server 2: crashed: its data is larger than jute.maxbuffer allows, and not damaged: Unreasonable length = 90000090
    waiting: server 2: its data is larger than jute.maxbuffer allows, and not damaged: Unreasonable length = 90000090
    error: cannot update ensemble zk: server 2: its data is larger than jute.maxbuffer allows, and not damaged: Unreasonable length = 90000090
    hint: kubectl zk update zk --memory 7Gi -n default
    hint: kubectl zk status zk -n default
    hint: to go back: kubectl zk update zk --undo -n default
    ");
    for line in [
        "status zk",
        "restart zk --id 2",
        "update zk",
        "create zk --memory 2Gi",
        "replace zk --id 2 --yes",
    ] {
        let outcome = world.zk(line).await;
        let said = format!("{}{}", outcome.stdout, outcome.stderr);
        assert!(said.contains(RAISE), "{line}: {said}");
        assert!(!said.contains("kubectl zk replace"), "{line}: {said}");
        assert!(!said.contains("kubectl zk delete"), "{line}: {said}");
    }
    decide(&world, "zk-server-2", PodOutcome::Runs);
    raise(&world).await;
}

/// The limit can be raised even when no server serves.
#[tokio::test(start_paused = true)]
async fn without_a_quorum() {
    let world = ensemble(1, 0).await;
    decide(&world, "zk-server-1", PodOutcome::Ended(1, SAID));
    let outcome = world.zk("update zk --memory 2Gi").await;
    assert!(outcome.failed().stderr.contains(RAISE), "{outcome}");
    decide(&world, "zk-server-1", PodOutcome::Runs);
    raise(&world).await;
}

/// With `-Xmx`, more memory alone changes nothing, and `--jvm-flags` replaces all current flags.
#[tokio::test(start_paused = true)]
async fn other_flags_stay() {
    let world = ensemble(3, 0).await;
    decide(&world, "zk-server-2", PodOutcome::Ended(1, SAID));
    let outcome = world.typed("update zk --jvm-flags='-Xmx512m -Xss1m'").await;
    let hint =
        "hint: kubectl zk update zk --memory 7Gi --jvm-flags='-Xss1m -Xmx4120m' -n default\n";
    assert!(outcome.failed().stderr.contains(hint), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn a_repair_stops_no_server_that_only_needs_a_higher_limit() {
    let world = ensemble(1, 0).await;
    decide(&world, "zk-server-1", PodOutcome::Ended(1, SAID));
    world.zk("update zk --memory 2Gi --yes").await.failed();
    world.api.reset();
    let refused = world.zk("repair zk --quorum --confirm zk").await;
    assert!(refused.failed().stderr.ends_with(RAISE), "{refused}");
    assert_eq!(world.api.changes(), "");
}
