//! The commands that the manual names for `co-located` spread servers that share a node.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_json::json;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

#[live_test(tier = full, area = status, minutes = 2)]
fn node_local_volumes() {
    spread("--storage-class=local", "replace", "warning");
}

#[live_test(tier = full, area = status, minutes = 2)]
fn network_volumes() {
    spread("--storage-class=standard", "restart", "ok");
}

/// Creates an ensemble while a node is closed to it, opens the node, and moves a server with `verb`.
fn spread(class: &str, verb: &str, bound_disks: &str) {
    let namespace = Namespace::new("spreading");
    namespace.apply(&repelling_pod("n3"));
    let zk = namespace.create("zk", &[class]);
    let written = zk.write(20);
    namespace.kubectl(&["delete", "pod", "n3"]).ok();
    let status = zk.status();
    assert!(
        status["summary"]
            .as_str()
            .unwrap()
            .contains(", but not the loss of node n"),
        "{status}"
    );
    assert_eq!(
        (&status["verdict"], &status["survives"]),
        (&json!("healthy"), &json!(1))
    );
    let result = |report: &Value, list: &str, id: &str| {
        let mut all = report[list].as_array().unwrap().iter();
        all.find(|it| it["id"] == id).unwrap().clone()
    };
    let check = namespace.zk(&["check", "zk", "-o", "json"]).ok();
    let check: Value = serde_json::from_str(&check).unwrap();
    assert_eq!(
        result(&check, "checks", "disks-on-one-node")["result"],
        bound_disks,
        "{check}"
    );
    let id = result(&status, "findings", "co-located")["servers"][0].to_string();
    namespace.zk(&[verb, "zk", "--id", &id, "--yes"]).ok();
    let nodes: BTreeSet<String> = (1..=3)
        .map(|id| namespace.field("pod", &zk.pod(id), ".spec.nodeName"))
        .collect();
    assert_eq!(nodes.len(), 3, "{nodes:?}");
    await_until("the summary names no node", || {
        zk.status()["summary"]
            .as_str()
            .is_some_and(|it| it.ends_with("survives 1 more failure"))
    });
    zk.verify(&written);
}

/// A pod that keeps this namespace's servers off a node. Unlike a cordon, it affects no other test.
fn repelling_pod(node: &str) -> Value {
    let term = json!({"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"name": "zookeeper-pod"}}});
    let container = json!({"name": "pause", "image": "localhost/pause:3",
        "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}});
    json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": node}, "spec": {
        "nodeName": node, "containers": [container], "terminationGracePeriodSeconds": 0,
        "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}},
        "securityContext": {"runAsNonRoot": true, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}}}})
}
