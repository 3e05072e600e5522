//! Rules for the disruption budgets that select the ensemble's pods, and so decide whether a
//! drain is unsafe or blocked: `no-budget`, `low-budget` and `high-budget`.

use std::slice;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::assumptions::Action;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::live_objects::OtherBudget;
use crate::ensemble::settings::pods::DISRUPTION_BUDGET;
use crate::ensemble::suggestion::command;
use crate::health::checks::drift::foreseen_refusals;
use crate::health::checks::required_objects::active_members;
use crate::health::checks::required_objects::is_settled;
use crate::health::checks::required_objects::reconcile_command;
use crate::health::checks::scaling_and_stale_addresses::UNFINISHED_SCALE;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

const UNSAFE: &str = "a drain may take more servers than the ensemble survives";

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
        Fact::Known(None) if !seen.wants_budget() => Vec::from_iter(unselected_servers(seen)),
        // Recreating it would block all evictions.
        Fact::Known(None)
            if seen
                .other_budgets()
                .iter()
                .any(|it| it.name != seen.name.as_str()) =>
        {
            let what = format!(
                "PodDisruptionBudget {} is missing, and cannot work beside {}, which also selects \
                 the servers",
                seen.name,
                names(seen.other_budgets()).join(" and ")
            );
            vec![Case::new(what).with_fix(seen.advice(&DISRUPTION_BUDGET.set(false).urgent()))]
        }
        Fact::Known(None) => vec![unprotected_case(seen, "is missing")],
        _ if seen.budget_strays => {
            let case = unprotected_case(seen, "does not select by the servers' labels");
            vec![case.with_fix(reconcile_command(seen))]
        }
        _ => Vec::new(),
    }
}

/// Reports the servers that no budget protects, in an ensemble that does without its own.
fn unselected_servers(seen: &Observed) -> Option<Case> {
    let others = seen.other_budgets();
    let mut ids: Vec<ServerId> = active_members(seen).map(|it| it.id).collect();
    ids.retain(|id| others.iter().all(|it| !it.servers.contains(id)));
    ids.first()?;
    let what = format!(
        "no PodDisruptionBudget selects {}: {UNSAFE}",
        servers(ids.iter().copied())
    );
    let case = match others {
        [] => Case::new(what).with_fix(seen.advice(&DISRUPTION_BUDGET.set(true))),
        _ => request_to_owners(others, &what, "select all servers"),
    };
    Some(case.about(ids))
}

/// Builds a case that only the owners of these budgets may fix.
fn request_to_owners(budgets: &[OtherBudget], what: &str, request: &str) -> Case {
    let names = names(budgets);
    let what = format!(
        "{what}; ask the owner of PodDisruptionBudget {} to {request}",
        names.join(" and ")
    );
    let describe = command!("kubectl describe poddisruptionbudget").args(names);
    Case::new(what).with_fix(describe)
}

fn names(budgets: &[OtherBudget]) -> Vec<&str> {
    budgets.iter().map(|it| it.name.as_str()).collect()
}

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason: |_, seen| {
        let budget = seen
            .other_budgets()
            .iter()
            .find(|it| it.max_unavailable.is_none())?;
        Some(format!(
            "PodDisruptionBudget {} has no current status",
            budget.name
        ))
    },
};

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
        return Vec::from_iter(lax_budgets_of_others(seen));
    };
    let how = format!("has minAvailable {kept}, but should have {least}");
    vec![unprotected_case(seen, &how)]
}

/// Reports budgets that together allow more evictions than the quorum survives. A pod with two
/// budgets cannot be evicted at all.
fn lax_budgets_of_others(seen: &Observed) -> Option<Case> {
    let (others, list) = (seen.other_budgets(), seen.committed()?);
    let has_one = |id: &ServerId| others.iter().filter(|it| it.servers.contains(id)).count() == 1;
    let evictable = |budget: &OtherBudget| {
        let voters = list
            .voters()
            .filter(|(id, _)| budget.servers.contains(id) && has_one(id));
        Some(budget.max_unavailable?.min(voters.count()))
    };
    let count: usize = others.iter().filter_map(evictable).sum();
    let spare = list.voters().count().saturating_sub(1) / 2;
    let what = format!("{count} voters can be evicted at once: {UNSAFE}");
    (seen.budget.is(&None) && spare.max(1) < count)
        .then(|| request_to_owners(others, &what, "allow one eviction at a time"))
}

/// Builds the case for a budget that does not protect the quorum. `how` describes the defect.
fn unprotected_case(seen: &Observed, how: &str) -> Case {
    let what = format!("PodDisruptionBudget {} {how}: {UNSAFE}", seen.name);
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

/// Reports the budgets that block a drain, and so also a restart.
fn high_budget(seen: &Observed) -> Vec<Case> {
    let strict = seen
        .other_budgets()
        .iter()
        .filter(|it| it.max_unavailable == Some(0));
    let strict = strict.map(|budget| {
        let ids = budget.servers.iter().copied();
        let what = format!(
            "{} can never be evicted, which blocks drains and restarts",
            servers(ids.clone())
        );
        request_to_owners(slice::from_ref(budget), &what, "allow one eviction").about(ids)
    });
    let overlaps = foreseen_refusals(seen, &[Action::Evict]).into_iter();
    overlaps
        .chain(strict)
        .chain(strict_own_budget(seen))
        .collect()
}

/// Reports a budget that blocks all evictions although the ensemble is in its desired state.
fn strict_own_budget(seen: &Observed) -> Vec<Case> {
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
