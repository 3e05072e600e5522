//! The server side of a session's connection: the handshake and the frames.

use futures::FutureExt as _;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;
use tokio::sync::mpsc::unbounded_channel;
use tokio::time::sleep;

use crate::fake::ensemble::FakeServers;
use crate::fake::request::Request;
use crate::fake::traffic::Outbox;

/// Opens a session whose length prefix `first` was already read, and serves it until it closes.
/// `heard` handles each request, and returns `None` to drop the connection.
pub(crate) async fn serve(
    first: [u8; 4],
    stream: &mut DuplexStream,
    servers: &FakeServers,
    mut heard: impl FnMut(&Request, &Outbox) -> Option<Vec<u8>>,
) -> Option<()> {
    // The id of the session to resume follows the protocol version, the last zxid and the timeout.
    let resumes = body(first, stream).await?.get(16..24)? != [0; 8];
    let is_expired = servers.traffic(|it| {
        it.resumed += usize::from(resumes);
        resumes && it.has_lost_sessions
    });
    if is_expired {
        send(stream, &[0; 21]).await;
        return None;
    }
    send(stream, &opened()).await;
    let (latency, idle_limit) = servers.traffic(|it| (it.latency, it.idle_limit));
    let (outbox, mut events) = unbounded_channel::<Option<Vec<u8>>>();
    let mut unread = Vec::new();
    loop {
        tokio::select! {
            biased;
            event = events.recv() => send(stream, &event??).await,
            count = stream.read_buf(&mut unread) => count.is_ok_and(|it| 0 < it).then_some(())?,
            () = sleep(idle_limit.unwrap_or_default()), if idle_limit.is_some() => return None,
        }
        if let Some(latency) = latency {
            sleep(latency).await;
            while let Some(Ok(1..)) = stream.read_buf(&mut unread).now_or_never() {}
        }
        let requests: Vec<Request> = std::iter::from_fn(|| take_request(&mut unread)).collect();
        servers.traffic(|it| it.most_in_flight = it.most_in_flight.max(requests.len()));
        for request in requests {
            let answer = heard(&request, &outbox)?;
            send(stream, &[&request.xid.to_be_bytes()[..], &answer].concat()).await;
            if request.kind == "close" {
                return Some(());
            }
        }
    }
}

/// Removes the first frame if it is complete.
fn take_request(unread: &mut Vec<u8>) -> Option<Request> {
    let end = 4 + usize::try_from(u32::from_be_bytes(*unread.first_chunk()?)).unwrap();
    let request = Request::read(unread.get(4..end)?);
    unread.drain(..end);
    Some(request)
}

/// Prefixes a body with its length.
pub(crate) fn framed(body: &[u8]) -> Vec<u8> {
    let length = i32::try_from(body.len()).unwrap().to_be_bytes();
    [&length[..], body].concat()
}

async fn body(length: [u8; 4], stream: &mut DuplexStream) -> Option<Vec<u8>> {
    let mut body = vec![0; usize::try_from(i32::from_be_bytes(length)).ok()?];
    stream.read_exact(&mut body).await.ok()?;
    Some(body)
}

async fn send(stream: &mut DuplexStream, body: &[u8]) {
    // The client may have disconnected.
    let _ = stream.write_all(&framed(body)).await;
}

/// Protocol 0, ten seconds, session 1, a password of 16 bytes, not read-only.
pub(crate) fn opened() -> Vec<u8> {
    let numbers = [&0_i32.to_be_bytes()[..], &10_000_i32.to_be_bytes()];
    let session = [&1_i64.to_be_bytes()[..], &16_i32.to_be_bytes(), &[0; 16]];
    [numbers.concat(), session.concat(), vec![0]].concat()
}

pub(crate) fn reply(error: i32, body: &[u8]) -> Vec<u8> {
    [
        &0x1_0000_0005_i64.to_be_bytes()[..],
        &error.to_be_bytes(),
        body,
    ]
    .concat()
}

pub(crate) fn text(text: &str) -> Vec<u8> {
    let length = i32::try_from(text.len()).unwrap().to_be_bytes();
    [&length[..], text.as_bytes()].concat()
}
