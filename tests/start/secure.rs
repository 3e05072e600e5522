//! The script that the start script runs for a server with TLS or SASL.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use crate::disk_ownership::unshare;
use crate::pod::Pod;
use crate::script_process::Running;
use crate::script_process::eventually;
use crate::sigkill::member;
use crate::sigkill::survives_every_kill;
use crate::tls_files::ca;
use crate::tls_files::files;
use crate::tls_files::java_logs;
use crate::tls_files::key_store;

const SECURE: &[&str] = &[
    "bash",
    concat!(env!("CARGO_MANIFEST_DIR"), "/src/manifest/files/secure.sh"),
];
const LOOPBACK: &str = "127.0.0.1:2181";

/// Replaces a mounted Secret atomically, as the kubelet does. `changes` replace or remove files.
pub(crate) fn mount(pod: &Pod, name: &str, version: &str, changes: &[(&str, Option<&str>)]) {
    let dir = tempfile::tempdir_in(pod.root()).unwrap().keep();
    for (file, text) in ["tls.key", "tls.crt", "ca.crt"]
        .into_iter()
        .zip(files(version))
    {
        if let Some(text) = changes
            .iter()
            .find(|it| it.0 == file)
            .map_or(Some(text.as_str()), |it| it.1)
        {
            fs::write(dir.join(file), text).unwrap();
        }
    }
    let link = pod.root().join("link");
    symlink(dir, &link).unwrap();
    fs::rename(link, pod.root().join(name)).unwrap();
}

/// The stores are linked into the disk, so that the kill tests copy and compare them too.
pub(crate) fn secured(mut pod: Pod, mode: &str) -> Pod {
    let root = pod.root().to_owned();
    fs::create_dir(pod.path("stores")).unwrap();
    symlink(pod.path("stores"), root.join("stores")).unwrap();
    pod.set("ZK_SECRETS", root.to_str().unwrap());
    pod.set("ZK_TLS", mode);
    pod.set("ZK_RELOAD", "0.02");
    pod.command = SECURE;
    pod.server(r#"echo "$* | $ZOOCFGDIR | $SERVER_JVMFLAGS""#);
    if mode != "off" {
        for name in ["pem", "handshake"] {
            let script = Path::new(SECURE[1]).with_file_name(format!("{name}.sh"));
            symlink(script, root.join("zk").join(name)).unwrap();
        }
        pod.set("ZK_CGROUP", root.join("cgroup").to_str().unwrap());
        java_logs(&pod, "QuorumCnxManager -- SSL handshake complete\n");
        mount(&pod, "quorum", "q1", &[]);
        mount(&pod, "client", "c1", &[]);
    }
    pod
}

pub(crate) fn with_users(mut pod: Pod, users: &[(&str, &str)]) -> Pod {
    pod.set("ZK_SASL_USERS", "kubectl-zk=1");
    fs::create_dir(pod.root().join("users")).unwrap();
    for (user, password) in users {
        pod.mount(&format!("users/{user}"), password);
    }
    pod
}

/// A member whose server runs until it is signalled.
fn long_running(mode: &str) -> Pod {
    let mut pod = secured(member(), mode);
    pod.server(r#": >"$ZK_DATA/running"; exec sleep 1000"#);
    pod
}

fn start(pod: &Pod) -> Running<'_> {
    let running = pod.start(SECURE);
    eventually("the server runs", || pod.has("running"));
    running
}

fn stores(pod: &Pod, name: &str) -> [String; 2] {
    ["", "-ca"].map(|suffix| pod.read(&format!("stores/{name}{suffix}.pem")))
}

/// Waits for a whole round of the watcher, by having it reload the Secret `name` twice.
fn await_round(pod: &Pod, name: &str) {
    for version in ["tick", "tock"] {
        mount(pod, name, version, &[]);
        eventually("the stores are reloaded", || {
            stores(pod, name) == [key_store(version), ca(version)]
        });
    }
}

fn client_addresses(list: &str) -> Vec<&str> {
    list.lines()
        .map(|it| it.split_once(';').unwrap().1)
        .collect()
}

#[test]
fn the_server_starts_as_without_tls_but_with_private_stores() {
    let mut pod = secured(Pod::new(), "both");
    pod.set("SERVER_JVMFLAGS", "-Down=1");
    let end = pod.run();
    assert_eq!(end.code, 0, "{end:?}");
    assert_eq!(stores(&pod, "quorum"), [key_store("q1"), ca("q1")]);
    assert_eq!(stores(&pod, "client"), [key_store("c1"), ca("c1")]);
    assert_eq!(
        fs::metadata(pod.path("stores/quorum.pem")).unwrap().mode() & 0o777,
        0o600
    );
    let disk = pod.disk();
    assert_eq!(pod.start(&[]).end().said, end.said);
    assert_eq!(pod.disk(), disk);
}

#[test]
fn an_unusable_secret_leaves_the_stores_untouched() {
    let pod = long_running("both");
    let _running = start(&pod);
    let inode = || fs::metadata(pod.path("stores/quorum.pem")).unwrap().ino();
    let (before, [other_key, ..]) = (inode(), files("q2"));
    let damaged = ca("q2") + "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";
    await_round(&pod, "client");
    for change in [
        ("tls.key", None),
        ("tls.key", Some("-----BEGIN PRIVATE KEY-----\nhalf")),
        ("tls.key", Some(&other_key)),
        ("tls.crt", Some("")),
        ("tls.crt", Some("-----BEGIN CERTIFICATE-----\nhalf")),
        ("ca.crt", None),
        ("ca.crt", Some("garbage")),
        ("ca.crt", Some(&damaged)),
    ] {
        mount(&pod, "quorum", change.0, &[change]);
        await_round(&pod, "client");
        assert_eq!(
            stores(&pod, "quorum"),
            [key_store("q1"), ca("q1")],
            "{change:?}"
        );
        assert_eq!(inode(), before, "{change:?}");
    }
    await_round(&pod, "quorum");
}

#[test]
fn only_a_new_pod_without_a_usable_quorum_secret_refuses_to_start() {
    for name in ["quorum", "client"] {
        let pod = secured(Pod::new(), "both");
        mount(&pod, name, "bad", &[("tls.key", None)]);
        if name == "quorum" {
            pod.refused(
                "Secret zk-quorum-tls has no usable certificate (tls.key has no private key",
            );
        } else {
            pod.starts();
            assert_eq!(stores(&pod, name), [key_store("q1"), ca("q1")]);
        }
        mount(&pod, name, "good", &[]);
        pod.starts();
        fs::remove_file(pod.root().join(name)).unwrap();
        pod.starts();
        assert_eq!(stores(&pod, name), [key_store("good"), ca("good")]);
    }
}

#[test]
fn an_external_secret_provides_only_the_certificate_of_the_client_port() {
    let mut pod = secured(Pod::new(), "both");
    pod.set("ZK_TLS_SECRET", "pub");
    for (version, missing, presented) in [
        ("e0", &["tls.key", "ca.crt"][..], "c1"),
        ("e1", &[], "e1"),
        ("e2", &["ca.crt"], "e2"),
        ("e3", &["tls.key", "ca.crt"], "e2"),
    ] {
        let changes: Vec<_> = missing.iter().map(|it| (*it, None)).collect();
        mount(&pod, "external", version, &changes);
        pod.starts();
        assert_eq!(stores(&pod, "client"), [key_store(presented), ca("c1")]);
        assert_eq!(stores(&pod, "quorum"), [key_store("q1"), ca("q1")]);
    }
}

#[test]
fn passwords_are_escaped_in_the_jaas_file() {
    let users = [
        ("app", " a\"b\\c&$HOME*%s;\r\n"),
        ("empty", ""),
        ("kubectl-zk", "hunter2"),
        ("..data", "no user"),
    ];
    let pod = with_users(secured(Pod::new(), "off"), &users);
    let end = pod.run();
    let flag = format!(
        "-Djava.security.auth.login.config={}/stores/jaas.conf",
        pod.root().display()
    );
    assert!(
        end.said.contains(&flag) && !end.said.contains("hunter2"),
        "{end:?}"
    );
    insta::assert_snapshot!(pod.read("stores/jaas.conf"), @r#"
    Server {
      org.apache.zookeeper.server.auth.DigestLoginModule required
        user_app=" a\"b\\c&$HOME*%s;\r\n"
        user_kubectl-zk="hunter2";
    };
    "#);
    with_users(secured(Pod::new(), "off"), &[]).starts();
}

#[test]
fn a_member_rewrites_only_its_own_client_address() {
    let mut pod = secured(member(), "only");
    pod.activates("300000000", "server.1=10.96.7.1:2888:3888:participant;0.0.0.0:2181\nserver.11=[fd00::b]:2888:3888:observer;0.0.0.0:2181");
    for (mode, own) in [("only", LOOPBACK), ("connecting", "2181")] {
        pod.set("ZK_TLS", mode);
        pod.starts();
        assert_eq!(client_addresses(&pod.list()), [own, "0.0.0.0:2181"]);
        assert_eq!(
            client_addresses(&pod.read("conf/zoo.cfg.dynamic.next")),
            [own, "0.0.0.0:2181", "0.0.0.0:2181"]
        );
    }
}

#[test]
fn founders_and_joiners_have_their_client_address_only_in_zoo_cfg() {
    for (mode, address) in [("only", "127.0.0.1"), ("both", "")] {
        let pod = secured(Pod::new(), mode);
        for _ in ["founder", "joiner"] {
            pod.starts();
            assert!(!pod.list().contains(';'));
            assert_eq!(pod.setting("clientPort"), "2181");
            assert_eq!(pod.setting("clientPortAddress"), address);
            pod.seal();
        }
    }
}

fn for_kills(pod: Pod) -> Pod {
    let mut pod = with_users(secured(pod, "only"), &[("app", "secret")]);
    pod.set("HOOKED", SECURE[1]);
    pod.set("ZK_RELOAD", "1000");
    pod
}

#[test]
fn killed_at_every_command_of_founding() {
    survives_every_kill(|| for_kills(Pod::new()));
}

#[test]
fn killed_at_every_command_of_a_restart_in_another_mode() {
    survives_every_kill(|| for_kills(member()));
}

/// The disk fills up after a first start in the mode `both`.
#[test]
fn a_full_disk_stops_only_a_change_of_mode_and_keeps_the_list() {
    let pod = secured(member(), "both");
    let disk = r#"cp -a "$ZK_DATA" "$ZK_SECRETS/copy" && mount -t tmpfs -o size=256k none "$ZK_DATA" && cp -a "$ZK_SECRETS/copy/." "$ZK_DATA" && "$@" || exit 99
      list=$ZK_DATA/conf/zoo.cfg.dynamic.200000003; before=$(<"$list")
      cat /dev/zero >"$ZK_DATA/filler"
      "$@" || exit 98
      ZK_TLS=only "$@"; code=$?
      [[ $(<"$list") == "$before" ]] || exit 97
      exit $code"#;
    let end = pod
        .start_by(&[unshare(), &["bash", "-c", disk, "disk"]].concat(), SECURE)
        .end();
    assert_eq!(end.code, 78, "{end:?}");
    assert!(
        end.reason.contains("dynamic.200000003: is the disk full"),
        "{end:?}"
    );
}

#[test]
fn the_watcher_ends_with_the_server() {
    let pod = long_running("both");
    let mut running = start(&pod);
    let group = running.group();
    let watches = || {
        Command::new("pgrep")
            .args(["-g", &group, "-f", "secure.sh .*/zoo.cfg"])
            .output()
            .unwrap()
            .status
            .success()
    };
    assert!(watches());
    running.terminate();
    assert_eq!(running.end().code, 143);
    eventually("the watcher ends", || !watches());
}

#[test]
fn the_watcher_does_not_hold_the_disk() {
    let mut pod = secured(Pod::new(), "both");
    pod.set("ZK_RELOAD", "1000");
    pod.server("exit 3");
    let mut running = pod.start(SECURE);
    assert_eq!(running.end().code, 3);
    eventually("the disk is free", || pod.is_free());
}
