//! Writes and reads length-prefixed frames at the same time, so that pipelined requests cannot deadlock.

use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::task::Context;
use std::task::Poll;
use std::time::Duration;

use bytes::Buf as _;
use bytes::Bytes;
use bytes::BytesMut;
use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;
use tokio::time::Instant;
use tokio_util::io::poll_read_buf;
use tokio_util::io::poll_write_buf;

use crate::zookeeper::error::BadReply;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::PING_XID;
use crate::zookeeper::message::Request;

const READ_SIZE: usize = 32 << 10;

/// A frame gets its timeout again for each of these amounts that has arrived.
const BYTES_PER_TIMEOUT: usize = 1 << 20;

pub(super) struct FrameStream<S> {
    stream: S,
    incoming: BytesMut,
    outgoing: BytesMut,
    needs_flush: bool,
    pub(super) max_size: i32,
    pub(super) last_sent: Instant,
    pub(super) ping_interval: Option<Duration>,
}

impl<S: AsyncRead + AsyncWrite + Unpin> FrameStream<S> {
    pub(super) fn new(stream: S, max_size: i32) -> Self {
        Self {
            stream,
            incoming: BytesMut::new(),
            outgoing: BytesMut::new(),
            needs_flush: false,
            max_size,
            last_sent: Instant::now(),
            ping_interval: None,
        }
    }

    /// Queues a frame, which is sent while `next` waits.
    pub(super) fn queue(&mut self, frame: &[u8]) {
        self.outgoing.extend_from_slice(frame);
        self.needs_flush = true;
        self.last_sent = Instant::now();
    }

    /// Returns the body of the next frame. Memory grows with the bytes that arrive, and not
    /// with the length prefix. It is safe to cancel.
    pub(super) async fn next(
        &mut self,
        during: &'static str,
        began: Instant,
        within: Duration,
    ) -> Result<Bytes, SessionError> {
        loop {
            if let Some(body) = self
                .take_frame()
                .map_err(|source| SessionError::Malformed { during, source })?
            {
                return Ok(body);
            }
            if self
                .ping_interval
                .is_some_and(|it| it <= self.last_sent.elapsed())
            {
                self.queue(&Request::Ping.frame(PING_XID));
            }
            let timeouts = u32::try_from(1 + self.incoming.len() / BYTES_PER_TIMEOUT).unwrap_or(1);
            let deadline = began + within * timeouts;
            let wake = self
                .ping_interval
                .map_or(deadline, |it| deadline.min(self.last_sent + it));
            match tokio::time::timeout_at(wake, poll_fn(|cx| self.poll_transfer(cx))).await {
                Ok(result) => {
                    result.map_err(|source| SessionError::ConnectionLost { during, source })?;
                }
                Err(_) if wake == deadline => {
                    return Err(SessionError::DeadlinePassed { during, within });
                }
                Err(_) => {}
            }
        }
    }

    fn take_frame(&mut self) -> Result<Option<Bytes>, BadReply> {
        let Some((prefix, body)) = self.incoming.split_first_chunk() else {
            return Ok(None);
        };
        let length = i32::from_be_bytes(*prefix);
        let length = usize::try_from(length)
            .ok()
            .filter(|_| length <= self.max_size)
            .ok_or(BadReply::Length(length))?;
        if body.len() < length {
            return Ok(None);
        }
        self.incoming.advance(size_of::<i32>());
        Ok(Some(self.incoming.split_to(length).freeze()))
    }

    /// Writes as much as possible, and is ready once some bytes were read.
    fn poll_transfer(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut stream = Pin::new(&mut self.stream);
        while !self.outgoing.is_empty() {
            match poll_write_buf(stream.as_mut(), cx, &mut self.outgoing)? {
                Poll::Ready(0) => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                Poll::Ready(_) => {}
                Poll::Pending => break,
            }
        }
        if self.needs_flush && self.outgoing.is_empty() {
            self.needs_flush = stream.as_mut().poll_flush(cx)?.is_pending();
        }
        self.incoming.reserve(READ_SIZE);
        poll_read_buf(stream, cx, &mut self.incoming)?.map(|count| match count {
            0 => Err(io::ErrorKind::UnexpectedEof.into()),
            _ => Ok(()),
        })
    }
}
