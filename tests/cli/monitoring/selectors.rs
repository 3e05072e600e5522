//! The advice on whether a Prometheus of prometheus-operator selects the printed objects.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::monitoring::created;

/// Stores the Prometheus `main` of a namespace, with the same selectors for both kinds.
fn put_prometheus(world: &World, namespace: &str, objects: &Value, namespaces: &Value) {
    let spec = json!({"podMonitorSelector": objects, "ruleSelector": objects, "podMonitorNamespaceSelector": namespaces, "ruleNamespaceSelector": namespaces});
    let object = json!({"apiVersion": "monitoring.coreos.com/v1", "kind": "Prometheus", "metadata": {"name": "main"}, "spec": spec});
    world
        .api
        .store(|store| store.put("prometheuses", namespace, object));
}

/// Returns the diagnostics. The objects must be printed in any case.
async fn advice(world: &World, flags: &str) -> String {
    let outcome = world.zk(&format!("monitoring zk -o name {flags}")).await;
    assert_eq!(outcome.succeeded().stdout.lines().count(), 3, "{outcome}");
    outcome.stderr
}

#[tokio::test(start_paused = true)]
async fn the_missing_label_is_named_and_one_prometheus_suffices() {
    let world = created("").await;
    for (namespace, release) in [("ops", "stack"), ("team", "own")] {
        put_prometheus(
            &world,
            namespace,
            &json!({"matchLabels": {"release": release}}),
            &json!({}),
        );
    }
    insta::assert_snapshot!(advice(&world, "").await.to_lowercase(), @"
    warning: no prometheus would select the podmonitor
    warning: no prometheus would select the prometheusrule
    hint: for prometheus ops/main, add --label release=stack
    hint: for prometheus team/main, add --label release=own
    ");
    insta::assert_snapshot!(advice(&world, "--label release=own").await, @"
    Prometheus team/main selects the PodMonitor
    Prometheus team/main selects the PrometheusRule
    ");
}

#[tokio::test(start_paused = true)]
async fn selectors_are_read_as_the_operator_reads_them() {
    let (all, unset) = (json!({}), Value::Null);
    let team = |name: &str| json!({"matchLabels": {"team": name}});
    let tier = |operator: &str| json!({"matchExpressions": [{"key": "tier", "operator": operator, "values": ["db"]}]});
    let selected = "/main selects the PrometheusRule\n";
    let other_labels = "the ruleSelector of Prometheus ops/main excludes these labels";
    let other_namespace =
        "the ruleNamespaceSelector of Prometheus ops/main excludes this namespace";
    for (namespace, objects, namespaces, expected) in [
        ("ops", &all, &all, selected),
        ("ops", &unset, &all, other_labels),
        ("ops", &tier("In"), &all, selected),
        ("ops", &tier("NotIn"), &all, other_labels),
        ("default", &all, &unset, selected),
        ("ops", &all, &unset, other_namespace),
        ("ops", &all, &team("a"), selected),
        ("ops", &all, &team("b"), other_namespace),
    ] {
        let world = created("").await;
        let own = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default", "labels": {"team": "a"}}});
        world.api.store(|store| store.put("namespaces", "", own));
        put_prometheus(&world, namespace, objects, namespaces);
        let said = advice(&world, "--label tier=db").await;
        assert!(said.contains(expected), "{objects} {namespaces}: {said}");
    }
}

#[tokio::test(start_paused = true)]
async fn unreadable_resources_are_reported() {
    let world = created("").await;
    put_prometheus(
        &world,
        "ops",
        &json!({}),
        &json!({"matchLabels": {"team": "a"}}),
    );
    for (request, fault, expected) in [
        (
            "get namespaces",
            ApiFault::Forbidden,
            "if it selects this namespace",
        ),
        (
            "list prometheuses",
            ApiFault::Forbidden,
            "it is unknown whether a Prometheus selects",
        ),
        (
            "list prometheuses",
            ApiFault::Status(404, "NotFound"),
            "--for prometheus-scrape",
        ),
    ] {
        world.api.reset();
        world.api.fault(Trigger::Always(request), fault);
        let said = advice(&world, "").await;
        assert!(said.contains(expected), "{said}");
    }
}
