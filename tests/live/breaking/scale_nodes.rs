//! Nodes are partitioned during `scale`. It reports which server it waits for, and can then
//! continue or scale back.

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// Cordons nodes until dropped.
pub(super) struct Cordoned<'a>(&'a Namespace, Vec<&'static str>);

impl<'a> Cordoned<'a> {
    #[track_caller]
    pub(super) fn new(namespace: &'a Namespace, nodes: &[&'static str]) -> Self {
        namespace.kubectl(&[&["cordon"], nodes].concat()).ok();
        Self(namespace, nodes.to_vec())
    }
}

impl Drop for Cordoned<'_> {
    fn drop(&mut self) {
        self.0.kubectl(&[&["uncordon"], &self.1[..]].concat());
    }
}

#[live_test(tier = full, area = scale, minutes = 3)]
fn the_joiners_node_cut_off() {
    let namespace = Namespace::exclusive("joiner-node");
    let cordoned = Cordoned::new(&namespace, &["n3"]);
    let zk = namespace.create("zk", &[]);
    drop(cordoned);
    let writers = zk.start_writers(1..=3);
    let cordoned = Cordoned::new(&namespace, &["n1", "n2"]);
    let scale = zk.start_scale("--replicas 5 --timeout 30s --v=1");
    await_until("a new server is on its node", || zk.node_of(4) == "n3");
    let broken = testbed::fault("n3", "partition", "heal");
    let ended = scale.end().exits_with(124);
    println!("{}", ended.error());
    let waited = "is not in sync with the leader yet";
    ended
        .stderr_contains("could not change the members of ensemble")
        .stderr_contains(waited);
    writers.lap("3→5, the joiners' node cut off");
    goes_back(&zk);
    drop((broken, cordoned));
    zk.scale_to("--replicas 3").ok();
    zk.assert_members(3, 0);
    writers.lap("back to 3");
    writers.stop("the joiners' node cut off");
}

/// Scales back until only the wait for pod termination is left, which a partitioned node cannot
/// confirm. That takes half a minute on a busy machine, as each observation waits for unresponsive
/// servers.
#[track_caller]
fn goes_back(zk: &Ensemble<'_>) {
    let back = zk.scale_to("--replicas 3 --timeout 60s");
    println!("{:?} {}", back.code, back.error());
    let waits = back.code == Some(124) && back.error().contains("stopping");
    assert!(back.code == Some(0) || waits, "{back:?}");
    assert_eq!(zk.intent(), (3, 0));
}

#[live_test(tier = full, area = scale, minutes = 2)]
fn the_leaders_node_cut_off() {
    let namespace = Namespace::exclusive("scale-leader");
    let zk = namespace.create("zk", &[]);
    let writers = zk.start_writers(1..=3);
    let leader = zk.leader();
    let scale = zk.start_scale("--replicas 5 --timeout 120s");
    await_until("the goal is set", || zk.intent() == (5, 0));
    let broken = testbed::fault(&zk.node_of(leader), "partition", "heal");
    await_until("another leads", || {
        let now = zk.status()["leader"].as_u64();
        now.is_some_and(|now| now != u64::from(leader))
    });
    drop(broken);
    let ended = scale.end();
    println!("{:?} {}", ended.code, ended.error());
    let told = ended.code == Some(124)
        && ended
            .error()
            .contains("could not change the members of ensemble");
    assert!(ended.code == Some(0) || told, "{ended:?}");
    zk.scale_to("--replicas 5").ok();
    zk.assert_members(5, 0);
    writers.lap("3→5, the leader's node cut off and back");
    writers.stop("the leader's node cut off in 3→5");
}

impl Ensemble<'_> {
    /// The node that a server's pod is on, if it is on any.
    fn node_of(&self, id: u8) -> String {
        let pod = self.namespace.get("pod", &self.pod(id));
        let node = pod["spec"]["nodeName"].as_str();
        node.unwrap_or_default().to_owned()
    }
}
