//! The result of one check, with its label and colour.

use schemars::JsonSchema;
use serde::Serialize;

use crate::health::finding::Severity;
use crate::ui::Tone;

/// The outcome of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CheckResult {
    /// The check passed.
    Ok,
    /// Data or availability is at risk now.
    Critical,
    /// The next failure would cause harm, or the ensemble differs from its desired state.
    Warning,
    /// For information only.
    Info,
    /// No problem was found, but some input was unavailable.
    Unknown,
    /// The check does not apply to this ensemble.
    Skipped,
}

impl CheckResult {
    /// Returns the severity, if the result is a finding.
    pub(crate) fn severity(self) -> Option<Severity> {
        match self {
            Self::Critical => Some(Severity::Critical),
            Self::Warning => Some(Severity::Warning),
            Self::Info => Some(Severity::Info),
            Self::Ok | Self::Unknown | Self::Skipped => None,
        }
    }

    pub(super) const ALL: [Self; 6] = [
        Self::Ok,
        Self::Critical,
        Self::Warning,
        Self::Info,
        Self::Unknown,
        Self::Skipped,
    ];

    pub(super) fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Critical => "critical",
            Self::Warning => "warning",
            Self::Info => "info",
            Self::Unknown => "unknown",
            Self::Skipped => "skipped",
        }
    }

    pub(super) fn tone(self) -> Tone {
        match self {
            Self::Ok => Tone::Good,
            Self::Critical => Tone::Bad,
            Self::Warning | Self::Unknown => Tone::Warning,
            Self::Info | Self::Skipped => Tone::Plain,
        }
    }
}

impl From<Severity> for CheckResult {
    fn from(severity: Severity) -> Self {
        match severity {
            Severity::Critical => Self::Critical,
            Severity::Warning => Self::Warning,
            Severity::Info => Self::Info,
        }
    }
}
