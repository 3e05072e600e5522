//! `fill.sh` and `read.sh` with a stubbed connection: killed at every command, with short or wrong
//! input, on a full disk, and on another owner's disk.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::process::Output;

use tempfile::TempDir;

const FILL: &str = include_str!("../../src/manifest/files/fill.sh");
const READ: &str = include_str!("../../src/manifest/files/read.sh");

/// The data is `abc`: FIPS 180-2 has its sum.
const SENT: &str = "go\nabc";
const SUM: &str = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

/// The files that a server needs to start with that data.
const WHOLE: [(&str, &str); 5] = [
    ("version-2/snapshot.5", "abc"),
    ("version-2/currentEpoch", "2000\n"),
    ("version-2/acceptedEpoch", "2000\n"),
    ("ensemble", "new 1\n"),
    ("myid", "1\n"),
];

/// The files on a disk that a server has used.
const USED: [(&str, &str); 4] = [
    ("version-2/snapshot.9", "old"),
    ("version-2/acceptedEpoch", "7"),
    ("conf/zoo.cfg", "old"),
    ("ensemble", "old 1\n"),
];

fn disk(files: &[(&str, &str)]) -> TempDir {
    let disk = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let path = disk.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    disk
}

fn has(folder: &Path, files: &[(&str, &str)]) -> bool {
    let is_there = |(name, text): &(&str, &str)| {
        fs::read_to_string(folder.join(name)).is_ok_and(|it| it == *text)
    };
    files.iter().all(is_there)
}

/// Runs a script on this disk, after `before`. It ends where it would wait for another connection.
fn run(script: &str, disk: &Path, before: &str, sent: &str) -> Output {
    let script = script.replace("/data", &disk.display().to_string());
    let faked = r#"nc() { printf %s "$SENT"; }; sync() { :; }; sleep() { exit 9; }"#;
    let variables = [
        ("ENSEMBLE", "new"),
        ("EPOCH", "2000"),
        ("SHA256", SUM),
        ("SIZE", "3"),
        ("ZXID", "5"),
        ("SENT", sent),
    ];
    let mut bash = Command::new("bash");
    bash.args(["-c", &format!("{faked}\n{before}\n{script}")]);
    bash.envs(variables).output().unwrap()
}

#[track_caller]
fn refuses(output: &Output, why: &str) {
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && said.contains(why), "{output:?}");
}

fn killed(commands: usize) -> String {
    format!("n=0; trap '((n++ < {commands})) || kill -KILL $$' DEBUG; set -T")
}

#[test]
fn a_killed_fill_is_atomic_and_can_be_repeated() {
    let whole = (0..199).find(|&commands| {
        let disk = disk(&[]);
        let disk = disk.path();
        let ended = run(FILL, disk, &killed(commands), SENT).status.success();
        assert!(
            has(disk, &WHOLE) || !disk.join("version-2").exists(),
            "{commands}"
        );
        assert!(
            run(FILL, disk, "", SENT).status.success() && has(disk, &WHOLE),
            "{commands}"
        );
        ended
    });
    assert!(Some(40) < whole, "{whole:?}");
}

#[test]
fn killed_anywhere_beside_a_servers_data_it_leaves_that_as_it_is() {
    let whole = (0..199).find(|&commands| {
        let disk = disk(&USED);
        let (disk, seed) = (disk.path(), disk.path().join("seed.new"));
        let before = format!("BESIDE=yes; {}", killed(commands));
        let ended = run(FILL, disk, &before, SENT).status.success();
        assert!(has(&seed, &WHOLE) || !seed.exists(), "{commands}");
        assert!(
            run(FILL, disk, "BESIDE=yes", SENT).status.success(),
            "{commands}"
        );
        assert!(has(&seed, &WHOLE) && has(disk, &USED), "{commands}");
        ended
    });
    assert!(Some(40) < whole, "{whole:?}");
}

#[test]
fn too_little_or_something_else_is_no_data() {
    for sent in ["go\n", "go\nab", "go\nabd"] {
        let disk = disk(&[]);
        refuses(
            &run(FILL, disk.path(), "", sent),
            "what arrived is not what was sent",
        );
        assert!(!disk.path().join("version-2").exists());
    }
}

#[test]
fn a_fill_needs_the_handshake_and_an_unused_disk() {
    let (begun, used) = (disk(&WHOLE), disk(&USED));
    assert_eq!(
        run(FILL, begun.path(), "", "no\nabc").status.code(),
        Some(9)
    );
    refuses(
        &run(FILL, used.path(), "", SENT),
        "a server has used this disk",
    );
    assert!(has(begun.path(), &WHOLE) && has(used.path(), &USED));
}

#[test]
fn without_room_nothing_stays_beside_a_servers_data() {
    let little = "df() { echo disk 9999 8975 1024 90%; }";
    let none = "ulimit -f 0; trap '' XFSZ";
    for (before, why) in [(little, "has 1Mi free"), (none, "File too large")] {
        let disk = disk(&USED);
        refuses(
            &run(FILL, disk.path(), &format!("BESIDE=yes; {before}"), SENT),
            why,
        );
        assert!(has(disk.path(), &USED));
        assert!(!disk.path().join("seed").exists() && !disk.path().join("seed.new").exists());
    }
}

#[test]
fn the_epoch_is_far_above_that_of_the_disk() {
    let disk = disk(&[("version-2/acceptedEpoch", "1500")]);
    assert!(run(FILL, disk.path(), "BESIDE=yes", SENT).status.success());
    assert!(has(
        disk.path(),
        &[("seed.new/version-2/currentEpoch", "2500\n")]
    ));
}

#[test]
fn reading_checks_the_disks_owner_and_sends_the_size() {
    let once = "n=0; nc() { cat; }; sleep() { ((n++ == 0)); }";
    let sent = run(READ, disk(&WHOLE).path(), once, "").stdout;
    let (head, archive) = sent.split_at(25);
    assert_eq!(head, format!("ready{:020}", archive.len()).as_bytes());
    refuses(
        &run(READ, disk(&USED).path(), once, ""),
        "belongs to another ensemble",
    );
}

#[test]
fn the_helpers_lock_the_disk_with_a_flock_that_has_no_timeout() {
    let (tools, disk) = (disk(&[]), disk(&[]));
    let path = crate::disk_ownership::path_with_minimal_flock(tools.path());
    let swap = include_str!("../../src/manifest/files/swap.sh");
    // `read.sh` ends at its first sleep.
    for (script, code) in [(FILL, 0), (swap, 0), (READ, 9)] {
        let output = run(script, disk.path(), &format!("PATH='{path}'"), SENT);
        assert_eq!(output.status.code(), Some(code), "{output:?}");
    }
}
