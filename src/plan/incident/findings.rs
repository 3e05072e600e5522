//! The next steps for incidents whose finding knows its own cure, such as `two-leaders` and
//! `diverged-data`, and for servers that are stuck or starting. Holds the time of a normal start.

use crate::ensemble::Observed;
use crate::ensemble::observed::Probe;
use crate::health;
use crate::health::checks;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::plan::incident::commands;
use crate::plan::incident::next_step::NextStep;
use crate::text::Text;

/// Seconds within which a server normally starts and joins.
const START_SECS: i64 = 60;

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
    diagnosis(first(seen, &["high-budget"]).filter(|_| !seen.is_scaling())?)
}

/// Returns the diagnosis of a server that will not come back by itself.
pub(super) fn stuck_server(seen: &Observed) -> Option<NextStep> {
    let down = checks::servers::SERVER_DOWN.findings(seen).into_iter();
    let stuck = down.filter(|it| it.severity == Severity::Critical);
    stuck
        .min_by_key(|it| is_looking(it, seen))
        .and_then(diagnosis)
}

/// A server that looks for a quorum may only be waiting for the others.
fn is_looking(found: &Finding, seen: &Observed) -> bool {
    let mut members = found.servers.iter().filter_map(|id| seen.members.get(id));
    found.id == "server-down" && members.all(|it| matches!(it.probe, Probe::NotServing))
}

/// No change can be finished before there is a quorum.
pub(super) fn starting_quorum(seen: &Observed) -> Option<NextStep> {
    starting_server(seen).filter(|_| seen.leader().is_none())
}

pub(super) fn starting_server(seen: &Observed) -> Option<NextStep> {
    let limit = START_SECS + i64::from(seen.allowance().full_sync);
    let member = seen.members.values().find(|it| {
        let since = it.pod.as_ref().map(|it| {
            it.created
                .max(it.running_since)
                .max(it.unready_since)
                .max(it.due)
        });
        let is_recent = since.is_none_or(|it| it.is_some_and(|it| seen.now < it + limit));
        it.answer().is_none()
            && it.workload.is_some()
            && !matches!(it.probe, Probe::Forbidden(_) | Probe::UsedUp(_))
            && is_recent
    })?;
    let cause = format!(
        "server {} has not been down for long, and shows no lasting fault",
        member.id
    );
    Some(NextStep::new(cause, "wait for it").command(commands::wait(seen)))
}

pub(super) fn gravest(seen: &Observed) -> Option<NextStep> {
    let mut findings = health::assess(seen).findings;
    findings.sort_by_key(|it| (it.severity, is_looking(it, seen)));
    findings
        .into_iter()
        .filter(|it| it.severity <= Severity::Warning)
        .find_map(diagnosis)
}

fn diagnosis(found: Finding) -> Option<NextStep> {
    let fix = found.fix?;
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
