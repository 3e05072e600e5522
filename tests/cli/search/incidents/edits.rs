//! Generates the faults that edit or remove one field that the plugin has set.

use serde_json::Value;
use serde_json::json;

use crate::fake::objects::Store;
use crate::search::platform::CLAIMS;
use crate::search::platform::key;

/// The API server refuses to change these, and all fields below them.
const IMMUTABLE: [(&str, &str); 9] = [
    ("statefulsets", "/spec/selector"),
    ("statefulsets", "/spec/serviceName"),
    ("statefulsets", "/spec/podManagementPolicy"),
    ("statefulsets", "/spec/volumeClaimTemplates"),
    ("statefulsets", "/spec/template/metadata/labels/name"),
    ("statefulsets", "/spec/template/metadata/labels/server"),
    (
        "statefulsets",
        "/spec/template/metadata/labels/app.kubernetes.io~1instance",
    ),
    ("pods", "/spec"),
    (CLAIMS, "/spec"),
];

/// A change of one field. `ID` in the name stands for the server.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Edit {
    pub(super) resource: &'static str,
    name: &'static str,
    pointer: &'static str,
    removes: bool,
}

impl Edit {
    pub(super) fn name(self) -> String {
        let verb = if self.removes { "removed" } else { "edited" };
        format!("{verb}:{}/{}{}", self.resource, self.name, self.pointer)
    }

    /// Returns `None` if the field does not exist.
    pub(super) fn make(self, store: &mut Store, id: u8) -> Option<()> {
        let key = key(self.resource, &self.name.replace("ID", &id.to_string()));
        let before = store.objects.get(&key)?.clone();
        let mut object = before.clone();
        // The fake records a manager only for the objects that are applied.
        object["metadata"]["managedFields"] =
            json!([{"manager": "kubectl-zk", "operation": "Update"}]);
        let value = object.pointer_mut(self.pointer)?;
        if self.removes {
            let (parent, last) = self.pointer.rsplit_once('/')?;
            match object.pointer_mut(parent)? {
                Value::Array(items) => drop(items.remove(last.parse().ok()?)),
                fields => drop(fields.as_object_mut()?.remove(&last.replace("~1", "/"))),
            }
        } else {
            *value = other_value(value);
        }
        store.put(self.resource, "default", object);
        store.record_edit(&key, &before, !self.removes);
        Some(())
    }
}

fn other_value(value: &Value) -> Value {
    match value {
        Value::Bool(it) => (!it).into(),
        Value::Number(it) => (it.as_i64().unwrap() + 1).into(),
        Value::String(it) if it == "OnDelete" => "RollingUpdate".into(),
        Value::String(it) if it.starts_with(|it: char| it.is_ascii_digit()) => {
            format!("1{it}").into()
        }
        other => format!("{}x", other.as_str().unwrap_or_default()).into(),
    }
}

/// Returns the edits of the shared objects of a healthy ensemble, and of those of server 1.
pub(super) fn all(store: &Store) -> Vec<Edit> {
    let mut edits = Vec::new();
    for (key, live) in &store.objects {
        let (resource, name) = (key.0.as_str(), key.2.replace("-1", "-ID"));
        let is_own = live["metadata"]["labels"]["app.kubernetes.io/instance"] == "zk";
        let server = &live["metadata"]["labels"]["server"];
        if !is_own || !server.is_null() && server != "1" || resource == "controllerrevisions" {
            continue;
        }
        let name: &str = if server.is_null() {
            key.2.clone()
        } else {
            name
        }
        .leak();
        let object = store.applied.get(key).unwrap_or(live);
        // The content of the other ConfigMaps and of Secrets is immutable.
        let has_data = ["zk", "zk-addresses"].contains(&name) && resource == "configmaps";
        let roots = ["/metadata/labels", "/spec"].into_iter();
        let mut open = roots
            .chain(has_data.then_some("/data"))
            .map(str::to_owned)
            .collect::<Vec<_>>();
        while let Some(pointer) = open.pop() {
            let is_fixed = |(of, start): &(&str, &str)| *of == resource && pointer == *start;
            let Some(value) = object.pointer(&pointer) else {
                continue;
            };
            if IMMUTABLE.iter().any(is_fixed) || pointer.ends_with("controller-revision-hash") {
                continue;
            }
            let children: Vec<String> = match value {
                Value::Object(fields) => fields.keys().map(|it| it.replace('/', "~1")).collect(),
                Value::Array(items) => (0..items.len()).map(|it| it.to_string()).collect(),
                _ => Vec::new(),
            };
            open.extend(children.iter().map(|it| format!("{pointer}/{it}")));
            let (parent, last) = pointer.rsplit_once('/').unwrap();
            let is_item = |it: &str| it.rsplit('/').next().unwrap().parse::<usize>().is_ok();
            // An item of a list is removed as a whole, and a pod needs its only container.
            let is_key = is_item(parent) && ["name", "mountPath", "port"].contains(&last);
            let is_leaf = !value.is_object() && !value.is_array();
            let can_remove =
                (is_leaf || is_item(&pointer)) && !is_key && !parent.ends_with("containers");
            let pointer: &str = pointer.clone().leak();
            for removes in [false, true] {
                edits.extend((if removes { can_remove } else { is_leaf }).then(|| Edit {
                    resource: resource.to_owned().leak(),
                    name,
                    pointer,
                    removes,
                }));
            }
        }
    }
    edits
}
