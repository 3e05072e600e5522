//! Removes the servers of a creation whose claims never got a volume, so that it can start over.

use std::time::Duration;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;

use crate::apply::workflow::lookup::observe;
use crate::cluster::change::delete;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::delete::owned_object;
use crate::cluster::change::delete::owned_of_kind;
use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::error::Error;
use crate::observation::object_facts::is_blank_claim;
use crate::poll;
use crate::workflow::change::LeaseRequest;
use crate::workflow::change::Release;

/// Returns the claims if there are some, and none has ever had data or is meant to receive any.
pub(super) async fn find(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<Vec<OwnedObject>, Error> {
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    if !seen.sealed.is(&false) || seen.remembered || pods.any(|it| !it.never_ran()) {
        return Ok(Vec::new());
    }
    let claims: Vec<PersistentVolumeClaim> = context.cluster.list_own(&seen.name).await?;
    if !claims.iter().all(is_blank_claim) {
        return Ok(Vec::new());
    }
    Ok(claims
        .iter()
        .map(|it| owned_object(it, Kind::Disk))
        .collect())
}

pub(super) async fn remove(
    context: &Context<'_>,
    seen: &Observed,
    timeout: Duration,
) -> Result<(), Error> {
    let (cluster, name) = (context.cluster, &seen.name);
    let remove_next = || async {
        let Some(now) = observe(context, name).await? else {
            return Ok(Some(()));
        };
        let claims = find(context, &now).await?;
        if claims.is_empty() {
            return Ok(Some(()));
        }
        // The claims go last, because they show an interrupted run what is left to do.
        let mut objects = owned_of_kind::<StatefulSet>(cluster, name, Kind::StatefulSet).await?;
        if objects.is_empty() && now.members.values().all(|it| it.pod.is_none()) {
            objects = claims;
        }
        for object in &objects {
            // The deletion is conditional, so it spares a claim that has just been bound.
            match delete::remove(cluster, object, false).await {
                Err(fault) if !fault.is_stale() => return Err(fault.into()),
                _ => {}
            }
        }
        Ok(None)
    };
    let work = async |lease: &ChangeLease<'_>| {
        context
            .ui
            .status("replace the claims, which have never had a volume");
        let removed = poll::until(timeout, remove_next);
        lease.hold_during(Box::pin(removed)).await
    };
    let goal = ChangeGoal::of(Operation::Create);
    let request = LeaseRequest::new(context, name, goal, Attempt::members());
    request.hold(work, Release::Clear).await
}
