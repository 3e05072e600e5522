//! Translates steps and goals into the actions of `ensemble::assumptions`.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::assumptions::Action;
use crate::ensemble::assumptions::Actions;
use crate::ensemble::observed::live_objects::LiveObjects;
use crate::plan::step::Step;

/// Returns the actions of a plan, and the objects as those actions will find them.
pub(crate) fn of_steps(seen: &Observed, steps: &[Step], force: bool) -> (Actions, LiveObjects) {
    let (mut actions, mut objects) = (Actions::new(), seen.objects.clone());
    let deletes_data = seen.change.as_ref().is_some_and(|it| it.aim.delete_data);
    let mut wants_budget = seen.wants_budget();
    for step in steps {
        let (ids, kinds): (BTreeSet<ServerId>, &[Action]) = match step {
            Step::Mark { servers } => (servers.clone(), &[Action::Mark, Action::Restart]),
            Step::Restart {
                server,
                serves: true,
                ..
            } => ([*server].into(), &[Action::Restart, Action::Evict]),
            Step::Restart { server, .. } => ([*server].into(), &[Action::Restart]),
            Step::Empty { server, .. } => (
                [*server].into(),
                &[
                    Action::Restart,
                    Action::Refill,
                    Action::DiscardDisk,
                    Action::AwaitDiskDeletion,
                ],
            ),
            Step::Stop { servers } | Step::Reconfigure { leave: servers, .. } if deletes_data => {
                (servers.clone(), &[Action::Stop, Action::DiscardDisk])
            }
            Step::Stop { servers } | Step::Reconfigure { leave: servers, .. } => {
                (servers.clone(), &[Action::Stop])
            }
            Step::Suspend { servers } => (servers.clone(), &[Action::Stop, Action::ReuseDisk]),
            Step::Remove { disks, .. } => (
                disks.clone(),
                &[Action::DiscardDisk, Action::AwaitDiskDeletion],
            ),
            Step::WriteIntent { desired, .. } => {
                wants_budget = !desired.disruption_budget_disabled;
                continue;
            }
            Step::Apply { .. } => {
                objects.has_own_budget = wants_budget;
                apply(seen, &mut objects, force);
                continue;
            }
            Step::Seal
            | Step::Intend { .. }
            | Step::Budget { .. }
            | Step::Start { .. }
            | Step::Resume { .. }
            | Step::Restate { .. }
            | Step::Barrier { .. }
            | Step::Grow { .. } => continue,
        };
        for id in ids {
            actions.extend(kinds.iter().map(|it| (id, *it)));
        }
    }
    (actions, objects)
}

/// An apply restores the fields that the plugin sets, in the same request that changes the
/// template, or its dry run has failed with a conflict. Only `force` removes other fields.
fn apply(seen: &Observed, objects: &mut LiveObjects, force: bool) {
    objects.deselecting_services.clear();
    for (id, set) in &mut objects.sets {
        (set.rolling_partition, set.is_scaled_to_zero) = (None, false);
        set.mount.claim = Some(seen.name.claim(*id));
        if force {
            (
                set.first_ordinal,
                set.mount.sub_path,
                set.mount.is_read_only,
            ) = (0, None, false);
        }
    }
}

/// Returns the actions of a change that stops all servers. Other changes have steps.
pub(crate) fn of_goal(seen: &Observed, goal: &ChangeGoal) -> Actions {
    let mut actions = Actions::new();
    for &id in seen.members.keys() {
        let kinds: &[Action] = match goal.verb {
            Operation::Delete if goal.delete_data => {
                &[Action::Stop, Action::Dismantle, Action::DiscardDisk]
            }
            Operation::Delete => &[Action::Stop, Action::Dismantle, Action::ReuseDisk],
            Operation::Quorum if goal.servers.contains(&id) => {
                &[Action::Stop, Action::DiscardDisk, Action::AwaitDiskDeletion]
            }
            Operation::Quorum => &[Action::Stop, Action::ReuseDisk],
            Operation::Restore => &[Action::Stop],
            _ => &[],
        };
        actions.extend(kinds.iter().map(|it| (id, *it)));
        if goal.verb.reseeds_data() && id.get() != 1 {
            actions.insert((id, Action::AwaitDiskDeletion));
        }
    }
    actions
}
