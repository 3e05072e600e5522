//! Finds and reverts the fields of an object that other managers set (Kubernetes: Server-Side
//! Apply, "Field management").
//! It lists the fields that are not drift, such as those that cloud load balancers set.

use std::collections::BTreeSet;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ManagedFieldsEntry;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde_json::Map;
use serde_json::Value;

use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::EditScope;
use crate::ensemble::observed::ExternalEdit;
use crate::observation::object_facts::container_ports_and_failures::CONTAINER;

/// Only fields under `spec` are checked, since anyone may set labels and annotations.
const SPEC: &str = "f:spec";

/// The path of the pod template's metadata, which `kubectl rollout restart` annotates.
const TEMPLATE_METADATA: [&str; 3] = [SPEC, "f:template", "f:metadata"];

/// A manager of one of these fields has applied the whole object, defaults included, and is treated
/// as its owner. An example is `kubectl apply` of the `create --dry-run` output.
const FULL_APPLY_FIELDS: [&str; 2] = ["f:selector", "f:podSelector"];

/// The Service fields that cloud providers and load balancers set.
const CLOUD_FIELDS: [&str; 10] = [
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

/// Fields whose values have dedicated health checks.
const CHECKED_FIELDS: [&str; 4] = ["f:minAvailable", "f:ports", "f:replicas", "f:selector"];

/// A field path in managed-fields notation (`f:name`, `k:{"name":"tmp"}`, `v:"text"`, `i:0`).
pub(crate) type Path = Vec<String>;

/// A field owned by another manager and not by the plugin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExternalField {
    pub(crate) path: Path,
    /// The field manager, such as `kubectl-patch` or `argocd-controller`.
    pub(crate) manager: String,
    /// The time of the manager's last change to the object, in Unix seconds.
    pub(crate) since: Option<i64>,
}

/// Returns the topmost spec fields owned only by other managers. Empty if the plugin did not apply
/// the object.
pub(crate) fn external_fields(metadata: &ObjectMeta) -> Vec<ExternalField> {
    let others: Vec<&ManagedFieldsEntry> = entries(metadata)
        .filter(|entry| !is_ours(entry) && is_partial_edit(entry))
        .collect();
    if others.is_empty() {
        return Vec::new();
    }
    let ours = entries(metadata).filter(|entry| is_ours(entry));
    let ours: BTreeSet<Path> = ours.flat_map(paths).collect();
    if !ours.iter().any(is_spec_field) {
        return Vec::new();
    }
    others
        .iter()
        .flat_map(|entry| exclusive_fields(entry, &ours))
        .collect()
}

/// Returns the managed-fields entries, except those of subresources such as status and scale.
pub(super) fn entries(metadata: &ObjectMeta) -> impl Iterator<Item = &ManagedFieldsEntry> {
    let entries = metadata.managed_fields.iter().flatten();
    entries.filter(|entry| entry.subresource.as_deref().unwrap_or_default().is_empty())
}

pub(crate) fn is_written_by_plugin(metadata: &ObjectMeta) -> bool {
    entries(metadata).any(is_ours)
}

pub(super) fn has_several_spec_managers(metadata: &ObjectMeta) -> bool {
    let all = entries(metadata).filter_map(fields);
    1 < all.filter(|it| it.contains_key(SPEC)).count()
}

/// Returns the most recent other manager of a Secret's or ConfigMap's data.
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

/// Whether the entry's manager set individual spec fields rather than the whole spec.
fn is_partial_edit(entry: &ManagedFieldsEntry) -> bool {
    let spec = fields(entry).and_then(|fields| fields.get(SPEC));
    spec.is_some_and(|spec| {
        FULL_APPLY_FIELDS
            .iter()
            .all(|field| spec.get(field).is_none())
    })
}

/// Whether a path is inside the spec, but outside the template metadata that a restart annotates.
fn is_spec_field(path: &Path) -> bool {
    let is_about = path.len() >= TEMPLATE_METADATA.len()
        && path.iter().zip(TEMPLATE_METADATA).all(|(a, b)| a == b);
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

/// Returns the entry's topmost fields that contain none of ours.
fn exclusive_fields(entry: &ManagedFieldsEntry, ours: &BTreeSet<Path>) -> Vec<ExternalField> {
    let mut found = Vec::new();
    let has_ours = |path: &Path| {
        let mut from = ours.range(path.clone()..);
        from.next().is_some_and(|it| it.starts_with(path))
    };
    walk(&mut Vec::new(), fields(entry), &mut |path, _| {
        if !is_spec_field(path) || has_ours(path) {
            return true;
        }
        let is_theirs = path
            .last()
            .is_some_and(|it| CLOUD_FIELDS.contains(&it.as_str()));
        if !is_theirs {
            found.push(ExternalField {
                path: path.clone(),
                manager: entry.manager.clone().unwrap_or_default(),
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

/// Calls `visit` with each path and whether that path itself is owned (a leaf, or a parent with
/// `.`). Descends if `visit` returns true.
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

impl ExternalField {
    /// Describes the field as an external edit of `object`. `server` is set for a server's
    /// StatefulSet.
    pub(crate) fn to_external_edit(
        &self,
        object: String,
        server: Option<ServerId>,
    ) -> ExternalEdit {
        ExternalEdit {
            object,
            server,
            field: self.text(),
            part: self.part(),
            by: self.manager.clone(),
            since: self.since,
        }
    }

    /// Formats the path for display:
    /// `spec.template.spec.containers[zookeeper-server-1].env[DEBUG]`.
    fn text(&self) -> String {
        let text: String = self.path.iter().map(|step| format_segment(step)).collect();
        text.trim_start_matches('.').to_owned()
    }

    fn part(&self) -> EditScope {
        let is_image = self.path.last().is_some_and(|it| it == "f:image");
        let of_server = self.path.iter().any(|step| {
            let name = step.strip_prefix("k:").map(element);
            name.is_some_and(|name| name.starts_with(CONTAINER))
        });
        match self.path[1].as_str() {
            "f:template" if is_image && of_server => EditScope::Value,
            "f:template" => EditScope::Pod,
            field if CHECKED_FIELDS.contains(&field) => EditScope::Value,
            _ => EditScope::Rest,
        }
    }
}

fn format_segment(step: &str) -> String {
    match step.split_once(':').unwrap_or_default() {
        ("f", name) if name.contains('.') => format!("[{name}]"),
        ("f", name) => format!(".{name}"),
        ("k", key) => format!("[{}]", element(key)),
        (_, other) => format!("[{other}]"),
    }
}

/// Formats a list key: `{"name":"tmp"}` as `tmp`, `{"containerPort":2181,"protocol":"TCP"}` as
/// `2181/TCP`.
fn element(key: &str) -> String {
    let keys: Map<String, Value> = serde_json::from_str(key).unwrap_or_default();
    let text = |value: &Value| value.as_str().map_or(value.to_string(), str::to_owned);
    keys.values().map(text).collect::<Vec<_>>().join("/")
}

/// Resets the fields to their values in `wanted`, removing those it lacks. Returns the equivalent
/// JSON Patch operations (RFC 6902), in order.
pub(crate) fn revert_fields(
    object: &mut Value,
    fields: &[ExternalField],
    wanted: &Value,
) -> Vec<Value> {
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

/// Locates a field. Returns the JSON pointer to its parent (RFC 6901), and its key or index.
pub(super) fn find(object: &Value, path: &[String]) -> Option<(String, String)> {
    let (mut at, mut pointer, mut last) = (object, String::new(), String::new());
    for (depth, step) in path.iter().enumerate() {
        if depth != 0 {
            pointer.push('/');
            pointer += &escaped(&last);
        }
        (at, last) = child(at, step)?;
    }
    Some((pointer, last))
}

fn child<'a>(at: &'a Value, step: &str) -> Option<(&'a Value, String)> {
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

/// Returns JSON Patch operations that remove these managers' managed-fields entries, highest index
/// first.
pub(crate) fn remove_managers(metadata: &ObjectMeta, managers: &BTreeSet<&str>) -> Vec<Value> {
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
