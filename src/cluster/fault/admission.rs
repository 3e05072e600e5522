//! Recognises the messages with which admission rejects an object.

use crate::ensemble::intent::labels;

/// Parts of the messages of Kubernetes' validation and built-in admission, which treat the user and
/// the StatefulSet controller alike.
const BUILT_IN_REJECTIONS: [&str; 10] = [
    " is invalid",
    " per Container",
    " per Pod",
    "violates PodSecurity",
    FAILED_QUOTA,
    MISSING_ACCOUNT,
    "no PriorityClass with name",
    "pod rejected: RuntimeClass",
    "pod node label selector",
    "namespace whitelist",
];

/// A quota requires a request or limit that the pod lacks.
pub(crate) const FAILED_QUOTA: &str = "failed quota: ";

pub(crate) const MISSING_ACCOUNT: &str = "error looking up service account";

/// Whether a webhook or an admission policy wrote the message.
pub(super) fn is_by_policy(message: &str) -> bool {
    message.contains("denied the request") || message.contains("denied request")
}

pub(crate) fn is_built_in(message: &str) -> bool {
    !is_by_policy(message) && BUILT_IN_REJECTIONS.iter().any(|it| message.contains(it))
}

/// Returns the message without the name of the object.
pub(crate) fn reason(message: &str) -> &str {
    message
        .split_once(" is forbidden: ")
        .map_or(message, |it| it.1)
}

/// Says what an administrator must allow, if a common rule has misjudged an object.
pub(super) fn exemption(message: &str) -> Option<String> {
    let has = |words: &[&str]| words.iter().all(|it| message.contains(it));
    if has(&["endpoint address ", " is not allowed"]) {
        Some(
            "on OpenShift, an administrator must grant create on endpoints/restricted, and on \
             endpointslices/restricted in the group discovery.k8s.io"
                .to_owned(),
        )
    } else if is_by_policy(message) && has(&["PodDisruptionBudget", "replica"]) {
        Some(format!(
            "the rule counts one StatefulSet, but the budget covers one for each server: an \
             administrator must exempt the objects with the label {}={}",
            labels::MANAGED_BY,
            labels::MANAGER
        ))
    } else if is_by_policy(message) && has(&["same selector"]) {
        Some(
            "Services that an adoption inherits, and those of earlier releases, share their \
             selectors: an administrator must exempt the namespace from this rule"
                .to_owned(),
        )
    } else {
        None
    }
}
