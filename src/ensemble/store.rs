//! Decodes the records that the plugin stores in a cluster and in backups, in the formats of all
//! releases. The rest of the program sees only today's types.
//! It holds the number of the newest format, and the keys of the intent ConfigMap.

mod earlier_goals;
pub(crate) mod file_defaults;
mod security;

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::ConfigMap;
use serde::Deserialize as _;
use serde_json::Value;
use serde_json::json;

use crate::ensemble::announcement::Announcement;
use crate::ensemble::apply_history::HISTORY;
use crate::ensemble::declaration::APPLIED;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::history::HistoryEntry;
use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::inheritance::RETIRED;
use crate::ensemble::observed::update_record::UpdateProgress;

/// The key of the intent in its ConfigMap.
pub(crate) const INTENT: &str = "ensemble.json";

/// The key of the intent before the last `update`, which `--undo` goes back to.
pub(crate) const BEFORE: &str = "before.json";

/// The newest format of settings. 0.1.2 and earlier releases know only format 1.
pub(crate) const FORMAT: u32 = 4;

/// Returns the oldest format that can hold these settings. A job whose plugin does not know it can
/// neither read them nor back the ensemble up.
pub(crate) fn format(ensemble: &Ensemble) -> u32 {
    if ensemble.deletion_protection {
        return 4;
    }
    if ensemble.has_safeguards() {
        return 3;
    }
    let stages = [ensemble.security.stage(), ensemble.security.final_stage()];
    let is_new = ensemble.is_protected()
        || stages.iter().any(|it| it.words().1.is_some())
        || ensemble.network_policy_mode == Some(PolicyMode::Namespace);
    if is_new { 2 } else { 1 }
}

/// Decodes the settings in the manifest of a backup.
pub(crate) fn settings(stored: &Value) -> serde_json::Result<Ensemble> {
    Ensemble::deserialize(stored)
}

fn parse_settings(text: &str) -> serde_json::Result<Ensemble> {
    serde_json::from_str(text)
}

/// Decodes the desired state in the intent ConfigMap.
pub(crate) fn intent(map: Option<&ConfigMap>) -> Intent {
    let Some(map) = map else {
        return Intent::Absent;
    };
    match entry(map, INTENT).map(parse_settings) {
        None => Intent::Unreadable(format!("it has no {INTENT}")),
        Some(Ok(ensemble)) => Intent::Known(Box::new(ensemble)),
        Some(Err(error)) => Intent::Unreadable(error.to_string()),
    }
}

/// Whether the intent asks for deletion protection, even if its other settings cannot be read.
pub(crate) fn mentions_deletion_protection(map: &ConfigMap) -> bool {
    entry(map, INTENT).is_some_and(|it| {
        let text = it.replace(char::is_whitespace, "");
        text.contains(r#""deletionProtection""#) && !text.contains(r#""deletionProtection":false"#)
    })
}

pub(crate) fn previous_intent(map: &ConfigMap) -> serde_json::Result<Option<Ensemble>> {
    entry(map, BEFORE).map(parse_settings).transpose()
}

/// Decodes the copy of the intent in the annotations of a disk, if there is a readable one.
pub(crate) fn intent_on_disk(annotations: &BTreeMap<String, String>) -> Option<Ensemble> {
    parse_settings(annotations.get(labels::INTENT)?).ok()
}

/// Whether the intent ConfigMap records an unfinished update. An ensemble that was deleted and
/// created again during a TLS migration has only the migration's goal.
pub(crate) fn is_updating(map: &ConfigMap) -> bool {
    annotation(map, labels::UPDATING).is_some()
        || matches!(intent(Some(map)), Intent::Known(it) if it.security.tls_goal.is_some())
}

pub(crate) fn update_progress(map: &ConfigMap) -> Option<UpdateProgress> {
    serde_json::from_str(annotation(map, labels::UPDATING)?).ok()
}

/// Decodes the record of the last `apply`. An unreadable one is empty, because it still shows that a
/// file manages the ensemble.
pub(crate) fn applied_record(map: &ConfigMap) -> Option<AppliedRecord> {
    let history = annotation(map, HISTORY).and_then(|it| serde_json::from_str(it).ok());
    let mut record = AppliedRecord {
        history: history.unwrap_or_default(),
        ..serde_json::from_str(annotation(map, APPLIED)?).unwrap_or_default()
    };
    let failed = record.history.failed_update.as_mut().map(|it| &mut it.0);
    for goal in record.pending.iter_mut().chain(failed) {
        earlier_goals::migrate(goal);
    }
    Some(record)
}

/// Returns the inherited Services that the intent ConfigMap's annotations declare retired or not.
pub(crate) fn retired_services(intent: &ConfigMap) -> BTreeMap<String, bool> {
    let annotations = intent.metadata.annotations.iter().flatten();
    annotations
        .filter_map(|(key, value)| Some((key.strip_prefix(RETIRED)?.to_owned(), value == "true")))
        .collect()
}

/// Decodes the change lease on the intent ConfigMap. An unreadable one still counts as a change in
/// progress.
pub(crate) fn change(intent: &ConfigMap) -> Option<Announcement> {
    let text = annotation(intent, labels::CHANGE)?;
    Some(parse_change(text).unwrap_or_else(Announcement::unreadable))
}

fn parse_change(text: &str) -> Option<Announcement> {
    let mut stored: Value = serde_json::from_str(text).ok().filter(Value::is_object)?;
    if stored.get("goal").is_some() {
        return Announcement::deserialize(stored).ok();
    }
    // Up to 0.1.2, the goal's fields were at the top level, and `mark` could hold a suspended change.
    stored["goal"] = json!(stored);
    let mut change = Announcement::deserialize(stored).ok()?;
    earlier_goals::migrate(&mut change.aim);
    if let Some(suspended) = change.mark.as_deref().and_then(parse_change) {
        (change.mark, change.suspended) = (None, Some(Box::new(suspended)));
    }
    Some(change)
}

/// Decodes the history's entries with their keys, oldest first. Other keys are skipped.
pub(crate) fn history(map: &ConfigMap) -> Vec<(&str, HistoryEntry)> {
    let data = map.data.iter().flatten();
    data.filter_map(|(key, text)| Some((key.as_str(), serde_json::from_str(text).ok()?)))
        .collect()
}

fn annotation<'a>(map: &'a ConfigMap, key: &str) -> Option<&'a str> {
    Some(map.metadata.annotations.as_ref()?.get(key)?)
}

fn entry<'a>(map: &'a ConfigMap, key: &str) -> Option<&'a str> {
    Some(map.data.as_ref()?.get(key)?)
}

#[cfg(test)]
mod tests;
