//! Neither `--keep` nor `report -o` destroys a good backup.

use std::fs;

use kubectl_zk::testing::Exit;

use crate::backup::encryption::keys;
use crate::backup::samples::BACKUP;
use crate::backup::samples::Scratch;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

#[tokio::test(start_paused = true)]
async fn a_damaged_backup_does_not_count_for_retention() {
    let world = World::with_zk().await;
    let folder = tempfile::tempdir().unwrap();
    let back_up = async || {
        let outcome = world
            .zk(&format!("backup zk {}/ --keep 2", folder.path().display()))
            .await;
        (
            outcome
                .succeeded()
                .stderr
                .split([' ', ':'])
                .nth(1)
                .unwrap()
                .to_owned(),
            outcome.stderr,
        )
    };
    let (good, _) = back_up().await;
    let (cut, _) = back_up().await;
    let bytes = fs::read(&cut).unwrap();
    fs::write(&cut, &bytes[..bytes.len() - 4]).unwrap();
    let (_, stderr) = back_up().await;
    assert!(
        stderr.contains("is not deleted: it is a gzip file that is cut short"),
        "{stderr}"
    );
    assert!(fs::exists(&good).unwrap());
    back_up().await;
    assert!(!fs::exists(&good).unwrap());
}

#[tokio::test(start_paused = true)]
async fn a_report_is_private_and_replaces_no_backup() {
    let world = World::with_zk().await;
    let scratch = Scratch::new(
        BACKUP,
        "echo old | tee open >target; chmod 644 open; ln open twin; ln -s target link; mkdir folder",
    );
    let report = async |name| {
        world
            .zk(&format!("report zk -o {}", scratch.path(name).display()))
            .await
    };
    for name in ["open", "open", "link", "folder"] {
        report(name).await.succeeded();
    }
    assert_eq!(
        scratch
            .run("stat -c %a open link folder/zk-report-*; cat twin target")
            .1,
        "600\n600\n600\nold\nold\n"
    );
    assert!(
        report("original")
            .await
            .failed()
            .stderr
            .contains("may be a backup")
    );
    assert_eq!(
        fs::read(scratch.path("original")).unwrap(),
        fs::read(BACKUP).unwrap()
    );
    assert_eq!(world.zk("report zk -o json").await.exit, Exit::Usage);
}

/// Backups of the same second count as concurrent, and may not delete each other.
fn await_next_second() {
    std::thread::sleep(std::time::Duration::from_secs(1));
}

fn set_diverged(world: &World, is_diverged: bool) {
    world.servers.change("zk-server-3-0", |it| {
        it.mismatches = (7, u64::from(is_diverged));
    });
}

#[tokio::test(start_paused = true)]
async fn nothing_is_pruned_or_overwritten_while_trees_differ() {
    for encrypts in [false, true] {
        let (world, (scratch, flag)) = (World::with_zk().await, keys());
        // The Role of a schedule's jobs lacks these.
        for request in [
            "list configmaps",
            "list statefulsets",
            "list persistentvolumeclaims",
        ] {
            world
                .api
                .fault(Trigger::Always(request), ApiFault::Forbidden);
        }
        let back_up = async |place: &str| {
            let (flag, place) = (if encrypts { &flag } else { "" }, scratch.path(place));
            world
                .zk(&format!("backup zk {flag} -o {}", place.display()))
                .await
        };
        let files = || fs::read_dir(scratch.path("out")).unwrap().count();
        for place in ["out", "out", "b.tgz"] {
            back_up(place).await.succeeded();
        }
        scratch.run("sha256sum b.tgz out/* >sums; cp in/snapshot.* snapshot");
        set_diverged(&world, true);
        let from = format!("--from {}", scratch.path("snapshot").display());
        for flags in ["--dry-run", "", "--record", &from] {
            let made = back_up(&format!("out --keep 1 {flags}")).await;
            let said = &made.succeeded().stderr;
            assert!(said.contains("other data from server 3"), "{made}");
            assert!(said.contains("no backup is deleted"), "{made}");
        }
        assert_eq!(files(), 5);
        back_up("other.tgz").await.succeeded();
        for file in ["b.tgz", "other.tgz"] {
            let refused = back_up(file).await;
            assert!(
                refused.failed().stderr.contains("another file"),
                "{refused}"
            );
        }
        let (code, said) = scratch.run("zk backup verify other.tgz --decrypt-with key");
        assert!(code == 0 && said.contains("diverged-data"), "{said}");

        world.servers.set_behaviour(3, Behaviour::Refuses);
        await_next_second();
        let unknown = back_up("out --keep 1 --dry-run").await;
        assert!(unknown.stderr.contains("may still differ"), "{unknown}");
        world.servers.set_behaviour(3, Behaviour::Serves);

        // The backups from that time displace none from before it.
        set_diverged(&world, false);
        back_up("out --keep 3").await.succeeded();
        assert_eq!((files(), scratch.run("sha256sum -c sums").0), (3, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn trees_that_cannot_be_compared_do_not_stop_pruning() {
    let (world, (scratch, _)) = (World::with_zk().await, keys());
    scratch.run("cp in/snapshot.* snapshot");
    let line = format!("backup zk {} --keep 1", scratch.path("out").display());
    let prunes = async |line: &str, reason: &str| {
        await_next_second();
        let made = world.zk(line).await;
        for text in ["could not be compared", reason, "\ndeleted "] {
            assert!(made.succeeded().stderr.contains(text), "{made}");
        }
    };
    world.zk(&line).await.succeeded();
    world.servers.set_behaviour(3, Behaviour::Refuses);
    prunes(&line, "server 3").await;
    world.api.deny("list pods");
    let from = scratch.path("snapshot");
    prunes(&format!("{line} --from {}", from.display()), "pods").await;
}

#[tokio::test(start_paused = true)]
async fn replacing_a_file_warns_of_trees_that_cannot_be_compared() {
    let (world, (scratch, _)) = (World::with_zk().await, keys());
    let line = format!("backup zk -o {}", scratch.path("b.tgz").display());
    world.servers.set_behaviour(3, Behaviour::Refuses);
    for exists in [false, true] {
        let made = world.zk(&line).await;
        assert_eq!(
            made.succeeded().stderr.contains("could not be compared"),
            exists,
            "{made}"
        );
    }
}
