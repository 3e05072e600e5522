//! Opens connections to a distant API server before they are needed. Each concurrent request needs
//! its own and each port-forward uses one up, and a new one costs two round trips for TCP and TLS.
//! Holds the latency threshold, and the number and maximum age of the spare connections.

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::sync::PoisonError;
use std::task::Context;
use std::task::Poll;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use http::Uri;
use hyper_util::rt::TokioIo;
use tokio::io::AsyncRead;
use tokio::io::AsyncReadExt as _;
use tokio::task::JoinHandle;
use tokio::time::Instant;
use tokio::time::sleep;
use tokio::time::timeout;
use tower::Service;
use tower::ServiceExt as _;

/// A server that completes the handshakes within this time gets no spare connections.
const NEARBY: Duration = Duration::from_millis(30);

/// Enough for the port-forwards to five servers, and one request beside them.
const SPARES: usize = 6;

/// A spare connection is closed after this time, well before a server would close it.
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
    TokioIo<C::Response>: AsyncRead + Unpin,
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
                // An open connection has nothing to read before the first request.
                let mut connection = TokioIo::new(connection);
                if connection.read_u8().now_or_never().is_none() {
                    return Ok(connection.into_inner());
                }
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
            let opening = self.connector.clone().oneshot(server.clone());
            (Instant::now(), tokio::spawn(opening.map(Result::ok)))
        });
        let pool = self.clone();
        tokio::spawn(sleep(MAX_AGE).map(move |()| drop(pool.fresh_spares())));
    }

    fn fresh_spares(&self) -> MutexGuard<'_, VecDeque<Spare<C>>> {
        let mut spares = self.spares.lock().unwrap_or_else(PoisonError::into_inner);
        let expired = spares.partition_point(|(began, _)| MAX_AGE <= began.elapsed());
        for (_, opening) in spares.drain(..expired) {
            opening.abort();
        }
        spares
    }
}

impl<C> Service<Uri> for SpareConnections<C>
where
    C: Service<Uri, Response: Send, Future: Send, Error: Send> + Clone + Send + Sync + 'static,
    TokioIo<C::Response>: AsyncRead + Unpin,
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
    use tokio::io::DuplexStream;

    use super::*;

    /// Returns the milliseconds that a second connection takes after a pause. `meanwhile` gets the
    /// server's ends of all connections so far.
    async fn second(handshake: u64, pause: u64, meanwhile: fn(&mut Vec<DuplexStream>)) -> u128 {
        let accepted = Arc::new(Mutex::new(Vec::new()));
        let server = accepted.clone();
        let connector = tower::service_fn(move |_: Uri| {
            let (near, far) = tokio::io::duplex(1);
            server.lock().unwrap().push(far);
            sleep(Duration::from_millis(handshake)).map(|()| Ok::<_, ()>(TokioIo::new(near)))
        });
        let mut spares = SpareConnections::new(connector, true);
        spares.call(Uri::default()).await.unwrap();
        sleep(Duration::from_millis(pause)).await;
        meanwhile(&mut accepted.lock().unwrap());
        let began = Instant::now();
        spares.call(Uri::default()).await.unwrap();
        began.elapsed().as_millis()
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_distant_server_gets_spare_connections() {
        assert_eq!(
            second(200, 100, |it| assert_eq!(it.len(), 1 + SPARES)).await,
            0
        );
        assert_eq!(second(10, 100, |it| assert_eq!(it.len(), 1)).await, 10);
    }

    #[tokio::test(start_paused = true)]
    async fn a_spare_that_the_server_has_closed_is_not_used() {
        assert_eq!(second(200, 100, Vec::clear).await, 200);
    }

    #[tokio::test(start_paused = true)]
    async fn old_spares_are_closed() {
        let assert_closed = |all: &mut Vec<DuplexStream>| {
            assert!(
                all.iter_mut()
                    .all(|it| it.read_u8().now_or_never().is_some())
            );
        };
        assert_eq!(second(200, 3000, assert_closed).await, 200);
    }
}
