//! Runs every current verb, under writers and without a migration step, on the exact objects that
//! earlier releases created. Each new release adds its objects.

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
const B31775B: &str = include_str!("releases/b31775b.yaml");

/// What `create` wrote once it had seen a quorum.
const SEAL: &str = "This ensemble has had a quorum. Never delete this: without it a server that lost its disk would vote with an empty memory.\n";

#[test]
fn of_b31775b() {
    let namespace = Namespace::new("release");
    let zk = made(&namespace, B31775B);
    assert_eq!(infos(&zk), ["service-links"]);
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
    disks_deleted_with_their_servers(&zk);
    writers.lap("5→3");
    // One that joined while others wrote may have counted a digest; `writers` compares the data.
    let infos = infos(&zk).into_iter();
    let infos: Vec<String> = infos.filter(|id| id != "digest-mismatch").collect();
    assert_eq!(infos, ["service-links"]);
    zk.roll_as_planned("update");
    writers.lap("update: a file instead of the environment");
    zk.assert_members(3, 0);
    let links = "{.items[*].spec.enableServiceLinks}";
    let links = format!("jsonpath={links}");
    let links = namespace.kubectl(&["get", "pods", "-o", &links]).ok();
    assert_eq!(links, "false false false");
    writers.stop("of b31775b");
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

/// Deleted and created again, on disks that the release marked.
#[test]
fn of_b31775b_deleted_and_created_again() {
    let namespace = Namespace::new("release-again");
    let zk = made(&namespace, B31775B);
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
    let zk = namespace.ensemble("zk");
    await_until("a leader with all in sync", || {
        zk.status()["voters"] == 3 && zk.status()["inSync"] == 3
    });
    let uuid = zk.identity();
    let map = namespace.get("configmap", "zk");
    let intent: Value =
        serde_json::from_str(map["data"]["ensemble.json"].as_str().unwrap()).unwrap();
    let labels = json!({"app.kubernetes.io/instance": "zk", "app.kubernetes.io/managed-by": "kubectl-zk", "app.kubernetes.io/name": "zookeeper"});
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
