//! How objects are made, and what became of them. Knows nothing of how that is done.

use crate::cluster::change::announce::Held;

/// How to make objects.
#[derive(Clone, Copy, Debug, Default)]
pub struct ApplyOptions<'a> {
    /// Take over fields that others manage.
    pub force: bool,
    /// Let the server check everything and keep nothing.
    pub dry_run: bool,
    /// The change that it is done for: nothing is made any more once another one is announced.
    pub held: Option<Held<'a>>,
    /// That it is announced still was seen right before.
    pub(crate) seen: bool,
}

impl ApplyOptions<'_> {
    /// How to make what comes right after this one: after something was created, the announcement is looked at.
    pub(crate) fn after(self, made: &Made) -> Self {
        Self {
            seen: made.change == Change::Created && self.held.is_some(),
            ..self
        }
    }
}

/// What became of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// It was not there.
    Created,
    /// It was there, and another.
    Configured,
    /// It was there, and the same.
    Unchanged,
}

/// An object and what became of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Made {
    /// `statefulset.apps/zk-server-1`
    pub object: String,
    /// What became of it.
    pub change: Change,
}
