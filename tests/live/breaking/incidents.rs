//! Incidents that end by pasting what `status` prints, without the loss of an acknowledged write.

mod changed_surroundings;
mod on_call;
mod slow_snapshot;
mod volumes;

use crate::breaking::incidents::on_call::OnCall;
use crate::breaking::incidents::volumes::SmallDisks;
use crate::breaking::incidents::volumes::Volumes;
use crate::breaking::scale_nodes::Cordoned;
use crate::harness::ensemble::APART;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::fixture::password;
use crate::security::fixture::plugin;
use crate::security::fixture::secret;

const LOCAL: &str = "--storage-class=local";

/// The writer needs the plaintext port.
const TLS: &str = "--tls=both";

#[track_caller]
fn kubectl(namespace: &Namespace, line: &str) {
    namespace.kubectl(&line.split(' ').collect::<Vec<_>>()).ok();
}

fn start(namespace: &Namespace, line: &str) -> Running {
    let words: Vec<&str> = line.split(' ').chain(["--yes"]).collect();
    Running::start(killed_after(
        "900",
        &namespace.zk_command(testbed::kubeconfig(), &words),
    ))
}

/// A node that runs exactly one of the three servers.
#[track_caller]
fn node_of_one(zk: &Ensemble<'_>) -> String {
    let nodes = [3, 2, 1].map(|id| zk.node(id));
    let is_unique = |node: &&String| nodes.iter().filter(|it| it == node).count() == 1;
    nodes.iter().find(is_unique).unwrap().clone()
}

/// Cuts a node's power, and waits until Kubernetes has noticed.
#[track_caller]
fn lose(namespace: &Namespace, node: &str) -> testbed::Fault {
    let fault = testbed::fault(node, "crash", "boot");
    kubectl(
        namespace,
        &format!("wait node/{node} --for=condition=Ready=Unknown --timeout=180s"),
    );
    fault
}

#[track_caller]
fn recover_from_deletion(test: &str, kinds: &str) {
    let namespace = Namespace::exclusive(test);
    let _volumes = Volumes(&namespace);
    let zk = namespace.create("zk", &[APART, LOCAL]);
    let on_call = OnCall::begin(&zk);
    kubectl(&namespace, &format!("delete {kinds} --all"));
    on_call.recover();
    for id in zk.ids() {
        let claim = namespace.get("persistentvolumeclaim", &format!("data-{}", zk.pod(id)));
        assert!(
            claim.is_object() && claim["metadata"]["deletionTimestamp"].is_null(),
            "{claim}"
        );
    }
}

#[live_test(tier = soak, area = status, minutes = 3)]
fn all_workloads_and_services_are_deleted() {
    recover_from_deletion("deleted-all", "all");
}

#[live_test(tier = soak, area = status, minutes = 2)]
fn all_config_maps_are_deleted() {
    recover_from_deletion("deleted-maps", "configmaps");
}

#[live_test(tier = soak, area = rolling, minutes = 4)]
fn a_pod_is_deleted_after_a_bad_update() {
    let namespace = Namespace::exclusive("bad-update");
    let zk = namespace.create("zk", &[APART, LOCAL]);
    let on_call = OnCall::begin(&zk);
    plugin(&zk, "update zk --jvm-flags=-XX:+NoSuchFlag").exits_with(1);
    kubectl(&namespace, &format!("delete pod {}", zk.pod(zk.leader())));
    on_call.recover();
}

#[live_test(tier = soak, area = tls, minutes = 4)]
fn all_secrets_are_deleted() {
    let namespace = Namespace::exclusive("deleted-secrets");
    let zk = namespace.create("zk", &["--replicas=1", LOCAL, TLS, "--sasl"]);
    plugin(&zk, "user create zk app --path /app").ok();
    let credentials = || (password(&zk, "app"), secret(&zk, "zk-client-tls", "ca.crt"));
    let (before, on_call) = (credentials(), OnCall::begin(&zk));
    kubectl(&namespace, "delete secrets --all");
    on_call.recover();
    assert!(credentials() == before, "the clients are locked out");
}

#[track_caller]
fn recover_from_a_full_disk_and_a_drain(test: &str, deletes_pod: bool) {
    let namespace = Namespace::exclusive(test);
    let disks = SmallDisks::new(&namespace);
    // Until the claims are bound, the scheduler could provision other volumes for them.
    let cordoned = Cordoned::new(&namespace, &testbed::NODES);
    namespace
        .zk(&create("zk", &[APART, LOCAL, "--no-wait"]))
        .ok();
    await_until("the claims are bound", || {
        (1..=3).all(|id| {
            namespace.get("pvc", &format!("data-zk-server-{id}-0"))["status"]["phase"] == "Bound"
        })
    });
    drop(cordoned);
    let zk = namespace.create("zk", &[APART, LOCAL]);
    let on_call = OnCall::begin(&zk);
    disks.fill_first();
    kubectl(
        &namespace,
        "wait pod/zk-server-1-0 --for=condition=Ready=False --timeout=180s",
    );
    on_call.await_symptom("No space left on device");
    let _cordoned = Cordoned::new(&namespace, &["n2"]);
    // The disruption budget blocks the drain.
    namespace
        .kubectl(&["drain", "n2", "--pod-selector=server=2", "--timeout=10s"])
        .exits_with(1);
    if deletes_pod {
        kubectl(&namespace, "delete pod zk-server-2-0");
        on_call.await_symptom("no quorum");
    }
    on_call.recover_with(|request| {
        let uncordons = request.contains("uncordon") && request.contains("n2");
        if uncordons {
            kubectl(&namespace, "uncordon n2");
        }
        disks.clean_on_request(request) || uncordons
    });
}

#[live_test(tier = soak, area = disks, minutes = 4)]
fn a_disk_fills_and_another_node_is_drained() {
    recover_from_a_full_disk_and_a_drain("full-drained", false);
}

#[live_test(tier = soak, area = disks, minutes = 5)]
fn a_disk_fills_and_a_drained_pod_is_deleted() {
    recover_from_a_full_disk_and_a_drain("full-deleted", true);
}

#[live_test(tier = soak, area = load, minutes = 5)]
fn the_heap_fills() {
    let namespace = Namespace::exclusive("full-heap");
    let zk = namespace.create("zk", &[LOCAL, "--heap=64Mi"]);
    let on_call = OnCall::begin(&zk);
    let mut writer = killed_after("120", &testbed::writer());
    let server = format!("--servers={}:2181", zk.address(zk.leader()));
    writer.args(["fill", "--path=/large", &server, "200", "500000"]);
    assert_ne!(run(writer, None).code, Some(0));
    on_call.await_symptom("OutOfMemoryError");
    on_call.recover();
}

#[live_test(tier = soak, area = rolling, minutes = 6)]
fn a_node_dies_during_an_update() {
    let namespace = Namespace::exclusive("update-node");
    let zk = namespace.create("zk", &[LOCAL]);
    let (on_call, node, before) = (OnCall::begin(&zk), node_of_one(&zk), zk.uids());
    let update = start(&namespace, "update zk --memory 448Mi --timeout 90s");
    await_until("a server is restarted", || {
        let now = |id: u8| namespace.get("pod", &zk.pod(id))["metadata"]["uid"].clone();
        before.iter().any(|(id, uid)| now(*id) != *uid)
    });
    let _lost = lose(&namespace, &node);
    let ended = update.end();
    assert_ne!(ended.code, Some(0), "{ended:?}");
    on_call.recover();
}

#[live_test(tier = soak, area = scale, minutes = 6)]
fn a_node_dies_after_an_interrupted_scale() {
    let namespace = Namespace::exclusive("scale-node");
    let zk = namespace.create("zk", &[LOCAL]);
    let (on_call, node) = (OnCall::begin(&zk), node_of_one(&zk));
    let scale = start(&namespace, "scale zk --replicas 5");
    await_until("server 4 is started", || {
        namespace.get("statefulset", "zk-server-4").is_object()
    });
    scale.stop();
    let _lost = lose(&namespace, &node);
    on_call.recover();
}

#[live_test(tier = soak, area = tls, minutes = 8)]
fn all_nodes_reboot_during_a_ca_rotation() {
    let namespace = Namespace::exclusive("rotate-reboot");
    let zk = namespace.create("zk", &[APART, LOCAL, TLS]);
    let trusted = || ["zk-quorum-tls", "zk-client-tls"].map(|it| secret(&zk, it, "ca.crt"));
    let (before, on_call) = (trusted(), OnCall::begin(&zk));
    let rotation = start(&namespace, "tls rotate zk --ca");
    await_until("a new CA is trusted", || trusted() != before);
    let crashed = testbed::NODES.map(|node| testbed::fault(node, "crash", "boot"));
    rotation.stop();
    drop(crashed);
    namespace.await_nodes();
    on_call.recover();
}

#[live_test(tier = soak, area = disks, minutes = 8)]
fn all_claims_are_deleted() {
    recover_from_deletion("deleted-claims", "pvc --wait=false");
}

#[live_test(tier = soak, area = disks, minutes = 6)]
fn the_namespace_is_deleted_and_its_volumes_are_retained() {
    let namespace = Namespace::exclusive("retained");
    let volumes = Volumes(&namespace);
    let zk = namespace.create("zk", &[LOCAL]);
    let on_call = OnCall::begin(&zk);
    volumes.set_policy("Retain");
    for verb in ["delete", "create"] {
        kubectl(&namespace, &format!("{verb} namespace {}", namespace.name));
    }
    on_call.recover();
}

#[live_test(tier = soak, area = disks, minutes = 4)]
fn claims_and_pods_are_deleted_and_their_volumes_are_retained() {
    let namespace = Namespace::exclusive("retained-claims");
    let volumes = Volumes(&namespace);
    let zk = namespace.create("zk", &[LOCAL]);
    let on_call = OnCall::begin(&zk);
    volumes.set_policy("Retain");
    kubectl(&namespace, "delete pvc --all --wait=false");
    zk.delete_pods();
    on_call.recover();
}
