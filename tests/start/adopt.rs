//! The script that the start script runs for a server that takes part in an adoption.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use crate::disk_ownership::unshare;
use crate::pod::ENDS;
use crate::pod::Pod;
use crate::pod::SCRIPT;
use crate::sigkill::survives_every_kill;
use crate::sigkill::with_each_disk;

const ADOPT: &[&str] = &["bash", "-c", r#"exec bash "$ZK_SECRETS/adopt" "$1""#, "run"];

/// Mounts the scripts under their names in the ConfigMap. The server fails if it could bootstrap.
fn adopting() -> Pod {
    let mut pod = Pod::new();
    let root = pod.root().to_owned();
    for name in ["adopt", "secure"] {
        symlink(
            Path::new(SCRIPT).with_file_name(format!("{name}.sh")),
            root.join(name),
        )
        .unwrap();
    }
    pod.set("ZK_SECRETS", root.to_str().unwrap());
    pod.set("HOOKED", root.join("adopt").to_str().unwrap());
    pod.set("ZK_KEEP", "1000");
    pod.server(r#"echo "$SERVER_JVMFLAGS"; test ! -e "$ZK_DATA/initialize""#);
    pod.command = ADOPT;
    pod
}

fn seat(is_sealed: bool) -> Pod {
    let mut pod = adopting();
    pod.set("ZK_STATIC", "yes");
    pod.set("ZK_SEAT", "yes");
    if is_sealed {
        pod.seal();
    }
    pod
}

/// Server 91, with these files on the old server's two disks. Each contains its name.
fn copier(files: &str) -> Pod {
    let mut pod = adopting();
    pod.set("ZK_SERVER_ID", "91");
    pod.set("ZK_SERVERS", "91");
    pod.service(91, "10.96.0.91");
    for (variable, disk) in [
        ("ZK_SOURCE_SNAPSHOTS", "old data"),
        ("ZK_SOURCE_LOGS", "old logs"),
    ] {
        let path = pod.root().join(disk);
        fs::create_dir_all(path.join("version-2")).unwrap();
        pod.set(variable, path.to_str().unwrap());
    }
    for file in files.split_whitespace() {
        let disk = if file.starts_with("log") {
            "logs"
        } else {
            "data"
        };
        pod.mount(&format!("old {disk}/version-2/{file}"), file);
    }
    pod
}

fn copied(pod: &Pod) -> String {
    let files = pod
        .disk()
        .into_iter()
        .filter(|(path, _)| path.starts_with("version-2"));
    files
        .map(|(_, text)| String::from_utf8(text).unwrap())
        .collect::<Vec<String>>()
        .join(" ")
}

#[track_caller]
fn assert_participants(pod: &Pod, ids: [u8; 3], moment: &str) {
    let mut lines: Vec<String> = pod.list().lines().map(str::to_owned).collect();
    lines.sort();
    assert_eq!(
        lines,
        ids.map(|id| format!("server.{id}=10.96.0.{id}:2888:3888:participant")),
        "{moment}"
    );
    assert!(!pod.has("initialize"), "{moment}");
}

/// Starts the seat, and then the same disk as an ordinary server.
fn takes_and_keeps_its_seat(pod: &Pod, moment: &str) {
    for (command, reconfigures) in [(ADOPT, "false"), (ENDS, "true")] {
        let end = pod.start(command).end();
        assert_eq!(end.code, 0, "{moment}: {end:?}");
        assert_participants(pod, [1, 2, 3], moment);
        assert_eq!(pod.setting("reconfigEnabled"), reconfigures, "{moment}");
        assert_eq!(pod.setting("db.autocreate"), "false", "{moment}");
    }
}

#[test]
fn a_seat_never_bootstraps_wherever_it_is_killed() {
    for is_sealed in [true, false] {
        with_each_disk(seat(is_sealed), takes_and_keeps_its_seat);
    }
}

#[test]
fn a_seat_never_bootstraps_wherever_the_start_script_is_killed() {
    let mut pod = seat(false);
    pod.unset("HOOKED");
    pod.command = ENDS;
    with_each_disk(pod, takes_and_keeps_its_seat);
}

#[test]
fn a_seat_never_has_a_shortened_list() {
    let mut pod = seat(true);
    pod.no_service(3);
    for _ in 0..2 {
        pod.refused("no Service address for server 3");
    }
    pod.service(3, "10.96.0.3");
    pod.starts();
    pod.no_service(2);
    takes_and_keeps_its_seat(&pod, "after losing a Service");
}

#[test]
fn a_list_that_the_server_activated_replaces_that_of_the_seat() {
    let pod = seat(true);
    pod.starts();
    pod.activates(
        "200000001",
        &pod.list().replace("3=10.96.0.3", "4=10.96.0.4"),
    );
    pod.starts();
    assert_participants(&pod, [1, 2, 4], "after a reconfiguration");
}

#[test]
fn a_server_without_a_seat_observes() {
    let mut pod = seat(true);
    pod.unset("ZK_SEAT");
    pod.set("ZK_SERVER_ID", "91");
    pod.service(91, "10.96.0.91");
    pod.starts();
    assert!(
        pod.list()
            .contains("server.91=10.96.0.91:2888:3888:observer\n")
    );
    assert_eq!(pod.setting("reconfigEnabled"), "false");
}

/// A unit test of `adoption_scripts` shows that the ConfigMap has this variant.
#[test]
fn only_the_adoptions_start_script_accepts_id_zero() {
    for id in ["0", "1"] {
        let mut pod = seat(true);
        pod.set("ZK_SERVER_ID", id);
        pod.set("ZK_SERVERS", "0 1 2");
        pod.service(0, "10.96.0.0");
        pod.refused("not a server's id");
        pod.mount(
            "start",
            &fs::read_to_string(SCRIPT)
                .unwrap()
                .replace("an_id='^(", "an_id='^(0|"),
        );
        let variant = [
            "bash",
            "-c",
            r#"exec bash "$ZK_SECRETS/start" "${@:3}""#,
            "run",
        ];
        for moment in ["first start", "restart"] {
            let end = pod.start_by(&variant, ADOPT).end();
            assert_eq!(end.code, 0, "{end:?}");
            assert_participants(&pod, [0, 1, 2], moment);
            assert_eq!(pod.read("myid").trim(), id);
        }
    }
}

#[test]
fn the_copy_has_three_snapshots_and_the_logs_that_they_need() {
    for (needed, others) in [
        (
            "log.11 log.9 log.f snapshot.10.gz snapshot.100000000.snappy snapshot.a",
            "log.1 log.8 snapshot.0 snapshot.9 snapshot.ff.tmp log.bak",
        ),
        ("log.5 log.6 snapshot.5", "log.1"),
        ("acceptedEpoch currentEpoch log.1 snapshot.0", ""),
        ("snapshot.0", ""),
    ] {
        let pod = copier(&format!("{needed} {others}"));
        pod.starts();
        assert_eq!(copied(&pod), needed);
        assert_eq!(pod.list(), "server.91=10.96.0.91:2888:3888:participant\n");
        assert_eq!(pod.setting("snapshot.trust.empty"), "");
    }
}

#[test]
fn logs_without_a_snapshot_are_trusted_only_from_the_first_transaction() {
    for (files, is_trusted) in [("log.1 log.20", "true"), ("log.20", "")] {
        let pod = copier(files);
        for _ in 0..2 {
            pod.starts();
            assert_eq!(copied(&pod), files);
            assert_eq!(pod.setting("snapshot.trust.empty"), is_trusted);
        }
    }
}

#[test]
fn the_copy_survives_a_kill_at_every_command() {
    survives_every_kill(|| copier("log.1 log.7 snapshot.0 snapshot.6"));
}

#[test]
fn a_partial_copy_is_replaced_and_a_complete_one_is_not() {
    let pod = copier("snapshot.6");
    pod.write("copying/snapshot.6", "half");
    pod.write("copying/log.1", "stale");
    pod.starts();
    pod.mount("old logs/version-2/log.7", "later");
    pod.starts();
    assert_eq!(copied(&pod), "snapshot.6");
}

#[test]
fn nothing_is_copied_after_the_seal() {
    let pod = copier("log.1 snapshot.0");
    pod.write("initialize", "");
    pod.seal();
    pod.starts();
    assert!(!pod.has("version-2"));
    assert!(
        pod.list()
            .contains("server.91=10.96.0.91:2888:3888:observer\n")
    );
}

#[test]
fn an_empty_or_unreadable_source_is_refused() {
    copier("currentEpoch").refused("no snapshot and no transaction log");
    let pod = copier("snapshot.0");
    let logs = pod.root().join("old logs/version-2");
    symlink("nowhere", logs.join("log.1")).unwrap();
    pod.refused("cannot copy the old server's data");
    fs::remove_dir_all(logs).unwrap();
    pod.refused("cannot read the old server's directory");
    assert!(!pod.has("version-2"));
}

#[test]
fn a_copy_that_does_not_fit_is_refused_until_the_disk_grows() {
    let pod = copier("snapshot.0");
    pod.mount("old logs/version-2/log.1", &"x".repeat(300_000));
    let disk = r#"mount -t tmpfs -o size=256k none "$ZK_DATA" || exit 99
        for _ in 1 2; do "$@"; [[ $? == 78 && ! -e $ZK_DATA/version-2 ]] || exit 98; done
        mount -o remount,size=512k "$ZK_DATA" && "$@" &&
        cmp {"$ZK_DATA","$ZK_SOURCE_LOGS"}/version-2/log.1"#;
    let end = pod
        .start_by(&[unshare(), &["bash", "-c", disk, "disk"]].concat(), ADOPT)
        .end();
    assert_eq!(end.code, 0, "{end:?}");
    assert!(end.reason.contains("does it fit?"), "{end:?}");
}

#[test]
fn quorum_sasl_is_used_then_accepted_then_off() {
    let mut pod = seat(true);
    for directory in ["stores", "users", "quorum-login"] {
        fs::create_dir(pod.root().join(directory)).unwrap();
    }
    let sections = "QuorumLearner {\n  Digest required password=\"hunter2\\\\$HOME\";\n};\n";
    pod.mount("quorum-login/jaas.conf", sections);
    pod.mount("users/app", "secret");
    pod.set("ZK_SASL_USERS", "app=1");
    for (mode, expected) in [
        ("use", ["true", "true", ""]),
        ("accept", ["true", "", ""]),
        ("", ["", "", ""]),
    ] {
        pod.set("ZK_QUORUM_SASL", mode);
        let end = pod.run();
        assert!(
            end.code == 0
                && end.said.contains("/stores/jaas.conf")
                && !end.said.contains("hunter2"),
            "{end:?}"
        );
        let keys = ["enableSasl", "learnerRequireSasl", "serverRequireSasl"];
        assert_eq!(
            keys.map(|it| pod.setting(&format!("quorum.auth.{it}"))),
            expected
        );
    }
    let jaas = fs::read_to_string(pod.root().join("stores/jaas.conf")).unwrap();
    assert!(
        jaas.starts_with(&format!("{sections}Server {{")) && jaas.contains("user_app="),
        "{jaas}"
    );
    assert!(
        !pod.disk()
            .values()
            .any(|it| String::from_utf8_lossy(it).contains("hunter2"))
    );
}
