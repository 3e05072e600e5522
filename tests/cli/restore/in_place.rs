//! `restore` into an existing ensemble: its prompts, and an interruption after every request.

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::Value;
use tempfile::TempDir;

use crate::backup::without_origin;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::restore::backup;
use crate::sample::is_exhaustive;
use crate::sample::sample;

fn line(flags: &str) -> (String, TempDir) {
    let folder = tempfile::tempdir().unwrap();
    (
        format!(
            "restore zk --from tests/cli/restore/zk.tgz --save-to {} {flags}",
            folder.path().display()
        ),
        folder,
    )
}

/// The UUID, and the uid of each disk.
fn data(world: &World) -> [Value; 4] {
    let disk = |id| {
        world
            .api
            .object("persistentvolumeclaims", &format!("data-zk-server-{id}-0"))
            .unwrap()["metadata"]["uid"]
            .clone()
    };
    [
        world.api.object("secrets", "zk-identity").unwrap()["data"]["ensemble"].clone(),
        disk(1),
        disk(2),
        disk(3),
    ]
}

#[tokio::test(start_paused = true)]
async fn nothing_is_touched_without_the_name_and_every_right() {
    let world = World::with_zk().await;
    world.servers.tree(|tree| {
        tree.add(["/app/a/b", "/secret"]);
        tree.hidden = Some("/secret");
    });
    insta::assert_snapshot!(world.zk(&line("--yes").0).await.failed().stderr, @r"
    the backup is of ensemble zk in namespace demo, taken at 2026-12-21T08:13:40Z
    Warning: the backup is of another ensemble than zk in namespace default
    Warning: this replaces the data of ensemble zk in namespace default, context test:
    the backup of zk at 2026-12-21T08:13:40Z has 4 znodes, as after transaction 0x100000002
      /zookeeper: 3 znodes
    the ensemble has 6 znodes, as after transaction 0x100000004, and 3 clients
      /app: 3 znodes
      /secret: an unknown number of znodes
    the ensemble is backed up to this machine first
    all servers stop, and all sessions end; server 1 keeps its old data aside, and the other disks are deleted
    ALL THAT IS NOT IN THE BACKUP IS LOST.
    error: nothing was changed
    hint: to go ahead without a question, add --yes --confirm zk
    ");
    world.zk_answering("y", &line("").0).await.failed();
    world.zk(&line("--confirm other").0).await.failed();
    world
        .zk(&line("--confirm zk --replicas 5").0)
        .await
        .failed();
    world.zk("restore zk --undo").await.failed();
    let serves = world.zk("repair zk --quorum --confirm zk").await;
    assert!(serves.failed().stderr.contains("has a quorum"), "{serves}");
    let other = World::with_zk().await;
    other.api.take_needed_permissions();
    other.zk_answering("zk", &line("").0).await.succeeded();
    for right in other.api.take_needed_permissions() {
        let world = World::with_zk().await;
        world.api.deny(&right);
        let said = world.zk(&line("--confirm zk").0).await;
        assert!(
            said.exit.code() == 0 || !world.api.applied_changes().contains("zk"),
            "{right}: {said}"
        );
    }
    assert!(
        !world.api.applied_changes().contains("zk"),
        "{}",
        world.api.applied_changes()
    );
}

/// The positions of the mutating requests in the log.
pub(super) fn changes(world: &World) -> Vec<usize> {
    let (log, changes) = (world.api.log(), world.api.applied_changes());
    let is_change = |it: &str| !it.contains("review") && changes.lines().any(|change| change == it);
    let changes = log.lines().enumerate().filter(|(_, it)| is_change(it));
    changes.map(|(at, _)| at).collect()
}

#[tokio::test(start_paused = true)]
async fn cut_off_at_each_change_it_continues_or_is_undone() {
    let ((line, _folder), whole) = (line("--confirm zk --timeout 20s"), World::with_zk().await);
    whole.zk(&line).await.succeeded();
    let all = changes(&whole);
    // Only an early cut can be undone.
    let mut cuts = BTreeSet::from([all[all.len() / 8]]);
    cuts.extend(sample(3, all));
    let mut undone = 0;
    for (at, undoes) in cuts.iter().flat_map(|at| [(*at, false), (*at, true)]) {
        let world = World::with_zk().await;
        let old = data(&world);
        world.api.fault(Trigger::After(at), ApiFault::Drop);
        assert_ne!(world.zk(&line).await.exit.code(), 0);
        world.api.reset();
        if undoes {
            let status = world.zk("status zk").await.stdout;
            assert!(
                !(status.contains("being restored") && status.contains("zk create")),
                "{status}"
            );
            let works = world.zk("restore zk --undo").await.exit.code() == 0;
            assert!(
                if works {
                    data(&world) == old
                } else {
                    world.api.applied_changes().is_empty()
                },
                "{at}"
            );
            undone += usize::from(works);
            continue;
        }
        world.zk(&line).await.succeeded();
        let same: Vec<bool> = data(&world)
            .iter()
            .zip(&old)
            .map(|(now, old)| now == old)
            .collect();
        assert_eq!(same, [false, true, false, false], "{at}");
    }
    let margin = if is_exhaustive() { 5 } else { 0 };
    assert!(margin < undone && undone + margin < cuts.len(), "{undone}");
}

#[tokio::test(start_paused = true)]
async fn a_held_lease_admits_only_the_same_backup() {
    let ((line, _folder), whole) = (line("--confirm zk --timeout 20s"), World::with_zk().await);
    let other = line.replace("tests/cli/restore/zk.tgz", &backup("another.tgz").await);
    whole.zk(&line).await.succeeded();
    let (announced, world) = (changes(&whole)[0] + 1, World::with_zk().await);
    world.api.fault(Trigger::After(announced), ApiFault::Drop);
    let cut = world.zk(&line).await;
    assert!(cut.failed().stderr.contains("connection"), "{cut}");
    world.api.reset();
    let refused = world.zk(&other).await;
    let said = without_origin(&refused.failed().stderr);
    let (error, hints) = said.split_once('\n').unwrap();
    assert!(error.contains("uses a different backup"), "{error}");
    insta::assert_snapshot!(hints, @r"
    hint: wait until it is done; a command that was killed counts as gone after 60 seconds
    hint: to finish that: kubectl zk restore zk --from FILE -n default
    hint: or to revert it: kubectl zk restore zk --undo -n default
    ");
    world.zk(&line).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn once_servers_may_have_started_it_does_not_restore_again() {
    let ((line, _folder), world) = (line("--confirm zk"), World::with_zk().await);
    world.api.fault(
        Trigger::Always("patch statefulsets/zk-server-3"),
        ApiFault::Drop,
    );
    let failed = world.zk(&line).await;
    assert!(
        failed.failed().stderr.contains("the data was replaced"),
        "{failed}"
    );
    world.api.reset();
    world.zk(&line).await.succeeded();
    assert_eq!(world.servers.query_count("zk-restore filled"), 1);
}

/// After an interruption past the point of no return, another tool recreates the StatefulSets. The
/// old disks then serve, maybe for days.
#[tokio::test(start_paused = true)]
async fn after_servers_ran_with_their_old_data_it_asks_and_backs_up_again() {
    let (world, (first, _folder)) = (World::with_zk().await, line("--confirm zk --timeout 20s"));
    let set = |id| world.api.object("statefulsets", &format!("zk-server-{id}"));
    let (sets, old) = ([1, 2, 3].map(|id| set(id).unwrap()), data(&world));
    world
        .api
        .fault(Trigger::Always("patch secrets/zk-identity"), ApiFault::Drop);
    world.zk(&first).await.failed();
    world.api.reset();
    let unasked = world.zk(&line("").0).await;
    assert!(
        unasked.failed().stderr.contains("WRITTEN TO THEM IS LOST"),
        "{unasked}"
    );
    for set in sets {
        world
            .api
            .store(|store| store.put("statefulsets", "default", set));
    }
    world.servers.set_behaviour(2, Behaviour::Hangs);
    let unknown = world.zk(&first).await;
    assert!(
        unknown
            .failed()
            .stderr
            .contains("server 2 could not be asked"),
        "{unknown}"
    );
    world.servers.set_behaviour(2, Behaviour::Serves);
    assert_eq!(data(&world), old);
    let (again, saved) = line("--confirm zk");
    world.zk(&again).await.succeeded();
    assert_eq!(saved.path().read_dir().unwrap().count(), 1);
}

/// The undo has abandoned the restore, and stalls before it starts the servers. Another restore
/// completes meanwhile.
#[tokio::test(start_paused = true)]
async fn an_undo_that_a_restore_has_followed_does_not_report_success() {
    let ((line, _folder), undo) = (line("--confirm zk"), "restore zk --undo");
    let [world, alone] = [World::with_zk().await, World::with_zk().await];
    for world in [&world, &alone] {
        let stop = Trigger::Once("delete statefulsets/zk-server-3");
        world.api.fault(stop, ApiFault::Forbidden);
        world.zk(&line).await.failed();
        world.api.reset();
    }
    alone.zk(undo).await.succeeded();
    // The first change preempts the restore, and the second hands over to `create`.
    let (next, stall) = (changes(&alone)[1] + 2, Duration::from_secs(28));
    world.api.fault(Trigger::At(next), ApiFault::Slow(stall));
    let others = async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        world.zk("create zk").await.succeeded();
        world.zk(&line).await.succeeded();
    };
    let (late, ()) = tokio::join!(world.zk(undo), others);
    assert!(late.failed().stderr.contains("or replaced"), "{late}");
    assert!(late.stderr.contains("hint: kubectl zk status zk"), "{late}");
}

#[tokio::test(start_paused = true)]
async fn a_claim_that_reports_its_use_is_swapped_once() {
    let world = World::with_zk().await;
    world.api.store(|it| it.reports_claim_use = true);
    let (line, _folder) = line("--confirm zk --yes --timeout 1m");
    world.zk(&line).await.succeeded();
    let changes = world.api.applied_changes();
    assert_eq!(
        changes.matches("create pods/zk-restore").count(),
        2,
        "{changes}"
    );
}

/// Stopping the servers frees their share of a `ResourceQuota`, but perhaps not of a webhook's.
#[tokio::test(start_paused = true)]
async fn a_webhook_that_denies_the_helper_pod_stops_no_server() {
    const DENIED: &str = "admission webhook \"w\" denied the request: exceeded quota for tenant";
    let world = World::with_zk().await;
    let denial = ApiFault::Message(400, DENIED);
    world.api.fault(Trigger::Always("create pods"), denial);
    let (line, _folder) = line("--confirm zk --yes --dry-run=server");
    let outcome = world.zk(&line).await;
    assert!(outcome.failed().stderr.contains(DENIED), "{outcome}");
}
