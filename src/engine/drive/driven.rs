//! The result of running a plan.

use crate::ensemble::Observed;
use crate::plan::step::Step;

/// The final observation and the steps that were performed.
pub(crate) struct Driven {
    pub(crate) seen: Observed,
    pub(crate) steps: Vec<Step>,
}

impl Driven {
    pub(crate) fn nothing(seen: Observed) -> Self {
        Self {
            seen,
            steps: Vec::new(),
        }
    }
}
