//! Evaluates the health of an observed ensemble. Performs no I/O. `verdict` has the summary, and
//! `danger` the thresholds that `check` shares with the guard.
//!
//! `assess` returns the verdict and the findings, most severe first. Each finding comes from a
//! rule in `checks`. Search for its id to find the rule, its section in `docs/findings.md` and its
//! test.

pub(crate) mod checks;
pub(crate) mod danger;
pub(crate) mod declaration;
pub(crate) mod election_causes;
pub(crate) mod failure_domains;
pub(crate) mod finding;
pub(crate) mod impact;
mod max_buffer;
pub(crate) mod mean_latency;
pub(crate) mod resource_limits;
pub(crate) mod rule;
pub(crate) mod rule_outcomes;
pub(crate) mod running;
pub(crate) mod sizing;
pub(crate) mod verdict;

use crate::ensemble::Observed;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::verdict::Summary;
use crate::health::verdict::Verdict;

/// The result of a health assessment.
#[derive(Clone, Debug)]
pub(crate) struct Health {
    /// The verdict and the counts behind it.
    pub(crate) summary: Summary,
    /// The findings, most severe first.
    pub(crate) findings: Vec<Finding>,
}

/// Runs the rules of `status`. Any warning or critical finding downgrades a healthy verdict:
/// clients or the next restart can fail even while all servers are serving.
pub(crate) fn assess(seen: &Observed) -> Health {
    let groups = checks::GROUPS.iter().filter(|group| group.is_of_status);
    let rules = groups.flat_map(|group| group.rules);
    let found = rules.flat_map(|rule| rule.findings(seen));
    let mut findings: Vec<Finding> = found.collect();
    findings.sort_by_key(|finding| finding.severity);
    let mut summary = verdict::summarize(seen);
    let gravest = findings.first().map(|finding| finding.severity);
    if summary.verdict == Verdict::Healthy && gravest.is_some_and(|it| it <= Severity::Warning) {
        summary.verdict = Verdict::Degraded;
    }
    Health { summary, findings }
}
