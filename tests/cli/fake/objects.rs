//! The fake API server's object store, and the API verbs on it.

use std::collections::BTreeMap;
use std::time::Duration;
use std::time::SystemTime;

use k8s_openapi::jiff::Timestamp;
use serde_json::Value;
use serde_json::json;

use crate::fake::admission::Admission;
use crate::fake::api_request::ApiRequest;
use crate::fake::controllers::Controllers;
use crate::fake::faults::status;
use crate::fake::field_ownership::keep_foreign_fields;
use crate::fake::helper_pod::seen;
use crate::fake::merge_patch::json_patch;
use crate::fake::merge_patch::merge;
use crate::fake::merge_patch::take_away;
use crate::fake::preconditions::precondition_error;
use crate::fake::preconditions::self_subject_review;
use crate::fake::preconditions::uid;
use crate::fake::preconditions::without_preconditions;

/// Resource, namespace, name.
pub(crate) type Key = (String, String, String);

/// The age of every object: 3d1h, and far from the next full hour.
const AGE: Duration = Duration::from_secs(3 * 86_400 + 5_400);

/// The state of the fake API server.
#[derive(Clone, Default)]
pub(crate) struct Store {
    pub(crate) objects: BTreeMap<Key, Value>,
    pub(crate) controllers: Controllers,
    /// The default container log.
    pub(crate) log: &'static str,
    /// The time at which the kubelet last rotated the logs.
    pub(crate) rotated: Option<Timestamp>,
    /// Whether a claim changes when a pod begins to use it, as from Kubernetes 1.37.
    pub(crate) reports_claim_use: bool,
    /// The logs of specific pods.
    pub(crate) logs: BTreeMap<&'static str, &'static str>,
    /// The maximum page size of list responses.
    pub(crate) page: Option<usize>,
    /// The StorageClass does not allow volume expansion.
    pub(crate) fixed_disks: bool,
    /// The class of a claim that names none.
    pub(crate) default_class: Option<&'static str>,
    /// By resource.
    pub(crate) admission: BTreeMap<&'static str, Admission>,
    /// The API groups that discovery lists.
    pub(crate) groups: Vec<&'static str>,
    /// The last applied body of each object. Fields that the next apply omits are removed.
    pub(crate) applied: BTreeMap<Key, Value>,
    /// The smallest number of running servers that a request has met, while a test counts them.
    pub(crate) fewest_running: Option<usize>,
    /// How often each object has been created.
    made: BTreeMap<Key, u64>,
    last: u64,
}

impl Store {
    /// Carries out a request.
    pub(crate) fn answer(&mut self, asked: &ApiRequest) -> (u16, Value) {
        let running = self.of("pods").filter(|pod| {
            let name = pod["metadata"]["name"].as_str().unwrap();
            name.starts_with("zk-server-")
                && name.ends_with("-0")
                && pod["status"]["phase"] == "Running"
                && pod["metadata"]["deletionTimestamp"].is_null()
        });
        self.fewest_running = self.fewest_running.map(|it| it.min(running.count()));
        match asked.verb {
            "list" => self.list(asked),
            "get" if asked.parameter("limitBytes") == Some("100") => (
                200,
                format!("{} the first line\n", self.rotated.unwrap_or_default()).into(),
            ),
            "get" if key(asked).2.ends_with("/log") && self.is_search_of_silent_log(asked) => (
                200,
                "2026-01-01T00:00:00Z WARN - Unexpected empty data tree\n".into(),
            ),
            "get" if key(asked).2.ends_with("/log") => (200, self.log(&key(asked).2).into()),
            "get" if asked.resource == "version" => (200, json!({"gitVersion": "v1.36.0"})),
            "get" if asked.resource == "discovery" => {
                let group = |name| json!({"name": name, "versions": []});
                let groups: Vec<Value> = self.groups.iter().map(group).collect();
                (200, json!({"groups": groups}))
            }
            "get" => match self.objects.get_mut(&key(asked)) {
                Some(object) => (200, seen(object, &self.controllers.zoo)),
                None => missing(asked),
            },
            "create" if asked.resource == "selfsubjectreviews" => (201, self_subject_review()),
            "create" => match key(asked) {
                (pods, namespace, name) if name.ends_with("/eviction") => {
                    let name = name.trim_end_matches("/eviction").to_owned();
                    self.evict(asked, &(pods, namespace, name))
                }
                _ => self.create(asked),
            },
            "patch" if asked.apply => self.apply(asked),
            "patch" => self.merge(asked),
            _ => self.delete(asked, &key(asked)),
        }
    }

    /// Stores an object as if another client had created it.
    pub(crate) fn put(&mut self, resource: &str, namespace: &str, object: Value) {
        let name = object["metadata"]["name"].as_str().unwrap().to_owned();
        let key = (resource.to_owned(), namespace.to_owned(), name);
        let object = self.stamped(&key, object);
        self.objects.insert(key.clone(), object);
        Controllers::run(self, &key);
    }

    /// Changes an object of the default namespace.
    pub(crate) fn change(&mut self, resource: &str, name: &str, change: impl FnOnce(&mut Value)) {
        let key = (resource.to_owned(), "default".to_owned(), name.to_owned());
        change(self.objects.get_mut(&key).unwrap());
    }

    /// Removes an object of the default namespace.
    pub(crate) fn remove(&mut self, resource: &str, name: &str) {
        let key = (resource.to_owned(), "default".to_owned(), name.to_owned());
        self.objects.remove(&key).unwrap();
    }

    fn list(&mut self, asked: &ApiRequest) -> (u16, Value) {
        if asked.resource == "pods" {
            self.tick();
        }
        let of_it = |key: &Key| {
            key.0 == asked.resource && asked.namespace.as_ref().is_none_or(|name| *name == key.1)
        };
        let found: Vec<&Value> = self
            .objects
            .iter()
            .filter(|(key, object)| of_it(key) && is_selected(asked, object))
            .map(|(_, object)| object)
            .collect();
        let start: usize = asked
            .parameter("continue")
            .map_or(0, |token| token.parse().unwrap());
        let end = found.len().min(start + self.page.unwrap_or(500));
        let token = if end < found.len() {
            end.to_string()
        } else {
            String::new()
        };
        let list = json!({"kind": "List", "apiVersion": "v1", "metadata": {"resourceVersion": self.last.to_string(), "continue": token}, "items": found[start..end]});
        (200, list)
    }

    fn create(&mut self, asked: &ApiRequest) -> (u16, Value) {
        let key = key(asked);
        let object = match self.admit(&key.0, asked.body.clone()) {
            Ok(object) => object,
            Err(response) => return response,
        };
        if self.objects.contains_key(&key) {
            let message = format!("{} \"{}\" already exists", asked.resource, key.2);
            return status(409, "AlreadyExists", &message);
        }
        let created = self.keep(asked, &key, &object);
        let volumes = object["spec"]["volumes"]
            .as_array()
            .filter(|_| self.reports_claim_use);
        let claims = volumes
            .into_iter()
            .flatten()
            .filter_map(|it| it["persistentVolumeClaim"]["claimName"].as_str());
        for claim in claims {
            let version = self.version();
            self.change("persistentvolumeclaims", claim, |it| {
                it["metadata"]["resourceVersion"] = version;
            });
        }
        self.run_trial(&key);
        self.collect_garbage();
        (201, created)
    }

    /// Server-side apply for a single field manager.
    fn apply(&mut self, asked: &ApiRequest) -> (u16, Value) {
        let key = key(asked);
        if let Some(stale) = precondition_error(&asked.body["metadata"], self.objects.get(&key)) {
            return stale;
        }
        let body = match self.admit(&key.0, asked.body.clone()) {
            Ok(body) => body,
            Err(response) => return response,
        };
        let last = if asked.is_dry_run() {
            self.applied.get(&key).cloned()
        } else {
            self.applied
                .insert(key.clone(), without_preconditions(&asked.body))
        };
        let Some(before) = self.objects.get(&key).cloned() else {
            return (201, self.keep(asked, &key, &body));
        };
        let mut after = before.clone();
        take_away(&mut after, &last.unwrap_or_default(), &asked.body);
        merge(&mut after, &body);
        if let Some(conflict) = keep_foreign_fields(asked, &before, &mut after) {
            return conflict;
        }
        if after == before {
            return (200, before);
        }
        (200, self.keep(asked, &key, &after))
    }

    fn merge(&mut self, asked: &ApiRequest) -> (u16, Value) {
        let key = key(asked);
        let Some(before) = self.objects.get(&key).cloned() else {
            return missing(asked);
        };
        let uid = &asked.body["metadata"]["uid"];
        if !uid.is_null() && *uid != before["metadata"]["uid"] {
            return status(409, "Conflict", "the uid is another");
        }
        let version = &asked.body["metadata"]["resourceVersion"];
        if !version.is_null() && *version != before["metadata"]["resourceVersion"] {
            return status(409, "Conflict", "the object has been modified");
        }
        let size = &asked.body["spec"]["resources"]["requests"]["storage"];
        if !size.is_null() && self.fixed_disks {
            return not_resized(asked, &key.2);
        }
        let mut after = before;
        match &asked.body {
            Value::Array(operations) => json_patch(&mut after, operations),
            patch => merge(&mut after, patch),
        }
        (200, self.keep(asked, &key, &after))
    }

    /// Returns the next `resourceVersion`.
    pub(crate) fn version(&mut self) -> Value {
        self.last += 1;
        self.last.to_string().into()
    }

    /// Whether the request reads all of a log, and the test has filled none.
    fn is_search_of_silent_log(&self, asked: &ApiRequest) -> bool {
        let limits = ["tailLines", "sinceSeconds", "limitBytes", "follow"];
        self.logs.is_empty()
            && self.log.is_empty()
            && limits.iter().all(|it| asked.parameter(it).is_none())
    }

    fn log(&self, name: &str) -> &'static str {
        let own = self.logs.get(name.trim_end_matches("/log"));
        own.unwrap_or(&self.log)
    }

    fn keep(&mut self, asked: &ApiRequest, key: &Key, object: &Value) -> Value {
        let (last, made) = (self.last, self.made.get(key).copied());
        let mut object = self.stamped(key, object.clone());
        if asked.is_dry_run() {
            if let Some(stored) = self.objects.get(key) {
                object["metadata"]["resourceVersion"] =
                    stored["metadata"]["resourceVersion"].clone();
            }
            self.last = last;
            self.made.insert(key.clone(), made.unwrap_or_default());
            return object;
        }
        self.objects.insert(key.clone(), object.clone());
        Controllers::run(self, key);
        object
    }

    /// Adds the fields that the API server sets.
    fn stamped(&mut self, key: &Key, mut object: Value) -> Value {
        let version = self.version();
        let metadata = &mut object["metadata"];
        metadata["namespace"] = key.1.clone().into();
        metadata["resourceVersion"] = version;
        if metadata["uid"].is_null() {
            let made = self.made.entry(key.clone()).or_default();
            *made += 1;
            metadata["uid"] = uid(key, *made).into();
            let made = Timestamp::try_from(SystemTime::now() - AGE).unwrap();
            metadata["creationTimestamp"] = format!("{made:.0}").into();
        }
        if key.0 == "statefulsets" {
            let before = self.objects.get(key).unwrap_or(&Value::Null);
            let generation = before["metadata"]["generation"].as_u64().unwrap_or(0);
            let changed = u64::from(before["spec"] != object["spec"]);
            object["metadata"]["generation"] = (generation + changed).into();
        }
        if key.0 == "services" && object["spec"]["clusterIP"].is_null() {
            object["spec"]["clusterIP"] = address(&key.2, self.last).into();
        }
        object
    }
}

/// Server N's peer Service gets 10.96.0.N, to match the fake member lists.
fn address(name: &str, number: u64) -> String {
    match name.split_once("-peer-") {
        Some((_, id)) if !id.contains('-') => format!("10.96.0.{id}"),
        _ => format!("10.96.1.{number}"),
    }
}

/// The key of the object that a request targets.
pub(crate) fn key(asked: &ApiRequest) -> Key {
    let name = asked.name.clone();
    let name = name.unwrap_or_else(|| asked.body["metadata"]["name"].as_str().unwrap().to_owned());
    let namespace = asked.namespace.clone().unwrap_or_default();
    (asked.resource.clone(), namespace, name)
}

fn missing(asked: &ApiRequest) -> (u16, Value) {
    let name = asked.name.as_deref().unwrap_or_default();
    let message = format!("{} \"{name}\" not found", asked.resource);
    status(404, "NotFound", &message)
}

/// Whether an object matches a list request's selectors.
pub(crate) fn is_selected(asked: &ApiRequest, object: &Value) -> bool {
    let all = |selector: Option<&str>, value: &dyn Fn(&str) -> Value| {
        let mut terms = selector.into_iter().flat_map(|text| text.split(','));
        terms.all(|term| match (term.split_once("!="), term.split_once('=')) {
            (Some((key, other)), _) => value(key).as_str() != Some(other),
            (None, Some((key, wanted))) => value(key).as_str() == Some(wanted),
            (None, None) => !value(term).is_null(),
        })
    };
    let label = |key: &str| object["metadata"]["labels"][key].clone();
    let field = |path: &str| {
        path.split('.')
            .fold(object.clone(), |value, key| value[key].clone())
    };
    all(asked.parameter("labelSelector"), &label) && all(asked.parameter("fieldSelector"), &field)
}

/// The API server's error when the StorageClass has no `allowVolumeExpansion`.
fn not_resized(asked: &ApiRequest, name: &str) -> (u16, Value) {
    let message = format!(
        "{} \"{name}\" is forbidden: only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize",
        asked.resource
    );
    status(403, "Forbidden", &message)
}
