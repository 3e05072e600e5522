//! Predicts the steps of an in-place restore for `--dry-run`, by running the planner against a
//! model in which every step succeeds.

use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::Seeded;
use crate::plan::restore;
use crate::plan::restore::Data;
use crate::plan::restore::Disk;
use crate::plan::restore::Next;
use crate::plan::restore::RestoreState;
use crate::plan::restore::step::RestoreStep;

/// The stand-in for a UID or UUID that only a real run generates.
const GENERATED: &str = "generated";

/// Returns the steps until the servers start, or `None` if the planner gives up.
pub(crate) fn predict_steps(
    mut change: Announcement,
    mut state: RestoreState,
) -> Option<Vec<RestoreStep>> {
    let first = ServerId::any(1);
    let mut data = Data::Unread;
    let mut steps: Vec<RestoreStep> = Vec::new();
    loop {
        let next = restore::next(&change, &state, &data);
        steps.extend(next.step(change.aim.verb));
        match next {
            Next::Stop => state.has_sets = false,
            Next::Wait(_) => {
                state.pods.clear();
                state.disks.retain(|_, disk| !disk.going);
            }
            Next::Read(_) => data = Data::Read,
            Next::Drop(ids) => state.disks.retain(|id, _| !ids.contains(id)),
            Next::Make => {
                state.disks.insert(
                    first,
                    Disk {
                        uid: GENERATED.to_owned(),
                        ..Disk::default()
                    },
                );
                data = Data::Made;
            }
            Next::Send(disk) => {
                data = Data::Sent(Seeded {
                    aim: change.aim.clone(),
                    disk,
                    uuid: GENERATED.to_owned(),
                });
            }
            Next::Commit(seeded) => change.seeded = Some(seeded),
            Next::Swap(seeded) => state.disks.get_mut(&first)?.founded = Some(seeded.uuid),
            Next::Fence(uuid) => state.identity = Some(uuid),
            Next::Start(_) => return Some(steps),
            Next::GiveUp => return None,
        }
    }
}
