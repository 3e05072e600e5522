//! The invariants of the update steps that restart no server: intent, disks and objects, in that
//! order.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::plan::members::scale::tests::invariants::InvariantResult;
use crate::plan::members::scale::tests::invariants::holds;
use crate::plan::rolling::update::Changes;
use crate::plan::step::Step;

/// The outstanding parts of an update.
#[derive(Clone, Debug, Default)]
pub(crate) struct PendingUpdate {
    changes: Changes,
    /// The servers that served with an old template when the run began.
    served: BTreeSet<ServerId>,
    /// Whether a server served clients with the desired image when the run began.
    was_tried: bool,
}

fn serves_desired_image(changes: &Changes, seen: &Observed) -> bool {
    let image = changes.desired.as_ref().map(|it| &it.image);
    let serving = seen.members.values().filter(|it| it.serves_clients());
    let mut pods = serving.filter_map(|it| it.pod.as_ref());
    pods.any(|it| Some(&it.image) == image)
}

impl PendingUpdate {
    pub(crate) fn new(changes: Changes, seen: &Observed) -> Self {
        let mut served = changes.templates.clone();
        served.retain(|id| seen.response_of(*id).is_some());
        let was_tried = serves_desired_image(&changes, seen);
        Self {
            changes,
            served,
            was_tried,
        }
    }

    pub(crate) fn did(&mut self, step: &Step) {
        match step {
            Step::WriteIntent { .. } => self.changes.intent.clear(),
            Step::Grow { .. } => self.changes.disks = None,
            Step::Apply {
                objects, servers, ..
            } => {
                self.changes.objects.retain(|it| !objects.contains(it));
                self.changes.templates.retain(|id| !servers.contains(id));
                self.changes.same.clear();
            }
            _ => {}
        }
    }

    pub(crate) fn check(&self, seen: &Observed, step: &Step) -> InvariantResult {
        match step {
            Step::WriteIntent { changes, desired } => {
                let rest = !self.changes.intent.is_empty() && *changes == self.changes.intent;
                holds(rest, "the intent is written once")?;
                let wished = self.changes.desired.as_ref() == Some(desired);
                holds(wished, "what is written is what is wished")
            }
            Step::Grow { servers, size } => {
                self.is_intended(seen)?;
                let small = Some((servers.clone(), size.clone()));
                holds(small == self.changes.disks, "small disks grow once")
            }
            Step::Apply {
                objects,
                servers,
                same,
            } => {
                self.is_intended(seen)?;
                holds(self.changes.disks.is_none(), "disks grow first")?;
                let rest = !objects.is_empty()
                    && objects.iter().all(|it| self.changes.objects.contains(it));
                holds(rest, "what differs is applied once")?;
                let told = servers.is_subset(&self.changes.templates) && *same == self.changes.same;
                holds(told, "whose pods are old is told")?;
                let reached = &self.served - &(&self.changes.templates - servers);
                let has_served = self.was_tried || serves_desired_image(&self.changes, seen);
                holds(
                    reached.len() <= 1 || has_served,
                    "one serving server tries a template first",
                )
            }
            _ => Err("this is no step of an update"),
        }
    }

    /// Whether the server has yet to get its template, so that it cannot restart before the leader.
    pub(crate) fn withholds(&self, id: ServerId) -> bool {
        self.changes.templates.contains(&id)
    }

    fn is_intended(&self, seen: &Observed) -> InvariantResult {
        let same = seen.ensemble() == self.changes.desired.as_deref();
        holds(same, "what is done is intended")
    }

    /// Checks that only restarts remain.
    pub(crate) fn is_made(&self, seen: &Observed) -> InvariantResult {
        self.is_intended(seen)?;
        let rest = &self.changes;
        holds(rest.intent.is_empty(), "the intent comes before restarts")?;
        holds(rest.disks.is_none(), "disks grow before restarts")?;
        let only_templates = rest.objects.len() == rest.templates.len();
        holds(only_templates, "other objects come before restarts")
    }
}
