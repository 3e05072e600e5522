//! `status` after an adoption, and the commands that it prints.

use serde_json::Value;
use serde_json::json;

use crate::adopt::adopted;
use crate::adopt::findings;
use crate::fake::World;
use crate::fake::members::Members;
use crate::fake::objects::Store;

const SLICE: &str = "old-headless-kubectl-zk";

fn set(world: &World, (resource, name): (&str, &str), path: &str, value: Value) {
    let change = |object: &mut Value| *path.split('.').fold(object, |it, key| &mut it[key]) = value;
    world
        .api
        .store(|store| store.change(resource, name, change));
}

/// Leaves the intent as `create --from` writes it.
fn forget_record(store: &mut Store) {
    store.change("configmaps", "zk", |intent| {
        let text = &mut intent["data"]["ensemble.json"];
        let mut settings: Value = serde_json::from_str(text.as_str().unwrap()).unwrap();
        settings
            .as_object_mut()
            .unwrap()
            .remove("adoption")
            .unwrap();
        *text = settings.to_string().into();
    });
}

async fn adopter(has_record: bool) -> World {
    let world = adopted().await;
    if !has_record {
        world.api.store(forget_record);
    }
    world
}

/// Runs a printed line, and imitates `kubectl label` and `kubectl annotate`.
async fn type_line(world: &World, line: &str) {
    for command in line.split(" && ") {
        let mark = |object: &str, field: &str, pair: &str| {
            let ((kind, name), (key, value)) = (
                object.split_once('/').unwrap(),
                pair.split_once('=').unwrap(),
            );
            world.api.store(|store| {
                store.change(&format!("{kind}s"), name, |it| {
                    it["metadata"][field][key] = value.into();
                });
            });
        };
        match &command.split(' ').collect::<Vec<_>>()[..] {
            ["kubectl", "label", objects @ .., pair, "-n", "default"] => {
                for object in objects {
                    mark(object, "labels", pair);
                }
            }
            [
                "kubectl",
                "annotate",
                "--overwrite",
                "configmap",
                "zk",
                pairs @ ..,
                "-n",
                "default",
            ] => {
                for pair in pairs {
                    mark("configmap/zk", "annotations", pair);
                }
            }
            _ => {
                world
                    .zk(command.strip_prefix("kubectl zk ").unwrap())
                    .await
                    .succeeded();
            }
        }
    }
}

/// Asserts that the first finding has this text, and that its fix restores all names.
async fn assert_heals(world: &World, text: &str) {
    assert_ne!(
        world.zk("status zk --exit-code").await.exit.code(),
        0,
        "{text}"
    );
    assert!(
        world.zk("status -A").await.stdout.contains("degraded"),
        "{text}"
    );
    let found = findings(world).await;
    let first = found.lines().next().unwrap();
    assert!(first.contains(text), "{text}: {found}");
    type_line(world, first.rsplit(" | ").next().unwrap()).await;
    assert_eq!(
        findings(world).await,
        "inherited-names | info | it inherited these names from old: old, old-headless, old-0.old-headless, old-1.old-headless, old-2.old-headless | -\n",
        "{text}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_broken_route_is_healed_with_or_without_the_record() {
    let closed = || json!([{"port": 2181, "targetPort": "zk"}]);
    for has_record in [true, false] {
        for (changed, path, value, broken) in [
            ("old", "spec.selector", json!({"app": "old"}), "old"),
            (
                "old",
                "spec.selector",
                json!({"name": "zookeeper-pod"}),
                "old",
            ),
            ("old", "spec.ports", closed(), "old"),
            (
                "old-headless",
                "spec.selector",
                json!({"app": "old"}),
                "old-headless",
            ),
            ("zk-inherited", "spec.ports", closed(), "old-headless"),
            (
                "zk-inherited",
                "spec.clusterIP",
                json!("10.96.9.9"),
                "old-headless",
            ),
        ] {
            let world = adopter(has_record).await;
            set(&world, ("services", changed), path, value);
            assert_heals(
                &world,
                &format!("critical | Service {broken}, which it inherited from old, no longer"),
            )
            .await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn deleted_inherited_objects_are_recreated() {
    let world = adopted().await;
    for (resource, name, text) in [
        ("services", "old", "was deleted"),
        ("services", "old-headless", "was deleted"),
        ("services", "zk-inherited", "Service old-headless, "),
        ("endpoints", "old-headless", "Service old-headless, "),
        ("endpointslices", SLICE, "Service old-headless, "),
    ] {
        world.api.store(|store| store.remove(resource, name));
        world.zk("adopt old --dry-run").await.succeeded();
        assert_heals(&world, text).await;
    }
    set(
        &world,
        ("services", "old"),
        "spec.ports",
        json!([{"port": 80}]),
    );
    assert_heals(&world, "Service old, ").await;
}

#[tokio::test(start_paused = true)]
async fn a_retired_name_is_neither_reported_nor_restored() {
    let world = adopted().await;
    world.api.store(|store| store.remove("services", "old"));
    type_line(&world, findings(&world).await.split('`').nth(1).unwrap()).await;
    world.zk("status zk --exit-code").await.succeeded();
    world.zk("adopt old").await.succeeded();
    assert_eq!(world.api.object("services", "old"), None);
}

#[tokio::test(start_paused = true)]
async fn services_that_were_deleted_by_label_return_only_on_request() {
    let world = adopted().await;
    for name in ["old", "old-headless", "zk-inherited"] {
        world.api.store(|store| store.remove("services", name));
    }
    world.zk("adopt old").await.succeeded();
    world.zk("status zk --exit-code").await.succeeded();
    assert_eq!(world.api.object("services", "old"), None);
    let found = findings(&world).await;
    type_line(&world, found.trim().rsplit(" | ").next().unwrap()).await;
    assert!(
        findings(&world)
            .await
            .contains("from old: old, old-headless, ")
    );
}

#[tokio::test(start_paused = true)]
async fn a_new_ensemble_may_have_the_old_names() {
    let world = adopted().await;
    set(
        &world,
        ("services", "old"),
        "metadata.labels",
        json!({"app.kubernetes.io/managed-by": "kubectl-zk"}),
    );
    set(
        &world,
        ("services", "old"),
        "spec.selector",
        json!({"app": "new"}),
    );
    world.zk("status zk --exit-code").await.succeeded();
    start_source(&world);
    set(
        &world,
        ("statefulsets", "old"),
        "metadata.labels",
        json!({}),
    );
    type_line(&world, findings(&world).await.split('`').nth(1).unwrap()).await;
    assert_eq!(findings(&world).await, "");
}

#[tokio::test(start_paused = true)]
async fn without_the_record_recreated_and_deleted_services_are_noticed() {
    let world = adopter(false).await;
    set(&world, ("services", "old"), "metadata.labels", json!({}));
    set(
        &world,
        ("services", "old"),
        "spec.selector",
        json!({"app": "old"}),
    );
    assert_heals(&world, "the repair takes over service/old").await;
    world.api.store(forget_record);
    world
        .api
        .store(|store| store.remove("services", "old-headless"));
    assert!(
        findings(&world)
            .await
            .contains("warning | the headless Service")
    );
}

fn start_source(world: &World) {
    let pod = json!({"containers": [{"name": "zookeeper", "image": "zookeeper:3.9", "ports": [{"containerPort": 2181}]}]});
    set(world, ("statefulsets", "old"), "spec.template.spec", pod);
    set(world, ("statefulsets", "old"), "spec.replicas", json!(1));
}

#[tokio::test(start_paused = true)]
async fn both_statuses_report_a_source_that_was_started_again() {
    for (has_record, is_recreated) in [(true, false), (true, true), (false, false), (false, true)] {
        let world = adopter(has_record).await;
        start_source(&world);
        if is_recreated {
            set(
                &world,
                ("statefulsets", "old"),
                "metadata.labels",
                json!({}),
            );
        }
        let said = world.zk("status old -o json").await;
        assert!(
            said.stdout
                .contains("it was adopted as ensemble zk, and was started again"),
            "{said}"
        );
        assert_heals(&world, "ensemble old, which it adopted, was started again").await;
        assert_eq!(
            world.api.object("statefulsets", "old").unwrap()["spec"]["replicas"],
            0
        );
    }
}

#[tokio::test(start_paused = true)]
async fn tls_only_warns_of_the_names_that_it_closes() {
    for has_record in [true, false] {
        let world = adopter(has_record).await;
        let said = world.zk("update zk --tls=only --yes --force").await;
        assert!(
            said.succeeded()
                .stderr
                .contains("will serve no client: old, old-headless;"),
            "{said}"
        );
        if has_record {
            assert_heals(&world, "warning | TLS mode only has closed").await;
        } else {
            type_line(&world, findings(&world).await.split('`').nth(1).unwrap()).await;
            assert_eq!(findings(&world).await, "");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_egress_policy_for_the_old_pods_is_reported_until_a_rule_admits_the_new_ones() {
    let world = adopted().await;
    let add = |name: &str, rule: &Value| {
        let spec = json!({"podSelector": {"matchLabels": {"app": "solr"}}, "policyTypes": ["Egress"], "egress": [rule]});
        let policy = json!({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": name}, "spec": spec});
        world
            .api
            .store(|store| store.put("networkpolicies", "default", policy));
    };
    add(
        "solr",
        &json!({"to": [{"podSelector": {"matchLabels": {"app": "old"}}}]}),
    );
    let found = findings(&world).await;
    assert!(
        found.contains("warning | NetworkPolicy solr lets clients"),
        "{found}"
    );
    let patch: Value = serde_json::from_str(found.split('\'').nth(1).unwrap()).unwrap();
    add("more", &patch[0]["value"]);
    world.zk("status zk --exit-code").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn unreadable_pod_names_raise_no_alarm_and_are_not_replaced() {
    let world = adopter(false).await;
    let records = || world.api.object("endpointslices", SLICE).unwrap()["endpoints"].take();
    let before = records();
    world.api.store(|store| store.remove("statefulsets", "old"));
    world.api.deny("list endpointslices.discovery.k8s.io");
    world.zk("status zk --exit-code").await.succeeded();
    let said = world.zk("check zk -o json").await;
    assert!(said.stdout.contains("list endpointslices"), "{said}");
    world.zk("adopt old").await.succeeded();
    assert_eq!(records(), before);
    world.api.store(|store| {
        store.remove("services", "old-headless");
        store.remove("endpointslices", SLICE);
    });
    world.zk("adopt old").await.succeeded();
    assert_eq!(records()[0]["hostname"], "old-0");
}

#[tokio::test(start_paused = true)]
async fn the_list_counts_only_members_as_ready() {
    let world = World::default();
    world.servers.set_members(Members::new(5, 0, 1));
    world.zk("create zk --replicas 5").await.succeeded();
    world.servers.set_members(Members::new(3, 0, 1));
    let said = world.zk("status").await;
    assert!(said.stdout.contains(" 3/3 "), "{said}");
}
