//! The observed state of a server's PersistentVolumeClaim.

/// A synthetic phase, which Kubernetes does not have.
const GONE: &str = "Gone";

/// A server's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Claim {
    /// The PersistentVolumeClaim's name.
    pub(crate) name: String,
    /// The UID, which distinguishes claims of the same name.
    pub(crate) uid: String,
    /// The `resourceVersion`. A change that relies on the disk fences it by writing to the claim
    /// first.
    pub(crate) version: String,
    /// The snapshot or claim from which its volume was filled, as `KIND NAME`.
    pub(crate) source: Option<String>,
    /// Whether the claim is terminating. It is then deleted as soon as its pod is.
    pub(crate) deleting: bool,
    /// Whether the claim has the bootstrap annotation. A claim created later lacks it until the
    /// ensemble is healthy again.
    pub(crate) marked: bool,
    /// The ensemble UUID in the bootstrap annotation.
    pub(crate) uuid: Option<String>,
    /// `Pending`, `Bound`, `Lost`; `Gone` if it was deleted under a running pod.
    pub(crate) phase: String,
    /// The reason why the claim is not bound, from its newest event.
    pub(crate) reason: Option<String>,
    /// The capacity, or else the requested size, as a Kubernetes quantity.
    pub(crate) size: String,
}

impl Claim {
    /// Returns a placeholder for a claim that was deleted under a running pod because its
    /// protection finalizer was removed.
    pub(crate) fn deleted(name: String) -> Self {
        Self {
            name,
            deleting: true,
            phase: GONE.to_owned(),
            ..Self::default()
        }
    }

    pub(crate) fn is_deleted(&self) -> bool {
        self.phase == GONE
    }

    /// Whether the data will outlive the pod: the claim is not terminating and has not lost its
    /// volume.
    pub(crate) fn lasts(&self) -> bool {
        !self.deleting && self.phase != "Lost"
    }
}
