//! `--dry-run` and `-o` of `restore`, `clone` and `repair --quorum`: a dry run changes nothing, and
//! predicts the steps that the real run reports.

use serde_json::Value;

use crate::clone::original;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::restore::backup;
use crate::restore::in_place::changes;
use crate::restore::repair_quorum::without_quorum;
use crate::sample::sample;

const RESTORE: &str = "restore zk --from tests/cli/restore/zk.tgz --no-backup --timeout 20s";

/// `World` has already validated the output against its schema.
fn steps(stdout: &str) -> Value {
    serde_json::from_str(stdout).unwrap()
}

/// Runs the command as a dry run, and then with `consent`. Returns the text of the dry run.
async fn predict_and_run(world: &World, command: &str, consent: &str) -> String {
    world.api.reset();
    let text = world.zk(&format!("{command} --dry-run")).await;
    assert!(text.succeeded().stderr.ends_with(" (dry run)\n"), "{text}");
    let planned = world
        .zk(&format!("{command} --dry-run=server -o json"))
        .await;
    assert!(changes(world).is_empty(), "{}", world.api.applied_changes());
    let done = world.zk(&format!("{command} {consent} -o json")).await;
    let [planned, done] = [planned, done].map(|it| steps(&it.succeeded().stdout));
    assert_eq!(planned["steps"], done["steps"]);
    assert!(planned["dryRun"] == true && done["dryRun"] == false);
    text.stdout
}

#[tokio::test(start_paused = true)]
async fn in_place() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().to_str().unwrap();
    let command = RESTORE.replace("--no-backup", &format!("--save-to {path}"));
    let text = predict_and_run(&World::with_zk().await, &command, "--confirm zk").await;
    insta::assert_snapshot!(text.replace(path, "FOLDER"), @r#"
    back up the ensemble to the folder "FOLDER"
    stop all servers (deletes statefulset.apps/zk-server-1, statefulset.apps/zk-server-2, statefulset.apps/zk-server-3)
    write the data to the disk of server 1
    commit to the new data, after which --undo is not possible
    move the old data of server 1 to /data/before
    give the ensemble a new UUID, so that no old disk can join
    delete the data of servers 2 and 3 (deletes persistentvolumeclaim/data-zk-server-2-0, persistentvolumeclaim/data-zk-server-3-0)
    start server 1, and let the others join
    "#);
    assert_eq!(folder.path().read_dir().unwrap().count(), 1);
}

#[tokio::test(start_paused = true)]
async fn after_an_interruption_at_each_change() {
    let command = format!("{RESTORE} --confirm zk");
    let complete = World::with_zk().await;
    complete.zk(&command).await.succeeded();
    for request in sample(3, changes(&complete)) {
        let world = World::with_zk().await;
        world.api.fault(Trigger::After(request), ApiFault::Drop);
        world.zk(&command).await;
        predict_and_run(&world, RESTORE, "--confirm zk").await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_failure_reports_its_steps_and_is_undone() {
    let world = World::with_zk().await;
    world
        .api
        .fault(Trigger::Always("delete pods"), ApiFault::Drop);
    let failed = world.zk(&format!("{RESTORE} --confirm zk -o json")).await;
    let view = steps(&failed.failed().stdout);
    assert_eq!(view["steps"][0]["action"], "stopAll");
    assert!(view["error"].is_string());
    insta::assert_snapshot!(predict_and_run(&world, "restore zk --undo", "").await, @"start the servers with their old data");
}

#[tokio::test(start_paused = true)]
async fn repair_quorum() {
    let world = without_quorum([(1, 1), (1, 3), (1, 2)]).await;
    let folder = tempfile::tempdir().unwrap();
    let command = format!("repair zk --quorum --save-to {}", folder.path().display());
    insta::assert_snapshot!(predict_and_run(&world, &command, "--confirm zk").await, @"
    stop all servers (deletes statefulset.apps/zk-server-1, statefulset.apps/zk-server-2, statefulset.apps/zk-server-3)
    copy the data of servers 1, 2 and 3 to this machine, and select the newest
    write the data to the disk of server 1
    commit to the new data, after which --undo is not possible
    move the old data of server 1 to /data/before
    give the ensemble a new UUID, so that no old disk can join
    delete the data of servers 2 and 3 (deletes persistentvolumeclaim/data-zk-server-2-0, persistentvolumeclaim/data-zk-server-3-0)
    start server 1, and let the others join
    ");
}

#[tokio::test(start_paused = true)]
async fn new_ensemble() {
    let world = World::default();
    insta::assert_snapshot!(predict_and_run(&world, RESTORE, "").await, @"
    create a disk for server 1
    write the data to the disk of server 1
    ");
    let refused = world.zk(&format!("{RESTORE} --dry-run")).await;
    assert!(
        refused.failed().stderr.contains("has data already"),
        "{refused}"
    );
}

#[tokio::test(start_paused = true)]
async fn clone() {
    let without_storage = original().await.zk("clone zk new --dry-run").await;
    assert!(
        without_storage
            .failed()
            .stderr
            .contains("no default StorageClass")
    );
    let world = crate::preflight::world(3);
    world.zk("create zk").await.succeeded();
    crate::clone::ready(&world);
    insta::assert_snapshot!(predict_and_run(&world, "clone zk new", "").await, @"
    create a disk for server 1
    write the data to the disk of server 1
    start server 1, and let the others join
    ");
}

#[tokio::test(start_paused = true)]
async fn subtree() {
    let command = format!(
        "restore zk --from {} --path /app --overwrite",
        backup("dry-run.tgz").await
    );
    let world = World::with_zk().await;
    world.servers.tree(|tree| {
        tree.set("/app", Some(b"changed"));
    });
    insta::assert_snapshot!(predict_and_run(&world, &command, "--yes").await, @"
    create 1 znode
    overwrite the data of 1 znode
    ");
    assert_eq!(predict_and_run(&world, &command, "").await, "");
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_fails_where_the_real_run_would() {
    original()
        .await
        .zk(&format!("{RESTORE} --confirm other --dry-run"))
        .await
        .failed();

    for permission in [
        "create pods",
        "patch persistentvolumeclaims",
        "create services",
    ] {
        let world = original().await;
        world.api.deny(permission);
        let refused = world.zk("clone zk new --dry-run").await;
        assert!(refused.failed().stderr.contains(permission), "{refused}");
        assert_eq!(refused.stdout, "");
    }
}

#[tokio::test(start_paused = true)]
async fn create_from_checks_the_backup_and_the_cluster() {
    let world = crate::preflight::world(3);
    crate::clone::ready(&world);
    let line = "create zk --from tests/cli/restore/zk.tgz --dry-run";
    for (flags, text) in [
        ("", "write the data"),
        ("=server", "start server 1"),
        (" -o name", "statefulset.apps/zk-server-1"),
    ] {
        let outcome = world.zk(&format!("{line}{flags}")).await;
        assert!(outcome.succeeded().stdout.contains(text), "{outcome}");
        assert!(
            changes(&world).is_empty(),
            "{}",
            world.api.applied_changes()
        );
    }
    let invalid = world.zk("create zk --from Cargo.toml --dry-run").await;
    assert_ne!(invalid.exit.code(), 0, "{invalid}");
    world.api.deny("create services");
    world.zk(line).await.failed();
}
