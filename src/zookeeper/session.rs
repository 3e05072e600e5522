//! A client session over a stream that the caller opened. It sends single or pipelined requests,
//! and delivers watch events. It limits the reply size and the number of unanswered requests.
//!
//! After anything but a well-formed reply the session becomes unusable, so a reply is never matched
//! to the wrong request. The session never reconnects or retries: the caller decides whether a request
//! may be repeated. It has no background task, so it expires if it is idle for [`Session::timeout`].

mod frame_stream;
pub(crate) mod member_list;
mod operations;
mod sasl;

use std::collections::VecDeque;
use std::fmt;
use std::io;
use std::time::Duration;

use bytes::Bytes;
use tokio::io::AsyncRead;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWrite;
use tokio::io::AsyncWriteExt as _;
use tokio::time::Instant;

use crate::ensemble::zxid::Zxid;
use crate::zookeeper::error::BadReply;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::AUTH_XID;
use crate::zookeeper::message::Connect;
use crate::zookeeper::message::PING_XID;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::WATCH_XID;
use crate::zookeeper::message::reply::Connected;
use crate::zookeeper::message::reply::Header;
use crate::zookeeper::message::stat_and_acl::Credentials;
use crate::zookeeper::message::watch_event::WatchEvent;
use crate::zookeeper::session::frame_stream::FrameStream;

/// The reply size limit. `jute.maxbuffer` is 1 MiB by default, so only a huge child list exceeds it.
const MAX_REPLY_SIZE: i32 = 64 << 20;

/// The limit on unanswered requests. A follower throttles all its clients at a few hundred
/// (`globalOutstandingLimit`, divided among the followers).
const MAX_IN_FLIGHT: usize = 128;

/// Options for opening a session.
#[derive(Clone, Debug)]
pub struct ConnectOptions {
    /// The requested session timeout. The server clamps it to between 2 and 20 ticks.
    pub session_timeout: Duration,
    /// The timeout of each request, including the connect request.
    pub deadline: Duration,
    /// The session to resume.
    pub resume: Option<Credentials>,
    /// The last zxid that this client has seen. A server that is behind refuses the session.
    pub last_zxid_seen: Zxid,
    /// Whether a read-only server is acceptable.
    pub read_only: bool,
}

/// A new session with a 10-second session timeout and a 5-second request timeout.
impl Default for ConnectOptions {
    fn default() -> Self {
        Self {
            session_timeout: Duration::from_secs(10),
            deadline: Duration::from_secs(5),
            resume: None,
            last_zxid_seen: Zxid::default(),
            read_only: false,
        }
    }
}

/// An open session. If it is dropped without [`Session::close`], the servers keep it until it
/// expires.
pub struct Session<S> {
    stream: FrameStream<S>,
    /// The undelivered watch events, once the session has a watch.
    events: Option<VecDeque<WatchEvent>>,
    connected: Connected,
    deadline: Duration,
    last_zxid_seen: Zxid,
    next_xid: i32,
    usable: bool,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Session<S> {
    /// Opens a session, or resumes `options.resume`. Creating a session is a write, so it needs a
    /// quorum.
    pub async fn connect(mut stream: S, options: &ConnectOptions) -> Result<Self, SessionError> {
        let opening = open(&mut stream, options, &[]);
        let connected = within(options.deadline, "connect", opening).await?;
        if connected.timeout_ms <= 0 || connected.credentials.id == 0 {
            return Err(SessionError::SessionExpired);
        }
        Ok(Self {
            stream: FrameStream::new(stream, MAX_REPLY_SIZE),
            events: None,
            connected,
            deadline: options.deadline,
            last_zxid_seen: options.last_zxid_seen,
            next_xid: 1,
            usable: true,
        })
    }

    /// Sends a request and reads its reply, or leaves the session unusable.
    ///
    /// Cancelling the future also leaves the session unusable, because the reply may still arrive.
    async fn call<T>(
        &mut self,
        request: Request<'_>,
        read: impl FnOnce(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<T, SessionError> {
        let xid = match request {
            Request::Ping => PING_XID,
            Request::AuthDigest { .. } => AUTH_XID,
            _ => self.take_xid(),
        };
        self.call_frame(request.name(), xid, &request.frame(xid), read)
            .await
    }

    /// Like `call`, for an operation that is given by its name, opcode and encoded body.
    async fn call_opcode<T>(
        &mut self,
        (name, opcode): (&'static str, i32),
        body: &Encoder,
        read: impl FnOnce(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<T, SessionError> {
        let xid = self.take_xid();
        let frame = Encoder::default()
            .int(xid)
            .int(opcode)
            .raw(body.bytes())
            .frame();
        self.call_frame(name, xid, &frame, read).await
    }

    async fn call_frame<T>(
        &mut self,
        name: &'static str,
        xid: i32,
        frame: &[u8],
        read: impl FnOnce(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<T, SessionError> {
        if !std::mem::replace(&mut self.usable, false) {
            return Err(SessionError::Unusable);
        }
        self.stream.queue(frame);
        let body = self.reply(name, xid).await?;
        let answer = self.answer(&mut Decoder::new(&body), name, read);
        self.usable = match &answer {
            Ok(_) => true,
            Err(SessionError::Server(code)) => *code != Code::AuthFailed,
            Err(_) => false,
        };
        answer
    }

    /// Pipelines requests, and returns each one's reply or error code in the same order.
    pub(crate) async fn call_all<'r, T>(
        &mut self,
        requests: impl IntoIterator<Item = Request<'r>>,
        read: impl Fn(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<Vec<Result<T, Code>>, SessionError> {
        if !std::mem::replace(&mut self.usable, false) {
            return Err(SessionError::Unusable);
        }
        let mut requests = requests.into_iter().fuse();
        let mut in_flight: VecDeque<(&'static str, i32)> = VecDeque::new();
        let mut replies: Vec<Result<T, Code>> = Vec::new();
        loop {
            // Requests leave in groups, because each message of a port-forward has a cost.
            if in_flight.len() <= MAX_IN_FLIGHT / 2 {
                for request in requests.by_ref().take(MAX_IN_FLIGHT - in_flight.len()) {
                    let xid = self.take_xid();
                    self.stream.queue(&request.frame(xid));
                    in_flight.push_back((request.name(), xid));
                }
            }
            let Some((name, xid)) = in_flight.pop_front() else {
                self.usable = true;
                return Ok(replies);
            };
            let body = self.reply(name, xid).await?;
            replies.push(match self.answer(&mut Decoder::new(&body), name, &read) {
                Err(SessionError::Server(code)) if code != Code::SessionClosedRequireSaslAuth => {
                    Err(code)
                }
                answer => Ok(answer?),
            });
        }
    }

    /// Returns the reply to the oldest request. Queues watch events and skips pings.
    async fn reply(&mut self, name: &'static str, expected: i32) -> Result<Bytes, SessionError> {
        let began = Instant::now();
        loop {
            match self.receive(name, began, self.deadline).await? {
                (got, body) if got == expected => return Ok(body),
                (WATCH_XID | PING_XID, _) => {}
                (got, _) => return Err(malformed_reply(name)(BadReply::Xid { expected, got })),
            }
        }
    }

    /// Waits for a watch event, and fails if the server stops answering pings. It is safe to cancel.
    pub(crate) async fn next_event(&mut self) -> Result<WatchEvent, SessionError> {
        loop {
            if let Some(event) = self.events.as_mut().and_then(VecDeque::pop_front) {
                return Ok(event);
            }
            if !self.usable {
                return Err(SessionError::Unusable);
            }
            self.receive("ping", Instant::now(), self.timeout())
                .await
                .inspect_err(|_| self.usable = false)?;
        }
    }

    /// Pings the server until the connection fails. It gives up on a silent server while there is
    /// still time to resume the session at another. It is safe to cancel.
    pub(crate) async fn idle(&mut self) {
        while self.usable {
            let frame = self
                .receive("ping", Instant::now(), self.timeout() / 2)
                .await;
            self.usable = frame.is_ok();
        }
    }

    /// Returns the next frame and its xid.
    async fn receive(
        &mut self,
        during: &'static str,
        began: Instant,
        within: Duration,
    ) -> Result<(i32, Bytes), SessionError> {
        let body = self.stream.next(during, began, within).await?;
        let mut decoder = Decoder::new(&body);
        let header = Header::decode(&mut decoder).map_err(malformed_reply(during))?;
        if header.xid == WATCH_XID
            && let Some(events) = &mut self.events
        {
            events.extend(
                WatchEvent::decode(header.zxid, &mut decoder).map_err(malformed_reply(during))?,
            );
        }
        Ok((header.xid, body))
    }

    fn answer<T>(
        &mut self,
        decoder: &mut Decoder<'_>,
        name: &'static str,
        read: impl FnOnce(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<T, SessionError> {
        let header = Header::decode(decoder).map_err(malformed_reply(name))?;
        // Replies without a transaction carry −1 or 0.
        let zxid = u64::try_from(header.zxid).unwrap_or(0);
        self.last_zxid_seen = self.last_zxid_seen.max(Zxid(zxid));
        match header.error {
            0 => read(decoder).map_err(malformed_reply(name)),
            number => Err(Code::from(number).into()),
        }
    }

    fn take_xid(&mut self) -> i32 {
        let xid = self.next_xid;
        // Negative xids are reserved.
        self.next_xid = xid.checked_add(1).unwrap_or(1);
        xid
    }
}

impl<S> Session<S> {
    /// Prepares for long requests: sets their timeout, lifts the size limit, and pings the server while
    /// a reply or an event is awaited.
    pub(crate) fn keep_alive(&mut self, deadline: Duration) {
        self.deadline = deadline;
        self.stream.max_size = i32::MAX;
        self.stream.ping_interval = Some(self.timeout() / 4);
    }

    /// Whether the session is usable and has not been idle for so long that it may expire.
    pub(crate) fn is_fresh(&self) -> bool {
        self.usable && self.stream.last_sent.elapsed() < self.timeout() / 2
    }

    /// Returns the negotiated session timeout.
    pub fn timeout(&self) -> Duration {
        Duration::from_millis(u64::try_from(self.connected.timeout_ms).unwrap_or(0))
    }

    /// Returns the credentials for [`ConnectOptions::resume`].
    pub fn credentials(&self) -> &Credentials {
        &self.connected.credentials
    }

    /// Returns the highest zxid of any reply.
    pub fn last_zxid_seen(&self) -> Zxid {
        self.last_zxid_seen
    }
}

impl<S> fmt::Debug for Session<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = format_args!("{:#x}", self.connected.credentials.id);
        f.debug_struct("Session")
            .field("id", &id)
            .field("usable", &self.usable)
            .finish_non_exhaustive()
    }
}

/// `then` holds frames to pipeline after the connect request.
async fn open<S>(
    stream: &mut S,
    options: &ConnectOptions,
    then: &[u8],
) -> Result<Connected, SessionError>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let connect = Connect {
        timeout_ms: i32::try_from(options.session_timeout.as_millis()).unwrap_or(i32::MAX),
        resume: options.resume.as_ref(),
        last_zxid_seen: options.last_zxid_seen.0.cast_signed(),
        read_only: options.read_only,
    };
    send(stream, &[&connect.frame(), then].concat(), "connect").await?;
    let body = read_frame(stream, "connect").await.map_err(not_serving)?;
    Connected::decode(&body).map_err(malformed_reply("connect"))
}

/// A server that has no quorum or is behind the client closes the connection without a reply.
fn not_serving(error: SessionError) -> SessionError {
    match error {
        SessionError::ConnectionLost { source, .. }
            if source.kind() == io::ErrorKind::UnexpectedEof =>
        {
            SessionError::NotServing
        }
        error => error,
    }
}

async fn send(
    stream: &mut (impl AsyncWrite + Unpin),
    frame: &[u8],
    during: &'static str,
) -> Result<(), SessionError> {
    stream
        .write_all(frame)
        .await
        .map_err(connection_lost(during))?;
    stream.flush().await.map_err(connection_lost(during))
}

/// Allocates as bytes arrive, rather than trusting the length prefix.
async fn read_frame(
    stream: &mut (impl AsyncRead + Unpin),
    during: &'static str,
) -> Result<Vec<u8>, SessionError> {
    let promised = stream.read_i32().await.map_err(connection_lost(during))?;
    let length = u64::try_from(promised)
        .ok()
        .filter(|_| promised <= MAX_REPLY_SIZE);
    let length = length
        .ok_or(BadReply::Length(promised))
        .map_err(malformed_reply(during))?;
    let mut body = Vec::new();
    let read = stream
        .take(length)
        .read_to_end(&mut body)
        .await
        .map_err(connection_lost(during))?;
    if u64::try_from(read) == Ok(length) {
        return Ok(body);
    }
    Err(connection_lost(during)(io::ErrorKind::UnexpectedEof.into()))
}

async fn within<T>(
    within: Duration,
    during: &'static str,
    work: impl Future<Output = Result<T, SessionError>>,
) -> Result<T, SessionError> {
    let passed = |_| SessionError::DeadlinePassed { during, within };
    tokio::time::timeout(within, work).await.map_err(passed)?
}

fn connection_lost(during: &'static str) -> impl Fn(io::Error) -> SessionError {
    move |source| SessionError::ConnectionLost { during, source }
}

fn malformed_reply<E: Into<BadReply>>(during: &'static str) -> impl Fn(E) -> SessionError {
    move |source| SessionError::Malformed {
        during,
        source: source.into(),
    }
}

#[cfg(test)]
mod tests;
