//! Applies patches to JSON objects.

use serde_json::Map;
use serde_json::Value;

/// Removes the fields that the last apply had and this one omits.
pub(super) fn take_away(object: &mut Value, last: &Value, now: &Value) {
    let (Value::Object(fields), Value::Object(last), Value::Object(now)) = (object, last, now)
    else {
        return;
    };
    for (key, before) in last {
        match (fields.get_mut(key), now.get(key)) {
            (Some(field), Some(now)) => take_away(field, before, now),
            (_, None) => drop(fields.remove(key)),
            (None, Some(_)) => {}
        }
    }
}

/// A merge patch (RFC 7396).
pub(super) fn merge(object: &mut Value, patch: &Value) {
    let Value::Object(patch) = patch else {
        object.clone_from(patch);
        return;
    };
    if !object.is_object() {
        *object = Value::Object(Map::new());
    }
    for (key, value) in patch {
        merge(&mut object[key], value);
    }
    if let Value::Object(fields) = object {
        fields.retain(|_, value| !value.is_null());
    }
}
