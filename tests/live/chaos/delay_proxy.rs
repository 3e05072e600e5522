//! A proxy that delays some mutating API requests by up to 30 s. They are delivered even if the
//! client has exited.

use std::sync::Arc;
use std::sync::Mutex;

use crate::harness::api_proxy::ApiProxy;
use crate::harness::api_proxy::Interceptor;
use crate::harness::random::Rng;

/// The percentage of requests to delay.
const HELD: u64 = 15;

/// The mutating HTTP methods.
const CHANGES: [&[u8]; 3] = [b"DELETE ", b"PATCH ", b"POST "];

/// Delays requests at random.
struct Slow(Mutex<Rng>);

/// Starts a delaying proxy.
pub(crate) fn slow(chance: Rng) -> ApiProxy {
    ApiProxy::open(Arc::new(Slow(Mutex::new(chance))))
}

impl Interceptor for Slow {
    fn asked(&self, bytes: &[u8]) -> bool {
        let held = self.held(bytes);
        let is_held = held.is_some();
        if let Some(mut chance) = held {
            chance.sleep_between(1, 30);
        }
        is_held
    }
}

impl Slow {
    /// If the request is to be delayed, returns a generator for the delay, so that no lock is held
    /// while sleeping.
    fn held(&self, bytes: &[u8]) -> Option<Rng> {
        if !may_be_late(bytes) {
            return None;
        }
        let mut chance = self.0.lock().unwrap();
        (chance.below(100) < HELD).then(|| chance.fork())
    }
}

/// Whether the request is mutating. Port-forwards, access reviews and dry runs are not.
fn may_be_late(bytes: &[u8]) -> bool {
    let line = bytes.split(|byte| *byte == b'\n').next();
    let line = line.unwrap_or_default();
    let changes = CHANGES.iter().any(|method| line.starts_with(method));
    let line = String::from_utf8_lossy(line);
    let only_asks = ["portforward", "selfsubject", "dryRun="];
    changes && !only_asks.iter().any(|word| line.contains(word))
}

#[test]
fn only_writes_are_delayed() {
    assert!(may_be_late(b"PATCH /api/v1/x HTTP/1.1\r\nhost: x\r\n\r\n"));
    assert!(!may_be_late(b"GET /api/v1/x HTTP/1.1\r\n\r\nPOST "));
    assert!(!may_be_late(b"POST /api/v1/x/portforward HTTP/1.1\r\n\r\n"));
    assert!(!may_be_late(b"PATCH /api/v1/x?dryRun=All HTTP/1.1\r\n"));
    assert!(!may_be_late(b""));
}
