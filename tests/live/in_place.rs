//! An ensemble starts again from one disk: with a backup, and with what is left of a lost quorum.

use crate::backup::acknowledged;
use crate::backup::is_exact;
use crate::backup::read;
use crate::causes::typed;
use crate::ensemble::Ensemble;
use crate::ensemble::Written;
use crate::ensemble::start_writing;
use crate::namespace::Namespace;
use crate::run::await_some;

#[test]
fn a_backup_and_then_the_last_disk() {
    let namespace = Namespace::new("in-place");
    let zk = namespace.create("zk", &[]);
    let early = zk.write(100);
    restored(&zk);
    zk.verify(&early);
    let late = repaired(&zk);
    zk.verify(&early);
    (1..=3).for_each(|id| zk.verify_at(id, &late));
}

fn write(zk: &Ensemble<'_>, path: &str) -> Written {
    let writing = start_writing(&zk.addresses(), path, &[]);
    writing.await_more(50);
    writing.stop()
}

/// What was written after the backup is gone, and is in the backup that was taken first.
fn restored(zk: &Ensemble<'_>) {
    let (file, saved) = (
        tempfile::NamedTempFile::new().unwrap(),
        tempfile::tempdir().unwrap(),
    );
    let [from, to] = [file.path(), saved.path()].map(|it| it.to_str().unwrap());
    let back_up = || {
        zk.namespace
            .zk(&["backup", "zk", "-o", from, "--probe-timeout", "10s"])
            .ok()
    };
    back_up();
    let (later, old) = (acknowledged(&write(zk, "/undone")), zk.identity());
    zk.namespace
        .zk(&[
            "restore",
            "zk",
            "--from",
            from,
            "--confirm",
            "zk",
            "--save-to",
            to,
            "--probe-timeout",
            "10s",
        ])
        .ok();
    is_exact(
        &saved
            .path()
            .read_dir()
            .unwrap()
            .next()
            .unwrap()
            .unwrap()
            .path(),
        &later,
    );
    zk.await_healthy();
    back_up();
    assert!(!later.is_empty() && read(file.path()).1.is_disjoint(&later));
    assert_ne!(zk.identity(), old);
    assert_eq!(
        zk.in_pod(1, &["cat", "/data/before/ensemble"]).ok(),
        format!("{old} 1\n")
    );
}

/// Server 1 has no disk, and server 2 an empty one: the command that `status` names takes the data of server 3.
fn repaired(zk: &Ensemble<'_>) -> Written {
    let (namespace, written) = (zk.namespace, write(zk, "/last"));
    zk.verify_at(3, &written);
    let epoch = || {
        zk.in_pod(3, &["cat", "/data/version-2/currentEpoch"])
            .ok()
            .trim()
            .parse::<u32>()
            .unwrap()
    };
    let before = epoch();
    zk.scale(1, 0);
    zk.scale(2, 0);
    namespace
        .kubectl(&["delete", "pvc", "data-zk-server-1-0", "data-zk-server-2-0"])
        .ok();
    zk.scale(2, 1);
    zk.await_state(2, "looking");
    let command = await_some("status names the repair", || {
        let status = zk.status();
        let lost = status["findings"]
            .as_array()?
            .iter()
            .find(|it| it["id"] == "lost-disks")?;
        Some(lost["fix"].as_str()?.to_owned())
    });
    let saved = tempfile::tempdir().unwrap();
    typed(&format!(
        "{command} --confirm zk --probe-timeout 10s --save-to {}",
        saved.path().display()
    ))
    .says("server 2 has no data")
    .says("continues with the data of server 3");
    zk.await_healthy();
    assert_eq!(zk.status()["voters"], 3);
    assert!(before + 1000 < epoch());
    written
}
