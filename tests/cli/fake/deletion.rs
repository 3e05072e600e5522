//! Deletion, eviction and orphaning. As in Kubernetes, a claim remains until its pod is gone, and
//! pods on an unreachable node never finish terminating.

use std::time::SystemTime;

use k8s_openapi::jiff::Timestamp;
use serde_json::Value;
use serde_json::json;

use crate::fake::api_request::ApiRequest;
use crate::fake::controllers::Controllers;
use crate::fake::faults::status;
use crate::fake::objects::Key;
use crate::fake::objects::Store;

impl Store {
    /// Deletes an object if the preconditions hold.
    pub(crate) fn delete(&mut self, asked: &ApiRequest, key: &Key) -> (u16, Value) {
        let Some(object) = self.objects.get(key) else {
            return missing(asked, &key.2);
        };
        if let Some(field) = differs(&asked.body["preconditions"], object) {
            return conflict(field);
        }
        let gone = object.clone();
        if !asked.is_dry_run() {
            let forced = asked.body["gracePeriodSeconds"] == 0;
            match key.0.as_str() {
                "pods" => self.end(key, forced),
                "persistentvolumeclaims" if self.is_used(key) => self.mark(key),
                "statefulsets" if asked.body["propagationPolicy"] == "Orphan" => {
                    self.objects.remove(key);
                    for dependent in self.objects.values_mut() {
                        let metadata = &mut dependent["metadata"];
                        if metadata.pointer("/ownerReferences/0/uid")
                            == Some(&gone["metadata"]["uid"])
                        {
                            metadata["ownerReferences"] = json!([]);
                        }
                    }
                }
                _ => {
                    self.objects.remove(key);
                    self.collect_garbage();
                    Controllers::run(self, key);
                }
            }
        }
        (200, gone)
    }

    /// Evicts a pod if the preconditions hold and the disruption budgets allow it.
    pub(crate) fn evict(&mut self, asked: &ApiRequest, key: &Key) -> (u16, Value) {
        let Some(pod) = self.objects.get(key) else {
            return missing(asked, &key.2);
        };
        if let Some(field) = differs(&asked.body["deleteOptions"]["preconditions"], pod) {
            return conflict(field);
        }
        if 1 < self
            .of("poddisruptionbudgets")
            .filter(|it| covers(it, pod))
            .count()
        {
            return status(
                500,
                "",
                "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
            );
        }
        if let Some(told) = self.forbidding(pod) {
            return held_back(&told);
        }
        self.end(key, false);
        let done =
            json!({"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success"});
        (201, done)
    }

    /// Removes a pod, and its claim if that is terminating. The controller then recreates the pod.
    pub(crate) fn remove_pod(&mut self, key: &Key) {
        let pod = self.objects.remove(key).unwrap_or_default();
        let claim = claim_of(key, &pod);
        let ends = |object: &Value| !object["metadata"]["deletionTimestamp"].is_null();
        if self.objects.get(&claim).is_some_and(ends) && !self.is_used(&claim) {
            self.objects.remove(&claim);
        }
        Controllers::run(self, key);
    }

    /// Makes a node unreachable.
    pub(crate) fn lose_node(&mut self, node: &str) {
        let ready = json!({"type": "Ready", "status": "Unknown", "message": "Kubelet stopped posting node status."});
        let object = json!({"metadata": {"name": node}, "status": {"conditions": [ready]}});
        self.put("nodes", "", object);
    }

    /// Leaves a pod terminating if its kubelet cannot confirm its end. Returns whether it did.
    pub(crate) fn strand(&mut self, key: &Key) -> bool {
        let stays = self.controllers.has_kubelets
            && self.objects.contains_key(key)
            && self.is_on_lost_node(key);
        if stays && self.objects[key]["metadata"]["deletionTimestamp"].is_null() {
            self.mark(key);
        }
        stays
    }

    pub(crate) fn is_on_lost_node(&self, key: &Key) -> bool {
        let node = &self.objects[key]["spec"]["nodeName"];
        let node = node.as_str().unwrap_or_default().to_owned();
        self.objects
            .get(&("nodes".to_owned(), String::new(), node))
            .is_some_and(|it| it["status"]["conditions"][0]["status"] != "True")
    }

    /// Terminates a pod: at once if forced, otherwise never if its node is unreachable.
    fn end(&mut self, key: &Key, forced: bool) {
        let lost = self.is_on_lost_node(key);
        let looks = self.controllers.pace.ending;
        match (forced, lost, looks) {
            (true, _, _) | (false, false, 0) => self.remove_pod(key),
            (false, true, _) => self.mark(key),
            (false, false, looks) => {
                self.mark(key);
                self.controllers.ending.entry(key.clone()).or_insert(looks);
            }
        }
    }

    /// Marks an object as terminating.
    fn mark(&mut self, key: &Key) {
        let version = self.version();
        let object = self.objects.get_mut(key).unwrap();
        object["metadata"]["resourceVersion"] = version;
        let now = Timestamp::try_from(SystemTime::now()).unwrap();
        object["metadata"]["deletionTimestamp"] = format!("{now:.0}").into();
    }

    fn is_used(&self, claim: &Key) -> bool {
        let mut pods = self.objects.iter().filter(|(key, _)| key.0 == "pods");
        pods.any(|(key, pod)| claim_of(key, pod) == *claim)
    }

    /// Returns the message of a disruption budget that blocks this pod's eviction.
    fn forbidding(&self, pod: &Value) -> Option<String> {
        let budgets = self.of("poddisruptionbudgets");
        let mut covering = budgets.filter(|budget| covers(budget, pod));
        covering.find_map(|budget| {
            let pods = self.of("pods").filter(|pod| covers(budget, pod));
            let healthy = pods.filter(|pod| is_healthy(pod)).count() as u64;
            let needed = budget["spec"]["minAvailable"].as_u64().unwrap_or(0);
            let name = budget["metadata"]["name"].as_str().unwrap();
            let is_exempt = self.controllers.has_kubelets && !is_healthy(pod)
                && (needed <= healthy || pod["status"]["phase"] == "Pending" || budget["spec"]["unhealthyPodEvictionPolicy"] == "AlwaysAllow");
            (healthy <= needed && !is_exempt).then(|| {
                format!("The disruption budget {name} needs {needed} healthy pods and has {healthy} currently")
            })
        })
    }

    pub(crate) fn of(&self, resource: &str) -> impl Iterator<Item = &Value> {
        let found = self
            .objects
            .iter()
            .filter(move |(key, _)| key.0 == resource);
        found.map(|(_, object)| object)
    }
}

/// The claim that a pod names, or else the one that its StatefulSet gives it.
fn claim_of((_, namespace, name): &Key, pod: &Value) -> Key {
    let mut volumes = pod["spec"]["volumes"].as_array().into_iter().flatten();
    let named = volumes.find_map(|it| it["persistentVolumeClaim"]["claimName"].as_str());
    let claim = named.map_or_else(|| format!("data-{name}"), str::to_owned);
    (
        "persistentvolumeclaims".to_owned(),
        namespace.clone(),
        claim,
    )
}

fn covers(budget: &Value, pod: &Value) -> bool {
    let wanted = budget["spec"]["selector"]["matchLabels"].as_object();
    let labels = &pod["metadata"]["labels"];
    wanted.is_some_and(|wanted| wanted.iter().all(|(key, value)| labels[key] == *value))
}

fn is_healthy(pod: &Value) -> bool {
    let conditions = pod["status"]["conditions"].as_array();
    let ready = |condition: &Value| condition["type"] == "Ready" && condition["status"] == "True";
    let is_ready = conditions.is_some_and(|all| all.iter().any(ready));
    is_ready && pod["metadata"]["deletionTimestamp"].is_null()
}

/// Returns the API server's name for the precondition that fails, if any.
fn differs(preconditions: &Value, object: &Value) -> Option<&'static str> {
    let fields = [("uid", "UID"), ("resourceVersion", "ResourceVersion")];
    let other = |(field, _): &(&str, &str)| {
        let meant = &preconditions[field];
        !meant.is_null() && *meant != object["metadata"][field]
    };
    fields.into_iter().find(other).map(|(_, word)| word)
}

fn conflict(field: &str) -> (u16, Value) {
    let message = format!("Precondition failed: {field} in precondition");
    status(409, "Conflict", &message)
}

fn held_back(told: &str) -> (u16, Value) {
    let message = "Cannot evict pod as it would violate the pod's disruption budget.";
    let (code, mut status) = status(429, "TooManyRequests", message);
    let cause = json!({"reason": "DisruptionBudget", "message": told});
    status["details"] = json!({"causes": [cause]});
    (code, status)
}

fn missing(asked: &ApiRequest, name: &str) -> (u16, Value) {
    let message = format!("{} \"{name}\" not found", asked.resource);
    status(404, "NotFound", &message)
}
