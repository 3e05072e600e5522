//! A finding: what is wrong, how grave, and what to type next.

use schemars::JsonSchema;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;

/// How grave a finding is, the gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, JsonSchema)]
#[schemars(rename_all = "lowercase")]
pub enum Severity {
    /// Data or service is at risk now.
    Critical,
    /// The next failure would hurt, or something is not as it shall be.
    Warning,
    /// Good to know.
    Info,
}

impl Severity {
    /// As people and machines read it.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Warning => "warning",
            Self::Info => "info",
        }
    }
}

/// What is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The id of its rule, for machines: `server-down`.
    pub id: &'static str,
    /// How grave.
    pub severity: Severity,
    /// The servers that it is about.
    pub servers: Vec<ServerId>,
    /// One sentence without its full stop.
    pub what: String,
    /// What to type to mend it.
    pub fix: Option<String>,
}

/// The command that recreates missing objects: with only the name, it keeps the current settings, or those that the disks
/// remember.
pub(crate) fn create_again(seen: &Observed) -> String {
    // Without it, a field that somebody else changed is a conflict.
    let force = if seen.foreign.is_empty() {
        ""
    } else {
        " --force-conflicts"
    };
    in_namespace(seen, &format!("kubectl zk create {}{force}", seen.name))
}

/// A command for the ensemble's namespace: `kubectl scale statefulset zk-server-1 --replicas 1 -n default`.
pub(crate) fn in_namespace(seen: &Observed, command: &str) -> String {
    format!("{command} -n {}", seen.namespace)
}
