//! Applies cluster-specific defaults to a new ensemble.

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::default_image_and_user;
use crate::ensemble::intent::default_image_and_user::OmittedFlags;
use crate::ensemble::observed::Intent;
use crate::error::Error;

/// Sets the user id that suits the namespace, unless `--run-as-user` was given.
///
/// # Errors
/// API discovery fails. If it is forbidden, there is only a warning.
pub(crate) async fn with_cluster_defaults(
    context: &Context<'_>,
    mut ensemble: Ensemble,
    omitted: OmittedFlags,
) -> Result<Ensemble, Error> {
    if !omitted.user {
        return Ok(ensemble);
    }
    match context.cluster.assigns_user_ids().await {
        Ok(is_assigned) => ensemble.placement.run_as_user = default_image_and_user::user(&ensemble, is_assigned),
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
