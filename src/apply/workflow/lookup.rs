//! Finds the ensemble of a file, and words the refusal to configure it.

use crate::cluster::observe;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::run_state::observation_refusal;

/// Returns `None` if there is no intent. `create` judges whatever else has the name.
pub(crate) async fn observe(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<Observed>, Error> {
    let seen = Box::pin(observe::observe(
        context.cluster,
        name,
        ProbeOptions::default(),
    ))
    .await?;
    if seen
        .as_ref()
        .is_some_and(|it| observation_refusal(it).is_none())
    {
        return Ok(seen);
    }
    if minimal_pod_observation::intent(context.cluster, name)
        .await?
        .0
        == Intent::Absent
    {
        return Ok(None);
    }
    Ok(Some(
        Box::pin(require_intent(context, name, "configure"))
            .await?
            .0,
    ))
}

pub(super) fn refusal(name: &EnsembleName, why: &str) -> Error {
    Error::new(
        Kind::Refused,
        format!("cannot configure ensemble {name}: {why}"),
    )
}
