//! What the Helm chart needs from the plugin: its Role, its fields, and protection from pruning.

use std::fs;

use serde_json::Value;
use serde_json::json;

use crate::apply::applied;
use crate::apply::apply;
use crate::fake::World;
use crate::generated_pages::assert_generated;

const SYNC_OPTIONS: &str = "argocd.argoproj.io/sync-options";

#[tokio::test(start_paused = true)]
async fn the_rules_page_equals_rbac_apply() {
    let printed = World::default().zk("rbac apply").await;
    let (_, rules) = printed.succeeded().stdout.split_once("\nrules:").unwrap();
    assert!(!rules.contains("---"), "{rules}");
    let header = "# `make docs` copies these rules from `kubectl zk rbac apply`.";
    assert_generated("chart/rules.yaml", &format!("{header}\nrules:{rules}"));
}

/// Helm refuses an unknown field at once. The values are left to the plugin's own validation.
#[test]
fn the_values_schema_page_names_the_fields_of_the_file() {
    let read = |path| serde_json::from_slice::<Value>(&fs::read(path).unwrap()).unwrap();
    let file = read("docs/schemas/ensemble.schema.json");
    let fields = file["properties"]["spec"]["properties"]
        .as_object()
        .unwrap();
    let mut values = read("chart/values.schema.json");
    values["properties"]["spec"]["properties"] = fields.keys().map(|it| (it, json!({}))).collect();
    assert_generated("chart/values.schema.json", &format!("{values:#}\n"));
}

/// Returns the objects with the label that Argo CD tracks, and their sync options. Pods have owners.
fn sync_options(world: &World) -> Vec<(String, Value)> {
    let options = |object: String| {
        let (resource, name) = object.split_once('/')?;
        let metadata = world.api.object(resource, name)?["metadata"].take();
        (resource != "pods" && metadata["labels"]["app.kubernetes.io/instance"] == "zk")
            .then(|| (object, metadata["annotations"][SYNC_OPTIONS].clone()))
    };
    let all: Vec<_> = world.api.names().into_iter().filter_map(options).collect();
    for kind in ["secrets/", "persistentvolumeclaims/", "statefulsets/"] {
        assert!(all.iter().any(|it| it.0.starts_with(kind)), "{all:?}");
    }
    all
}

#[tokio::test(start_paused = true)]
async fn every_object_is_protected_once() {
    let world = applied("tls: both").await;
    for (object, options) in sync_options(&world) {
        assert_eq!(options, "Prune=false,Delete=false", "{object}");
    }
    apply(&world, "tls: both", "--yes").await.succeeded();
    assert_eq!(world.api.applied_changes(), "");
}

#[tokio::test(start_paused = true)]
async fn declared_sync_options_are_kept() {
    let world = applied(&format!("annotations: {{{SYNC_OPTIONS}: Prune=confirm}}")).await;
    let service = world.api.object("services", "zk-client").unwrap();
    assert_eq!(
        service["metadata"]["annotations"][SYNC_OPTIONS],
        "Prune=confirm"
    );
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_without_a_file_is_not_annotated() {
    for (object, options) in sync_options(&World::with_zk().await) {
        assert_eq!(options, Value::Null, "{object}");
    }
}
