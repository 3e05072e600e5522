//! Lists the error messages of Kubernetes, container runtimes and image pulls, and tells the
//! transient ones from the permanent ones.

/// Timeouts, throttling, conflicts and server errors, in lower case.
const TRANSIENT: [&str; 21] = [
    "timeout",
    "timed out",
    "deadline exceeded",
    "context canceled",
    "connection reset",
    "unexpected eof",
    "toomanyrequests",
    "too many requests",
    "rate limit",
    "qps exceeded",
    "internal server error",
    "bad gateway",
    "service unavailable",
    "temporary failure",
    "try again",
    "failed calling webhook",
    "status unknown for quota",
    "etcdserver: leader changed",
    "failed to reserve container name",
    "name is reserved",
    // OpenShift annotates a new namespace with its range of user ids a moment after it is created.
    "unable to find annotation openshift.io/",
];

/// Messages with which a registry refuses an image, or a node rejects the registry.
const REFUSALS: [&str; 13] = [
    "not found",
    "denied",
    "unauthorized",
    "forbidden",
    "manifest unknown",
    "name unknown",
    "no match for platform",
    "no matching manifest",
    "no basic auth credentials",
    "authentication required",
    "x509: ",
    "gave http response to https client",
    "invalidimagename",
];

/// The registry's name does not resolve, or the node has no route to it: a mistyped name, or a cluster without internet access.
const NO_REGISTRY: [&str; 3] = [
    "no such host",
    "dial tcp: lookup ",
    "network is unreachable",
];

fn contains_any(message: &str, phrases: &[&str]) -> bool {
    let message = message.to_lowercase();
    phrases.iter().any(|phrase| message.contains(phrase))
}

/// Whether a retry may succeed. Policy denials are excluded because they may contain any text.
pub(crate) fn is_transient(message: &str) -> bool {
    let is_denial = contains_any(message, &["denied the request", "denied request"]);
    !is_denial && contains_any(message, &TRANSIENT)
}

/// Whether the registry refused the image.
pub(super) fn is_refused_pull(message: &str) -> bool {
    !is_transient(message) && contains_any(message, &REFUSALS)
}

/// Whether the node cannot find the registry at all.
pub(super) fn is_registry_unreachable(message: &str) -> bool {
    !is_transient(message) && contains_any(message, &NO_REGISTRY)
}

/// Whether CRI-O refuses an image because its name has no registry.
pub(super) fn is_short_name(message: &str) -> bool {
    contains_any(message, &["short name mode", "short-name "])
}

/// Whether the kubelet reports a back-off without the error that led to it, as it does before Kubernetes 1.32.
pub(crate) fn is_bare_back_off(message: &str) -> bool {
    message.contains("Back-off pulling image") && !message.contains("ErrImagePull")
}

/// Whether a claim's event says that its StorageClass does not exist, or that it has none and the cluster has no default.
pub(crate) fn is_storage_class_missing(message: &str) -> bool {
    message.starts_with("storageclass.storage.k8s.io \"") && message.ends_with("\" not found")
        || message.contains("no storage class is set")
}

/// Whether the scheduler says that a claim of the pod does not exist, or is being deleted.
pub(super) fn is_claim_missing(message: &str) -> bool {
    message.contains("persistentvolumeclaim \"")
        && contains_any(message, &["\" not found", "\" is being deleted"])
}
