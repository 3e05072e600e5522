//! The caller's identity, object UIDs, and the UID and version preconditions of an apply.

use serde_json::Value;
use serde_json::json;

use crate::fake::faults::status;
use crate::fake::objects::Key;

/// The answer to `SelfSubjectReview`.
pub(crate) fn self_subject_review() -> Value {
    json!({"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview", "status": {"userInfo": {"username": "dev"}}})
}

/// Returns a UID such as `pods/zk-server-2-0#1`. The number increases when the object is recreated.
pub(crate) fn uid((resource, namespace, name): &Key, made: u64) -> String {
    match namespace.as_str() {
        "default" => format!("{resource}/{name}#{made}"),
        _ => format!("{resource}/{namespace}/{name}#{made}"),
    }
}

/// Returns an apply's body without its preconditions.
pub(crate) fn without_preconditions(body: &Value) -> Value {
    let mut wished = body.clone();
    if let Some(metadata) = wished["metadata"].as_object_mut() {
        metadata.retain(|key, _| !["uid", "resourceVersion"].contains(&key.as_str()));
    }
    wished
}

/// Returns the error response if an apply's preconditions do not match the stored object.
pub(crate) fn precondition_error(meant: &Value, object: Option<&Value>) -> Option<(u16, Value)> {
    let there = object.map(|object| &object["metadata"]);
    let other = |field: &str| {
        let (meant, there) = (&meant[field], there.map(|there| &there[field]));
        !meant.is_null() && there != Some(meant)
    };
    let message = match (other("uid"), there) {
        (true, None) => format!(
            "uid mismatch: the provided object specified uid {}, and no existing object was found",
            meant["uid"].as_str().unwrap_or_default()
        ),
        (true, Some(there)) => format!(
            "uid mismatch: the provided object specified uid {}, and the uid of the existing object is {}",
            meant["uid"].as_str().unwrap_or_default(),
            there["uid"].as_str().unwrap_or_default()
        ),
        // An apply creates a missing object whichever version it names.
        (false, Some(_)) if other("resourceVersion") => "the object has been modified".to_owned(),
        (false, _) => return None,
    };
    Some(status(409, "Conflict", &message))
}
