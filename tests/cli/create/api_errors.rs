//! `create` when the API server returns errors.

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::sample::sample;
use kubectl_zk::testing::Exit;

async fn created(when: Trigger, how: ApiFault) -> (World, Outcome) {
    let world = World::default();
    world.api.fault(when, how);
    let outcome = world.zk("create zk").await;
    (world, outcome)
}

#[tokio::test(start_paused = true)]
async fn a_missing_right_is_named() {
    let (world, outcome) =
        created(Trigger::Always("patch statefulsets"), ApiFault::Forbidden).await;
    insta::assert_snapshot!(outcome.failed(), @r#"
    exit 1
    --- stdout
    --- stderr
    Error from server (Forbidden): statefulsets "zk-server-1" is forbidden: User "dev" cannot patch resource "statefulsets" in API group "apps" in the namespace "default"
    hint: this needs the verb patch on statefulsets.apps in the namespace default
    hint: an administrator can grant all rights that create needs: kubectl zk rbac create --for user dev -n default | kubectl apply -f -
    hint: then run the same command again
    "#);
    world.api.reset();
    world.zk("create zk").await.succeeded();
}

/// The volumes may hold the data of an earlier ensemble, but no Role grants the right to list them.
#[tokio::test(start_paused = true)]
async fn a_failed_list_of_volumes_stops_create_unless_it_is_forbidden_missing_or_slow() {
    let list = Trigger::Always("list persistentvolumes ");
    let (world, outcome) = created(list.clone(), ApiFault::Status(500, "InternalError")).await;
    outcome.failed();
    assert_eq!(world.api.applied_changes(), "");
    for (fault, why) in [
        (
            ApiFault::Forbidden,
            "access was denied (list persistentvolumes)",
        ),
        (
            ApiFault::Status(404, "NotFound"),
            "Error from server (NotFound)",
        ),
        (
            ApiFault::Hangs,
            "listing the persistent volumes did not end within 10s",
        ),
    ] {
        let (_, outcome) = created(list.clone(), fault).await;
        let skipped = format!("retained volumes is skipped: {why}");
        assert!(outcome.succeeded().stderr.contains(&skipped), "{outcome}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_outage_is_no_reason_to_go_without_a_network_policy() {
    let list = Trigger::Always("list networkpolicies");
    let (_, outcome) = created(list, ApiFault::Status(503, "ServiceUnavailable")).await;
    assert!(
        !outcome.failed().stderr.contains("--network-policy"),
        "{outcome}"
    );
}

/// If existing objects cannot be read, nothing is created.
#[tokio::test(start_paused = true)]
async fn without_having_looked_nothing_is_made() {
    let (world, outcome) = created(Trigger::Always("get secrets"), ApiFault::Forbidden).await;
    insta::assert_snapshot!(outcome.failed().stderr, @r#"
    Error from server (Forbidden): secrets "zk-identity" is forbidden: User "dev" cannot get resource "secrets" in API group "" in the namespace "default"
    hint: this needs the verb get on secrets in the namespace default
    hint: an administrator can grant all rights that create needs: kubectl zk rbac create --for user dev -n default | kubectl apply -f -
    hint: then run the same command again
    "#);
    assert_eq!(world.api.applied_changes(), "");
}

/// The seal is created even if the user cannot list ConfigMaps to see it.
#[tokio::test(start_paused = true)]
async fn seals_without_permission_to_list_config_maps() {
    let (world, outcome) = created(Trigger::Always("list configmaps"), ApiFault::Forbidden).await;
    outcome.succeeded();
    assert!(world.api.object("configmaps", "zk-founded").is_some());
    let disk = world
        .api
        .object("persistentvolumeclaims", "data-zk-server-3-0");
    let marks = &disk.unwrap()["metadata"]["annotations"];
    assert_eq!(marks["kubectl-zk/voters"], "1,2,3");
}

#[tokio::test(start_paused = true)]
async fn a_field_of_another_manager_is_taken_over_by_force_alone() {
    let world = World::with_zk().await;
    world.api.fault(
        Trigger::Always("patch services/zk-client"),
        ApiFault::FieldConflict("helm", ".spec.type"),
    );
    insta::assert_snapshot!(world.zk("create zk").await.failed().stderr, @r#"
    Error from server (Conflict): service/zk-client: Apply failed with 1 conflict: conflict with "helm" using v1: .spec.type
    hint: take the fields over with --force-conflicts, or leave them to their manager
    "#);
    world.zk("create zk --force-conflicts").await.succeeded();
    assert!(
        world
            .api
            .changes()
            .contains("zk-client fieldManager=kubectl-zk fieldValidation=Strict force=true")
    );
}

/// Requests to a busy API server are retried where that is safe.
#[tokio::test(start_paused = true)]
async fn a_busy_server_is_asked_again() {
    for (code, reason) in [(429, "TooManyRequests"), (503, "ServiceUnavailable")] {
        let (world, outcome) = created(
            Trigger::Once("list services"),
            ApiFault::Status(code, reason),
        )
        .await;
        outcome.succeeded();
        assert_eq!(world.api.log().matches("list services\n").count(), 2);
    }
    let busy = ApiFault::Status(429, "TooManyRequests");
    let (world, outcome) = created(Trigger::Always("patch services/zk-peer-2"), busy).await;
    insta::assert_snapshot!(outcome.failed().stderr, @r"
    Error from server (TooManyRequests): not now
    hint: the API server is overloaded: run the command again later
    ");
    assert_eq!(
        world.api.log().matches("patch services/zk-peer-2").count(),
        1
    );
    let (_, outcome) = created(
        Trigger::Always("list pods"),
        ApiFault::Status(503, "ServiceUnavailable"),
    )
    .await;
    // While it is only observing, it waits until the deadline.
    assert_eq!(outcome.exit, Exit::Deadline);
    insta::assert_snapshot!(outcome.stderr, @r"
    ensemble/zk: 16 objects created
    error: ensemble zk has no verified quorum yet: Error from server (ServiceUnavailable): not now (timed out after 300s)
    hint: kubectl zk status zk -n default
    hint: run the same command again to keep waiting
    ");
}

/// A paginated list restarts when its continue token expires.
#[tokio::test(start_paused = true)]
async fn an_expired_list_is_begun_again() {
    let world = World::with_zk().await;
    world.api.store(|store| store.page = Some(2));
    world.api.fault(
        Trigger::Once("list services continue=4"),
        ApiFault::Status(410, "Expired"),
    );
    let outcome = world.zk("create zk").await;
    assert!(
        outcome.succeeded().stderr.contains("unchanged"),
        "{outcome}"
    );
    let pages = world
        .api
        .log()
        .matches("list services continue=2\n")
        .count();
    // Twice because of the restart, and once more after the change was announced.
    assert_eq!(pages, 3, "{}", world.api.log());
    let (_, outcome) = created(
        Trigger::Always("list services"),
        ApiFault::Status(410, "Expired"),
    )
    .await;
    insta::assert_snapshot!(outcome.failed().stderr, @"Error from server (Expired): not now");
}

#[tokio::test(start_paused = true)]
async fn a_broken_connection() {
    let (_, outcome) = created(Trigger::Always("patch services"), ApiFault::Drop).await;
    insta::assert_snapshot!(outcome.failed().stderr, @r"
    Unable to connect to the server: connection reset
    hint: what was created is kept: run the same command again to continue
    ");
}

/// Deleting is suggested for a new ensemble, but not for one with data.
#[tokio::test(start_paused = true)]
async fn a_policy_that_is_in_the_way() {
    let (when, how) = (
        Trigger::Always("patch statefulsets"),
        ApiFault::Status(422, "Invalid"),
    );
    let (_, outcome) = created(when.clone(), how.clone()).await;
    insta::assert_snapshot!(outcome.failed().stderr, @"
    error: The request is invalid: not now
    hint: what was created is kept; once the cause is fixed, run the same command again
    hint: or delete it, as no quorum of it was seen yet; disks and identity are kept: kubectl zk delete zk -n default
    ");
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    world.api.fault(when, how);
    for _ in 0..2 {
        let outcome = world.zk("create zk").await;
        let hints =
            "\nhint: the disks are kept; once the cause is fixed, run the same command again\n";
        assert!(outcome.failed().stderr.ends_with(hints), "{outcome}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_namespace_that_is_not_there() {
    let (_, outcome) = created(
        Trigger::Always("create configmaps"),
        ApiFault::Status(404, "NotFound"),
    )
    .await;
    insta::assert_snapshot!(outcome.failed().stderr, @"Error from server (NotFound): not now");
}

#[tokio::test(start_paused = true)]
async fn a_denied_look_for_the_intent_does_not_cost_the_network_policy() {
    let (world, outcome) = created(Trigger::Once("get configmaps"), ApiFault::Forbidden).await;
    outcome.succeeded();
    assert!(world.api.object("networkpolicies", "zk").is_some());
}

/// After a fault at any request the command has either failed or finished, and a rerun finishes.
#[tokio::test(start_paused = true)]
async fn no_fault_anywhere_is_a_false_success() {
    let whole = World::default();
    whole.zk("create zk").await.succeeded();
    let making = whole.api.requests_before_wait();
    assert!(20 < making, "{making}");
    let faults = [
        ApiFault::Forbidden,
        ApiFault::Status(409, "Conflict"),
        ApiFault::Status(410, "Expired"),
        ApiFault::Status(500, "InternalError"),
    ];
    for k in sample(11, 1..=55) {
        let how = &faults[k % faults.len()];
        let (world, outcome) = created(Trigger::At(k), how.clone()).await;
        if outcome.stderr.contains("Warning: no CPU request is added") {
            assert!(
                matches!(how, ApiFault::Forbidden),
                "{how:?} at {k}: {outcome}"
            );
            continue;
        }
        let made = world.api.names() == whole.api.names();
        let log = world.api.log();
        let asked = log.lines().nth(k - 1).unwrap_or_default();
        // If the `SelfSubjectReview` fails, the command uses the host name instead.
        // In this namespace, discovery serves only a warning.
        let harmless =
            asked.starts_with("create selfsubjectreviews") || asked.starts_with("get discovery");
        // The defaults are chosen as for a new ensemble if the intent may not be read at that moment.
        let harmless = harmless
            || matches!(how, ApiFault::Forbidden)
                && asked == "get configmaps/zk"
                && log.lines().nth(k) == Some("list networkpolicies");
        // An apply that conflicts is sent again.
        let retried = matches!(how, ApiFault::Status(409, _))
            && asked.starts_with("patch ")
            && log.lines().skip(k).any(|it| it == asked);
        assert!(
            made || outcome.exit.code() == 1,
            "{how:?} at {k}: {outcome}"
        );
        assert!(
            making < k || !made || harmless || retried,
            "{how:?} at {k}: {outcome}"
        );
        world.api.reset();
        world.zk("create zk").await.succeeded();
        assert_eq!(world.api.names(), whole.api.names(), "{how:?} at {k}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_status_update_of_a_stateful_set_does_not_fail_its_apply() {
    let world = World::with_zk().await;
    let update = ApiFault::Meanwhile(|store| {
        store.change("statefulsets", "zk-server-2", |set| {
            set["metadata"]["resourceVersion"] = "99999".into();
        });
    });
    let apply = "patch statefulsets/zk-server-2";
    world.api.fault(Trigger::Once(apply), update);
    world.zk("create zk").await.succeeded();
    assert_eq!(world.api.log().matches(apply).count(), 2);
}
