//! Recognises the messages with which admission rejects an object (webhook, quota, LimitRange, Pod
//! Security), and holds the hints on what an administrator must allow.

use crate::ensemble::intent::labels;

/// The rule that rejected an object. The API server names it only in its message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rejection {
    /// A webhook or an admission policy, which may object to the user and not to the object.
    Policy,
    /// The pod's service account does not exist.
    MissingAccount,
    /// A quota requires a request or limit that the pod lacks.
    UnspecifiedResources,
    LimitRange,
    /// Validation, or another built-in admission plugin.
    OtherBuiltIn,
}

/// Parts of each rule's messages. A policy comes first, because it can say anything.
const MESSAGES: [(&str, Rejection); 12] = [
    ("denied the request", Rejection::Policy),
    ("denied request", Rejection::Policy),
    (
        "error looking up service account",
        Rejection::MissingAccount,
    ),
    ("failed quota: ", Rejection::UnspecifiedResources),
    (" per Container", Rejection::LimitRange),
    (" per Pod", Rejection::LimitRange),
    (" is invalid", Rejection::OtherBuiltIn),
    ("violates PodSecurity", Rejection::OtherBuiltIn),
    ("no PriorityClass with name", Rejection::OtherBuiltIn),
    ("pod rejected: RuntimeClass", Rejection::OtherBuiltIn),
    ("pod node label selector", Rejection::OtherBuiltIn),
    ("namespace whitelist", Rejection::OtherBuiltIn),
];

impl Rejection {
    pub(super) fn of(message: &str) -> Option<Self> {
        let (_, rejection) = MESSAGES.iter().find(|(part, _)| message.contains(part))?;
        Some(*rejection)
    }

    /// Whether the rule treats the user and a controller alike.
    pub(crate) fn is_built_in(self) -> bool {
        self != Self::Policy
    }
}

/// Says what an administrator must allow, if a common rule has misjudged an object.
pub(super) fn exemption(message: &str) -> Option<String> {
    let has = |words: &[&str]| words.iter().all(|it| message.contains(it));
    let is_by_policy = Rejection::of(message) == Some(Rejection::Policy);
    if has(&["endpoint address ", " is not allowed"]) {
        Some(
            "on OpenShift, an administrator must grant create on endpoints/restricted, and on \
             endpointslices/restricted in the group discovery.k8s.io"
                .to_owned(),
        )
    } else if is_by_policy && has(&["PodDisruptionBudget", "replica"]) {
        Some(format!(
            "the rule counts one StatefulSet, but the budget covers one for each server: an \
             administrator must exempt the objects with the label {}={}",
            labels::MANAGED_BY,
            labels::MANAGER
        ))
    } else if is_by_policy && has(&["same selector"]) {
        Some(
            "Services that an adoption inherits, and those of earlier plugin versions, share \
             their selectors: an administrator must exempt the namespace from this rule"
                .to_owned(),
        )
    } else {
        None
    }
}
