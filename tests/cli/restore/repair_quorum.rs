//! `repair --quorum`: the choice of the surviving disk, and an interruption after every change.

use crate::backup::disk_archives::files;
use crate::backup::disk_archives::packed;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::restore::in_place::changes;
use crate::sample::sample;
use crate::scale::ensemble;

/// An ensemble in which no server serves. Each disk has an epoch and a number of transactions after
/// its snapshot.
pub(super) async fn without_quorum(disks: [(u32, i64); 3]) -> World {
    let world = World::with_zk().await;
    for (id, (epoch, later)) in (1..).zip(disks) {
        let disk = packed(&files("version-2", epoch, later).await);
        world.servers.helper_pod(|it| it.disks.insert(id, disk));
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    world
}

fn line(folder: &tempfile::TempDir) -> String {
    let folder = folder.path().display();
    format!("repair zk --quorum --confirm zk --timeout 20s --save-to {folder}")
}

/// Counts these transactions in the last upload to the first disk.
fn restored(world: &World) -> usize {
    let sent = world.servers.helper_pod(|it| it.sent.clone());
    sent.windows(5).filter(|it| it == b"/late").count()
}

#[tokio::test(start_paused = true)]
async fn the_highest_epoch_decides_and_then_the_last_transaction() {
    for (disks, newest) in [
        ([(1, 3), (1, 1), (1, 2)], 1),
        ([(1, 1), (1, 3), (1, 2)], 2),
        ([(1, 2), (1, 1), (1, 3)], 3),
        ([(1, 3), (2, 1), (1, 2)], 2),
    ] {
        let (world, folder) = (without_quorum(disks).await, tempfile::tempdir().unwrap());
        let said = world.zk(&line(&folder)).await;
        let continues = format!("continues with the data of server {newest}");
        assert!(said.succeeded().stderr.contains(&continues), "{said}");
        assert_eq!(i64::try_from(restored(&world)), Ok(disks[newest - 1].1));
        assert_eq!(
            folder.path().read_dir().unwrap().count(),
            3,
            "a copy of each"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn cut_off_at_each_change_it_continues_with_the_newest() {
    let (disks, folder) = ([(1, 1), (1, 3), (1, 2)], tempfile::tempdir().unwrap());
    let (line, whole) = (line(&folder), without_quorum(disks).await);
    whole.zk(&line).await.succeeded();
    let cuts = changes(&whole);
    assert!(20 < cuts.len());
    for at in sample(4, cuts) {
        let world = without_quorum(disks).await;
        world.api.fault(Trigger::After(at), ApiFault::Drop);
        world.zk(&line).await;
        world.api.reset();
        let said = world.zk(&line).await;
        assert!(
            said.exit.code() == 0 && restored(&world) == 3,
            "{at}: {said}"
        );
    }
}

/// The disk's log seems to end before another server's, but continues after a block of zeros.
#[tokio::test(start_paused = true)]
async fn a_damaged_disk_is_passed_over_only_if_its_epoch_is_older() {
    for (epoch, goes_on) in [(2, false), (1, true)] {
        let (world, folder) = (
            without_quorum([(2, 2); 3]).await,
            tempfile::tempdir().unwrap(),
        );
        let mut damaged = files("version-2", epoch, 1).await;
        damaged[1].1.push(1);
        world
            .servers
            .helper_pod(|it| it.disks.insert(1, packed(&damaged)));
        let said = world.zk(&line(&folder)).await;
        let is_refused = said
            .stderr
            .contains("server 1 may have had the newest data");
        assert_eq!(
            (is_refused, 0 < restored(&world)),
            (!goes_on, goes_on),
            "{said}"
        );
    }
}

/// A server that reaches no other votes once, and then fills its log with its attempts.
#[tokio::test(start_paused = true)]
async fn the_question_tells_the_last_vote_however_long_ago_it_was() {
    let world = without_quorum([(1, 1); 3]).await;
    let vote = |zxid| {
        format!(
            "2026-12-18T21:13:04Z n.state:LOOKING, n.leader:3, n.peerEpoch:0x1, n.zxid:{zxid}, message\n"
        )
    };
    let attempts = "2026-12-18T21:13:05Z Cannot open channel to 1\n".repeat(5000);
    let log = [vote("0x0"), vote("0x100000007"), attempts].concat().leak();
    world
        .api
        .store(|store| store.logs = [("zk-server-3-0", &*log)].into());
    let said = world.zk("repair zk --quorum").await;
    for told in [
        "the last transaction of server 2 is not known",
        "server 3 is at epoch 1, transaction 0x100000007, by its log",
    ] {
        assert!(said.stderr.contains(told), "{said}");
    }
    assert!(!world.api.log().contains("tailLines"));
}

#[tokio::test(start_paused = true)]
async fn a_running_server_in_lost_leads_to_a_repair_without_it() {
    let world = without_quorum([(1, 5); 3]).await;
    let folder = tempfile::tempdir().unwrap();
    let refused = world.zk(&format!("{} --lost 2", line(&folder))).await;
    let hint = "leave server 2 out of --lost\n";
    assert!(refused.failed().stderr.contains(hint), "{refused}");
    world.zk(&line(&folder)).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_disk_of_a_removed_server_is_only_copied() {
    let (world, folder) = (World::with_zk().await, tempfile::tempdir().unwrap());
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk("scale zk --replicas 1 --yes").await.succeeded();
    let old = packed(&files("version-2", 1, 2).await);
    world
        .servers
        .helper_pod(|it| it.disks = [(1, packed(&[])), (2, old), (3, packed(&[]))].into());
    world
        .servers
        .set_behaviour(1, Behaviour::Electing(usize::MAX));
    let said = world.zk(&line(&folder)).await;
    assert!(
        said.failed()
            .stderr
            .contains("server 2, which a scale has removed"),
        "{said}"
    );
    assert_eq!(restored(&world), 0);
    let copy = folder
        .path()
        .read_dir()
        .unwrap()
        .next()
        .unwrap()
        .unwrap()
        .path();
    let restore = format!(
        "restore zk --from {} --confirm zk --save-to {}",
        copy.display(),
        folder.path().display()
    );
    world.zk(&restore).await.succeeded();
    assert_eq!(restored(&world), 2);
}

#[tokio::test(start_paused = true)]
async fn status_names_the_copies_of_a_repair_that_has_stopped() {
    let world = without_quorum([(2, 2); 3]).await;
    let folder = tempfile::tempdir().unwrap();
    let mut damaged = files("version-2", 2, 1).await;
    damaged[1].1.push(1);
    world
        .servers
        .helper_pod(|it| it.disks.insert(1, packed(&damaged)));
    world.zk(&line(&folder)).await.failed();
    let text = world.zk("status zk").await.stdout;
    let copy = format!("a readable copy of server 3 as {}", folder.path().display());
    assert!(text.contains(&copy), "{text}");
    assert!(
        text.contains("  kubectl zk repair zk --quorum --lost 1 -n"),
        "{text}"
    );
    let without = format!("{} --lost 1", line(&folder));
    world.zk(&without).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn settings_with_which_a_server_has_failed_are_not_given_to_all() {
    let world = ensemble(1, 0).await;
    let folder = tempfile::tempdir().unwrap();
    let crash = PodOutcome::Ended(78, "no such flag");
    world
        .api
        .store(|it| it.controllers.set_new_template_outcome(crash));
    world
        .zk("update zk --log-level debug --timeout 20s")
        .await
        .failed();
    let refused = world.zk(&line(&folder)).await;
    let hint = "go back first: kubectl zk update zk --undo";
    assert!(refused.failed().stderr.contains(hint), "{refused}");
}
