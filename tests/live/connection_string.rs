//! The addresses that `connection-string` prints are reachable, inside and outside the cluster.

use serde_json::Value;

use crate::client_libraries::three_kinds_of_clients_connect_by_every_form;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// Runs `connection-string zk --external` in a network that reaches nodes and load balancers.
fn outside(namespace: &Namespace, args: &[&str]) -> Run {
    let mut zk = testbed::inside(env!("CARGO_BIN_EXE_kubectl-zk"));
    zk.args(["connection-string", "zk", "--external"])
        .args(args);
    zk.args([
        "-n",
        &namespace.name,
        "-s",
        "https://kubernetes.default.svc",
    ]);
    run(zk, None)
}

fn zk(namespace: &Namespace, args: &[&str]) -> Run {
    namespace.zk(&[&["connection-string", "zk"], args].concat())
}

/// Returns the connection string, which must be all of stdout.
#[track_caller]
fn string(run: Run) -> String {
    let said = run.ok();
    let string = said.strip_suffix('\n').unwrap();
    assert!(!string.contains(char::is_whitespace), "{said:?}");
    string.to_owned()
}

#[live_test(tier = gate, area = clients, minutes = 2)]
fn every_printed_address_accepts_clients() {
    let namespace = Namespace::new("connection");
    namespace.create("zk", &[]);
    in_the_cluster(&namespace);
    a_chroot(&namespace);
    as_an_object(&namespace);
    by_nodes(&namespace);
    by_a_load_balancer(&namespace);
    three_kinds_of_clients_connect_by_every_form(&namespace);
    without_a_server(&namespace);
}

#[track_caller]
fn in_the_cluster(namespace: &Namespace) {
    let name = &namespace.name;
    // The servers have a quorum before their readiness probes run.
    let all = string(zk(namespace, &["--verify", "--wait"]));
    assert_eq!(all, format!("zk-client.{name}.svc:2181"));
    let servers = string(zk(namespace, &["--servers", "--verify"]));
    let each: Vec<String> = (1..=3)
        .map(|id| format!("zk-peer-{id}.{name}.svc:2181"))
        .collect();
    assert_eq!(servers, each.join(","));
    let full = string(zk(
        namespace,
        &["--servers", "--cluster-domain", "cluster.local"],
    ));
    for address in [&all, &servers, &full]
        .into_iter()
        .flat_map(|list| list.split(','))
    {
        answers(address);
    }
    zk(namespace, &["--external"])
        .exits_with(1)
        .stderr_contains("Service zk-client is of type ClusterIP");
    let status = namespace.zk(&["create", "zk"]).ok();
    assert!(
        status.ends_with(&format!("clients connect to {all}\n")),
        "{status}"
    );
}

/// Waits until a server answers `ruok` at this host name and port.
#[track_caller]
fn answers(address: &str) {
    let (host, port) = address.rsplit_once(':').unwrap();
    let script = format!("exec 3<>/dev/tcp/{host}/{port} && printf ruok >&3 && cat <&3");
    // kube-proxy writes its rules once a second at most.
    await_until(&format!("{address} answers"), || {
        let mut bash = testbed::inside("bash");
        bash.args(["-c", &script]);
        run(bash, None).stdout == "imok"
    });
}

#[track_caller]
fn a_chroot(namespace: &Namespace) {
    zk(namespace, &["--chroot", "/app/é x", "--verify"])
        .exits_with(1)
        .stderr_contains("the znode /app/é x does not exist");
    let flags = ["--chroot", "/app/é x", "--create-chroot", "--verify"];
    let first = zk(namespace, &flags)
        .exits_with(0)
        .stderr_contains("created the znode /app/é x");
    assert!(
        first.stdout.ends_with(".svc:2181/app/é x\n"),
        "{}",
        first.stdout
    );
    zk(namespace, &flags)
        .exits_with(0)
        .stderr_contains("exists already");
    zk(
        namespace,
        &["--chroot", "/zookeeper/config/x", "--create-chroot"],
    )
    .exits_with(1)
    .stderr_contains("cannot create the znode");
}

#[track_caller]
fn as_an_object(namespace: &Namespace) {
    for (form, path) in [
        ("configmap", ".data.ZOOKEEPER"),
        ("secret", ".data.ZOOKEEPER"),
    ] {
        let text = zk(namespace, &["--chroot", "/app", "--for", form]).ok();
        namespace
            .kubectl_with(&["apply", "-f", "-"], Some(&text))
            .ok();
        let kept = namespace.field(form, "zk-connection", path);
        let plain = format!("zk-client.{}.svc:2181/app", namespace.name);
        let base64 = base64::Engine::encode(&base64::engine::general_purpose::STANDARD, &plain);
        assert!(kept == plain || kept == base64, "{kept}");
    }
    // With that label, `delete` would remove the ConfigMap.
    let labels = namespace.field("configmap", "zk-connection", ".metadata.labels");
    assert!(!labels.contains("managed-by"), "{labels}");
}

#[track_caller]
fn expose(namespace: &Namespace, spec: &str) {
    let patch = format!("{{\"spec\":{spec}}}");
    namespace
        .kubectl(&["patch", "service", "zk-client", "-p", &patch])
        .ok();
}

#[track_caller]
fn by_nodes(namespace: &Namespace) {
    expose(namespace, r#"{"type":"NodePort"}"#);
    await_until("every pod is ready", || {
        namespace.ensemble("zk").status()["ready"] == 3
    });
    let port = namespace.field("service", "zk-client", ".spec.ports[0].nodePort");
    let said = outside(namespace, &["--verify", "--wait"]).exits_with(0);
    let addresses: Vec<&str> = said.stdout.trim_end().split(',').collect();
    let pods = namespace
        .kubectl(&["get", "pods", "-l", "name=zookeeper-pod", "-o", "json"])
        .ok();
    let pods: Value = serde_json::from_str(&pods).unwrap();
    let mut expected: Vec<String> = pods["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|pod| format!("{}:{port}", pod["status"]["hostIP"].as_str().unwrap()))
        .collect();
    expected.sort();
    expected.dedup();
    assert_eq!(addresses, expected);
    for address in addresses {
        said_of(&said, address);
        answers(address);
    }
}

#[track_caller]
fn said_of(run: &Run, address: &str) {
    let line = format!("{address} from this machine: a session was opened\n");
    assert!(run.stderr.contains(&line), "{}", run.stderr);
}

#[track_caller]
fn by_a_load_balancer(namespace: &Namespace) {
    // With an unknown class the load balancer stays pending. The class is immutable, but the type
    // is not.
    expose(
        namespace,
        r#"{"type":"LoadBalancer","loadBalancerClass":"example.com/nobody"}"#,
    );
    zk(namespace, &["--external"])
        .exits_with(1)
        .stderr_contains("no load balancer has given it an address")
        .stderr_contains("--wait");
    zk(namespace, &["--external", "--wait", "--timeout", "2s"])
        .exits_with(124)
        .stderr_contains("kubectl describe service zk-client");
    expose(
        namespace,
        r#"{"type":"ClusterIP","loadBalancerClass":null}"#,
    );
    expose(namespace, r#"{"type":"LoadBalancer"}"#);
    let said = outside(namespace, &["--wait", "--verify"]).exits_with(0);
    let ip = namespace.field("service", "zk-client", ".status.loadBalancer.ingress[0].ip");
    assert_eq!(said.stdout, format!("{ip}:2181\n"));
    said_of(&said, &format!("{ip}:2181"));
    answers(&format!("{ip}:2181"));
}

#[track_caller]
fn without_a_server(namespace: &Namespace) {
    let ensemble = namespace.ensemble("zk");
    for id in 1..=3 {
        ensemble.scale(id, 0);
    }
    let said = zk(namespace, &["--servers"])
        .exits_with(1)
        .stderr_contains("no server reports the committed configuration");
    assert_eq!(said.stdout, "");
    let said = zk(namespace, &["--verify"])
        .exits_with(1)
        .stderr_contains("no pod is ready behind it");
    assert_eq!(said.stdout, "");
    // The string is printed even if no server responds.
    string(zk(namespace, &[]));
}
