//! A proxy that delays some mutating API requests by up to 30 s. They are delivered even if the
//! client has exited.

use std::sync::Arc;
use std::sync::Mutex;

use crate::harness::api_proxy::ApiProxy;
use crate::harness::api_proxy::Interceptor;
use crate::harness::random::Rng;

/// The percentage of requests to delay.
const DELAYED_PERCENT: u64 = 15;

/// The mutating HTTP methods.
const MUTATING_METHODS: [&[u8]; 3] = [b"DELETE ", b"PATCH ", b"POST "];

/// Delays requests at random.
struct Slow(Mutex<Rng>);

/// Starts a delaying proxy.
pub(crate) fn slow(rng: Rng) -> ApiProxy {
    ApiProxy::open(Arc::new(Slow(Mutex::new(rng))))
}

impl Interceptor for Slow {
    fn asked(&self, bytes: &[u8]) -> bool {
        let held = self.held(bytes);
        let is_held = held.is_some();
        if let Some(mut rng) = held {
            rng.sleep_between(1, 30);
        }
        is_held
    }
}

impl Slow {
    /// If the request is to be delayed, returns a generator for the delay, so that no lock is held
    /// while sleeping.
    fn held(&self, bytes: &[u8]) -> Option<Rng> {
        if !is_mutating(bytes) {
            return None;
        }
        let mut rng = self.0.lock().unwrap();
        (rng.below(100) < DELAYED_PERCENT).then(|| rng.fork())
    }
}

/// Whether the request is mutating. Port-forwards, access reviews and dry runs are not.
fn is_mutating(bytes: &[u8]) -> bool {
    let line = bytes.split(|byte| *byte == b'\n').next();
    let line = line.unwrap_or_default();
    let changes = MUTATING_METHODS
        .iter()
        .any(|method| line.starts_with(method));
    let line = String::from_utf8_lossy(line);
    let only_asks = ["portforward", "selfsubject", "dryRun="];
    changes && !only_asks.iter().any(|word| line.contains(word))
}

#[test]
fn only_writes_are_delayed() {
    assert!(is_mutating(b"PATCH /api/v1/x HTTP/1.1\r\nhost: x\r\n\r\n"));
    assert!(!is_mutating(b"GET /api/v1/x HTTP/1.1\r\n\r\nPOST "));
    assert!(!is_mutating(b"POST /api/v1/x/portforward HTTP/1.1\r\n\r\n"));
    assert!(!is_mutating(b"PATCH /api/v1/x?dryRun=All HTTP/1.1\r\n"));
    assert!(!is_mutating(b""));
}
