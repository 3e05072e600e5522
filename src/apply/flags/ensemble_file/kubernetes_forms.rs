//! Reads tolerations and pull Secrets as a pod's spec writes them.

use serde_json::Value;
use serde_json::json;

use crate::apply::flags::ensemble_file::problem::Problem;

pub(super) const LISTS: [&str; 2] = ["imagePullSecrets", "tolerations"];

/// Returns the shape of an item of one of the [`LISTS`].
pub(super) fn shape(list: &str) -> Value {
    let (fields, required): (&[&str], &[&str]) = match list {
        "tolerations" => (&["key", "operator", "value", "effect"], &[]),
        _ => (&["name"], &["name"]),
    };
    let properties: Value = fields
        .iter()
        .map(|it| (*it, json!({"type": "string"})))
        .collect();
    json!({"type": "object", "properties": properties, "required": required, "additionalProperties": false})
}

/// Returns an item of that shape as the value of its flag.
pub(super) fn to_text(item: &Value) -> Result<String, Problem> {
    if let Some(name) = item["name"].as_str() {
        return Ok(name.to_owned());
    }
    let [key, operator, value, effect] =
        ["key", "operator", "value", "effect"].map(|it| item[it].as_str().unwrap_or_default());
    if [key, value].iter().any(|it| it.contains([':', '=', '*'])) {
        return Err(Problem::new(
            "the key and the value cannot contain :, = or *",
        ));
    }
    let taint = match (operator, key, value) {
        ("Exists", "", "") => "*".to_owned(),
        ("Exists", _, "") => key.to_owned(),
        ("Exists", ..) => {
            return Err(Problem::new("the operator Exists takes no value").under("value"));
        }
        ("Equal" | "", ..) => format!("{key}={value}"),
        _ => return Err(Problem::new("expected Equal or Exists").under("operator")),
    };
    Ok(if effect.is_empty() {
        taint
    } else {
        format!("{taint}:{effect}")
    })
}
