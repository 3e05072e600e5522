//! A ResourceQuota on the number of pods.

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

pub(crate) fn rejection(store: &Store, pod: &str, used: usize) -> Option<String> {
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

/// The error for a client whose pod is rejected.
pub(crate) fn response(why: &str) -> (u16, String) {
    let (code, body) = status(403, "Forbidden", why);
    (code, body.to_string())
}

/// Replaces a StatefulSet's new pod with an event if it is rejected. Returns whether it stays.
pub(crate) fn admit(store: &mut Store, pod: &str, rejection: Option<String>) -> bool {
    let Some(why) = rejection else {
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
