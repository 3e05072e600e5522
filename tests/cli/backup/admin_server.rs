//! `backup` falls back to the AdminServer's snapshot if the leader accepts no observer, and reports
//! when that snapshot is not exact.

use tempfile::NamedTempFile;

use crate::fake::World;
use crate::fake::leader_sync::SnapshotSupport;

async fn backup(sends: SnapshotSupport) -> (World, NamedTempFile, String) {
    let (world, file) = (World::with_zk().await, NamedTempFile::new().unwrap());
    world.servers.change("zk-server-2-0", |it| it.sends = sends);
    let path = file.path().display().to_string();
    let said = world.zk(&format!("backup zk -o {path}")).await.to_string();
    (world, file, said.replace(&path, "FILE"))
}

#[tokio::test(start_paused = true)]
async fn an_exact_snapshot_can_be_restored() {
    let (world, file, said) = backup(SnapshotSupport::Snapshot).await;
    insta::assert_snapshot!(said, @"
    exit 0
    --- stdout
    --- stderr
    the server takes no observer: asking its AdminServer for a snapshot
    wrote FILE: 4 znodes with 8 bytes of data, as after transaction 0x100000004
    ");
    assert_eq!(world.servers.query_count("zk-server-2-0 admin"), 1);
    let restore = format!("restore new --from {}", file.path().display());
    world.zk(&restore).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_inexact_snapshot_needs_a_flag_to_restore() {
    let (world, file, said) = backup(SnapshotSupport::FuzzySnapshot).await;
    insta::assert_snapshot!(said, @"
    exit 0
    --- stdout
    --- stderr
    the server takes no observer: asking its AdminServer for a snapshot
    wrote FILE: 4 znodes with 8 bytes of data, begun after transaction 0x100000004
    Warning: this backup is not exact: clients wrote while it was made, or the server has no digest that would show it; restoring it needs --allow-inexact
    ");
    assert_eq!(world.servers.query_count("zk-server-2-0 admin"), 3);
    let file = file.path().display();
    let verified = world.zk(&format!("backup verify {file}")).await;
    assert!(verified.succeeded().stdout.contains("of no single moment"));
    world.api.reset();
    for line in [
        "restore new",
        "create new",
        "restore zk",
        "restore zk --path /app",
    ] {
        let said = world.zk(&format!("{line} --from {file}")).await;
        assert!(
            said.failed().stderr.contains("add --allow-inexact"),
            "{said}"
        );
    }
    let said = world.zk("clone zk new").await;
    assert!(
        said.failed().stderr.contains("add --allow-inexact"),
        "{said}"
    );
    assert_eq!(world.api.changes().trim(), "");
    world
        .zk(&format!("restore new --from {file} --allow-inexact"))
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn none_or_half_of_one_leaves_the_file_as_it_was() {
    let mut all = String::new();
    for sends in [SnapshotSupport::Nothing, SnapshotSupport::HalfSnapshot] {
        let (_, file, said) = backup(sends).await;
        assert_eq!(file.path().metadata().unwrap().len(), 0);
        all += &said;
    }
    insta::assert_snapshot!(all, @r#"
    exit 1
    --- stdout
    --- stderr
    the server takes no observer: asking its AdminServer for a snapshot
    error: cannot copy the data of server 2: its port for followers cannot be reached: connection refused; and its AdminServer sends no snapshot (the AdminServer answered: Unknown command: nosuchcommand)
    hint: the AdminServer sends snapshots only from ZooKeeper 3.9 on
    hint: back up the server's files instead, and add any flags such as -o or --encrypt-to: kubectl exec zk-server-2-0 -c zookeeper-server-2 -n default -- sh -c 'cd / && tar -chf - $(for f in snapshot log; do find . -path ./proc -prune -o -path "*/version-2/$f.*" -print 2>/dev/null; done) | gzip -1' | kubectl zk backup zk --from - -n default

    exit 1
    --- stdout
    --- stderr
    the server takes no observer: asking its AdminServer for a snapshot
    error: cannot copy the data of server 2: its port for followers cannot be reached: connection refused; and its AdminServer sends no snapshot (the connection to the AdminServer broke); unexpected end of file
    hint: back up the server's files instead, and add any flags such as -o or --encrypt-to: kubectl exec zk-server-2-0 -c zookeeper-server-2 -n default -- sh -c 'cd / && tar -chf - $(for f in snapshot log; do find . -path ./proc -prune -o -path "*/version-2/$f.*" -print 2>/dev/null; done) | gzip -1' | kubectl zk backup zk --from - -n default
    "#);
}

#[tokio::test(start_paused = true)]
async fn an_inexact_backup_overwrites_only_an_inexact_one() {
    for (first, stays) in [
        (SnapshotSupport::Stream, true),
        (SnapshotSupport::FuzzySnapshot, false),
    ] {
        let (world, file, _) = backup(first).await;
        world.servers.change("zk-server-2-0", |it| {
            it.sends = SnapshotSupport::FuzzySnapshot;
        });
        let before = std::fs::read(&file).unwrap();
        let said = world
            .zk(&format!("backup zk -o {}", file.path().display()))
            .await;
        let is_kept =
            said.stderr.contains("is not replaced") && std::fs::read(&file).unwrap() == before;
        assert_eq!(
            (is_kept, said.exit.code()),
            (stays, u8::from(stays)),
            "{said}"
        );
    }
}
