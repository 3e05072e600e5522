//! Checks whether `create` may resume after other commands have held the change lease.

use crate::cluster::observe::observe;
use crate::cluster::observe::preflight::Preflight;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::lease::preempted_error;
use crate::ensemble::EnsembleName;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::workflow::create::options::CreateOptions;

/// Allows a `create` that lost its lease to restart only if the ensemble is sealed and no change is
/// announced.
pub(super) async fn require_sealed_and_idle(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<(), Error> {
    match observe(context.cluster, name, ProbeOptions::nobody()).await? {
        Some(seen) if seen.change.is_none() && seen.sealed.is(&true) => Ok(()),
        _ => Err(preempted_error(context, name, "create").await),
    }
}

/// Prevents a resumed run from recreating an ensemble that has been or is being deleted.
pub(super) async fn require_not_deleted(
    context: &Context<'_>,
    found: &Preflight,
    options: &CreateOptions,
) -> Result<(), Error> {
    let announced = found.existing.change.as_ref().map(|it| it.aim.verb);
    let goes = found.existing.intent == Intent::Absent || announced == Some(Operation::Delete);
    if options.must_exist && goes {
        return Err(preempted_error(context, &found.ensemble.name, "create").await);
    }
    Ok(())
}
