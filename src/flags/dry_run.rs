//! The `--dry-run` flag, and the `-o` flag of the verbs that report the steps of a change.

use crate::ui::Format;

/// How objects are changed, if at all (kubectl's `--dry-run`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum DryRun {
    /// Apply the changes.
    #[default]
    None,
    /// Send no changes to the API server.
    Client,
    /// Validate the changes on the API server without persisting them.
    Server,
}

impl DryRun {
    /// Returns the suffix that kubectl prints after an object in this mode.
    pub(crate) fn suffix(self) -> &'static str {
        match self {
            Self::None => "",
            Self::Client => " (dry run)",
            Self::Server => " (server dry run)",
        }
    }
}

/// The flags that preview and report the steps of a change.
#[derive(clap::Args, Debug)]
pub(crate) struct StepFlags {
    /// Only show the steps that would be taken, and change nothing
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    pub(crate) dry_run: DryRun,
    /// Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the
    /// status by default
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(crate) output: Format,
}
