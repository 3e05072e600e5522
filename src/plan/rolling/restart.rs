//! The restart planner: marks the pod templates, which restarts nothing, and then recreates the
//! pods one at a time. Outdated pods indicate an interrupted restart, which is resumed.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::plan::members::unfinished::has_pending_joiner;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::Rollout;
use crate::plan::run_state::Run;
use crate::plan::run_state::observation_refusal;
use crate::plan::step::Next;
use crate::plan::step::Step;

/// The servers to restart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Targets {
    /// Every server that has a StatefulSet.
    All,
    /// The given servers.
    These(BTreeSet<ServerId>),
}

impl Targets {
    pub(crate) fn ids(&self, seen: &Observed) -> BTreeSet<ServerId> {
        let has_set = |id: &ServerId| seen.members[id].workload.is_some();
        match self {
            Self::All => seen.members.keys().copied().filter(has_set).collect(),
            Self::These(ids) => ids.clone(),
        }
    }
}

/// Decides the next step.
pub(crate) fn next(targets: &Targets, seen: &Observed, run: &Run) -> Next {
    let roll = Rollout {
        seen,
        targets: targets.ids(seen),
        run,
        changes_settings: false,
        restores_whitelist: false,
    };
    let refused = observation_refusal(seen).map(Next::Refuse);
    refused
        .or_else(|| {
            if run.acted {
                None
            } else {
                check_start(&roll)
                    .or_else(|| roll.check_services())
                    .or_else(|| check_image(&roll))
                    .or_else(|| roll.check_data_loss())
            }
        })
        .or_else(|| roll.seal())
        .or_else(|| mark(&roll, run))
        .or_else(|| roll.next())
        .or_else(|| roll.wait_until_settled())
        .unwrap_or(Next::Done)
}

/// A scale may need a restart, which gives the servers the superuser's password. The scale must end
/// first while it starts or stops servers.
fn check_start(roll: &Rollout<'_>) -> Option<Next> {
    let seen = roll.seen;
    let mut desired = seen
        .ensemble()
        .into_iter()
        .flat_map(|it| it.roles().into_keys());
    if seen.leaving.is_empty() && desired.all(|id| roll.serves(id)) && !has_pending_joiner(seen) {
        roll.check_servers()
    } else {
        roll.check_preconditions()
    }
}

/// Refuses to change a serving server's image. Only `update` validates an image and can roll it
/// back.
fn check_image(roll: &Rollout<'_>) -> Option<Next> {
    let mut images = roll.seen.drifted_images();
    images.retain(|id, image| {
        let pod = roll.seen.members[id].pod.as_ref();
        roll.targets.contains(id) && roll.serves(*id) && pod.is_some_and(|pod| pod.image != *image)
    });
    let ids: BTreeSet<ServerId> = images.into_keys().collect();
    (!ids.is_empty()).then_some(Next::Refuse(Refusal::OtherImage(ids)))
}

fn mark(roll: &Rollout<'_>, run: &Run) -> Option<Next> {
    let begun = roll.outdated().next().is_some();
    let told = already_marked(roll);
    let servers = match (run.marked, begun) {
        (true, _) => return None,
        (false, _) if !told.is_empty() => &roll.targets - &told,
        (false, true) => unmarked(roll),
        (false, false) if roll.targets.is_empty() => {
            return Some(Next::Refuse(Refusal::NoServer(roll.targets.clone())));
        }
        (false, false) => roll.targets.clone(),
    };
    (!servers.is_empty()).then_some(Next::Do(Step::Mark { servers }))
}

/// Returns the targets that have the announced change's mark, from an interrupted run of this
/// restart.
fn already_marked(roll: &Rollout<'_>) -> BTreeSet<ServerId> {
    let change = roll.seen.change.as_ref();
    let change = change.filter(|change| change.aim.verb == Operation::Restart);
    let Some(mark) = change.and_then(|change| change.mark.as_ref()) else {
        return BTreeSet::new();
    };
    let workload = |id: &ServerId| roll.seen.members.get(id)?.workload.as_ref();
    let bears = |id: &ServerId| workload(id).is_some_and(|it| it.mark.as_ref() == Some(mark));
    roll.targets
        .iter()
        .filter(|it| bears(it))
        .copied()
        .collect()
}

/// Returns the targets that an interrupted restart did not mark. Their marks are older than those
/// of the servers that await a restart.
fn unmarked(roll: &Rollout<'_>) -> BTreeSet<ServerId> {
    let mark = |id: &ServerId| roll.seen.members.get(id)?.workload.as_ref()?.marked;
    let last = roll.outdated().filter_map(|id| mark(&id)).max();
    let is_before = |id: &ServerId| mark(id) < last;
    roll.targets
        .iter()
        .filter(|it| is_before(it))
        .copied()
        .collect()
}

#[cfg(test)]
mod tests;
