//! Checks whether `create` may resume after other commands have held the change lease.

use crate::cluster::observe::preflight::Preflight;
use crate::cluster::server::asking::Asking;
use crate::engine::Context;
use crate::engine::turn::overtaken;
use crate::ensemble::EnsembleName;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::verbs::create::options::Options;

/// Allows a `create` that lost its lease to restart only if the ensemble is sealed and no change is
/// announced.
pub(super) async fn finished_by_another(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<(), Error> {
    match context.cluster.observe(name, Asking::nobody()).await? {
        Some(seen) if seen.change.is_none() && seen.sealed.is(&true) => Ok(()),
        _ => Err(overtaken(context, name, "create").await),
    }
}

/// Prevents a resumed run from recreating an ensemble that has been or is being deleted.
pub(super) async fn still_exists(
    context: &Context<'_>,
    found: &Preflight,
    options: &Options,
) -> Result<(), Error> {
    let announced = found.existing.change.as_ref().map(|it| it.aim.verb);
    let goes = found.existing.intent == Intent::Absent || announced == Some(Verb::Delete);
    if options.must_exist && goes {
        return Err(overtaken(context, &found.ensemble.name, "create").await);
    }
    Ok(())
}
