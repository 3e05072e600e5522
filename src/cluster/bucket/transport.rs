//! Sends the S3 requests of `object_store`, using the same HTTP client, proxy rules and TLS as for
//! the API server. Holds the S3 request timeout and the message for a bucket in another region.

use std::sync::Arc;
use std::sync::Mutex;
use std::sync::PoisonError;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use http::Response;
use http::StatusCode;
use http::Uri;
use http::header::AUTHORIZATION;
use http_body_util::BodyExt as _;
use kube::Client;
use kube::client::Body;
use object_store::ClientOptions;
use object_store::client::HttpClient;
use object_store::client::HttpConnector;
use object_store::client::HttpError;
use object_store::client::HttpErrorKind;
use object_store::client::HttpRequest;
use object_store::client::HttpResponse;
use object_store::client::HttpService;
use tower::BoxError;

use crate::cluster::api_client::client::certificates;
use crate::cluster::api_client::client::client_for;
use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::local_config_files;
use crate::cluster::bucket::credential_provider::Provider;

/// The request timeout, long enough for one part over a slow connection.
const DEADLINE: Duration = Duration::from_secs(120);

/// The HTTP transport for S3 and the credential providers.
#[derive(Clone)]
pub(super) struct Transport {
    env: Env,
    authority: Option<Vec<Vec<u8>>>,
    provider: Provider,
    /// The most recently used server and its connection pool.
    last: Arc<Mutex<Option<(String, Client)>>>,
}

impl Transport {
    /// `authority` is the path of a CA bundle.
    pub(super) fn new(
        env: Env,
        authority: Option<&str>,
        provider: Provider,
    ) -> Result<Self, String> {
        let read = |path| {
            let pem = local_config_files::bytes(path).map_err(|why| why.to_string());
            let all = pem.and_then(|pem| certificates(&pem));
            all.map_err(|why| format!("cannot read the CA bundle {path}: {why}"))
        };
        Ok(Self {
            env,
            authority: authority.map(read).transpose()?,
            provider,
            last: Arc::default(),
        })
    }

    fn client(&self, uri: &Uri) -> Result<Client, BoxError> {
        let server = format!("{:?} {:?}", uri.scheme(), uri.authority());
        let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        let client = match last.take().filter(|(known, _)| *known == server) {
            Some((_, client)) => client,
            None => client_for(uri, self.authority.clone(), &self.env)?,
        };
        Ok(last.insert((server, client)).1.clone())
    }

    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, BoxError> {
        let (mut head, body) = request.into_parts();
        if let Provider::Container { url, token } = &self.provider
            && *url == head.uri
        {
            head.headers.remove(AUTHORIZATION);
            head.headers
                .extend(token.clone().map(|it| (AUTHORIZATION, it)));
        }
        let (client, body) = (self.client(&head.uri)?, body.collect().await?.to_bytes());
        let request = http::Request::from_parts(head, Body::from(body));
        let (head, body) = client.send(request).await?.into_parts();
        let mut body = body.collect_bytes().await?;
        if !head.status.is_success() {
            body = reason(&body);
        }
        Ok(Response::from_parts(head, body.into()))
    }

    async fn send_with_deadline(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let host = request.uri().host().unwrap_or_default().to_owned();
        let deadline = match &self.provider {
            Provider::Metadata { url, timeout } if url.authority() == request.uri().authority() => {
                *timeout
            }
            _ => DEADLINE,
        };
        let why = match tokio::time::timeout(deadline, self.send(request)).await {
            Ok(Ok(response)) => return check_region(response),
            Ok(Err(error)) => std::iter::successors(error.source(), |it| it.source())
                .last()
                .map_or_else(|| error.to_string(), ToString::to_string),
            Err(_) => format!("no answer within {deadline:?}"),
        };
        let why = format!("cannot reach {host}: {why}");
        Err(HttpError::new_boxed(HttpErrorKind::Request, why.into()))
    }
}

/// S3 answers a request to the wrong region with a redirect that has no location, but names the right region.
fn check_region(response: HttpResponse) -> Result<HttpResponse, HttpError> {
    let region = response.headers().get("x-amz-bucket-region");
    let is_name = |it: &&str| it.chars().all(|it| it.is_ascii_alphanumeric() || it == '-');
    match region.and_then(|it| it.to_str().ok()).filter(is_name) {
        Some(region) if response.status() == StatusCode::MOVED_PERMANENTLY => {
            let why = format!("the bucket is in another region: set AWS_REGION={region}");
            Err(HttpError::new_boxed(HttpErrorKind::Unknown, why.into()))
        }
        _ => Ok(response),
    }
}

/// Extracts the code and message of an error response. The rest may echo the request, including a
/// session token.
fn reason(body: &[u8]) -> Bytes {
    let text = String::from_utf8_lossy(body);
    let part = |tag| {
        let (_, rest) = text.split_once(tag)?;
        Some(rest.split_once('<')?.0)
    };
    let parts: Vec<&str> = ["<Code>", "<Message>"]
        .into_iter()
        .filter_map(part)
        .collect();
    let quotes = [
        ("&#34;", "\""),
        ("&quot;", "\""),
        ("&#39;", "'"),
        ("&apos;", "'"),
    ];
    let plain = |text: String, (entity, sign)| text.replace(entity, sign);
    quotes.into_iter().fold(parts.join(": "), plain).into()
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

impl HttpService for Transport {
    fn call<'a, 'b>(
        &'a self,
        request: HttpRequest,
    ) -> BoxFuture<'b, Result<HttpResponse, HttpError>>
    where
        'a: 'b,
    {
        Box::pin(self.send_with_deadline(request))
    }
}

/// Omits the environment, which contains keys.
impl std::fmt::Debug for Transport {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Transport")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_does_not_repeat_the_token() {
        let said = b"<Error><Code>ExpiredToken</Code><Message>It has expired.</Message>\
            <Token-0>s3cret</Token-0></Error>";
        assert_eq!(reason(said), "ExpiredToken: It has expired.");
        assert_eq!(reason(b"<html>s3cret</html>"), "");
    }
}
