//! An AdminServer client. Each command is one GET over a stream that the caller opened.
//!
//! The server reports errors as HTTP 200 with an `error` field in the JSON, or as HTTP 500 with an
//! HTML page.

use std::io;
use std::time::Duration;

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use secrecy::ExposeSecret as _;
use secrecy::SecretString;
use serde_json::Value;
use tokio::io::AsyncRead;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWrite;
use tokio::io::AsyncWriteExt as _;

use crate::ensemble::zxid::parse_hex;
use crate::zookeeper::http_response_parser::NotHttp;
use crate::zookeeper::http_response_parser::Response;
use crate::zookeeper::http_response_parser::head;
use crate::zookeeper::http_response_parser::response;

/// The response size limit, the same as for four-letter words.
const MAX_RESPONSE_SIZE: usize = 8 << 20;
/// The read buffer size for snapshots.
const BUFFER_SIZE: usize = 64 << 10;
/// The number of characters of an unexpected body that an error quotes.
const EXCERPT_LENGTH: usize = 200;

/// An AdminServer command failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum AdminError {
    /// The command name is invalid. Nothing was sent.
    #[error("{0:?} is not a valid AdminServer command: use lower-case letters, digits and _")]
    Name(String),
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
    #[error(transparent)]
    Http(#[from] NotHttp),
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
    mut stream: S,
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
    let getting = get(&mut stream, name, "close");
    let response = tokio::time::timeout(deadline, getting)
        .await
        .map_err(|_| AdminError::TimedOut(deadline))??;
    let date = response.date.as_deref();
    let date = date.and_then(|date| DateTimeParser::new().parse_timestamp(date).ok());
    Ok((parse_result(response)?, date))
}

/// Like `command`, but keeps the connection open for the next one.
pub(crate) async fn command_keep_alive(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    name: &'static str,
    deadline: Duration,
) -> Result<Value, AdminError> {
    let response = tokio::time::timeout(deadline, get(stream, name, "keep-alive")).await;
    parse_result(response.map_err(|_| AdminError::TimedOut(deadline))??)
}

async fn get<S>(stream: &mut S, name: &str, connection: &str) -> Result<Response, AdminError>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let request = format!(
        "GET /commands/{name} HTTP/1.1\r\nHost: localhost\r\nConnection: {connection}\r\n\r\n"
    );
    stream.write_all(request.as_bytes()).await?;
    stream.flush().await?;
    read(stream, Vec::new()).await
}

/// Reads the rest of a response that starts with `bytes`.
async fn read(
    stream: &mut (impl AsyncRead + Unpin),
    mut bytes: Vec<u8>,
) -> Result<Response, AdminError> {
    let mut ended = false;
    loop {
        match response(&bytes, ended) {
            _ if ended && bytes.is_empty() => return Err(AdminError::Empty),
            Ok(Some(response)) => return Ok(response),
            Ok(None) if bytes.len() < MAX_RESPONSE_SIZE => {}
            Ok(None) => return Err(io::Error::other("a response without an end").into()),
            Err(error) => return Err(error.into()),
        }
        ended = stream.read_buf(&mut bytes).await? == 0;
    }
}

/// Requests a snapshot and streams it to `output` (ZooKeeper 3.9: `SnapshotCommand`). Returns the
/// last zxid before the snapshot began. `user` is `NAME:PASSWORD`, and `silence` is the idle
/// timeout.
pub(crate) async fn snapshot(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    user: &SecretString,
    silence: Duration,
    output: &mut impl io::Write,
) -> Result<i64, AdminError> {
    // HTTP/1.0 rules out a chunked response.
    let request = format!(
        "GET /commands/snapshot?streaming=true HTTP/1.0\r\nAuthorization: digest {}\r\n\r\n",
        user.expose_secret()
    );
    stream.write_all(request.as_bytes()).await?;
    stream.flush().await?;
    let late = |_| AdminError::TimedOut(silence);
    let began = tokio::time::timeout(silence, read_snapshot_head(&mut stream)).await;
    let (zxid, mut left, mut piece) = began.map_err(late)??;
    loop {
        output.write_all(&piece)?;
        left = left.saturating_sub(piece.len() as u64);
        if left == 0 {
            return Ok(zxid);
        }
        piece.clear();
        piece.reserve(BUFFER_SIZE);
        let count = tokio::time::timeout(silence, stream.read_buf(&mut piece)).await;
        if count.map_err(late)?? == 0 {
            return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
        }
    }
}

/// Reads the response head, and returns the snapshot's zxid, size and first bytes. Only the size
/// can reveal a truncated transfer.
async fn read_snapshot_head(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<(i64, u64, Vec<u8>), AdminError> {
    let mut bytes = Vec::new();
    while head(&bytes)?.is_none()
        && bytes.len() < BUFFER_SIZE
        && 0 < stream.read_buf(&mut bytes).await?
    {}
    let told = head(&bytes)?.and_then(|(head, first)| {
        let zxid = parse_hex(head.field("last_zxid")?.trim_start_matches("0x"))?.cast_signed();
        Some((
            zxid,
            head.field("snapshot_size")?.parse().ok()?,
            first.to_vec(),
        ))
    });
    if let Some(told) = told {
        return Ok(told);
    }
    parse_result(read(stream, bytes).await?)?;
    Err(AdminError::Command("no snapshot".to_owned()))
}

fn parse_result(response: Response) -> Result<Value, AdminError> {
    let Response { status, body, .. } = response;
    if status != 200 {
        return Err(AdminError::Status {
            status,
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
