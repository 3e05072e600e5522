//! What a drive ends with. Must not know how it is shown.

use crate::ensemble::Observed;
use crate::plan::step::Step;

/// What was done, and how it is now.
pub(crate) struct Driven {
    pub(crate) seen: Observed,
    pub(crate) steps: Vec<Step>,
}

impl Driven {
    /// Nothing was to be done.
    pub(crate) fn nothing(seen: Observed) -> Self {
        Self {
            seen,
            steps: Vec::new(),
        }
    }
}
