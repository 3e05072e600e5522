//! What the matrix does not cover: single servers, messages, and edits during a command.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::fake::objects::Store;
use crate::outside_edits::pair::run_commands;
use crate::outside_edits::table::EDITS;
use crate::scale::ensemble;

async fn edited(name: &str) -> World {
    let world = ensemble(3, 0).await;
    run_commands(
        &world,
        EDITS.iter().find(|it| it.name == name).unwrap().commands,
    );
    world
}

/// Returns the diagnostics of a command that must fail before its first write.
async fn refused(world: &World, line: &str) -> String {
    world.api.reset();
    let outcome = world.zk(line).await;
    assert_eq!(world.api.applied_changes(), "", "{outcome}");
    outcome.failed().stderr.clone()
}

/// Asserts that `line` is refused, and succeeds after the kubectl command that follows `hint`.
async fn assert_hint_cures(world: &World, line: &str, hint: &str) {
    let said = refused(world, line).await;
    let advice = said.split_once(&format!("{hint}: kubectl "));
    let (cure, _) = advice.and_then(|it| it.1.split_once(" -n ")).expect(&said);
    run_commands(world, &[cure]);
    world.zk(line).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_stray_claim_does_not_hide_that_the_only_disk_is_being_deleted() {
    let world = ensemble(1, 0).await;
    run_commands(
        &world,
        &[
            "scale statefulset zk-server-1 --replicas 2",
            "scale statefulset zk-server-1 --replicas 1",
            "delete persistentvolumeclaim data-zk-server-1-0",
        ],
    );
    let said = refused(&world, "restart zk --yes").await;
    assert!(
        said.contains("the disk of server 1 is being deleted"),
        "{said}"
    );
}

/// `create` would refuse, because the name is taken.
#[tokio::test(start_paused = true)]
async fn a_stateful_set_that_lost_its_labels_is_not_called_missing() {
    for edit in ["managed-by=Helm", "managed-by-"] {
        let world = ensemble(3, 0).await;
        let sets = "statefulset/zk-server-2 statefulset/zk-server-3";
        let edit = format!("label --overwrite {sets} app.kubernetes.io/{edit}");
        run_commands(&world, &[&edit]);
        assert_hint_cures(&world, "restart zk --id 3 --yes", "restore the labels").await;
    }
}

#[tokio::test(start_paused = true)]
async fn create_says_how_to_restore_the_labels_of_a_kept_disk_or_secret() {
    for object in [
        "persistentvolumeclaim/data-zk-server-2-0",
        "secret/zk-identity",
    ] {
        let world = ensemble(3, 0).await;
        world.zk("delete zk --yes").await.succeeded();
        let edit = format!("label --overwrite {object} app.kubernetes.io/managed-by=Helm");
        run_commands(&world, &[&edit]);
        assert_hint_cures(&world, "create zk", "only lost the ensemble's labels").await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_outlives_a_delete_is_no_sign_of_lost_labels() {
    let world = ensemble(3, 0).await;
    let failure = ApiFault::Status(500, "InternalError");
    world
        .api
        .fault(Trigger::Always("delete statefulsets"), failure);
    world.zk("delete zk --yes").await.failed();
    world.api.reset();
    world
        .api
        .store(|it| it.objects.retain(|key, _| key.2 != "zk-server-3"));
    let status = world.zk("status zk").await;
    assert!(status.stdout.contains("kubectl zk delete zk"), "{status}");
    assert!(!status.stdout.contains("restore the labels"), "{status}");
}

/// An earlier release could announce the UID of a copy as that of the disk to delete.
#[tokio::test(start_paused = true)]
async fn replace_deletes_a_damaged_disk_whichever_claim_was_announced() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(2, Behaviour::Refuses);
    world.api.fault(
        Trigger::Always("delete persistentvolumeclaims"),
        ApiFault::Forbidden,
    );
    world.zk("replace zk --id 2 --yes").await.failed();
    world.api.reset();
    world.api.store(|store| {
        store.change("persistentvolumeclaims", "data-zk-server-2-0", |it| {
            it["metadata"]["uid"] = "damaged".into();
        });
        store.change("pods", "zk-server-2-0", |it| {
            it["status"] = status(
                &json!("zookeeper-server-2"),
                &PodOutcome::Ended(78, "its data is damaged"),
            );
        });
    });
    world.zk("replace zk --id 2 --yes").await.succeeded();
    assert!(
        world
            .api
            .changes()
            .contains("data-zk-server-2-0 uid=damaged")
    );
}

#[tokio::test(start_paused = true)]
async fn rolling_update_blocks_only_the_restart_of_several_servers() {
    let world = edited("statefulset/rolling-update").await;
    for line in ["restart zk", "restart zk --dry-run"] {
        let said = refused(&world, line).await;
        assert!(said.contains("RollingUpdate"), "{said}");
    }
    for line in ["restart zk --id 2", "replace zk --id 3 --yes"] {
        world.zk(line).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_retention_policy_is_no_obstacle_to_deleting_the_data() {
    let world = edited("statefulset/deletes-claims").await;
    for line in ["scale zk --replicas 1 --yes", "delete zk --yes"] {
        refused(&world, line).await;
        world.zk(&format!("{line} --delete-data")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn the_only_server_does_not_restart_on_another_disk() {
    let world = ensemble(1, 0).await;
    run_commands(
        &world,
        &[
            r#"patch statefulset zk-server-1 -p '[{"op":"add","path":"/spec/template/spec/containers/0/volumeMounts/0/subPath","value":"zk"}]'"#,
        ],
    );
    for line in ["restart zk --yes", "update zk --memory 2Gi --yes"] {
        let said = refused(&world, line).await;
        assert!(
            said.contains("kubectl zk update zk --force-conflicts"),
            "{said}"
        );
    }
    // Once the server has written there, it is the way back that loses data.
    run_commands(&world, &["delete pod zk-server-1-0"]);
    let said = refused(&world, "update zk --force-conflicts --yes").await;
    assert!(said.contains("kubectl zk scale zk --replicas 3"), "{said}");
    for line in ["scale zk --replicas 3", "update zk --force-conflicts"] {
        world.zk(line).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn an_edit_during_a_command_stops_it_before_the_step() {
    let world = ensemble(3, 0).await;
    let edit = |store: &mut Store| {
        let patch = r#"{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}"#;
        store.kubectl(&[
            "patch",
            "statefulset",
            "zk-server-1",
            "zk-server-2",
            "-p",
            patch,
        ]);
    };
    world.api.fault(
        Trigger::Once("patch configmaps/zk"),
        ApiFault::Meanwhile(edit),
    );
    world.zk("restart zk").await.failed();
    assert!(!world.api.changes().contains("patch statefulsets"));
}

#[tokio::test(start_paused = true)]
async fn a_plan_names_what_it_deletes() {
    let world = edited("claim/copied").await;
    let plan = world.zk("replace zk --id 3 --dry-run -o json").await;
    let plan: Value = serde_json::from_str(&plan.stdout).unwrap();
    assert_eq!(
        plan["steps"][0]["deletes"],
        json!([
            "persistentvolumeclaim/data-zk-server-3-0",
            "pod/zk-server-3-0"
        ])
    );
    let said = world.zk("delete zk --delete-data --yes").await.stderr;
    assert!(
        said.contains("persistentvolumeclaim/data-zk-server-3-0-copy"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn status_names_lookalikes_and_what_an_edit_will_do() {
    for (edit, text) in [
        (
            "claim/copied",
            "persistentvolumeclaim/data-zk-server-3-0-copy",
        ),
        (
            "pod/copied",
            "pod zk-server-3-0-copy has the ensemble's labels",
        ),
        ("statefulset/rolling-update", "ends the quorum"),
    ] {
        let outcome = edited(edit).await.zk("status zk").await;
        assert!(outcome.stdout.contains(text), "{outcome}");
    }
}

#[tokio::test(start_paused = true)]
async fn without_a_quorum_no_server_returns_to_its_stale_claim() {
    let world = edited("template/data-on-another-claim").await;
    let outcome = world.zk("status zk").await;
    assert!(!outcome.stdout.contains("leftovers"), "{outcome}");
    for id in 1..=3 {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    for line in ["update zk --force-conflicts --yes", "delete zk --yes"] {
        let said = refused(&world, line).await;
        assert!(said.contains("copy any newer data"), "{said}");
    }
    run_commands(&world, &["delete statefulset zk-server-3"]);
    world.zk("delete zk --yes").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn delete_names_the_disk_that_it_leaves() {
    let world = edited("claim/claimed-by-helm").await;
    let said = world.zk("delete zk --delete-data --yes").await.stderr;
    assert!(
        said.contains("claim data-zk-server-3-0 has a server's data"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_stopped_server_does_not_return_to_its_stale_claim() {
    let world = edited("template/data-on-another-claim").await;
    for id in 1..=3 {
        run_commands(
            &world,
            &[&format!("scale statefulset zk-server-{id} --replicas 0")],
        );
    }
    refused(&world, "update zk --force-conflicts --yes").await;
    let said = refused(&world, "delete zk --yes").await;
    assert!(said.contains("copy any newer data"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_read_only_mount_does_not_block_its_cure() {
    let world = ensemble(1, 0).await;
    let field = "/spec/template/spec/containers/0/volumeMounts/0/readOnly";
    let patch = json!([{"op": "add", "path": field, "value": true}]);
    run_commands(
        &world,
        &[
            &format!("patch statefulset zk-server-1 -p '{patch}'"),
            "delete pod zk-server-1-0",
        ],
    );
    for line in ["delete zk --dry-run", "update zk --force-conflicts"] {
        world.zk(line).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_second_budget_counts_without_the_labels_of_the_ensemble() {
    let world = ensemble(3, 0).await;
    let selector = json!({"matchExpressions": [{"key": "server", "operator": "Exists"}]});
    let budget = json!({"metadata": {"name": "mine"}, "spec": {"selector": selector}});
    world
        .api
        .store(|it| it.put("poddisruptionbudgets", "default", budget));
    let said = refused(&world, "update zk --memory 2Gi").await;
    assert!(said.contains("PodDisruptionBudget mine also"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn replace_needs_the_services_of_a_majority_of_other_voters() {
    for voters in [3, 5] {
        let world = ensemble(voters, 0).await;
        world.servers.set_members(Members::new(voters, 0, 2));
        run_commands(&world, &["delete service zk-peer-1"]);
        let line = "replace zk --id 3 --yes";
        if voters == 3 {
            let said = refused(&world, line).await;
            assert!(said.contains("Service zk-peer-1 is missing"), "{said}");
            world.zk("update zk --force-conflicts").await.succeeded();
        }
        world.zk(line).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_terminating_voter_does_not_make_up_for_a_missing_service() {
    let world = ensemble(5, 0).await;
    world.servers.set_members(Members::new(5, 0, 2));
    run_commands(&world, &["delete service zk-peer-1"]);
    world.api.store(|store| {
        store.change("pods", "zk-server-4-0", |pod| {
            pod["metadata"]["deletionTimestamp"] = "2036-01-01T00:00:00Z".into();
        });
    });
    let said = refused(&world, "replace zk --id 3 --yes").await;
    assert!(said.contains("Service zk-peer-1 is missing"), "{said}");
}
