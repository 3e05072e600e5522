//! The purge of snapshots and logs by age and space, and the limits that follow the volume.

use std::fs::File;
use std::process::Command;
use std::time::Duration;
use std::time::SystemTime;

use crate::pod::Pod;
use crate::pod::RUNS;
use crate::script_process::eventually;
use crate::sigkill::member;
use crate::sigkill::with_each_disk;

const END_OF_SNAPSHOT: &str = "\0\0\0\x01/";

/// Each file takes 64 KiB.
fn write(pod: &Pod, name: &str, end: &str, hours: u64) {
    let name = format!("version-2/{name}");
    pod.write(&name, &("x".repeat(65_000) + end));
    let time = SystemTime::now() - Duration::from_secs(hours * 3600);
    let file = File::open(pod.path(&name)).unwrap();
    file.set_modified(time).unwrap();
}

/// Snapshot N has this age, and log N+1 follows it.
fn add_generation(pod: &Pod, number: u64, hours: u64) {
    let zxid = 0x1_0000_0000 + 4 * number;
    write(pod, &format!("snapshot.{zxid:x}"), END_OF_SNAPSHOT, hours);
    write(pod, &format!("log.{:x}", zxid + 1), "", hours);
}

fn with_history(hours: &[u64]) -> Pod {
    let pod = member();
    for (number, hours) in (1..).zip(hours) {
        add_generation(&pod, number, *hours);
    }
    pod
}

/// Returns the counters of the zxids of these files, in ascending order.
fn kept(pod: &Pod, kind: &str) -> Vec<u32> {
    let files = std::fs::read_dir(pod.path("version-2")).unwrap();
    let names = files.map(|it| it.unwrap().file_name().into_string().unwrap());
    let prefix = format!("{kind}.1");
    let counter = |name: String| u32::from_str_radix(name.strip_prefix(&prefix)?, 16).ok();
    let mut counters: Vec<u32> = names.filter_map(counter).collect();
    counters.sort_unstable();
    counters
}

fn set_claim_size(pod: &mut Pod, kibibytes: u64) {
    let mut text = format!("ZK_VOLUME_KIB={kibibytes}\n");
    for (name, value) in pod.env.iter().filter(|it| it.0.contains("_SERVICE_")) {
        text = format!("{text}{name}={value}\n");
    }
    pod.mount("addresses", &text);
    let path = pod.root().join("addresses");
    pod.set("ZK_ADDRESSES", path.to_str().unwrap());
    pod.set("ZK_RESOLV_CONF", "/dev/null");
}

#[test]
fn a_day_stays_with_the_snapshot_that_precedes_it() {
    let pod = with_history(&[90, 50, 25, 23, 5, 4, 3, 0]);
    for _ in 0..2 {
        pod.starts();
        assert_eq!(kept(&pod, "snapshot"), [12, 16, 20, 24, 28, 32]);
        assert_eq!(kept(&pod, "log"), [9, 13, 17, 21, 25, 29, 33]);
    }
}

#[test]
fn three_whole_snapshots_stay_whatever_their_age() {
    let mut pod = with_history(&[95, 94, 93, 92, 91]);
    set_claim_size(&mut pod, 1);
    for name in ["snapshot.100000012", "snapshot.100000018"] {
        write(&pod, name, "", 90);
    }
    pod.starts();
    assert_eq!(kept(&pod, "snapshot"), [12, 16, 18, 20, 24]);
    assert_eq!(kept(&pod, "log"), [9, 13, 17, 21]);
}

#[test]
fn a_compressed_snapshot_counts_only_if_it_is_whole() {
    let disk = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/tests/wire/3.9.5/disk-snappy.tgz"
    );
    let mut tar = Command::new("tar");
    let snappy = tar
        .args(["-xOzf", disk, "version-2/snapshot.10000000f.snappy"])
        .output()
        .unwrap();
    for (extension, bytes) in [
        ("snappy", snappy.stdout),
        ("gz", std::fs::read(disk).unwrap()),
    ] {
        for (missing, expected) in [(0, &[8, 12][..]), (20, &[4, 8, 12])] {
            let pod = with_history(&[95, 94, 93]);
            let path = pod.path(&format!("version-2/snapshot.100000010.{extension}"));
            std::fs::write(path, &bytes[..bytes.len() - missing]).unwrap();
            pod.starts();
            assert_eq!(kept(&pod, "snapshot"), expected, "{extension}");
        }
    }
}

#[test]
fn the_history_takes_at_most_half_of_the_claim() {
    let mut pod = with_history(&[0; 12]);
    set_claim_size(&mut pod, 2 * 11 * 64);
    let _running = pod.start(RUNS);
    eventually("five generations stay", || kept(&pod, "log").len() == 6);
    assert_eq!(kept(&pod, "snapshot"), [32, 36, 40, 44, 48]);
    add_generation(&pod, 13, 0);
    eventually("the oldest goes", || kept(&pod, "snapshot")[0] == 36);
}

#[test]
fn a_quarter_of_the_file_system_stays_free() {
    let pod = with_history(&[0; 8]);
    let disk = r#"cp -a "$ZK_DATA" "$ZK_DATA.copy" && mount -t tmpfs -o size=4m none "$ZK_DATA" &&
        cp -a "$ZK_DATA.copy/." "$ZK_DATA" && head -c 2400k /dev/zero >"$ZK_DATA/other" &&
        "$@" && ls "$ZK_DATA/version-2" | grep -c snapshot"#;
    let runner = ["unshare", "-rm", "sh", "-c", disk, "sh"];
    let end = pod.start_by(&runner, &["true"]).end();
    assert_eq!(end.said, "4\n", "{end:?}");
}

#[test]
fn nothing_is_purged_under_autopurge_or_from_the_disk_of_another_server() {
    let mut pod = with_history(&[95, 94, 93, 92, 91]);
    pod.set("ZK_ENSEMBLE", "another");
    pod.refused("this disk belongs to");
    assert_eq!(kept(&pod, "snapshot").len(), 5);
    let pod = with_history(&[95, 94, 93, 92, 91]);
    pod.mount("zk/zoo.cfg", "autopurge.purgeInterval=0\n");
    pod.starts();
    assert_eq!(kept(&pod, "snapshot").len(), 5);
}

#[test]
fn the_size_of_a_log_follows_the_volume() {
    let mut pod = member();
    set_claim_size(&mut pod, 16_000);
    pod.set("SERVER_JVMFLAGS", "-Down");
    let end = pod.start(&["sh", "-c", "echo $SERVER_JVMFLAGS"]).end();
    assert!(
        end.said.ends_with("snapSizeLimitInKb=1000 -Down\n"),
        "{end:?}"
    );
}

#[test]
fn after_a_kill_at_any_command_every_snapshot_has_its_logs() {
    with_each_disk(with_history(&[96, 95, 94, 93, 92, 91]), |victim, moment| {
        let (snapshots, logs) = (kept(victim, "snapshot"), kept(victim, "log"));
        let needed = (snapshots[0] - 3..=25).step_by(4);
        assert!(
            logs.ends_with(&needed.collect::<Vec<_>>()),
            "killed at {moment}"
        );
        victim.starts();
        assert_eq!(kept(victim, "snapshot"), [16, 20, 24], "killed at {moment}");
        assert_eq!(kept(victim, "log"), [13, 17, 21, 25], "killed at {moment}");
    });
}
