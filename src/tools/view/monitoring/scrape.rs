//! The scrape configuration of `monitoring`, with the scrape interval and the dropped metrics, as
//! the spec of a PodMonitor and for a plain Prometheus. Both give the same labels.

use serde_json::Value;
use serde_json::json;

use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::security::METRICS;

/// It leaves several samples for the shortest alert, which waits for one minute.
const INTERVAL: &str = "15s";

/// Servers keep three series for every top-level znode ever used, of which only the sum is useful.
const DROPPED_METRICS: &str = "(read|write)_per_namespace(_count)?";

fn pod_label(key: &str) -> String {
    format!(
        "__meta_kubernetes_pod_label_{}",
        key.replace(['.', '/', '-'], "_")
    )
}

/// Returns each label of a target with its source.
fn target_labels() -> [(&'static str, String); 6] {
    let meta = |name: &str| format!("__meta_kubernetes_{name}");
    [
        ("namespace", meta("namespace")),
        ("ensemble", pod_label(labels::INSTANCE)),
        ("server", pod_label(labels::SERVER)),
        ("pod", meta("pod_name")),
        ("instance", meta("pod_name")),
        ("pod_uid", meta("pod_uid")),
    ]
}

pub(crate) fn pod_monitor_spec(name: &EnsembleName) -> Value {
    let relabelings = target_labels().map(
        |(label, source)| json!({"action": "replace", "sourceLabels": [source], "targetLabel": label}),
    );
    json!({
        "selector": {"matchLabels": labels::selector(name)},
        "podMetricsEndpoints": [{
            "port": METRICS.0,
            "interval": INTERVAL,
            "relabelings": relabelings,
            "metricRelabelings": [{"action": "drop", "sourceLabels": ["__name__"], "regex": DROPPED_METRICS}],
        }],
    })
}

pub(crate) fn scrape_file(namespace: &str, name: &EnsembleName) -> Value {
    let filter = |action: &str, source: &str, regex: &str| json!({"action": action, "source_labels": [source], "regex": regex});
    let mut relabelings: Vec<Value> = vec![
        filter(
            "keep",
            "__meta_kubernetes_pod_container_port_name",
            METRICS.0,
        ),
        filter("drop", "__meta_kubernetes_pod_phase", "Failed|Succeeded"),
    ];
    relabelings.extend(
        target_labels()
            .map(|(label, source)| json!({"source_labels": [source], "target_label": label})),
    );
    json!({"scrape_configs": [{
        "job_name": format!("zookeeper/{namespace}/{name}"),
        "scrape_interval": INTERVAL,
        "kubernetes_sd_configs": [{
            "role": "pod",
            "namespaces": {"names": [namespace]},
            "selectors": [{"role": "pod", "label": labels::query(&labels::selector(name))}],
        }],
        "relabel_configs": relabelings,
        "metric_relabel_configs": [filter("drop", "__name__", DROPPED_METRICS)],
    }]})
}
