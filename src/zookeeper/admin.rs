//! An AdminServer client. Each command is one GET over a stream that the caller opened.
//! It limits the size of a response, and can stream a snapshot.
//!
//! The server reports errors as HTTP 200 with an `error` field in the JSON, or as HTTP 500 with an
//! HTML page.

use std::error::Error as _;
use std::future::pending;
use std::io;
use std::iter::successors;
use std::time::Duration;

use bytes::Bytes;
use http::Request;
use http::Response;
use http::StatusCode;
use http::header;
use http_body_util::BodyExt as _;
use http_body_util::Empty;
use hyper::body::Incoming;
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use secrecy::ExposeSecret as _;
use secrecy::SecretString;
use serde_json::Value;
use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;

use crate::ensemble::zxid::parse_hex;

/// The response size limit, the same as for four-letter words.
const MAX_RESPONSE_SIZE: usize = 8 << 20;
/// The number of characters of an unexpected body that an error quotes.
const EXCERPT_LENGTH: usize = 200;

/// An AdminServer command failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum AdminError {
    /// The command name is invalid. Nothing was sent.
    #[error("{0:?} is not a valid AdminServer command: use lower-case letters, digits and _")]
    Name(String),
    /// Nothing was sent.
    #[error("the password has a control character, which HTTP cannot carry")]
    Password,
    /// The server is starting or has no quorum.
    #[error("the server is not serving requests")]
    NotServing,
    /// The command reported an error.
    #[error("the AdminServer answered: {0}")]
    Command(String),
    /// An HTTP error. Without a quorum, `monitor` returns 500.
    #[error("the AdminServer answered HTTP {status}: {text}")]
    Status {
        /// The status code.
        status: u16,
        /// The start of the page, without tags.
        text: String,
    },
    /// The result is not JSON.
    #[error("the AdminServer's answer is not JSON")]
    Json(#[from] serde_json::Error),
    /// Not an HTTP response.
    #[error("the AdminServer's answer is not HTTP")]
    Http(#[source] hyper::Error),
    /// The connection closed without a response. The AdminServer may be disabled or require TLS.
    #[error("the AdminServer closed the connection without an answer")]
    Empty,
    /// No complete response in time.
    #[error("the AdminServer did not answer within {0:?}")]
    TimedOut(Duration),
    /// The stream failed.
    #[error("the connection to the AdminServer broke")]
    Broken(#[from] io::Error),
}

impl From<hyper::Error> for AdminError {
    fn from(error: hyper::Error) -> Self {
        let mut causes = successors(error.source(), |&it| it.source());
        match causes.find_map(|it| it.downcast_ref::<io::Error>()) {
            Some(cause) => Self::Broken(io::Error::new(cause.kind(), cause.to_string())),
            None if error.is_parse() => Self::Http(error),
            None => Self::Empty,
        }
    }
}

/// Sends `GET /commands/NAME`. Returns a JSON object with `command`, `error` (null) and the
/// requested data.
pub(crate) async fn command<S>(
    stream: S,
    name: &str,
    deadline: Duration,
) -> Result<Value, AdminError>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let (result, _) = command_with_date(stream, name, deadline).await?;
    Ok(result)
}

/// Like `command`, but also returns the server's time, to the second.
pub(crate) async fn command_with_date<S>(
    stream: S,
    name: &str,
    deadline: Duration,
) -> Result<(Value, Option<Timestamp>), AdminError>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let known = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_';
    if name.is_empty() || !name.bytes().all(known) {
        return Err(AdminError::Name(name.to_owned()));
    }
    query(stream, name, "close", deadline).await
}

/// Like `command`, but keeps the connection open for the next one.
pub(crate) async fn command_keep_alive(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    name: &'static str,
    deadline: Duration,
) -> Result<Value, AdminError> {
    let (result, _) = query(stream, name, "keep-alive", deadline).await?;
    Ok(result)
}

async fn query(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    name: &str,
    connection: &str,
    deadline: Duration,
) -> Result<(Value, Option<Timestamp>), AdminError> {
    let read = |response: Response<Incoming>| async {
        let date =
            field(&response, "date").and_then(|it| DateTimeParser::new().parse_timestamp(it).ok());
        Ok((read_result(response).await?, date))
    };
    let request = get(
        stream,
        name,
        (header::CONNECTION, connection),
        deadline,
        read,
    );
    within(deadline, Box::pin(request)).await?
}

/// Requests a snapshot and streams it to `output` (ZooKeeper 3.9: `SnapshotCommand`). Returns the
/// last zxid before the snapshot began. `user` is `NAME:PASSWORD`, and `silence` is the idle
/// timeout.
pub(crate) async fn snapshot(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    user: &SecretString,
    silence: Duration,
    output: &mut impl io::Write,
) -> Result<i64, AdminError> {
    let read = |mut response: Response<Incoming>| async move {
        let zxid =
            field(&response, "last_zxid").and_then(|it| parse_hex(it.trim_start_matches("0x")));
        let size = field(&response, "snapshot_size").and_then(|it| it.parse::<u64>().ok());
        let Some((zxid, mut left)) = zxid.zip(size) else {
            within(silence, read_result(response)).await??;
            return Err(AdminError::Command("no snapshot".to_owned()));
        };
        // The server may end the body properly after a failure, so only the size reveals a truncation.
        while 0 < left {
            let piece = within(silence, next_piece(&mut response)).await??;
            let piece = piece.ok_or(io::Error::from(io::ErrorKind::UnexpectedEof))?;
            output.write_all(&piece)?;
            left = left.saturating_sub(piece.len() as u64);
        }
        Ok(zxid.cast_signed())
    };
    let login = format!("digest {}", user.expose_secret());
    get(
        stream,
        "snapshot?streaming=true",
        (header::AUTHORIZATION, &login),
        silence,
        read,
    )
    .await
}

/// Sends one request, and drives the connection until `read` has finished with the response.
async fn get<T, F: Future<Output = Result<T, AdminError>>>(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    command: &str,
    (name, value): (header::HeaderName, &str),
    head_timeout: Duration,
    read: impl FnOnce(Response<Incoming>) -> F,
) -> Result<T, AdminError> {
    let request = Request::get(format!("/commands/{command}"))
        .header(header::HOST, "localhost")
        .header(name, value)
        .body(Empty::<Bytes>::new())
        .map_err(|_| AdminError::Password)?;
    let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    let response = sender.send_request(request);
    // The response and its body report the connection's errors.
    let drive = async {
        drop(connection.await);
        pending().await
    };
    tokio::select! {
        result = async { read(within(head_timeout, response).await??).await } => result,
        never = drive => never,
    }
}

async fn within<T>(limit: Duration, work: impl Future<Output = T>) -> Result<T, AdminError> {
    let result = tokio::time::timeout(limit, work).await;
    result.map_err(|_| AdminError::TimedOut(limit))
}

fn field<'a>(response: &'a Response<Incoming>, name: &str) -> Option<&'a str> {
    response.headers().get(name)?.to_str().ok()
}

async fn next_piece(response: &mut Response<Incoming>) -> Result<Option<Bytes>, AdminError> {
    let frame = response.body_mut().frame().await.transpose()?;
    Ok(frame.and_then(|it| it.into_data().ok()))
}

async fn read_result(mut response: Response<Incoming>) -> Result<Value, AdminError> {
    let mut body = Vec::new();
    while let Some(piece) = next_piece(&mut response).await? {
        body.extend_from_slice(&piece);
        if MAX_RESPONSE_SIZE < body.len() {
            return Err(io::Error::other("a response without an end").into());
        }
    }
    if response.status() != StatusCode::OK {
        return Err(AdminError::Status {
            status: response.status().as_u16(),
            text: excerpt(&body),
        });
    }
    let json: Value = serde_json::from_slice(&body)?;
    match json["error"].as_str() {
        None => Ok(json),
        Some(error) if error.starts_with("This ZooKeeper instance is not currently serving") => {
            Err(AdminError::NotServing)
        }
        Some(error) => Err(AdminError::Command(error.to_owned())),
    }
}

/// Returns the start of an HTML page, on one line and without tags.
fn excerpt(page: &[u8]) -> String {
    let page = String::from_utf8_lossy(page);
    let pieces = page
        .split('<')
        .map(|piece| piece.split_once('>').map_or(piece, |(_, text)| text));
    let text = pieces.collect::<Vec<_>>().join(" ");
    text.split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
        .chars()
        .take(EXCERPT_LENGTH)
        .collect()
}

#[cfg(test)]
mod tests;
