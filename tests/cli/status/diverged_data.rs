//! Servers with different trees: the finding, `backup`, and the choices of `repair --data`.

use kubectl_zk::testing::StatPersisted;
use kubectl_zk::testing::StoredZnode;
use tempfile::TempDir;

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::leader_sync::SnapshotSupport;
use crate::fake::server::Server;

/// Returns an ensemble that server 2 leads, and in which one server is changed.
async fn with(id: u8, change: impl FnOnce(&mut Server)) -> World {
    let world = World::with_zk().await;
    for pod in ["zk-server-1-0", "zk-server-3-0"] {
        world
            .servers
            .change(pod, |it| it.sends = SnapshotSupport::Snapshot);
    }
    world.servers.change(&format!("zk-server-{id}-0"), change);
    world
}

/// Runs the command in the line of `text` that has `label`, with a folder for its backups.
async fn run_hint(world: &World, text: &str, label: &str, flags: &str) -> (Outcome, TempDir) {
    let line = text.lines().find(|it| it.contains(label)).expect(text);
    let (_, command) = line.split_once("kubectl zk ").unwrap();
    let folder = tempfile::tempdir().unwrap();
    let line = if command.contains("--no-backup") {
        format!("{command} {flags}")
    } else {
        format!("{command} --save-to {} {flags}", folder.path().display())
    };
    (world.zk(&line).await, folder)
}

#[tokio::test(start_paused = true)]
async fn a_znode_that_the_leader_lacks_is_critical_and_can_be_kept() {
    let world = with(3, |it| it.own_znode = Some(("/t", 3))).await;
    let status = world.zk("status zk --exit-code").await;
    assert_ne!(status.exit.code(), 0, "{status}");
    let found = "critical: clients read other data from server 3 than from leader 2";
    assert!(status.stdout.contains(found), "{status}");
    let words: Vec<&str> = status.stdout.split_whitespace().collect();
    let evidence = "server 3 has 1 znode more than the leader after the same transaction";
    assert!(words.join(" ").contains(evidence), "{status}");
    world.api.reset();
    let (repair, saved) = run_hint(&world, &status.stdout, "--data", "").await;
    assert_eq!(
        repair.failed().stdout,
        "--- server 2 (leader)\n+++ server 3\n+ /t\n"
    );
    assert_eq!(saved.path().read_dir().unwrap().count(), 3);
    assert_eq!(world.api.applied_changes(), "");
    let replace = "without downtime: kubectl zk replace zk --id 3 -n default\n";
    assert!(repair.stderr.contains(replace), "{repair}");
    let (restore, _) = run_hint(&world, &repair.stderr, "tree of server 3", "--dry-run").await;
    assert!(
        restore.succeeded().stderr.contains("has 5 znodes"),
        "{restore}"
    );
}

#[tokio::test(start_paused = true)]
async fn only_a_rising_mismatch_count_is_critical() {
    for (mismatches, verdict, sessions) in [
        ((0, 0), "healthy", 0),
        ((7, 0), "healthy", 1),
        ((7, 2), "degraded", 3),
    ] {
        let world = with(1, |it| it.mismatches = mismatches).await;
        let opened = || world.servers.query_count("zk-server-1-0 session");
        let (before, status) = (opened(), world.zk("status zk").await);
        assert!(status.stdout.starts_with(verdict), "{status}");
        assert_eq!(opened() - before, sessions);
    }
}

#[tokio::test(start_paused = true)]
async fn a_later_write_is_no_difference() {
    let world = with(3, |it| {
        (it.own_znode, it.zxid) = (Some(("/new", 0x1_0000_0006)), "0x100000006");
    })
    .await;
    world.zk("status zk --exit-code").await.succeeded();
    let (repair, _) = run_hint(&world, "kubectl zk repair zk --data", "", "").await;
    assert_eq!(repair.succeeded().stdout, "");
}

#[tokio::test(start_paused = true)]
async fn the_backup_of_a_damaged_leader_leads_to_a_restore_that_is_accepted() {
    let world = with(2, |it| it.own_znode = Some(("/t/orphan", 3))).await;
    let folder = tempfile::tempdir().unwrap();
    let backup = world
        .zk(&format!("backup zk -o {}/b.tgz", folder.path().display()))
        .await;
    assert!(!backup.failed().stderr.contains("again"), "{backup}");
    let (repair, _saved) = run_hint(&world, &backup.stderr, "--data", "").await;
    assert!(!repair.failed().stderr.contains("zk replace"), "{repair}");
    for label in ["tree of server 1", "tree of server 2"] {
        let (restore, _) = run_hint(&world, &repair.stderr, label, "--dry-run -o json").await;
        assert!(!restore.succeeded().stdout.contains("backUp"), "{restore}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_unconfirmed_difference_gets_no_destructive_hint() {
    let world = with(3, |it| {
        (it.own_znode, it.zxid) = (Some(("/t", 3)), "0x100000006");
    })
    .await;
    let (repair, _) = run_hint(&world, "kubectl zk repair zk --data", "", "").await;
    assert!(repair.failed().stderr.contains("inconclusive"), "{repair}");
    assert!(!repair.stderr.contains("kubectl zk"), "{repair}");
}

#[tokio::test(start_paused = true)]
async fn a_change_warns_first_and_does_not_end_as_healthy() {
    let world = crate::scale::ensemble(3, 0).await;
    world
        .servers
        .change("zk-server-3-0", |it| it.mismatches = (7, 2));
    for line in ["replace zk --id 3", "scale zk --replicas 1"] {
        let outcome = world.zk(&format!("{line} --dry-run")).await;
        assert!(
            outcome.succeeded().stderr.contains("repair zk --data"),
            "{outcome}"
        );
    }
    world
        .servers
        .change("zk-server-3-0", |it| it.own_znode = Some(("/t", 3)));
    for line in ["restart zk --id 2", "replace zk --id 2 --yes"] {
        let outcome = world.zk(line).await;
        assert!(
            outcome.succeeded().stdout.starts_with("degraded"),
            "{outcome}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_znode_that_differs_without_a_write_needs_no_other_proof() {
    let world = with(3, |it| {
        (it.own_znode, it.zxid) = (Some(("/t", 3)), "0x100000006");
    })
    .await;
    world
        .servers
        .tree(|it| it.protect("/t", "digest:app:hash:rwcda"));
    world.zk("status zk --exit-code").await.succeeded();
    let (repair, _) = run_hint(&world, "kubectl zk repair zk --data", "", "").await;
    assert!(repair.failed().stdout.contains("~ /t"), "{repair}");
    assert!(repair.stderr.contains("replace zk --id 3"), "{repair}");
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_saves_no_tree() {
    let world = World::with_zk().await;
    let (outcome, folder) = run_hint(&world, "kubectl zk repair zk --data", "", "--dry-run").await;
    assert_eq!(
        outcome.succeeded().stdout.matches("save the tree").count(),
        3
    );
    assert_eq!(folder.path().read_dir().unwrap().count(), 0);
}

#[tokio::test(start_paused = true)]
async fn a_stale_ephemeral_znode_is_named_with_its_dead_owner() {
    // Only session 7 is open.
    for (owner, is_stale) in [(0xdead, true), (7, false)] {
        let world = with(3, |it| {
            (it.own_znode, it.own_znode_owner) = (Some(("/lock", 3)), owner);
        })
        .await;
        let (repair, _) = run_hint(&world, "kubectl zk repair zk --data", "", "").await;
        let named =
            "server 3 still has the ephemeral znode /lock of session 0xdead, which has ended\n";
        assert_eq!(repair.failed().stdout == named, is_stale, "{repair}");
        assert!(repair.stderr.contains("replace zk --id 3"), "{repair}");
        assert_eq!(repair.stderr.contains("zk restore"), !is_stale, "{repair}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_leaders_stale_ephemeral_znode_is_not_copied_to_the_followers() {
    let world = with(3, |it| it.mismatches = (7, 2)).await;
    world
        .servers
        .change("zk-server-1-0", |it| it.mismatches = (7, 2));
    world.servers.tree(|it| {
        it.copied.push(StoredZnode {
            path: "/lock".to_owned(),
            data: None,
            acl: -1,
            stat: StatPersisted::new(3, 1000, 0xdead),
        });
    });
    let (repair, _) = run_hint(&world, "kubectl zk repair zk --data", "", "").await;
    assert!(
        repair.failed().stdout.starts_with("server 2 still has"),
        "{repair}"
    );
    let (_, cure) = repair.stderr.split_once("kubectl zk ").unwrap();
    assert_eq!(cure, "replace zk --id 2 -n default\n");
    world.zk(&format!("{cure} --dry-run")).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_data_from_before_a_restore_is_not_discarded() {
    let world = with(3, |it| it.own_znode = Some(("/t", 3))).await;
    let refused = world.zk("restore zk --discard --yes").await;
    assert!(refused.failed().stderr.contains("other data"), "{refused}");
    let (repair, _) = run_hint(&world, &refused.stderr, "--data", "").await;
    assert!(repair.stdout.contains("+ /t"), "{repair}");
}
