//! Caches responses to speed up the search. A list stays valid until an object of its resource
//! changes, and omits the fields that the plugin discards.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::collections::HashMap;
use std::hash::DefaultHasher;
use std::hash::Hash as _;
use std::hash::Hasher as _;

use bytes::Bytes;
use serde_json::Value;
use serde_json::json;

use crate::fake::api_request::ApiRequest;
use crate::fake::objects::Key;
use crate::fake::objects::Store;
use crate::fake::objects::is_selected;
use crate::fake::server::Server;
use crate::fake::server_responses;
use crate::search::old_servers::is_old;
use crate::search::safeguards::CHANGE;

/// Cached responses by request, each with its resource's change count at the time.
#[derive(Clone, Default)]
pub(crate) struct ResponseCache {
    changes: BTreeMap<String, u64>,
    known: HashMap<String, (u64, u16, Bytes)>,
    /// Serialized list items, each with the object's fingerprint.
    items: HashMap<Key, (u64, Bytes)>,
}

impl ResponseCache {
    /// Invalidates the responses for a resource.
    pub(crate) fn changed(&mut self, resource: &str) {
        *self.changes.entry(resource.to_owned()).or_default() += 1;
    }

    /// Returns the cached response, if it is still valid.
    pub(crate) fn known(&self, asked: &ApiRequest, text: &str) -> Option<(u16, Bytes)> {
        let (changes, code, bytes) = self.known.get(text).filter(|_| is_kept(asked))?;
        (*changes == self.count(asked)).then(|| (*code, bytes.clone()))
    }

    /// Returns the response to a list request.
    pub(crate) fn list(&mut self, store: &Store, asked: &ApiRequest) -> Bytes {
        let all = store.objects.iter();
        let wanted = all.filter(|(key, object)| {
            let namespace = asked.namespace.as_ref();
            key.0 == asked.resource
                && namespace.is_none_or(|namespace| *namespace == key.1)
                && is_selected(asked, object)
        });
        let head =
            br#"{"kind":"List","apiVersion":"v1","metadata":{"resourceVersion":"1"},"items":["#;
        let mut text = head.to_vec();
        for (number, (key, object)) in wanted.enumerate() {
            text.extend_from_slice(if number == 0 { b"" } else { b"," });
            text.extend_from_slice(&self.item(key, object, store.controllers.has_kubelets));
        }
        text.extend_from_slice(b"]}");
        text.into()
    }

    fn item(&mut self, key: &Key, object: &Value, is_whole: bool) -> Bytes {
        let shape = shape(object);
        if let Some((_, bytes)) = self.items.get(key).filter(|(known, _)| *known == shape) {
            return bytes.clone();
        }
        let bytes = Bytes::from(if is_whole {
            object.to_string()
        } else {
            slim(&key.0, object.clone()).to_string()
        });
        self.items.insert(key.clone(), (shape, bytes.clone()));
        bytes
    }

    /// Serializes and caches a response.
    pub(crate) fn keep(
        &mut self,
        asked: &ApiRequest,
        text: &str,
        code: u16,
        mut body: Value,
    ) -> Bytes {
        if let Some(items) = body.get_mut("items").and_then(Value::as_array_mut) {
            let all = std::mem::take(items).into_iter();
            items.extend(all.map(|item| slim(&asked.resource, item)));
        }
        let bytes = match body {
            Value::String(text) => Bytes::from(text),
            object => Bytes::from(object.to_string()),
        };
        if is_kept(asked) {
            self.remember(asked, text, code, &bytes);
        }
        bytes
    }

    pub(crate) fn remember(&mut self, asked: &ApiRequest, text: &str, code: u16, bytes: &Bytes) {
        let known = (self.count(asked), code, bytes.clone());
        self.known.insert(text.to_owned(), known);
    }

    fn count(&self, asked: &ApiRequest) -> u64 {
        self.changes
            .get(&asked.resource)
            .copied()
            .unwrap_or_default()
    }
}

/// Whether the response can be cached.
fn is_kept(asked: &ApiRequest) -> bool {
    !asked.is_mutating() || asked.apply && asked.is_dry_run()
}

/// A hash that changes when the object does.
pub(crate) fn shape(object: &Value) -> u64 {
    let mut hasher = DefaultHasher::new();
    let (metadata, status) = (&object["metadata"], &object["status"]);
    for text in [
        &metadata["resourceVersion"],
        &metadata["uid"],
        &metadata["deletionTimestamp"],
        &metadata["annotations"][CHANGE],
        &status["updateRevision"],
        &status["phase"],
    ] {
        text.as_str().hash(&mut hasher);
    }
    hasher.finish()
}

/// Drops the fields that the plugin discards after reading.
fn slim(resource: &str, mut item: Value) -> Value {
    match resource {
        _ if is_old(&item) => {}
        "pods" => {
            let container = slim_container(&item["spec"]["containers"][0]);
            let (node, volumes) = (
                &item["spec"]["nodeName"],
                named(&item["spec"]["volumes"], &["data"]),
            );
            item["spec"] = json!({"nodeName": node, "containers": [container], "volumes": volumes});
        }
        "configmaps" => {
            if let Some(data) = item["data"].as_object_mut() {
                data.retain(|key, _| key == "ensemble.json");
            }
        }
        _ => {}
    }
    item
}

fn slim_container(container: &Value) -> Value {
    json!({
        "name": container["name"],
        "image": container["image"],
        "env": named(&container["env"], &["ZK_ENSEMBLE_NAME", "ZK_QUORUM_TLS"]),
        "volumeMounts": named(&container["volumeMounts"], &["data"]),
    })
}

fn named(list: &Value, names: &[&str]) -> Vec<Value> {
    let all = list.as_array().into_iter().flatten();
    all.filter(|it| names.iter().any(|name| it["name"] == *name))
        .cloned()
        .collect()
}

thread_local! {
    static SAID: RefCell<HashMap<String, Vec<u8>>> = RefCell::new(HashMap::new());
}

/// The `mntr` keys that the plugin reads.
const READ: [&str; 18] = [
    "version",
    "server_state",
    "outstanding_requests",
    "num_alive_connections",
    "znode_count",
    "watch_count",
    "approximate_data_size",
    "synced_followers",
    "pending_syncs",
    "learners",
    "synced_non_voting_followers",
    "synced_observers",
    "quorum_size",
    "uptime",
    "cnt_unavailable_time",
    "sum_follower_sync_time",
    "sum_observer_sync_time",
    "digest_mismatches_count",
];

/// A server's response to a four-letter word. `mntr` has only the keys that the plugin reads.
pub(crate) fn said(server: &Server, word: &str) -> Vec<u8> {
    let question = format!("{word} {server:?}");
    let known = SAID.with_borrow(|said| said.get(&question).cloned());
    known.unwrap_or_else(|| {
        let mut answer = server_responses::answer(server, word);
        if word == "mntr" {
            let text = String::from_utf8_lossy(&answer).into_owned();
            let read = |line: &str| {
                let key = line.trim_start_matches("zk_").split('\t').next();
                key.is_some_and(|key| READ.contains(&key)) || !line.starts_with("zk_")
            };
            answer = text
                .split_inclusive('\n')
                .filter(|it| read(it))
                .collect::<String>()
                .into();
        }
        SAID.with_borrow_mut(|said| said.insert(question, answer.clone()));
        answer
    })
}
