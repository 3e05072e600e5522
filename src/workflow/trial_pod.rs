//! Runs a temporary pod until its container has ended, or has shown that it cannot start.

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::trials::shrunk;
use crate::plan::rolling::image_trial;
use crate::plan::rolling::image_trial::Pull;
use crate::poll;
use k8s_openapi::api::core::v1::Pod;
use std::cell::RefCell;
use std::time::Duration;

/// The time for removing a failed trial. It is short because the user may have pressed Ctrl-C.
pub(crate) const CLEANUP_TIMEOUT: Duration = Duration::from_secs(5);

/// Returns the outcome and the last state of the pod, which stays until [`remove`].
pub(crate) async fn run(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    mut pod: Pod,
    timeout: Duration,
) -> Result<(Pull, Option<observed::Pod>), Error> {
    let (cluster, marker) = (context.cluster, desired.name.image_trial());

    // The pod is deleted through its owner, because a Role for one ensemble does not name it.
    cluster.remove_marker(&desired.name, &marker, None).await?;
    let owner = cluster.create_marker(desired, marker.clone()).await?;
    // The pod of a killed trial may still be terminating, so each has a name of its own.
    let pod_name = format!(
        "{marker}-{}",
        owner.metadata.resource_version.as_deref().unwrap_or("0")
    );
    pod.metadata.name = Some(pod_name.clone());
    match cluster.create_dependent(&owner, shrunk(pod.clone())).await {
        // A LimitRange or a policy may demand more than the small pod has.
        Err(fault) if fault.is_rejection() => cluster.create_dependent(&owner, pod).await?,
        created => created?,
    };
    let last = RefCell::new(None);
    let result: Result<Pull, Error> = poll::until(timeout, || async {
        let pod = match cluster.image_trial_pod(&pod_name).await {
            Err(fault) if fault.is_transient() => return Ok(None),
            pod => pod?,
        };
        let seen = Observed {
            now: cluster.now(),
            ..seen.clone()
        };
        last.replace(pod);
        Ok(image_trial::result(last.borrow().as_ref(), &seen))
    })
    .await;
    let last = last.take();
    match result {
        Err(error) if error.kind == Kind::Deadline => {
            Ok((image_trial::result_at_deadline(last.as_ref(), seen), last))
        }
        result => Ok((result?, last)),
    }
}

/// The next trial or `delete` removes what this cannot.
pub(crate) async fn remove(context: &Context<'_>, name: &EnsembleName) {
    let marker = name.image_trial();
    let removal = context.cluster.remove_marker(name, &marker, None);
    let _ = tokio::time::timeout(CLEANUP_TIMEOUT, removal).await;
}
