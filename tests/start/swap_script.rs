//! `swap.sh`, which replaces a server's data with restored data: killed at every command, and
//! rerun.

use std::fs;
use std::path::Path;
use std::process::Command;

const PARTS: [&str; 4] = ["ensemble", "myid", "conf/zoo.cfg", "version-2/snapshot"];

fn put(folder: &Path, text: &str) {
    for file in PARTS.map(|part| folder.join(part)) {
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
}

fn has(folder: &Path, text: &str) -> [bool; 4] {
    PARTS.map(|part| fs::read_to_string(folder.join(part)).is_ok_and(|it| it == text))
}

/// Whether the script succeeds if it is killed after this many commands.
fn swaps(disk: &Path, uuid: &str, commands: usize) -> bool {
    let script = include_str!("../../src/manifest/files/swap.sh");
    let script = format!("n=0; trap '((n++ < {commands})) || kill -KILL $$' DEBUG\n{script}");
    let mut bash = Command::new("bash");
    bash.args(["-c", &script, "swap"])
        .arg(disk)
        .env("ENSEMBLE", uuid)
        .output()
        .unwrap()
        .status
        .success()
}

#[test]
fn neither_the_old_data_nor_the_new_is_lost() {
    let whole = (0..99).find(|&commands| {
        let disk = tempfile::tempdir().unwrap();
        let disk = disk.path();
        put(disk, "old 1");
        put(&disk.join("before"), "older 1");
        put(&disk.join("seed.new"), "new 1");
        fs::create_dir(disk.join("seed.new/old")).unwrap();
        let ended = swaps(disk, "new", commands);
        let old = has(disk, "old 1");
        assert!(!old[0] || old == [true; 4], "an old server would take it");
        assert!(swaps(disk, "new", 999) && !swaps(disk, "late", 999));
        assert_eq!(
            [has(disk, "new 1"), has(&disk.join("before"), "old 1")],
            [[true; 4]; 2]
        );
        ended
    });
    assert!(Some(20) < whole);
}

#[test]
fn data_that_no_server_used_does_not_replace_what_was_put_aside() {
    let disk = tempfile::tempdir().unwrap();
    let disk = disk.path();
    put(disk, "wrong 1");
    fs::remove_file(disk.join("conf/zoo.cfg")).unwrap();
    put(&disk.join("before"), "old 1");
    put(&disk.join("seed.new"), "new 1");
    fs::create_dir(disk.join("seed.new/old")).unwrap();
    assert!(swaps(disk, "new", 999));
    assert_eq!(has(&disk.join("before"), "old 1"), [true; 4]);
}
