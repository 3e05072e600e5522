//! Serialises values to JSON and YAML as kubectl prints them.

use serde::Serialize;
use serde_json::Value;

use crate::ui::format::yaml;
use crate::ui::terminal::escape;

/// A failure to serialise a view, which indicates a bug in the view.
#[derive(Debug, thiserror::Error)]
pub enum RenderError {
    /// JSON serialisation failed.
    #[error("cannot write the output as json: {0}")]
    Json(#[from] serde_json::Error),
    /// YAML serialisation failed.
    #[error("cannot write the output as yaml: {0}")]
    Yaml(#[from] serde_saphyr::ser::Error),
}

/// Returns JSON as kubectl prints it: indented by four spaces, with a final newline.
pub fn json(value: &impl Serialize) -> Result<String, RenderError> {
    let mut document = Vec::new();
    let four_spaces = serde_json::ser::PrettyFormatter::with_indent(b"    ");
    let mut serializer = serde_json::Serializer::with_formatter(&mut document, four_spaces);
    value.serialize(&mut serializer)?;
    Ok(escape::json(&String::from_utf8_lossy(&document)) + "\n")
}

/// Returns JSON on a single line, for streams of documents.
pub(crate) fn json_line(value: &impl Serialize) -> Result<String, RenderError> {
    Ok(escape::json(&serde_json::to_string(value)?) + "\n")
}

/// Returns YAML as kubectl prints it: long lines are not folded, and multi-line strings are literal
/// blocks.
pub fn yaml(value: &impl Serialize) -> Result<String, RenderError> {
    Ok(yaml::to_string(&serde_json::to_value(value)?)?)
}

/// A value as kubectl's jsonpath prints it: strings bare, lists and maps as JSON, null as `null`.
pub(crate) fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => escape::text(text),
        _ => escape::json(&value.to_string()),
    }
}
