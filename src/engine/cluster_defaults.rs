//! Applies cluster-specific defaults to a new ensemble.

use crate::engine::Context;
use crate::engine::policy_detection::with_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::variable_defaults;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::observed::Intent;
use crate::error::Error;

/// Sets the network policy and the user id that suit the namespace, unless flags state them.
///
/// # Errors
/// API discovery fails. If it is forbidden, there is only a warning.
pub(crate) async fn with_cluster_defaults(
    context: &Context<'_>,
    ensemble: Ensemble,
    omitted: OmittedFlags,
) -> Result<Ensemble, Error> {
    let mut ensemble = with_policy_mode(context, ensemble, omitted.policy).await?;
    if !omitted.user {
        return Ok(ensemble);
    }
    match context.cluster.assigns_user_ids().await {
        Ok(is_assigned) => ensemble.placement.run_as_user = variable_defaults::user(&ensemble, is_assigned),
        Err(fault) if fault.is_forbidden() => context.ui.warning(
            "API discovery is forbidden, so it is unknown whether this is OpenShift: if it is, create the ensemble with --run-as-user none",
        ),
        Err(fault) => return Err(fault.into()),
    }
    Ok(ensemble)
}

/// Fills omitted settings from the existing ensemble of the same name, if any.
pub(crate) fn with_existing_defaults(
    desired: &Ensemble,
    omitted: OmittedFlags,
    there: &Intent,
) -> Ensemble {
    match there {
        Intent::Known(existing) => omitted.keep_existing_defaults(desired, existing),
        _ => desired.clone(),
    }
}
