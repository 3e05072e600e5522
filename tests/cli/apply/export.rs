//! `export`, and the defaults of the fields that a file omits.

use std::process::Command;

use insta::assert_snapshot;
use kubectl_zk::testing::differences;
use serde_json::Value;
use serde_json::json;

use crate::apply::applied;
use crate::apply::apply;
use crate::apply::with_file;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;

const OLD_IMAGE: &str = "docker.io/library/zookeeper:3.9.5";
const INTENT: &str = "/data/ensemble.json";
const RECORD: &str = "/metadata/annotations/kubectl-zk~1applied";

fn cluster() -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world
}

async fn created(flags: &str) -> World {
    let world = cluster();
    world
        .zk(format!("create zk {flags}").trim())
        .await
        .succeeded();
    world
}

fn stored(world: &World, pointer: &str) -> Value {
    let map = world.api.object("configmaps", "zk").unwrap();
    serde_json::from_str(map.pointer(pointer).unwrap().as_str().unwrap()).unwrap()
}

fn intent(world: &World) -> Value {
    stored(world, INTENT)
}

fn edit(world: &World, pointer: &str, change: impl FnOnce(&mut Value)) {
    let mut value = stored(world, pointer);
    change(&mut value);
    let write = |map: &mut Value| *map.pointer_mut(pointer).unwrap() = value.to_string().into();
    world.api.store(|it| it.change("configmaps", "zk", write));
}

fn put(world: &World, resource: &str, spec: &Value) {
    let object = json!({"metadata": {"name": "rule"}, "spec": spec});
    world.api.store(|it| it.put(resource, "default", object));
}

/// Gives the namespace other defaults for the CPU request and the NetworkPolicy.
fn restrict(world: &World) {
    let limit =
        json!({"type": "Container", "defaultRequest": {"cpu": "100m"}, "default": {"cpu": "200m"}});
    put(world, "limitranges", &json!({"limits": [limit]}));
    put(
        world,
        "networkpolicies",
        &json!({"podSelector": {}, "policyTypes": ["Ingress"]}),
    );
}

async fn exported(world: &World) -> Value {
    let said = world.zk("export zk -o json").await;
    serde_json::from_str::<Value>(&said.succeeded().stdout).unwrap()["spec"].take()
}

/// Returns all objects, without the record and the protection from pruning that `apply` adds.
fn objects(world: &World) -> Value {
    let mut all = json!({});
    world.api.store(|store| {
        for ((resource, _, name), mut object) in store.objects.clone() {
            let metadata = &mut object["metadata"];
            let mut annotations = metadata["annotations"]
                .as_object()
                .cloned()
                .unwrap_or_default();
            annotations.retain(|key, _| {
                !["kubectl-zk/applied", "kubectl-zk/apply-history"].contains(&key.as_str())
                    && !key.starts_with("argocd.")
            });
            metadata["annotations"] = annotations.into();
            metadata["resourceVersion"] = Value::Null;
            all[format!("{resource}/{name}")] = object;
        }
    });
    all
}

/// Asserts that applying the exported file changes no object, and returns the file.
async fn round_trip(world: &World) -> String {
    let before = objects(world);
    world.api.reset();
    let file = world.zk("export zk").await;
    assert_eq!(file.succeeded().stderr, "");
    assert_eq!(world.api.changes(), "");
    with_file(world, "apply", &file.stdout).await.succeeded();
    assert_eq!(differences(&before, &objects(world)), [], "{file}");
    assert_eq!(world.zk("export zk").await.stdout, file.stdout);
    file.stdout
}

async fn assert_writes_nothing(world: &World, spec: &str) {
    world.api.reset();
    apply(world, spec, "--yes").await.succeeded();
    assert_eq!(world.api.applied_changes(), "");
}

#[tokio::test(start_paused = true)]
async fn the_file_of_a_default_ensemble_has_only_the_image() {
    assert_snapshot!(round_trip(&created("").await).await, @r"
    apiVersion: kubectl-zk/v1
    kind: Ensemble
    metadata:
      name: zk
    spec:
      image: docker.io/library/zookeeper:3.9.7
    ");
}

/// Also asserts that the file creates the same ensemble in an empty namespace.
async fn round_trips(cases: &[&str]) {
    for flags in cases {
        let (world, empty) = (created(flags).await, cluster());
        with_file(&empty, "apply", round_trip(&world).await)
            .await
            .succeeded();
        assert_eq!(intent(&empty), intent(&world), "{flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_flags_of_servers_and_pods_survive_a_round_trip() {
    round_trips(&[
        "--ephemeral --cpu 0 --run-as-user none --anti-affinity none --metrics=false",
        "--cpu-limit 2 --memory 1024Mi --service-account zk",
        "--image zookeeper:3.8.4 --image-pull-policy Always --image-pull-secret b --image-pull-secret a \
         --storage 20Gi --storage-class fast --cpu 250m --memory 2Gi --heap 1Gi --jvm-flags=-Duser.timezone=UTC \
         --config tickTime=3000 --config extendedTypesEnabled=true --run-as-user 2000 --shutdown-delay 9s",
        "--anti-affinity required --topology-key rack --topology-spread zone --node-selector ssd=yes \
         --toleration * --toleration *:NoSchedule --toleration a --toleration a=b:NoExecute \
         --priority-class high --label v=1.10 --label e= --annotation a/b=null --pod-label on=off \
         --pod-annotation n=007",
    ])
    .await;
}

#[tokio::test(start_paused = true)]
async fn the_flags_of_network_and_security_survive_a_round_trip() {
    round_trips(&[
        "--network-policy=false --service-type NodePort",
        "--network-policy --allow-from apps",
        "--network-policy=isolated --service-type LoadBalancer --service-annotation a=b \
         --load-balancer-source-range 10.0.0.0/8",
        "--allow-from a=b,c=d --allow-from *:a=b --allow-from * --allow-from fd00::/8",
        "--tls --tls-name zk.example --tls-name 10.0.0.1 --require-auth sasl",
    ])
    .await;
}

#[tokio::test(start_paused = true)]
async fn users_certificates_and_the_schedule_are_exported_without_secrets() {
    let world = created("--tls --sasl").await;
    for line in [
        "user create zk app --path /app",
        "user passwd zk app",
        "tls client zk web --secret",
        "scale zk --replicas 3 --observers 1",
        "backup zk --schedule @daily --to pvc/backups --image zk:1 --keep 3",
    ] {
        let claim = json!({"metadata": {"name": "backups"}, "spec": {}});
        world
            .api
            .store(|it| it.put("persistentvolumeclaims", "default", claim));
        world.zk(&format!("{line} --yes")).await.succeeded();
    }
    round_trip(&world).await;
    let expected = json!({
        "observers": 1, "image": intent(&world)["image"], "tls": "both", "sasl": true,
        "users": [{"name": "app", "paths": ["/app"]}],
        "clientCertificates": [{"name": "web"}],
        "backup": {"schedule": "@daily", "to": "pvc/backups", "keep": 3, "image": "zk:1"},
    });
    assert_eq!(exported(&world).await, expected);
}

#[tokio::test(start_paused = true)]
async fn a_scaled_ensemble_keeps_its_bootstrap_members() {
    let world = created("").await;
    world.zk("scale zk --replicas 5 --yes").await.succeeded();
    assert!(round_trip(&world).await.contains("replicas: 5"));
    assert_eq!(intent(&world)["founders"], 3);
}

#[tokio::test(start_paused = true)]
async fn the_settings_of_2efd1db_survive_a_round_trip() {
    let tar = ["xzOf", "tests/releases/2efd1db/backup.tgz", "manifest.json"];
    let manifest = Command::new("tar").args(tar).output().unwrap().stdout;
    let mut manifest: Value = serde_json::from_slice(&manifest).unwrap();
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    world
        .zk("create zk --replicas 1 --storage 1Gi --network-policy=false")
        .await
        .succeeded();
    edit(&world, INTENT, |it| *it = manifest["ensemble"].take());
    round_trip(&world).await;
    let expected = json!({
        "replicas": 1, "image": "zookeeper:3.9.5", "storage": "1Gi", "cpu": "0", "memory": "512Mi",
        "config": {"preAllocSize": "8", "snapCount": "12", "snapshot.compression.method": "gz"},
        "networkPolicy": "false", "metrics": true,
    });
    assert_eq!(exported(&world).await, expected);
}

#[tokio::test(start_paused = true)]
async fn the_ensemble_that_f68acf43_adopted_survives_a_round_trip() {
    let world = created("--tls --sasl --storage 1Gi --storage-class standard").await;
    let objects =
        std::fs::read_to_string("tests/releases/f68acf43/ensemble/objects.jsonl").unwrap();
    for line in objects.lines() {
        let object: Value = serde_json::from_str(line).unwrap();
        if let Some(text) = object.pointer(INTENT).and_then(Value::as_str) {
            edit(&world, INTENT, |it| {
                *it = serde_json::from_str(text).unwrap();
            });
        } else if ["zk-user-kafka", "zk-user-solr"]
            .contains(&object["metadata"]["name"].as_str().unwrap())
        {
            world.api.store(|it| it.put("secrets", "default", object));
        }
    }
    let file = round_trip(&world).await;
    for part in [
        "storageClass: standard",
        "shutdownDelay: 1s",
        "name: kafka",
        "name: solr",
    ] {
        assert!(file.contains(part), "{file}");
    }
    assert_eq!(intent(&world)["adoption"]["phase"], "done");
}

#[tokio::test(start_paused = true)]
async fn an_unfinished_adoption_is_exported_once_it_is_finished() {
    let world = created("").await;
    crate::adopt::committed(&world);
    let said = world.zk("export zk").await;
    assert!(
        said.failed()
            .stderr
            .contains("kubectl zk adopt old --name zk"),
        "{said}"
    );
    world.zk("adopt old --name zk").await.succeeded();
    round_trip(&world).await;
}

#[tokio::test(start_paused = true)]
async fn a_tls_migration_is_exported_with_its_goal() {
    let world = created("--tls").await;
    for (goal, expected) in [("only", json!("only")), ("off", Value::Null)] {
        edit(&world, INTENT, |it| {
            it["security"] = json!({"tls": "connecting", "tlsGoal": goal});
        });
        assert_eq!(exported(&world).await["tls"], expected);
    }
}

#[tokio::test(start_paused = true)]
async fn export_warns_of_values_that_need_an_edit() {
    let world = created("--jvm-flags=-Dagent.token=abc").await;
    edit(&world, INTENT, |it| {
        it["config"] = json!({"tickTime": "fast"});
    });
    let said = world.zk("export zk").await;
    for part in [
        "edit the file before you apply it",
        "tickTime must be a number",
        "spec.jvmFlags has a literal value",
    ] {
        assert!(said.succeeded().stderr.contains(part), "{said}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_ensemble_gets_the_defaults_of_its_namespace_as_with_create() {
    let (by_flags, by_file) = (cluster(), cluster());
    restrict(&by_flags);
    restrict(&by_file);
    by_flags.zk("create zk").await.succeeded();
    apply(&by_file, "", "--yes").await.succeeded();
    assert_eq!(intent(&by_file), intent(&by_flags));
    assert_eq!(intent(&by_file)["networkPolicyMode"], "isolated");
    assert_writes_nothing(&by_file, "").await;
    round_trip(&by_flags).await;
}

#[tokio::test(start_paused = true)]
async fn a_change_of_the_namespace_does_not_change_the_defaults() {
    for spec in ["", "networkPolicy: auto", "allowFrom: [apps]"] {
        let world = applied(spec).await;
        restrict(&world);
        assert_writes_nothing(&world, spec).await;
    }
}

#[tokio::test(start_paused = true)]
async fn removed_fields_return_to_their_defaults() {
    let spec = format!(
        "image: '{OLD_IMAGE}', cpu: 1, memory: 2Gi, networkPolicy: false, metrics: true, \
         shutdownDelay: 9s, config: {{tickTime: 3000}}, podLabels: {{a: b}}, serviceAccount: zk"
    );
    let world = applied(&spec).await;
    apply(&world, "", "--yes --force").await.succeeded();
    assert_eq!(intent(&world), intent(&created("").await));
    assert_writes_nothing(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn a_manual_update_of_omitted_fields_is_undone() {
    let world = applied("").await;
    let before = intent(&world);
    let flags = "--cpu 0 --memory 2Gi --network-policy=false --config tickTime=3000 --yes";
    world
        .zk(&format!("update zk --image mirror/zookeeper:3.9.7 {flags}"))
        .await
        .succeeded();
    apply(&world, "", "--yes --force").await.succeeded();
    assert_eq!(intent(&world), before);
}

#[tokio::test(start_paused = true)]
async fn the_defaults_of_another_plugin_version_are_kept() {
    let world = applied("").await;
    let update = "update zk --image zookeeper:3.9.7 --memory 768Mi --shutdown-delay 9s --yes";
    world.zk(update).await.succeeded();
    let before = intent(&world);
    edit(&world, RECORD, |it| {
        for key in ["image", "memory", "shutdownDelaySeconds"] {
            it["defaults"][key] = before[key].clone();
        }
    });
    // The configuration follows the heap, and the new ConfigMap lacks only the marks for Argo CD.
    world.api.reset();
    apply(&world, "", "--yes").await.succeeded();
    assert_eq!(
        world.api.applied_changes(),
        "patch configmaps/zk-config-HASH fieldManager=kubectl-zk\n"
    );
    assert_writes_nothing(&world, "").await;
    apply(&world, "memory: 1Gi", "--yes").await.succeeded();
    assert_eq!(intent(&world)["image"], before["image"]);
    assert!(round_trip(&world).await.contains("memory: 1Gi"));
}

#[tokio::test(start_paused = true)]
async fn the_first_apply_keeps_an_omitted_image_class_and_policy() {
    let flags = format!("--image {OLD_IMAGE} --storage-class fast --network-policy=false --cpu 0");
    let world = created(&flags).await;
    let before = intent(&world);
    apply(&world, "", "--yes").await.succeeded();
    assert_eq!(intent(&world), before);
    assert_writes_nothing(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn retained_disks_keep_an_omitted_image() {
    let world = created(&format!("--image {OLD_IMAGE}")).await;
    world.zk("delete zk --yes").await.succeeded();
    apply(&world, "", "--yes").await.succeeded();
    assert_eq!(intent(&world)["image"], OLD_IMAGE);
    assert_writes_nothing(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_from_a_backup_keeps_an_omitted_image() {
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    world
        .zk("create zk --from tests/releases/2efd1db/backup.tgz")
        .await
        .succeeded();
    apply(&world, "replicas: 1, storage: 1Gi", "--yes")
        .await
        .succeeded();
    assert_eq!(intent(&world)["image"], OLD_IMAGE);
    round_trip(&world).await;
}

#[tokio::test(start_paused = true)]
async fn a_removed_class_means_the_default_of_the_cluster() {
    let world = applied("storageClass: fast").await;
    for (default, hint) in [
        (None, "`storageClass: fast`"),
        (Some("standard"), "--replace-disks"),
    ] {
        world.api.store(|it| it.default_class = default);
        let said = apply(&world, "", "--yes").await;
        assert!(said.failed().stderr.contains(hint), "{said}");
        assert_writes_nothing(&world, "storageClass: fast").await;
    }
    world.api.store(|it| it.default_class = Some("fast"));
    apply(&world, "", "--yes").await.succeeded();
    world.api.store(|it| it.default_class = Some("standard"));
    assert_writes_nothing(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn fields_that_cannot_change_are_refused_with_the_value_to_keep() {
    for (first, second, remedy) in [
        ("", "ephemeral: true", "ephemeral: false"),
        ("ephemeral: true", "", "ephemeral: true"),
        ("", "runAsUser: none", "runAsUser: 1000"),
        ("runAsUser: 2000", "", "runAsUser: 2000"),
    ] {
        let world = applied(first).await;
        let said = apply(&world, second, "--yes --force --replace-disks").await;
        assert!(
            said.failed().stderr.contains(&format!("set `{remedy}`")),
            "{said}"
        );
        assert_eq!(world.api.applied_changes(), "");
        apply(&world, remedy, "--yes").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn unreadable_defaults_are_refused_until_they_are_discarded() {
    let world = applied("").await;
    edit(&world, RECORD, |it| {
        it["defaults"]["memory"] = "much".into();
    });
    let said = apply(&world, "", "--yes").await;
    assert!(
        said.failed()
            .stderr
            .contains("kubectl annotate configmap zk kubectl-zk/applied-"),
        "{said}"
    );
    let discard = |map: &mut Value| {
        map["metadata"]["annotations"]
            .as_object_mut()
            .unwrap()
            .remove("kubectl-zk/applied");
    };
    world.api.store(|it| it.change("configmaps", "zk", discard));
    apply(&world, "", "--yes").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn reverting_a_stalled_image_returns_to_the_recorded_default() {
    let world = created(&format!("--image {OLD_IMAGE}")).await;
    apply(&world, "", "--yes").await.succeeded();
    world.api.fault(
        Trigger::Always("create pods/zk-server-"),
        ApiFault::Forbidden,
    );
    apply(&world, "image: 'mirror/zookeeper:3.9.5'", "--yes")
        .await
        .failed();
    world.api.reset();
    assert_eq!(intent(&world)["image"], "mirror/zookeeper:3.9.5");
    apply(&world, "", "--yes").await.succeeded();
    assert_eq!(intent(&world)["image"], OLD_IMAGE);
}

#[tokio::test(start_paused = true)]
async fn openshift_assigns_an_omitted_user() {
    let world = cluster();
    world
        .api
        .store(|it| it.groups = vec!["apps", "security.openshift.io"]);
    apply(&world, "", "-n team").await.succeeded();
    let said = world.zk("export zk -n team").await;
    assert!(
        said.succeeded().stdout.contains("runAsUser: none"),
        "{said}"
    );
    world.api.reset();
    apply(&world, "", "-n team").await.succeeded();
    assert_eq!(world.api.applied_changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_harmful_setting_of_an_earlier_release_survives_a_round_trip() {
    let world = created("").await;
    edit(&world, INTENT, |it| {
        it["config"] = json!({"preAllocSize": "67108864"});
    });
    assert!(round_trip(&world).await.contains("67108864"));
}
