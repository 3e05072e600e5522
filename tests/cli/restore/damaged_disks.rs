//! `repair --quorum` with disks that are unusual or damaged.

use crate::backup::disk_archives::files;
use crate::backup::disk_archives::packed;
use crate::backup::samples::snapshot;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;

/// Server 3 has an empty disk.
async fn repair(first: Vec<u8>, second: Vec<u8>) -> Outcome {
    let world = World::with_zk().await;
    for (id, disk) in (1..).zip([first, second, packed(&[])]) {
        world.servers.helper_pod(|it| it.disks.insert(id, disk));
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    let folder = tempfile::tempdir().unwrap();
    world
        .zk(&format!(
            "repair zk --quorum --confirm zk --save-to {}",
            folder.path().display()
        ))
        .await
}

#[tokio::test(start_paused = true)]
async fn leftovers_of_a_crash_or_restore_are_named_and_accepted() {
    let mut crashed = files("version-2", 1, 1).await;
    crashed.push(("version-2/log.100000100".into(), b"ZKLG\0\0\0".into()));
    for (disk, remark) in [
        (crashed, "cut short in its header"),
        (files("version-2", 1001, 0).await, "no transaction log"),
    ] {
        let repaired = repair(packed(&disk), packed(&[])).await;
        assert!(repaired.succeeded().stderr.contains(remark), "{repaired}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_without_logs_does_not_win_by_its_epoch_alone() {
    let refused = repair(
        packed(&files("version-2", 1001, 0).await),
        packed(&files("version-2", 1, 3).await),
    )
    .await;
    assert!(
        refused
            .failed()
            .stderr
            .contains("server 1 may have had the newest data"),
        "{refused}"
    );
}

#[tokio::test(start_paused = true)]
async fn no_hint_gives_up_the_only_disk_with_data() {
    let whole = files("version-2", 1, 1).await;
    let [mut unreadable, mut incomplete] = [whole.clone(), whole.clone()];
    unreadable[1].1[40] ^= 1;
    incomplete[1].1.push(1);
    for damaged in [unreadable, incomplete] {
        for other in [&[][..], &whole] {
            let refused = repair(packed(&damaged), packed(other)).await;
            assert_eq!(
                refused.failed().stderr.contains("--lost"),
                !other.is_empty(),
                "{refused}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn data_that_no_server_could_load_is_not_written() {
    let disk = [
        ("version-2/currentEpoch".into(), "1000".into()),
        (
            "version-2/snapshot.7".into(),
            std::fs::read(snapshot([("/big", 42_000_000)])).unwrap(),
        ),
    ];
    let refused = repair(packed(&disk), packed(&[])).await;
    let stderr = &refused.failed().stderr;
    assert!(
        stderr.contains("-Djute.maxbuffer=") && !stderr.contains("write the data"),
        "{refused}"
    );
}

#[tokio::test(start_paused = true)]
async fn the_only_disk_does_not_lose_its_logs_without_the_owners_consent() {
    let mut zeroed = files("version-2", 1, 1).await;
    zeroed[1].1.fill(0);
    let emptied = vec![("version-2/log.100000001".into(), Vec::new())];
    for disk in [files("version-2", 1, 0).await, zeroed, emptied] {
        let refused = repair(packed(&disk), packed(&[])).await;
        assert!(
            refused.failed().stderr.contains("needs --allow-inexact"),
            "{refused}"
        );
    }
}
