//! Interference during a rolling change: disruption budgets, reused names, other field managers,
//! and edits of the intent.

use serde_json::json;

use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::objects::Store;
use crate::fake::without_hash;
use crate::rolling::done;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::replace::broken;
use crate::rolling::replace::disk;
use crate::rolling::restarted;
use crate::rolling::update::kept;
use crate::rolling::update::updated;

fn tight(store: &mut Store, kept: u8) {
    store.change("poddisruptionbudgets", "zk", |budget| {
        budget["spec"]["minAvailable"] = kept.into();
    });
}

/// The command waits for a budget that blocks all evictions, and a rerun continues with the marked
/// servers.
#[tokio::test(start_paused = true)]
async fn a_budget_that_lets_nobody_go() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| tight(store, 3));
    let before = pods(&world);
    insta::assert_snapshot!(world.zk("restart zk --timeout 10s").await, @r"
    exit 124
    --- stdout
    --- stderr
    (1 of 4) mark servers 1, 2 and 3 for a restart
    (2 of 4) restart server 2
      looking again: Error from server (TooManyRequests): Cannot evict pod as it would violate the pod's disruption budget.
    error: could not restart ensemble zk in time: Error from server (TooManyRequests): Cannot evict pod as it would violate the pod's disruption budget. (timed out after 10s)
    hint: kubectl zk status zk -n default
    hint: run the same command again to continue
    ");
    assert_eq!(pods(&world), before);
    world.api.store(|store| tight(store, 2));
    world.api.reset();
    insta::assert_snapshot!(world.zk("restart zk").await.succeeded().stderr, @r"
    (1 of 3) restart server 2
    (2 of 3) restart server 3
    (3 of 3) restart server 1, the leader
    ensemble/zk restarted
    ");
    assert!(!world.api.changes().contains("patch statefulsets"));
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
}

/// The pod was already replaced by one with the newest template, which must stay.
#[tokio::test(start_paused = true)]
async fn another_pod_has_taken_the_name() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    let replaced = |store: &mut Store| {
        let pod = ["pods", "default", "zk-server-2-0"].map(str::to_owned);
        store.remove_pod(&pod.into());
    };
    let eviction = "create pods/zk-server-2-0/eviction";
    world
        .api
        .fault(Trigger::Once(eviction), ApiFault::Meanwhile(replaced));
    world.zk("restart zk").await.succeeded();
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch statefulsets/zk-server-1 fieldManager=kubectl-zk
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk
    patch statefulsets/zk-server-3 fieldManager=kubectl-zk
    create pods/zk-server-2-0/eviction uid=pods/zk-server-2-0#1
    create pods/zk-server-3-0/eviction uid=pods/zk-server-3-0#1
    patch pods/zk-server-3-0
    create pods/zk-server-1-0/eviction uid=pods/zk-server-1-0#1
    patch pods/zk-server-1-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
}

/// Pod and claim were both recreated between the first observation and the deletion, and must stay.
#[tokio::test(start_paused = true)]
async fn others_have_taken_the_names() {
    let world = broken().await;
    let another = |store: &mut Store| {
        for (resource, name) in [
            ("pods", "zk-server-2-0"),
            ("persistentvolumeclaims", "data-zk-server-2-0"),
        ] {
            store.change(resource, name, |object| {
                object["metadata"]["uid"] = "another".into();
            });
        }
    };
    let delete = "delete persistentvolumeclaims/data-zk-server-2-0";
    world
        .api
        .fault(Trigger::Once(delete), ApiFault::Meanwhile(another));
    let outcome = world.zk("replace zk --id 2 --yes --timeout 20s").await;
    insta::assert_snapshot!(outcome.stderr, @r"
    server 2 (node node-2): connection refused; in sync, with all data: 1 and 3
      delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    delete the disk and the pod of server 2
      looking again: Error from server (Conflict): Precondition failed: UID in precondition
    waiting: server 2 is not in sync with the leader yet: connection refused
    error: could not replace server 2 of ensemble zk in time: server 2 is not in sync with the leader yet: connection refused (timed out after 20s)
    hint: kubectl zk status zk -n default
    hint: run the same command again to continue
    ");
    assert_eq!(disk(&world, 2), "another");
    assert_eq!(pods(&world)[&2], "another");
}

/// A field conflict is reported before any change, and overridden only on request.
#[tokio::test(start_paused = true)]
async fn a_field_conflict_needs_force() {
    let world = ensemble(3, 0).await;
    let owned = ApiFault::FieldConflict("kubectl-edit", ".metadata.annotations");
    world
        .api
        .fault(Trigger::Always("patch services/zk-client"), owned);
    let before = pods(&world);
    let refused = updated(&world, "--service-annotation a/b=c --memory 2Gi").await;
    insta::assert_snapshot!(refused.failed().stderr, @r#"
    Error from server (Conflict): service/zk-client: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .metadata.annotations
    hint: take the fields over with --force-conflicts, or leave them to their manager
    "#);
    assert_eq!(done(&world), "");
    let taken = updated(
        &world,
        "--service-annotation a/b=c --memory 2Gi --force-conflicts",
    )
    .await;
    insta::assert_snapshot!(without_hash(&taken.succeeded().stderr), @r"
    (1 of 6) save the settings: config.initLimit: 10 (default) -> 19 (default), memory: 1Gi -> 2Gi, serviceAnnotations.a/b: <none> -> c
    (2 of 6) apply service/zk-client, configmap/zk-config-HASH, statefulset.apps/zk-server-2
    (3 of 6) restart server 2
    (4 of 6) apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    (5 of 6) restart server 3
    (6 of 6) restart server 1, the leader
    configmap/zk-config-HASH deleted: no server runs it any more
    ensemble/zk updated
    ");
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
    let forced = done(&world);
    let forced = forced.lines().filter(|line| line.contains("force=true"));
    assert_eq!(forced.count(), 5);
}

/// Changes the intent as `kubectl zk update --cpu 1` would.
fn more_cpu(store: &mut Store) {
    store.change("configmaps", "zk", |map| {
        let text = map["data"]["ensemble.json"].as_str().unwrap();
        let memory = "\"memory\": ";
        let text = text.replace(memory, &format!("\"cpu\": \"1\",\n  {memory}"));
        map["data"]["ensemble.json"] = text.into();
        map["metadata"]["resourceVersion"] = "another".into();
    });
}

/// The number of the request that writes the intent.
pub(super) async fn when_it_writes(flags: &str) -> usize {
    let world = ensemble(3, 0).await;
    updated(&world, flags).await.succeeded();
    let log = world.api.log();
    let numbered = log.lines().enumerate();
    let mut found = numbered.filter(|(_, line)| line.starts_with("patch configmaps/zk field"));
    // The first write announces the change.
    found.nth(1).unwrap().0 + 1
}

/// An edit between the first observation and the write of the intent is not reverted.
#[tokio::test(start_paused = true)]
async fn the_intent_was_changed_before_it_is_written() {
    let flags = "--memory 2Gi -q";
    let writes = when_it_writes(flags).await;
    for number in [20, writes - 10, writes - 1, writes] {
        let world = ensemble(3, 0).await;
        let meanwhile = ApiFault::Meanwhile(more_cpu);
        world.api.fault(Trigger::At(number), meanwhile);
        let before = pods(&world);
        let outcome = updated(&world, flags).await;
        let why = "someone else changed the ensemble's intent while this command was running";
        assert!(
            outcome.failed().stderr.contains(why),
            "at {number}: {outcome}"
        );
        assert!(
            kept(&world, "ensemble.json").contains("\"cpu\""),
            "at {number}"
        );
        assert_eq!(pods(&world), before);
    }
}

/// A later edit wins: no further server is restarted for the older desired state.
#[tokio::test(start_paused = true)]
async fn the_intent_was_changed_while_it_rolls() {
    let world = ensemble(3, 0).await;
    let eviction = Trigger::Once("create pods/zk-server-2-0/eviction");
    world.api.fault(eviction, ApiFault::Meanwhile(more_cpu));
    let before = pods(&world);
    let outcome = updated(&world, "--memory 2Gi").await;
    insta::assert_snapshot!(without_hash(&outcome.failed().stderr), @r"
    (1 of 6) save the settings: config.initLimit: 10 (default) -> 19 (default), memory: 1Gi -> 2Gi
    (2 of 6) apply configmap/zk-config-HASH, statefulset.apps/zk-server-2
    (3 of 6) restart server 2
    error: cannot update ensemble zk: someone else changed the ensemble's intent while this command was running
    hint: kubectl zk status zk -n default
    ");
    assert_eq!(restarted(&world, &before), [2]);
    updated(&world, "").await.succeeded();
    let pod = world.api.object("pods", "zk-server-3-0").unwrap();
    let resources = &pod["spec"]["containers"][0]["resources"];
    assert_eq!(
        resources["requests"],
        serde_json::json!({"cpu": "1", "memory": "2Gi"})
    );
}

/// One update wins, and the other fails before it changes anything.
#[tokio::test(start_paused = true)]
async fn two_updates_at_once() {
    let world = ensemble(3, 0).await;
    let (one, other) = tokio::join!(
        updated(&world, "--memory 2Gi -q"),
        updated(&world, "--cpu 1 -q")
    );
    let told = [&one, &other].map(|it| it.stderr.contains("it is being updated (since "));
    assert_ne!(told[0], told[1], "{one}{other}");
    assert_eq!(updated(&world, "").await.stderr, "ensemble/zk unchanged\n");
}

/// The disruption budget would block the eviction forever, although a restart may be the fix.
#[tokio::test(start_paused = true)]
async fn an_unready_pod_is_deleted_instead_of_evicted() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("pods", "zk-server-2-0", |pod| {
            let since = pod["metadata"]["creationTimestamp"].clone();
            let ready = json!({"type": "Ready", "status": "False", "lastTransitionTime": since});
            pod["status"]["conditions"] = json!([ready]);
        });
    });
    let held_back = ApiFault::Status(429, "TooManyRequests");
    world.api.fault(
        Trigger::Always("create pods/zk-server-2-0/eviction"),
        held_back,
    );
    world.zk("restart zk --id 2").await.succeeded();
    assert!(done(&world).contains("delete pods/zk-server-2-0 uid=pods/zk-server-2-0#1\n"));
}
