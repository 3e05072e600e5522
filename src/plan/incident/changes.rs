//! The next steps that finish an interrupted change, such as `update` or `scale`, or go back from
//! it.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::change_state::revert_suggestion;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::plan::durable_majority_checks::affected_voters;
use crate::plan::failed_update::broken_by_update;
use crate::plan::failed_update::has_dropped_out;
use crate::plan::incident::commands;
use crate::plan::incident::disks;
use crate::plan::incident::findings;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::servers;
use crate::plan::incident::trial;
use crate::plan::incident::trial::Outcome;
use crate::plan::incident::unknown_cause;
use crate::plan::rolling::canary::DROPPED_OUT;
use crate::text::Text;
use crate::text::text;

/// Going back is refused while a voter's disk is being deleted, or while a server hangs that the
/// update has not reached.
pub(super) fn before_going_back(seen: &Observed) -> Option<NextStep> {
    broken_by_update(seen)?;
    if affected_voters(seen).is_empty() {
        let mut old = seen.members.values().filter(|it| seen.lacks_update(it));
        return old.find_map(|it| servers::restart_if_hung(seen, it));
    }
    let with_warning = |mut step: NextStep| {
        step.action.description += "; the new pod gets the settings of a failed update, and may stay down until \
                             you run status again and go back";
        step
    };
    let outage = disks::last_resort(seen).map(with_warning);
    let restart = servers::hung(seen).map(|step| match outage.clone() {
        Some(it) => step.otherwise(
            text!("if it hangs again, {}", it.action.description),
            it.action.command,
        ),
        None => step,
    });
    let harmless = [servers::replaceable, servers::full_disk, servers::node_down];
    servers::terminating_disk(seen)
        .map(with_warning)
        .or(restart)
        .or_else(|| harmless.iter().find_map(|rule| rule(seen)))
        .or(outage)
}

pub(super) fn failed_update(seen: &Observed) -> Option<NextStep> {
    let member = broken_by_update(seen)?;
    let update = seen.continue_update_command();
    let undo = update.clone().args(["--undo"]);
    let mut step = servers::step(seen, member, "go back to the settings before the update");
    if has_dropped_out(seen, member) {
        step.cause = text!("server {}: {DROPPED_OUT}", member.id);
    }
    step.cause = text!("an update has failed: {}", step.cause);
    let fix = member.trouble(seen).and_then(|it| it.fix);
    let (other, command) = match fix.filter(|it| it.unscoped().starts_with(&update.line())) {
        Some(fix) => ("correct the settings", fix),
        None if seen.has_dropped_out(member) => (
            "if the settings were not the cause, continue the update",
            update.args(["--force"]).into(),
        ),
        None => ("remove the cause, and continue the update", update.into()),
    };
    Some(step.command(undo).otherwise(other, command))
}

pub(super) fn unfinished(seen: &Observed) -> Option<NextStep> {
    let found = findings::first(
        seen,
        &["unfinished-scale", "change-left", "unfinished-update"],
    )?;
    let verb = seen.change.as_ref().map(|it| it.aim.verb);
    if verb != Some(Operation::Replace)
        && let Some(step) = disks::last_resort(seen)
    {
        return Some(step);
    }
    let back = match found.id {
        "unfinished-update" => Some(seen.continue_update_command().args(["--undo"])),
        _ => seen
            .change
            .as_ref()
            .and_then(|it| revert_suggestion(&it.aim, seen)),
    };
    // A new pod with the same settings would be cut off like the present one.
    let is_cut_off = unknown_cause::has_cut_off_server(seen);
    if is_cut_off && verb == Some(Operation::Restart) && !seen.updating {
        return None;
    }
    // A command without a planner waits for all servers.
    let is_healthy = !seen.members.values().any(|it| it.is_in_trouble(seen));
    let helps = |command: &Text| match trial::outcome(seen, command) {
        Outcome::Unplanned => is_healthy,
        outcome => outcome == Outcome::Progress,
    };
    let Some(finish) = found.fix.filter(helps) else {
        // A second `--undo` would revert the first, and no setting mends a network.
        let may_help = verb != Some(Operation::Undo) && !seen.is_going_back() && !is_cut_off;
        let back = Text::from(back.filter(|_| may_help)?);
        let step = NextStep::new(found.what, "go back, because that change cannot continue");
        return helps(&back).then(|| step.command(back).unconfirmed());
    };
    let step = NextStep::new(found.what, "finish that change").command(finish);
    Some(match back {
        Some(back) => step.otherwise("go back", back),
        None => step,
    })
}

/// Another fault has stopped the update that gives a server more memory.
pub(super) fn curing_update(seen: &Observed) -> Option<NextStep> {
    let mut waiting = seen
        .members
        .values()
        .filter(|it| seen.updating && seen.lacks_update(it));
    let member = waiting.find(|it| it.root_cause(seen) == Some(RootCause::OutOfMemory))?;
    let step = servers::step(
        seen,
        member,
        "finish the update, which has not reached it yet",
    );
    Some(step.command(seen.continue_update_command()))
}

/// A server needs no cure if the unfinished scale removes it.
pub(super) fn leaving_server(seen: &Observed) -> Option<NextStep> {
    let desired = seen.ensemble().filter(|_| seen.leader().is_some())?;
    let (staying, leaving): (Vec<&Member>, Vec<&Member>) = seen
        .members
        .values()
        .partition(|it| desired.roles().contains_key(&it.id));
    let member = leaving.into_iter().find(|it| {
        it.root_cause(seen)
            .is_some_and(|cause| cause != RootCause::NoStatefulSet)
    })?;
    if staying.iter().any(|it| it.answer().is_none()) {
        return None;
    }
    let command = commands::scale(
        seen,
        desired.replicas.get().into(),
        desired.observers.into(),
    )?;
    Some(
        servers::step(seen, member, "finish the scale, which removes that server").command(command),
    )
}

/// The unfinished scale is all that stands in the way of a cure.
pub(super) fn blocking_scale(seen: &Observed) -> Option<NextStep> {
    let action = "abandon the unfinished scale, which keeps all disks";
    let step = if let Some(member) = seen.members.values().find(|it| it.is_stuck(seen)) {
        servers::step(seen, member, action)
    } else {
        NextStep::new(
            findings::first(seen, &["disk-going", "new-identity"])?.what,
            action,
        )
    };
    Some(step.command(commands::abandon_scale(seen)?))
}

/// A scale needs servers that know the superuser's password.
pub(super) fn outdated_password(seen: &Observed) -> Option<NextStep> {
    let found = findings::first(seen, &["new-identity"]).filter(|_| seen.is_scaling())?;
    let step = NextStep::new(
        found.what,
        "restart them, so that the scale can be finished",
    );
    Some(step.command(commands::restart(seen)?))
}
