//! The options and results of applying objects.

use crate::cluster::change::lease_and_fencing::Fence;

/// Options for creating or applying objects.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ApplyOptions<'a> {
    /// Takes over fields that other managers own.
    pub(crate) force: bool,
    /// Validates on the server without persisting anything.
    pub(crate) dry_run: bool,
    /// The fence of the current change. Nothing is applied once another change is announced.
    pub(crate) held: Option<Fence<'a>>,
    /// Whether the fence was just checked.
    pub(crate) fence_checked: bool,
    pub(crate) precondition: Precondition,
}

/// What an apply requires of the stored object, unless the applied object names a version itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Precondition {
    /// `Unchanged` within a fence, and otherwise nothing.
    #[default]
    Fenced,
    /// Nobody has changed or created it since just before the fence was checked.
    Unchanged,
    /// It does not exist, which saves a read. If it does, `Unchanged` applies.
    Absent,
}

impl ApplyOptions<'_> {
    /// Returns the options for an object that is expected to be missing.
    pub(crate) fn for_new_object(mut self) -> Self {
        if self.precondition == Precondition::Fenced && self.held.is_some() {
            self.precondition = Precondition::Absent;
        }
        self
    }

    /// Returns the options for the next apply. The fence is checked after each creation, so the
    /// next check can be skipped.
    pub(crate) fn after(self, made: &AppliedObject) -> Self {
        Self {
            fence_checked: made.change == ApplyResult::Created && self.held.is_some(),
            ..self
        }
    }
}

/// The effect of an apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ApplyResult {
    /// The object did not exist.
    Created,
    /// The object was modified.
    Configured,
    /// The object was already as desired.
    Unchanged,
}

/// An object and the effect of applying it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AppliedObject {
    /// `statefulset.apps/zk-server-1`
    pub(crate) object: String,
    /// The effect of the apply.
    pub(crate) change: ApplyResult,
}
