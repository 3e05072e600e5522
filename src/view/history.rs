//! The output of `history`: the table's columns and the JSON fields. It also words the line with
//! which `status` mentions a recent change.

use jiff::SignedDuration;
use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::EnsembleName;
use crate::ensemble::history::HistoryEntry;
use crate::ensemble::history::Outcome;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::Tone;
use crate::ui::View;
use crate::ui::format::units::age;
use crate::ui::terminal::escape;
use crate::view::API_VERSION;

/// The seconds for which `status` mentions a change.
const RECENT_SECS: i64 = 3600;

/// The last commands that changed an ensemble.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct ChangeHistory {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ChangeHistory"))]
    kind: &'static str,
    /// The ensemble's name.
    name: String,
    /// The ensemble's namespace.
    namespace: String,
    /// The changes, oldest first.
    items: Vec<ChangeView>,
}

/// One command that changed the ensemble.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Change", deny_unknown_fields)]
struct ChangeView {
    /// The time of its first step, in RFC 3339.
    time: String,
    /// The seconds from then until it ended, or until it was last known to run.
    duration_seconds: i64,
    /// The Kubernetes user who ran it.
    user: String,
    /// The verb and its arguments, without global flags and confidential values.
    command: String,
    /// The steps that it began. Unless it succeeded, the last one may not have taken effect.
    steps: Vec<String>,
    /// How it ended.
    outcome: Outcome,
}

impl ChangeHistory {
    pub(crate) fn new(
        name: &EnsembleName,
        namespace: &str,
        entries: Vec<HistoryEntry>,
        now: i64,
    ) -> Self {
        let view = |entry: HistoryEntry| ChangeView {
            time: Timestamp::from_second(entry.started)
                .unwrap_or_default()
                .to_string(),
            duration_seconds: entry.seen - entry.started,
            outcome: entry.outcome_at(now),
            user: entry.user,
            command: entry.command,
            steps: entry.steps,
        };
        Self {
            api_version: API_VERSION,
            kind: "ChangeHistory",
            name: name.to_string(),
            namespace: namespace.to_owned(),
            items: entries.into_iter().map(view).collect(),
        }
    }
}

impl View for ChangeHistory {
    fn table(&self, wide: bool) -> Table {
        let heads = ["time", "user", "outcome", "command", "steps"];
        let heads = heads.into_iter().chain(wide.then_some("duration"));
        let mut table = Table::new(heads).with_key_columns(1);
        for change in &self.items {
            let tone = match change.outcome {
                Outcome::Failed => Tone::Bad,
                Outcome::Interrupted => Tone::Warning,
                _ => Tone::Plain,
            };
            let steps = match &change.steps[..] {
                [first, rest @ ..] if !wide && !rest.is_empty() => {
                    format!("{first} (+{} more)", rest.len())
                }
                all => all.join("; "),
            };
            table.row(
                [
                    Cell::new(&change.time),
                    Cell::new(&change.user),
                    Cell::new(change.outcome.as_str()).tone(tone),
                    Cell::new(&change.command),
                    Cell::new(steps),
                ]
                .into_iter()
                .chain(wide.then(|| Cell::new(duration(change.duration_seconds)))),
            );
        }
        table
    }

    fn names(&self) -> Vec<String> {
        vec![format!("ensemble/{}", self.name)]
    }
}

/// Describes the last change, if it is recent.
pub(crate) fn recent_change(entries: &[HistoryEntry], now: i64) -> Option<String> {
    let last = entries.last().filter(|it| now - it.seen < RECENT_SECS)?;
    // Half of a line is left for the command.
    let command = match last.command.char_indices().nth(40) {
        Some((end, _)) => format!("{}…", &last.command[..end]),
        None => last.command.clone(),
    };
    Some(escape::line(&format!(
        "last change: {command}, {} ago by {}, {}",
        duration((now - last.started).max(0)),
        last.user,
        last.outcome_at(now).as_str()
    )))
}

fn duration(seconds: i64) -> String {
    age(Some(SignedDuration::from_secs(seconds)))
}
