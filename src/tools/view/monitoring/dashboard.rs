//! Builds the Grafana dashboard of `monitoring`: its variables, panels and their queries.

use serde_json::Value;
use serde_json::json;

use crate::tools::view::monitoring::alerts::AlertTarget;
use crate::tools::view::monitoring::alerts::VOTERS_IN_SYNC;
use crate::tools::view::monitoring::alerts::volume_usage;

/// Grafana's grid has 24 columns, and each row of the dashboard has four panels.
const PANEL_WIDTH: usize = 6;

const SERVER: &str = "server {{server}}";

/// Returns the dashboard, whose variables start at the target.
pub(crate) fn model(target: &AlertTarget<'_>) -> Value {
    let AlertTarget {
        namespace, name, ..
    } = target;
    let variables = AlertTarget {
        namespace: "${namespace}",
        name: "${ensemble}",
        ..*target
    };
    let (mut panels, mut y) = (Vec::<Value>::new(), 0);
    for (title, height, row) in [
        ("Quorum of ${namespace}/${ensemble}", 4, quorum()),
        ("Traffic", 8, traffic()),
        ("Latency", 8, latency()),
        ("Data", 8, data()),
        ("Disk and heap", 8, resources()),
    ] {
        let position = json!({"x": 0, "y": y, "w": row.len() * PANEL_WIDTH, "h": 1});
        panels
            .push(json!({"type": "row", "title": title, "collapsed": false, "panels": [], "gridPos": position}));
        for (column, mut panel) in row.into_iter().enumerate() {
            panel["gridPos"] =
                json!({"x": column * PANEL_WIDTH, "y": y + 1, "w": PANEL_WIDTH, "h": height});
            let query = &mut panel["targets"][0]["expr"];
            *query = variables.expand(query.as_str().unwrap_or_default()).into();
            panels.push(panel);
        }
        y += 1 + height;
    }
    for (index, panel) in panels.iter_mut().enumerate() {
        panel["id"] = (index + 1).into();
    }
    json!({
        // Grafana does not provision two files with the same UID, which has at most 40 characters.
        "uid": format!("kubectl-zk-{:08x}", crc32fast::hash(format!("{namespace}/{name}").as_bytes())),
        "title": format!("ZooKeeper {namespace}/{name}"),
        "tags": ["zookeeper", "kubectl-zk"],
        "schemaVersion": 39,
        "annotations": {"list": []},
        "graphTooltip": 1,
        "refresh": "30s",
        "time": {"from": "now-3h", "to": "now"},
        "templating": {"list": [
            {"type": "datasource", "name": "datasource", "label": "Data source", "query": "prometheus"},
            variable("namespace", r#"up{ensemble!=""}"#, namespace),
            variable("ensemble", r#"up{namespace="${namespace}"}"#, name),
        ]},
        "panels": panels,
    })
}

fn data_source() -> Value {
    json!({"type": "prometheus", "uid": "${datasource}"})
}

/// The values come from `up`, which exists without a quorum too.
fn variable(label: &str, series: &str, current: &str) -> Value {
    json!({
        "type": "query",
        "name": label,
        "datasource": data_source(),
        "query": format!("label_values({series}, {label})"),
        "current": {"text": current, "value": current},
        "refresh": 2,
        "sort": 1,
    })
}

fn graph(title: &str, unit: &str, legend: &str, query: &str) -> Value {
    json!({
        "type": "timeseries",
        "title": title,
        "datasource": data_source(),
        "targets": [{"refId": "A", "expr": query, "legendFormat": legend}],
        "fieldConfig": {"defaults": {"unit": unit, "min": 0}, "overrides": []},
    })
}

/// Draws one line for each server, across the replacements of its pod.
fn per_server(title: &str, unit: &str, query: &str) -> Value {
    graph(title, unit, SERVER, &format!("max by (server) ({query})"))
}

/// Shows the current value, in red below 1. An instant query never shows a value from before an outage.
fn stat(title: &str, query: &str, without_value: &str) -> Value {
    let mut panel = graph(title, "none", "", query);
    panel["type"] = "stat".into();
    panel["targets"][0]["instant"] = true.into();
    panel["targets"][0]["range"] = false.into();
    panel["options"] = json!({"graphMode": "none", "reduceOptions": {"calcs": ["last"]}});
    let steps = json!([{"color": "red", "value": null}, {"color": "green", "value": 1}]);
    let defaults = &mut panel["fieldConfig"]["defaults"];
    defaults["thresholds"] = json!({"mode": "absolute", "steps": steps});
    defaults["noValue"] = without_value.into();
    panel
}

fn rate(counter: &str) -> String {
    format!("rate({counter}@OWN[$__rate_interval])")
}

fn mean(summary: &str) -> String {
    ["sum", "count"]
        .map(|it| rate(&format!("{summary}_{it}")))
        .join(" / ")
}

fn quorum() -> [Value; 4] {
    let mut quorum = stat(
        "Quorum",
        "group(quorum_size@OWN) or 0 * group(up@OWN)",
        "unknown",
    );
    quorum["fieldConfig"]["defaults"]["mappings"] =
        json!([{"type": "value", "options": {"0": {"text": "lost"}, "1": {"text": "yes"}}}]);
    let mut leader = stat(
        "Leader",
        r#"group by (server) (leader_uptime@OWN) or on () label_replace(vector(0), "server", "none", "", "")"#,
        "none",
    );
    leader["targets"][0]["legendFormat"] = "{{server}}".into();
    leader["options"]["textMode"] = "name".into();
    [
        quorum,
        leader,
        stat(
            "Voters in sync",
            &format!("max{VOTERS_IN_SYNC}"),
            "no leader",
        ),
        stat(
            "Voters that may fail",
            &format!("min({VOTERS_IN_SYNC} - floor(quorum_size@OWN / 2) - 1)"),
            "no leader",
        ),
    ]
}

fn traffic() -> [Value; 4] {
    [
        per_server(
            "Requests, including pings",
            "reqps",
            &rate("packets_received"),
        ),
        graph(
            "Transactions",
            "ops",
            "committed",
            &format!("sum({})", rate("commit_count")),
        ),
        per_server("Connections", "short", "num_alive_connections@OWN"),
        per_server("Waiting requests", "short", "outstanding_requests@OWN"),
    ]
}

fn latency() -> [Value; 4] {
    [
        per_server("Mean read latency", "ms", &mean("readlatency")),
        per_server("Mean write latency", "ms", &mean("updatelatency")),
        per_server(
            "Write latency, p99 of ten minutes",
            "ms",
            "updatelatency@P99",
        ),
        per_server(
            "Elections within five minutes",
            "short",
            "round(increase(election_time_count@OWN[5m]))",
        ),
    ]
}

fn data() -> [Value; 4] {
    [
        per_server("Znodes", "short", "znode_count@OWN"),
        per_server("Data size", "bytes", "approximate_data_size@OWN"),
        per_server("Watches", "short", "watch_count@OWN"),
        graph(
            "Writes by top-level znode",
            "Bps",
            "/{{key}}",
            &format!(
                "topk(10, max by (key) ({}))",
                rate("write_per_namespace_sum")
            ),
        ),
    ]
}

fn resources() -> [Value; 4] {
    [
        per_server("Mean fsync time", "ms", &mean("fsynctime")),
        graph(
            "Volume usage, from the kubelet",
            "percent",
            "{{persistentvolumeclaim}}",
            &volume_usage(),
        ),
        per_server(
            "Heap usage",
            "percentunit",
            "jvm_memory_bytes_used@HEAP / jvm_memory_bytes_max@HEAP",
        ),
        per_server(
            "Time in garbage collection",
            "percentunit",
            &format!(
                "sum without (gc) ({})",
                rate("jvm_gc_collection_seconds_sum")
            ),
        ),
    ]
}
