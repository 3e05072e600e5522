//! Decides whether an update tries its image first, and on which node.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;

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
