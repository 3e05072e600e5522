//! Undoes an adoption that has not passed its point of no return.

use crate::cluster::Cluster;
use crate::cluster::change::delete;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::fault::Fault;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::lease::ChangeLease;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Phase;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::adopt::step::AdoptStep;
use crate::poll;
use crate::workflow::adopt::options::AdoptOptions;

pub(super) fn undo_steps(adoption: &Adoption) -> Vec<AdoptStep> {
    let restart = (!adoption.stopped.is_empty()).then_some(AdoptStep::RestartSource);
    restart
        .into_iter()
        .chain([AdoptStep::DeleteNewEnsemble])
        .collect()
}

pub(super) fn too_late_error(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
) -> Error {
    let error = Error::new(
        Kind::Refused,
        format!(
            "cannot undo the adoption of {}: it has passed the point of no return, and the old disks may lack writes",
            options.source
        ),
    );
    if ensemble.adoption_record().is_in_progress() {
        error.hint(format!(
            "to finish it: {}",
            options.command(context, &ensemble.name, "")
        ))
    } else {
        error
    }
}

/// Deletes the new ensemble, and starts the old server if it was stopped. The record changes first,
/// by compare-and-set, so that no other run can pass the point of no return.
pub(super) async fn undo(
    context: &Context<'_>,
    options: &AdoptOptions,
    name: &EnsembleName,
    lease: &ChangeLease<'_>,
) -> Result<(), Error> {
    let (cluster, id) = (context.cluster, lease.id());
    let (seen, ensemble) = require_intent(context, name, "undo the adoption by").await?;
    if !ensemble.adoption_record().can_undo() {
        return Err(too_late_error(context, options, &ensemble));
    }
    let adoption = Adoption {
        phase: Phase::Undoing,
        ..ensemble.adoption_record()
    };
    if !lease.is_held_in(&seen)
        || cluster
            .set_intent(
                &seen,
                &ensemble.with_adoption(adoption.clone()),
                &seen.leaving,
            )
            .await?
            == Written::Stale
    {
        return Err(options.refusal("another command has taken over"));
    }
    for step in undo_steps(&adoption) {
        context.ui.status(&step.to_string());
        poll::until(options.timeout, || async {
            let result = match step {
                AdoptStep::RestartSource => cluster
                    .restart_source(&adoption, lease.fence_token(&id))
                    .await
                    .map(Some),
                _ => delete_remaining(cluster, &adoption, lease.fence_token(&id)).await,
            };
            match result {
                Err(fault) if fault.is_transient() || fault.is_stale() && lease.is_held().await => {
                    Ok(None)
                }
                result => result.map_err(Error::from),
            }
        })
        .await?;
    }
    Ok(())
}

/// Deletes the intent last, when the old server serves again, so that another run can continue until then.
async fn delete_remaining(
    cluster: &Cluster,
    adoption: &Adoption,
    fence: Fence<'_>,
) -> Result<Option<()>, Fault> {
    let objects = cluster.owned_objects(fence.name).await?;
    cluster.check_fence(fence).await?;
    if !adoption.stopped.is_empty() {
        cluster.delete_gated_pods(adoption).await?;
    }
    let has_pods = !cluster.remaining_pods(fence.name).await?.is_empty();
    let (intent, others): (Vec<OwnedObject>, Vec<OwnedObject>) = objects
        .into_iter()
        .partition(|it| it.kind == delete::Kind::ConfigMap && it.name == fence.name.intent());
    for object in others
        .iter()
        .filter(|it| !it.going && (!has_pods || it.kind == delete::Kind::StatefulSet))
    {
        cluster.remove(object, false).await?;
    }
    if has_pods || !others.is_empty() {
        return Ok(None);
    }
    if !adoption.stopped.is_empty()
        && cluster
            .old_servers(&adoption.source)
            .await?
            .values()
            .any(|it| it.serving.is_none() && !it.is_fenced)
    {
        return Ok(None);
    }
    cluster.delete_test_record(adoption).await?;
    cluster.remove_all(&intent).await.map(Some)
}
