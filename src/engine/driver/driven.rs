//! The result of running a plan.

use crate::ensemble::Observed;
use crate::plan::step::Step;

/// The final observation and the steps that were performed.
pub(crate) struct DriveResult {
    pub(crate) seen: Observed,
    pub(crate) steps: Vec<Step>,
}

impl DriveResult {
    pub(crate) fn unchanged(seen: Observed) -> Self {
        Self {
            seen,
            steps: Vec::new(),
        }
    }
}
