//! Decides whether existing objects rule out the name of an adopting ensemble.

use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Method;
use crate::ensemble::intent::labels;
use crate::ensemble::preexisting_objects::Existing;
use crate::plan::create::start_resume_or_refuse::object_conflict;

/// Describes the objects that use the names of the new ensemble, or would select its pods.
pub(crate) fn conflict(ensemble: &Ensemble, mut existing: Existing) -> Option<String> {
    let adoption = ensemble.adoption_record();
    // The convention's Services select every ensemble's pods. That does no harm while the new
    // servers follow the old ones, and ends when the names move.
    let is_conventional = adoption
        .source
        .labels
        .get(labels::NAME)
        .is_some_and(|it| it == labels::POD)
        && adoption.method != Method::Copy;
    existing.rivals.retain(|it| {
        !is_conventional
            || !adoption
                .source
                .services
                .contains_key(it.trim_start_matches("Service "))
    });
    object_conflict(ensemble, &existing).map(|it| it.to_string())
}
