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

/// The operations `add`, `replace` and `remove` of a JSON patch (RFC 6902).
pub(super) fn json_patch(object: &mut Value, operations: &[Value]) {
    for operation in operations {
        let (parent, key) = operation["path"]
            .as_str()
            .unwrap()
            .rsplit_once('/')
            .unwrap();
        let value = operation.get("value").cloned();
        match (object.pointer_mut(parent).unwrap(), value) {
            (Value::Array(items), Some(value)) if key == "-" => items.push(value),
            (Value::Array(items), Some(value)) => items[key.parse::<usize>().unwrap()] = value,
            (Value::Array(items), None) => drop(items.remove(key.parse().unwrap())),
            (fields, Some(value)) => fields[key] = value,
            (fields, None) => drop(fields.as_object_mut().unwrap().remove(key)),
        }
    }
}
