//! The steps for incidents whose finding knows its own cure.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::suggestion::command;
use crate::health;
use crate::health::checks;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::plan::incident::commands;
use crate::plan::incident::next_step::NextStep;

pub(super) const RECREATE: &str = "create the missing objects again, which keeps all data";

/// Seconds within which a server normally starts and joins.
const START_SECS: i64 = 60;

pub(super) fn of<'a>(seen: &'a Observed, id: &'a str) -> impl Iterator<Item = Finding> + 'a {
    let rules = checks::all().filter(move |it| it.id == id);
    rules.flat_map(|it| it.findings(seen))
}

/// Returns the first finding of the first of these rules that has one.
pub(super) fn first(seen: &Observed, ids: &[&str]) -> Option<Finding> {
    ids.iter().find_map(|id| of(seen, id).next())
}

fn step(seen: &Observed, ids: &[&str], action: &str) -> Option<NextStep> {
    let found = first(seen, ids)?;
    Some(NextStep::new(found.what, action).command(found.fix?))
}

pub(super) fn diverged_data(seen: &Observed) -> Option<NextStep> {
    let action = "restart no server; save and compare the trees, and choose the one to keep";
    step(
        seen,
        &["two-leaders"],
        "restart no server, and compare their member lists",
    )
    .or_else(|| step(seen, &["diverged-data"], action))
}

/// Every other command needs the intent, and finds the objects by their labels.
pub(super) fn unusable_intent(seen: &Observed) -> Option<NextStep> {
    step(seen, &["relabelled"], "restore the labels").or_else(|| {
        step(
            seen,
            &["no-intent", "bad-intent"],
            "correct that first, because no other command works",
        )
    })
}

pub(super) fn missing_objects(seen: &Observed) -> Option<NextStep> {
    let ids = ["no-config", "server-service", "client-service"];
    step(
        seen,
        &ids,
        "restore the ensemble's objects, which keeps all data",
    )
    .or_else(|| {
        step(
            seen,
            &["address-differs"],
            "give the servers the new address",
        )
    })
}

/// `create` waits for all servers. The commands that cure one of them also create the seal.
pub(super) fn unsealed(seen: &Observed) -> Option<NextStep> {
    step(seen, &["unsealed"], RECREATE)
}

pub(super) fn hung_server(seen: &Observed) -> Option<NextStep> {
    // An unfinished change restarts a hung server by itself.
    if seen.change.is_some() || seen.updating {
        return None;
    }
    let is_restart = |it: &Finding| {
        let restart = command!("kubectl zk restart {}", seen.name).flag("--id", &it.servers);
        it.fix == Some(restart.in_namespace(&seen.namespace))
    };
    let found = checks::servers::SERVER_DOWN
        .findings(seen)
        .into_iter()
        .find(is_restart)?;
    Some(
        NextStep::new(found.what, "restart it")
            .command(found.fix)
            .unconfirmed(),
    )
}

/// No rollout can be finished while evictions are blocked. A scale evicts nothing.
pub(super) fn blocking_budget(seen: &Observed) -> Option<NextStep> {
    diagnosis(first(seen, &["high-budget"]).filter(|_| !seen.is_scaling())?)
}

/// Waits until no server is down for a cause of its own, whose cure may bring the quorum back.
pub(super) fn lost_disks(seen: &Observed) -> Option<NextStep> {
    let mut causes = seen.members.values().filter_map(|it| it.root_cause(seen));
    // A restored ensemble has one voter until the others have joined.
    let is_starting = seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb == Operation::Create)
        && seen.members.len() == 1
        && seen
            .members
            .values()
            .all(|it| it.claim.as_ref().is_some_and(|claim| claim.marked));
    if is_starting || causes.any(|it| it != RootCause::NoStatefulSet) {
        return None;
    }
    let found = first(seen, &["lost-disks"]).map(|it| (it.what, it.fix));
    let (cause, repair) = found.or_else(|| emptied_during_a_change(seen))?;
    let (action, command) = match repair {
        Some(repair) => (
            "save the remaining disks and continue with the newest of them",
            repair,
        ),
        None => (
            "restore a backup, which loses the writes after it",
            commands::restore(seen)?,
        ),
    };
    let action = format!("unless the old disks can come back, {action}");
    Some(NextStep::new(cause, action).command(command))
}

/// A change also creates new disks, and a scale hides who votes. So only an election that does not
/// end shows that the quorum needs a disk which was replaced.
fn emptied_during_a_change(seen: &Observed) -> Option<(String, Option<String>)> {
    let is_scale = seen.change.as_ref()?.involves_scale();
    let is_new = |it: &&Member| it.claim.as_ref().is_some_and(|claim| !claim.marked);
    let new: Vec<_> = seen
        .members
        .values()
        .filter(is_new)
        .map(|it| it.id)
        .collect();
    let is_stuck =
        seen.sealed.is(&true) && seen.members.values().all(|it| it.is_election_stuck(seen));
    // A scale adds the highest ids, so their new disks prove no loss.
    let is_added = |id: &ServerId| {
        *id != ServerId::any(1) && seen.members.range(*id..).all(|(_, it)| is_new(&it))
    };
    let is_lost = if is_scale {
        !new.iter().all(is_added)
    } else {
        new.len() == seen.members.len()
    };
    if !is_stuck || !is_lost || new.is_empty() || missing_objects(seen).is_some() {
        return None;
    }
    let cause = format!(
        "no quorum forms with the new disks of {}",
        servers(new.into_iter())
    );
    let repair = if is_scale {
        Some(commands::repair_quorum(seen, [].into())?)
    } else {
        None
    };
    Some((cause, repair))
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
    let member = seen.members.values().find(|it| {
        let since = it.pod.as_ref().map(|it| {
            it.created
                .max(it.running_since)
                .max(it.unready_since)
                .max(it.due)
        });
        let is_recent = since.is_none_or(|it| it.is_some_and(|it| seen.now < it + START_SECS));
        it.answer().is_none()
            && it.workload.is_some()
            && !matches!(it.probe, Probe::Forbidden(_))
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
    // Where a file manages the ensemble, the fix may be an edit.
    let step = if fix.starts_with("kubectl ") {
        NextStep::new(found.what, "run this command").command(fix)
    } else {
        NextStep::new(found.what, fix)
    };
    Some(step.unconfirmed())
}
