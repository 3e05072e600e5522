//! A disk whose member list lacks the leader never starts a second ensemble.

use std::cell::Cell;
use std::fs;
use std::process::Command;
use std::time::Duration;
use std::time::Instant;

use crate::address_file;
use crate::disk_ownership::unshare;
use crate::dns::knows;
use crate::pod::ENDS;
use crate::pod::ENSEMBLE;
use crate::pod::Pod;
use crate::pod::SCRIPT;
use crate::sigkill::with_each_disk;
use crate::stub_server::NOT_SERVING;
use crate::stub_server::Stub;

const ALONE: &str = "server.1=127.0.0.1:2888:3888:participant\n";
const OTHERS: &str =
    "server.2=127.0.0.1:2888:3888:participant\nserver.3=127.0.0.1:2888:3888:participant\n";

fn peer(srvr: &'static str, conf: &'static str) -> Stub {
    Stub::new(move |word| Some(if word == b"srvr" { srvr } else { conf }))
}

fn leader() -> Stub {
    peer("Zxid: 0x2\nMode: leader\n", "server.1=\nversion=100000005")
}

/// The only founder, with its disk from before a scale to three, and without a seal.
fn restored(peers: &Stub) -> Pod {
    let mut pod = Pod::new();
    (1..=3).for_each(|number| pod.service(number, "127.0.0.1"));
    with_old_disk(pod, peers)
}

fn with_old_disk(mut pod: Pod, peers: &Stub) -> Pod {
    pod.set("ZK_SERVERS", "1");
    pod.set("ZK_KEEP", "100");
    pod.set("ZK_KEEP_PORT", &peers.port);
    pod.claims();
    pod.activates("100000000", ALONE);
    pod
}

#[track_caller]
fn joins(pod: &Pod) {
    pod.starts();
    assert!(pod.list().ends_with(":observer\n"), "{}", pod.list());
    assert!(!pod.has("version-2") && !pod.has("initialize"));
    assert!(!pod.has("conf/zoo.cfg.dynamic.100000000"));
    assert_eq!(pod.read("outdated.1/version-2/log.100000001"), "data");
}

#[track_caller]
fn resumes(pod: &Pod) {
    pod.starts();
    assert!(pod.list().starts_with(ALONE), "{}", pod.list());
    assert!(pod.has("version-2/log.100000001") && !pod.has("outdated.1"));
}

#[test]
fn it_joins_every_server_and_keeps_each_outdated_copy() {
    let mut pod = restored(&leader());
    pod.set("ZK_SERVERS", "1 2");
    joins(&pod);
    assert!(pod.list().starts_with(OTHERS));
    pod.activates("100000000", ALONE);
    pod.write("version-2/log.100000001", "later");
    joins(&pod);
    assert_eq!(pod.read("outdated.2/version-2/log.100000001"), "later");
}

#[test]
fn a_copy_in_another_namespace_finds_its_own_leader() {
    let file = "ZK_NAMESPACE=other\n".to_owned() + &address_file::lines(2, "127.0.0.2");
    let mut pod = with_old_disk(address_file::pod(&file), &leader());
    knows(
        &mut pod,
        &[("zk-peer-1", "127.0.0.1"), ("zk-peer-2", "127.0.0.1")],
    );
    joins(&pod);
}

#[test]
fn listed_and_proposed_members_are_not_probed() {
    for version in ["100000000", "next"] {
        let peers = leader();
        let pod = restored(&peers);
        pod.write(
            &format!("conf/zoo.cfg.dynamic.{version}"),
            &[ALONE, OTHERS].concat(),
        );
        resumes(&pod);
        assert_eq!(peers.requests(), 0);
    }
}

/// The new servers of a scale or a restore, a proxy, and the removed servers of an adoption.
#[test]
fn only_a_leader_that_lists_this_server_counts() {
    for peers in [
        peer("Mode: observer\n", ALONE),
        peer(NOT_SERVING, NOT_SERVING),
        peer("", ""),
        peer("Mode: leader\n", "server.2=\nversion=100000005"),
    ] {
        resumes(&restored(&peers));
        assert_ne!(peers.requests(), 0);
    }
}

/// The servers that a scale down removed were restored from a backup, and have elected a leader.
#[test]
fn a_leader_with_an_older_list_does_not_count() {
    let pod = restored(&leader());
    pod.activates("100000006", ALONE);
    resumes(&pod);
}

#[test]
fn silent_peers_share_one_timeout() {
    let peers = Stub::new(|_| None);
    let mut pod = restored(&peers);
    (4..=12).for_each(|number| pod.service(number, "127.0.0.1"));
    let start = Instant::now();
    resumes(&pod);
    assert!(start.elapsed() < Duration::from_secs(15));
    assert_ne!(peers.requests(), 0);
}

#[test]
fn without_a_plaintext_port_a_tls_alert_shows_the_leader() {
    let answering = |text| {
        let mut pod = restored(&peer("", ""));
        pod.no_service(3);
        pod.set("ZK_TLS", "only");
        pod.set("ZK_PEER_2_SERVICE_PORT", &peer("", text).port);
        pod
    };
    joins(&answering("\x15\x03\x03\x00\x02\x02\x0a"));
    resumes(&answering(""));
    resumes(&answering("HTTP/1.1 503"));
}

#[test]
fn a_killed_move_is_completed_even_if_the_leader_is_gone() {
    let mut pod = restored(&leader());
    pod.no_service(3);
    let gone = pod.root().join("gone");
    let peers = Stub::new(move |_| {
        Some(if gone.exists() {
            ""
        } else {
            "Mode: leader\nserver.1=\nversion=100000005"
        })
    });
    pod.set("ZK_KEEP_PORT", &peers.port);
    let interrupted = Cell::new(0);
    with_each_disk(pod, |victim, _| {
        victim.mount("gone", "");
        interrupted.set(interrupted.get() + u8::from(victim.has("conf/outdated")));
        if victim.has("conf/outdated") || victim.has("outdated.1") {
            joins(victim);
        } else {
            resumes(victim);
        }
    });
    assert!(2 <= interrupted.get());
}

#[test]
fn a_restore_cancels_a_killed_move() {
    let pod = restored(&peer("", ""));
    let seed = format!("seed.{ENSEMBLE}");
    fs::create_dir_all(pod.path(&format!("{seed}/old"))).unwrap();
    for part in ["conf", "version-2"] {
        fs::rename(pod.path(part), pod.path(&seed).join(part)).unwrap();
    }
    pod.write("conf/outdated/version-2/log.1", "old");
    let mut swap = Command::new("bash");
    swap.arg(SCRIPT.replace("start.sh", "swap.sh"))
        .arg(pod.path(""));
    assert!(swap.env("ENSEMBLE", ENSEMBLE).status().unwrap().success());
    resumes(&pod);
}

#[test]
fn a_disk_without_room_for_the_move_is_refused_until_it_grows() {
    let pod = restored(&leader());
    pod.write("lock", "");
    let disk = r#"cp -a "$ZK_DATA" "$ZK_DATA.old" && mount -t tmpfs -o nr_inodes=30 none "$ZK_DATA" && cp -a "$ZK_DATA.old/." "$ZK_DATA" || exit 99
      touch "$ZK_DATA"/filler{1..30} 2>/dev/null
      "$@"
      [[ $? == 78 ]] && mount -o remount,nr_inodes=60 "$ZK_DATA" && "$@" && [[ -d $ZK_DATA/outdated.1/version-2 ]]"#;
    let runner = [unshare(), &["bash", "-c", disk, "disk"]].concat();
    let end = pod.start_by(&runner, ENDS).end();
    assert_eq!(end.code, 0, "{end:?}");
    assert!(end.reason.contains("aside: is the disk full"), "{end:?}");
}
