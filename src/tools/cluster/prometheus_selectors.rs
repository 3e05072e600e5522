//! Reads which objects the Prometheus instances of prometheus-operator select.

use k8s_openapi::api::core::v1::Namespace;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ApiResource;
use kube::api::DynamicObject;
use kube::api::GroupVersionKind;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::selectors::selects;

/// The kinds of object, with the prefix of their selectors in the spec of a Prometheus.
pub(crate) const SELECTED_KINDS: [(&str, &str); 2] =
    [("PodMonitor", "podMonitor"), ("PrometheusRule", "rule")];

/// Whether one Prometheus selects an object.
pub(crate) struct PrometheusMatch {
    /// `NAMESPACE/NAME` of the Prometheus.
    pub(crate) prometheus: String,
    pub(crate) kind: &'static str,
    /// `None` if that depends on the namespace's labels, which cannot be read.
    pub(crate) namespace_matches: Option<bool>,
    pub(crate) labels_match: bool,
    /// The labels that would make the object match, if adding labels suffices.
    pub(crate) missing_labels: Option<Labels>,
}

/// Compares objects with these labels in the current namespace with every Prometheus in the cluster.
pub(crate) async fn prometheus_matches(
    cluster: &Cluster,
    labels: &Labels,
) -> Result<Vec<PrometheusMatch>, Fault> {
    let resource = ApiResource::from_gvk_with_plural(
        &GroupVersionKind::gvk("monitoring.coreos.com", "v1", "Prometheus"),
        "prometheuses",
    );
    let all = Api::<DynamicObject>::all_with(cluster.client.clone(), &resource)
        .list(&ListParams::default())
        .await?;
    let namespace = Api::<Namespace>::all(cluster.client.clone())
        .get(&cluster.namespace)
        .await
        .ok();
    let pairs = all
        .iter()
        .flat_map(|it| SELECTED_KINDS.map(|kind| (it, kind)));
    Ok(pairs
        .map(|(prometheus, (kind, prefix))| {
            let [objects, namespaces] = ["Selector", "NamespaceSelector"].map(|suffix| {
                serde_json::from_value::<LabelSelector>(
                    prometheus.data["spec"][format!("{prefix}{suffix}")].clone(),
                )
                .ok()
            });
            // Without a selector, a Prometheus takes no objects, and looks only in its own namespace.
            let matches = |labels: &Labels| objects.is_some() && selects(objects.as_ref(), labels);
            let own_namespace = prometheus.namespace().unwrap_or_default();
            let namespace_matches = match &namespaces {
                None => Some(own_namespace == cluster.namespace),
                Some(selector) if *selector == LabelSelector::default() => Some(true),
                selector => namespace
                    .as_ref()
                    .map(|it| selects(selector.as_ref(), it.labels())),
            };
            let mut missing = objects
                .clone()
                .and_then(|it| it.match_labels)
                .unwrap_or_default();
            missing.retain(|key, value| labels.get(key) != Some(value));
            let completed: Labels = labels.clone().into_iter().chain(missing.clone()).collect();
            PrometheusMatch {
                prometheus: format!("{own_namespace}/{}", prometheus.name_any()),
                kind,
                namespace_matches,
                labels_match: matches(labels),
                missing_labels: matches(&completed).then_some(missing),
            }
        })
        .collect())
}
