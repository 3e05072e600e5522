//! Defines the flags that the verbs which restart servers share: `--dry-run`, `-o` and `--timeout`
//! with its default. It warns of an outage with too few voters, and of drift that a restart keeps.

use std::time::Duration;

use clap::Args;

use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::duration::duration;
use crate::flags::dry_run::DryRun;
use crate::health::finding::Finding;
use crate::health::impact::risky_edits;
use crate::plan::step::Step;
use crate::text::text;
use crate::ui::Format;

/// How to show a rolling change, and how long it may take.
#[derive(Args, Clone, Debug)]
pub(crate) struct RollingFlags {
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
    /// Maximum time for the operation
    #[arg(long, default_value = "15m", value_name = "DURATION", value_parser = duration)]
    pub(crate) timeout: Duration,
}

impl RollingFlags {
    pub(crate) fn with_timeout(timeout: Duration) -> Self {
        Self {
            dry_run: DryRun::None,
            output: Format::Table,
            timeout,
        }
    }

    pub(crate) fn with_dry_run(self, dry_run: DryRun) -> Self {
        Self { dry_run, ..self }
    }

    pub(crate) fn is_dry_run(&self) -> bool {
        self.dry_run != DryRun::None
    }
}

/// Warns that an ensemble with one or two voters loses its quorum during a restart.
pub(crate) fn warn_of_outage(context: &Context<'_>, seen: &Observed, steps: &[Step]) {
    let voters = seen.committed().map_or(0, |list| list.voters().count());
    let restarts = |step: &Step| matches!(step, Step::Restart { serves: true, .. });
    if (1..=2).contains(&voters) && steps.iter().any(restarts) {
        let noun = if voters == 1 { "voter" } else { "voters" };
        context.ui.warning(&format!(
            "with {voters} {noun}, nothing can be written while one restarts; with three voters, \
             writes continue"
        ));
    }
}

/// Warns that external edits remain in effect, for the findings that match `wanted`.
pub(crate) fn warn_of_drift(
    context: &Context<'_>,
    seen: &Observed,
    wanted: impl Fn(&Finding) -> bool,
) {
    for finding in risky_edits(seen).filter(wanted) {
        let (what, update) = (finding.what, finding.fix.unwrap_or_default());
        let stays = "this command keeps that edit, and a new pod inherits any edit of its template";
        let text = text!("{}; {stays}; to take it back: {}", what, update);
        context.ui.warning(&text);
    }
}
