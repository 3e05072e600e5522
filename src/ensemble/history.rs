//! An entry of an ensemble's history: one command that changed it. Holds the number of entries
//! that are kept, the limits on their size, and the rule by which a killed command is recognised.

use schemars::JsonSchema;
use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::announcement::LEASE_DURATION_SECS;

/// The number of entries that are kept.
pub(crate) const MAX_ENTRIES: usize = 100;

/// The most bytes of a command line or a step, and of all steps of an entry. With them, a full
/// history fits into the 1 MiB of a ConfigMap.
const MAX_LINE_BYTES: usize = 1000;
const MAX_STEP_BYTES: usize = 3000;

/// Stands for text that was cut off.
const ELLIPSIS: &str = "…";

/// A command that changed an ensemble. Times are in Unix seconds, by the API server's clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct HistoryEntry {
    pub(crate) started: i64,
    /// The last time at which the command was known to run.
    pub(crate) seen: i64,
    pub(crate) user: String,
    /// The verb and its arguments.
    pub(crate) command: String,
    /// The steps that it began.
    pub(crate) steps: Vec<String>,
    pub(crate) outcome: Outcome,
}

/// How a command ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Outcome {
    /// It has not ended, or was killed less than a minute ago.
    Running,
    /// It exited with 0.
    Succeeded,
    /// It stopped at an error or at its timeout.
    Failed,
    /// It got a signal, was killed, or lost its connection before it could record its end.
    Interrupted,
    /// A newer release has recorded an outcome that this one does not know.
    #[serde(other)]
    Unknown,
}

impl Outcome {
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Succeeded => "succeeded",
            Self::Failed => "failed",
            Self::Interrupted => "interrupted",
            Self::Unknown => "unknown",
        }
    }
}

impl HistoryEntry {
    pub(crate) fn new(now: i64, user: String, command: &str) -> Self {
        Self {
            started: now,
            seen: now,
            user,
            command: shortened(command),
            steps: Vec::new(),
            outcome: Outcome::Running,
        }
    }

    /// Adds a step, unless the entry is full.
    pub(crate) fn add_step(&mut self, step: &str) {
        if self.steps.iter().map(String::len).sum::<usize>() < MAX_STEP_BYTES {
            self.steps.push(shortened(step));
        } else if self.steps.last().is_some_and(|it| it != ELLIPSIS) {
            self.steps.push(ELLIPSIS.to_owned());
        }
    }

    /// A killed command cannot record its end, but it stops renewing its entry.
    pub(crate) fn outcome_at(&self, now: i64) -> Outcome {
        match self.outcome {
            Outcome::Running if self.seen + LEASE_DURATION_SECS <= now => Outcome::Interrupted,
            outcome => outcome,
        }
    }
}

fn shortened(text: &str) -> String {
    match text.char_indices().find(|(at, _)| MAX_LINE_BYTES <= *at) {
        Some((at, _)) => format!("{}{ELLIPSIS}", &text[..at]),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_history_of_the_longest_entries_fits_into_a_config_map() {
        let long = "\"ä".repeat(10_000);
        let mut entry = HistoryEntry::new(0, "u".repeat(253), &long);
        (0..1000).for_each(|_| entry.add_step(&long));
        assert_eq!(entry.steps.last().unwrap(), ELLIPSIS);
        assert!(serde_json::to_string(&entry).unwrap().len() * (MAX_ENTRIES + 1) < 1 << 20);
    }

    #[test]
    fn an_entry_that_is_not_renewed_was_interrupted() {
        let mut entry = HistoryEntry::new(1000, "jane".to_owned(), "restart zk");
        assert_eq!(entry.outcome_at(1059), Outcome::Running);
        assert_eq!(entry.outcome_at(1060), Outcome::Interrupted);
        entry.outcome = Outcome::Succeeded;
        assert_eq!(entry.outcome_at(1060), Outcome::Succeeded);
    }
}
