//! The printed files and objects, the warnings beside them, and refused input.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_json::json;

use crate::monitoring::created;
use crate::monitoring::parsed;
use crate::monitoring::printed;
use crate::monitoring::promtool::promtool;

/// Debian builds Prometheus without Kubernetes discovery, so only the live test loads that section.
#[tokio::test(start_paused = true)]
async fn promtool_accepts_the_plain_files() {
    let world = created("--tls").await;
    let rules = printed(&world, "prometheus-rules").await;
    let checked = promtool(
        "check rules --lint-fatal rules.yml",
        &[("rules.yml", &rules)],
    );
    assert!(checked.contains("27 rules found"), "{checked}");
    let mut config = parsed(&printed(&world, "prometheus-scrape").await);
    config["scrape_configs"][0]
        .as_object_mut()
        .unwrap()
        .remove("kubernetes_sd_configs")
        .unwrap();
    promtool(
        "check config prometheus.yml",
        &[("prometheus.yml", &config.to_string())],
    );
}

/// The other tests run the plain files, so this one extends their results to the objects.
#[tokio::test(start_paused = true)]
async fn the_objects_agree_with_the_plain_files_and_the_pods() {
    let world = created("").await;
    let outcome = world
        .zk("monitoring zk --label release=stack -o json")
        .await;
    assert_eq!(world.api.changes(), "");
    let items = parsed(&outcome.succeeded().stdout)["items"].take();
    let [monitor, rule, map]: [Value; 3] = serde_json::from_value(items).unwrap();
    let mut labels = json!({"kubectl-zk/monitors": "zk", "release": "stack"});
    assert_eq!(monitor["metadata"]["labels"], labels);
    assert_eq!(rule["metadata"]["labels"], labels);
    labels["grafana_dashboard"] = "1".into();
    assert_eq!(map["metadata"]["labels"], labels);
    assert_eq!(
        rule["spec"],
        parsed(&printed(&world, "prometheus-rules").await)
    );
    let dashboard = map["data"]["zookeeper.default.zk.json"].as_str().unwrap();
    assert_eq!(parsed(dashboard), parsed(&printed(&world, "grafana").await));

    let job = parsed(&printed(&world, "prometheus-scrape").await)["scrape_configs"][0].take();
    let endpoint = &monitor["spec"]["podMetricsEndpoints"][0];
    let steps = job["relabel_configs"].as_array().unwrap().iter();
    let relabelings: Value = steps.filter(|it| it["action"].is_null()).map(|it| json!({"action": "replace", "sourceLabels": it["source_labels"], "targetLabel": it["target_label"]})).collect();
    assert_eq!(endpoint["relabelings"], relabelings);
    assert_eq!(endpoint["interval"], job["scrape_interval"]);
    let pod = world.api.object("statefulsets", "zk-server-1").unwrap()["spec"]["template"].take();
    for (key, value) in monitor["spec"]["selector"]["matchLabels"]
        .as_object()
        .unwrap()
    {
        assert_eq!(pod["metadata"]["labels"][key], *value);
    }
    let mut ports = pod["spec"]["containers"][0]["ports"]
        .as_array()
        .unwrap()
        .iter();
    assert!(ports.any(|it| it["name"] == endpoint["port"] && it["containerPort"] == 7000));
}

#[tokio::test(start_paused = true)]
async fn panels_use_the_variables_and_do_not_overlap() {
    let dashboard: Value =
        serde_json::from_str(&printed(&created("").await, "grafana").await).unwrap();
    let (mut cells, mut rules) = (BTreeSet::new(), Vec::new());
    for panel in dashboard["panels"].as_array().unwrap() {
        let [left, top, width, height] =
            ["x", "y", "w", "h"].map(|it| panel["gridPos"][it].as_u64().unwrap());
        for x in left..left + width {
            assert!(
                x < 24 && (top..top + height).all(|y| cells.insert((x, y))),
                "{panel}"
            );
        }
        if let Some(query) = panel["targets"][0]["expr"].as_str() {
            assert_eq!(panel["datasource"]["uid"], "${datasource}");
            assert!(
                query.contains("${namespace}") && query.contains("${ensemble}"),
                "{query}"
            );
            let query = query.replace("$__rate_interval", "1m");
            rules.push(json!({"record": format!("panel{}", panel["id"]), "expr": query}));
        }
    }
    let file = json!({"groups": [{"name": "panels", "rules": rules}]}).to_string();
    let checked = promtool(
        "check rules --lint-fatal rules.yml",
        &[("rules.yml", &file)],
    );
    assert!(checked.contains("20 rules found"), "{checked}");
}

#[tokio::test(start_paused = true)]
async fn obstacles_are_warnings() {
    for (flags, warning) in [
        (
            "--tls",
            "the rules lack the alert for expiring certificates, because this right is missing: get secrets",
        ),
        (
            "--network-policy=isolated",
            "another policy must admit Prometheus to port 7000",
        ),
        (
            "--config metricsProvider.exportJvmInfo=false",
            "with metricsProvider.exportJvmInfo=false, Prometheus does not get all metrics",
        ),
        ("", ""),
    ] {
        let world = created(flags).await;
        world.api.deny("get secrets");
        let outcome = world.zk("monitoring zk --for prometheus-rules").await;
        assert!(outcome.succeeded().stderr.contains(warning), "{outcome}");
        assert_eq!(outcome.stderr.is_empty(), warning.is_empty(), "{outcome}");
        assert!(!outcome.stdout.contains("CertificateExpiring"), "{outcome}");
    }
}

#[tokio::test(start_paused = true)]
async fn bad_input_prints_nothing_to_apply() {
    let world = created("").await;
    world.add_manual_ensemble("manual");
    for (arguments, exit, message) in [
        ("zk --for nagios", 2, "prometheus-rules"),
        ("zk --label release", 2, "KEY=VALUE"),
        ("zk --label release-", 2, "KEY=VALUE"),
        ("zk --label release=a/b", 2, "a/b"),
        ("zk --label a=b --for grafana", 2, "--label"),
        ("zk --for grafana -o name", 2, "json,yaml"),
        ("missing", 1, "missing"),
        ("manual", 1, "kubectl zk top manual"),
    ] {
        let outcome = world.zk(&format!("monitoring {arguments}")).await;
        assert!(
            outcome.exit.code() == exit
                && outcome.stdout.is_empty()
                && outcome.stderr.contains(message),
            "{arguments}: {outcome}"
        );
    }
}
