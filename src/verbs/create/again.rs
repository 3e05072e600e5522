//! Whether `create` may go on with what was begun, after other commands had their turn. Must not know what is made then.

use crate::cluster::observe::preflight::Preflight;
use crate::cluster::server::asking::Asking;
use crate::engine::Context;
use crate::engine::turn::overtaken;
use crate::ensemble::EnsembleName;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::verbs::create::options::Options;

/// Whether a `create` that is no longer announced may begin again: the ensemble is founded, and nothing else is under way.
///
/// # Errors
/// Another change is announced, or the ensemble is gone; a fault.
pub(super) async fn finished_by_another(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<(), Error> {
    match context.cluster.observe(name, Asking::nobody()).await? {
        Some(seen) if seen.change.is_none() && seen.sealed.is(&true) => Ok(()),
        _ => Err(overtaken(context, name, "create").await),
    }
}

/// A run that only finishes what was begun does not bring back what was deleted since.
///
/// # Errors
/// The ensemble is gone, or is being deleted.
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
