//! Findings: a problem, its severity, and a suggested command.

use schemars::JsonSchema;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::text::Text;

/// The severity of a finding, from most to least severe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, JsonSchema)]
#[schemars(rename_all = "lowercase")]
pub enum Severity {
    /// Data or availability is at risk now.
    Critical,
    /// The next failure would cause harm, or the ensemble differs from its desired state.
    Warning,
    /// For information only.
    Info,
}

impl Severity {
    /// Returns the name used in text and structured output.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Warning => "warning",
            Self::Info => "info",
        }
    }
}

/// A problem that a rule found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The rule's id, such as `server-down`.
    pub(crate) id: &'static str,
    /// The severity of the problem.
    pub(crate) severity: Severity,
    /// The affected servers.
    pub(crate) servers: Vec<ServerId>,
    /// A one-sentence description, without a final period.
    pub(crate) what: Text,
    /// The command that fixes or diagnoses the problem, or the edit of the ensemble's file.
    pub(crate) fix: Option<Text>,
}

/// Returns the command that recreates missing objects. Given only a name, `create` keeps the
/// current settings, or those recorded on the claims.
pub(crate) fn recreate_command(seen: &Observed) -> Suggestion {
    // Without the flag, an externally edited field causes a conflict.
    command!("kubectl zk create {}", seen.name)
        .arg_if(!seen.foreign.is_empty(), "--force-conflicts")
}
