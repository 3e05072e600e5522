//! The persistent volumes behind the servers' claims. Reading them takes cluster-wide rights.

use std::collections::BTreeMap;

use crate::ensemble::Quantity;
use crate::ensemble::ServerId;

/// The annotation of a volume with data that was reserved for its server's next claim.
pub(crate) const REATTACHED: &str = "kubectl-zk/reattached";

/// The seconds within which the volumes of one deletion are released. A volume that was released
/// earlier belonged to a server that was replaced or removed, and lacks the later writes.
pub(crate) const RELEASE_WINDOW_SECS: i64 = 600;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Binding {
    /// Its claim was deleted.
    Released,
    /// The next claim of that name will get it.
    Reserved,
    Bound,
}

/// A volume that refers to a server's claim.
#[derive(Clone, Debug)]
pub(crate) struct ServerVolume {
    pub(crate) name: String,
    pub(crate) server: ServerId,
    pub(crate) binding: Binding,
    /// Whether its reclaim policy is `Retain`.
    pub(crate) is_retained: bool,
    pub(crate) is_reattached: bool,
    /// Whether it is known to be tied to a node that no longer exists.
    pub(crate) is_stranded: bool,
    pub(crate) created: Option<i64>,
    /// The time of its last change of phase.
    pub(crate) changed: Option<i64>,
    pub(crate) size: Option<Quantity>,
    pub(crate) class: Option<String>,
}

pub(crate) type VolumesByServer<'a> = BTreeMap<ServerId, &'a ServerVolume>;

/// Returns each server's latest volume that has outlived its claim.
pub(crate) fn unclaimed(volumes: &[ServerVolume]) -> VolumesByServer<'_> {
    let has_data = |it: &&ServerVolume| match it.binding {
        Binding::Released => it.is_retained,
        Binding::Reserved => it.is_reattached,
        Binding::Bound => false,
    };
    let mut found: Vec<&ServerVolume> = volumes.iter().filter(has_data).collect();
    found.sort_by_key(|it| (it.binding == Binding::Reserved, it.changed, it.created));
    found.into_iter().map(|it| (it.server, it)).collect()
}
