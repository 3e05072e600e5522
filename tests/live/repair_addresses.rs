//! A server's Service is recreated with another address: `status` reports it, `scale` refuses, and
//! `repair --addresses` fixes it.

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::scaling::findings;
use crate::harness::subprocess::await_until;

#[live_test(tier = full, area = rolling, minutes = 2)]
fn a_followers_service_and_the_leaders_made_again() {
    let namespace = Namespace::new("addresses");
    let zk = namespace.create("zk", &[]);
    let leader = zk.leader();
    let followers: Vec<u8> = (1..=3).filter(|id| *id != leader).collect();
    let writers = zk.start_writers([followers[0]]);
    move_and_repair(&zk, followers[1]);
    writers.lap("a follower's address, with its restart");
    assert_eq!(zk.leader(), leader);
    move_and_repair(&zk, leader);
    writers.lap("the leader's address, with its restart");
    writers.stop("addresses repaired");
    // The hint restarts a follower, which then has the new address before the leader has.
    with_a_new_secret(&zk, zk.leader());
    zk.await_healthy();
}

/// No server knows the password that `repair` needs, and `restart` refuses while an address
/// differs. The hints must not be circular.
#[track_caller]
pub(crate) fn with_a_new_secret(zk: &Ensemble<'_>, id: u8) {
    zk.namespace
        .kubectl(&["delete", "secret", "zk-identity"])
        .ok();
    await_until("the list of ensembles tells", || {
        !zk.namespace.zk(&["status"]).ok().contains("healthy")
    });
    assert_eq!(zk.status()["findings"][0]["id"], "no-identity");
    run_hint(zk.status()["findings"][0]["fix"].as_str().unwrap());
    zk.move_service(id);
    let repair = ["repair", "zk", "--addresses"];
    run_hint(
        zk.namespace
            .zk(&repair)
            .exits_with(1)
            .hinted()
            .last()
            .unwrap(),
    );
    zk.namespace.zk(&["status", "zk", "--wait=synced"]).ok();
    zk.namespace.zk(&repair).ok();
}

/// A joining server would learn the old address from the member list, and could not reach the
/// leader.
#[live_test(tier = full, area = rolling, minutes = 1)]
fn the_leaders_service_made_again_and_nobody_restarted() {
    let namespace = Namespace::new("address");
    let zk = namespace.create("zk", &[]);
    let leader = zk.leader();
    let writers = zk.start_writers((1..=3).filter(|id| *id != leader));
    zk.move_service(leader);
    is_refused(&zk);
    zk.namespace.zk(&["repair", "zk", "--addresses"]).ok();
    assert_repaired(&zk, leader);
    writers.lap("the leader's address, without a restart");
    zk.scale_to("--replicas 4").ok();
    zk.assert_members(4, 0);
    writers.lap("3→4 after it");
    writers.stop("the leader's address repaired");
}

/// Asserts that `scale` changes nothing and suggests the repair.
#[track_caller]
fn is_refused(zk: &Ensemble<'_>) {
    let hint = format!("kubectl zk repair zk --addresses -n {}", zk.namespace.name);
    let refused = zk.scale_to("--replicas 5").exits_with(1);
    println!("{}", refused.error());
    assert!(refused.hinted().contains(&hint), "{}", refused.stderr);
    assert_eq!(zk.intent(), (3, 0));
}

/// After a restart the server uses its new address, and disagrees with the others until the repair.
#[track_caller]
fn move_and_repair(zk: &Ensemble<'_>, id: u8) {
    zk.move_service(id);
    let pod = zk.pod(id);
    zk.namespace.kubectl(&["delete", "pod", &pod]).ok();
    await_until("status tells of the address and of the lists", || {
        let found = findings(&zk.status());
        let has = |id: &str| found.iter().any(|finding| finding["id"] == id);
        has("config-differs") && has("address-differs")
    });
    is_refused(zk);
    let before = version(zk);
    zk.namespace.zk(&["repair", "zk", "--addresses"]).ok();
    assert!(before < version(zk));
    assert_repaired(zk, id);
}

/// Asserts that all servers list the Service's address, at the same version.
#[track_caller]
fn assert_repaired(zk: &Ensemble<'_>, id: u8) {
    let line = format!("server.{id}={}:2888:3888:participant", zk.address(id));
    let lists: Vec<String> = zk.ids().iter().map(|id| list(zk, *id)).collect();
    for list in &lists {
        assert!(list.contains(&line), "no {line:?} in {list}");
        assert_eq!(list, &lists[0]);
    }
    zk.assert_members(3, 0);
}

/// A server's member list with its version.
#[track_caller]
fn list(zk: &Ensemble<'_>, id: u8) -> String {
    let conf = ["exec", "zk", "conf", "--id", &id.to_string()];
    let conf = zk.namespace.zk(&conf).ok();
    let lines = conf.lines();
    let listed = lines.filter(|line| line.starts_with("server.") || line.starts_with("version="));
    listed.collect::<Vec<_>>().join("\n")
}

#[track_caller]
fn version(zk: &Ensemble<'_>) -> u64 {
    let status = zk.status();
    u64::from_str_radix(status["configVersion"].as_str().unwrap(), 16).unwrap()
}

impl Ensemble<'_> {
    /// Recreates a server's Service with another address.
    #[track_caller]
    pub(crate) fn move_service(&self, id: u8) {
        let (name, before) = (format!("{}-peer-{id}", self.name), self.address(id));
        let mut service = self.namespace.get("service", &name);
        for field in ["clusterIP", "clusterIPs"] {
            service["spec"].as_object_mut().unwrap().remove(field);
        }
        let own = [
            "resourceVersion",
            "uid",
            "creationTimestamp",
            "managedFields",
        ];
        for field in own {
            service["metadata"].as_object_mut().unwrap().remove(field);
        }
        self.namespace.kubectl(&["delete", "service", &name]).ok();
        // Keep the plugin as field manager, or an update would conflict.
        let manager = "--field-manager=kubectl-zk";
        let create = ["apply", "--server-side", manager, "-f", "-"];
        self.namespace
            .kubectl_with(&create, Some(&service.to_string()))
            .ok();
        assert_ne!(self.address(id), before);
    }
}
