//! Judges a change by what the registered findings declare about it: which of them refuse it or
//! warn of it, and which forbid destroying a disk or a backup.

use std::collections::BTreeMap;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::data_comparison::Comparison;
use crate::health::checks::CHECKS;
use crate::health::checks::diverged_data::comparison;
use crate::health::declaration::Cause;
use crate::health::declaration::Change;
use crate::health::declaration::Check;
use crate::health::declaration::Copies;
use crate::health::declaration::Restart;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Source;
use crate::health::rule_outcomes::unavailable_reason;
use crate::text::text;

/// What the present findings say against a change.
#[derive(Default)]
pub(crate) struct Objections {
    /// The change may delete the last good copy of the data.
    pub(crate) losses: Vec<Case>,
    /// A new pod would not serve, or would lock clients out.
    pub(crate) outages: Vec<Case>,
    pub(crate) warnings: Vec<Case>,
}

pub(crate) fn objections(mut seen: Observed, change: &Change<'_>) -> Objections {
    let mut found = Objections::default();
    // A restore replaces all trees on request, which is the other cure.
    let is_restore = change.goal.verb.reseeds_data();
    // `replace` saves the tree of a stale server itself.
    let is_saved = change.goal.verb == Operation::Replace
        && seen
            .stale_side()
            .is_some_and(|it| change.erased.is_subset(&it.servers));
    for Finding { what, fix, .. } in against_destroying_a_copy(&seen)
        .into_iter()
        .filter(|_| !is_restore && !is_saved)
    {
        if !erases_only_spare_copies(&seen, change) {
            let erased = servers(change.erased.iter().copied());
            let what = text!(
                "{}; deleting the data of {erased} may lose the only intact tree",
                what
            );
            found.losses.push(Case::new(what).with_fix(fix));
        } else if change.stops_or_erases() {
            let what = text!(
                "{}; a server that stops may lose the only intact tree, so save the trees first if you have not yet",
                what
            );
            found.warnings.push(Case::new(what).with_fix(fix));
        }
    }
    if !change.erased.is_empty() && !is_saved {
        found
            .warnings
            .extend(skipped(&seen, |check| check.copies == Copies::Keep));
    }
    // Many rules keep silent during a change, which may be the one that this command continues.
    (seen.change, seen.updating) = (None, false);
    seen.members.retain(|_, member| member.answer().is_some());
    for check in CHECKS.iter().filter(|_| change.starts_pods()) {
        let Restart::Harmful(harm) = check.restart else {
            continue;
        };
        for case in harm(&seen, change) {
            match case.severity.unwrap_or(check.rule.severity) {
                Severity::Critical => found.outages.push(case),
                Severity::Warning | Severity::Info => found.warnings.push(case),
            }
        }
    }
    found.warnings.extend(skipped(&seen, |check| {
        change.starts_pods() && matches!(check.restart, Restart::Harmful(_))
    }));
    found
}

/// Names the checks that lack an input, in one warning for each reason.
fn skipped(seen: &Observed, applies: impl Fn(&Check) -> bool) -> Vec<Case> {
    let mut by_reason: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for Check {
        rule,
        preconditions,
        ..
    } in CHECKS.iter().filter(|it| applies(it))
    {
        let conditions = preconditions.filter(|it| (it.applies)(rule, seen));
        let mut optional = rule
            .sees
            .iter()
            .filter(|it| matches!(it, Source::Identity | Source::Policies));
        let reason = conditions.and_then(|it| (it.unknown_reason)(rule, seen));
        if let Some(why) = reason.or_else(|| optional.find_map(|it| unavailable_reason(*it, seen)))
        {
            by_reason.entry(why).or_default().push(rule.id);
        }
    }
    let case = |(why, ids): (String, Vec<&str>)| {
        Case::new(match ids[..] {
            [id] => format!("the check {id} is skipped: {why}"),
            _ => format!("the checks {} are skipped: {why}", ids.join(" and ")),
        })
    };
    by_reason.into_iter().map(case).collect()
}

/// `replace` is the cure for a follower, and for a leader with which no other server agrees. A move
/// to new disks can wait, and any other change may delete only copies of the leader's tree.
fn erases_only_spare_copies(seen: &Observed, change: &Change<'_>) -> bool {
    let is_alone = |leader: ServerId| {
        seen.serving()
            .all(|(it, _)| it.id == leader || comparison(seen, it.id).evidence().is_some())
    };
    let moves_disks = change.wanted.is_some_and(|it| !it.is_ephemeral());
    change.erased.iter().all(|id| match change.goal.verb {
        Operation::Replace => seen
            .leader()
            .is_some_and(|(leader, _)| leader.id != *id || is_alone(*id)),
        _ => !moves_disks && comparison(seen, *id) == Comparison::Same,
    })
}

/// Returns the external edits that the next pods inherit.
pub(crate) fn risky_edits(seen: &Observed) -> impl Iterator<Item = Finding> {
    let checks = CHECKS
        .iter()
        .filter(|check| matches!(check.restart, Restart::Risky));
    checks.flat_map(|check| check.rule.findings(seen))
}

/// Returns the latent warnings that the wanted settings would add.
pub(crate) fn new_latent_findings(seen: &Observed, wanted: &Ensemble) -> Vec<Finding> {
    let after = Observed {
        intent: Intent::Known(Box::new(wanted.clone())),
        ..seen.clone()
    };
    let checks = CHECKS
        .iter()
        .filter(|check| matches!(check.cause, Cause::Latent));
    let added = |check: &Check| {
        let (before, mut found) = (check.rule.findings(seen), check.rule.findings(&after));
        found.retain(|it| {
            it.severity <= Severity::Warning && before.iter().all(|old| old.what != it.what)
        });
        found
    };
    checks.flat_map(added).collect()
}

/// Returns the findings under which a disk or a backup may be the last good copy of the data.
pub(crate) fn against_destroying_a_copy(seen: &Observed) -> Vec<Finding> {
    let checks = CHECKS.iter().filter(|check| check.copies == Copies::Keep);
    checks.flat_map(|check| check.rule.findings(seen)).collect()
}
