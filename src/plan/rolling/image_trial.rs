//! Decides whether an update tries its image first, and what the trial has shown.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::trouble::error_patterns::is_transient;

/// The exit codes after SIGKILL and SIGTERM, as in an eviction.
const KILLED: [i32; 2] = [137, 143];

/// The reasons for which a container waits although its image is there.
const START_ERRORS: [&str; 3] = [
    "CreateContainerConfigError",
    "CreateContainerError",
    "RunContainerError",
];

pub(crate) enum Pull {
    Succeeded,
    Failed(String),
    Unknown(String),
}

/// Whether a serving server would stop for another image, or for another way to pull it.
pub(crate) fn is_needed(seen: &Observed, desired: &Ensemble) -> bool {
    let Some(current) = seen.ensemble() else {
        return false;
    };
    let mut pods = seen.serving().filter_map(|(it, _)| it.pod.as_ref());
    seen.leader().is_some()
        && (current.image_pull_policy != desired.image_pull_policy
            || current.image_pull_secrets != desired.image_pull_secrets
            || current.image != desired.image && pods.any(|it| it.image != desired.image))
}

/// Returns a serving server's node unless the servers may move: only their nodes need the image.
pub(crate) fn node<'a>(seen: &'a Observed, desired: &Ensemble) -> Option<&'a str> {
    let current = seen.ensemble()?;
    let stays =
        current.placement == desired.placement && current.pod_template == desired.pod_template;
    seen.serving()
        .find_map(|(it, _)| it.node())
        .filter(|_| stays)
}

/// Returns `None` while the node is pulling or running the image.
pub(crate) fn result(pod: Option<&Pod>, seen: &Observed) -> Option<Pull> {
    let Some(pod) = pod else {
        return Some(Pull::Unknown("the trial's pod was deleted".to_owned()));
    };
    let failure = |why: &str| Pull::Failed(format!("image {} fails to start: {why}", pod.image));
    if let Some(end) = &pod.last_end {
        let was_killed = KILLED.contains(&end.code)
            || end.is_out_of_memory()
            || end.message.contains("OOM-killed");
        return Some(if end.code == 0 {
            Pull::Succeeded
        } else if was_killed || is_transient(&end.message) {
            Pull::Unknown(format!("the trial's pod was stopped: {}", end.why()))
        } else {
            failure(end.why())
        });
    }
    if let Some((reason, message)) = &pod.waiting
        && START_ERRORS.contains(&reason.as_str())
    {
        return (!is_transient(message)).then(|| failure(message));
    }
    if pod.unschedulable.is_some() || pod.is_terminated() {
        return Some(Pull::Unknown(
            "there is no room for the trial's pod".to_owned(),
        ));
    }
    let trouble = pod.diagnose_image_pull(seen)?;
    trouble.lasting.then_some(Pull::Failed(trouble.what))
}

/// Judges a trial that has run out of time. An error that has outlasted it is taken to be final.
pub(crate) fn result_at_deadline(pod: Option<&Pod>, seen: &Observed) -> Pull {
    let failing = pod.filter(|it| it.has_hard_pull_error());
    match failing.and_then(|it| it.diagnose_image_pull(seen)) {
        Some(trouble) => Pull::Failed(trouble.what),
        None => Pull::Unknown("the pull did not finish in time".to_owned()),
    }
}
