//! Conflict detection: two requests that touch nothing in common commute.

use std::collections::BTreeSet;

use crate::search::events::Event;
use crate::search::events::ObjectKey;

/// The read and write sets of some requests.
#[derive(Clone, Debug, Default)]
pub(crate) struct Footprint {
    reads: BTreeSet<ObjectKey>,
    writes: BTreeSet<ObjectKey>,
}

impl Footprint {
    pub(crate) fn of<'a>(events: impl Iterator<Item = &'a Event>) -> Self {
        let mut all = Self::default();
        events.for_each(|event| all.add(event));
        all
    }

    pub(crate) fn add(&mut self, event: &Event) {
        self.reads.extend(event.reads.iter().cloned());
        self.writes.extend(event.writes.iter().cloned());
    }

    /// Whether the order of these requests and the event matters.
    pub(crate) fn conflicts(&self, event: &Event) -> bool {
        let same = |one: &BTreeSet<ObjectKey>, other: &BTreeSet<ObjectKey>| {
            one.intersection(other).next().is_some()
        };
        let objects = |things: &BTreeSet<ObjectKey>| -> BTreeSet<ObjectKey> {
            let named = |(kind, name): &ObjectKey| !name.is_empty() || kind == "servers";
            things.iter().filter(|it| named(it)).cloned().collect()
        };
        same(&event.reads, &self.writes)
            || same(&event.writes, &self.reads)
            || same(&objects(&event.writes), &objects(&self.writes))
    }
}
