//! Tracks whether one port-forward may carry several streams to the same port. The kubelet allows
//! that. A proxy that translates the WebSocket into SPDY may not: Teleport uses the port as the
//! request id, and the container runtime accepts one pair of streams for each id.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering;

/// On until it is seen to fail, then off for the rest of the run. Clones share the state.
#[derive(Clone, Debug, Default)]
pub struct Multiplexing {
    failed: Arc<AtomicBool>,
}

impl Multiplexing {
    /// Whether streams still share one upgrade.
    pub(crate) fn is_on(&self) -> bool {
        !self.failed.load(Ordering::Relaxed)
    }

    /// Gives every later stream an upgrade of its own.
    pub(crate) fn turn_off(&self) {
        if !self.failed.swap(true, Ordering::Relaxed) {
            tracing::debug!("streams that share a port-forward failed: using one for each stream");
        }
    }
}
