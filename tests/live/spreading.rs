//! The command that `status` prints spreads servers that share a node.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_json::json;

use crate::harness::namespace::Namespace;
use crate::harness::namespace::PATIENT;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[live_test(tier = gate, area = status, minutes = 2)]
fn node_local_volumes() {
    spread(&["--storage-class=local"], &["n3"], &["replace"]);
}

#[live_test(tier = gate, area = status, minutes = 2)]
fn network_volumes() {
    spread(&["--storage-class=standard"], &["n3"], &["restart"]);
}

#[live_test(tier = full, area = status, minutes = 4)]
fn node_local_volumes_without_anti_affinity() {
    spread(
        &["--storage-class=local", "--anti-affinity=none"],
        &["n2", "n3"],
        &["update", "replace"],
    );
}

#[live_test(tier = full, area = status, minutes = 3)]
fn network_volumes_without_anti_affinity() {
    spread(&["--anti-affinity=none"], &["n2", "n3"], &["update"]);
}

/// Creates an ensemble while some nodes are closed to it, opens them, and types the printed command.
fn spread(flags: &[&str], closed: &[&str], verbs: &[&str]) {
    let namespace = Namespace::new("spreading");
    for node in closed {
        namespace.apply(&repelling_pod(node));
    }
    let zk = namespace.create("zk", flags);
    let written = zk.write(20);
    namespace
        .kubectl(&[&["delete", "pod"], closed].concat())
        .ok();
    let (status, fix) = await_some("status has a command", || {
        let status = zk.status();
        let finding = status["findings"]
            .as_array()?
            .iter()
            .find(|it| it["id"] == "co-located")?;
        let fix = finding["fix"].as_str()?.to_owned();
        Some((status, fix))
    });
    println!("{}\n{fix}", status["summary"]);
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
    let used: BTreeSet<&str> = fix
        .split(" && ")
        .filter_map(|it| it.split(' ').nth(2))
        .collect();
    assert_eq!(used, verbs.iter().copied().collect(), "{fix}");
    for command in fix.split(" && ") {
        run(testbed::shell(&format!("{command} --yes {PATIENT}")), None).ok();
    }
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
