//! Orders the workflows that take an ensemble to the state of its file.

pub(crate) mod consent;
pub(crate) mod force;
pub(crate) mod grown_disks;
pub(crate) mod missing;
pub(crate) mod outage;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::announcement::Operation;
use crate::plan::rolling::update::at_size_of;
use crate::plan::unattended::ownership;

/// One run of a workflow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    Create,
    /// Scale to these numbers of voters and observers.
    Scale(Size, u8),
    /// Change all settings but the size.
    Update,
}

/// What an ensemble has yet to finish, whatever its file says.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Condition {
    pub(crate) creation: Creation,
    /// During a scale, the numbers of voters and observers in the member list.
    pub(crate) scaling_from: Option<(Size, u8)>,
    /// The size at which the update must run, if an earlier scale has decided it.
    pub(crate) update_size: Option<(Size, u8)>,
    /// The lowest id of a voter that does not serve.
    pub(crate) failed_voter: Option<u8>,
    pub(crate) is_updating: bool,
    pub(crate) lacks_quorum: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Creation {
    /// Some of the objects are missing.
    Partial,
    /// All servers have StatefulSets, but their first quorum is not confirmed.
    Starting,
    #[default]
    Complete,
}

impl Condition {
    /// `file` is the hash of the file to apply.
    pub(crate) fn of(seen: Option<&Observed>, file: &str) -> Self {
        let Some((seen, current)) = seen.and_then(|it| Some((it, it.ensemble()?))) else {
            return Self {
                creation: Creation::Partial,
                ..Self::default()
            };
        };
        let goal = seen.change.as_ref().map(|it| &it.aim);
        let announced = goal.filter(|it| !it.changes_logins()).map(|it| it.verb);
        let has_workload = |id| seen.members.get(id).is_some_and(|it| it.workload.is_some());
        let roles = current.roles();
        let creation = if announced != Some(Operation::Create) && !seen.sealed.is(&false) {
            Creation::Complete
        } else if roles.keys().all(has_workload) && !seen.is_scaling() {
            Creation::Starting
        } else {
            Creation::Partial
        };
        let listed = seen.committed().and_then(|list| {
            let voters = Size::try_from(u8::try_from(list.voters().count()).ok()?).ok()?;
            Some((voters, u8::try_from(list.observers().count()).ok()?))
        });
        let is_scaling = seen.is_scaling() || announced == Some(Operation::Scale);
        let is_down = |id: &ServerId| seen.response_of(*id).is_none();
        let update_size = match seen.applied_record().filter(|it| it.file == file) {
            Some(record) => record
                .pending
                .as_ref()
                .and_then(|it| Some((Size::try_from(it.voters?).ok()?, it.observers?))),
            // The edit may be what lets the new servers start.
            None => listed.filter(|it| it.0 < current.replicas && roles.keys().any(is_down)),
        };
        Self {
            creation,
            update_size,
            failed_voter: current.replicas.ids().find(is_down).map(ServerId::get),
            scaling_from: is_scaling.then(|| listed.unwrap_or(size_of_intent(current))),
            is_updating: seen.updating
                || matches!(announced, Some(Operation::Update | Operation::Undo))
                    && ownership::is_own(seen),
            lacks_quorum: seen.leader().is_none(),
        }
    }
}

/// Returns the stages in order. At most one of them restarts servers.
pub(crate) fn stages(current: &Ensemble, desired: &Ensemble, condition: Condition) -> Vec<Stage> {
    let updates = condition.is_updating || at_size_of(current, desired) != *current;
    let (mut size, goal) = (size_of_intent(current), size_of_intent(desired));
    let (mut stages, mut scaling_from) = (Vec::new(), condition.scaling_from);
    // The update may be what lets the servers start, and the other stages would wait for them.
    let may_cure =
        condition.is_updating || condition.failed_voter.is_some_and(|id| id <= goal.0.get());
    if condition.creation == Creation::Partial
        || condition.creation == Creation::Starting && !updates
    {
        stages.push(Stage::Create);
        scaling_from = None;
    }
    if updates {
        let can_scale = !condition.lacks_quorum && condition.creation != Creation::Starting;
        if can_scale && (scaling_from.is_some() || !may_cure) {
            let interim = condition
                .update_size
                .unwrap_or_else(|| size_for_update(scaling_from.unwrap_or(size), goal));
            if scaling_from.take().is_some() || interim != size {
                stages.push(Stage::Scale(interim.0, interim.1));
                size = interim;
            }
        }
        stages.push(Stage::Update);
    }
    if scaling_from.is_some() || size != goal {
        stages.push(Stage::Scale(goal.0, goal.1));
    }
    stages
}

/// Returns the fewest servers on the way to `goal` that keep a quorum while one restarts.
fn size_for_update(from: (Size, u8), goal: (Size, u8)) -> (Size, u8) {
    let three = Size::default();
    let voters = if goal.0 < three {
        from.0
    } else {
        from.0.clamp(three, goal.0)
    };
    let total = |(voters, observers): (Size, u8)| voters.get().saturating_add(observers);
    (
        voters,
        total(from).min(total(goal)).saturating_sub(voters.get()),
    )
}

fn size_of_intent(ensemble: &Ensemble) -> (Size, u8) {
    (ensemble.replicas, ensemble.observers)
}

#[cfg(test)]
mod tests;
