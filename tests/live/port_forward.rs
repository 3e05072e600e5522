//! `port-forward` with real clients, real TLS and real signals.

use std::fs;

use crate::harness::library_writers::LibraryWriters;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::run;
use crate::harness::subprocess::without_deadline;
use crate::harness::testbed;

fn forward(namespace: &Namespace, flags: &[&str], script: &str) -> std::process::Command {
    let arguments = [&["port-forward", "zk"], flags].concat();
    let mut command = namespace.zk_command(testbed::kubeconfig(), &arguments);
    command.args(["--", "bash", "-c", script]);
    command
}

#[live_test(tier = full, area = clients, minutes = 5)]
fn clients_keep_their_sessions_through_a_restart_and_scales() {
    let namespace = Namespace::new("port-forward");
    let (zk, folder) = (namespace.create("zk", &[]), tempfile::tempdir().unwrap());
    let file = folder.path().join("address");
    // The signal goes only to the plugin, which must pass it on, and outlive it.
    let script = format!(
        r#"trap 'exit 9' TERM; echo "$ZOOKEEPER $PPID" >{}; for _ in $(seq 3600); do sleep 1; done"#,
        file.display()
    );
    let running = Running::start(without_deadline(&forward(&namespace, &[], &script)));
    let (address, plugin) = await_some("the command runs", || {
        let text = fs::read_to_string(&file).ok()?;
        let (address, plugin) = text.trim().split_once(' ')?;
        Some((address.to_owned(), plugin.to_owned()))
    });
    let mut writers = LibraryWriters::local(&namespace, &address);
    for line in [
        "restart zk",
        "scale zk --replicas 5",
        "scale zk --replicas 3 --yes",
    ] {
        namespace.zk(&line.split(' ').collect::<Vec<_>>()).ok();
        writers.await_writes();
    }
    writers.stop_and_verify(&zk);
    run(testbed::shell(&format!("kill -TERM {plugin}")), None).ok();
    running.end().exits_with(9);
}

#[live_test(tier = full, area = tls, minutes = 2)]
fn tls_ends_at_the_server() {
    let namespace = Namespace::new("forward-tls");
    let _zk = namespace.create("zk", &["--tls=only", "--tls-name=127.0.0.1"]);
    let folder = tempfile::tempdir().unwrap();
    let files = folder.path().join("tls").display().to_string();
    namespace
        .zk(&["tls", "client", "zk", "app", "-o", &files])
        .ok();
    let secure = format!(
        "cd {files}; echo srvr | openssl s_client -quiet -connect $ZOOKEEPER -verify_return_error \
         -verify_ip 127.0.0.1 -CAfile ca.crt -cert tls.crt -key tls.key | grep Mode:"
    );
    run(forward(&namespace, &[], &secure), None).ok();
    let plain = "exec 3<>/dev/tcp/${ZOOKEEPER/://}; printf srvr >&3; grep -a Mode: <&3";
    run(forward(&namespace, &["--plaintext"], plain), None).ok();
    run(forward(&namespace, &[], plain), None).exits_with(1);
}
