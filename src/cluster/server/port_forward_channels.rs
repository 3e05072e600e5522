//! Multiplexes byte streams over one WebSocket, using Kubernetes' port-forward protocol. Channel
//! `2i` carries the data of stream `i`, and channel `2i + 1` the kubelet's errors for it. The first
//! message on each channel is the port number
//! (`k8s.io/kubelet/pkg/cri/streaming/portforward/websocket.go`). kube's own forwarder cannot open
//! a port twice. Holds the buffer size and the limit on a message's size.

use std::io;
use std::pin::Pin;
use std::task::Context;
use std::task::Poll;

use bytes::Bytes;
use futures::SinkExt as _;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use futures::stream::SelectAll;
use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;
use tokio::io::ReadBuf;
use tokio::io::ReadHalf;
use tokio::io::WriteHalf;
use tokio::sync::oneshot;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::error::ProtocolError;
use tokio_util::io::ReaderStream;

use crate::cluster::fault::connection::describe_disconnect;
use crate::cluster::server::multiplexing_support::Multiplexing;

/// The kubelet's errors when a server closes without responding, as it does at its connection limit
/// (containerd 2).
const CLOSED: [&str; 2] = ["connection reset by peer", "broken pipe"];

/// The container runtime's error when a proxy gives two streams the same request id
/// (`k8s.io/cri-streaming`, `httpstream.go`).
const DUPLICATE: &str = "stream already assigned";

/// The buffer size per stream. The streams share one socket, so a slow reader blocks the others.
const BUFFER: usize = 1 << 20;

/// The maximum message size. The API server, the kubelet and the container runtime each have a cost
/// per message.
const MAX_MESSAGE_SIZE: usize = 64 << 10;

/// A forwarded stream and its error channel.
pub(crate) struct ForwardedStream {
    stream: DuplexStream,
    failure: Option<oneshot::Receiver<String>>,
}

/// Opens one stream per port. The socket is closed when all of them are dropped.
pub(crate) fn open<S>(
    socket: WebSocketStream<S>,
    ports: &[u16],
    multiplexing: &Multiplexing,
) -> Vec<ForwardedStream>
where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let mut near = Vec::new();
    let (mut channels, mut sent) = (Vec::new(), SelectAll::new());
    for (index, &port) in ports.iter().enumerate() {
        let (stream, far) = tokio::io::duplex(BUFFER);
        let (read, write) = tokio::io::split(far);
        let (said, failure) = oneshot::channel();
        near.push(ForwardedStream {
            stream,
            failure: Some(failure),
        });
        sent.push(outgoing(index, read));
        channels.push(Channel {
            port,
            write,
            error_sender: Some(said),
            port_received: [false; 2],
        });
    }
    tokio::spawn(relay(socket, channels, sent, multiplexing.clone()));
    near
}

/// The receiving side of one stream.
struct Channel {
    port: u16,
    write: WriteHalf<DuplexStream>,
    error_sender: Option<oneshot::Sender<String>>,
    /// Whether the port number has arrived, on the data channel and on the error channel.
    port_received: [bool; 2],
}

/// Frames a stream's outgoing bytes as messages.
fn outgoing(index: usize, read: ReadHalf<DuplexStream>) -> BoxStream<'static, Vec<u8>> {
    let bytes = ReaderStream::with_capacity(read, MAX_MESSAGE_SIZE)
        .take_while(|read| std::future::ready(read.is_ok()));
    let number = u8::try_from(2 * index).unwrap_or(u8::MAX);
    let message = move |read: io::Result<Bytes>| [&[number], &*read.unwrap_or_default()].concat();
    bytes.map(message).boxed()
}

/// Relays data in both directions until the socket closes or all streams have ended.
async fn relay<S>(
    mut socket: WebSocketStream<S>,
    mut channels: Vec<Channel>,
    mut sent: SelectAll<BoxStream<'static, Vec<u8>>>,
    multiplexing: Multiplexing,
) where
    S: AsyncRead + AsyncWrite + Unpin,
{
    loop {
        tokio::select! {
            message = sent.next() => {
                let Some(message) = message else { break };
                if socket.send(Message::binary(message)).await.is_err() {
                    return;
                }
            }
            message = socket.next() => match message {
                Some(Ok(Message::Binary(message))) => {
                    dispatch_message(&mut channels, &message, &multiplexing).await;
                }
                Some(Ok(message)) if !message.is_close() => {}
                Some(Err(error)) if !is_end(&error) => return fail_all(&mut channels, &error),
                _ => return,
            },
        }
    }
    // No stream is left to report an error to.
    let _ = socket.close(None).await;
}

/// Some intermediaries close the connection without a closing handshake.
fn is_end(error: &tungstenite::Error) -> bool {
    let tungstenite::Error::Protocol(why) = error else {
        return false;
    };
    *why == ProtocolError::ResetWithoutClosingHandshake
}

/// Fails all streams, so that a truncated response is not taken as complete.
fn fail_all(channels: &mut [Channel], error: &tungstenite::Error) {
    for said in channels.iter_mut().filter_map(|it| it.error_sender.take()) {
        // The reader may already have been dropped.
        let _ = said.send(format!(
            "the connection to the API server broke: {}",
            describe_disconnect(error)
        ));
    }
}

async fn dispatch_message(channels: &mut [Channel], message: &[u8], multiplexing: &Multiplexing) {
    let Some((&number, bytes)) = message.split_first() else {
        return;
    };
    let (index, side) = (usize::from(number / 2), usize::from(number % 2));
    let Some(channel) = channels.get_mut(index) else {
        return;
    };
    if !std::mem::replace(&mut channel.port_received[side], true) {
        return;
    }
    if side == 0 {
        // The reader may already have been dropped.
        let _ = channel.write.write_all(bytes).await;
        return;
    }
    let (text, port) = (String::from_utf8_lossy(bytes), channel.port);
    // The runtime reports this on only one of the streams to that port; the others would hang.
    let is_duplicate = text.contains(DUPLICATE);
    if is_duplicate {
        multiplexing.turn_off();
    }
    let all = channels.iter_mut().enumerate();
    let failed = all.filter(|(at, it)| *at == index || is_duplicate && it.port == port);
    for said in failed.filter_map(|(_, it)| it.error_sender.take()) {
        let _ = said.send(text.to_string());
    }
}

impl ForwardedStream {
    /// Returns the kubelet's error, if one has arrived.
    fn poll_error(&mut self, cx: &mut Context<'_>) -> Option<io::Error> {
        let Poll::Ready(said) = Pin::new(self.failure.as_mut()?).poll(cx) else {
            return None;
        };
        self.failure = None;
        said.ok().map(|said| failure(&said))
    }
}

impl AsyncRead for ForwardedStream {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        match this.poll_error(cx) {
            Some(error) => Poll::Ready(Err(error)),
            None => Pin::new(&mut this.stream).poll_read(cx, buf),
        }
    }
}

impl AsyncWrite for ForwardedStream {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        // If the other end has closed, the next read reports the error or EOF.
        match Pin::new(&mut self.get_mut().stream).poll_write(cx, bytes) {
            Poll::Ready(Err(error)) if error.kind() == io::ErrorKind::BrokenPipe => {
                Poll::Ready(Ok(bytes.len()))
            }
            written => written,
        }
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().stream).poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().stream).poll_shutdown(cx)
    }
}

fn failure(message: &str) -> io::Error {
    let kind = match message {
        message if message.contains("refused") => io::ErrorKind::ConnectionRefused,
        // The server closed the connection before or during the kubelet's write.
        message if CLOSED.iter().any(|words| message.contains(words)) => {
            io::ErrorKind::ConnectionReset
        }
        _ => io::ErrorKind::ConnectionAborted,
    };
    io::Error::new(kind, message.trim().to_owned())
}

#[cfg(test)]
mod tests;
