//! A default ensemble shares its nodes with pods that use all of the CPU.

use std::thread::sleep;
use std::time::Duration;

use serde_json::json;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::stability::soak_duration;

#[live_test(tier = full, area = load, minutes = 2)]
fn a_default_ensemble_keeps_its_quorum_and_sessions() {
    stays_stable(Duration::from_secs(30));
}

#[live_test(tier = soak, area = load, minutes = 32)]
fn busy_nodes_cause_no_election() {
    stays_stable(soak_duration());
}

fn stays_stable(duration: Duration) {
    let namespace = Namespace::exclusive("busy-nodes");
    let zk = namespace.create_with_defaults(&[]);
    occupy_nodes(&zk);
    zk.assert_stable(duration, "100", || {
        let status = ["status", "zk", "--exit-code", "--probe-timeout=10s"];
        namespace.zk(&status).ok();
        sleep(Duration::from_secs(10));
    });
}

/// Starts a pod on each node that requests one CPU and tries to use all of them.
fn occupy_nodes(zk: &Ensemble<'_>) {
    let server = &zk.namespace.get("pod", &zk.pod(1))["spec"];
    let script = "for _ in $(seq $(nproc)); do while :; do :; done & done; wait";
    for node in ["n1", "n2", "n3"] {
        zk.namespace.apply(&json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": format!("busy-{node}"), "labels": {"app": "busy"}},
            "spec": {
                "nodeName": node,
                "terminationGracePeriodSeconds": 0,
                "securityContext": server["securityContext"],
                "containers": [{
                    "name": "busy",
                    "image": server["containers"][0]["image"],
                    "securityContext": server["containers"][0]["securityContext"],
                    "command": ["bash", "-c", script],
                    "resources": {"requests": {"cpu": "1"}},
                }],
            },
        }));
    }
    let wait = "wait pods --selector=app=busy --for=condition=Ready --timeout=2m";
    zk.namespace
        .kubectl(&wait.split(' ').collect::<Vec<_>>())
        .ok();
}
