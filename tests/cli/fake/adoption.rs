//! Turns ensemble `zk` into one that is adopting ensemble `old`. The fake cluster has no
//! `pods/exec`, so the preflight of `adopt` cannot write the record itself.

use serde_json::Value;
use serde_json::json;

use crate::fake::merge_patch::merge;
use crate::fake::objects::Store;

/// Returns the record of the adoption in an intent ConfigMap, or null.
pub(crate) fn record_in(intent: &Value) -> Value {
    settings(intent)["adoption"].take()
}

fn settings(intent: &Value) -> Value {
    let text = intent["data"]["ensemble.json"].as_str();
    serde_json::from_str(text.unwrap_or_default()).unwrap_or_default()
}

impl Store {
    /// Leaves what a killed `adopt` would: the Services of a source with `size` servers, the record
    /// and the announcement. `patch` is merged into the intent.
    pub(crate) fn seed_adoption(&mut self, size: u8, patch: &Value) {
        let ids: Vec<u8> = (1..=size).collect();
        let mut source = json!({"name": "old", "labels": {"app": "old"}});
        for id in &ids {
            let pod = format!("old-{}", id - 1);
            source["servers"][id.to_string()] =
                json!({"selector": {"pod": pod}, "index": id - 1, "hostname": pod});
        }
        for (name, address) in [("old", "10.96.2.1"), ("old-headless", "None")] {
            source["services"][name] =
                json!({"isHeadless": address == "None", "servers": ids, "targets": {"2181": 2181}});
            let spec = json!({"clusterIP": address, "selector": {"app": "old"}, "ports": [{"port": 2181}]});
            let service = json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": spec});
            self.put("services", "default", service);
        }
        let change = json!({"id": "killed", "verb": "create", "wish": "old", "since": 0, "seen": 0, "by": "dev"});
        self.change("configmaps", "zk", |intent| {
            let mut settings = settings(intent);
            settings["adoption"]["source"] = source;
            merge(&mut settings, patch);
            intent["data"]["ensemble.json"] = settings.to_string().into();
            intent["metadata"]["annotations"]["kubectl-zk/change"] = change.to_string().into();
        });
    }

    /// Adds the source's StatefulSet to the cluster and to a patch for `seed_adoption`. It runs server 1.
    pub(crate) fn seed_old_server(&mut self, patch: &mut Value) {
        let labels = json!({"app": "old", "pod": "old-0"});
        let template =
            json!({"metadata": {"labels": labels}, "spec": {"containers": [{"name": "old"}]}});
        let spec =
            json!({"replicas": 1, "selector": {"matchLabels": labels}, "template": template});
        let set = json!({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "old"}, "spec": spec});
        self.put("statefulsets", "default", set);
        patch["adoption"]["source"]["servers"]["1"]["workload"] = json!({"statefulSet": "old"});
    }
}
