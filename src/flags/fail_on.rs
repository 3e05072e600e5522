//! The flags that decide when `status` and `check` fail: `--exit-code` and `--fail-on`.

use clap::Args;
use clap::ValueEnum;

use crate::health::Health;
use crate::health::finding::Severity;
use crate::health::verdict::Verdict;
use crate::view::preflight::PreflightView;

/// Which findings are a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FailOn {
    /// Warnings and critical findings
    Warning,
    /// Critical findings only
    Critical,
}

impl From<FailOn> for Severity {
    fn from(fail_on: FailOn) -> Self {
        match fail_on {
            FailOn::Warning => Self::Warning,
            FailOn::Critical => Self::Critical,
        }
    }
}

/// When a look at ensembles is a failure.
#[derive(Args, Clone, Copy, Debug)]
pub(crate) struct ExitCodeFlags {
    /// Exit with 3 if an ensemble is not healthy
    #[arg(long)]
    pub(crate) exit_code: bool,
    /// Exit with 3 if there is a finding of this severity or higher
    #[arg(long, value_name = "SEVERITY")]
    pub(crate) fail_on: Option<FailOn>,
}

impl ExitCodeFlags {
    /// Whether `health` is a failure: not healthy under `--exit-code`, or with a finding of at
    /// least the `--fail-on` severity. A lost quorum fails under either flag.
    pub(crate) fn fails_health(self, health: &Health) -> bool {
        let worst = self.fail_on.map(Severity::from);
        let found = |worst: Severity| health.findings.iter().any(|it| it.severity <= worst);
        let verdict = health.summary.verdict;
        let lost =
            self.fail_on.is_some() && matches!(verdict, Verdict::NoQuorum | Verdict::Stopped);
        self.exit_code && verdict != Verdict::Healthy || lost || worst.is_some_and(found)
    }

    /// Whether a preflight result is a failure: not ready under `--exit-code`, or with a finding of
    /// at least the `--fail-on` severity.
    pub(crate) fn fails_preflight(self, view: &PreflightView) -> bool {
        let found = |worst: FailOn| view.has(worst.into());
        self.exit_code && !view.ready || self.fail_on.is_some_and(found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;
    use crate::health::assess;

    /// Returns the results for `--exit-code`, `--fail-on warning` and `--fail-on critical`.
    fn failures(serving: u8, budget: Option<i32>) -> [bool; 3] {
        let mut seen = fixture::ensemble(3, serving);
        seen.sealed = Fact::Known(true);
        seen.budget = Fact::Known(budget);
        let health = assess(&seen);
        let fails = |exit_code, fail_on| ExitCodeFlags { exit_code, fail_on }.fails_health(&health);
        let on = |fail_on| fails(false, Some(fail_on));
        let by_verdict = fails(true, None);
        assert!(!fails(false, None), "nothing was asked for");
        [by_verdict, on(FailOn::Warning), on(FailOn::Critical)]
    }

    #[test]
    fn each_threshold_selects_its_failures() {
        assert_eq!(failures(3, Some(2)), [false, false, false]);
        assert_eq!(failures(3, None), [true, true, false]);
        assert_eq!(failures(2, Some(2)), [true, true, false]);
        // A lost quorum fails regardless of the findings about individual servers.
        assert_eq!(failures(1, Some(2)), [true, true, true]);
    }
}
