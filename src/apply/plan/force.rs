//! Names the changes of a run as `FIELD=VALUE`. If `--force` names all of them, it applies. So a
//! value that stays in Git lifts no threshold for another change.

use std::collections::BTreeSet;

use ring::digest::SHA256;
use ring::digest::digest;
use serde_json::Value;

use crate::apply::plan::consent::ANY;
use crate::ensemble::Ensemble;
use crate::ensemble::formatting::hex;
use crate::ensemble::notation::Name;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::Setting;

/// The length above which a value is replaced with its checksum.
const MAX_VALUE_BYTES: usize = 200;

/// Returns the values in which `desired` differs from any of `origins`, and those of `also`.
pub(crate) fn values(origins: &[&Ensemble], desired: &Ensemble, also: &[Name]) -> BTreeSet<String> {
    origins
        .iter()
        .flat_map(|it| settings::differing(it, desired))
        .chain(settings::all().filter(|it| also.contains(&it.name)))
        .map(|it| format!("{}={}", it.name.field(), printable(it, desired)))
        .collect()
}

/// Parses a value of `--force`.
pub(crate) fn parse(text: &str) -> Result<String, &'static str> {
    let is_known = |(field, _)| settings::all().any(|it| it.name.field() == field);
    (text == ANY || text.split_once('=').is_some_and(is_known))
        .then(|| text.to_owned())
        .ok_or("expected a setting of the file and its value, such as memory=512Mi")
}

fn printable(setting: &Setting, desired: &Ensemble) -> String {
    let mut value = (setting.value)(desired);
    value.sort_all_objects();
    let text = match setting.kind {
        Kind::Object if !value.is_null() => value.to_string(),
        _ => flatten(&value),
    };
    // Kubernetes expands `$(NAME)` in a Job's command, and quotes would not survive a copy.
    if setting.redacted(&value) == value
        && text.len() <= MAX_VALUE_BYTES
        && !text.contains(['$', '"'])
    {
        return text;
    }
    format!(
        "sha256:{}",
        hex(&digest(&SHA256, text.as_bytes()).as_ref()[..4])
    )
}

fn flatten(value: &Value) -> String {
    let parts: Vec<String> = match value {
        Value::Null => Vec::new(),
        Value::String(text) => vec![text.clone()],
        Value::Array(items) => items.iter().map(flatten).collect(),
        Value::Object(map) => map
            .iter()
            .map(|(key, it)| format!("{key}={}", flatten(it)))
            .collect(),
        other => vec![other.to_string()],
    };
    parts.join(",")
}
