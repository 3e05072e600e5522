//! Disables the change lease, the disk fences or compare-and-set in the fake API server, to show
//! that each is needed.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::json;

use crate::fake::api_request::ApiRequest;

/// The annotation for the announcement on the intent, and for the fences on other objects.
pub(crate) const CHANGE: &str = "kubectl-zk/change";

/// The enabled safeguards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Safeguards {
    /// An actor sees the change that the other one announced.
    pub(crate) slot: bool,
    /// Fence annotations are written, and deletions honour their version preconditions.
    pub(crate) fence: bool,
    /// A patch conflicts unless the object still has the version that the patch names.
    pub(crate) compare_and_set: bool,
}

impl Default for Safeguards {
    fn default() -> Self {
        Self {
            slot: true,
            fence: true,
            compare_and_set: true,
        }
    }
}

/// Tracks the intent versions that differ only in the announcement, and the last writer.
#[derive(Clone, Debug, Default)]
pub(crate) struct LeaseFilter {
    writer: Option<usize>,
    before: BTreeMap<String, (usize, String)>,
}

impl LeaseFilter {
    /// Removes the other actor's announcement from a response.
    pub(crate) fn hide(&self, actor: usize, body: &mut Value) {
        if self.writer.is_none_or(|writer| writer == actor) {
            return;
        }
        match body["items"].as_array_mut() {
            Some(items) => items.iter_mut().for_each(without_change),
            None => without_change(body),
        }
    }

    /// Accepts a stale version that differs from the current one only by the other actor's
    /// announcements.
    pub(crate) fn forgive(&self, actor: usize, now: &str, asked: &mut ApiRequest) {
        let meant = asked.body["metadata"]["resourceVersion"].as_str();
        let Some(meant) = meant.map(str::to_owned) else {
            return;
        };
        let mut version = now.to_owned();
        while let Some((writer, before)) = self.before.get(&version).filter(|it| it.0 != actor) {
            assert_ne!(*writer, actor);
            version.clone_from(before);
            if version == meant {
                asked.body["metadata"]["resourceVersion"] = now.into();
                return;
            }
        }
    }

    /// Records a request's effect on the intent.
    pub(crate) fn note(&mut self, actor: usize, before: &Value, after: &Value) {
        let text = |object: &Value| {
            object["metadata"]["resourceVersion"]
                .as_str()
                .map(str::to_owned)
        };
        let change = |object: &Value| object["metadata"]["annotations"][CHANGE].clone();
        if change(before) != change(after) {
            self.writer = Some(actor);
        }
        if let (Some(old), Some(new)) = (text(before), text(after))
            && old != new
            && bare(before) == bare(after)
        {
            self.before.insert(new, (actor, old));
        }
    }
}

/// Whether a request only annotates an object other than the intent.
pub(crate) fn only_marks(asked: &ApiRequest) -> bool {
    let is_intent = asked.resource == "configmaps" && asked.name.as_deref() == Some("zk");
    let meant = |key: &String| ["uid", "resourceVersion", "annotations"].contains(&key.as_str());
    let metadata = asked.body["metadata"].as_object();
    let marks = asked.body["metadata"]["annotations"].as_object();
    let body = asked.body.as_object();
    asked.verb == "patch"
        && !is_intent
        && body.is_some_and(|body| body.keys().all(|key| key == "metadata"))
        && metadata.is_some_and(|metadata| metadata.keys().all(meant))
        && marks.is_some_and(|marks| !marks.is_empty() && marks.keys().all(|key| key == CHANGE))
}

/// Removes a deletion's version precondition.
pub(crate) fn without_version(asked: &mut ApiRequest) {
    for options in ["", "/deleteOptions"] {
        let preconditions = format!("{options}/preconditions");
        if let Some(conditions) = asked.body.pointer_mut(&preconditions) {
            conditions
                .as_object_mut()
                .map(|conditions| conditions.remove("resourceVersion"));
        }
    }
}

/// Ages the announcement's last renewal by an hour.
pub(crate) fn aged(intent: &mut Value) -> bool {
    set_renewal(intent, 0)
}

/// Dates a written announcement into the future. Leases follow the real clock, so on a slow machine
/// a renewal would otherwise shift the numbers of all later requests.
pub(crate) fn postdate(intent: &mut Value) {
    set_renewal(intent, u32::MAX);
}

fn set_renewal(intent: &mut Value, seconds: u32) -> bool {
    let text = intent["metadata"]["annotations"][CHANGE].as_str();
    let change = text.and_then(|text| serde_json::from_str::<Value>(text).ok());
    let Some(mut change) = change.filter(Value::is_object) else {
        return false;
    };
    // An announcement that has aged stays so until its command renews it.
    if change["seen"] != 0 {
        change["seen"] = json!(seconds);
    }
    intent["metadata"]["annotations"][CHANGE] = change.to_string().into();
    true
}

fn without_change(object: &mut Value) {
    let is_intent =
        object["metadata"]["name"] == "zk" && object["data"]["ensemble.json"].is_string();
    if is_intent && let Some(all) = object["metadata"]["annotations"].as_object_mut() {
        all.remove(CHANGE);
    }
}

/// An object without its announcement and version.
fn bare(object: &Value) -> Value {
    let mut bare = object.clone();
    bare["metadata"]["resourceVersion"] = Value::Null;
    let annotations = bare["metadata"]["annotations"].as_object_mut();
    if annotations.is_some_and(|all| all.remove(CHANGE).is_some() | all.is_empty()) {
        let emptied = bare["metadata"]["annotations"].as_object();
        if emptied.is_some_and(serde_json::Map::is_empty) {
            bare["metadata"]["annotations"] = Value::Null;
        }
    }
    // Treat missing and empty as equal.
    if let Some(metadata) = bare["metadata"].as_object_mut() {
        metadata.retain(|_, value| !value.is_null());
    }
    bare
}
