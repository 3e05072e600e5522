//! A ResourceQuota on the number of pods.

use serde_json::Value;
use serde_json::json;

use crate::fake::faults::status;
use crate::fake::objects::Store;
use crate::search::model_sync::one;
use crate::search::platform::edit;
use crate::search::platform::key;

pub(crate) const QUOTAS: &str = "resourcequotas";
pub(crate) const NAME: &str = "team-pods";

pub(crate) fn limit(store: &mut Store, pods: usize) {
    let hard = json!({"hard": {"pods": pods.to_string()}});
    let quota = json!({"metadata": {"name": NAME}, "spec": hard, "status": hard});
    store.put(QUOTAS, "default", quota);
}

pub(crate) fn record_usage(store: &mut Store, pods: usize) {
    let used = json!({"pods": pods.to_string()});
    if one(store, QUOTAS, NAME).is_some_and(|it| it["status"]["used"] != used) {
        edit(store, QUOTAS, NAME, |it| it["status"]["used"] = used);
    }
}

fn rejection(store: &Store, pod: &str, used: usize) -> Option<String> {
    let hard: usize = one(store, QUOTAS, NAME)?["spec"]["hard"]["pods"]
        .as_str()?
        .parse()
        .ok()?;
    (hard <= used).then(|| {
        format!(
            "pods \"{pod}\" is forbidden: exceeded quota: {NAME}, requested: pods=1, \
             used: pods={used}, limited: pods={hard}"
        )
    })
}

/// The error for a client that creates a pod too many.
pub(crate) fn response(store: &Store, pod: &Value, used: usize) -> Option<(u16, String)> {
    let name = pod["metadata"]["name"].as_str().unwrap_or_default();
    let (code, body) = status(403, "Forbidden", &rejection(store, name, used)?);
    Some((code, body.to_string()))
}

/// Replaces a StatefulSet's new pod with an event if it exceeds the quota. Returns whether it stays.
pub(crate) fn admit(store: &mut Store, pod: &str, used: usize) -> bool {
    let Some(why) = rejection(store, pod, used) else {
        store.objects.remove(&key("events", pod));
        return true;
    };
    let set = pod.trim_end_matches("-0");
    let event = json!({
        "metadata": {"name": pod}, "type": "Warning", "reason": "FailedCreate",
        "involvedObject": {"kind": "StatefulSet", "name": set},
        "message": format!("Create Pod {pod} in StatefulSet {set} failed error: {why}"),
    });
    store.put("events", "default", event);
    store.remove("pods", pod);
    false
}
