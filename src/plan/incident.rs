//! Chooses the next step of an incident. The first rule that applies decides.

pub(crate) mod next_step;

use crate::ensemble::Observed;
use crate::plan::incident::next_step::NextStep;

type Rule = fn(&Observed) -> Option<NextStep>;

const RULES: &[Rule] = &[];

/// Returns `None` if there is no incident.
pub(crate) fn next_step(seen: &Observed) -> Option<NextStep> {
    RULES.iter().find_map(|rule| rule(seen))
}
