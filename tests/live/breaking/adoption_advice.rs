//! Types what `adopt` advises. The tests enforce NetworkPolicies on every node, or define resources
//! for the whole cluster.

use serde_json::json;

use crate::adopt::helm::CHART;
use crate::create_failures::run_hint;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::stays;
use crate::harness::testbed;

#[live_test(tier = full, area = adopt, minutes = 3)]
fn a_release_named_zk_keeps_its_client_in_another_namespace() {
    adopt_under_a_client(&Namespace::exclusive("adopt-advice"), "open");
}

#[live_test(tier = full, area = adopt, minutes = 3)]
fn a_client_that_only_the_chart_admits_keeps_its_access() {
    let namespace = Namespace::exclusive("adopt-isolated");
    namespace.apply(&json!({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
        "metadata": {"name": "local"}, "spec": {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}}));
    adopt_under_a_client(&namespace, "isolated");
}

fn adopt_under_a_client(namespace: &Namespace, mode: &str) {
    let (clients, _firewall) = (namespace.beside("adopt-client"), testbed::firewall());
    install(namespace);
    start_writer(&clients, &format!("zk-zookeeper.{}", namespace.name));
    await_writes(&clients);

    let adopted = adopt(namespace, "").exits_with(0);
    println!("{}", adopted.stderr);
    let commands = printed_commands(&adopted);
    assert!(commands[0].starts_with("helm uninstall zk"), "{commands:?}");
    let cleanup = format!(
        "kubectl delete pvc -l app.kubernetes.io/instance=zk -n {}",
        namespace.name
    );
    for command in commands.iter().chain([&cleanup]) {
        type_command(command);
        stays("the client port is open", 5, || {
            is_open(namespace, &clients, 2181)
        });
        await_writes(&clients);
    }
    assert!(!is_open(namespace, &clients, 3888), "no policy is enforced");
    let left = kubectl(namespace, "get networkpolicy,pvc,statefulset -o name");
    assert!(!left.contains("zk-zookeeper"), "{left}");
    adopted.stderr_contains(&format!("NetworkPolicy has mode {mode}"));
    namespace.zk(&["status", "zookeeper", "--exit-code"]).ok();

    let written = acknowledged(&clients);
    let stored = namespace.zk(&["znode", "ls", "zookeeper", "/"]).ok();
    let _check = DataCheck;
    assert!(written.iter().all(|it| stored.contains(it)), "{stored}");
    println!("the client wrote {} znodes", written.len());
}

#[live_test(tier = full, area = adopt, minutes = 2)]
fn a_dry_run_shows_every_obstacle_under_flux() {
    let namespace = Namespace::exclusive("adopt-flux");
    let flux = namespace.beside("flux-system");
    let _definition = Definition::new(&namespace, "helm.toolkit.fluxcd.io", "v2", "HelmRelease");
    install(&namespace);
    flux.apply(&json!({"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": {"name": "hr"}}));
    let old_pods = json!({"namespaceSelector": {}, "podSelector": {"matchLabels": {"app.kubernetes.io/component": "zookeeper"}}});
    flux.apply(&json!({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
        "metadata": {"name": "clients"}, "spec": {"podSelector": {}, "egress": [{"to": [old_pods]}]}}));
    kubectl(
        &namespace,
        &format!(
            "label statefulset zk-zookeeper helm.toolkit.fluxcd.io/name=hr helm.toolkit.fluxcd.io/namespace={}",
            flux.name
        ),
    );
    kubectl(&namespace, "delete secret -l owner=helm");

    let suspend = format!("flux suspend helmrelease hr -n {}", flux.name);
    let refused = adopt(&namespace, "--dry-run --controller-stopped --name zk")
        .exits_with(1)
        .stderr_contains("it has the label app.kubernetes.io/instance=zk")
        .stderr_contains(&format!("NetworkPolicy {}/clients", flux.name))
        .stderr_contains(&format!("hint: suspend it: {suspend}"))
        .stderr_contains("--keep-release");
    println!("{}", refused.stderr);
    assert!(refused.stdout.contains("point of no return"), "{refused:?}");

    kubectl(&flux, "delete networkpolicy clients");
    kubectl(
        &flux,
        r#"patch helmrelease hr --type merge -p {"spec":{"suspend":true}}"#,
    );
    adopt(&namespace, "--controller-stopped").exits_with(1);
    assert!(namespace.objects().is_empty());
    let adopted = adopt(&namespace, "--keep-release")
        .exits_with(0)
        .stderr_contains("do not uninstall it");
    let commands = printed_commands(&adopted);
    assert_eq!(
        (commands.len(), &commands[0]),
        (2, &suspend),
        "{commands:?}"
    );
}

#[live_test(tier = full, area = adopt, minutes = 2)]
fn an_owner_is_deleted_and_its_leftovers_are_cleaned_up() {
    let namespace = Namespace::exclusive("adopt-owner");
    let (api, kind, name) = (
        "zookeeper.pravega.io/v1beta1",
        "ZookeeperCluster",
        "zk-zookeeper",
    );
    let _definition = Definition::new(&namespace, "zookeeper.pravega.io", "v1beta1", kind);
    install(&namespace);
    namespace.apply(&json!({"apiVersion": api, "kind": kind, "metadata": {"name": name, "finalizers": ["example.com/disks"]}}));
    let uid = kubectl(&namespace, "get zookeepercluster -o jsonpath={..uid}");
    let owner =
        json!({"apiVersion": api, "kind": kind, "name": name, "uid": uid, "controller": true});
    let patch = json!({"metadata": {"ownerReferences": [owner]}});
    kubectl(&namespace, &format!("patch statefulset {name} -p {patch}"));

    let refused = adopt(&namespace, "--dry-run")
        .exits_with(1)
        .stderr_contains("would start the old servers again");
    assert!(refused.stdout.contains("point of no return"), "{refused:?}");
    let unfinished = adopt(&namespace, "--controller-stopped")
        .exits_with(1)
        .stderr_contains("serves all clients");
    let runs: Vec<Run> = printed_commands(&unfinished)
        .iter()
        .map(|it| type_command(it))
        .collect();
    let commands = printed_commands(runs.last().unwrap());
    assert_eq!(commands.len(), 1, "{commands:?}");
    type_command(&commands[0]);
    let left = kubectl(
        &namespace,
        "get configmap,pdb,pvc,statefulset,zookeepercluster -o name",
    );
    assert!(!left.contains(name), "{left}");
    kubectl(&namespace, "get service zk-zookeeper zk-zookeeper-headless");
    namespace.zk(&["status", "zookeeper", "--exit-code"]).ok();
}

/// A custom resource definition without a controller, which is deleted when this is dropped.
struct Definition<'a>(&'a Namespace, String);

impl<'a> Definition<'a> {
    fn new(namespace: &'a Namespace, group: &str, version: &str, kind: &str) -> Self {
        let plural = format!("{}s", kind.to_lowercase());
        let name = format!("{plural}.{group}");
        let schema = json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
        namespace.apply(&json!({
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": name},
            "spec": {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
                "versions": [{"name": version, "served": true, "storage": true, "schema": schema}]},
        }));
        Self(namespace, name)
    }
}

impl Drop for Definition<'_> {
    fn drop(&mut self) {
        self.0.kubectl(&["delete", "crd", &self.1, "--wait=false"]);
    }
}

#[track_caller]
fn kubectl(namespace: &Namespace, line: &str) -> String {
    namespace.kubectl(&line.split(' ').collect::<Vec<_>>()).ok()
}

fn install(namespace: &Namespace) {
    type_command(&format!(
        "helm install zk '{CHART}' --set replicas=1,networkPolicy=true -n {}",
        namespace.name
    ));
    await_until("the old server serves", || {
        namespace
            .zk(&["status", "zk-zookeeper", "--exit-code"])
            .code
            == Some(0)
    });
}

fn adopt(namespace: &Namespace, flags: &str) -> Run {
    let line = format!("adopt zk-zookeeper --yes --dns-delay=7s --shutdown-delay=1s {flags}");
    namespace.zk(&line.split_whitespace().collect::<Vec<_>>())
}

/// Returns the commands with which the hints end.
fn printed_commands(run: &Run) -> Vec<String> {
    let hints = run.stderr.lines().filter(|it| it.starts_with("hint: "));
    let command = |hint: &str| {
        let start = [": kubectl ", ": helm ", ": flux "]
            .iter()
            .find_map(|it| hint.find(it))?;
        Some(hint[start + 2..].to_owned())
    };
    hints.filter_map(command).collect()
}

#[track_caller]
fn type_command(line: &str) -> Run {
    let home = tempfile::tempdir().unwrap();
    match line.strip_prefix("helm ") {
        Some(rest) => run_hint(&format!(
            "HOME={} {} {rest}",
            home.path().display(),
            testbed::helm()
        )),
        None => run_hint(line),
    }
}

/// Each write has a new connection, because a policy does not end an established one.
fn start_writer(clients: &Namespace, host: &str) {
    let script = format!(
        "while sleep 1; do echo connect {host}; echo create -s /write-; done | zkCli.sh -timeout 5000 -server {host}"
    );
    let security = json!({"runAsNonRoot": true, "runAsUser": 1000, "allowPrivilegeEscalation": false,
        "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}});
    let container = json!({"name": "writer", "image": "zookeeper:3.9.5", "command": ["bash", "-c", script], "securityContext": security});
    clients.apply(&json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "writer"},
        "spec": {"restartPolicy": "Never", "terminationGracePeriodSeconds": 0, "containers": [container]}}));
    kubectl(
        clients,
        "wait --for=condition=Ready --timeout=120s pod writer",
    );
}

fn acknowledged(clients: &Namespace) -> Vec<String> {
    let log = kubectl(clients, "logs writer");
    log.lines()
        .filter_map(|it| Some(it.split_once("Created /")?.1.to_owned()))
        .collect()
}

#[track_caller]
fn await_writes(clients: &Namespace) {
    let before = acknowledged(clients).len();
    await_until("the client writes", || {
        before + 3 <= acknowledged(clients).len()
    });
}

/// Whether the client can connect to a port of the new server.
fn is_open(namespace: &Namespace, clients: &Namespace, port: u16) -> bool {
    let address = kubectl(
        namespace,
        "get pod -l server=1 -o jsonpath={.items[0].status.podIP}",
    );
    let connect = format!(": </dev/tcp/{address}/{port}");
    clients
        .kubectl(&[
            "exec", "writer", "--", "timeout", "5", "bash", "-c", &connect,
        ])
        .code
        == Some(0)
}
