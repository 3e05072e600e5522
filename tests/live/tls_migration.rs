//! Takes an ensemble through every TLS mode and every rotation under Java, Curator and kazoo
//! writers. No acknowledged write may be lost, and no session may expire.

mod commands;
mod restart_watch;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use tempfile::TempDir;

use crate::harness::clients::Clients;
use crate::harness::ensemble::Ensemble;
use crate::harness::library_writers::LibraryWriters;
use crate::harness::library_writers::assert_handshake_fails;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::tls_migration::commands::Commands;
use crate::tls_migration::commands::Kills;

#[live_test(tier = gate, area = tls, minutes = 5)]
fn from_off_to_both() {
    let namespace = Namespace::new("tls-on");
    let (zk, plaintext, mut writers) = create_with_writers(&namespace, &[]);
    let commands = Commands {
        zk: &zk,
        kills: Kills::Never,
    };
    commands.complete("update zk --tls=both", 1);
    writers.await_writes();
    let files = client_files(&zk);
    writers.move_to(&plaintext.replace(":2181", ":2182"), Some(files.path()));
    rotate(&commands, "tls rotate zk", false);
    writers.reconnect();
    writers.stop_and_verify(&zk);
    zk.await_no_findings();
}

#[live_test(tier = full, area = tls, minutes = 16)]
fn there_and_back_killed_at_every_step() {
    there_and_back(&[], Kills::AtEveryStep);
}

#[live_test(tier = soak, area = tls, minutes = 22)]
fn on_3_8() {
    there_and_back(&["--image=zookeeper:3.8.6"], Kills::AtEveryStep);
}

#[live_test(tier = soak, area = tls, minutes = 14)]
fn on_the_newest_3_9_without_kills() {
    let mut releases = include_str!("../../testbed/image/releases").lines();
    let newest = releases.find(|it| it.starts_with("3.9.")).unwrap();
    let image = format!("--image=zookeeper:{}", newest.split(' ').next().unwrap());
    there_and_back(&[&image], Kills::Never);
}

/// Returns a new ensemble without TLS, its connection string, and the writers that use it.
fn create_with_writers<'a>(
    namespace: &'a Namespace,
    flags: &[&str],
) -> (Ensemble<'a>, String, LibraryWriters<'a>) {
    let flags = [flags, &["--config=maxSessionTimeout=120000"]].concat();
    let zk = namespace.create("zk", &flags);
    let connection = |flag| namespace.zk(&["connection-string", "zk", flag]).ok();
    let config_map = connection("--for=configmap");
    namespace
        .kubectl_with(&["apply", "-f", "-"], Some(&config_map))
        .ok();
    Clients::new(namespace, "zk-connection");
    let plaintext = connection("--servers").trim().to_owned();
    let writers = LibraryWriters::start(namespace, &plaintext);
    (zk, plaintext, writers)
}

fn there_and_back(flags: &[&str], kills: Kills) {
    let namespace = Namespace::new("tls-migration");
    let (zk, plaintext, mut writers) = create_with_writers(&namespace, flags);
    let secure = plaintext.replace(":2181", ":2182");
    let commands = Commands { zk: &zk, kills };

    commands.complete("update zk --tls=both", 1);
    writers.await_writes();
    let address = namespace.field("pod", "clients", ".status.podIP");
    let reason = format!("clients ({address}) uses the plaintext port");
    commands.assert_refused("update zk --tls=only", &reason);
    let old_files = client_files(&zk);
    writers.move_to(&secure, Some(old_files.path()));
    commands.complete("update zk --tls=only", 1);
    writers.await_writes();
    assert_eq!(open_ports(&zk), ["2182"; 3]);

    rotate(&commands, "tls rotate zk", false);
    writers.reconnect();
    rotate(&commands, "tls rotate zk --ca", true);
    writers.reconnect();
    let new_files = client_files(&zk);
    writers.move_to(&secure, Some(new_files.path()));
    commands.complete("tls rotate zk --drop-old-ca", 0);
    writers.reconnect();
    assert_handshake_fails(&secure, old_files.path());

    // Restarted servers must also be accepted by those that only reloaded the new quorum CA.
    commands.complete("update zk --tls=both", 1);
    writers.await_writes();
    commands.assert_refused("update zk --tls=off", "uses the TLS port");
    writers.move_to(&plaintext, None);
    commands.complete("update zk --tls=off", 1);
    assert_eq!(open_ports(&zk), ["2181"; 3]);
    writers.stop_and_verify(&zk);
    zk.await_no_findings();
}

fn client_files(zk: &Ensemble<'_>) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().to_str().unwrap();
    zk.namespace
        .zk(&["tls", "client", "zk", "app", "-o", path])
        .ok();
    directory
}

/// Runs a rotation. Both certificates must change, and each client port must present the new one.
fn rotate(commands: &Commands<'_>, line: &str, replaces_cas: bool) {
    let zk = commands.zk;
    let stored = |key: &str| {
        ["zk-client-tls", "zk-quorum-tls"].map(|name| {
            let secret = zk.namespace.get("secret", name);
            let pem = STANDARD.decode(secret["data"][key].as_str().unwrap());
            String::from_utf8(pem.unwrap()).unwrap()
        })
    };
    let (old_chains, old_cas) = (stored("tls.crt"), stored("ca.crt"));
    commands.complete(line, 0);
    let (chains, cas) = (stored("tls.crt"), stored("ca.crt"));
    for index in 0..2 {
        assert_ne!(leaf(&chains[index]), leaf(&old_chains[index]));
        assert_eq!(cas[index] != old_cas[index], replaces_cas);
    }
    assert_eq!(
        cas[1].matches("BEGIN").count(),
        1,
        "the quorum trusts one CA"
    );
    for address in zk.addresses() {
        let mut openssl = testbed::inside("openssl");
        openssl.args(["s_client", "-connect", &format!("{address}:2182")]);
        assert_eq!(leaf(&run(openssl, None).stdout), leaf(&chains[0]));
    }
}

/// Returns the Base64 of the first certificate in a text.
fn leaf(text: &str) -> String {
    let lines = text.lines().skip_while(|it| !it.starts_with("-----BEGIN"));
    lines
        .skip(1)
        .take_while(|it| !it.starts_with('-'))
        .collect()
}

/// Returns the client ports that accept a connection at each pod's own address.
fn open_ports(zk: &Ensemble<'_>) -> [String; 3] {
    let script =
        r#"for port in 2181 2182; do if (: <"/dev/tcp/$0/$port"); then echo $port; fi; done"#;
    [1, 2, 3].map(|id| {
        let address = zk.namespace.field("pod", &zk.pod(id), ".status.podIP");
        let mut bash = testbed::inside("bash");
        bash.args(["-c", script, &address]);
        run(bash, None).ok().trim().to_owned()
    })
}
