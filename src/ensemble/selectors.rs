//! Decides which pods a Service, a disruption budget or a NetworkPolicy selects.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::networking::v1::NetworkPolicySpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;

use crate::ensemble::intent::labels::Labels;

/// Whether a Service with this selector selects a pod. An empty selector selects none.
pub(crate) fn service_selects(selector: &Labels, pod: &Labels) -> bool {
    !selector.is_empty() && has_all(selector, pod)
}

/// Whether a label selector selects a pod. An empty or missing selector selects all.
pub(crate) fn selects(selector: Option<&LabelSelector>, pod: &Labels) -> bool {
    let Some(selector) = selector else {
        return true;
    };
    let meets_expressions = selector.match_expressions.iter().flatten().all(|it| {
        let value = pod.get(&it.key);
        let is_listed = it.values.iter().flatten().any(|it| Some(it) == value);
        match it.operator.as_str() {
            "In" => is_listed,
            "NotIn" => !is_listed,
            "Exists" => value.is_some(),
            "DoesNotExist" => value.is_none(),
            _ => false,
        }
    });
    meets_expressions && selector.match_labels.iter().all(|it| has_all(it, pod))
}

fn has_all(required: &Labels, pod: &Labels) -> bool {
    required
        .iter()
        .all(|(key, value)| pod.get(key) == Some(value))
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

#[cfg(test)]
mod tests {
    use super::*;
    use kube::core::Selector;
    use kube::core::SelectorExt as _;
    use serde_json::json;

    #[test]
    fn label_selectors_match_as_in_the_client_library() {
        let pod = Labels::from([("app".to_owned(), "zk".to_owned())]);
        for operator in ["In", "NotIn", "Exists", "DoesNotExist", "Other"] {
            for (key, value) in [("app", "zk"), ("app", "web"), ("tier", "zk")] {
                for labels in [json!({}), json!({"app": "zk"}), json!({"app": "web"})] {
                    let expression = json!({"key": key, "operator": operator, "values": [value]});
                    let selector = json!({"matchLabels": labels, "matchExpressions": [expression]});
                    let selector: LabelSelector = serde_json::from_value(selector).unwrap();
                    let expected =
                        Selector::try_from(selector.clone()).is_ok_and(|it| it.matches(&pod));
                    assert_eq!(selects(Some(&selector), &pod), expected, "{selector:?}");
                }
            }
        }
    }
}
