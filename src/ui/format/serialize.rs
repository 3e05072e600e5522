//! Serialises values to JSON and YAML as kubectl prints them.

use serde::Serialize;
use serde::Serializer;
use serde_json::Value;
use serde_saphyr::DoubleQuoted;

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
    Ok(to_string(&serde_json::to_value(value)?)?)
}

/// A value as kubectl's jsonpath prints it: strings bare, lists and maps as JSON, null as `null`.
pub(crate) fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => escape::text(text),
        _ => escape::json(&value.to_string()),
    }
}

/// Serialises a document as kubectl does: long lines are not folded, and multi-line strings are
/// literal blocks.
pub(crate) fn to_string(document: &Value) -> Result<String, serde_saphyr::ser::Error> {
    let whole_lines = serde_saphyr::ser_options! { folded_wrap_chars: usize::MAX };
    let text = serde_saphyr::to_string_with_options(&SafeValue(document), whole_lines)?;
    Ok(escape::quoted(&text))
}

/// Whether a text must be double-quoted. kubectl's parser rejects a literal block whose first line begins with a tab.
fn needs_quotes(text: &str) -> bool {
    !escape::is_harmless(text) || (text.contains('\n') && text.starts_with(char::is_whitespace))
}

struct SafeValue<'a>(&'a Value);

impl Serialize for SafeValue<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::String(text) if needs_quotes(text) => DoubleQuoted(text).serialize(serializer),
            Value::Array(items) => serializer.collect_seq(items.iter().map(SafeValue)),
            Value::Object(fields) => {
                serializer.collect_map(fields.iter().map(|(key, value)| (key, SafeValue(value))))
            }
            plain => plain.serialize(serializer),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn lines_that_begin_with_a_tab_are_quoted() {
        let yaml = to_string(&json!({"a": "\tx\ny", "b": "\n\tx"})).unwrap();
        assert_eq!(yaml, "a: \"\\tx\\ny\"\nb: \"\\n\\tx\"\n");
    }

    #[test]
    fn bidirectional_controls_are_escaped_losslessly() {
        for text in [
            "\u{202e}a",
            "a: \u{2066}",
            "'\u{200f}'",
            "a\nb\u{2028}\n",
            "\u{1b}\u{202e}\"\\",
        ] {
            let document = json!({"text": text, "list": [text]});
            let yaml = to_string(&document).unwrap();
            assert!(escape::is_harmless(&yaml), "{yaml:?}");
            let back: Value = serde_saphyr::from_str(&yaml).unwrap();
            assert_eq!(back, document, "{yaml}");
        }
        let key = to_string(&json!({"\u{202e}": 1})).unwrap();
        assert!(escape::is_harmless(&key), "{key:?}");
        assert_eq!(
            to_string(&json!({"a": "x\n\ty\n"})).unwrap(),
            "a: |\n  x\n  \ty\n"
        );
    }
}
