//! Sends API requests with a deadline and bounded retries, and collects their warnings. Holds the
//! default of `--request-timeout`, the retry limits and the backoff.
//!
//! Every request of the [`kube::Client`] passes through [`Sender::send`].

use http::request::Parts;
use std::error::Error as _;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use http::HeaderMap;
use http::Method;
use http::Request;
use http::Response;
use http::StatusCode;
use http::header::AUTHORIZATION;
use http::header::RETRY_AFTER;
use http::header::UPGRADE;
use hyper_util::client::legacy::connect::capture_connection;
use kube::client::Body;
use tokio::time::Instant;
use tower::BoxError;

use crate::cluster::api_client::token_refresh::Login;
use crate::cluster::api_client::warnings::Warnings;
use crate::cluster::fault::Fault;
use crate::cluster::fault::api_status;
use crate::cluster::fault::connection;

/// The default for `--request-timeout`. kubectl has none, and hangs for minutes if packets are
/// dropped. It is longer than the API server's 10 s timeout for webhooks.
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The number of retries of a GET. The backoff adds up to 1.4 s.
const RETRIES: u32 = 3;

/// The number of retries of a throttled request, as in client-go.
const THROTTLED_RETRIES: u32 = 10;

/// The delay before the first retry, doubled each time. client-go waits a constant 1 s, from
/// `Retry-After`.
const INITIAL_BACKOFF: Duration = Duration::from_millis(200);

/// Sends requests over one transport.
#[derive(Clone)]
pub struct Sender {
    /// The bare connection pool, without middleware.
    pub transport: kube::Client,
    /// Host and port, for errors.
    pub server: Arc<str>,
    /// The timeout of a request including its retries, or of a stream until it starts. `None`
    /// disables it.
    pub deadline: Option<Duration>,
    /// Collects the API server's warnings.
    pub warnings: Warnings,
    /// The token source, if a credential plugin is used.
    pub login: Option<Arc<Login>>,
}

impl Sender {
    /// Sends one request.
    ///
    /// A throttled request was not processed, so it is repeated after `Retry-After` whatever its
    /// method. A GET is also repeated after a 503 or 504. No wait exceeds the deadline.
    /// Errors are of type [`Fault`].
    pub async fn send(self, request: Request<Body>) -> Result<Response<Body>, BoxError> {
        let Some(after) = self.deadline else {
            return Ok(self.send_with_retries(request, None).await?);
        };
        let until = Instant::now() + after;
        match tokio::time::timeout_at(until, self.send_with_retries(request, Some(until))).await {
            Ok(response) => Ok(response?),
            Err(_) => Err(Fault::TimedOut {
                server: self.server.to_string(),
                after,
            }
            .into()),
        }
    }

    async fn send_with_retries(
        &self,
        request: Request<Body>,
        until: Option<Instant>,
    ) -> Result<Response<Body>, Fault> {
        let (head, body) = request.into_parts();
        let body = body
            .collect_bytes()
            .await
            .map_err(|error| self.connection_fault(&error))?;
        let mut attempt = 0;
        loop {
            let request = Request::from_parts(head.clone(), Body::from(body.clone()));
            let response = self.send_once(request).await?;
            let wait = retry_delay(&head, &response, attempt);
            match wait.filter(|wait| until.is_none_or(|until| Instant::now() + *wait < until)) {
                Some(wait) => tokio::time::sleep(wait).await,
                None => return Ok(response),
            }
            attempt += 1;
        }
    }

    async fn send_once(&self, mut request: Request<Body>) -> Result<Response<Body>, Fault> {
        if let Some(login) = &self.login {
            request
                .headers_mut()
                .insert(AUTHORIZATION, login.header().await?);
        }
        let stream = is_stream(&request);
        let (line, start) = (
            format!("{} {}", request.method(), request.uri()),
            Instant::now(),
        );
        let sent = if request.headers().contains_key(UPGRADE) {
            self.upgrade(request).await
        } else {
            self.transport.send(request).await
        };
        let response = sent.map_err(|error| self.connection_fault(&error))?;
        let (status, took) = (response.status(), start.elapsed().as_millis());
        tracing::debug!("{line} {status} in {took} milliseconds");
        self.warnings.record(response.headers());
        if stream {
            Ok(response)
        } else {
            self.buffer_body(response).await
        }
    }

    /// Sends an upgrade as the last request of its connection. When a kubelet refuses one, the API server passes the answer on
    /// and hangs up without `Connection: close` (apimachinery, `UpgradeAwareHandler.tryUpgrade`): a next request would be lost.
    async fn upgrade(&self, mut request: Request<Body>) -> kube::Result<Response<Body>> {
        let captured = capture_connection(&mut request);
        let mut sending = pin!(self.transport.send(request));
        // Poison on every poll: before the connection returns to the pool, and also if hyper
        // switches to another one.
        poll_fn(|context| {
            let sent = sending.as_mut().poll(context);
            if let Some(connection) = &*captured.connection_metadata() {
                connection.poison();
            }
            sent
        })
        .await
    }

    /// Buffers the response body, so that the deadline covers it too.
    async fn buffer_body(&self, response: Response<Body>) -> Result<Response<Body>, Fault> {
        let (mut head, body) = response.into_parts();
        let bytes = body
            .collect_bytes()
            .await
            .map_err(|error| self.connection_fault(&error))?;
        // Waiting a few seconds does not change a disruption budget.
        if head.status == StatusCode::TOO_MANY_REQUESTS
            && let Ok(status) = serde_json::from_slice(&bytes)
            && matches!(
                api_status::fault(status),
                Fault::TooManyRequests { budget: true, .. }
            )
        {
            head.headers.remove(RETRY_AFTER);
        }
        Ok(Response::from_parts(head, Body::from(bytes)))
    }

    fn connection_fault(&self, error: &kube::Error) -> Fault {
        // Skip kube's uninformative `ServiceError: …` wrapper.
        connection::fault(&self.server, error.source().unwrap_or(error))
    }
}

/// Returns the delay before a retry, or `None` if the response is final.
fn retry_delay(request: &Parts, response: &Response<Body>, attempt: u32) -> Option<Duration> {
    let only_reads = request.method == Method::GET && !request.headers.contains_key(UPGRADE);
    match (response.status(), retry_after(response.headers())) {
        (StatusCode::TOO_MANY_REQUESTS, Some(wait)) => {
            (attempt < THROTTLED_RETRIES).then_some(wait)
        }
        (
            StatusCode::TOO_MANY_REQUESTS
            | StatusCode::SERVICE_UNAVAILABLE
            | StatusCode::GATEWAY_TIMEOUT,
            wait,
        ) if only_reads && attempt < RETRIES => {
            Some(wait.unwrap_or(INITIAL_BACKOFF * 2u32.pow(attempt)))
        }
        _ => None,
    }
}

fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let seconds = headers.get(RETRY_AFTER)?.to_str().ok()?.parse().ok()?;
    Some(Duration::from_secs(seconds))
}

/// Whether the response is streamed: a WebSocket, a watch or a log.
fn is_stream(request: &Request<Body>) -> bool {
    let query = request.uri().query().unwrap_or_default();
    let streams = |pair: &str| {
        matches!(
            pair,
            "watch=true" | "watch=1" | "follow=true" | "timestamps=true"
        )
    };
    request.headers().contains_key(UPGRADE) || query.split('&').any(streams)
}

#[cfg(test)]
mod tests;
