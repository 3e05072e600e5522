//! Every quota that covers an object of the new servers must have room before anything changes.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::scale::ensemble;
use crate::security::refusal;

const SCALE: &str = "scale zk --replicas 3";

fn set_quota(world: &World, spec: &Value, resource: &str, free: u8) {
    let status = json!({"used": {resource: "3"}, "hard": {resource: (3 + free).to_string()}});
    let quota = json!({"metadata": {"name": "q"}, "spec": spec, "status": status});
    world
        .api
        .store(|it| it.put("resourcequotas", "default", quota));
}

fn selector(scope: &str, operator: &str, values: &[&str]) -> Value {
    let expression = json!({"scopeName": scope, "operator": operator, "values": values});
    json!({"scopeSelector": {"matchExpressions": [expression]}})
}

#[tokio::test(start_paused = true)]
async fn every_new_object_counts_and_exact_room_suffices() {
    let world = ensemble(1, 0).await;
    for (resource, needed) in [
        ("services", 4),
        ("count/services", 4),
        ("count/endpointslices.discovery.k8s.io", 4),
        ("count/statefulsets.apps", 2),
        ("count/controllerrevisions.apps", 2),
    ] {
        set_quota(&world, &json!({}), resource, needed - 1);
        let said = refusal(&world, SCALE).await;
        assert!(
            said.contains(&format!("of {needed}: {resource} is limited")),
            "{said}"
        );
        set_quota(&world, &json!({}), resource, needed);
        world.zk(&format!("{SCALE} --dry-run")).await.succeeded();
    }
    set_quota(&world, &json!({}), "configmaps", 0);
    world.zk(SCALE).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_services_of_an_interrupted_run_do_not_count_again() {
    let world = ensemble(1, 0).await;
    world.api.deny("create statefulsets.apps");
    world.zk(SCALE).await.failed();
    world.api.deny("");
    set_quota(&world, &json!({}), "services", 0);
    world.zk(SCALE).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_scoped_quota_counts_the_pods_that_it_covers() {
    let (plain, high) = (ensemble(1, 0).await, ensemble(1, 0).await);
    high.zk("update zk --priority-class high --yes")
        .await
        .succeeded();
    for (spec, expected) in [
        (json!({"scopes": ["NotTerminating"]}), [true; 2]),
        (
            json!({"scopes": ["NotBestEffort", "Terminating"]}),
            [false; 2],
        ),
        (json!({"scopes": ["BestEffort"]}), [false; 2]),
        (json!({"scopes": ["PriorityClass"]}), [false, true]),
        (selector("NotBestEffort", "Exists", &[]), [true; 2]),
        (
            selector("CrossNamespacePodAffinity", "Exists", &[]),
            [false; 2],
        ),
        (
            selector("PriorityClass", "In", &["low", "high"]),
            [false, true],
        ),
        (selector("PriorityClass", "NotIn", &["high"]), [true, false]),
        (
            selector("PriorityClass", "DoesNotExist", &[]),
            [true, false],
        ),
        (selector("Future", "DoesNotExist", &[]), [false; 2]),
    ] {
        for (world, is_covered) in [&plain, &high].into_iter().zip(expected) {
            set_quota(world, &spec, "pods", 1);
            let outcome = world.zk(&format!("{SCALE} --dry-run")).await;
            assert_eq!(
                outcome.exit.code(),
                u8::from(is_covered),
                "{spec}: {outcome}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn what_admission_adds_to_a_pod_counts_or_is_named_as_unknown() {
    let world = ensemble(1, 0).await;
    world.api.store(|store| {
        store.admission.insert("pods", |pod| {
            pod["spec"]["priorityClassName"] = "default".into();
            pod["spec"]["containers"][0]["resources"]["limits"]["cpu"] = "1".into();
            None
        });
    });
    set_quota(
        &world,
        &selector("PriorityClass", "In", &["default"]),
        "limits.cpu",
        1,
    );
    let said = refusal(&world, SCALE).await;
    assert!(said.contains("room for 1 of 2: limits.cpu"), "{said}");

    set_quota(
        &world,
        &selector("PriorityClass", "DoesNotExist", &[]),
        "pods",
        0,
    );
    world.api.deny("create pods");
    let outcome = world.zk(SCALE).await;
    assert!(
        outcome.succeeded().stderr.contains("(create pods)"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_quota_that_rejects_the_first_pod_refuses_the_scale() {
    let world = ensemble(1, 0).await;
    set_quota(&world, &json!({}), "limits.cpu", 9);
    world.api.store(|store| {
        store
            .admission
            .insert("pods", |_| Some("failed quota: q: must specify limits.cpu"));
    });
    let said = refusal(&world, SCALE).await;
    assert!(said.contains("must specify limits.cpu"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn an_update_needs_room_in_the_scope_that_its_pods_enter() {
    let world = ensemble(3, 0).await;
    set_quota(
        &world,
        &selector("PriorityClass", "In", &["high"]),
        "pods",
        2,
    );
    let said = refusal(&world, "update zk --priority-class high").await;
    assert!(said.contains("room for 2 of 3"), "{said}");
}
