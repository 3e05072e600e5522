//! The Prometheus rule file, which is also the spec of a `PrometheusRule`.

use serde_json::Value;
use serde_json::json;

use crate::health::finding::Severity;
use crate::tools::view::monitoring::alerts::AlertTarget;

pub(crate) fn rule_file(target: &AlertTarget<'_>) -> Value {
    let AlertTarget {
        namespace, name, ..
    } = target;
    let rules: Vec<Value> = target
        .alerts()
        .map(|alert| {
            let command = format!("kubectl zk {} -n {namespace}", target.expand(alert.command));
            let summary = alert.summary;
            let description = format!("Ensemble {namespace}/{name}: {summary}. Run: {command}");
            let severity = if alert.severity == Severity::Critical {
                "critical"
            } else {
                "warning"
            };
            json!({
                "alert": alert.name,
                "expr": target.expand(&(alert.condition)()),
                "for": format!("{}m", alert.minutes),
                "labels": {"severity": severity, "namespace": namespace, "ensemble": name},
                "annotations": {
                    "summary": alert.summary,
                    "description": description,
                    "documentation": alert.finding.anchor(),
                },
            })
        })
        .collect();
    json!({"groups": [{"name": format!("zookeeper/{namespace}/{name}"), "rules": rules}]})
}
