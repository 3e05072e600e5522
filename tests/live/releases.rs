//! Runs every current verb, under writers and without a migration step, on the exact objects that
//! earlier releases created. Each new release adds its objects.

mod applied;
mod interrupted;
mod recorded;
mod secured;
mod upgrade;

use serde_json::Value;
use serde_json::json;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::scaling::findings;
use crate::harness::scaling::is_late;
use crate::harness::scaling::is_late_service_restart;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;

/// What `create zk --dry-run=client --with-identity -o yaml` printed, of three small servers.
const OF_B31775B: &str = include_str!("releases/b31775b.yaml");
const OF_2EFD1DB: &str = include_str!("releases/2efd1db.yaml");

/// What `create` wrote once it had seen a quorum.
const SEAL: &str = "This ensemble has had a quorum. Never delete this: without it a server that lost its disk would vote with an empty memory.\n";

#[live_test(tier = full, area = releases, minutes = 3)]
fn of_b31775b() {
    let namespace = Namespace::new("release");
    run_verbs(
        &made(&namespace, OF_B31775B),
        &["service-links", "missing-protection"],
    );
}

#[live_test(tier = full, area = releases, minutes = 3)]
fn of_2efd1db() {
    let namespace = Namespace::new("release-2efd1db");
    run_verbs(&made(&namespace, OF_2EFD1DB), &["missing-protection"]);
}

/// `expected` has the findings that the release's objects cause until they are updated.
fn run_verbs(zk: &Ensemble<'_>, expected: &[&str]) {
    let namespace = zk.namespace;
    assert_eq!(infos(zk), expected);
    let writers = zk.start_writers(1..=3);
    let told = namespace.zk(&["connection-string", "zk", "--verify"]).ok();
    assert_eq!(
        told.trim(),
        format!("zk-client.{}.svc:2181", namespace.name)
    );
    zk.scale_to("--replicas 5 --current-replicas 3").ok();
    writers.lap("3→5, beside servers of the release");
    zk.roll("restart --id 1").ok();
    zk.roll(&format!("replace --id {}", zk.follower())).ok();
    writers.lap("restart and replace");
    disks_deleted_with_their_servers(zk);
    writers.lap("5→3");
    // One that joined while others wrote may have counted a digest; `writers` compares the data.
    let infos = infos(zk).into_iter();
    let infos: Vec<String> = infos.filter(|id| id != "digest-mismatch").collect();
    assert_eq!(infos, expected);
    // No plan knows who leads after the first of the upgrade's rolling restarts.
    zk.roll("update").ok();
    assert!(!self::infos(zk).contains(&"missing-protection".to_owned()));
    writers.lap("update to the current objects");
    zk.assert_members(3, 0);
    let links = "{.items[*].spec.enableServiceLinks}";
    let links = format!("jsonpath={links}");
    let links = namespace.kubectl(&["get", "pods", "-o", &links]).ok();
    assert_eq!(links, "false false false");
    writers.stop("of an earlier release");
}

#[track_caller]
fn disks_deleted_with_their_servers(zk: &Ensemble<'_>) {
    let disk = |id: u8| format!("data-zk-server-{id}-0");
    let uids = || [1, 2, 3].map(|id| zk.namespace.field("pvc", &disk(id), ".metadata.uid"));
    let before = uids();
    zk.scale_to("--replicas 3 --delete-data").ok();
    assert_eq!(zk.disks(), [1, 2, 3].into());
    assert_eq!(uids(), before);
}

#[live_test(tier = full, area = releases, minutes = 1)]
fn of_b31775b_deleted_and_created_again() {
    delete_and_create(&Namespace::new("release-again"), OF_B31775B);
}

#[live_test(tier = gate, area = releases, minutes = 1)]
fn of_2efd1db_deleted_and_created_again() {
    delete_and_create(&Namespace::new("release-2efd1db-again"), OF_2EFD1DB);
}

/// Deletes the ensemble and creates it again, on disks that the release marked.
fn delete_and_create(namespace: &Namespace, objects: &str) {
    let zk = made(namespace, objects);
    let written = zk.write(200);
    namespace.zk(&["delete", "zk", "--yes"]).ok();
    namespace.zk(&["create", "zk"]).ok();
    zk.assert_members(3, 0);
    zk.verify(&written);
    namespace
        .zk(&["delete", "zk", "--yes", "--delete-data"])
        .ok();
    assert!(namespace.objects().is_empty());
}

/// Recreates the release's ensemble: applied with the plugin's field manager, then sealed and
/// marked once it has a quorum.
#[track_caller]
fn made<'a>(namespace: &'a Namespace, objects: &str) -> Ensemble<'a> {
    let apply = [
        "apply",
        "--server-side",
        "--field-manager=kubectl-zk",
        "-f",
        "-",
    ];
    namespace.kubectl_with(&apply, Some(objects)).ok();
    let labels = json!({"app.kubernetes.io/instance": "zk", "app.kubernetes.io/managed-by": "kubectl-zk", "app.kubernetes.io/name": "zookeeper"});
    if objects.contains("name: zk-addresses") {
        let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "zk-addresses", "labels": labels}, "data": {"addresses": addresses(namespace)}});
        namespace.kubectl_with(&apply, Some(&map.to_string())).ok();
    }
    let zk = namespace.ensemble("zk");
    await_until("a leader with all in sync", || {
        zk.status()["voters"] == 3 && zk.status()["inSync"] == 3
    });
    let uuid = zk.identity();
    let map = namespace.get("configmap", "zk");
    let intent: Value =
        serde_json::from_str(map["data"]["ensemble.json"].as_str().unwrap()).unwrap();
    let seal = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "zk-founded", "labels": labels}, "data": {"founded": SEAL}});
    namespace
        .kubectl_with(&["create", "-f", "-"], Some(&seal.to_string()))
        .ok();
    let marks = [
        format!("kubectl-zk/founded={uuid}"),
        "kubectl-zk/voters=1,2,3".to_owned(),
        format!("kubectl-zk/intent={intent}"),
    ];
    for id in 1..=3 {
        let disk = format!("data-zk-server-{id}-0");
        let marks = marks.iter().map(String::as_str);
        let annotate = ["annotate", "pvc", &disk, "--field-manager=kubectl-zk"];
        let args: Vec<&str> = annotate.into_iter().chain(marks).collect();
        namespace.kubectl(&args).ok();
    }
    zk.await_healthy();
    zk
}

/// The file that `src/manifest/peer_address_config_map.rs` of 2efd1db wrote. A dry run cannot print it.
fn addresses(namespace: &Namespace) -> String {
    let servers = [1, 2, 3].map(|id| {
        let host = namespace.field("service", &format!("zk-peer-{id}"), ".spec.clusterIP");
        format!("ZK_PEER_{id}_SERVICE_HOST={host}\nZK_PEER_{id}_SERVICE_PORT=2888\nZK_ELECTION_{id}_SERVICE_PORT=3888\n")
    });
    format!("ZK_NAMESPACE={}\n{}", namespace.name, servers.concat())
}

/// The findings of the healthy ensemble, except for pod placement, which does not depend on the
/// release.
#[track_caller]
fn infos(zk: &Ensemble<'_>) -> Vec<String> {
    let status = await_some("it is healthy, and no server answers late", || {
        let is_whole = |it: &Value| it["verdict"] == "healthy" && !findings(it).iter().any(is_late);
        Some(zk.status()).filter(is_whole)
    });
    let told = status["findings"].as_array().unwrap().iter();
    let id = |finding: &Value| finding["id"].as_str().unwrap().to_owned();
    let told = told.filter(|finding| !is_late_service_restart(finding));
    told.map(id).filter(|id| id != "co-located").collect()
}
