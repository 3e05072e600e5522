//! Computes the timeout for server responses. Unless the user sets `--probe-timeout`, it grows with
//! the latency of the API server, which relays the queries, up to a limit. `probe_options` has the
//! default.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering;
use std::time::Duration;

/// The timeout as a multiple of the list latency. A port-forward and a query take about five round
/// trips, and a list at least one.
const LATENCY_FACTOR: u32 = 8;

/// The upper bound of a timeout derived from latency.
const MAX_TIMEOUT: Duration = Duration::from_secs(15);

/// The timeout for server responses, either fixed or adaptive.
#[derive(Clone, Debug, Default)]
pub(crate) struct ProbeTimeout {
    told: Option<Duration>,
    /// How long the last request for pods took, in milliseconds.
    latency_ms: Arc<AtomicU64>,
}

impl ProbeTimeout {
    /// Uses the value of `--probe-timeout` if given, and an adaptive timeout otherwise.
    pub(crate) fn told(told: Option<Duration>) -> Self {
        Self {
            told,
            ..Self::default()
        }
    }

    /// Records the API server's latency for one page of a pod list.
    pub(crate) fn record_latency(&self, took: Duration) {
        let millis = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
        self.latency_ms.store(millis, Ordering::Relaxed);
    }

    /// Returns the effective timeout for an operation whose default is `usual`.
    pub(crate) fn of(&self, usual: Duration) -> Duration {
        let pace = Duration::from_millis(self.latency_ms.load(Ordering::Relaxed));
        let slow = pace.saturating_mul(LATENCY_FACTOR).min(MAX_TIMEOUT);
        self.told.unwrap_or_else(|| usual.max(slow))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const USUAL: Duration = Duration::from_secs(3);

    #[test]
    fn a_slow_api_server_gives_time() {
        let timeout = ProbeTimeout::default();
        let after = |millis| {
            timeout
                .clone()
                .record_latency(Duration::from_millis(millis));
            timeout.of(USUAL)
        };
        assert_eq!(timeout.of(USUAL), USUAL);
        assert_eq!(after(50), USUAL);
        assert_eq!(after(700), Duration::from_millis(5600));
        assert_eq!(after(90_000), MAX_TIMEOUT);
        assert_eq!(timeout.of(MAX_TIMEOUT * 2), MAX_TIMEOUT * 2);
        assert_eq!(after(20), USUAL, "it is quick again");
    }

    #[test]
    fn an_explicit_timeout_is_not_extended() {
        let timeout = ProbeTimeout::told(Some(Duration::from_millis(1)));
        timeout.record_latency(Duration::from_secs(1));
        assert_eq!(timeout.of(USUAL), Duration::from_millis(1));
    }
}
