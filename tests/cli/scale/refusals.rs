//! Cases in which `scale` refuses and changes nothing.

use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::scale::ensemble;
use crate::scale::scaled;

async fn refused(world: &World, flags: &str) -> String {
    let outcome = scaled(world, flags).await;
    outcome.failed();
    assert_eq!(world.api.changes(), "");
    outcome.stderr
}

#[tokio::test(start_paused = true)]
async fn a_server_that_stays_is_away() {
    let world = ensemble(5, 0).await;
    world.servers.change("zk-server-2-0", |server| {
        server.behaviour = Behaviour::Refuses;
    });
    insta::assert_snapshot!(refused(&world, "--replicas 3").await, @"
    error: cannot change the members of ensemble zk: server 2 must stay but is not in sync: 4 of 5 voters are in sync, a majority is 3, 1 more may be lost
    hint: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn no_quorum() {
    let world = ensemble(3, 0).await;
    for id in [1, 2] {
        world.servers.set_behaviour(id, Behaviour::Refuses);
    }
    insta::assert_snapshot!(refused(&world, "--replicas 5").await, @"
    error: cannot change the members of ensemble zk: the ensemble has no quorum: no server leads
    hint: kubectl zk status zk -n default
    ");
}

/// Without a member list from any server, the steps after the wait for a quorum are unknown.
#[tokio::test(start_paused = true)]
async fn a_dry_run_fails_without_a_leader() {
    let world = ensemble(3, 0).await;
    for id in [1, 2, 3] {
        world.servers.set_behaviour(id, Behaviour::Refuses);
    }
    insta::assert_snapshot!(refused(&world, "--replicas 3 --dry-run").await, @"
    error: cannot tell what would be done to ensemble zk: no server leads
    hint: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn a_missing_ensemble_or_a_conflicting_object() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(world.zk("scale zoo --replicas 5").await, @r#"
    exit 1
    --- stdout
    --- stderr
    error: ensemble "zoo" not found in namespace "default"
    hint: existing ensembles: zk
    "#);
    world.api.store(|store| {
        store.put(
            "services",
            "default",
            json!({"metadata": {"name": "zk-peer-4"}, "spec": {}}),
        );
    });
    insta::assert_snapshot!(refused(&world, "--replicas 5").await, @"
    error: cannot scale ensemble zk: Service zk-peer-4 already exists, but is not part of this ensemble
    hint: choose another name, or see what it belongs to before you delete it: kubectl get service/zk-peer-4 --show-labels -n default
    hint: or, if it only lost the ensemble's labels: kubectl zk update zk --force-conflicts -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn another_number_than_was_thought() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(refused(&world, "--replicas 5 --current-replicas 1").await, @"error: ensemble zk has 3 voters, not 1");
}

#[tokio::test(start_paused = true)]
async fn scaling_down_needs_confirmation() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(world.zk("scale zk --replicas 1").await, @r"
    exit 1
    --- stdout
    --- stderr
    planned steps:
      set the goal: 1 voter
      reconfigure: servers 2 and 3 leave
      check that the servers accept writes
      stop servers 2 and 3 (deletes statefulset.apps/zk-server-2, statefulset.apps/zk-server-3)
      remove the Services of 2 and 3 (deletes service/zk-peer-2, service/zk-election-2, service/zk-peer-3, service/zk-election-3)
      set the disruption budget: 0 of 1 servers must be there
    error: cannot ask for confirmation without a terminal; pass --yes to go ahead
    ");
    insta::assert_snapshot!(world.zk_answering("n", "scale zk --replicas 1 --delete-data").await, @r"
    exit 1
    --- stdout
    --- stderr
    planned steps:
      set the goal: 1 voter
      reconfigure: servers 2 and 3 leave
      check that the servers accept writes
      stop servers 2 and 3 (deletes statefulset.apps/zk-server-2, statefulset.apps/zk-server-3)
      remove the Services of 2 and 3 and the disks of 2 and 3 (deletes service/zk-peer-2, service/zk-election-2,
      service/zk-peer-3, service/zk-election-3, persistentvolumeclaim/data-zk-server-2-0,
      persistentvolumeclaim/data-zk-server-3-0)
      set the disruption budget: 0 of 1 servers must be there
    Scale down ensemble zk in namespace default, context test, as listed above? THE DISKS of removed servers WILL BE
      DELETED. (y/N): error: nothing was changed
    ");
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_missing_right() {
    let world = ensemble(3, 0).await;
    world.api.fault(
        Trigger::Always("list poddisruptionbudgets"),
        ApiFault::Forbidden,
    );
    insta::assert_snapshot!(refused(&world, "--replicas 5").await, @r#"
    Error from server (Forbidden): poddisruptionbudgets is forbidden: User "dev" cannot list resource "poddisruptionbudgets" in API group "policy" in the namespace "default"
    hint: this needs the verb list on poddisruptionbudgets.policy in the namespace default
    hint: an administrator can grant all rights that scale needs: kubectl zk rbac scale --for user dev -n default | kubectl apply -f -
    hint: then run the same command again
    "#);
}

/// A transient API error is not a refusal.
#[tokio::test(start_paused = true)]
async fn a_transient_api_error_is_retried() {
    let world = ensemble(3, 0).await;
    let once = Trigger::Once("patch poddisruptionbudgets/zk");
    world
        .api
        .fault(once, ApiFault::Status(500, "InternalError"));
    scaled(&world, "--replicas 5").await.succeeded();
}

/// An externally edited budget is taken over only on request.
#[tokio::test(start_paused = true)]
async fn a_field_conflict_needs_force() {
    let world = ensemble(3, 0).await;
    let owned = || ApiFault::FieldConflict("kubectl-edit", ".spec.minAvailable");
    world
        .api
        .fault(Trigger::Always("patch poddisruptionbudgets/zk"), owned());
    insta::assert_snapshot!(scaled(&world, "--replicas 5").await.failed().stderr, @r#"
    Error from server (Conflict): poddisruptionbudget.policy/zk: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .spec.minAvailable
    hint: take the fields over with --force-conflicts, or leave them to their manager
    "#);
    let tried =
        "patch poddisruptionbudgets/zk dryRun=All fieldManager=kubectl-zk fieldValidation=Strict\n";
    assert_eq!(world.api.changes(), tried, "the goal is as it was");
    let dry = scaled(&world, "--replicas 5 --dry-run=server").await;
    assert!(dry.failed().stderr.contains("(Conflict)"), "{dry}");
    scaled(&world, "--replicas 5 --force-conflicts")
        .await
        .succeeded();
}
