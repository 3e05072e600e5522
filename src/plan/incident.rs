//! Chooses the next step of an incident, for `status`, `check`, refusals and waits. Holds the order
//! of the rules. The child modules have the advice for each kind of fault.
//!
//! The first rule that applies decides. Steps that save data come first, then those that undo an
//! edit, then others that lose nothing, and last those that may lose writes. A change is finished
//! only when no fault is left. A rule does not apply if its command would make no progress.

mod changes;
pub(crate) mod commands;
pub(crate) mod disks;
mod edits;
pub(crate) mod exclusive_changes;
mod findings;
mod init_limit;
mod lost_quorum;
pub(crate) mod next_step;
mod objects;
pub(crate) mod obstacles;
pub(crate) mod released_volumes;
pub(crate) mod secrets;
mod servers;
mod trial;
mod unknown_cause;
pub(crate) mod volume_commands;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::plan::incident::next_step::Action;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::trial::Outcome;
use crate::plan::step::Reason;
use crate::text::text;

type Rule = fn(&Observed) -> Option<NextStep>;

/// The faults whose cause and cure are known.
const FAULTS: &[Rule] = &[
    findings::two_leaders,
    findings::diverged_data,
    objects::unusable_intent,
    exclusive_changes::unfinished,
    disks::terminating_claims,
    released_volumes::lost_claims,
    released_volumes::earlier_uuid,
    servers::stopped,
    servers::cordoned,
    edits::pod_labels,
    secrets::lost,
    edits::objects,
    lost_quorum::unless_curable,
    objects::missing,
    init_limit::too_short,
    changes::before_going_back,
    changes::failed_update,
    obstacles::rejected_pod,
    disks::denied_writes,
    servers::replaceable,
    changes::leaving_server,
    disks::read_only,
    servers::hung,
    edits::pod,
    objects::unsealed,
    obstacles::injected_container,
    obstacles::pending_pod,
    servers::terminating_disk,
    servers::out_of_memory,
    servers::full_disk,
    servers::node_down,
    |seen| servers::unknown_node(seen, lost_quorum::recover),
    lost_quorum::recover,
];

const OTHERS: &[Rule] = &[
    objects::blocked_peers,
    secrets::unfinished,
    changes::curing_update,
    changes::outdated_password,
    changes::blocking_scale,
    servers::deleted_claim,
    findings::stuck_server,
    findings::blocking_budget,
    findings::election,
    changes::unfinished,
    findings::starting_server,
    findings::gravest,
];

/// Seconds within which a node that reboots is ready again.
const REBOOT_SECS: i64 = 120;

/// Returns `None` if there is no incident, or if the plugin does not manage the ensemble.
pub(crate) fn next_step(seen: &Observed) -> Option<NextStep> {
    let Some(change) = seen.change.as_ref().filter(|it| it.is_lease_held(seen.now)) else {
        return first(FAULTS, seen).or_else(|| first(OTHERS, seen));
    };
    if let Some(step) = first(&[disks::terminating_claims], seen) {
        return Some(step);
    }
    // The running command stops servers and deletes objects on purpose, and admits no other.
    let is_faulty = |it: &&Member| it.is_stuck(seen) || needs_intervention(it, seen);
    let running = change.describe(seen.now);
    let step = match seen.members.values().find(is_faulty) {
        Some(member) => servers::step(
            seen,
            member,
            format!("wait until the running command ends, or interrupt it; {running}"),
        ),
        None => NextStep::new(running, "wait until that command ends"),
    };
    Some(step.command(commands::wait(seen)).unconfirmed())
}

/// Returns the step for a known fault that has stopped the command which holds the lease, if any.
/// A failed update is left to that command, because a release goes back by itself.
pub(crate) fn cure(seen: &Observed) -> Option<NextStep> {
    let mut seen = seen.clone();
    if let Some(change) = &mut seen.change {
        change.left = true;
    }
    let failed_update = first(&[changes::failed_update], &seen);
    first(FAULTS, &seen).filter(|it| Some(it) != failed_update.as_ref())
}

fn first(rules: &[Rule], seen: &Observed) -> Option<NextStep> {
    let is_own = seen.is_managed() || seen.has_lost_intent();
    // During an adoption, the objects differ from the intent on purpose.
    let applies = is_own && seen.unfinished_adoption().is_none();
    let mut steps = rules.iter().filter(|_| applies).filter_map(|it| it(seen));
    steps.find_map(|step| feasible(seen, step))
}

/// Drops a step or its alternative if its command is futile. If a step needs a new disk that is
/// known not to work, the cure for that takes its place, unless the step first saves the data.
fn feasible(seen: &Observed, mut step: NextStep) -> Option<NextStep> {
    let obstacle = |action: &Action| {
        let position = obstacles::position_of_new_disk(action.command.as_ref()?)?;
        Some((obstacles::before_new_disk(seen)?, 0 < position))
    };
    let is_futile = |action: &Action| {
        let command = action.command.as_ref();
        command.is_some_and(|it| trial::outcome(seen, it) == Outcome::Futile)
    };
    step.alternative
        .take_if(|it| is_futile(it) || obstacle(it).is_some());
    if is_futile(&step.action) {
        return None;
    }
    let Some((cure, saves_first)) = obstacle(&step.action) else {
        return Some(step);
    };
    step.cause = text!("{}, and {}", step.cause, cure.cause);
    if saves_first {
        step.action.description += text!(
            "; that needs a new disk, so first {}",
            cure.action.description
        );
        step.alternative = Some(cure.action);
    } else {
        // The servers cannot move to other disks while a pod may still run on a lost node.
        let lost_node = servers::node_down(seen).filter(|_| cure.action.command.is_none());
        let cure = lost_node.unwrap_or(cure);
        (step.action, step.alternative) = (cure.action, cure.alternative);
    }
    Some(step)
}

/// Returns a server that the wait depends on, and that will not come back by itself.
pub(crate) fn waits_in_vain<'a>(seen: &'a Observed, reason: &Reason) -> Option<&'a Member> {
    let is_lost = |it: &Member| needs_intervention(it, seen);
    let is_awaited = |it: &Member| match reason {
        _ if reason.concerns(it.id) => true,
        Reason::Quorum(Unverified::Missing(_)) => false,
        Reason::Quorum(_) => !seen.is_majority(|it| !is_lost(it)),
        _ => false,
    };
    seen.members
        .values()
        .find(|it| is_lost(it) && is_awaited(it))
}

/// Whether a restore waits for a pod whose node will not come back by itself.
pub(crate) fn restores_in_vain(seen: &Observed) -> bool {
    exclusive_changes::blocked(seen).any(|it| needs_intervention(&it, seen))
}

/// An autoscaler or the end of a maintenance can still bring a pending pod its node.
fn needs_intervention(member: &Member, seen: &Observed) -> bool {
    let since = member
        .pod
        .as_ref()
        .and_then(|it| it.unready_since.or(it.created));
    match member.root_cause(seen) {
        Some(RootCause::NodeDown(_) | RootCause::NodeGone(_)) => {
            since.is_some_and(|it| it + REBOOT_SECS < seen.now)
        }
        Some(RootCause::Stopped | RootCause::FullDisk | RootCause::DamagedData) => true,
        _ => false,
    }
}
