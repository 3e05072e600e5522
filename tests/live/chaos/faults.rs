//! Injects and reverts faults on servers, nodes and Services.

use crate::chaos::plan::Fault;
use crate::harness::ensemble::Ensemble;
use crate::harness::random::Rng;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// How many pods are deleted in one round.
const DELETIONS: usize = 3;

impl Fault {
    /// Injects the fault on a random server or node, and reverts it after a while.
    #[track_caller]
    pub(crate) fn inject(self, zk: &Ensemble<'_>, rng: &mut Rng) {
        match self {
            Self::Pods => pods(zk, rng),
            Self::Leader => leader(zk),
            Self::Frozen => frozen(zk, rng),
            Self::Partition => node("partition", "heal", rng),
            Self::Crash => node("crash", "boot", rng),
            Self::Lossy | Self::OneWay => link(self, rng),
            Self::ApiCut => cut_api(zk, rng),
            Self::Nothing | Self::Killed | Self::Together | Self::Drift => {}
        }
    }
}

fn pods(zk: &Ensemble<'_>, rng: &mut Rng) {
    for _ in 0..DELETIONS {
        if let Some(pod) = random_pod(zk, rng) {
            delete(zk, &pod);
        }
        rng.sleep_between(1, 4);
    }
}

fn leader(zk: &Ensemble<'_>) {
    let leader = zk.status()["leader"].as_u64();
    if let Some(id) = leader.and_then(|id| u8::try_from(id).ok()) {
        delete(zk, &format!("pod/{}", zk.pod(id)));
    }
}

/// Deletes a pod, which may be gone already.
fn delete(zk: &Ensemble<'_>, pod: &str) {
    zk.namespace.kubectl(&["delete", pod, "--wait=false"]);
}

/// A random pod, such as `pod/zk-server-1-0`.
fn random_pod(zk: &Ensemble<'_>, rng: &mut Rng) -> Option<String> {
    let pods = zk.namespace.kubectl(&["get", "pods", "-o", "name"]);
    let pods: Vec<&str> = pods.stdout.lines().collect();
    rng.pick(&pods).map(|pod| (*pod).to_owned())
}

/// A pod whose JVM is stopped until this is dropped. The pod may be deleted first.
struct Frozen<'a> {
    zk: &'a Ensemble<'a>,
    pod: String,
}

impl Frozen<'_> {
    fn signal(&self, signal: &str) {
        let kill = ["exec", &self.pod, "--", "pkill", signal, "java"];
        self.zk.namespace.kubectl(&kill);
    }
}

impl Drop for Frozen<'_> {
    fn drop(&mut self) {
        self.signal("-CONT");
    }
}

fn frozen(zk: &Ensemble<'_>, rng: &mut Rng) {
    if let Some(pod) = random_pod(zk, rng) {
        let frozen = Frozen { zk, pod };
        frozen.signal("-STOP");
        rng.sleep_between(5, 12);
    }
}

#[track_caller]
fn node(fault: &str, revert: &str, rng: &mut Rng) {
    let node = format!("n{}", rng.between(1, 3));
    let broken = testbed::fault(&node, fault, revert);
    rng.sleep_between(5, 20);
    drop(broken);
}

#[track_caller]
fn link(fault: Fault, rng: &mut Rng) {
    let mut nodes = testbed::NODES;
    nodes.sort_by_cached_key(|_| rng.below(u64::MAX));
    let _broken = match (fault, rng.below(2)) {
        (Fault::Lossy, _) => testbed::bad_link(nodes[0], "10", "100+80"),
        (_, 0) => testbed::one_way_partition(nodes[0], &nodes[1..2]),
        _ => testbed::one_way_partition(nodes[0], &nodes[1..]),
    };
    rng.sleep_between(5, 20);
}

#[track_caller]
fn cut_api(zk: &Ensemble<'_>, rng: &mut Rng) {
    let cut = testbed::api_cut();
    rng.sleep_between(0, 15);
    drop(cut);
    await_until("the API server is reachable", || {
        zk.namespace.kubectl(&["get", "pods"]).code == Some(0)
    });
}

/// Recreates a server's Service with another address, and its pod so that it learns the address.
#[track_caller]
pub(crate) fn drift(zk: &Ensemble<'_>, id: u8) {
    zk.move_service(id);
    let pod = zk.pod(id);
    zk.namespace.kubectl(&["delete", "pod", &pod]).ok();
    let repair = ["repair", zk.name, "--addresses", "--timeout", "2m"];
    await_until("the addresses are repaired", || {
        zk.namespace.zk(&repair).code == Some(0)
    });
}
