//! The Secrets and ConfigMaps that a pod template requires.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use serde_json::Value;

use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

/// An object without which the containers of a pod do not start.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reference {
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

/// The result of looking for a required object.
#[derive(Clone, Debug)]
pub(crate) struct Lookup {
    pub(crate) reference: Reference,
    pub(crate) keys: BTreeSet<String>,
    /// Those of `keys` that it lacks, `None` if it does not exist, or why it could not be read.
    pub(crate) missing_keys: Result<Option<BTreeSet<String>>, String>,
}

impl Lookup {
    /// Returns what is known to be missing, and the command that adds it.
    pub(crate) fn problem(&self) -> Option<(Vec<String>, Suggestion)> {
        let reference = &self.reference;
        let Some(keys) = self.missing_keys.as_ref().ok()? else {
            return Some((
                vec![reference.to_string()],
                create_command(reference, &self.keys),
            ));
        };
        let names = keys.iter().map(|key| format!("key {key} of {reference}"));
        (!keys.is_empty()).then(|| (names.collect(), edit_command(reference)))
    }
}

fn create_command(reference: &Reference, keys: &BTreeSet<String>) -> Suggestion {
    let create = match reference {
        Reference::Secret(name) => command!("kubectl create secret generic {}", name),
        Reference::ConfigMap(name) => command!("kubectl create configmap {}", name),
    };
    let files = keys.iter().map(|key| format!("{key}=FILE"));
    files
        .chain(keys.is_empty().then(|| "FILE".to_owned()))
        .fold(create, |it, file| it.flag("--from-file", Some(&file)))
}

fn edit_command(reference: &Reference) -> Suggestion {
    match reference {
        Reference::Secret(name) => command!("kubectl edit secret {}", name),
        Reference::ConfigMap(name) => command!("kubectl edit configmap {}", name),
    }
}

/// Objects, each with the keys that it must have.
pub(crate) type References = BTreeMap<Reference, BTreeSet<String>>;

/// Returns the objects that the environment variables and the mounted volumes of a pod template
/// require. A template with an inline CSI volume requires no Secret in advance: the Secrets Store
/// CSI driver creates Secrets only when the pod mounts that volume.
pub(crate) fn required(template: &Value) -> References {
    let (spec, mut found) = (&template["spec"], References::new());
    let containers = elements(&spec["containers"]).chain(elements(&spec["initContainers"]));
    let mounts = containers
        .clone()
        .flat_map(|it| elements(&it["volumeMounts"]));
    let mut volumes = elements(&spec["volumes"])
        .filter(|volume| mounts.clone().any(|it| it["name"] == volume["name"]));
    for part in containers.chain(volumes.clone()) {
        collect(part, &mut found);
    }
    if volumes.any(|volume| volume["csi"].is_object()) {
        found.retain(|it, _| !matches!(it, Reference::Secret(_)));
    }
    found
}

fn elements(list: &Value) -> impl Iterator<Item = &Value> + Clone {
    list.as_array().into_iter().flatten()
}

fn collect(value: &Value, found: &mut References) {
    for item in elements(value) {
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
        if let Some(name) = name.filter(|_| field["optional"] != true) {
            let selectors = elements(&field["items"]).chain([field]);
            let keys = selectors.filter_map(|it| it["key"].as_str().map(str::to_owned));
            found.entry(kind(name.to_owned())).or_default().extend(keys);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn names(spec: &Value) -> Vec<String> {
        let found = required(&json!({"spec": spec}));
        found.keys().map(Reference::to_string).collect()
    }

    #[test]
    fn volumes_and_variables_that_are_not_optional() {
        let spec = json!({
            "volumes": [
                {"name": "v", "secret": {"secretName": "a"}},
                {"name": "w", "secret": {"secretName": "spare", "optional": true}},
                {"name": "x", "projected": {"sources": [{"secret": {"name": "b"}}, {"configMap": {"name": "c"}}]}},
            ],
            "initContainers": [{"name": "first", "volumeMounts": [{"name": "v"}, {"name": "w"}, {"name": "x"}], "envFrom": [{"configMapRef": {"name": "d"}}]}],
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
            "containers": [{"name": "zookeeper", "volumeMounts": [{"name": "v"}], "envFrom": [{"secretRef": {"name": "a"}}, {"configMapRef": {"name": "b"}}]}],
        });
        assert_eq!(names(&spec), ["ConfigMap b"]);
    }
}
