//! Undoes an adoption that has not passed its point of no return, for `adopt --undo`.

use std::time::Duration;

use k8s_openapi::api::core::v1::Service;

use crate::adopt::cluster::names::delete_records;
use crate::adopt::cluster::names::reopen_source;
use crate::adopt::cluster::names::restore_selector;
use crate::adopt::cluster::source::delete_gated_pods;
use crate::adopt::cluster::source::restart_source;
use crate::adopt::cluster::trials::delete_trials;
use crate::adopt::plan::SELECTOR_DELAY;
use crate::adopt::workflow::options::AdoptOptions;
use crate::cluster::Cluster;
use crate::cluster::change::delete;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::change::delete::remaining_pods;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::server_creation_and_removal::remove_all;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::set_intent;
use crate::cluster::fault::Fault;
use crate::cluster::observe::adoption::old_servers;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::lease::ChangeLease;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Phase;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::adopt_step::AdoptStep;
use crate::poll;
use crate::text::text;

pub(super) fn undo_steps(adoption: &Adoption) -> Vec<AdoptStep> {
    let restart = (!adoption.stopped.is_empty()).then_some(AdoptStep::RestartSource);
    restart
        .into_iter()
        .chain([AdoptStep::DeleteNewEnsemble])
        .chain(adoption.has_pinned_names().then_some(AdoptStep::UnpinNames))
        .collect()
}

pub(super) fn too_late_error(options: &AdoptOptions, ensemble: &Ensemble) -> Error {
    let error = Error::new(
        Kind::Refused,
        format!(
            "cannot undo the adoption of {}: it has passed the point of no return, and the old disks may lack writes",
            options.source
        ),
    );
    if ensemble.adoption_record().is_in_progress() {
        error.hint(text!(
            "to finish it: {}",
            options.command(&ensemble.name, "")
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
        return Err(too_late_error(options, &ensemble));
    }
    let adoption = Adoption {
        phase: Phase::Undoing,
        ..options.remembered_in(ensemble.clone()).adoption_record()
    };
    if !lease.is_held_in(&seen)
        || set_intent(
            cluster,
            &seen,
            &ensemble.with_adoption(adoption.clone()),
            &seen.leaving,
        )
        .await?
            == Written::Stale
    {
        return Err(options.refusal("another command has taken over"));
    }
    let (fence, dns_delay) = (lease.fence_token(&id), options.dns_delay(&adoption));
    let perform = async |step: Option<&AdoptStep>| match step {
        Some(AdoptStep::RestartSource) => {
            restart_source(cluster, &adoption, fence).await?;
            reopen_source(cluster, &ensemble, &adoption, fence)
                .await
                .map(Some)
        }
        Some(AdoptStep::UnpinNames) => unpin_names(cluster, &adoption, dns_delay, fence)
            .await
            .map(Some),
        Some(_) => delete_remaining(cluster, &adoption, fence).await,
        // The intent is deleted after the last step, so that another run can continue until then.
        None => {
            let objects = owned_objects(cluster, name).await?;
            check_fence(cluster, fence).await?;
            remove_all(cluster, &objects).await.map(Some)
        }
    };
    for step in undo_steps(&adoption).iter().map(Some).chain([None]) {
        let mut timeout = options.timeout;
        if let Some(step) = step {
            context.ui.status(&step.to_string());
            if *step == AdoptStep::UnpinNames {
                timeout = timeout.saturating_add(dns_delay);
            }
        }
        poll::until(timeout, || async {
            match Box::pin(perform(step)).await {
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

/// The name resolves throughout, and its pinned address serves until no client has it cached.
async fn unpin_names(
    cluster: &Cluster,
    adoption: &Adoption,
    dns_delay: Duration,
    fence: Fence<'_>,
) -> Result<(), Fault> {
    for (name, service) in &adoption.source.services {
        if service.is_headless {
            restore_selector(cluster, name, fence).await?;
            tokio::time::sleep(SELECTOR_DELAY).await;
            check_fence(cluster, fence).await?;
            delete_records(cluster, name).await?;
        }
    }
    tokio::time::sleep(dns_delay).await;
    check_fence(cluster, fence).await?;
    cluster
        .delete_if_labelled::<Service>(&fence.name.inherited_service(), ADOPTING)
        .await
}

/// Deletes all but the intent. Returns a value when that is done, and the old server serves again.
async fn delete_remaining(
    cluster: &Cluster,
    adoption: &Adoption,
    fence: Fence<'_>,
) -> Result<Option<()>, Fault> {
    let objects = owned_objects(cluster, fence.name).await?;
    check_fence(cluster, fence).await?;
    if !adoption.stopped.is_empty() {
        delete_gated_pods(cluster, adoption).await?;
    }
    let has_pods = !remaining_pods(cluster, fence.name).await?.is_empty();
    let others: Vec<OwnedObject> = objects
        .into_iter()
        .filter(|it| it.kind != delete::Kind::ConfigMap || it.name != fence.name.intent())
        .collect();
    for object in others
        .iter()
        .filter(|it| !it.going && (!has_pods || it.kind == delete::Kind::StatefulSet))
    {
        delete::remove(cluster, object, false).await?;
    }
    if has_pods || !others.is_empty() {
        return Ok(None);
    }
    if !adoption.stopped.is_empty()
        && old_servers(cluster, &adoption.source)
            .await?
            .values()
            .any(|it| it.serving.is_none() && !it.is_fenced)
    {
        return Ok(None);
    }
    delete_trials(cluster, fence.name, adoption).await.map(Some)
}
