//! The printed objects against the custom resource definitions of prometheus-operator, without the
//! operator itself. The definitions change what `monitoring` says in every namespace, so the test runs alone.

use serde_json::json;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// The installed definitions, which are deleted on drop.
struct Definitions<'a> {
    namespace: &'a Namespace,
    folder: String,
}

impl Drop for Definitions<'_> {
    fn drop(&mut self) {
        self.namespace.kubectl(&["delete", "-f", &self.folder]);
    }
}

#[live_test(tier = full, area = monitoring, minutes = 1)]
fn objects_are_valid_and_the_missing_label_is_named() {
    let namespace = Namespace::exclusive("operator");
    namespace.create("zk", &["--replicas=1", "--tls", "--metrics", "--no-wait"]);
    let monitoring = |flags: &[&str]| namespace.zk(&[&["monitoring", "zk"], flags].concat());
    monitoring(&[]).stderr_contains("this cluster has no Prometheus resource");

    let definitions = Definitions {
        namespace: &namespace,
        folder: testbed::monitoring_crds(),
    };
    for verb in [
        ["apply", "--server-side"],
        ["wait", "--for=condition=Established"],
    ] {
        namespace
            .kubectl(&[&verb[..], &["-f", &definitions.folder]].concat())
            .ok();
    }
    await_until("the definitions are served", || {
        namespace
            .kubectl(&["get", "prometheus,podmonitor,prometheusrule"])
            .code
            == Some(0)
    });
    let apply = |text: &str| {
        namespace.kubectl_with(
            &["apply", "--validate=strict", "-o=name", "-f", "-"],
            Some(text),
        )
    };
    let release = json!({"matchLabels": {"release": "stack"}});
    let own = json!({"matchLabels": {"kubernetes.io/metadata.name": namespace.name}});
    let spec = json!({"podMonitorSelector": release, "ruleSelector": release, "podMonitorNamespaceSelector": own, "ruleNamespaceSelector": {}});
    apply(&json!({"apiVersion": "monitoring.coreos.com/v1", "kind": "Prometheus", "metadata": {"name": "main"}, "spec": spec}).to_string()).ok();
    monitoring(&[]).stderr_contains("/main, add --label release=stack");
    let objects = monitoring(&["--label", "release=stack"])
        .stderr_contains("/main selects the PodMonitor\n")
        .stderr_contains("/main selects the PrometheusRule\n")
        .ok();

    // These two mistakes show that the API server validates both kinds.
    let wrong = objects
        .replace("sourceLabels", "source_labels")
        .replace("for: 5m", "for: soon");
    apply(&wrong)
        .exits_with(1)
        .stderr_contains("unknown field")
        .stderr_contains("\"soon\"");
    let applied = apply(&objects).ok();
    assert_eq!(applied.lines().count(), 3, "{applied}");
    let delete = [
        "delete",
        "podmonitor,prometheusrule,configmap",
        "-l",
        "kubectl-zk/monitors=zk",
        "-o=name",
    ];
    assert_eq!(namespace.kubectl(&delete).ok(), applied);
}
