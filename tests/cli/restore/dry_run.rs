//! `--dry-run` and `-o` of `restore`, `clone` and `repair --quorum`: a dry run changes nothing, and
//! predicts the steps that the real run reports.

use serde_json::Value;

use crate::clone::original;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::schema::schema_errors;
use crate::restore::backup;
use crate::restore::in_place::changes;
use crate::restore::repair_quorum::without_quorum;

const RESTORE: &str = "restore zk --from tests/cli/restore/zk.tgz --no-backup --timeout 20s";

fn steps(stdout: &str) -> Value {
    let view = serde_json::from_str(stdout).unwrap();
    let errors = schema_errors("Steps", &view);
    assert!(errors.is_empty(), "{errors:?}");
    view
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
    insta::assert_snapshot!(text.replace(path, "FOLDER"), @"");
    assert_eq!(folder.path().read_dir().unwrap().count(), 1);
}

#[tokio::test(start_paused = true)]
async fn after_an_interruption_at_each_change() {
    let command = format!("{RESTORE} --confirm zk");
    let complete = World::with_zk().await;
    complete.zk(&command).await.succeeded();
    for request in changes(&complete) {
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
    insta::assert_snapshot!(predict_and_run(&world, "restore zk --undo", "").await, @"");
}

#[tokio::test(start_paused = true)]
async fn repair_quorum() {
    let world = without_quorum([(1, 1), (1, 3), (1, 2)]).await;
    let folder = tempfile::tempdir().unwrap();
    let command = format!("repair zk --quorum --save-to {}", folder.path().display());
    insta::assert_snapshot!(predict_and_run(&world, &command, "--confirm zk").await, @"");
}

#[tokio::test(start_paused = true)]
async fn new_ensemble() {
    let world = World::default();
    insta::assert_snapshot!(predict_and_run(&world, RESTORE, "").await, @"");
    let refused = world.zk(&format!("{RESTORE} --dry-run")).await;
    assert!(
        refused.failed().stderr.contains("has data already"),
        "{refused}"
    );
}

#[tokio::test(start_paused = true)]
async fn clone() {
    insta::assert_snapshot!(predict_and_run(&original().await, "clone zk new", "").await, @"");
}

#[tokio::test(start_paused = true)]
async fn subtree() {
    let command = format!(
        "restore zk --from {} --path /app --overwrite",
        backup("dry-run.tgz").await
    );
    let world = World::with_zk().await;
    world.servers.tree(|tree| {
        tree.nodes.insert("/app".to_owned());
        tree.data.insert("/app".to_owned(), "changed".to_owned());
    });
    insta::assert_snapshot!(predict_and_run(&world, &command, "--yes").await, @"");
    assert_eq!(predict_and_run(&world, &command, "").await, "");
}
