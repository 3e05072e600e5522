//! Incidents in which someone has edited the ensemble's objects, or the cluster has ceased to suit it.

use std::cell::Cell;

use serde_json::json;

use crate::breaking::incidents::LOCAL;
use crate::breaking::incidents::kubectl;
use crate::breaking::incidents::lose;
use crate::breaking::incidents::node_of_one;
use crate::breaking::incidents::on_call::OnCall;
use crate::breaking::incidents::start;
use crate::breaking::incidents::volumes::Volumes;
use crate::harness::ensemble::APART;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;
use crate::security::fixture::plugin;

/// Runs a kubectl command when it is dropped, for what the deletion of the namespace leaves behind.
struct Finally<'a>(&'a Namespace, &'a str);

impl Drop for Finally<'_> {
    fn drop(&mut self) {
        self.0.kubectl(&self.1.split(' ').collect::<Vec<_>>());
    }
}

/// Starts a rolling change, and kills it once it has replaced a pod.
fn interrupt(zk: &Ensemble<'_>, line: &str) {
    let (before, change) = (zk.uids(), start(zk.namespace, line));
    await_until("a server is restarted", || {
        let now = |id: u8| zk.namespace.get("pod", &zk.pod(id))["metadata"]["uid"].clone();
        before.iter().any(|(id, uid)| now(*id) != *uid)
    });
    change.stop();
}

#[live_test(tier = soak, area = status, minutes = 3)]
fn no_node_matches_the_selector_any_more() {
    let namespace = Namespace::exclusive("other-pool");
    let _labels = Finally(&namespace, "label nodes --all pool-");
    kubectl(&namespace, "label nodes --all pool=blue");
    let zk = namespace.create("zk", &[APART, LOCAL, "--node-selector=pool=blue"]);
    let (on_call, before) = (OnCall::begin(&zk), zk.uids());
    kubectl(&namespace, "label nodes --all --overwrite pool=green");
    let refused = plugin(&zk, "restart zk --yes").exits_with(1);
    refused.stderr_contains("--node-selector pool=green");
    assert_eq!(zk.uids(), before);
    kubectl(&namespace, "delete pod zk-server-1-0 zk-server-2-0");
    on_call.await_symptom("change --node-selector, which is pool=blue");
    on_call.recover();
}

#[live_test(tier = soak, area = status, minutes = 2)]
fn the_pods_are_relabelled() {
    let namespace = Namespace::exclusive("pod-labels");
    let zk = namespace.create("zk", &[]);
    let on_call = OnCall::begin(&zk);
    kubectl(
        &namespace,
        "label pod --all --overwrite app.kubernetes.io/name=zk",
    );
    kubectl(&namespace, "delete pod zk-server-1-0");
    on_call.await_symptom("kubectl label pod zk-server-2-0 zk-server-3-0");
    on_call.recover();
}

#[live_test(tier = soak, area = rolling, minutes = 4)]
fn a_quota_arrives_during_an_update() {
    let namespace = Namespace::exclusive("late-quota");
    let zk = namespace.create("zk", &[]);
    let on_call = OnCall::begin(&zk);
    interrupt(&zk, "update zk --config maxClientCnxns=500");
    kubectl(&namespace, "create quota team --hard=limits.cpu=8");
    await_until("the quota is in force", || {
        namespace.get("resourcequota", "team")["status"]["hard"].is_object()
    });
    kubectl(
        &namespace,
        "delete pod zk-server-1-0 zk-server-2-0 --ignore-not-found",
    );
    on_call.await_symptom("next: set --cpu-limit");
    on_call.recover();
}

#[live_test(tier = soak, area = rolling, minutes = 5)]
fn a_node_stops_hearing_the_others_during_a_restart() {
    let namespace = Namespace::exclusive("deaf-node");
    let zk = namespace.create("zk", &[APART, LOCAL]);
    let (on_call, leader) = (OnCall::begin(&zk), zk.leader());
    let node = zk.node(leader);
    interrupt(&zk, "restart zk");
    let others = testbed::NODES
        .into_iter()
        .filter(|it| *it != node)
        .collect::<Vec<_>>();
    let partition = Cell::new(Some(testbed::one_way_partition(&node, &others)));
    on_call.await_symptom("cannot reach");
    on_call.recover_with(|request| {
        let is_named = request.contains(&format!("server {leader} cannot reach"))
            && request.contains(&format!("network of node {node}"));
        is_named && partition.take().is_some()
    });
}

#[live_test(tier = soak, area = disks, minutes = 5)]
fn a_node_is_retired_with_its_storage_class() {
    let namespace = Namespace::exclusive("retired-class");
    let _volumes = Volumes(&namespace);
    let _class = Finally(&namespace, "delete storageclass retired --ignore-not-found");
    namespace.apply(&json!({
        "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "retired"},
        "provisioner": "testbed/hostpath", "parameters": {"pinned": "true"},
        "volumeBindingMode": "WaitForFirstConsumer",
    }));
    let zk = namespace.create("zk", &["--storage-class=retired"]);
    let (on_call, node) = (OnCall::begin(&zk), node_of_one(&zk));
    let id = zk
        .ids()
        .into_iter()
        .find(|id| zk.node(*id) == node)
        .unwrap();
    kubectl(&namespace, "delete storageclass retired");
    let _lost = lose(&namespace, &node);
    kubectl(&namespace, &format!("delete node {node}"));
    on_call.await_symptom("change --storage-class, which is retired");
    let claim = || namespace.get("pvc", &format!("data-{}", zk.pod(id)))["metadata"]["uid"].clone();
    let before = claim();
    let refused = plugin(&zk, &format!("replace zk --id {id} --yes")).exits_with(1);
    refused.stderr_contains("there is no StorageClass retired");
    assert_eq!(claim(), before);
    on_call.recover();
}

#[live_test(tier = soak, area = status, minutes = 3)]
fn a_missing_image_is_set_in_all_stateful_sets() {
    let namespace = Namespace::exclusive("edited-image");
    let zk = namespace.create("zk", &[]);
    let on_call = OnCall::begin(&zk);
    kubectl(
        &namespace,
        "set image statefulset --all *=localhost/mirror/zookeeper:3.9.7",
    );
    kubectl(&namespace, "delete pod zk-server-1-0 zk-server-2-0");
    on_call.await_symptom("next: undo that edit");
    on_call.recover();
}
