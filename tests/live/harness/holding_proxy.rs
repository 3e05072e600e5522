//! An API server proxy that holds one request until the test releases it.

use std::sync::Arc;
use std::sync::Condvar;
use std::sync::Mutex;

use crate::harness::api_proxy::ApiProxy;
use crate::harness::api_proxy::Interceptor;
use crate::harness::subprocess::await_until;

/// The state of the held request.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Held {
    Awaited,
    Caught,
    Released,
    /// It was forwarded, and got this status.
    Answered(u16),
}

pub(crate) struct HoldingProxy {
    passage: ApiProxy,
    holder: Arc<Holder>,
}

/// Holds the first request whose line begins with the first of these words and contains the second.
struct Holder {
    words: [&'static str; 2],
    held: Mutex<Held>,
    changed: Condvar,
}

impl HoldingProxy {
    /// Holds the first request with this method whose line contains `name`.
    pub(crate) fn holding(method: &'static str, name: &'static str) -> Self {
        let holder = Arc::new(Holder {
            words: [method, name],
            held: Mutex::new(Held::Awaited),
            changed: Condvar::new(),
        });
        Self {
            passage: ApiProxy::open(holder.clone()),
            holder,
        }
    }

    /// A kubeconfig that points at the proxy.
    pub(crate) fn kubeconfig(&self) -> &str {
        self.passage.kubeconfig()
    }

    /// Waits until it holds the request.
    #[track_caller]
    pub(crate) fn await_caught(&self) {
        await_until("the request is held", || self.is_caught());
    }

    pub(crate) fn is_caught(&self) -> bool {
        *self.holder.held.lock().unwrap() == Held::Caught
    }

    /// Forwards the request, and returns the response's status.
    #[track_caller]
    pub(crate) fn release(&self) -> u16 {
        *self.holder.held.lock().unwrap() = Held::Released;
        self.holder.changed.notify_all();
        let mut status = 0;
        await_until("the late request is answered", || {
            if let Held::Answered(code) = *self.holder.held.lock().unwrap() {
                status = code;
            }
            status != 0
        });
        status
    }
}

impl Interceptor for Holder {
    fn asked(&self, bytes: &[u8]) -> bool {
        self.is_it(bytes) && self.hold()
    }

    /// `HTTP/1.1 409 Conflict`
    fn answered(&self, bytes: &[u8]) {
        let text = String::from_utf8_lossy(bytes);
        let status = text
            .strip_prefix("HTTP/1.1 ")
            .and_then(|rest| rest.get(..3));
        if let Some(code) = status.and_then(|code| code.parse().ok()) {
            *self.held.lock().unwrap() = Held::Answered(code);
        }
    }
}

impl Holder {
    fn is_it(&self, bytes: &[u8]) -> bool {
        let [method, name] = self.words;
        let text = String::from_utf8_lossy(bytes);
        let line = text.lines().next().unwrap_or_default();
        line.starts_with(method) && line.contains(name)
    }

    /// Blocks the first matching request until it is released.
    fn hold(&self) -> bool {
        let mut now = self.held.lock().unwrap();
        if *now != Held::Awaited {
            return false;
        }
        *now = Held::Caught;
        while *now == Held::Caught {
            now = self.changed.wait(now).unwrap();
        }
        true
    }
}
