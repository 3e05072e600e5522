//! Writes terminal-safe YAML with `serde_saphyr`. Strings with deceptive characters are
//! double-quoted, so that those can be `\u` escapes. Keys are never quoted this way, so there the
//! escape is only for display.

use serde::Serialize;
use serde::Serializer;
use serde_json::Value;
use serde_saphyr::DoubleQuoted;

use crate::ui::terminal::escape;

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
    fn what_reorders_is_shown_and_means_the_same() {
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
