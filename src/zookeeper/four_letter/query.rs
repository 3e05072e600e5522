//! Sends a four-letter word and reads the response, over a stream that the caller opened.
//! It holds the response size limit, the wait for more of a response, and the errors.

use std::io;
use std::time::Duration;

use futures::FutureExt as _;
use tokio::io::AsyncRead;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWrite;
use tokio::io::AsyncWriteExt as _;
use tokio::task::unconstrained;
use tokio::time::timeout;

use crate::zookeeper::four_letter::response_end::is_complete;
use crate::zookeeper::four_letter::response_end::is_not_serving;
use crate::zookeeper::four_letter::response_end::is_not_whitelisted;
use crate::zookeeper::four_letter::response_end::may_grow;
use crate::zookeeper::four_letter::word::Word;

/// The response size limit. `mntr` grows with the number of top-level znodes (2,043 lines are 69
/// KB), `dump` and `wchc` with the number of sessions and watches. Larger responses are not useful.
pub(crate) const MAX_RESPONSE_SIZE: usize = 8 << 20;

/// The read size in bytes. After each read, the whole response is checked for completeness.
const READ: usize = 16 << 10;

/// The time to wait for more of a response that may still grow. Servers write a response at once,
/// so this can replace the one-second wait for the end of the stream.
const SETTLE: Duration = Duration::from_millis(30);

/// The reason why a server gave no usable response. Each describes the server, not a failure of the
/// plugin.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum QueryError {
    /// Nothing listens on the port.
    #[error("the connection was refused")]
    Refused(String),
    /// The server closed the connection without a response: maxClientCnxns is reached, the port
    /// uses TLS, or the word is unknown. This is also the normal response to `hash` before the
    /// 128th transaction.
    #[error("the server closed the connection without an answer")]
    Empty,
    /// The server is starting or has no quorum.
    #[error("the server is not serving requests")]
    NotServing,
    /// `4lw.commands.whitelist` does not have the word.
    #[error("the word is not in the server's 4lw.commands.whitelist")]
    NotWhitelisted,
    /// No complete response arrived in time.
    #[error("no answer in time")]
    TimedOut,
    /// The stream failed, or the response is too large.
    #[error("the connection broke: {0}")]
    Broken(String),
}

/// Sends `word`, and reads until the response is recognizably complete or the stream ends.
pub(crate) async fn query_word<S>(
    stream: S,
    word: Word,
    deadline: Duration,
) -> Result<Vec<u8>, QueryError>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    query_until(stream, word, deadline, |_| false).await
}

/// Like `query_word`, but also stops when `done` accepts the bytes received so far.
pub(crate) async fn query_until<S>(
    mut stream: S,
    word: Word,
    deadline: Duration,
    done: impl Fn(&[u8]) -> bool,
) -> Result<Vec<u8>, QueryError>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    with_deadline(deadline, exchange(&mut stream, word, done, false)).await
}

/// Sends `word` without waiting for the response to settle. Unless it is delayed in transit, the
/// rest arrives before the response to a later query, and `finish_query` collects it.
pub(crate) async fn begin_query<S>(
    stream: &mut S,
    word: Word,
    deadline: Duration,
) -> Result<Vec<u8>, QueryError>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let complete = |answer: &[u8]| is_complete(word, answer);
    with_deadline(deadline, exchange(stream, word, complete, true)).await
}

/// Appends the bytes that have arrived since `answer` was read. Returns `None` if the response is
/// still incomplete.
pub(crate) fn finish_query(
    stream: &mut (impl AsyncRead + Unpin),
    word: Word,
    mut answer: Vec<u8>,
) -> Option<Vec<u8>> {
    // A timeout of zero would wait for the next tick of the timer.
    while let Some(Ok(1..)) = unconstrained(read_some(stream, &mut answer)).now_or_never() {}
    is_complete(word, &answer).then_some(answer)
}

async fn with_deadline(
    deadline: Duration,
    asking: impl Future<Output = io::Result<Vec<u8>>>,
) -> Result<Vec<u8>, QueryError> {
    let answer = timeout(deadline, asking)
        .await
        .map_err(|_| QueryError::TimedOut)?;
    classify_response(answer.map_err(|error| classify_io_error(&error))?)
}

/// Sends exactly four bytes, because an unread byte can turn the server's close into a reset. A
/// pause ends a complete response, and with `pauses` any non-empty response.
async fn exchange<S>(
    stream: &mut S,
    word: Word,
    done: impl Fn(&[u8]) -> bool,
    pauses: bool,
) -> io::Result<Vec<u8>>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    stream.write_all(word.as_str().as_bytes()).await?;
    stream.flush().await?;
    let mut answer = Vec::new();
    loop {
        let complete = is_complete(word, &answer);
        if done(&answer) || complete && !may_grow(word, &answer) {
            return Ok(answer);
        }
        let may_end = complete || pauses && !answer.is_empty();
        let patience = if may_end { SETTLE } else { Duration::MAX };
        let more = timeout(patience, read_some(stream, &mut answer)).await;
        match more {
            Ok(Ok(1..)) => {}
            Ok(Err(error)) if !is_close(&error) || !answer.is_empty() => return Err(error),
            // A reset before the response or a pause after it counts as the end of the stream.
            _ => return Ok(answer),
        }
    }
}

/// Whether the server had closed the connection before the word arrived.
fn is_close(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::ConnectionReset
}

async fn read_some(
    stream: &mut (impl AsyncRead + Unpin),
    answer: &mut Vec<u8>,
) -> io::Result<usize> {
    if MAX_RESPONSE_SIZE <= answer.len() {
        let why = format!("an answer of more than {MAX_RESPONSE_SIZE} bytes");
        return Err(io::Error::other(why));
    }
    answer.reserve(READ);
    stream.read_buf(answer).await
}

fn classify_response(answer: Vec<u8>) -> Result<Vec<u8>, QueryError> {
    match answer.as_slice() {
        [] => Err(QueryError::Empty),
        bytes if is_not_serving(bytes) => Err(QueryError::NotServing),
        bytes if is_not_whitelisted(bytes) => Err(QueryError::NotWhitelisted),
        _ => Ok(answer),
    }
}

fn classify_io_error(error: &io::Error) -> QueryError {
    match error.kind() {
        io::ErrorKind::ConnectionRefused => QueryError::Refused(error.to_string()),
        // The original message contains port numbers that differ each time.
        io::ErrorKind::ConnectionReset => QueryError::Broken("the server reset it".to_owned()),
        _ => QueryError::Broken(error.to_string()),
    }
}

#[cfg(test)]
mod tests;
