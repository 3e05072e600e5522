//! Pulls and starts a new image in a temporary pod, before any server stops for it.
//! It has the timeout of the image pull.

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
use crate::observation::temporary_pod::Stage;
use crate::plan::rolling::image_trial;
use crate::text::text;
use crate::workflow::temporary_pod::TemporaryPod;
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
    let Ensemble { name, image, .. } = desired;
    context
        .ui
        .status(&format!("pull image {image} in a temporary pod"));
    let pod = image_pod(desired, image_trial::node(seen, desired)).unwrap_or_default();
    let timeout = PULL_TIMEOUT.min(options.how.timeout);
    let temporary = TemporaryPod::new(context, name);
    let trial = lease.hold_during(Box::pin(temporary.try_out(desired, pod, timeout)));
    let result = temporary.remove_after(trial).await;
    let why = match result {
        Ok((Stage::Done, _)) => return Ok(()),
        Ok((stage, why)) if stage.is_starting() || stage == Stage::Runs => {
            format!("it did not finish in time: {why}")
        }
        Ok((Stage::Unschedulable, why)) => format!("there is no room for its pod: {why}"),
        Ok((Stage::Stopped, why)) => format!("its pod was stopped: {why}"),
        Ok((Stage::Gone, why)) => why,
        // A pull error that has outlasted the trial is taken to be final.
        Ok((stage, mut why)) => {
            if matches!(stage, Stage::Failed | Stage::CannotStart) {
                why = format!("image {image} fails to start: {why}");
            }
            let mut error = Error::new(
                Kind::Refused,
                format!("cannot update ensemble {name}: {why}"),
            );
            for secret in &desired.image_pull_secrets {
                if matches!(context.cluster.get::<Secret>(secret).await, Ok(None)) {
                    error = error.caused_by(Setback::MissingDependency);
                }
            }
            return Err(error.hint(text!(
                "no server was stopped; correct {}, the pull policy or the pull Secrets, or \
                 skip this trial with {}",
                IMAGE,
                Force
            )));
        }
        Err(error) => match (error.kind, &error.lacks) {
            (Kind::Interrupted | Kind::Terminated, _) => return Err(error),
            (_, Some(denied)) => format!("this right is missing: {}", denied.right),
            _ => context.ui.word(&error),
        },
    };
    context.ui.warning(&format!(
        "the trial is skipped, so whether image {image} can be pulled is unknown: {why}"
    ));
    Ok(())
}
