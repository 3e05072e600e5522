//! Executed requests, with their read and write sets.

use std::collections::BTreeSet;

use crate::fake::api_request::ApiRequest;

/// An object, or, with an empty name, all of its kind. The servers are `servers`.
pub(crate) type ObjectKey = (String, String);

/// A request that was carried out.
#[derive(Clone, Debug)]
pub(crate) struct Event {
    pub(crate) actor: usize,
    pub(crate) text: String,
    /// Whether the request is mutating.
    pub(crate) changes: bool,
    /// Whether it continues an observation, or a series of similar changes.
    pub(crate) goes_on: bool,
    /// Whether it takes a vote from an adoption's old server, or gives that vote to a new one.
    pub(crate) moves_votes: bool,
    pub(crate) reads: BTreeSet<ObjectKey>,
    pub(crate) writes: BTreeSet<ObjectKey>,
}

/// All objects of a kind.
pub(crate) fn all_of_kind(kind: &str) -> ObjectKey {
    (kind.to_owned(), String::new())
}

/// The cache key of a request. Its text alone hides the hash in the name of a configuration.
pub(crate) fn question(asked: &ApiRequest, text: &str) -> String {
    if asked.is_dry_run() {
        format!("{text} {}", asked.body)
    } else {
        format!("{text} {:?}", asked.name)
    }
}

/// A request's read set. Listing pods implies probing their servers.
pub(crate) fn reads(asked: &ApiRequest) -> BTreeSet<ObjectKey> {
    let name = asked
        .name
        .as_deref()
        .or(asked.body["metadata"]["name"].as_str());
    let name = name.map(|name| name.split('/').next().unwrap_or_default().to_owned());
    let mut reads = BTreeSet::from([(asked.resource.clone(), name.unwrap_or_default())]);
    if asked.resource == "pods" {
        reads.insert(all_of_kind("servers"));
    }
    if asked.body["kind"] == "Eviction" {
        reads.extend([all_of_kind("pods"), all_of_kind("poddisruptionbudgets")]);
    }
    reads
}

/// The objects that a starting container and its controller read.
pub(crate) fn read_by_containers() -> [ObjectKey; 4] {
    let things = [
        ("configmaps", "zk-founded"),
        ("secrets", "zk-identity"),
        ("persistentvolumeclaims", ""),
        ("statefulsets", ""),
    ];
    things.map(|(kind, name)| (kind.to_owned(), name.to_owned()))
}
