//! Executed requests, with their read and write sets.

use std::collections::BTreeSet;

use crate::fake::asked::Asked;

/// An object, or, with an empty name, all of its kind. The servers are `servers`.
pub(crate) type Thing = (String, String);

/// A request that was carried out.
#[derive(Clone, Debug)]
pub(crate) struct Event {
    pub(crate) actor: usize,
    pub(crate) text: String,
    /// Whether the request is mutating.
    pub(crate) changes: bool,
    /// Whether it continues an observation, or a series of similar changes.
    pub(crate) goes_on: bool,
    pub(crate) reads: BTreeSet<Thing>,
    pub(crate) writes: BTreeSet<Thing>,
}

/// All objects of a kind.
pub(crate) fn thing(kind: &str) -> Thing {
    (kind.to_owned(), String::new())
}

/// The cache key of a request.
pub(crate) fn question(asked: &Asked, text: &str) -> String {
    if asked.is_dry() {
        format!("{text} {}", asked.body)
    } else {
        text.to_owned()
    }
}

/// A request's read set. Listing pods implies probing their servers.
pub(crate) fn reads(asked: &Asked) -> BTreeSet<Thing> {
    let name = asked
        .name
        .as_deref()
        .or(asked.body["metadata"]["name"].as_str());
    let name = name.map(|name| name.split('/').next().unwrap_or_default().to_owned());
    let mut reads = BTreeSet::from([(asked.resource.clone(), name.unwrap_or_default())]);
    if asked.resource == "pods" {
        reads.insert(thing("servers"));
    }
    if asked.body["kind"] == "Eviction" {
        reads.extend([thing("pods"), thing("poddisruptionbudgets")]);
    }
    reads
}

/// The objects that a starting container and its controller read.
pub(crate) fn read_by_containers() -> [Thing; 4] {
    let things = [
        ("configmaps", "zk-founded"),
        ("secrets", "zk-identity"),
        ("persistentvolumeclaims", ""),
        ("statefulsets", ""),
    ];
    things.map(|(kind, name)| (kind.to_owned(), name.to_owned()))
}
