//! Passes the unmodified output of `connection-string` to three kinds of real clients. Each writes,
//! and another kind reads it back.

use std::thread;
use std::time::Instant;

use serde_json::json;

use crate::harness::clients::ClientReport;
use crate::harness::clients::Clients;
use crate::harness::clients::Place;
use crate::harness::clients::Place::Inside;
use crate::harness::clients::Place::Outside;
use crate::harness::clients::kazoo;
use crate::harness::namespace::Namespace;

/// Returns the command's stdout, which must be a single line.
#[track_caller]
fn string(namespace: &Namespace, flags: &[&str]) -> String {
    let said = text(namespace, flags);
    let line = said.strip_suffix('\n').unwrap();
    assert!(!line.contains(char::is_whitespace), "{said}");
    line.to_owned()
}

#[track_caller]
fn text(namespace: &Namespace, flags: &[&str]) -> String {
    let command = ["connection-string", "zk"];
    namespace.zk(&[&command, flags].concat()).ok()
}

/// kazoo writes, both Java clients concurrently read that and write, and kazoo reads theirs.
/// Curator must keep its string.
#[track_caller]
fn proves(clients: &Clients<'_>, place: Place, string: &str) {
    let began = Instant::now();
    let first = ClientReport::of(kazoo(place, string, "kazoo's", &[])).wrote;
    let java = |kind| clients.java(place, kind, string, "java's", &first);
    let (plain, curator) = thread::scope(|scope| {
        let plain = scope.spawn(|| java("zookeeper"));
        let curator = java("curator");
        (plain.join().unwrap(), curator)
    });
    let (plain, curator) = (ClientReport::of(plain), ClientReport::of(curator));
    for proof in [&plain, &curator] {
        proof.has_read(&first, "kazoo's");
    }
    let written = [&plain.wrote[..], &curator.wrote].concat();
    ClientReport::of(kazoo(place, string, "kazoo's", &written)).has_read(&written, "java's");
    println!("{string}: {:.1} s", began.elapsed().as_secs_f64());
    assert_eq!(curator.uses.as_deref(), Some(string));
}

/// Needs an ensemble with a load balancer.
#[track_caller]
pub(crate) fn three_kinds_of_clients_connect_by_every_form(namespace: &Namespace) {
    let of_config_map = text(namespace, &["--for", "configmap"]);
    namespace
        .kubectl_with(&["apply", "-f", "-"], Some(&of_config_map))
        .ok();
    let clients = Clients::new(namespace, "zk-connection");
    let forms: [&[&str]; 4] = [
        &[],
        &["--servers"],
        &["--chroot", "/app", "--create-chroot"],
        &["--servers", "--chroot", "/app"],
    ];
    for flags in forms {
        proves(&clients, Inside, &string(namespace, flags));
    }
    by_the_environment(namespace, &clients);
    outside(namespace, &clients);
}

/// Connects with the variables from `--for env` in a shell, and from `--for configmap` in the pod.
#[track_caller]
fn by_the_environment(namespace: &Namespace, clients: &Clients<'_>) {
    let env = text(
        namespace,
        &["--servers", "--chroot", "/app", "--for", "env"],
    );
    let script = r#"eval "$1" && exec /clients/client zookeeper "$ZOOKEEPER" env"#;
    let wrote = ClientReport::of(clients.in_pod(&["sh", "-c", script, "sh", &env])).wrote;
    let script = r#"exec /clients/client curator "$ZOOKEEPER/app" pod "$1""#;
    let read = ClientReport::of(clients.in_pod(&["sh", "-c", script, "sh", &wrote[0]]));
    read.has_read(&wrote, "env");
    let service = string(namespace, &["--chroot", "/app"]);
    ClientReport::of(kazoo(Inside, &service, "kazoo's", &read.wrote)).has_read(&read.wrote, "pod");
}

/// Connects through the load balancer, then through node ports.
#[track_caller]
fn outside(namespace: &Namespace, clients: &Clients<'_>) {
    let balancer = ["--external", "--wait"];
    let address = string(namespace, &balancer);
    proves(clients, Outside, &address);

    let node_port = json!({"spec": {"type": "NodePort"}}).to_string();
    let patch = ["patch", "service", "zk-client", "--patch", &node_port];
    namespace.kubectl(&patch).ok();
    let nodes = string(namespace, &["--external", "--chroot", "/app"]);
    assert_ne!(nodes.strip_suffix("/app").unwrap(), address);
    proves(clients, Outside, &nodes);
}
