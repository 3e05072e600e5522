//! `update --replace-disks`: its steps, its checks, and other commands on a half-moved ensemble.

use kubectl_zk::testing::Exit;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::fake::objects::Store;
use crate::rolling::admission::TOO_LARGE;
use crate::rolling::admission::admit;
use crate::rolling::admission::quota;
use crate::rolling::admission::refuses;
use crate::rolling::admission::succeeds_with;
use crate::rolling::assert_matches_dry_run;
use crate::rolling::done;

const MOVE: &str = "update zk --storage-class fast --replace-disks --yes";
const CLAIMS: &str = "persistentvolumeclaims";
const OLD: &str = "standard 8Gi #1";
const NEW: &str = "fast 8Gi #2";

async fn created(voters: u8, observers: u8) -> World {
    let world = World::default();
    world.api.store(Store::add_storage_classes);
    world
        .servers
        .set_members(Members::new(voters, observers, 1));
    let create = format!("create zk --replicas {voters} --observers {observers}");
    world.zk(&create).await.succeeded();
    world
}

/// The move has replaced the disk of server 2, and failed before that of server 3.
async fn half_moved() -> World {
    let world = created(3, 0).await;
    let third = Trigger::Always("delete persistentvolumeclaims/data-zk-server-3");
    world.api.fault(third, ApiFault::Forbidden);
    world.zk(MOVE).await.failed();
    world.api.reset();
    assert_eq!(disks(&world), [OLD, NEW, OLD]);
    world
}

/// The class and size of each server's claim, and how many claims the server has had.
fn disks(world: &World) -> Vec<String> {
    let describe = |id| {
        let claim = world
            .api
            .object(CLAIMS, &format!("data-zk-server-{id}-0"))?;
        let class = claim["spec"]["storageClassName"].as_str()?;
        let size = claim["spec"]["resources"]["requests"]["storage"].as_str()?;
        let (_, count) = claim["metadata"]["uid"].as_str()?.split_once('#')?;
        Some(format!("{class} {size} #{count}"))
    };
    (1..=25).filter_map(describe).collect()
}

fn leftovers(world: &World) -> usize {
    world
        .api
        .names()
        .iter()
        .filter(|it| it.contains("/zk-disk-"))
        .count()
}

/// The plugin's commands in a message, each with `--yes`.
fn commands(said: &str) -> Vec<String> {
    let lines = said.lines().filter_map(|it| it.split_once("kubectl zk "));
    lines.map(|(_, it)| format!("{it} --yes")).collect()
}

#[tokio::test(start_paused = true)]
async fn every_server_moves_once_and_the_leader_last() {
    let world = created(3, 1).await;
    world.api.reset();
    insta::assert_snapshot!(world.zk(&format!("{MOVE} --dry-run=server")).await, @r"
    exit 0
    --- stdout
    save the settings: storageClass: <none> -> fast
    apply 4 statefulsets
    delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    delete the disk and the pod of server 3 (deletes persistentvolumeclaim/data-zk-server-3-0, pod/zk-server-3-0)
    delete the disk and the pod of server 4 (deletes persistentvolumeclaim/data-zk-server-4-0, pod/zk-server-4-0)
    delete the disk and the pod of server 1 (deletes persistentvolumeclaim/data-zk-server-1-0, pod/zk-server-1-0)
    --- stderr
    before these steps, a temporary claim and pod try a new disk
    ensemble/zk updated (server dry run)
    ");
    let diff = world.zk(&MOVE.replace("update", "diff")).await;
    assert_eq!(diff.failed().stdout.matches("standard -> fast").count(), 4);
    let unconfirmed = MOVE.replace(" --yes", "");
    let declined = world.zk_answering("n", &unconfirmed).await;
    assert!(declined.failed().stderr.contains("DELETED"), "{declined}");
    assert_eq!(done(&world), "");
    refuses(&world, &unconfirmed, "pass --yes").await;
    assert_matches_dry_run(&world, MOVE).await;
    succeeds_with(&world, &unconfirmed, "ensemble/zk unchanged").await;
    assert_eq!(disks(&world), [NEW; 4]);
    assert_eq!(leftovers(&world), 0);
    world.zk("diff zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn other_changes_are_rolled_out_first() {
    for flags in ["--image zookeeper:3.9.5", "--tls --force"] {
        let world = created(3, 0).await;
        assert_matches_dry_run(&world, &format!("{MOVE} {flags}")).await;
        let log = done(&world);
        assert!(log.rfind("/eviction").unwrap() < log.find("delete persistent").unwrap());
        assert_eq!(disks(&world), [NEW; 3]);
    }
}

/// With the znodes' own overhead, a snapshot then takes just under 1Mi.
fn fill_one_mebibyte(world: &World) {
    world
        .servers
        .respond_with("data_size\t240", "data_size\t1047500".to_owned());
}

#[tokio::test(start_paused = true)]
async fn a_disk_is_replaced_only_if_it_cannot_be_resized() {
    let world = created(3, 0).await;
    let resize = |size| format!("update zk --replace-disks --yes --storage {size}");
    world.zk(&resize("9Gi")).await.succeeded();
    assert_eq!(disks(&world), ["standard 9Gi #1"; 3]);
    world.api.store(|it| it.fixed_disks = true);
    refuses(&world, "update zk --storage 10Gi", "add --replace-disks").await;
    world.zk(&resize("10Gi")).await.succeeded();
    fill_one_mebibyte(&world);
    let many = "1Gi --config autopurge.snapRetainCount=1000";
    let said = refuses(&world, &resize(many), "needs 1256Mi for 1001 snapshots").await;
    assert!(said.ends_with("--storage 3Gi\n"), "{said}");
    world
        .zk(&resize("3Gi --config autopurge.snapRetainCount=1000"))
        .await
        .succeeded();
    succeeds_with(&world, "update zk --undo", "are not rolled back").await;
    assert_eq!(disks(&world), ["standard 3Gi #3"; 3]);
}

#[tokio::test(start_paused = true)]
async fn small_ensembles_move_by_the_printed_commands() {
    for voters in [1, 2] {
        let world = created(voters, 0).await;
        let scales = commands(&refuses(&world, MOVE, "fewer than three voters").await);
        for line in [&scales[0], MOVE, &scales[1]] {
            world.zk(line).await.succeeded();
        }
        assert_eq!(disks(&world), vec![NEW; voters.into()]);
    }
}

#[tokio::test(start_paused = true)]
async fn obstacles_are_found_before_anything_changes() {
    let world = created(3, 0).await;
    refuses(
        &world,
        &MOVE.replace("fast", "nosuch"),
        "\"nosuch\" does not exist",
    )
    .await;
    for right in [
        "delete persistentvolumeclaims",
        "create persistentvolumeclaims",
        "create pods",
        "create statefulsets.apps",
    ] {
        world.api.deny(right);
        refuses(
            &world,
            MOVE,
            &format!("changed; this right is missing: {right}"),
        )
        .await;
    }
    world.api.deny("");
    quota(
        &world,
        "fast.storageclass.storage.k8s.io/requests.storage",
        "0",
        "20Gi",
    );
    refuses(&world, MOVE, "q has room for 2 of 3").await;
    world.api.store(|store| {
        store.admission.insert(CLAIMS, |claim| {
            claim["spec"]["storageClassName"] = "standard".into();
            None
        });
    });
    refuses(&world, MOVE, "admission sets spec.storageClassName").await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    refuses(&world, MOVE, "server 3 is not in sync").await;
    let world = World::default();
    world.zk("create zk --ephemeral").await.succeeded();
    refuses(&world, MOVE, "keeps its data in its pods").await;
}

#[tokio::test(start_paused = true)]
async fn manual_volumes_are_counted_and_not_tried() {
    let world = created(3, 0).await;
    let line = MOVE.replace("fast", "manual");
    for (name, size, before) in [
        ("a", "8Gi", 0),
        ("b", "7Gi", 1),
        ("c", "9Gi", 1),
        ("d", "8Gi", 2),
    ] {
        refuses(
            &world,
            &line,
            &format!("has no provisioner, and {before} of 3"),
        )
        .await;
        let spec = json!({"storageClassName": "manual", "capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"]});
        let volume =
            json!({"metadata": {"name": name}, "spec": spec, "status": {"phase": "Available"}});
        world
            .api
            .store(|it| it.put("persistentvolumes", "", volume));
    }
    world.zk(&line).await.succeeded();
    assert!(!done(&world).contains("trial"));
}

#[tokio::test(start_paused = true)]
async fn a_failed_trial_leaves_everything_as_it_was() {
    for (outcome, exit) in [
        (PodOutcome::Ended(1, "the cause"), Exit::Failure),
        (PodOutcome::Unschedulable("the cause"), Exit::Deadline),
    ] {
        let world = created(3, 0).await;
        world.api.store(|it| it.controllers.trial = Some(outcome));
        let failed = world.zk(&format!("{MOVE} --timeout 30s -q")).await;
        assert_eq!(failed.exit, exit, "{failed}");
        assert!(failed.stderr.contains("the cause"), "{failed}");
        assert_eq!(disks(&world), [OLD; 3]);
        assert_eq!(leftovers(&world), 0);
        refuses(&world, "update zk --undo", "nothing to undo").await;
    }
}

#[tokio::test(start_paused = true)]
async fn the_next_command_removes_an_abandoned_trial() {
    for line in [MOVE, "update zk", "delete zk --yes"] {
        let world = created(3, 0).await;
        world
            .api
            .fault(Trigger::Always("delete configmaps"), ApiFault::Drop);
        world.zk(MOVE).await.failed();
        assert_eq!(leftovers(&world), 3);
        world.api.reset();
        world.zk(line).await.succeeded();
        assert_eq!(leftovers(&world), 0, "{line}");
    }
}

#[tokio::test(start_paused = true)]
async fn other_commands_leave_a_move_to_be_continued() {
    for (lines, expected) in [
        ("restart zk", &[OLD, NEW, OLD][..]),
        ("update zk --memory 2Gi; update zk --undo", &[OLD, NEW, OLD]),
        ("replace zk --id 3", &[OLD, NEW, NEW]),
        ("scale zk --replicas 4", &[OLD, NEW, OLD, "fast 8Gi #1"]),
    ] {
        let world = half_moved().await;
        for line in lines.split("; ") {
            world.zk(&format!("{line} --yes")).await.succeeded();
        }
        let bare = world.zk("update zk --yes").await;
        assert_eq!(disks(&world), expected, "{lines}");
        world.zk("diff zk").await.failed();
        world
            .zk(&commands(&bare.succeeded().stderr)[0])
            .await
            .succeeded();
        assert_eq!(disks(&world)[..3], [NEW; 3], "{lines}");
        assert_eq!(leftovers(&world), 0);
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_disk_is_marked_before_the_next_is_deleted() {
    let world = half_moved().await;
    let [old, new] = [1, 2].map(|id| {
        let mut claim = world
            .api
            .object(CLAIMS, &format!("data-zk-server-{id}-0"))
            .unwrap();
        claim["metadata"]["annotations"]["kubectl-zk/founded"].take()
    });
    assert!(old.is_string() && old == new);
}

#[tokio::test(start_paused = true)]
async fn a_continued_move_fences_the_disks_again() {
    let world = half_moved().await;
    world.zk(MOVE).await.succeeded();
    let log = done(&world);
    let (before, _) = log.split_once("delete persistent").unwrap();
    assert!(before.contains("patch persistentvolumeclaims/data-zk-server-1-0"));
}

#[tokio::test(start_paused = true)]
async fn going_back_needs_the_flag_too() {
    const BACK: &str = "standard 8Gi #3";
    for (is_finished, expected) in [(false, [OLD, BACK, OLD]), (true, [BACK; 3])] {
        let world = half_moved().await;
        if is_finished {
            world.zk(MOVE).await.succeeded();
        }
        let said = refuses(&world, "update zk --undo --yes", "replaces them again").await;
        world.zk(&commands(&said)[0]).await.succeeded();
        assert_eq!(disks(&world), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn going_back_replaces_a_claim_that_never_got_a_volume() {
    let world = half_moved().await;
    world.servers.set_behaviour(2, Behaviour::Refuses);
    world.api.store(|store| {
        store.change(CLAIMS, "data-zk-server-2-0", |it| {
            it["status"]["phase"] = "Pending".into();
        });
    });
    world
        .zk("update zk --undo --replace-disks --yes")
        .await
        .succeeded();
    assert_eq!(disks(&world), [OLD, "standard 8Gi #3", OLD]);
}

#[tokio::test(start_paused = true)]
async fn a_retained_disk_moves_after_its_server_returns() {
    let world = created(4, 0).await;
    world.zk("scale zk --replicas 3 --yes").await.succeeded();
    let moved = world.zk(MOVE).await;
    world.zk("scale zk --replicas 4 --yes").await.succeeded();
    world.zk("update zk --yes").await.succeeded();
    assert_eq!(disks(&world), [NEW, NEW, NEW, OLD]);
    world.zk(&commands(&moved.stderr)[0]).await.succeeded();
    assert_eq!(disks(&world), [NEW; 4]);
}

#[tokio::test(start_paused = true)]
async fn the_data_must_fit_into_another_class_of_the_same_size() {
    let world = created(3, 0).await;
    fill_one_mebibyte(&world);
    let line = format!("{MOVE} --config autopurge.snapRetainCount=9000");
    let said = refuses(&world, &line, "does not fit into 8Gi").await;
    assert!(said.ends_with("--storage 22Gi\n"), "{said}");
    world
        .zk(&format!("{line} --storage 22Gi"))
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn going_back_takes_no_disk_from_a_server_that_could_not_return() {
    let world = half_moved().await;
    admit(&world, |pod| {
        (pod["metadata"]["name"] != "zk-disk-trial").then_some(TOO_LARGE)
    });
    refuses(&world, "update zk --undo --replace-disks --yes", TOO_LARGE).await;
}

#[tokio::test(start_paused = true)]
async fn going_back_needs_a_class_if_the_new_one_is_now_the_default() {
    let world = half_moved().await;
    world.api.store(|it| it.default_class = Some("fast"));
    let undo = "update zk --undo --replace-disks --yes";
    let said = refuses(&world, undo, "--storage-class CLASS").await;
    let back = commands(&said)[0].replace("CLASS", "standard");
    world.zk(&back).await.succeeded();
    assert_eq!(disks(&world), [OLD, "standard 8Gi #3", OLD]);
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_rollback_continues_with_the_same_command() {
    let world = half_moved().await;
    let undo = "update zk --undo --replace-disks --yes";
    let second = Trigger::Always("delete persistentvolumeclaims/data-zk-server-2");
    world.api.fault(second, ApiFault::Forbidden);
    world.zk(undo).await.failed();
    world.api.reset();
    world.zk(undo).await.succeeded();
    assert_eq!(disks(&world), [OLD, "standard 8Gi #3", OLD]);
}

#[tokio::test(start_paused = true)]
async fn the_trial_must_be_provisioned_if_the_class_cannot_be_read() {
    let world = created(3, 0).await;
    world
        .api
        .fault(Trigger::Always("list storageclasses"), ApiFault::Forbidden);
    let manual = world.zk(&MOVE.replace("fast", "manual")).await;
    assert!(
        manual.failed().stderr.contains("an existing volume"),
        "{manual}"
    );
    assert_eq!(disks(&world), [OLD; 3]);
    assert_eq!(leftovers(&world), 0);
    succeeds_with(&world, MOVE, "has a provisioner is unknown").await;
}

#[tokio::test(start_paused = true)]
async fn a_manually_expanded_disk_shrinks_only_on_request() {
    for size in ["20Gi", "8Gi"] {
        let world = created(3, 0).await;
        world.api.store(|store| {
            store.change(CLAIMS, "data-zk-server-3-0", |it| {
                it["spec"]["resources"]["requests"]["storage"] = "20Gi".into();
            });
        });
        refuses(&world, MOVE, &format!("add --storage {size}")).await;
        let third = Trigger::Always("delete persistentvolumeclaims/data-zk-server-3");
        world.api.fault(third, ApiFault::Forbidden);
        world.zk(&format!("{MOVE} --storage {size}")).await.failed();
        world.api.reset();
        let shown = format!("data-zk-server-3-0: standard 20Gi -> fast {size}");
        succeeds_with(&world, "update zk --replace-disks --yes", &shown).await;
    }
}

#[tokio::test(start_paused = true)]
async fn new_disks_grow_while_a_move_is_paused() {
    let world = half_moved().await;
    world.zk("update zk --storage 9Gi").await.succeeded();
    assert_eq!(disks(&world), [OLD, "fast 9Gi #2", OLD]);
}

#[tokio::test(start_paused = true)]
async fn another_trial_is_removed_only_after_the_confirmation() {
    let world = created(3, 0).await;
    world
        .api
        .fault(Trigger::Always("delete configmaps"), ApiFault::Drop);
    world.zk(MOVE).await.failed();
    refuses(&world, &MOVE.replace(" --yes", ""), "pass --yes").await;
    assert_eq!(leftovers(&world), 3);
    // The quota has room only once that trial is gone.
    quota(&world, "persistentvolumeclaims", "4", "3");
    let release = ApiFault::Meanwhile(|store| {
        store.change("resourcequotas", "q", |it| it["status"] = json!({}));
    });
    world.api.fault(Trigger::Once("delete configmaps"), release);
    world.zk(MOVE).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_bad_setting_costs_no_unmarked_disk_that_was_in_sync() {
    let world = created(3, 0).await;
    world.api.store(|store| {
        store.change(CLAIMS, "data-zk-server-2-0", |it| {
            it["metadata"]["annotations"] = json!({});
        });
        store
            .controllers
            .set_new_template_outcome(PodOutcome::Waits(
                "CrashLoopBackOff",
                "Unrecognized VM option",
            ));
    });
    world
        .zk(&format!("{MOVE} --jvm-flags=-XX:+Unknown --timeout 5m"))
        .await
        .failed();
    assert_eq!(disks(&world), [OLD; 3]);
}
