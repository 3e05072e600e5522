//! Simulates the StatefulSet controller, the scheduler and the kubelet, synchronously.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::json;

use crate::fake::ensemble::FakeServers;
use crate::fake::objects::Key;
use crate::fake::objects::Store;
use crate::fake::pod_delays::PodDelays;

/// The state that a new pod ends up in.
#[derive(Clone, Debug, Default)]
pub(crate) enum PodOutcome {
    /// It runs and is ready.
    #[default]
    Runs,
    /// Its container waits, with this reason and message.
    Waits(&'static str, &'static str),
    /// It cannot be scheduled.
    Unschedulable(&'static str),
    /// It cannot be created.
    Denied(&'static str),
    /// Its container exited with this code and message.
    Ended(i32, &'static str),
}

/// The configuration and state of the simulated controllers.
#[derive(Clone, Default)]
pub(crate) struct Controllers {
    /// By StatefulSet.
    fates: BTreeMap<String, PodOutcome>,
    /// By image.
    images: BTreeMap<String, PodOutcome>,
    /// The template history of each StatefulSet, starting with revision r1.
    revisions: BTreeMap<String, Vec<Value>>,
    /// The names of all pods and claims ever created.
    pub(crate) made: Vec<String>,
    /// Pods of deleted StatefulSets remain, as on an unreachable node.
    pub(crate) pods_stay: bool,
    /// A StatefulSet whose pods and claims the test creates itself.
    pub(crate) leaves_pods_of: Option<&'static str>,
    /// The outcome of the pod that tries a new disk.
    pub(crate) trial: Option<PodOutcome>,
    /// The servers in the pods.
    pub(crate) zoo: FakeServers,
    pub(crate) pace: PodDelays,
    /// The observations left until a pod has terminated, a pod has started, or a StatefulSet's
    /// change is noticed.
    pub(crate) ending: BTreeMap<Key, usize>,
    pub(crate) starting: BTreeMap<Key, usize>,
    pub(crate) seeing: BTreeMap<Key, usize>,
}

impl Controllers {
    /// Sets the outcome for this StatefulSet's pod.
    pub(crate) fn set_outcome(&mut self, set: &str, fate: PodOutcome) {
        self.fates.insert(set.to_owned(), fate);
    }

    /// Sets the outcome for pods with this image.
    pub(crate) fn set_image_outcome(&mut self, image: &str, fate: PodOutcome) {
        self.images.insert(image.to_owned(), fate);
    }

    fn fate(&self, set: &str, object: &Value) -> PodOutcome {
        let image = &object["spec"]["template"]["spec"]["containers"][0]["image"];
        let of_image = image.as_str().and_then(|image| self.images.get(image));
        let fate = of_image.or_else(|| self.fates.get(set));
        fate.cloned().unwrap_or_default()
    }

    /// Returns a template's revision. Equal templates get the same one.
    pub(crate) fn revision(&mut self, set: &str, template: Value) -> String {
        let known = self.revisions.entry(set.to_owned()).or_default();
        let found = known.iter().position(|it| *it == template);
        let index = found.unwrap_or_else(|| {
            known.push(template);
            known.len() - 1
        });
        format!("{set}-r{}", index + 1)
    }

    /// Reconciles an object that was created, changed or deleted.
    pub(crate) fn run(store: &mut Store, key: &Key) {
        if let Some(object) = store.objects.get(key) {
            store.controllers.zoo.notice(key, object);
        }
        if key.0 == "pods" && !store.objects.contains_key(key) {
            return recreate_pod(store, key);
        }
        if key.0 != "statefulsets" {
            return;
        }
        let (namespace, set) = (&key.1, &key.2);
        let Some(object) = store.objects.get(key).cloned() else {
            return gone(store, namespace, set);
        };
        match store.controllers.pace.seeing {
            looks if 0 < looks && !object["status"].is_null() => {
                store.controllers.seeing.entry(key.clone()).or_insert(looks);
            }
            _ => store.sync_revision(key),
        }
        if store.controllers.leaves_pods_of == Some(set.as_str()) {
            return;
        }
        let there = |store: &Store, resource: &str, name: &str| {
            let key = (resource.to_owned(), namespace.clone(), name.to_owned());
            store.objects.contains_key(&key)
        };
        let has_disk = object["spec"]["volumeClaimTemplates"].is_array();
        if has_disk && !there(store, "persistentvolumeclaims", &format!("data-{set}-0")) {
            store.controllers.made.push(format!("data-{set}-0"));
            let claim = store.admit("persistentvolumeclaims", claim(set, &object));
            store.put("persistentvolumeclaims", namespace, claim.unwrap());
        }
        if there(store, "pods", &format!("{set}-0")) {
            return;
        }
        let object = store.objects[key].clone();
        match store.controllers.fate(set, &object) {
            PodOutcome::Denied(why) => store.put("events", namespace, event(set, why)),
            fate => {
                store.controllers.made.push(format!("{set}-0"));
                store.put("pods", namespace, pod(set, &object, &fate));
            }
        }
    }
}

/// Recreates a deleted pod.
fn recreate_pod(store: &mut Store, key: &Key) {
    let (_, namespace, pod) = key;
    let set = pod.strip_suffix("-0").unwrap_or(pod).to_owned();
    let owner = ("statefulsets".to_owned(), namespace.clone(), set);
    if !store.objects.contains_key(&owner) {
        return;
    }
    Controllers::run(store, &owner);
    start_server(store, key);
}

/// Starts a new server process in a recreated pod.
fn start_server(store: &mut Store, key: &Key) {
    let looks = store.controllers.pace.starting;
    let runs = |pod: &Value| pod["status"]["phase"] == "Running";
    let mut running = store.objects.get(key).is_some_and(runs);
    if running && 0 < looks {
        let pod = store.objects.get_mut(key).unwrap();
        let container = pod["spec"]["containers"][0]["name"].clone();
        pod["status"] = status(&container, &PodOutcome::Waits("ContainerCreating", ""));
        store.controllers.starting.insert(key.clone(), looks);
        running = false;
    }
    store.controllers.zoo.reset_server(&key.2, running);
}

fn gone(store: &mut Store, namespace: &str, set: &str) {
    let key = ("pods".to_owned(), namespace.to_owned(), format!("{set}-0"));
    if store.controllers.pods_stay {
        let pod = store.objects.get_mut(&key).unwrap();
        pod["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z".into();
    } else {
        store.remove_pod(&key);
    }
}

fn claim(set: &str, object: &Value) -> Value {
    let template = &object["spec"]["volumeClaimTemplates"][0];
    let mut labels = template["metadata"]["labels"].clone();
    for (key, value) in object["spec"]["selector"]["matchLabels"]
        .as_object()
        .unwrap()
    {
        labels[key] = value.clone();
    }
    json!({
        "apiVersion": "v1", "kind": "PersistentVolumeClaim",
        "metadata": {"name": format!("data-{set}-0"), "labels": labels},
        "spec": template["spec"],
        "status": {"phase": "Bound", "capacity": template["spec"]["resources"]["requests"]},
    })
}

fn event(set: &str, why: &str) -> Value {
    json!({
        "apiVersion": "v1", "kind": "Event", "metadata": {"name": format!("{set}.1")},
        "involvedObject": {"kind": "StatefulSet", "name": set}, "type": "Warning", "reason": "FailedCreate",
        "message": format!("create Pod {set}-0 in StatefulSet {set} failed error: {why}"),
    })
}

fn pod(set: &str, object: &Value, fate: &PodOutcome) -> Value {
    let template = &object["spec"]["template"];
    let mut labels = template["metadata"]["labels"].clone();
    labels["controller-revision-hash"] = object["status"]["updateRevision"].clone();
    let mut spec = template["spec"].clone();
    if !matches!(fate, PodOutcome::Unschedulable(_)) {
        spec["nodeName"] = format!("node-{}", labels["server"].as_str().unwrap_or("1")).into();
    }
    let name = &spec["containers"][0]["name"];
    let status = status(name, fate);
    json!({
        "apiVersion": "v1", "kind": "Pod", "spec": spec,
        "metadata": {"name": format!("{set}-0"), "labels": labels, "annotations": template["metadata"]["annotations"]},
        "status": status,
    })
}

pub(crate) fn status(container: &Value, fate: &PodOutcome) -> Value {
    let state = match fate {
        PodOutcome::Runs => json!({"running": {}}),
        PodOutcome::Waits(reason, message) => {
            json!({"waiting": {"reason": reason, "message": message}})
        }
        PodOutcome::Ended(code, message) => {
            json!({"terminated": {"exitCode": code, "reason": "Error", "message": message}})
        }
        PodOutcome::Unschedulable(why) => {
            let condition = json!({"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": why});
            return json!({"phase": "Pending", "conditions": [condition]});
        }
        PodOutcome::Denied(_) => Value::Null,
    };
    let runs = matches!(fate, PodOutcome::Runs);
    let ready = if runs { "True" } else { "False" };
    json!({
        "phase": if runs { "Running" } else { "Pending" },
        "conditions": [{"type": "Ready", "status": ready}],
        "containerStatuses": [{"name": container, "image": "", "imageID": "", "ready": runs, "started": runs, "restartCount": 0, "state": state}],
    })
}
