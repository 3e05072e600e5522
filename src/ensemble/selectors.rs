//! Decides which pods a Service, a disruption budget or a NetworkPolicy selects.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::networking::v1::NetworkPolicySpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube::core::Selector;
use kube::core::SelectorExt as _;

use crate::ensemble::intent::labels::Labels;

/// Whether a Service with this selector selects a pod. An empty selector selects none.
pub(crate) fn service_selects(selector: &Labels, pod: &Labels) -> bool {
    !selector.is_empty() && Selector::from_iter(selector.clone()).matches(pod)
}

/// Whether a label selector selects a pod. An empty or missing selector selects all.
pub(crate) fn selects(selector: Option<&LabelSelector>, pod: &Labels) -> bool {
    selector.is_none_or(|it| Selector::try_from(it.clone()).is_ok_and(|it| it.matches(pod)))
}

/// Without `policyTypes`, a policy covers ingress, and also egress if it has egress rules.
pub(crate) fn governs(spec: &NetworkPolicySpec, way: &str) -> bool {
    match &spec.policy_types {
        Some(types) => types.iter().any(|it| it == way),
        None => way == "Ingress" || spec.egress.is_some(),
    }
}

/// Returns the directions in which these policies isolate a pod.
pub(crate) fn isolated_directions(
    policies: &[NetworkPolicy],
    labels: &Labels,
) -> Vec<&'static str> {
    let selecting = policies
        .iter()
        .filter_map(|it| it.spec.as_ref())
        .filter(|it| selects(it.pod_selector.as_ref(), labels));
    ["Ingress", "Egress"]
        .into_iter()
        .filter(|way| selecting.clone().any(|it| governs(it, way)))
        .collect()
}
