//! Merges the user's `--pod-template` into the generated pod template.
//! It also validates that template, and words the errors for an unknown field or a wrong type.

use k8s_openapi::api::core::v1::PodTemplateSpec;
use serde_json::Value;
use serde_json::json;

use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::intent::pod_template::SERVER;

/// Merges `more` into `own`, or returns `own` if the result is not a valid template. `container` is
/// the name of the server container.
pub(super) fn merge(own: PodTemplateSpec, container: &str, more: &PodTemplate) -> PodTemplateSpec {
    let whole = serde_json::to_value(&own).map(|own| more.over(own, container));
    whole.and_then(serde_json::from_value).unwrap_or(own)
}

/// Validates the additions against the Kubernetes pod schema.
///
/// # Errors
/// Reports the first field that is unknown or has the wrong type.
pub(crate) fn check(more: &PodTemplate) -> Result<(), String> {
    let whole = more.over(json!({}), SERVER);
    let known: PodTemplateSpec =
        serde_path_to_error::deserialize(&whole).map_err(|error| wrong_type(&error))?;
    let known = serde_json::to_value(known).unwrap_or_default();
    match find_unknown_field(&whole, &known) {
        Some(path) => Err(format!(
            "a pod has no field {}",
            path.trim_start_matches('.')
        )),
        None => Ok(()),
    }
}

/// Says which type a field needs, in the terms of YAML.
fn wrong_type(error: &serde_path_to_error::Error<serde_json::Error>) -> String {
    let (path, message) = (error.path(), error.inner().to_string());
    let Some((found, expected)) = message.rsplit_once(", expected ") else {
        return format!(
            "{path} has a value that Kubernetes does not accept; see kubectl explain pod"
        );
    };
    let is_scalar = !found.ends_with("map") && !found.ends_with("sequence");
    let wanted = match expected {
        "a string" if is_scalar => "a string; put the value in quotes",
        "a string" => "a string",
        "a boolean" => "true or false, without quotes",
        "a sequence" => "a list; begin each element with \"- \"",
        "i32" | "a 32-bit integer" => "a whole number of at most 2147483647, without quotes",
        "i64" => "a whole number, without quotes",
        "IntOrString" => "a whole number or a name",
        "Quantity" => "a quantity, such as 1Gi",
        _ => "a mapping; write each field as \"name: value\"",
    };
    format!("{path} must be {wanted}")
}

/// Returns the path of the first field of `value` that `known` lacks.
fn find_unknown_field(value: &Value, known: &Value) -> Option<String> {
    let below = |key: String, value: &Value, known: Option<&Value>| match known {
        Some(known) => find_unknown_field(value, known).map(|path| format!("{key}{path}")),
        None => Some(key),
    };
    match value {
        Value::Object(fields) => fields
            .iter()
            .find_map(|(key, value)| below(format!(".{key}"), value, known.get(key))),
        Value::Array(items) => items
            .iter()
            .enumerate()
            .find_map(|(at, value)| below(format!("[{at}]"), value, known.get(at))),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_pod_fields_are_refused() {
        let container = |fields: Value| json!({"spec": {"containers": [{"name": "x"}, fields]}});
        for (template, says) in [
            (
                container(json!({"name": "y", "ports": [{"containerPort": 1}], "resources": {}})),
                "",
            ),
            (
                container(json!({"name": "y", "imge": "x"})),
                "a pod has no field spec.containers[1].imge",
            ),
            (
                container(json!({"name": "y", "args": 7})),
                "spec.containers[1].args must be a list",
            ),
            (
                json!({"spec": {"volumes": [{"name": "x", "emptyDir": {}}]}}),
                "",
            ),
        ] {
            let result = check(&PodTemplate::new(template).unwrap());
            let told = result.err().unwrap_or_default();
            assert!(
                told.starts_with(says) && told.is_empty() == says.is_empty(),
                "{told}"
            );
        }
    }
}
