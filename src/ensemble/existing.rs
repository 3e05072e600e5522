//! What is there already under the names that an ensemble would take: remains of an earlier one, things of others.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::change::Change;
use crate::ensemble::observed::Intent;

/// Everything that `create` looks at before it touches anything.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Existing {
    /// The intent of the ensemble that has this name.
    pub intent: Intent,
    /// The change that is announced of it.
    pub change: Option<Change>,
    /// Whether the seal is there.
    pub sealed: bool,
    /// The identity, if its Secret is there.
    pub identity: Option<Identity>,
    /// The disks by server.
    pub claims: BTreeMap<ServerId, KeptDisk>,
    /// Objects of wanted names that are not this ensemble's.
    pub strangers: Vec<Stranger>,
    /// Services of others that would select its pods.
    pub rivals: Vec<String>,
}

impl Existing {
    /// Whether an ensemble of this name has had a quorum that was seen: it may hold what was written.
    pub(crate) fn is_founded(&self) -> bool {
        self.sealed || self.claims.values().any(|disk| disk.founded.is_some())
    }
}

/// An object of someone else's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stranger {
    /// Such as `Service`.
    pub kind: String,
    /// Its name.
    pub name: String,
}

impl Stranger {
    /// Whether it is the peer Service of a server of this ensemble, by the convention's names.
    pub(crate) fn is_peer_service(&self, ensemble: &EnsembleName) -> bool {
        let id = self.name.strip_prefix(&format!("{ensemble}-peer-"));
        self.kind == "Service" && id.is_some()
    }
}

/// `Service zk-client`
impl fmt::Display for Stranger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.name)
    }
}

/// The identity's Secret, without its secrets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    /// The ensemble's UUID.
    pub uuid: String,
    /// The ids that were to found it.
    pub founders: BTreeSet<ServerId>,
}

/// A disk, as its PersistentVolumeClaim describes it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeptDisk {
    /// The UUID of the ensemble that it saw founded. None: no quorum was ever verified.
    pub founded: Option<String>,
    /// The voters when it was marked.
    pub voters: BTreeSet<ServerId>,
    /// Whether `restore` has begun to fill it, and has not finished.
    pub restoring: bool,
    /// Whether it was filled with a backup, and no `create` has finished since.
    pub restored: bool,
}
