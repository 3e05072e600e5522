//! Field management between the plugin and kubectl: a field that kubectl has changed conflicts with
//! an apply of another value, and survives an apply that omits it.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::json;

use crate::fake::api_request::ApiRequest;
use crate::fake::faults::ApiFault;
use crate::fake::objects::Key;
use crate::fake::objects::Store;

const MANAGER: &str = "kubectl-patch";

/// Values by their path in the notation of `managedFields`.
type Fields = BTreeMap<Vec<String>, Value>;

impl Store {
    /// Gives the fields that differ from `before` to kubectl, or else to the plugin.
    pub(crate) fn record_edit(&mut self, key: &Key, before: &Value, is_foreign: bool) {
        let (Some(object), Some(applied)) = (self.objects.get_mut(key), self.applied.get(key))
        else {
            return;
        };
        let (old, owned, mut edited) = (fields(before), foreign_fields(before), fields(object));
        edited.retain(|path, value| {
            if old.get(path) == Some(value) {
                owned.contains_key(path)
            } else {
                is_foreign
            }
        });
        set_managers(object, applied, &edited);
    }
}

/// Adds kubectl's fields to the result of an apply, or returns the conflict.
pub(super) fn keep_foreign_fields(
    asked: &ApiRequest,
    before: &Value,
    after: &mut Value,
) -> Option<(u16, Value)> {
    let mut foreign = foreign_fields(before);
    if foreign.is_empty() {
        return None;
    }
    let (wanted, count) = (fields(&asked.body), foreign.len());
    foreign.retain(|path, value| wanted.get(path).is_none_or(|it| it == value));
    if foreign.len() < count && asked.parameter("force") != Some("true") {
        return ApiFault::FieldConflict(MANAGER, ".spec").answer(asked);
    }
    if let Some(selector) = asked.body["spec"].get("selector") {
        after["spec"]["selector"] = selector.clone();
    }
    foreign.retain(|path, _| !wanted.contains_key(path));
    for (path, value) in &foreign {
        *path.iter().fold(&mut *after, |at, step| child(at, step)) = value.clone();
    }
    set_managers(after, &asked.body, &foreign);
    None
}

fn foreign_fields(object: &Value) -> Fields {
    let entry = &object["metadata"]["managedFields"][1];
    if entry["manager"] != MANAGER {
        return Fields::new();
    }
    let mut all = fields(object);
    all.retain(|path, _| {
        path.iter()
            .fold(&entry["fieldsV1"], |at, step| &at[step])
            .is_object()
    });
    all
}

fn set_managers(object: &mut Value, applied: &Value, foreign: &Fields) {
    let entry = |manager, operation, fields: &Fields| {
        let mut tree = json!({});
        for path in fields.keys() {
            *path.iter().fold(&mut tree, |at, step| &mut at[step]) = json!({});
        }
        json!({"manager": manager, "operation": operation, "fieldsV1": tree})
    };
    let mut own = fields(applied);
    own.retain(|path, _| !foreign.contains_key(path));
    object["metadata"]["managedFields"] = json!([
        entry("kubectl-zk", "Apply", &own),
        entry(MANAGER, "Update", foreign)
    ]);
}

fn fields(object: &Value) -> Fields {
    let managed =
        json!({"metadata": {"labels": object["metadata"]["labels"]}, "spec": object["spec"]});
    let (mut found, mut open) = (Fields::new(), vec![(Vec::new(), &managed)]);
    while let Some((path, value)) = open.pop() {
        let children: Vec<(String, &Value)> = match value {
            _ if path == ["f:spec", "f:selector"] => Vec::new(),
            Value::Object(map) => map
                .iter()
                .map(|(key, it)| (format!("f:{key}"), it))
                .collect(),
            Value::Array(items) => items
                .iter()
                .filter_map(|it| Some((list_key(it)?, it)))
                .collect(),
            _ => Vec::new(),
        };
        if children.is_empty() {
            found.insert(path.clone(), value.clone());
        }
        open.extend(
            children
                .into_iter()
                .map(|(step, it)| ([path.clone(), vec![step]].concat(), it)),
        );
    }
    found
}

fn list_key(item: &Value) -> Option<String> {
    let key = ["mountPath", "name"]
        .into_iter()
        .find(|it| item[it].is_string())?;
    Some(format!("k:{}", json!({key: item[key]})))
}

/// Returns a field or an item of a list, which is added if it is missing.
fn child<'a>(parent: &'a mut Value, step: &str) -> &'a mut Value {
    if parent.is_null() && step.starts_with("k:") {
        *parent = json!([]);
    }
    match parent {
        Value::Array(items) => {
            let found = items
                .iter()
                .position(|it| list_key(it).as_deref() == Some(step));
            let index = found.unwrap_or_else(|| {
                items.push(serde_json::from_str(&step[2..]).unwrap());
                items.len() - 1
            });
            &mut items[index]
        }
        object => &mut object[&step[2..]],
    }
}
