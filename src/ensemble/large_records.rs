//! Chooses the setting with which the servers can read a long transaction.
//! It holds the headroom by which the advised `jute.maxbuffer` limit exceeds the transaction.

use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::intent::safeguards::HEAP_PER_EXTRA_SIZE;
use crate::ensemble::intent::safeguards::MAX_EXTRA_SIZE;
use crate::ensemble::max_buffer_errors::raise_limit;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::MEMORY;

/// How many times a transaction fits into the limit that is advised for it.
const HEADROOM: u64 = 3;

/// Returns the change with which the servers can read a transaction of `length` bytes. More memory is
/// preferred, because a higher `jute.maxbuffer` also admits larger requests.
pub(crate) fn make_readable(ensemble: &Ensemble, length: u32) -> SettingChange {
    let heap = heap_to_read(length.into()).max(2 * ensemble.effective_heap_mebibytes());
    if !ensemble.reads_more_with_more_memory() || MAX_EXTRA_SIZE < HEADROOM * u64::from(length) {
        return raise_limit(&ensemble.jvm_flags, length);
    }
    let memory = Quantity::from_mebibytes((heap * 10 / 6 + 1023) / 1024 * 1024);
    MEMORY
        .set(memory.max(ensemble.memory.clone()))
        .and(ensemble.set_stated_heap(heap))
        .urgent()
}

/// Returns the heap, in MiB, whose extra size has room for a record of `length` bytes to grow.
pub(crate) fn heap_to_read(length: u64) -> i128 {
    (length * HEADROOM * HEAP_PER_EXTRA_SIZE)
        .div_ceil(1 << 20)
        .into()
}
