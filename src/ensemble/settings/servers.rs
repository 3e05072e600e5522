//! The names of the settings of the servers, and the default image, storage, memory, heap and CPU.

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::heap_flags;
use crate::ensemble::intent::quantity::Quantity;
use crate::ensemble::notation::Name;
use crate::ensemble::redact;
use crate::ensemble::setting_change::SettingChange;

pub(crate) const REPLICAS: Name = Name::of("replicas");
pub(crate) const OBSERVERS: Name = Name::of("observers");
pub(crate) const IMAGE: Name = Name::of("image");
pub(crate) const STORAGE: Name = Name::of("storage");
pub(crate) const STORAGE_CLASS: Name = Name::of("storage-class");
pub(crate) const EPHEMERAL: Name = Name::of("ephemeral");
pub(crate) const DELETION_PROTECTION: Name = Name::with_equals("deletion-protection");
pub(crate) const CPU: Name = Name::of("cpu");
pub(crate) const CPU_LIMIT: Name = Name::of("cpu-limit");
pub(crate) const MEMORY: Name = Name::of("memory");
pub(crate) const HEAP: Name = Name::of("heap");
pub(crate) const JVM_FLAGS: Name = Name::with_equals("jvm-flags");
pub(crate) const LOG_LEVEL: Name = Name::of("log-level");
pub(crate) const CONFIG: Name = Name::of("config");

/// The default image. The name includes the registry because CRI-O rejects short names.
pub(crate) const DEFAULT_IMAGE: &str = "docker.io/library/zookeeper:3.9.7";

/// The default heap size as a percentage of memory. The rest is for the JVM and its buffers.
pub(crate) const HEAP_PERCENT: i128 = 60;

pub(crate) fn default_storage() -> Quantity {
    Quantity::from_mebibytes(8 << 10)
}

pub(crate) fn default_heap_mebibytes(memory: &Quantity) -> i128 {
    memory.mebibytes() * HEAP_PERCENT / 100
}

pub(crate) fn default_memory() -> Quantity {
    Quantity::from_mebibytes(1 << 10)
}

/// Returns the CPU request that a new ensemble records as its default.
pub(crate) fn default_cpu() -> Quantity {
    Quantity::from_millis(250)
}

/// Suggests JVM flags without their passwords. The placeholder is not a valid flag, so a pasted
/// command is refused until the user has filled them in.
pub(crate) fn set_jvm_flags(flags: &str) -> SettingChange {
    JVM_FLAGS.set(redact::flags(flags))
}

impl Ensemble {
    /// Changes the settings that state the heap. It is empty if the heap follows the memory.
    pub(crate) fn set_stated_heap(&self, mebibytes: i128) -> SettingChange {
        let flags = heap_flags::max_from_flags(&self.jvm_flags)
            .map(|_| heap_flags::with_maximum(&self.jvm_flags, mebibytes));
        let own = self
            .heap
            .as_ref()
            .map(|_| HEAP.set(Quantity::from_mebibytes(mebibytes)));
        own.into_iter()
            .chain(flags.map(|it| set_jvm_flags(&it)))
            .collect()
    }

    /// Java's heap in MiB.
    pub(crate) fn heap_mebibytes(&self) -> i128 {
        match &self.heap {
            Some(heap) => heap.mebibytes(),
            None => default_heap_mebibytes(&self.memory),
        }
    }
}
