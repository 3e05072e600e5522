//! Pulls and starts a new image in a temporary pod, before any server stops for it.

use std::cell::RefCell;
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;

use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::notation::Consent::Force;
use crate::ensemble::settings::servers::IMAGE;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::manifest::trials::image_pod;
use crate::manifest::trials::shrunk;
use crate::plan::rolling::image_trial;
use crate::plan::rolling::image_trial::Pull;
use crate::poll;
use crate::workflow::update::disk_trial::CLEANUP_TIMEOUT;
use crate::workflow::update::options::UpdateOptions;

const PULL_TIMEOUT: Duration = Duration::from_secs(120);

/// Refuses the update only if the pull or the start has definitely failed.
pub(super) async fn run(
    context: &Context<'_>,
    options: &UpdateOptions,
    lease: &ChangeLease<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<(), Error> {
    if options.goes_back || options.force || !image_trial::is_needed(seen, desired) {
        return Ok(());
    }
    let (Ensemble { name, image, .. }, marker) = (desired, desired.name.image_trial());
    context
        .ui
        .status(&format!("pull image {image} in a temporary pod"));
    let trial = Box::pin(pull(
        context,
        seen,
        desired,
        PULL_TIMEOUT.min(options.how.timeout),
    ));
    let result = lease.hold_during(trial).await;
    // The next trial or delete removes what this cannot.
    let _ = tokio::time::timeout(
        CLEANUP_TIMEOUT,
        context.cluster.remove_marker(name, &marker, None),
    )
    .await;
    let why = match result {
        Ok(Pull::Succeeded) => return Ok(()),
        Ok(Pull::Failed(why)) => {
            let mut error = Error::new(
                Kind::Refused,
                format!("cannot update ensemble {name}: {why}"),
            );
            for secret in &desired.image_pull_secrets {
                if matches!(context.cluster.get::<Secret>(secret).await, Ok(None)) {
                    error = error.caused_by(Setback::MissingDependency);
                }
            }
            return Err(error.hint(format!(
                "no server was stopped; correct {IMAGE}, the pull policy or the pull Secrets, or \
                 skip this trial with {Force}"
            )));
        }
        Ok(Pull::Unknown(why)) => why,
        Err(error) => match (error.kind, &error.lacks) {
            (Kind::Interrupted | Kind::Terminated, _) => return Err(error),
            (_, Some(denied)) => format!("this right is missing: {}", denied.right),
            _ => error.to_string(),
        },
    };
    context.ui.warning(&format!(
        "the trial is skipped, so whether image {image} can be pulled is unknown: {why}"
    ));
    Ok(())
}

async fn pull(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,

    timeout: Duration,
) -> Result<Pull, Error> {
    let (cluster, marker) = (context.cluster, desired.name.image_trial());

    // The pod is deleted through its owner, because a Role for one ensemble does not name it.
    cluster.remove_marker(&desired.name, &marker, None).await?;
    let owner = cluster.create_marker(desired, marker.clone()).await?;
    // The pod of a killed trial may still be terminating, so each has a name of its own.
    let pod_name = format!(
        "{marker}-{}",
        owner.metadata.resource_version.as_deref().unwrap_or("0")
    );
    let pod = image_pod(desired, pod_name.clone(), image_trial::node(seen, desired));
    let pod = pod.unwrap_or_default();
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
    match result {
        Err(error) if error.kind == Kind::Deadline => {
            Ok(image_trial::result_at_deadline(last.take().as_ref(), seen))
        }
        result => result,
    }
}
