//! Parses the YAML that users write for Kubernetes, and explains why it cannot be parsed.

use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_saphyr::Error;
use serde_saphyr::UserMessageFormatter;

/// Parses the documents that are not empty. As in kubectl, a number with a leading zero is octal.
///
/// # Errors
/// The text is not valid YAML, or exceeds the parser's limits of 250,000 nodes and 64 levels.
pub(crate) fn documents(text: &str) -> Result<Vec<Value>, String> {
    documents_as(text)
}

/// Like [`documents`], for any type.
pub(crate) fn documents_as<T: DeserializeOwned>(text: &str) -> Result<Vec<T>, String> {
    let options = serde_saphyr::options! { legacy_octal_numbers: true };
    serde_saphyr::from_str_multiple_with_options(text, options).map_err(|error| explain(&error))
}

/// Says where the error is and what it is. The lines of the file are left out, because they may hold a token.
pub(crate) fn explain(error: &Error) -> String {
    let why = match error.without_snippet() {
        Error::AliasError { error, .. } => return explain(error),
        Error::DuplicateMappingKey { key, .. } => format!(
            "{} is set twice, so the first value would be lost; merge the two",
            key.as_deref().unwrap_or("a key")
        ),
        Error::Budget { .. }
        | Error::AliasReplayLimitExceeded { .. }
        | Error::AliasExpansionLimitExceeded { .. }
        | Error::AliasReplayStackDepthExceeded { .. } => {
            "the YAML has too many values, aliases or levels of nesting; check that it is the \
             right file"
                .to_owned()
        }
        _ => {
            let rendered = error.render_with_formatter(&UserMessageFormatter);
            let first = rendered.lines().next().unwrap_or_default();
            return first.trim_start_matches("error: ").to_owned();
        }
    };
    match error.location() {
        Some(at) => format!("line {} column {}: {why}", at.line(), at.column()),
        None => why,
    }
}
