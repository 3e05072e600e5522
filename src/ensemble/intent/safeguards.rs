//! The settings that keep an ordinary client from hurting the ensemble or itself. Every new
//! ensemble has them, and an earlier one gets them from `update`. They include the defaults of
//! `maxSessionTimeout`, `preAllocSize` and `jute.maxbuffer.extrasize`, and the purge by age.

use std::collections::BTreeMap;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::max_buffer_errors;

/// What a record on disk or from another server may have beyond `jute.maxbuffer`.
pub(crate) const EXTRA_SIZE: &str = "jute.maxbuffer.extrasize";

/// The heap as a multiple of the extra size. A server allocates the length that a client's packet
/// declares before it reads the field, and up to six threads can do so at once.
pub(crate) const HEAP_PER_EXTRA_SIZE: u64 = 16;

pub(crate) const MAX_EXTRA_SIZE: u64 = 512 << 20;

const SETTINGS: [(&str, &str); 4] = [
    ("maxSessionTimeout", "600000"),
    // The default is twice the cores of the node.
    ("nio.numWorkerThreads", "4"),
    // With the default of 64 MiB, a day of short logs would seem to fill the disk.
    ("preAllocSize", "4096"),
    // A leader syncs a follower from its logs while their size is below this share of its snapshot, and
    // does not notice a gap in them. Logs that are a sixteenth as long must not make that more likely.
    ("snapshotSizeFactor", "0.02"),
];

impl Ensemble {
    pub(crate) fn has_safeguards(&self) -> bool {
        self.defaults.safeguards
    }

    /// Whether the start script purges by age and space, instead of ZooKeeper by count and hour.
    pub(crate) fn purges_by_age(&self) -> bool {
        self.has_safeguards() && !self.config.keys().any(|it| is_autopurge(it))
    }

    /// Returns the extra size that follows the heap, unless the user's settings decide it.
    pub(crate) fn derived_extra_size(&self) -> Option<u64> {
        let heap = u64::try_from(self.effective_heap_mebibytes() << 20).ok()?;
        let size = (heap / HEAP_PER_EXTRA_SIZE).min(MAX_EXTRA_SIZE);
        // ZooKeeper's own default is `jute.maxbuffer`.
        let default = max_buffer_errors::request_limit(&self.jvm_flags);
        let applies = self.has_safeguards() && self.property(EXTRA_SIZE).is_none();
        (applies && u64::from(default) < size).then_some(size)
    }

    /// Whether more memory lets the servers read a longer record.
    pub(crate) fn reads_more_with_more_memory(&self) -> bool {
        self.derived_extra_size().is_some()
    }

    /// Adds the safeguards to these `zoo.cfg` settings, except where the user has chosen a value.
    pub(super) fn add_safeguards(&self, config: &mut BTreeMap<String, String>) {
        let fixed = SETTINGS
            .into_iter()
            .filter(|(key, _)| self.has_safeguards() && self.property(key).is_none());
        config.extend(fixed.map(|(key, value)| (key.to_owned(), value.to_owned())));
        let extra_size = self.derived_extra_size();
        config.extend(extra_size.map(|it| (EXTRA_SIZE.to_owned(), it.to_string())));
        config.retain(|key, _| !(is_autopurge(key) && self.purges_by_age()));
    }
}

pub(crate) fn is_autopurge(key: &str) -> bool {
    key.starts_with("autopurge.")
}
