//! A manually created ensemble that follows the convention: no `instance` label, no managed
//! StatefulSet.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;

impl World {
    /// Adds three servers with Services `NAME-peer-N` and pods `NAME-N`. Server 2 is the leader.
    pub(crate) fn add_manual_ensemble(&self, name: &str) {
        self.add_manual_ensemble_with(name, &json!({}));
    }

    /// The same, with extra labels on the pods and in the Services' selectors.
    pub(crate) fn add_manual_ensemble_with(&self, name: &str, labels: &Value) {
        self.api.store(|store| {
            for id in 1..=3 {
                let labels = merged(labels, &id.to_string());
                for service in [format!("{name}-peer-{id}"), format!("{name}-election-{id}")] {
                    store.put("services", "default", service_of(&service, &labels));
                }
                store.put("pods", "default", pod(&format!("{name}-{id}"), id, &labels));
            }
            let all = json!({"name": "zookeeper-pod"});
            store.put(
                "services",
                "default",
                service_of(&format!("{name}-client"), &all),
            );
        });
    }
}

fn merged(labels: &Value, id: &str) -> Value {
    let mut all = json!({"name": "zookeeper-pod", "server": id});
    for (key, value) in labels.as_object().unwrap() {
        all[key] = value.clone();
    }
    all
}

fn service_of(name: &str, selector: &Value) -> Value {
    json!({"metadata": {"name": name}, "spec": {"selector": selector}})
}

fn pod(name: &str, id: u8, labels: &Value) -> Value {
    let container = Value::from(format!("zookeeper-server-{id}"));
    json!({
        "metadata": {"name": name, "labels": labels},
        "spec": {"nodeName": format!("node-{id}"), "containers": [{"name": container, "image": "zookeeper:3.8.4"}]},
        "status": status(&container, &PodOutcome::Runs),
    })
}
