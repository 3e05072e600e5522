//! Objects that already exist under the names of a new ensemble: leftovers of an earlier ensemble,
//! and unrelated objects.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::observed::Intent;

/// The state that `create` reads before it changes anything.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Existing {
    /// The intent of the ensemble that has this name.
    pub(crate) intent: Intent,
    /// The announced change, if any.
    pub(crate) change: Option<Announcement>,
    /// Whether the seal exists.
    pub(crate) sealed: bool,
    /// The identity, if its Secret exists.
    pub(crate) identity: Option<Identity>,
    /// The disks by server.
    pub(crate) claims: BTreeMap<ServerId, RetainedDisk>,
    /// Unrelated objects that have names which the ensemble needs.
    pub(crate) strangers: Vec<ConflictingObject>,
    /// Unrelated Services that would select the ensemble's pods.
    pub(crate) rivals: Vec<String>,
}

impl Existing {
    /// Whether an ensemble of this name has had a verified quorum, and so may hold data.
    pub(crate) fn is_bootstrapped(&self) -> bool {
        self.sealed || self.claims.values().any(|disk| disk.founded.is_some())
    }
}

/// An unrelated object that has a name which the ensemble needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ConflictingObject {
    /// The kind, such as `Service`.
    pub(crate) kind: String,
    /// The object's name.
    pub(crate) name: String,
}

impl ConflictingObject {
    /// Whether the object is a Service that is named like a peer Service of `ensemble`.
    pub(crate) fn is_peer_service(&self, ensemble: &EnsembleName) -> bool {
        let id = self.name.strip_prefix(&format!("{ensemble}-peer-"));
        self.kind == "Service" && id.is_some()
    }
}

/// `Service zk-client`
impl fmt::Display for ConflictingObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.name)
    }
}

/// The non-secret parts of the identity Secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Identity {
    /// The ensemble's UUID.
    pub(crate) uuid: String,
    /// The ids of the bootstrap servers.
    pub(crate) founders: BTreeSet<ServerId>,
}

/// A disk, as its PersistentVolumeClaim describes it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RetainedDisk {
    /// The ensemble UUID recorded after bootstrap, or `None` if no quorum was ever verified.
    pub(crate) founded: Option<String>,
    /// The voters at the time the disk was annotated.
    pub(crate) voters: BTreeSet<ServerId>,
    /// Whether `restore` has started writing to the disk and not finished.
    pub(crate) restoring: bool,
    /// Whether a backup was restored to the disk and no `create` has completed since.
    pub(crate) restored: bool,
}
