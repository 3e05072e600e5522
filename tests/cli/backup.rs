//! `backup`: the content of the file, and the errors when no backup can be taken.

mod admin_server;
mod corruption;
pub(crate) mod disk_archives;
mod encryption;
mod fuzzed;
mod inspect;
mod logged_disk;
mod overwriting;
pub(crate) mod point_in_time;
mod reader;
pub(crate) mod samples;
pub(crate) mod schedule;
mod schedule_access;
mod schedule_claim;
mod undo;

use std::collections::BTreeMap;
use std::io::Read as _;
use std::path::PathBuf;

use flate2::read::GzDecoder;
use kubectl_zk::testing::Digest;
use kubectl_zk::testing::Encoder;
use kubectl_zk::testing::Exit;
use kubectl_zk::testing::Part;
use kubectl_zk::testing::Reader;
use serde_json::Value;
use simd_adler32::Adler32;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

fn place(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name)
}

/// Drops the lines about a backup's origin, which have the current time.
pub(crate) fn without_origin(output: &str) -> String {
    let lines = output.split_inclusive('\n');
    lines
        .filter(|it| !it.contains("the backup is of "))
        .collect()
}

pub(crate) fn unpacked(bytes: &[u8]) -> BTreeMap<String, Vec<u8>> {
    let mut archive = tar::Archive::new(GzDecoder::new(bytes));
    let files = archive.entries().unwrap().map(|entry| {
        let mut entry = entry.unwrap();
        let path = entry.path().unwrap().display().to_string();
        let mut bytes = Vec::new();
        entry.read_to_end(&mut bytes).unwrap();
        (path, bytes)
    });
    files.collect()
}

/// Returns a snapshot's paths, and its final zxid and digest.
fn read(snapshot: &[u8]) -> (Vec<String>, Option<Digest>) {
    let (mut reader, mut paths) = (Reader::new(snapshot).unwrap(), Vec::new());
    loop {
        match reader.part().unwrap() {
            Part::Node(node) => paths.push(node.path),
            Part::End => return (paths, reader.digest().unwrap()),
            _ => {}
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_and_what_it_is() {
    let world = World::with_zk().await;
    world.api.reset();
    let path = place("a-snapshot.tgz");
    let outcome = world.zk(&format!("backup zk -o {}", path.display())).await;
    let said = format!(
        "wrote {}: 4 znodes with 8 bytes of data, as after transaction 0x100000005\n",
        path.display()
    );
    assert_eq!(outcome.succeeded().stderr, said);
    let files = unpacked(&std::fs::read(&path).unwrap());
    let names: Vec<&str> = files.keys().map(String::as_str).collect();
    assert_eq!(names, ["manifest.json", "snapshot.100000005"]);
    let (paths, digest) = read(&files["snapshot.100000005"]);
    assert_eq!(paths, ["", "/app", "/app/a", "/b"]);
    let manifest: Value = serde_json::from_slice(&files["manifest.json"]).unwrap();
    let digest = digest.unwrap();
    assert_eq!(manifest["zxid"], format!("{:#x}", digest.zxid));
    assert_eq!(manifest["digest"], format!("{:x}", digest.value));
    assert_eq!(manifest["verified"], true, "it is the leader's");
    assert_eq!(manifest["sessions"], 1, "its own is not among them");
    assert_eq!(manifest["ensemble"]["replicas"], 3);
    // The identity's metadata names the users.
    let log = world.api.log();
    let secrets: Vec<&str> = log.lines().filter(|it| it.contains("secrets")).collect();
    assert_eq!(
        secrets,
        ["get secrets/zk-quorum-tls", "get secrets/zk-identity"]
    );
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn to_standard_output() {
    let world = World::with_zk().await;
    let outcome = world.zk("backup zk -o -").await;
    assert_eq!(unpacked(&outcome.succeeded().bytes).len(), 2);
}

#[tokio::test(start_paused = true)]
async fn a_backup_fails_without_a_leader() {
    let world = World::with_zk().await;
    world.servers.change("zk-server-2-0", |server| {
        server.behaviour = Behaviour::Electing(99);
    });
    let path = place("without-a-leader.tgz");
    let outcome = world.zk(&format!("backup zk -o {}", path.display())).await;
    insta::assert_snapshot!(outcome.failed().stderr, @r"
    error: cannot back up ensemble zk: not every server could be asked, and none of the others leads (server 2 does not answer srvr: the server is not serving requests)
    hint: kubectl zk status zk -n default
    hint: only if most of its servers are lost for good, back up the disk of each remaining server, and use the copy with the highest transaction: kubectl exec zk-server-1-0 -n default -- tar -C /data -cz version-2 | kubectl zk backup zk --from - -n default
    ");
    assert!(!path.exists());
}

/// A log of one transaction: session 7 creates `/late`.
fn log(zxid: i64) -> Vec<u8> {
    log_of(zxid, "/late")
}

pub(crate) fn log_of(zxid: i64, path: &str) -> Vec<u8> {
    let mut bytes = Encoder::default();
    bytes.long(7).int(0).long(zxid).long(0).int(1);
    bytes
        .ustring(Some(path))
        .buffer(Some(b"?"))
        .int(0)
        .bool(false)
        .int(9);
    let mut sum = Adler32::new();
    sum.write(bytes.bytes());
    let mut log = Encoder::default();
    log.int(0x5a4b_4c47).int(2).long(0);
    log.long(sum.finish().into()).buffer(Some(bytes.bytes()));
    [log.bytes(), b"B", &[0; 64]].concat()
}

/// A data directory whose newest snapshot is only partly written.
#[tokio::test(start_paused = true)]
async fn a_data_directory_can_be_the_source() {
    let world = World::with_zk().await;
    let backup = world.zk("backup zk -o -").await;
    let snapshot = &unpacked(&backup.succeeded().bytes)["snapshot.100000005"];
    let folder = tempfile::tempdir().unwrap();
    let own = folder.path().join("version-2");
    std::fs::create_dir(&own).unwrap();
    std::fs::write(own.join("currentEpoch"), "1").unwrap();
    std::fs::write(own.join("snapshot.100000005"), snapshot).unwrap();
    std::fs::write(own.join("snapshot.100000006"), &snapshot[..99]).unwrap();
    std::fs::write(own.join("log.100000006"), log(0x1_0000_0006)).unwrap();
    world.api.reset();
    let (from, path) = (folder.path().display(), place("of-a-disk.tgz"));
    let line = format!("backup zk --from {from} -o {}", path.display());
    let said = format!(
        "wrote {}: 5 znodes with 9 bytes of data, as after transaction 0x100000006\nWarning: {from}: skipped version-2/snapshot.100000006: it is cut short\n",
        path.display()
    );
    assert_eq!(world.zk(&line).await.succeeded().stderr, said);
    assert_eq!(world.api.changes(), "");
    let files = unpacked(&std::fs::read(&path).unwrap());
    let manifest: Value = serde_json::from_slice(&files["manifest.json"]).unwrap();
    assert_eq!(manifest["ensemble"]["replicas"], 3);
    let before = place("before.tgz");
    std::fs::write(&before, &backup.bytes).unwrap();
    let (before, after) = (before.display(), path.display());
    let compared = world.zk(&format!("backup diff {before} {after}")).await;
    assert_eq!(compared.failed().stdout, "+ /late\n");
    let same = world.zk(&format!("backup diff {after} {from}")).await;
    assert_eq!(same.succeeded().stdout, "");
    // `show` and `restore` accept the directory itself.
    let shown = world.zk(&format!("backup show {from} /late")).await;
    assert_eq!(shown.succeeded().stdout, "?");
    let restored = world.zk(&format!("restore new --from {from}")).await;
    let disk = format!("the disk of server 1 has 5 znodes of {from}, as after");
    assert!(restored.succeeded().stderr.contains(&disk));
    // Some or all transactions before the logged one are missing. A `.tmp` snapshot does not count.
    std::fs::write(own.join("snapshot.100000009.tmp"), "").unwrap();
    for zxid in [0x1_0000_0007, 0x2_0000_0002] {
        std::fs::write(own.join("log.100000006"), log(zxid)).unwrap();
        let verified = world.zk(&format!("backup verify {from}")).await;
        let lacks = "may lack data";
        assert!(verified.failed().stderr.contains(lacks), "{zxid:x}");
    }
    std::fs::remove_file(own.join("log.100000006")).unwrap();
    let lacks = "may lack data: it has no transaction log";
    let outcome = world.zk(&line).await;
    assert!(
        outcome.failed().stderr.contains(lacks),
        "{}",
        outcome.stderr
    );
    for restore in ["restore other", "create other", "restore zk --confirm zk"] {
        let said = world.zk(&format!("{restore} --from {from}")).await;
        assert!(
            said.failed().stderr.contains("add --allow-inexact"),
            "{said}"
        );
    }
    let anyway = world
        .zk(&format!("restore other --from {from} --allow-inexact"))
        .await;
    assert!(anyway.succeeded().stderr.contains(lacks));
    let other = tempfile::tempdir().unwrap();
    std::fs::write(other.path().join("by-hand.yaml"), "kind: Pod\n").unwrap();
    let other = other.path().to_str().unwrap();
    let outcome = world.zk(&format!("backup zk --from {other} -o -")).await;
    assert_eq!(outcome.exit, Exit::Usage);
    insta::assert_snapshot!(outcome.stderr.replace(other, "DIR"), @"
    error: cannot read the data of a server from DIR: it has no backup, no snapshot.ZXID and no log.ZXID, but files such as by-hand.yaml
    hint: name a file that `kubectl zk backup` wrote, a server's data directory, a tar or zip archive of either, or a snapshot
    ");
}

#[tokio::test(start_paused = true)]
async fn the_settings_are_left_out_where_they_may_not_be_seen() {
    let world = World::with_zk().await;
    world
        .api
        .fault(Trigger::Always("get configmaps/zk"), ApiFault::Forbidden);
    let path = place("without-settings.tgz");
    let outcome = world.zk(&format!("backup zk -o {}", path.display())).await;
    let warning = "Warning: the ensemble's settings are not in the backup: not everything could be seen; these rights are missing: get configmaps\n";
    assert!(
        outcome.succeeded().stderr.starts_with(warning),
        "{}",
        outcome.stderr
    );
    let files = unpacked(&std::fs::read(&path).unwrap());
    let manifest: Value = serde_json::from_slice(&files["manifest.json"]).unwrap();
    assert_eq!(manifest["ensemble"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn a_folder_that_is_not_there_is_found_first() {
    let world = World::with_zk().await;
    world.api.reset();
    let outcome = world.zk("backup zk -o /nowhere/zk.tgz").await;
    assert_eq!(outcome.exit, Exit::Usage);
    assert!(
        outcome
            .stderr
            .starts_with("error: cannot write /nowhere/zk.tgz: ")
    );
    assert_eq!(world.api.log(), "");
}

/// Creates `zk` in namespace `other`. The same fake servers answer for both, so they share a certificate.
async fn create_namesake(world: &World) {
    let secret = world.api.object("secrets", "zk-quorum-tls").unwrap();
    world.zk("create zk -n other").await.succeeded();
    for namespace in ["other", "default"] {
        world
            .api
            .store(|it| it.put("secrets", namespace, secret.clone()));
    }
}

#[tokio::test(start_paused = true)]
async fn readers_name_the_origin_and_restores_warn_of_another_ensemble() {
    let (world, file) = (
        World::with_zk().await,
        tempfile::NamedTempFile::new().unwrap(),
    );
    let file = file.path().display();
    create_namesake(&world).await;
    world.zk(&format!("backup zk -o {file}")).await.succeeded();
    let warns = async |line: &str| {
        let said = world.zk(&format!("{line} {file}")).await;
        let origin = "ensemble zk in namespace default, taken at 20";
        assert!(said.stderr.contains(origin), "{line}: {said}");
        said.stderr
            .contains("Warning: the backup is of another ensemble")
    };
    for (line, expected) in [
        ("backup verify", false),
        ("backup show", false),
        ("restore zk --dry-run --from", false),
        ("restore zk --path /app --dry-run --from", false),
        ("restore zk -n other --dry-run --from", true),
        ("restore zk -n other --path /app --dry-run --from", true),
        ("restore zk -n empty --dry-run --from", true),
        ("create zk -n empty --dry-run --from", true),
    ] {
        assert_eq!(warns(line).await, expected, "{line}");
    }
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            it["metadata"]["uid"] = "new".into();
        });
    });
    assert!(warns("restore zk --dry-run --from").await);
}
