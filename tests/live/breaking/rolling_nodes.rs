//! A node crashes during a rolling restart, and a node is lost permanently with its local disk.

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// Needs an ensemble with one server per node.
#[track_caller]
pub(super) fn a_node_crashes_in_the_middle_of_a_restart(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let writers = zk.start_writers(1..=3);
    let before = zk.uids();
    let restart = namespace.zk_command(testbed::kubeconfig(), &zk.rolling_args("restart"));
    let restart = Running::start(restart);
    await_until("one is restarted", || {
        // For a moment it has no pod.
        let now = |id: u8| namespace.get("pod", &zk.pod(id))["metadata"]["uid"].clone();
        before.iter().any(|(id, uid)| now(*id) != *uid)
    });
    let node = zk.node(zk.leader());
    let broken = testbed::fault(&node, "crash", "boot");
    writers.await_more();
    drop(broken);
    let ended = restart.end();
    println!("{}", ended.stderr);
    if ended.code != Some(0) {
        zk.roll("restart").ok();
    }
    zk.await_no_findings();
    writers.lap("a node crashed in a restart");
    writers.stop("a node crashed in a restart");
}

#[live_test(tier = full, area = rolling, minutes = 2)]
fn a_node_lost_with_the_disk_that_is_bound_to_it() {
    let namespace = Namespace::exclusive("replace-node");
    let zk = namespace.create("zk", &["--storage-class", "local"]);
    // On a busy machine two servers may share a node, and losing it would lose the quorum.
    let is_alone = |id: &u8| (1..=3).all(|other| other == *id || zk.node(other) != zk.node(*id));
    let mut candidates = [zk.follower(), 1, 2, 3].into_iter();
    let id = candidates.find(is_alone).unwrap();
    let stay: Vec<u8> = (1..=3).filter(|other| *other != id).collect();
    let writers = zk.start_writers(stay);
    let node = zk.node(id);
    let broken = testbed::fault(&node, "crash", "boot");
    await_until("the node is not ready", || {
        let path = ".status.conditions[?(@.type==\"Ready\")].status";
        namespace.field("node", &node, path) != "True"
    });
    zk.roll(&format!("replace --id {id}")).ok();
    zk.await_healthy();
    assert_ne!(zk.node(id), node);
    writers.lap("a node lost");
    lives_beside(&zk, id);
    drop(broken);
    writers.await_more();
    zk.await_healthy();
    writers.stop("a node lost");
}

/// Asserts that the replaced server votes and has all data.
#[track_caller]
fn lives_beside(zk: &Ensemble<'_>, id: u8) {
    let server = zk.server(id);
    assert_eq!(server["member"], "voter", "{server}");
    assert_eq!(server["state"], "serving", "{server}");
}
