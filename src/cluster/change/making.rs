//! The options and results of applying objects.

use crate::cluster::change::announce::Held;

/// Options for creating or applying objects.
#[derive(Clone, Copy, Debug, Default)]
pub struct ApplyOptions<'a> {
    /// Takes over fields that other managers own.
    pub force: bool,
    /// Validates on the server without persisting anything.
    pub dry_run: bool,
    /// The fence of the current change. Nothing is applied once another change is announced.
    pub held: Option<Held<'a>>,
    /// Whether the fence was just checked.
    pub(crate) seen: bool,
}

impl ApplyOptions<'_> {
    /// Returns the options for the next apply. The fence is checked after each creation, so the
    /// next check can be skipped.
    pub(crate) fn after(self, made: &Made) -> Self {
        Self {
            seen: made.change == Change::Created && self.held.is_some(),
            ..self
        }
    }
}

/// The effect of an apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// The object did not exist.
    Created,
    /// The object was modified.
    Configured,
    /// The object was already as desired.
    Unchanged,
}

/// An object and the effect of applying it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Made {
    /// `statefulset.apps/zk-server-1`
    pub object: String,
    /// The effect of the apply.
    pub change: Change,
}
