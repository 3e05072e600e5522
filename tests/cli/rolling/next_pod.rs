//! No verb stops a serving server for a pod that is known not to start.

use std::time::Duration;

use serde_json::Value;
use serde_json::json;

use crate::apply::applied;
use crate::apply::apply;
use crate::apply::pod_starts;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::objects::Store;
use crate::rolling::admission::admit;
use crate::rolling::admission::refuses;
use crate::rolling::admission::succeeds_with;
use crate::rolling::ensemble;

const VARIABLE: &str = "containers: [{name: zookeeper, env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}]}]";
const MOUNT: &str = "containers: [{name: zookeeper, volumeMounts: [{name: v, mountPath: /v}]}]";
const AS_ROOT: &str = "initContainers: [{name: owner, image: i, securityContext: {runAsUser: 0}}]";
const MISSING: &str = "Secret s, which does not exist";
const NO_NODE: &str = "fits no present node";

/// Updates to a pod template with these fields in its `spec`.
async fn update(world: &World, spec: &str, flags: &str) -> Outcome {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, format!("spec: {{{spec}}}")).unwrap();
    let path = file.path().display();
    Box::pin(world.zk(&format!("update zk --pod-template {path} {flags}"))).await
}

fn put(world: &World, resource: &str, name: &str, field: &str) {
    let object = json!({"metadata": {"name": name}, field: {"k": "dg=="}});
    world.api.store(|it| it.put(resource, "default", object));
}

fn delete_secret(store: &mut Store) {
    store.remove("secrets", "s");
}

async fn with_secret(voters: u8) -> World {
    let world = ensemble(voters, 0).await;
    put(&world, "secrets", "s", "data");
    update(&world, VARIABLE, "").await.succeeded();
    world
}

#[track_caller]
fn assert_says(outcome: &Outcome, text: &str) {
    assert!(outcome.stderr.contains(text), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn a_template_that_cannot_start_is_refused() {
    let world = ensemble(1, 0).await;
    put(&world, "secrets", "other", "data");
    put(&world, "configmaps", "c", "data");
    let volume = |source: &str| format!("{MOUNT}, volumes: [{{name: v, {source}}}]");
    for (spec, text) in [
        (VARIABLE.to_owned(), "secret generic s --from-file k=FILE"),
        (volume("secret: {secretName: s}"), MISSING),
        (
            volume("secret: {secretName: zk-client-tls}"),
            "Secret zk-client-tls",
        ),
        (
            VARIABLE.replace("s, key: k", "other, key: x"),
            "key x of Secret other",
        ),
        (
            VARIABLE.replace("s, key: k", "zk-identity, key: x"),
            "key x of Secret zk-identity",
        ),
        (
            volume("projected: {sources: [{configMap: {name: c, items: [{key: x, path: p}]}}]}"),
            "key x of ConfigMap c",
        ),
        (
            "initContainers: [{name: i, image: i, envFrom: [{configMapRef: {name: d}}]}]"
                .to_owned(),
            "ConfigMap d",
        ),
        (AS_ROOT.to_owned(), "runAsNonRoot: false"),
        (AS_ROOT.replace("initC", "c"), "container owner"),
    ] {
        for flags in ["--dry-run", "--dry-run=server", "--force"] {
            world.api.reset();
            assert_says(update(&world, &spec, flags).await.failed(), text);
            assert_eq!(world.api.applied_changes(), "");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_template_that_can_start_passes() {
    let world = ensemble(1, 0).await;
    put(&world, "configmaps", "s", "binaryData");
    let volume = |source: &str| format!("{MOUNT}, volumes: [{{name: v, {source}}}]");
    for spec in [
        VARIABLE.replace("key: k", "key: k, optional: true"),
        "volumes: [{name: unmounted, secret: {secretName: s}}]".to_owned(),
        volume("configMap: {name: s, items: [{key: k, path: p}]}"),
        AS_ROOT.replace(": 0", ": 0, runAsNonRoot: false"),
    ] {
        update(&world, &spec, "").await.succeeded();
    }
    let issued = volume("secret: {secretName: zk-client-tls}");
    update(&world, &issued, "--tls --dry-run").await.succeeded();
    admit(&world, |pod| {
        pod["spec"]["securityContext"]["runAsNonRoot"] = false.into();
        None
    });
    update(&world, AS_ROOT, "").await.succeeded();
    world.api.deny("create pods");
    world.zk("restart zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_file_may_use_the_secret_of_a_user_that_it_adds() {
    let world = applied("sasl: true").await;
    let template = VARIABLE.replace("s, key: k", "zk-user-app, key: password");
    let spec = format!("sasl: true, users: [{{name: app}}], podTemplate: {{spec: {{{template}}}}}");
    apply(&world, &spec, "--yes").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn every_verb_notices_a_deleted_secret() {
    let world = with_secret(3).await;
    for line in ["update zk --sasl", "update zk --memory 2Gi"] {
        world.zk(line).await.succeeded();
    }
    world.api.store(Store::add_storage_classes);
    world.api.store(delete_secret);
    for line in [
        "restart zk",
        "replace zk --id 2",
        "update zk --memory 3Gi",
        "update zk --undo",
        "update zk --tls",
        "update zk --storage-class fast --replace-disks",
        "user create zk app",
        "user passwd zk --superuser",
        "restore zk --from tests/cli/restore/zk.tgz --confirm zk",
    ] {
        for flag in ["--dry-run", "--yes"] {
            refuses(&world, &format!("{line} {flag}"), MISSING).await;
        }
    }
    for flags in [
        "--service-type NodePort --network-policy=open",
        "--unset pod-template",
    ] {
        world.zk(&format!("update zk {flags}")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_pods_that_replace_serving_ones_are_judged() {
    let world = ensemble(3, 0).await;
    world.api.store(|it| {
        it.change("statefulsets", "zk-server-3", |set| {
            set["spec"]["template"]["spec"]["containers"][0]["envFrom"] =
                json!([{"secretRef": {"name": "s"}}]);
        });
    });
    refuses(&world, "restart zk", MISSING).await;
    world.zk("restart zk --id 2").await.succeeded();
    world.servers.set_behaviour(3, Behaviour::Refuses);
    world.zk("restart zk --id 3").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_secret_that_disappears_stops_the_rollout() {
    let world = with_secret(3).await;
    let before = pod_starts(&world);
    world.api.fault(
        Trigger::Once("create pods/zk-server-2-0/eviction"),
        ApiFault::Meanwhile(delete_secret),
    );
    assert_says(world.zk("restart zk").await.failed(), MISSING);
    assert!(pod_starts(&world) < before + 3);
    put(&world, "secrets", "s", "data");
    world.zk("restart zk").await.succeeded();
    assert_eq!(pod_starts(&world), before + 3);
}

#[tokio::test(start_paused = true)]
async fn a_release_waits_for_the_secret_with_all_servers_up() {
    let world = applied("").await;
    let arrive = async {
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(pod_starts(&world), 3);
        put(&world, "secrets", "s", "data");
    };
    let spec = format!("podTemplate: {{spec: {{{VARIABLE}}}}}");
    let (outcome, ()) = tokio::join!(apply(&world, &spec, "--release 2"), arrive);
    assert_says(outcome.succeeded(), "waiting for it");
}

#[tokio::test(start_paused = true)]
async fn a_check_without_the_right_is_named_once() {
    let world = with_secret(3).await;
    for request in ["get secrets/s", "list nodes"] {
        world
            .api
            .fault(Trigger::Always(request), ApiFault::Forbidden);
    }
    let outcome = world.zk("update zk --memory 2Gi").await;
    for text in ["Secret s is skipped", "(list nodes)"] {
        assert_eq!(
            outcome.succeeded().stderr.matches(text).count(),
            1,
            "{outcome}"
        );
    }
}

fn put_node(world: &World, name: &str, spec: &Value) {
    let node = json!({
        "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
        "spec": spec,
        "status": {"allocatable": {"memory": "8Gi", "cpu": "4"}, "conditions": [{"type": "Ready", "status": "True"}]},
    });
    world.api.store(|it| it.put("nodes", "", node));
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_fits_no_node_is_a_question_only_on_a_terminal() {
    let world = ensemble(1, 0).await;
    put_node(&world, "node-1", &json!({}));
    for flags in ["--memory 512Gi", "--cpu 50", "--node-selector a=b"] {
        world.api.reset();
        let line = format!("update zk {flags}");
        assert_says(world.zk_answering("n", &line).await.failed(), NO_NODE);
        let dry_run = world.zk_answering("n", &format!("{line} --dry-run")).await;
        assert_says(dry_run.succeeded(), NO_NODE);
        assert_eq!(world.api.applied_changes(), "");
    }
    succeeds_with(&world, "update zk --memory 512Gi", NO_NODE).await;
    world.zk_answering("y", "restart zk").await.succeeded();
    world
        .zk_answering("n", "update zk --memory 8Gi")
        .await
        .succeeded();
    put_node(&world, "node-1", &json!({"unschedulable": true}));
    let cordoned = world.zk_answering("n", "restart zk").await;
    assert_says(cordoned.failed(), NO_NODE);
    // No autoscaler removes a taint, so consent does not help.
    let taint = json!({"taints": [{"key": "a", "effect": "NoSchedule"}]});
    put_node(&world, "node-1", &taint);
    world.api.reset();
    let tainted = world.zk("restart zk --yes").await;
    assert_says(tainted.failed(), "kubectl zk update zk --toleration a -n");
    assert_eq!(world.api.applied_changes(), "");
    admit(&world, |pod| {
        pod["spec"]["tolerations"] = json!([{"key": "a", "operator": "Exists"}]);
        None
    });
    world.zk_answering("n", "restart zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_node_must_reach_the_disk_and_keep_the_servers_apart() {
    let world = ensemble(3, 0).await;
    for name in ["node-1", "node-2"] {
        put_node(&world, name, &json!({}));
    }
    let line = "update zk --dry-run --anti-affinity required";
    succeeds_with(&world, line, "server 3 fits no present node").await;
    world.api.store(|store| {
        for id in 1..=3 {
            let name = format!("node-{id}");
            let term = json!({"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]});
            let spec = json!({"nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}});
            store.put("persistentvolumes", "", json!({"metadata": {"name": name}, "spec": spec}));
            store.change("persistentvolumeclaims", &format!("data-zk-server-{id}-0"), |it| {
                it["spec"]["volumeName"] = name.into();
            });
        }
    });
    succeeds_with(
        &world,
        "restart zk --dry-run",
        "server 3 fits no present node",
    )
    .await;
    let replaced = world.zk("replace zk --id 3 --dry-run").await;
    assert!(!replaced.succeeded().stderr.contains(NO_NODE), "{replaced}");
}

#[tokio::test(start_paused = true)]
async fn no_claim_is_deleted_while_its_class_is_missing() {
    let world = ensemble(3, 0).await;
    let class = json!({"metadata": {"name": "other"}, "provisioner": "csi"});
    world.api.store(|it| it.put("storageclasses", "", class));
    world.api.reset();
    let refused = world.zk("replace zk --id 2 --yes").await;
    assert_says(refused.failed(), "--storage-class other --replace-disks");
    assert_eq!(world.api.applied_changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_timeout_offers_the_way_back() {
    let world = ensemble(1, 0).await;
    let set = |outcome| {
        world
            .api
            .store(|it| it.controllers.set_outcome("zk-server-1", outcome));
    };
    set(PodOutcome::Unschedulable("Insufficient memory"));
    for _ in 0..2 {
        let outcome = world.zk("update zk --memory 512Gi --timeout 20s").await;
        assert_says(&outcome, "in time");
        assert_says(&outcome, "to go back: kubectl zk update zk --undo");
    }
    set(PodOutcome::Runs);
    world.zk("update zk --undo").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_failed_agent_is_named() {
    for log in [
        "Error opening zip file or JAR manifest missing : /jmx/agent.jar\nError occurred during initialization of VM\nagent library failed to init: instrument\n",
        "Error occurred during initialization of VM\nFailed to find Premain-Class manifest attribute in /jmx/agent.jar\nagent library failed Agent_OnLoad: instrument\n",
    ] {
        let world = ensemble(1, 0).await;
        world.api.store(|it| {
            it.controllers
                .set_outcome("zk-server-1", PodOutcome::Ended(1, log));
        });
        assert_says(
            &world.zk("restart zk --timeout 20s").await,
            "/jmx/agent.jar",
        );
    }
}
