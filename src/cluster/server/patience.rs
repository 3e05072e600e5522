//! The timeout for server responses. Unless the user sets it, it grows with the latency of the API
//! server, which relays the queries.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering;
use std::time::Duration;

/// The timeout as a multiple of the list latency. A port-forward and a query take about five round
/// trips, and a list at least one.
const TIMES: u32 = 8;

/// The upper bound of a timeout derived from latency.
const MOST: Duration = Duration::from_secs(15);

/// The timeout for server responses, either fixed or adaptive.
#[derive(Clone, Debug, Default)]
pub struct Patience {
    told: Option<Duration>,
    /// How long the last request for pods took, in milliseconds.
    pace: Arc<AtomicU64>,
}

impl Patience {
    /// Uses the value of `--probe-timeout` if given, and an adaptive timeout otherwise.
    pub fn told(told: Option<Duration>) -> Self {
        Self {
            told,
            ..Self::default()
        }
    }

    /// Records the API server's latency for one page of a pod list.
    pub(crate) fn note(&self, took: Duration) {
        let millis = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
        self.pace.store(millis, Ordering::Relaxed);
    }

    /// Returns the effective timeout for an operation whose default is `usual`.
    pub fn of(&self, usual: Duration) -> Duration {
        let pace = Duration::from_millis(self.pace.load(Ordering::Relaxed));
        let slow = pace.saturating_mul(TIMES).min(MOST);
        self.told.unwrap_or_else(|| usual.max(slow))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const USUAL: Duration = Duration::from_secs(3);

    #[test]
    fn a_slow_api_server_gives_time() {
        let patience = Patience::default();
        let after = |millis| {
            patience.clone().note(Duration::from_millis(millis));
            patience.of(USUAL)
        };
        assert_eq!(patience.of(USUAL), USUAL);
        assert_eq!(after(50), USUAL);
        assert_eq!(after(700), Duration::from_millis(5600));
        assert_eq!(after(90_000), MOST);
        assert_eq!(patience.of(MOST * 2), MOST * 2);
        assert_eq!(after(20), USUAL, "it is quick again");
    }

    #[test]
    fn what_is_told_holds() {
        let patience = Patience::told(Some(Duration::from_millis(1)));
        patience.note(Duration::from_secs(1));
        assert_eq!(patience.of(USUAL), Duration::from_millis(1));
    }
}
