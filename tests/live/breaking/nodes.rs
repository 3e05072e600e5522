//! Nodes freeze, crash or are partitioned, and their daemons freeze. `status` still responds, names
//! the unreachable server, and reports that the ensemble serves.

use std::time::Instant;

use crate::breaking::control_plane::all_servers_restarted_while_dns_is_down;
use crate::breaking::rolling_nodes::a_node_crashes_in_the_middle_of_a_restart;
use crate::harness::ensemble::APART;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::ensemble::create;
use crate::harness::ensemble::write_to;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// Kubernetes' message for an unreachable node.
const SILENT: &str = "Kubelet stopped posting node status";

#[live_test(tier = full, area = status, minutes = 7)]
fn one_ensemble_outlives_every_fault_of_a_node() {
    let namespace = Namespace::exclusive("nodes");
    let zk = namespace.create("zk", &[APART]);
    let written = the_leaders_node_cut_off(&zk);
    a_kubelet_and_a_container_runtime_frozen(&zk, &written);
    a_node_frozen_cut_off_or_crashed(&zk, &written);
    all_servers_restarted_while_dns_is_down(&zk, &written);
    a_node_crashes_in_the_middle_of_a_restart(&zk);
}

#[track_caller]
fn a_node_frozen_cut_off_or_crashed(zk: &Ensemble<'_>, written: &Written) {
    let namespace = zk.namespace;
    let follower = if zk.leader() == 2 { 3 } else { 2 };
    for (fault, mend) in [("freeze", "thaw"), ("partition", "heal"), ("crash", "boot")] {
        let broken = testbed::fault(&zk.node(follower), fault, mend);
        told(namespace, zk, follower, fault);
        zk.await_in_sync("2 of 3 voters in sync · survives no further failure");
        if fault == "crash" {
            not_ready(zk, follower);
        }
        drop(broken);
        zk.await_back(follower);
    }
    zk.verify(written);
    assert_eq!(zk.status()["voters"], 3);
}

/// The others elect a new leader, and their writes later reach the partitioned server.
#[track_caller]
fn the_leaders_node_cut_off(zk: &Ensemble<'_>) -> Written {
    let namespace = zk.namespace;
    let leader = zk.leader();
    let broken = testbed::fault(&zk.node(leader), "partition", "heal");
    let began = Instant::now();
    await_until("another leads", || {
        let now = zk.status()["leader"].as_u64();
        now.is_some_and(|now| now != u64::from(leader))
    });
    println!("another led after {:.1} s", began.elapsed().as_secs_f64());
    told(namespace, zk, leader, "the leader's partition");
    zk.await_in_sync("2 of 3 voters in sync · survives no further failure");
    let others = (1..=3).filter(|id| *id != leader);
    let others = others.map(|id| {
        let service = format!("zk-peer-{id}");
        namespace.field("service", &service, ".spec.clusterIP")
    });
    let meanwhile = write_to(&others.collect(), 200);
    drop(broken);
    zk.await_back(leader);
    zk.verify_at(leader, &meanwhile);
    meanwhile
}

/// The unreachable server is reported with the known cause, the others respond without delay, and a
/// wait for a new server on that node shows its reason.
#[track_caller]
fn a_kubelet_and_a_container_runtime_frozen(zk: &Ensemble<'_>, written: &Written) {
    let (namespace, leader) = (zk.namespace, zk.leader());
    let follower = leader % 3 + 1;
    for daemon in ["kubelet", "containerd"] {
        let node = zk.node(follower);
        let broken = testbed::frozen(&node, daemon);
        told(namespace, zk, follower, daemon);
        // The server itself runs, as the leader knows.
        zk.await_in_sync("3 of 3 voters in sync · not all could be asked");
        let began = Instant::now();
        let one = ["exec", "zk", "ruok", "--id", &leader.to_string()];
        assert_eq!(namespace.zk(&one).ok(), "imok");
        println!(
            "{daemon}: a good server answered in {:.2} s",
            began.elapsed().as_secs_f64()
        );
        let all = namespace.zk(&["exec", "zk", "ruok"]).exits_with(1);
        let silent = format!("error: server {follower} does not answer ruok");
        assert!(all.error().starts_with(&silent), "{}", all.stderr);
        waits(namespace, &node, daemon);
        drop(broken);
        namespace
            .zk(&["delete", "new", "--delete-data", "--yes"])
            .ok();
        zk.await_back(follower);
    }
    zk.verify(written);
}

/// A new ensemble on that node cannot start. `create` and `status` give the reason, and `delete`
/// lists what remains.
#[track_caller]
fn waits(namespace: &Namespace, node: &str, daemon: &str) {
    let selector = format!("kubernetes.io/hostname={node}");
    let flags = [
        "--replicas",
        "1",
        "--node-selector",
        &selector,
        "--timeout",
        "20s",
    ];
    let ended = namespace.zk(&create("new", &flags));
    println!("{daemon}: {}", ended.stderr);
    let why = [
        "server 1: its pod cannot be scheduled",
        "has not created its container yet",
    ];
    assert!(
        ended.code != Some(0) && why.iter().any(|why| ended.error().contains(why)),
        "{}",
        ended.stderr
    );
    let status = namespace.zk(&["status", "new"]).ok();
    assert!(
        why.iter()
            .any(|why| status.contains(why.trim_start_matches("server 1: "))),
        "{status}"
    );
    let deleted = namespace.zk(&["delete", "new", "--yes", "--timeout", "5s"]);
    println!("{daemon}: {:?} {}", deleted.code, deleted.error());
    let told = deleted.error().contains("still there: pod/new-server-1-0");
    assert!(
        deleted.code == Some(0) || (deleted.code == Some(124) && told),
        "{}",
        deleted.stderr
    );
}

#[track_caller]
fn told(namespace: &Namespace, zk: &Ensemble<'_>, id: u8, fault: &str) {
    let began = Instant::now();
    let text = namespace.zk(&["status", "zk", "--exit-code"]).exits_with(3);
    println!(
        "{fault}: status answered in {:.2} s",
        began.elapsed().as_secs_f64()
    );
    assert!(text.stdout.starts_with("degraded"), "{}", text.stdout);
    let server = zk.server(id);
    assert_eq!(server["state"], "unreachable", "{server}");
    assert!(
        server["reason"]
            .as_str()
            .is_some_and(|reason| !reason.is_empty()),
        "{server}"
    );
    println!("{fault}: {}", server["reason"]);
}

/// Waits until `status` reports that the node is not ready.
#[track_caller]
fn not_ready(zk: &Ensemble<'_>, id: u8) {
    await_until("status knows that the node is not ready", || {
        let reason = zk.server(id)["reason"].clone();
        reason
            .as_str()
            .is_some_and(|reason| reason.ends_with(SILENT))
    });
}

impl Ensemble<'_> {
    /// Waits for a server to recover from a node fault. Kubernetes may have begun to replace its
    /// pod.
    #[track_caller]
    fn await_back(&self, id: u8) {
        self.namespace.await_nodes();
        await_until("its pod is ready, and stays", || {
            let pod = self.namespace.get("pod", &self.pod(id));
            pod["status"]["containerStatuses"][0]["ready"] == true
                && pod["metadata"]["deletionTimestamp"].is_null()
        });
        self.await_healthy();
    }

    /// Waits for the leader's follower count. The leader notices a missing follower within
    /// `syncLimit`.
    #[track_caller]
    fn await_in_sync(&self, words: &str) {
        await_until(&format!("status says {words}"), || {
            let summary = self.status()["summary"].clone();
            summary.as_str().unwrap().ends_with(words)
        });
    }

    /// The node that a server is on.
    #[track_caller]
    pub(crate) fn node(&self, id: u8) -> String {
        self.server(id)["node"].as_str().unwrap().to_owned()
    }
}
