//! Rules for the ensemble's `PodDisruptionBudget`.

use crate::ensemble::Observed;
use crate::ensemble::observed::Fact;
use crate::health::checks::required_objects::is_settled;
use crate::health::checks::required_objects::reconcile_command;
use crate::health::checks::scaling_and_stale_addresses::UNFINISHED_SCALE;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const NO_BUDGET: Rule = Rule {
    id: "no-budget",
    severity: Severity::Warning,
    fine: "there is a disruption budget",
    sees: &[Source::Budgets],
    check: no_budget,
};

/// Reports a disruption budget that is missing or selects other pods.
fn no_budget(seen: &Observed) -> Vec<Case> {
    match seen.budget {
        _ if !seen.is_managed() => Vec::new(),
        Fact::Known(None) => vec![unprotected_case(seen, "is missing")],
        _ if seen.budget_strays => {
            let case = unprotected_case(seen, "does not select by the servers' labels");
            vec![case.with_fix(reconcile_command(seen))]
        }
        _ => Vec::new(),
    }
}

pub(super) const LOW_BUDGET: Rule = Rule {
    id: "low-budget",
    severity: Severity::Warning,
    fine: "a drain takes one server at a time",
    sees: &[Source::Budgets, Source::Answers],
    check: low_budget,
};

/// Reports a `minAvailable` that is too low.
fn low_budget(seen: &Observed) -> Vec<Case> {
    let Some((kept, least)) = min_available(seen).filter(|(kept, least)| kept < least) else {
        return Vec::new();
    };
    let how = format!("has minAvailable {kept}, but should have {least}");
    vec![unprotected_case(seen, &how)]
}

/// Builds the case for a budget that does not protect the quorum. `how` describes the defect.
fn unprotected_case(seen: &Observed, how: &str) -> Case {
    let what = format!(
        "PodDisruptionBudget {} {how}: a drain may take more servers than the ensemble survives",
        seen.name
    );
    Case::new(what).with_fix(recreate_command(seen))
}

/// Returns the actual and the required `minAvailable`.
fn min_available(seen: &Observed) -> Option<(i32, i32)> {
    match seen.budget {
        Fact::Known(Some(kept)) => Some((kept, required_min_available(seen)?)),
        _ => None,
    }
}

/// Returns one less than the desired or the current number of members, whichever is smaller.
fn required_min_available(seen: &Observed) -> Option<i32> {
    let wanted = seen.ensemble()?;
    let wanted = usize::from(wanted.replicas.get()) + usize::from(wanted.observers);
    let current = seen.committed()?.servers.len();
    i32::try_from(wanted.min(current).saturating_sub(1)).ok()
}

pub(super) const HIGH_BUDGET: Rule = Rule {
    id: "high-budget",
    severity: Severity::Warning,
    fine: "a node can be drained",
    sees: &[Source::Settled, Source::Budgets, Source::Answers],
    check: high_budget,
};

/// Reports a budget that blocks all evictions although the ensemble is in its desired state.
fn high_budget(seen: &Observed) -> Vec<Case> {
    let Some((kept, least)) = min_available(seen).filter(|(kept, least)| least < kept) else {
        return Vec::new();
    };
    let scales = !UNFINISHED_SCALE.findings(seen).is_empty();
    if scales || !is_settled(seen) {
        return Vec::new();
    }
    let what = format!(
        "PodDisruptionBudget {} has minAvailable {kept}, but should have {least}: no server can be evicted, so no node of one can be drained",
        seen.name
    );
    vec![Case::new(what).with_fix(reconcile_command(seen))]
}
