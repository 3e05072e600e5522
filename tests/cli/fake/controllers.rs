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
    /// The outcome of pods with a later template, and the length of each history before it.
    later: Option<(PodOutcome, BTreeMap<String, usize>)>,
    /// The template history of each StatefulSet, starting with revision r1.
    revisions: BTreeMap<String, Vec<Value>>,
    /// The names of all pods and claims ever created.
    pub(crate) made: Vec<String>,
    /// Pods of deleted StatefulSets remain, as on an unreachable node.
    pub(crate) pods_stay: bool,
    /// The test keeps nodes and readiness up to date, so controllers and evictions go by them.
    pub(crate) has_kubelets: bool,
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

    /// Sets the outcome for pods of any template that their StatefulSet has not had yet.
    pub(crate) fn set_new_template_outcome(&mut self, fate: PodOutcome) {
        let lengths = self.revisions.iter();
        let lengths = lengths.map(|(set, all)| (set.clone(), all.len()));
        self.later = Some((fate, lengths.collect()));
    }

    /// Returns the StatefulSets that have had such a template.
    pub(crate) fn sets_with_new_template(&self) -> Vec<String> {
        let lengths = self.later.iter().flat_map(|(_, lengths)| lengths);
        let grown = lengths.filter(|(set, length)| **length < self.revisions[*set].len());
        grown.map(|(set, _)| set.clone()).collect()
    }

    fn fate(&self, set: &str, object: &Value) -> PodOutcome {
        if let Some((fate, lengths)) = &self.later
            && let Some(&length) = lengths.get(set)
            && !self.revisions[set][..length].contains(&object["spec"]["template"])
        {
            return fate.clone();
        }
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
        let spec = &object["spec"];
        let first = spec["ordinals"]["start"].as_u64().unwrap_or(0);
        let is_managed = set.contains("-server-");
        let replicas = spec["replicas"]
            .as_u64()
            .filter(|_| is_managed)
            .unwrap_or(1);
        for ordinal in 0..3 {
            let pod = (
                "pods".to_owned(),
                namespace.clone(),
                format!("{set}-{ordinal}"),
            );
            if (first..first + replicas).contains(&ordinal) {
                sync_claim(store, &object, &pod);
                sync_pod(store, key, &pod);
            } else if is_managed && !store.strand(&pod) {
                store.objects.remove(&pod);
            }
        }
    }
}

/// Creates the claim of a pod, and makes the StatefulSet its owner if the retention policy says so.
fn sync_claim(store: &mut Store, set: &Value, (_, namespace, pod): &Key) {
    if !set["spec"]["volumeClaimTemplates"].is_array() {
        return;
    }
    let key = (
        "persistentvolumeclaims".to_owned(),
        namespace.clone(),
        format!("data-{pod}"),
    );
    if !store.objects.contains_key(&key) {
        store.controllers.made.push(key.2.clone());
        let claim = store.admit(&key.0, claim(&key.2, set));
        store.put(&key.0, namespace, claim.unwrap());
    }
    let owners = json!([{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": set["metadata"]["name"], "uid": set["metadata"]["uid"]}]);
    let metadata = &mut store.objects.get_mut(&key).unwrap()["metadata"];
    if set["spec"]["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] == "Delete" {
        metadata["ownerReferences"] = owners;
    } else if metadata["ownerReferences"] == owners {
        metadata["ownerReferences"] = json!([]);
    }
}

/// Creates a missing pod, or replaces an outdated one if the strategy is `RollingUpdate`.
fn sync_pod(store: &mut Store, set_key: &Key, key: &Key) {
    let ((_, namespace, set), mut object) = (set_key, store.objects[set_key].clone());
    let strategy = &object["spec"]["updateStrategy"];
    let is_held = Some(0) < strategy["rollingUpdate"]["partition"].as_u64();
    if let Some(pod) = store.objects.get(key) {
        let is_outdated = pod["metadata"]["labels"]["controller-revision-hash"]
            != object["status"]["updateRevision"];
        if strategy["type"] == "RollingUpdate"
            && is_outdated
            && !is_held
            && set.contains("-server-")
        {
            store.remove_pod(key);
        }
        return;
    }
    if is_held {
        object["spec"]["template"] = store.controllers.revisions[set][0].clone();
        object["status"]["updateRevision"] = format!("{set}-r1").into();
    }
    let fate = if key.2.ends_with("-0") {
        store.controllers.fate(set, &object)
    } else {
        PodOutcome::Ended(
            78,
            "two servers of one id: scale this StatefulSet back to 1",
        )
    };
    if let PodOutcome::Denied(why) = fate {
        return store.put("events", namespace, event(set, why));
    }
    store.controllers.made.push(key.2.clone());
    store.put("pods", namespace, pod(&key.2, &object, &fate));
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
    let is_released =
        |pod: &Value| set.contains("-server-") && pod["metadata"]["labels"]["server"].is_null();
    if store.objects.get(&key).is_some_and(is_released) || store.strand(&key) {
        return;
    }
    if store.controllers.pods_stay {
        let pod = store.objects.get_mut(&key).unwrap();
        pod["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z".into();
    } else {
        store.remove_pod(&key);
        if set.contains("-server-") {
            store.objects.remove(&(key.0, key.1, format!("{set}-1")));
        }
    }
}

fn claim(name: &str, object: &Value) -> Value {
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
        "metadata": {"name": name, "labels": labels},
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

fn pod(name: &str, object: &Value, fate: &PodOutcome) -> Value {
    let template = &object["spec"]["template"];
    let mut labels = template["metadata"]["labels"].clone();
    labels["controller-revision-hash"] = object["status"]["updateRevision"].clone();
    let mut spec = template["spec"].clone();
    if !matches!(fate, PodOutcome::Unschedulable(_)) {
        spec["nodeName"] = format!("node-{}", labels["server"].as_str().unwrap_or("1")).into();
    }
    if let Some(volumes) = spec.get_mut("volumes").and_then(Value::as_array_mut)
        && object["spec"]["volumeClaimTemplates"].is_array()
    {
        volumes.insert(
            0,
            json!({"name": "data", "persistentVolumeClaim": {"claimName": format!("data-{name}")}}),
        );
    }
    let status = status(&spec["containers"][0]["name"], fate);
    let owner = json!({"apiVersion": "apps/v1", "kind": "StatefulSet", "name": object["metadata"]["name"], "uid": object["metadata"]["uid"], "controller": true});
    json!({
        "apiVersion": "v1", "kind": "Pod", "spec": spec,
        "metadata": {"name": name, "labels": labels, "annotations": template["metadata"]["annotations"], "ownerReferences": [owner]},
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
