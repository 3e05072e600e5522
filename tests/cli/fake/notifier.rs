//! Wakes tests that wait for a fake to receive a request.

use std::sync::Arc;

use tokio::sync::Notify;

/// Notified after each request. Clones share their state.
#[derive(Clone, Default)]
pub(crate) struct Notifier(Arc<Notify>);

impl Notifier {
    pub(crate) fn notify(&self) {
        self.0.notify_waiters();
    }

    /// Waits until the condition holds, checking it after each notification.
    pub(crate) async fn until(&self, so: impl Fn() -> bool) {
        loop {
            // Register before checking, so that no notification is missed.
            let mut rung = std::pin::pin!(self.0.notified());
            rung.as_mut().enable();
            if so() {
                return;
            }
            rung.await;
        }
    }
}
