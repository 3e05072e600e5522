//! Predicts whether servers can be scheduled, from the nodes' labels, taints and size, and whether
//! their volumes can be provisioned. It ignores the nodes' other workloads.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::NodeSelector;
use k8s_openapi::api::core::v1::NodeSelectorRequirement;
use k8s_openapi::api::core::v1::PersistentVolume;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::ResourceRequirements;
use k8s_openapi::api::core::v1::Taint;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::placement::ZONE;
use crate::ensemble::object_fields::label;
use crate::ensemble::settings::definition::PodPart;
use crate::ensemble::settings::servers::STORAGE_CLASS;
use crate::manifest;
use crate::plan::quota_room::millis;
use crate::plan::quota_room::spec_usage;
use crate::text::Text;
use crate::text::text;

const RESOURCES: [&str; 4] = ["cpu", "memory", "ephemeral-storage", "pods"];

/// How the taints begin that mark the control plane, and the nodes that an autoscaler is removing.
const RESERVED: [&str; 3] = [
    "node-role.kubernetes.io/",
    "ToBeDeletedByClusterAutoscaler",
    "karpenter.sh/",
];

/// Returns the nodes that could run a server if they were empty.
fn suitable<'a>(ensemble: &Ensemble, nodes: &'a [Node]) -> Vec<&'a Node> {
    let pod = manifest::pod::first_template(ensemble)
        .spec
        .unwrap_or_default();
    nodes
        .iter()
        .filter(|it| obstacle(&pod, it).is_none())
        .collect()
}

/// Counts the suitable nodes, or their topology domains if no two servers may share one.
pub(crate) fn places(ensemble: &Ensemble, nodes: &[Node]) -> usize {
    let nodes = suitable(ensemble, nodes);
    ensemble
        .placement
        .required_topology_key()
        .map_or(nodes.len(), |key| {
            let domains = nodes.iter().filter_map(|it| label(&it.metadata, key));
            domains.collect::<BTreeSet<_>>().len()
        })
}

/// Explains why a server would be unschedulable on `nodes`, if any would.
pub(crate) fn node_problem(ensemble: &Ensemble, nodes: &[Node]) -> Option<String> {
    let suitable = suitable(ensemble, nodes);
    if suitable.is_empty() {
        return Some(
            "no node can run a server: each is cordoned, too small, lacks a label, or has a taint \
             that is not tolerated"
                .to_owned(),
        );
    }
    // Anti-affinity does not constrain nodes that lack the topology label.
    let key = ensemble.placement.required_topology_key()?;
    let are_labelled = suitable.iter().all(|it| label(&it.metadata, key).is_some());
    let (places, servers) = (places(ensemble, nodes), ensemble.roles().len());
    (are_labelled && places < servers).then(|| {
        format!("{servers} servers must be kept apart, and there are only {places} places for them")
    })
}

/// Explains why no StorageClass would provision the volumes, if none would. `classes` holds
/// `(name, is_default)` pairs.
pub(crate) fn storage_class_problem(
    wanted: Option<&str>,
    classes: &[(String, bool)],
) -> Option<Text> {
    let is_meant =
        |(name, is_default): &(String, bool)| wanted.map_or(*is_default, |it| it == name);
    (!classes.iter().any(is_meant)).then(|| match wanted {
        Some(class) => text!(
            "there is no StorageClass {class}: the servers wait until there are volumes of that \
             class"
        ),
        None => text!(
            "the cluster has no default StorageClass: name one with {}, or the \
             servers wait for volumes",
            STORAGE_CLASS
        ),
    })
}

/// Whether the pod's requests fit on the node when it is empty.
fn fits(pod: &PodSpec, node: &Node) -> bool {
    let allocatable = node.status.as_ref().and_then(|it| it.allocatable.as_ref());
    RESOURCES.into_iter().all(|resource| {
        let total = allocatable.and_then(|it| it.get(resource));
        total.is_none_or(|it| pod_request(pod, resource) <= millis(&it.0).unwrap_or(0))
    })
}

/// Says why a node could not run the pod even if it were empty. It completes "the node …".
pub(crate) fn obstacle(pod: &PodSpec, node: &Node) -> Option<&'static str> {
    let spec = node.spec.clone().unwrap_or_default();
    let cordon = Taint {
        key: "node.kubernetes.io/unschedulable".to_owned(),
        effect: "NoSchedule".to_owned(),
        ..Taint::default()
    };
    if !is_selected(pod, node) {
        Some("does not match its node selector or affinity")
    } else if spec.unschedulable == Some(true) && !tolerates(pod, &cordon) {
        Some("is cordoned")
    } else if !spec.taints.iter().flatten().all(|it| tolerates(pod, it)) {
        Some("has a taint that it does not tolerate")
    } else {
        (!fits(pod, node)).then_some("is too small for its resource requests")
    }
}

fn is_selected(pod: &PodSpec, node: &Node) -> bool {
    let mut selector = pod.node_selector.iter().flatten();
    selector.all(|(key, value)| label(&node.metadata, key) == Some(value.as_str()))
        && has_affinity(pod, node)
}

/// Returns the taints that keep a pod off a node, apart from those that only reflect its condition.
pub(crate) fn lasting_taints<'a>(pod: &PodSpec, node: &'a Node) -> Vec<&'a Taint> {
    let all = node.spec.iter().flat_map(|it| it.taints.iter().flatten());
    all.filter(|it| !it.key.starts_with("node.kubernetes.io/") && !tolerates(pod, it))
        .collect()
}

/// Returns the part of a pod that rules out all of these nodes, even once they are ready and have room.
pub(crate) fn mismatch<'a>(
    pod: &PodSpec,
    nodes: impl IntoIterator<Item = &'a Node>,
) -> Option<PodPart> {
    let is_open = |node: &&Node| {
        let is_reserved = |it: &&Taint| RESERVED.iter().any(|start| it.key.starts_with(start));
        !lasting_taints(pod, node).iter().any(is_reserved)
    };
    let parts = nodes.into_iter().filter(is_open).map(|node| {
        if is_selected(pod, node) {
            lasting_taints(pod, node)
                .first()
                .map(|_| PodPart::Tolerations)
        } else {
            Some(PodPart::NodeSelector)
        }
    });
    parts.collect::<Option<Vec<PodPart>>>()?.into_iter().max()
}

/// Whether every node that suits the pod `old` is sure to suit `new`.
pub(crate) fn demands_no_more(new: &Pod, old: &Pod) -> bool {
    new.spec
        .as_ref()
        .zip(old.spec.as_ref())
        .is_some_and(|(new, old)| {
            RESOURCES
                .iter()
                .all(|it| pod_request(new, it) <= pod_request(old, it))
        })
        && has_same_placement(new, old)
}

/// Whether two pods select and tolerate the same nodes.
pub(crate) fn has_same_placement(new: &Pod, old: &Pod) -> bool {
    let specs = new.spec.as_ref().zip(old.spec.as_ref());
    specs.is_some_and(|(new, old)| {
        new.node_selector == old.node_selector
            && new.affinity == old.affinity
            && new.tolerations == old.tolerations
    })
}

fn tolerates(pod: &PodSpec, taint: &Taint) -> bool {
    let covers =
        |wanted: Option<&str>, actual: &str| wanted.is_none_or(|it| it.is_empty() || it == actual);
    taint.effect == "PreferNoSchedule"
        || pod.tolerations.iter().flatten().any(|it| {
            covers(it.key.as_deref(), &taint.key)
                && covers(it.effect.as_deref(), &taint.effect)
                && (it.operator.as_deref() == Some("Exists")
                    || it.value.as_deref().unwrap_or_default()
                        == taint.value.as_deref().unwrap_or_default())
        })
}

/// Whether a node meets the pod's required node affinity.
fn has_affinity(pod: &PodSpec, node: &Node) -> bool {
    let affinity = pod
        .affinity
        .as_ref()
        .and_then(|it| it.node_affinity.as_ref());
    let required = affinity.and_then(|it| {
        it.required_during_scheduling_ignored_during_execution
            .as_ref()
    });
    required.is_none_or(|it| selects(it, node))
}

/// Whether a node can mount a volume. Older drivers list the volume's zones in a label.
pub(crate) fn can_mount(volume: &PersistentVolume, node: &Node) -> bool {
    let required = volume
        .spec
        .as_ref()
        .and_then(|it| it.node_affinity.as_ref()?.required.as_ref());
    let zone = label(&node.metadata, ZONE);
    let zones = label(&volume.metadata, ZONE).zip(zone);
    required.is_none_or(|it| selects(it, node))
        && zones.is_none_or(|(all, zone)| all.split("__").any(|it| it == zone))
}

/// Returns what the containers request together, or what the pod itself does if that is more.
fn pod_request(pod: &PodSpec, resource: &str) -> i128 {
    let of_containers = spec_usage(pod).remove(resource).unwrap_or(0);
    of_containers.max(request(pod.resources.as_ref(), resource))
}

pub(crate) fn request(resources: Option<&ResourceRequirements>, resource: &str) -> i128 {
    let quantity = resources.and_then(|it| it.requests.as_ref()?.get(resource));
    quantity.and_then(|it| millis(&it.0)).unwrap_or(0)
}

/// The only field that a term can select is the node's name. An empty term selects nothing.
fn selects(selector: &NodeSelector, node: &Node) -> bool {
    selector.node_selector_terms.iter().any(|term| {
        let labels = term.match_expressions.iter().flatten().map(|it| {
            holds(
                it,
                node.metadata
                    .labels
                    .as_ref()
                    .and_then(|all| all.get(&it.key)),
            )
        });
        let fields = term
            .match_fields
            .iter()
            .flatten()
            .map(|it| holds(it, node.metadata.name.as_ref()));
        labels.chain(fields).min().unwrap_or(false)
    })
}

fn holds(requirement: &NodeSelectorRequirement, value: Option<&String>) -> bool {
    let values = requirement.values.as_deref().unwrap_or_default();
    let is_listed = value.is_some_and(|it| values.contains(it));
    let number = |text: Option<&String>| text?.parse::<i64>().ok();
    match (
        requirement.operator.as_str(),
        number(value).zip(number(values.first())),
    ) {
        ("In", _) => is_listed,
        ("NotIn", _) => !is_listed,
        ("Exists", _) => value.is_some(),
        ("DoesNotExist", _) => value.is_none(),
        ("Gt", Some((value, bound))) => bound < value,
        ("Lt", Some((value, bound))) => value < bound,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::intent::placement::Toleration;
    use serde_json::Value;
    use serde_json::json;

    /// Returns whether the node fits a server after `change` is applied to the ensemble.
    fn takes(node: &Value, change: impl FnOnce(&mut Ensemble)) -> bool {
        let mut ensemble = Ensemble::new("zk".parse().unwrap());
        change(&mut ensemble);
        node_problem(&ensemble, &[serde_json::from_value(node.clone()).unwrap()]).is_none()
    }

    #[test]
    fn by_size_and_labels() {
        let mut node = json!({"metadata": {"labels": {"disk": "ssd"}},
            "status": {"allocatable": {"memory": "4000000Ki", "cpu": "1930m"}}});
        let select = |value: &str| {
            let selector = [("disk".to_owned(), value.to_owned())].into();
            takes(&node, |it| it.placement.node_selector = selector)
        };
        assert!(takes(&node, |_| ()) && select("ssd") && !select("hdd"));
        assert!(!takes(&node, |it| it.memory = "4Gi".parse().unwrap()));
        let cpu = |cores: &str| takes(&node, |it| it.cpu = Some(cores.parse().unwrap()));
        assert!(cpu("1900m") && !cpu("2"));
        node["spec"] = json!({"unschedulable": true});
        assert!(!takes(&node, |_| ()));
    }

    #[test]
    fn a_sidecar_runs_beside_a_later_init_container() {
        let cpu = |amount| json!({"requests": {"cpu": amount}});
        let pod = json!({
            "initContainers": [
                {"name": "sidecar", "restartPolicy": "Always", "resources": cpu("1")},
                {"name": "init", "resources": cpu("3")},
            ],
            "containers": [{"name": "server", "resources": cpu("1")}],
        });
        let pod: PodSpec = serde_json::from_value(pod).unwrap();
        let fits_cores = |cores: &str| {
            let node = json!({"status": {"allocatable": {"cpu": cores, "pods": "1"}}});
            fits(&pod, &serde_json::from_value(node).unwrap())
        };
        assert!(fits_cores("4") && !fits_cores("3"));
    }

    #[test]
    fn by_taints() {
        let tainted = |effect: &str| json!({"spec": {"taints": [{"key": "for", "value": "web", "effect": effect}]}});
        let node = tainted("NoSchedule");
        let tolerate = |key: Option<&str>, value: Option<&str>, effect: Option<&str>| {
            let [key, value, effect] = [key, value, effect].map(|it| it.map(str::to_owned));
            let toleration = Toleration { key, value, effect };
            takes(&node, |it| it.placement.tolerations = vec![toleration])
        };
        assert!(!takes(&node, |_| ()) && takes(&tainted("PreferNoSchedule"), |_| ()));
        assert!(tolerate(None, None, None) && tolerate(Some("for"), Some("web"), None));
        assert!(!tolerate(Some("for"), Some("db"), None));
        assert!(!tolerate(Some("for"), None, Some("NoExecute")));
    }
}
