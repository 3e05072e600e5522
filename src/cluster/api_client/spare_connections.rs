//! Opens connections to a distant API server before they are needed. Each concurrent request needs its
//! own and each port-forward uses one up, and a new one costs two round trips for TCP and TLS.

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::sync::PoisonError;
use std::task::Context;
use std::task::Poll;
use std::time::Duration;

use futures::future::BoxFuture;
use http::Uri;
use tokio::task::JoinHandle;
use tokio::time::Instant;
use tokio::time::timeout;
use tower::Service;
use tower::ServiceExt as _;

/// A server that completes the handshakes within this time gets no spare connections.
const NEARBY: Duration = Duration::from_millis(30);

/// Enough for the port-forwards to five servers, and one request beside them.
const SPARES: usize = 6;

/// Nothing notices if the server closes a spare connection, so an older one is not used.
const MAX_AGE: Duration = Duration::from_secs(3);

type Spare<C> = (Instant, JoinHandle<Option<<C as Service<Uri>>::Response>>);

/// A connector for one server.
#[derive(Clone)]
pub(super) struct SpareConnections<C: Service<Uri>> {
    connector: C,
    count: usize,
    spares: Arc<Mutex<VecDeque<Spare<C>>>>,
}

impl<C> SpareConnections<C>
where
    C: Service<Uri, Response: Send, Future: Send, Error: Send> + Clone + Send + Sync + 'static,
{
    pub(super) fn new(connector: C, is_enabled: bool) -> Self {
        Self {
            connector,
            count: if is_enabled { SPARES } else { 0 },
            spares: Arc::default(),
        }
    }

    async fn connect(self, server: Uri) -> Result<C::Response, C::Error> {
        let spare = self.fresh_spares().pop_front();
        if let Some((_, opening)) = spare {
            self.replenish(&server);
            if let Ok(Some(connection)) = opening.await {
                return Ok(connection);
            }
        }
        let mut opening = pin!(self.connector.clone().oneshot(server.clone()));
        if let Ok(result) = timeout(NEARBY, &mut opening).await {
            return result;
        }
        self.replenish(&server);
        opening.await
    }

    fn replenish(&self, server: &Uri) {
        self.fresh_spares().resize_with(self.count, || {
            let opening = timeout(MAX_AGE, self.connector.clone().oneshot(server.clone()));
            (
                Instant::now(),
                tokio::spawn(async { opening.await.ok()?.ok() }),
            )
        });
    }

    fn fresh_spares(&self) -> MutexGuard<'_, VecDeque<Spare<C>>> {
        let mut spares = self.spares.lock().unwrap_or_else(PoisonError::into_inner);
        spares.retain(|(began, _)| began.elapsed() < MAX_AGE);
        spares
    }
}

impl<C> Service<Uri> for SpareConnections<C>
where
    C: Service<Uri, Response: Send, Future: Send, Error: Send> + Clone + Send + Sync + 'static,
{
    type Response = C::Response;
    type Error = C::Error;
    type Future = BoxFuture<'static, Result<C::Response, C::Error>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), C::Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, server: Uri) -> Self::Future {
        Box::pin(self.clone().connect(server))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicUsize;
    use std::sync::atomic::Ordering;

    use tokio::time::sleep;

    use super::*;

    /// Connects twice. Returns the second connection's number and the milliseconds that it took.
    async fn second(handshake: u64, pause: u64, failing: usize) -> (usize, u128) {
        let opened = Arc::new(AtomicUsize::new(1));
        let connector = tower::service_fn(move |_: Uri| {
            let number = opened.fetch_add(1, Ordering::Relaxed);
            async move {
                sleep(Duration::from_millis(handshake)).await;
                (number != failing).then_some(number).ok_or(())
            }
        });
        let mut spares = SpareConnections::new(connector, true);
        spares.call(Uri::default()).await.unwrap();
        sleep(Duration::from_millis(pause)).await;
        let began = Instant::now();
        (
            spares.call(Uri::default()).await.unwrap(),
            began.elapsed().as_millis(),
        )
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_distant_server_gets_spare_connections() {
        assert_eq!(second(200, 100, 0).await, (2, 0));
        assert_eq!(second(10, 100, 0).await, (2, 10));
    }

    #[tokio::test(start_paused = true)]
    async fn an_old_or_failed_spare_is_replaced() {
        assert_eq!(second(200, 3000, 0).await, (2 + SPARES, 200));
        assert_eq!(second(200, 100, 2).await, (2 + SPARES, 200));
    }
}
