//! Builds and labels the objects of `monitoring`: the PodMonitor and PrometheusRule for
//! prometheus-operator, and the dashboard's ConfigMap for Grafana's sidecar.

use serde_json::Value;
use serde_json::json;

use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::labels::MONITORS;
use crate::tools::view::monitoring::alerts::AlertTarget;
use crate::tools::view::monitoring::dashboard;
use crate::tools::view::monitoring::rules;
use crate::tools::view::monitoring::scrape;

const OPERATOR_API: &str = "monitoring.coreos.com/v1";

pub(crate) fn object_labels(name: &EnsembleName, extra: &[(String, String)]) -> Labels {
    extra
        .iter()
        .cloned()
        .chain([(MONITORS.to_owned(), name.to_string())])
        .collect()
}

pub(crate) fn monitoring_documents(
    name: &EnsembleName,
    target: &AlertTarget<'_>,
    labels: &Labels,
) -> [Value; 3] {
    let metadata = |suffix: &str, labels: &Labels| {
        let name = format!("{name}-{suffix}");
        json!({"name": name, "namespace": target.namespace, "labels": labels})
    };
    let mut sidecar_labels = labels.clone();
    sidecar_labels
        .entry("grafana_dashboard".to_owned())
        .or_insert_with(|| "1".to_owned());
    // The sidecar puts the files of all namespaces into one directory.
    let file = format!("zookeeper.{}.{name}.json", target.namespace);
    [
        json!({
            "apiVersion": OPERATOR_API,
            "kind": "PodMonitor",
            "metadata": metadata("metrics", labels),
            "spec": scrape::pod_monitor_spec(name),
        }),
        json!({
            "apiVersion": OPERATOR_API,
            "kind": "PrometheusRule",
            "metadata": metadata("alerts", labels),
            "spec": rules::rule_file(target),
        }),
        json!({
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": metadata("dashboard", &sidecar_labels),
            "data": {file: format!("{:#}\n", dashboard::model(target))},
        }),
    ]
}
