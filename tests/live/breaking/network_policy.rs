//! The ensemble's NetworkPolicy under enforcement, which changes the firewall of every node.

use serde_json::json;
use std::path::Path;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// The AdminServer stands for a sidecar: nothing declares its port.
const UNDECLARED_PORT: &str = "--config=admin.serverAddress=0.0.0.0";

#[live_test(tier = full, area = tls, minutes = 2)]
fn only_the_own_namespace_reaches_the_client_port() {
    let namespace = Namespace::exclusive("policy");
    let _firewall = testbed::firewall();
    // The test bed's load balancers send all external traffic to this node.
    let node = "--node-selector=kubernetes.io/hostname=n1";
    let zk = namespace.create("zk", &["--replicas=1", "--metrics", node, UNDECLARED_PORT]);
    let image = namespace.field("pod", &zk.pod(1), ".spec.containers[0].image");
    for pod in ["kafka", "other"] {
        start_client(&namespace, pod, &image);
    }
    let stranger = namespace.beside("policy-stranger");
    start_client(&stranger, "stranger", &image);
    await_ports_from(&stranger, &zk, "stranger", "7000 8080");
    await_open_ports(&zk, "other", "2181 7000 8080");

    // The closed ports do listen.
    zk.roll("update --network-policy=false").ok();
    await_open_ports(&zk, "other", "2181 2888 3888 7000 8080");
    await_ports_from(&stranger, &zk, "stranger", "2181 2888 3888 7000 8080");
    let written = zk.write(20);

    // The balancer's source range gets in, although the policy admits no node.
    zk.roll("update --network-policy=namespace --service-type=LoadBalancer --load-balancer-source-range=10.99.0.128/25").ok();
    await_ports_from(&stranger, &zk, "stranger", "7000 8080");
    let external = namespace
        .zk(&["connection-string", "zk", "--external", "--wait"])
        .ok();
    let script = format!(
        "exec 3<>/dev/tcp/{} && printf ruok >&3 && cat <&3",
        external.trim().replace(':', "/")
    );
    await_until("the external client gets in", || {
        let mut outside = testbed::on_host("outside", Path::new("timeout"));
        outside.args(["5", "bash", "-c", &script]);
        run(outside, None).stdout == "imok"
    });
    zk.roll("update --unset=service-type --unset=load-balancer-source-range")
        .ok();

    zk.roll(&format!("update --allow-from {}:app=kafka", namespace.name))
        .ok();
    await_open_ports(&zk, "other", "7000 8080");
    await_open_ports(&zk, "kafka", "2181 7000 8080");

    namespace.apply(
        &json!({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
        "metadata": {"name": "default-deny"}, "spec": {"podSelector": {}}}),
    );
    fix(&zk, "policy-mode");
    await_open_ports(&zk, "other", "");
    await_open_ports(&zk, "kafka", "2181");

    // Servers join, and the plugin reaches them, with nothing but the rule for members.
    zk.roll("update --unset allow-from").ok();
    await_open_ports(&zk, "kafka", "");
    assert!(
        zk.status()["findings"]
            .to_string()
            .contains("blocked-clients")
    );
    zk.scale_to("--replicas 3").ok();
    zk.roll("backup -o /dev/null").ok();

    namespace
        .kubectl(&["delete", "networkpolicy", "default-deny"])
        .ok();
    fix(&zk, "policy-mode");
    await_open_ports(&zk, "other", "2181 7000 8080");
    await_ports_from(&stranger, &zk, "stranger", "7000 8080");
    zk.roll("update --network-policy=open").ok();
    await_ports_from(&stranger, &zk, "stranger", "2181 7000 8080");
    zk.verify_at(3, &written);
}

fn start_client(namespace: &Namespace, name: &str, image: &str) {
    let security = json!({"runAsNonRoot": true, "runAsUser": 1000, "allowPrivilegeEscalation": false,
        "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}});
    let container = json!({"name": name, "image": image, "command": ["sleep", "3600"], "securityContext": security});
    namespace.apply(&json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app": name}},
        "spec": {"terminationGracePeriodSeconds": 0, "containers": [container]}}));
    namespace
        .kubectl(&[
            "wait",
            "--for=condition=Ready",
            "--timeout=120s",
            "pod",
            name,
        ])
        .ok();
}

#[track_caller]
fn await_open_ports(zk: &Ensemble<'_>, pod: &str, expected: &str) {
    await_ports_from(zk.namespace, zk, pod, expected);
}

/// Waits until `pod` can connect to exactly these ports of the leader.
#[track_caller]
fn await_ports_from(namespace: &Namespace, zk: &Ensemble<'_>, pod: &str, expected: &str) {
    let address = zk
        .namespace
        .field("pod", &zk.pod(zk.leader()), ".status.podIP");
    let script = format!(
        "for port in 2181 2888 3888 7000 8080; do if timeout 3 bash -c \": </dev/tcp/{address}/$port\"; then echo $port; fi; done"
    );
    await_until(&format!("{pod} reaches only [{expected}]"), || {
        let open = namespace
            .kubectl(&["exec", pod, "--", "bash", "-c", &script])
            .ok();
        open.split_whitespace().eq(expected.split_whitespace())
    });
}

/// Runs the command that `check` names for a finding.
#[track_caller]
fn fix(zk: &Ensemble<'_>, id: &str) {
    let output = format!("-o=jsonpath={{.checks[?(@.id==\"{id}\")].fix}}");
    let command = zk.namespace.zk(&["check", "zk", &output]).ok();
    assert!(command.contains("--network-policy=auto"), "{command}");
    run_hint(&format!("{} --probe-timeout 10s", command.trim()));
}
