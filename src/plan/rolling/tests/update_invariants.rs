//! The invariants of the update steps that restart no server: intent, disks and objects, in that
//! order.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::plan::members::scale::tests::invariants::InvariantResult;
use crate::plan::members::scale::tests::invariants::holds;
use crate::plan::rolling::update::Changes;
use crate::plan::step::Step;

/// The outstanding parts of an update.
#[derive(Clone, Debug, Default)]
pub(crate) struct PendingUpdate {
    changes: Changes,
}

impl PendingUpdate {
    pub(crate) fn new(changes: Changes) -> Self {
        Self { changes }
    }

    pub(crate) fn did(&mut self, step: &Step) {
        match step {
            Step::WriteIntent { .. } => self.changes.intent.clear(),
            Step::Grow { .. } => self.changes.disks = None,
            Step::Apply { .. } => {
                self.changes.objects = Vec::new();
                (self.changes.templates, self.changes.same) = (BTreeSet::new(), BTreeSet::new());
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
                let rest = !objects.is_empty() && *objects == self.changes.objects;
                holds(rest, "what differs is applied once")?;
                let told = *servers == self.changes.templates && *same == self.changes.same;
                holds(told, "whose pods are old is told")
            }
            _ => Err("this is no step of an update"),
        }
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
        holds(rest.objects.is_empty(), "objects come before restarts")
    }
}
