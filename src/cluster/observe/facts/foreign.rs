//! The fields of an object that others set, by its managed fields (Kubernetes: Server-Side Apply, "Field management"). Pure:
//! what they mean, and whether they stay, is decided elsewhere. Longer than 300 lines, as all of it walks the same paths.

use std::collections::BTreeSet;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ManagedFieldsEntry;
use kube::core::ObjectMeta;
use serde_json::Map;
use serde_json::Value;

use crate::cluster::observe::facts::containers::CONTAINER;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Foreign;
use crate::ensemble::observed::Part;

/// Where the fields begin that are looked at: labels and annotations belong to everybody.
const SPEC: &str = "f:spec";

/// What a pod's template says about itself: `kubectl rollout restart` writes an annotation there.
const ABOUT: [&str; 3] = [SPEC, "f:template", "f:metadata"];

/// Whoever has this has applied the whole object, defaults and all, as `kubectl apply` of what `create --dry-run` prints: it
/// is in charge of it.
const WHOLE: [&str; 2] = ["f:selector", "f:podSelector"];

/// What clouds and load balancers write into a Service.
const THEIRS: [&str; 10] = [
    "f:allocateLoadBalancerNodePorts",
    "f:clusterIP",
    "f:clusterIPs",
    "f:externalIPs",
    "f:healthCheckNodePort",
    "f:ipFamilies",
    "f:ipFamilyPolicy",
    "f:loadBalancerClass",
    "f:loadBalancerIP",
    "f:nodePort",
];

/// Fields with rules of their own, which say what is wrong with their values.
const JUDGED: [&str; 4] = ["f:minAvailable", "f:ports", "f:replicas", "f:selector"];

/// A field's path, as the managed fields have it (`f:name`, `k:{"name":"tmp"}`, `v:"text"`, `i:0`).
pub(crate) type Path = Vec<String>;

/// A field that somebody else manages, and we do not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Field {
    /// Its path.
    pub path: Path,
    /// Who (`kubectl-patch`, `argocd-controller`).
    pub by: String,
    /// When they last changed something in this object, in seconds since 1970.
    pub since: Option<i64>,
}

/// The fields of an object's specification that others manage alone, each once, from the top. None of an object that we did
/// not apply.
pub(crate) fn foreign(metadata: &ObjectMeta) -> Vec<Field> {
    let others: Vec<&ManagedFieldsEntry> = entries(metadata)
        .filter(|entry| !is_ours(entry) && changes_alone(entry))
        .collect();
    if others.is_empty() {
        return Vec::new();
    }
    let ours = entries(metadata).filter(|entry| is_ours(entry));
    let ours: BTreeSet<Path> = ours.flat_map(paths).collect();
    if !ours.iter().any(specifies) {
        return Vec::new();
    }
    others
        .iter()
        .flat_map(|entry| taken(entry, &ours))
        .collect()
}

/// What is told of the object as a whole, not of its status or scale.
pub(super) fn entries(metadata: &ObjectMeta) -> impl Iterator<Item = &ManagedFieldsEntry> {
    let entries = metadata.managed_fields.iter().flatten();
    entries.filter(|entry| entry.subresource.as_deref().unwrap_or_default().is_empty())
}

/// The last of the others that manage some of the data of a Secret or a ConfigMap.
pub(crate) fn editor(metadata: &ObjectMeta) -> Option<&ManagedFieldsEntry> {
    let writes = |entry: &ManagedFieldsEntry| {
        !is_ours(entry) && fields(entry).is_some_and(|it| it.contains_key("f:data"))
    };
    let others = entries(metadata).filter(|it| writes(it));
    others.max_by_key(|entry| entry.time.as_ref().map(|time| time.0))
}

pub(super) fn is_ours(entry: &ManagedFieldsEntry) -> bool {
    entry.manager.as_deref() == Some(labels::MANAGER)
}

/// Whether it is of somebody who set some fields of the specification, and not all.
fn changes_alone(entry: &ManagedFieldsEntry) -> bool {
    let spec = fields(entry).and_then(|fields| fields.get(SPEC));
    spec.is_some_and(|spec| WHOLE.iter().all(|field| spec.get(field).is_none()))
}

/// Whether a path is of what we apply, and not only of a mark that a restart leaves.
fn specifies(path: &Path) -> bool {
    let is_about = path.len() >= ABOUT.len() && path.iter().zip(ABOUT).all(|(a, b)| a == b);
    path[0] == SPEC && path.len() > 1 && !is_about
}

pub(super) fn paths(entry: &ManagedFieldsEntry) -> Vec<Path> {
    let mut found = Vec::new();
    walk(&mut Vec::new(), fields(entry), &mut |path, is_named| {
        if is_named {
            found.push(path.clone());
        }
        true
    });
    found
}

/// The topmost fields of this entry of which nothing is ours.
fn taken(entry: &ManagedFieldsEntry, ours: &BTreeSet<Path>) -> Vec<Field> {
    let mut found = Vec::new();
    let has_ours = |path: &Path| {
        let mut from = ours.range(path.clone()..);
        from.next().is_some_and(|it| it.starts_with(path))
    };
    walk(&mut Vec::new(), fields(entry), &mut |path, _| {
        if !specifies(path) || has_ours(path) {
            return true;
        }
        let is_theirs = path.last().is_some_and(|it| THEIRS.contains(&it.as_str()));
        if !is_theirs {
            found.push(Field {
                path: path.clone(),
                by: entry.manager.clone().unwrap_or_default(),
                since: entry.time.as_ref().map(|time| time.0.as_second()),
            });
        }
        false
    });
    found
}

fn fields(entry: &ManagedFieldsEntry) -> Option<&Map<String, Value>> {
    entry.fields_v1.as_ref()?.0.as_object()
}

/// Visits each path, with whether the fields name it (a leaf, or a parent with `.`), and goes below it if the visit says so.
fn walk(
    path: &mut Path,
    fields: Option<&Map<String, Value>>,
    visit: &mut impl FnMut(&Path, bool) -> bool,
) {
    for (key, below) in fields.into_iter().flatten().filter(|(key, _)| *key != ".") {
        path.push(key.clone());
        let below = below.as_object().filter(|below| !below.is_empty());
        let is_named = below.is_none_or(|below| below.contains_key("."));
        if visit(path, is_named) {
            walk(path, below, visit);
        }
        path.pop();
    }
}

impl Field {
    /// It, of this object, which is this server's StatefulSet, if it is one.
    pub(crate) fn fact(&self, object: String, server: Option<ServerId>) -> Foreign {
        Foreign {
            object,
            server,
            field: self.text(),
            part: self.part(),
            by: self.by.clone(),
            since: self.since,
        }
    }

    /// As a human reads it: `spec.template.spec.containers[zookeeper-server-1].env[DEBUG]`.
    fn text(&self) -> String {
        let text: String = self.path.iter().map(|step| shown(step)).collect();
        text.trim_start_matches('.').to_owned()
    }

    fn part(&self) -> Part {
        let is_image = self.path.last().is_some_and(|it| it == "f:image");
        let of_server = self.path.iter().any(|step| {
            let name = step.strip_prefix("k:").map(element);
            name.is_some_and(|name| name.starts_with(CONTAINER))
        });
        match self.path[1].as_str() {
            "f:template" if is_image && of_server => Part::Value,
            "f:template" => Part::Pod,
            field if JUDGED.contains(&field) => Part::Value,
            _ => Part::Rest,
        }
    }
}

fn shown(step: &str) -> String {
    match step.split_once(':').unwrap_or_default() {
        ("f", name) if name.contains('.') => format!("[{name}]"),
        ("f", name) => format!(".{name}"),
        ("k", key) => format!("[{}]", element(key)),
        (_, other) => format!("[{other}]"),
    }
}

/// `tmp` of `{"name":"tmp"}`; `2181/TCP` of `{"containerPort":2181,"protocol":"TCP"}`.
fn element(key: &str) -> String {
    let keys: Map<String, Value> = serde_json::from_str(key).unwrap_or_default();
    let text = |value: &Value| value.as_str().map_or(value.to_string(), str::to_owned);
    keys.values().map(text).collect::<Vec<_>>().join("/")
}

/// Gives these fields the values that they are to have, and takes out those that `wanted` does not have. Gives the steps of
/// it as a JSON Patch has them (RFC 6902), to be done in this order.
pub(crate) fn restore(object: &mut Value, fields: &[Field], wanted: &Value) -> Vec<Value> {
    let mut steps = Vec::new();
    for field in fields {
        let Some((pointer, last)) = find(object, &field.path) else {
            continue;
        };
        let value = find(wanted, &field.path);
        let value = value.and_then(|(at, key)| wanted.pointer(&format!("{at}/{}", escaped(&key))));
        let value = value.cloned();
        let path = format!("{pointer}/{}", escaped(&last));
        steps.push(match &value {
            Some(value) => serde_json::json!({"op": "replace", "path": path, "value": value}),
            None => serde_json::json!({"op": "remove", "path": path}),
        });
        set(object.pointer_mut(&pointer), &last, value);
    }
    steps
}

fn set(parent: Option<&mut Value>, key: &str, value: Option<Value>) {
    match (parent, value) {
        (Some(Value::Object(map)), Some(value)) => drop(map.insert(key.to_owned(), value)),
        (Some(Value::Object(map)), None) => drop(map.shift_remove(key)),
        (Some(Value::Array(items)), value) => {
            let Ok(index) = key.parse::<usize>() else {
                return;
            };
            match value {
                Some(value) => items[index] = value,
                None => drop(items.remove(index)),
            }
        }
        _ => {}
    }
}

/// Where a field is in this object: a JSON pointer to what holds it (RFC 6901), and the key or the index there.
pub(super) fn find(object: &Value, path: &[String]) -> Option<(String, String)> {
    let (mut at, mut pointer, mut last) = (object, String::new(), String::new());
    for (depth, step) in path.iter().enumerate() {
        if depth != 0 {
            pointer.push('/');
            pointer += &escaped(&last);
        }
        (at, last) = below(at, step)?;
    }
    Some((pointer, last))
}

fn below<'a>(at: &'a Value, step: &str) -> Option<(&'a Value, String)> {
    let (kind, key) = step.split_once(':')?;
    if kind == "f" {
        return Some((at.get(key)?, key.to_owned()));
    }
    let wanted: Value = serde_json::from_str(key).ok()?;
    let is_it = |(index, value): &(usize, &Value)| match (kind, &wanted) {
        ("k", Value::Object(keys)) => keys
            .iter()
            .all(|(key, wanted)| value.get(key) == Some(wanted)),
        ("v", wanted) => *value == wanted,
        ("i", wanted) => wanted.as_u64() == u64::try_from(*index).ok(),
        _ => false,
    };
    let (index, value) = at.as_array()?.iter().enumerate().find(is_it)?;
    Some((value, index.to_string()))
}

fn escaped(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

/// The steps of a JSON Patch that forget that these managers set anything, the last entry first.
pub(crate) fn forget(metadata: &ObjectMeta, managers: &BTreeSet<&str>) -> Vec<Value> {
    let entries = metadata.managed_fields.iter().flatten().enumerate();
    let theirs = entries.filter(|(_, entry)| {
        let manager = entry.manager.as_deref().unwrap_or_default();
        entry.subresource.as_deref().unwrap_or_default().is_empty() && managers.contains(manager)
    });
    let step = |(index, _)| {
        let path = format!("/metadata/managedFields/{index}");
        serde_json::json!({"op": "remove", "path": path})
    };
    let steps: Vec<Value> = theirs.map(step).collect();
    steps.into_iter().rev().collect()
}

#[cfg(test)]
mod tests;
