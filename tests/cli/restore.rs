//! `restore` to a new ensemble: the objects that it creates and leaves, and its refusals.

mod access_fixture;
mod create_from;
mod credentials;
mod damaged_disks;
mod data_limits;
mod dry_run;
mod in_place;
mod pasting;
mod preempted;
mod released_volumes;
mod repair_quorum;
mod revoked_access;
mod subtree;
mod terminating_claims;
mod volume_owners;

use std::path::PathBuf;

use kubectl_zk::testing::Exit;
use serde_json::Value;

use crate::backup::without_origin;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::fake::objects::Store;

/// Backs up the fake ensemble, and returns the file's path.
pub(crate) async fn backup(name: &str) -> String {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    let path = path.display().to_string();
    let line = format!("backup zk -o {path}");
    World::with_zk().await.zk(&line).await.succeeded();
    path
}

fn annotations(world: &World, claim: &str) -> Value {
    let claim = world.api.object("persistentvolumeclaims", claim);
    claim.unwrap_or_default()["metadata"]["annotations"].clone()
}

#[tokio::test(start_paused = true)]
async fn fills_a_disk_that_create_then_uses() {
    let from = backup("restore-a-disk.tgz").await;
    let world = World::default();
    let outcome = world.zk(&format!("restore new --from {from}")).await;
    insta::assert_snapshot!(without_origin(&outcome.succeeded().stderr), @r"
    the disk of server 1 has 4 znodes of zk, as after transaction 0x100000005
    hint: create the ensemble from it: kubectl zk create new -n default
    ");
    insta::assert_snapshot!(world.api.changes(), @r"
    create persistentvolumeclaims/data-new-server-1-0
    create pods/new-restore
    delete pods/new-restore uid=pods/new-restore#1 gracePeriodSeconds=0
    patch persistentvolumeclaims/data-new-server-1-0
    ");
    assert_eq!(
        world.api.names(),
        ["persistentvolumeclaims/data-new-server-1-0"]
    );
    let marks = annotations(&world, "data-new-server-1-0");
    assert_eq!(marks["kubectl-zk/voters"], "1");
    assert_eq!(marks["kubectl-zk/restoring"], Value::Null);
    // The first server has the data and votes; the others join it.
    world.servers.set_members(Members::new(1, 0, 1));
    let created = world.zk("create new").await;
    let reuses = "reusing the data on the disk of server 1\n";
    assert!(created.stderr.starts_with(reuses), "{}", created.stderr);
    let sync = "3 of 3 voters in sync";
    assert!(
        created.succeeded().stdout.contains(sync),
        "{}",
        created.stdout
    );
    let again = world.zk(&format!("create new --from {from}")).await;
    insta::assert_snapshot!(without_origin(&again.failed().stderr), @r"
    error: cannot restore ensemble new: statefulset.apps/new-server-1 exists, and no existing data is replaced
    hint: choose another name
    hint: or overwrite all its data with a backup: kubectl zk restore new --from FILE -n default
    hint: or, if nobody needs its data any more: kubectl zk delete new --delete-data -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn kept_disks_are_not_touched() {
    let from = backup("restore-kept.tgz").await;
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    world.api.reset();
    let outcome = world.zk(&format!("restore zk --from {from}")).await;
    insta::assert_snapshot!(without_origin(&outcome.failed().stderr), @r"
    error: cannot restore ensemble zk: persistentvolumeclaim/data-zk-server-2-0 exists, and no existing data is replaced
    hint: choose another name
    hint: or, if nobody needs its data any more: kubectl zk delete zk --delete-data -n default
    ");
    assert!(
        !world.api.changes().contains("pods"),
        "{}",
        world.api.changes()
    );
}

/// A rerun resumes the partial restore, and `create` does not use it.
#[tokio::test(start_paused = true)]
async fn cut_off_and_run_again() {
    let from = backup("restore-cut-off.tgz").await;
    let world = World::default();
    let line = format!("restore new --from {from}");
    world
        .api
        .fault(Trigger::Always("create pods"), ApiFault::Drop);
    world.zk(&line).await.failed();
    world.zk("create new").await.failed();
    world.api.reset();
    world.zk(&line).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_file_that_is_no_backup_or_a_damaged_one() {
    let from = backup("restore-damaged.tgz").await;
    let mut bytes = std::fs::read(&from).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(&from, bytes).unwrap();
    let world = World::default();
    for file in [from.as_str(), "Cargo.toml", "/nowhere"] {
        let outcome = world.zk(&format!("restore new --from {file}")).await;
        assert_eq!(outcome.exit, Exit::Usage, "{}", outcome.stderr);
        let begins = format!("error: cannot restore from {file}: ");
        assert!(outcome.stderr.starts_with(&begins), "{}", outcome.stderr);
    }
    assert_eq!(world.api.log(), "");
}

/// A second run takes the disk over, so the first must not mark it as filled. The same holds for a
/// disk that is being deleted.
#[tokio::test(start_paused = true)]
async fn the_later_of_two_runs_owns_the_disk() {
    let from = backup("restore-two-runs.tgz").await;
    let another = |store: &mut Store| {
        store.change("persistentvolumeclaims", "data-new-server-1-0", |claim| {
            claim["metadata"]["annotations"]["kubectl-zk/restoring"] = "another".into();
        });
    };
    let deleted = |store: &mut Store| {
        store.change("persistentvolumeclaims", "data-new-server-1-0", |claim| {
            claim["metadata"]["deletionTimestamp"] = "2026-12-01T00:00:00Z".into();
        });
    };
    for change in [another as fn(&mut Store), deleted] {
        let world = World::default();
        let filled = Trigger::Once("delete pods/new-restore");
        world.api.fault(filled, ApiFault::Meanwhile(change));
        let outcome = world.zk(&format!("restore new --from {from}")).await;
        insta::allow_duplicates! {
            insta::assert_snapshot!(without_origin(&outcome.failed().stderr), @"error: disk data-new-server-1-0 is not restored: someone restores to it again, or deletes it");
        }
        let marks = annotations(&world, "data-new-server-1-0");
        assert_eq!(marks["kubectl-zk/founded"], Value::Null);
    }
}

/// The API server normalizes quantities.
#[tokio::test(start_paused = true)]
async fn a_disk_that_was_begun_with_the_same_size() {
    let from = backup("restore-sizes.tgz").await;
    let world = World::default();
    let line = format!("restore new --from {from} --storage 1.5Gi");
    world
        .api
        .fault(Trigger::Always("create pods"), ApiFault::Drop);
    world.zk(&line).await.failed();
    world.api.store(|store| {
        store.change("persistentvolumeclaims", "data-new-server-1-0", |claim| {
            claim["spec"]["resources"]["requests"]["storage"] = "1536Mi".into();
        });
    });
    world.api.reset();
    world.zk(&line).await.succeeded();
}
