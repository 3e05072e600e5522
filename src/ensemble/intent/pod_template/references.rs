//! The Secrets and ConfigMaps that a pod template requires.

use std::collections::BTreeSet;
use std::fmt;

use serde_json::Value;

/// An object without which the containers of a pod do not start.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reference {
    /// A Secret of this name.
    Secret(String),
    /// A ConfigMap of this name.
    ConfigMap(String),
}

impl Reference {
    /// Whether a kubelet message reports this object as not found.
    pub(crate) fn is_missing_in(&self, message: &str) -> bool {
        let (kind, name) = match self {
            Self::Secret(name) => ("secret", name),
            Self::ConfigMap(name) => ("configmap", name),
        };
        message.contains(&format!("{kind} \"{name}\" not found"))
    }
}

impl fmt::Display for Reference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Secret(name) => write!(f, "Secret {name}"),
            Self::ConfigMap(name) => write!(f, "ConfigMap {name}"),
        }
    }
}

/// Returns the objects that the volumes and environment variables of a pod template require. A
/// template with an inline CSI volume requires no Secret in advance: the Secrets Store CSI driver
/// creates Secrets only when the pod mounts that volume.
pub(crate) fn required(template: &Value) -> BTreeSet<Reference> {
    let mut found = BTreeSet::new();
    collect(&template["spec"], &mut found);
    let mut volumes = template["spec"]["volumes"].as_array().into_iter().flatten();
    if volumes.any(|volume| volume["csi"].is_object()) {
        found.retain(|it| !matches!(it, Reference::Secret(_)));
    }
    found
}

fn collect(value: &Value, found: &mut BTreeSet<Reference>) {
    for item in value.as_array().into_iter().flatten() {
        collect(item, found);
    }
    for (key, field) in value.as_object().into_iter().flatten() {
        let kind = match key.as_str() {
            "secret" | "secretRef" | "secretKeyRef" => Reference::Secret,
            "configMap" | "configMapRef" | "configMapKeyRef" => Reference::ConfigMap,
            _ => {
                collect(field, found);
                continue;
            }
        };
        let name = field["secretName"].as_str().or(field["name"].as_str());
        let name = name.filter(|_| field["optional"] != true);
        found.extend(name.map(str::to_owned).map(kind));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn names(spec: &Value) -> Vec<String> {
        let found = required(&json!({"spec": spec}));
        found.iter().map(Reference::to_string).collect()
    }

    #[test]
    fn volumes_and_variables_that_are_not_optional() {
        let spec = json!({
            "volumes": [
                {"name": "v", "secret": {"secretName": "a"}},
                {"name": "w", "secret": {"secretName": "spare", "optional": true}},
                {"name": "x", "projected": {"sources": [{"secret": {"name": "b"}}, {"configMap": {"name": "c"}}]}},
            ],
            "initContainers": [{"name": "first", "envFrom": [{"configMapRef": {"name": "d"}}]}],
            "containers": [{"name": "zookeeper", "env": [{"name": "E", "valueFrom": {"secretKeyRef": {"name": "e", "key": "k"}}}]}],
        });
        let all = [
            "Secret a",
            "Secret b",
            "Secret e",
            "ConfigMap c",
            "ConfigMap d",
        ];
        assert_eq!(names(&spec), all);
    }

    #[test]
    fn a_csi_driver_may_create_the_secret() {
        let spec = json!({
            "volumes": [{"name": "v", "csi": {"driver": "secrets-store.csi.k8s.io"}}],
            "containers": [{"name": "zookeeper", "envFrom": [{"secretRef": {"name": "a"}}, {"configMapRef": {"name": "b"}}]}],
        });
        assert_eq!(names(&spec), ["ConfigMap b"]);
    }
}
