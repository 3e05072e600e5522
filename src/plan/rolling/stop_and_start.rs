//! The planners of `scale --replicas 0`, which stops all servers at once, and of the scale that
//! starts them again. The member list, the Services and the disks stay as they are.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::plan::durable_majority_checks::retention_refusal;
use crate::plan::members::scale::Goal;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::Rollout;
use crate::plan::rolling::restart::Targets;
use crate::plan::run_state::Run;
use crate::plan::run_state::observation_refusal;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

pub(crate) fn stop(seen: &Observed, run: &Run) -> Next {
    let running = members(seen, |it| {
        it.workload.as_ref().is_some_and(|it| !it.is_suspended)
    });
    let ending = members(seen, |it| it.pod.is_some());
    if let Some(refusal) = observation_refusal(seen) {
        Next::Refuse(refusal)
    } else if !running.is_empty() {
        // A claim that is being deleted lasts only as long as its pod.
        let scaling = seen.is_scaling().then_some(Refusal::Scaling);
        (scaling
            .or_else(|| retention_refusal(seen))
            .map(Next::Refuse))
        .or_else(|| rollout(seen, run).seal())
        .unwrap_or(Next::Do(Step::Suspend { servers: running }))
    } else if !ending.is_empty() {
        Next::Wait(Reason::Ending(ending))
    } else {
        Next::Done
    }
}

/// Whether a scale is to the size of an ensemble that is stopped, or whose stop or start is unfinished.
pub(crate) fn is_start(goal: Goal, seen: &Observed) -> bool {
    let is_stopped = seen.is_stopped()
        || seen.has_suspended_server()
        || seen
            .change
            .as_ref()
            .is_some_and(|it| it.aim.starts_or_stops());
    is_stopped && !goal.delete_data && seen.ensemble().is_some_and(|it| it.roles() == goal.roles())
}

pub(crate) fn start(seen: &Observed, run: &Run) -> Next {
    let servers = members(seen, |it| {
        it.workload.as_ref().is_some_and(|it| it.replicas == 0)
    });
    (observation_refusal(seen).map(Next::Refuse))
        .or_else(|| (!servers.is_empty()).then_some(Next::Do(Step::Resume { servers })))
        .or_else(|| rollout(seen, run).wait_until_settled())
        .unwrap_or(Next::Done)
}

fn members(seen: &Observed, is_meant: impl Fn(&Member) -> bool) -> BTreeSet<ServerId> {
    let meant = seen.members.values().filter(|it| is_meant(it));
    meant.map(|it| it.id).collect()
}

fn rollout<'a>(seen: &'a Observed, run: &'a Run) -> Rollout<'a> {
    Rollout {
        seen,
        targets: Targets::All.ids(seen),
        run,
        changes_settings: false,
        restores_whitelist: false,
    }
}
