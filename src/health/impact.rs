//! Judges a change by what the registered findings declare about it.

use crate::ensemble::Observed;
use crate::health::checks::CHECKS;
use crate::health::declaration::Copies;
use crate::health::finding::Finding;

/// Returns the findings under which a disk or a backup may be the last good copy of the data.
pub(crate) fn against_destroying_a_copy(seen: &Observed) -> Vec<Finding> {
    let checks = CHECKS.iter().filter(|check| check.copies == Copies::Keep);
    checks.flat_map(|check| check.rule.findings(seen)).collect()
}
