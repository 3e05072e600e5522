//! The next steps for incidents whose finding knows its own cure, such as `two-leaders` and
//! `diverged-data`, and for servers that are stuck or starting.

use crate::ensemble::Observed;
use crate::ensemble::observed::Probe;
use crate::health;
use crate::health::checks;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::plan::incident::commands;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::trial;
use crate::plan::incident::unknown_cause;
use crate::text::Text;

const CHOOSE_TREE: &str =
    "restart no server; save and compare the trees, and choose the one to keep";

pub(super) fn of<'a>(seen: &'a Observed, id: &'a str) -> impl Iterator<Item = Finding> + 'a {
    let rules = checks::all().filter(move |it| it.id == id);
    rules.flat_map(|it| it.findings(seen))
}

/// Returns the first finding of the first of these rules that has one.
pub(super) fn first(seen: &Observed, ids: &[&str]) -> Option<Finding> {
    ids.iter().find_map(|id| of(seen, id).next())
}

pub(super) fn step(seen: &Observed, ids: &[&str], action: &str) -> Option<NextStep> {
    let found = first(seen, ids)?;
    Some(NextStep::new(found.what, action).command(found.fix?))
}

pub(super) fn two_leaders(seen: &Observed) -> Option<NextStep> {
    let found = first(seen, &["two-leaders"])?;
    let step = match commands::replace_stale_side(seen) {
        Some(replace) => NextStep::new(
            found.what,
            "restart no server, and stop the clients that write; then replace each stale \
             server, which first saves the stale tree to a file",
        )
        .command(replace)
        .otherwise(
            "to compare the trees first, or to keep the stale one",
            found.fix,
        ),
        None if seen.is_split() => NextStep::new(found.what, CHOOSE_TREE).command(found.fix),
        None => NextStep::new(found.what, "restart no server, and ask them all again")
            .command(found.fix),
    };
    Some(step.explains(&["config-differs"]))
}

pub(super) fn diverged_data(seen: &Observed) -> Option<NextStep> {
    step(seen, &["diverged-data"], CHOOSE_TREE)
}

/// No rollout can be finished while evictions are blocked. A scale evicts nothing.
pub(super) fn blocking_budget(seen: &Observed) -> Option<NextStep> {
    let found = first(seen, &["high-budget"]).filter(|_| !seen.is_scaling())?;
    advice(seen, found)
}

/// Returns the cure that the diagnosis of a stuck server has.
pub(super) fn stuck_server(seen: &Observed) -> Option<NextStep> {
    let down = checks::servers::SERVER_DOWN.findings(seen).into_iter();
    let mut stuck = down.filter(|it| it.severity == Severity::Critical);
    stuck.find_map(|it| cure(seen, it))
}

/// A server that looks for a quorum may only be waiting for the others.
fn is_looking(found: &Finding, seen: &Observed) -> bool {
    let mut members = found.servers.iter().filter_map(|id| seen.members.get(id));
    found.id == "server-down" && members.all(|it| matches!(it.probe, Probe::NotServing))
}

/// No change can be finished while there is no leader, or a server is looking for it.
pub(super) fn election(seen: &Observed) -> Option<NextStep> {
    let mut members = seen.members.values();
    let is_electing =
        seen.leader().is_none() || members.any(|it| matches!(it.probe, Probe::NotServing));
    starting_server(seen).filter(|_| is_electing)
}

pub(super) fn starting_server(seen: &Observed) -> Option<NextStep> {
    let member = seen.members.values().find(|it| {
        it.answer().is_none()
            && it.workload.is_some()
            && !matches!(it.probe, Probe::Forbidden(_) | Probe::UsedUp(_))
            && it.is_starting(seen)
            && !it.is_stuck(seen)
    })?;
    let cause = format!(
        "server {} has not been down for long, and shows no lasting fault",
        member.id
    );
    Some(NextStep::new(cause, "wait for it").command(commands::wait(seen)))
}

/// While a server is in trouble, only a finding that may explain that has the next step.
pub(super) fn gravest(seen: &Observed) -> Option<NextStep> {
    let mut findings = health::assess(seen).findings;
    findings.retain(|it| it.severity <= Severity::Warning);
    findings.sort_by_key(|it| (it.severity, is_looking(it, seen)));
    let mut findings = findings.into_iter();
    let Some(unknown) = unknown_cause::of_server(seen) else {
        return findings.find_map(|it| advice(seen, it));
    };
    let may_explain = |found: &Finding| {
        let mut members = found.servers.iter().filter_map(|id| seen.members.get(id));
        found.severity == Severity::Critical || members.any(|it| it.is_in_trouble(seen))
    };
    let known = findings.filter(may_explain).find_map(|it| cure(seen, it));
    known.or(Some(unknown))
}

fn advice(seen: &Observed, found: Finding) -> Option<NextStep> {
    if trial::only_reads(found.fix.as_ref()?) {
        let words = unknown_cause::NO_CURE.to_owned();
        return Some(unknown_cause::without_cure(found, words));
    }
    cure(seen, found)
}

fn cure(seen: &Observed, found: Finding) -> Option<NextStep> {
    let fix = trial::tried(seen, found.fix.filter(|it| !trial::only_reads(it))?)?;
    // Where a file manages the ensemble, the fix may be an edit. `apply` shows some commands as edits too.
    let step = if fix.unscoped().starts_with("kubectl ") {
        NextStep::new(
            found.what,
            Text::flags_or_file("run this command", "do this"),
        )
        .command(fix)
    } else {
        NextStep::new(found.what, fix)
    };
    Some(step.unconfirmed())
}
