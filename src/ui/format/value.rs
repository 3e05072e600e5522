//! Values as text: JSON and YAML as kubectl prints them. Must not know formats or views.

use serde::Serialize;
use serde_json::Value;

use crate::ui::format::yaml;
use crate::ui::terminal::escape;

/// Why a view could not be shown: a fault of the view.
#[derive(Debug, thiserror::Error)]
pub enum RenderError {
    /// serde refused it.
    #[error("cannot write the output as json: {0}")]
    Json(#[from] serde_json::Error),
    /// serde refused it.
    #[error("cannot write the output as yaml: {0}")]
    Yaml(#[from] serde_saphyr::ser::Error),
}

/// JSON as kubectl prints it: four spaces, and a last newline.
pub fn json(value: &impl Serialize) -> Result<String, RenderError> {
    let mut document = Vec::new();
    let four_spaces = serde_json::ser::PrettyFormatter::with_indent(b"    ");
    let mut serializer = serde_json::Serializer::with_formatter(&mut document, four_spaces);
    value.serialize(&mut serializer)?;
    Ok(escape::json(&String::from_utf8_lossy(&document)) + "\n")
}

/// JSON on a line of its own, for documents without end.
pub(crate) fn json_line(value: &impl Serialize) -> Result<String, RenderError> {
    Ok(escape::json(&serde_json::to_string(value)?) + "\n")
}

/// YAML as kubectl prints it: long lines stay whole, many lines are a literal block.
pub fn yaml(value: &impl Serialize) -> Result<String, RenderError> {
    Ok(yaml::written(&serde_json::to_value(value)?)?)
}

/// A value as kubectl's jsonpath prints it: strings bare, lists and maps as JSON, null as `null`.
pub(crate) fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => escape::text(text),
        _ => escape::json(&value.to_string()),
    }
}
