//! Decides whether an update tries its image first, and what the trial has shown.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::observed::Member;
use crate::ensemble::observed::Pod;

pub(crate) enum Pull {
    Succeeded,
    Failed(String),
    Unknown(String),
}

/// A server that is down restarts first anyway, and the image may be its cure.
pub(crate) fn is_needed(seen: &Observed, desired: &Ensemble) -> bool {
    let serves_other_image = |it: &Member| {
        it.answer().is_some()
            && it
                .pod
                .as_ref()
                .is_some_and(|pod| pod.image != desired.image)
    };
    seen.ensemble().is_some_and(|it| it.image != desired.image)
        && seen.leader().is_some()
        && seen.members.values().all(serves_other_image)
}

/// Returns a server's node unless the servers may move, because only their nodes need the image.
pub(crate) fn node<'a>(seen: &'a Observed, desired: &Ensemble) -> Option<&'a str> {
    let current = seen.ensemble()?;
    let stays =
        current.placement == desired.placement && current.pod_template == desired.pod_template;
    seen.members
        .values()
        .find_map(Member::node)
        .filter(|_| stays)
}

/// Returns `None` while the node is pulling the image.
pub(crate) fn result(pod: Option<&Pod>, seen: &Observed) -> Option<Pull> {
    let Some(pod) = pod else {
        return Some(Pull::Unknown("the trial's pod was deleted".to_owned()));
    };
    if !pod.never_ran() {
        return Some(Pull::Succeeded);
    }
    if pod.unschedulable.is_some() || pod.is_terminated() {
        return Some(Pull::Unknown(
            "there is no room for the trial's pod".to_owned(),
        ));
    }
    let trouble = pod.diagnose_image_pull(seen)?;
    trouble.lasting.then_some(Pull::Failed(trouble.what))
}
