//! Reads the member list in one round trip by pipelining connect, getData and closeSession.
//!
//! A server reads no request before the session is open (ZooKeeper: `ServerCnxn.disableRecv`).
//! Closing the session is a write, and is not awaited.

use std::time::Duration;

use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;
use tokio::time::timeout;

use crate::ensemble::Membership;
use crate::zookeeper::error::Code;
use crate::zookeeper::jute::Decoder;
use crate::zookeeper::message::CONFIG_NODE;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::reply::Header;
use crate::zookeeper::session::ConnectOptions;
use crate::zookeeper::session::open;
use crate::zookeeper::session::operations::membership;
use crate::zookeeper::session::read_frame;

/// Returns the session ID, and the member list or the server's error code. Returns `None` if no
/// session opens in time.
pub(crate) async fn read(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    deadline: Duration,
) -> Option<(i64, Option<Result<Membership, Code>>)> {
    let then = [
        Request::GetData { path: CONFIG_NODE }.frame(1),
        Request::CloseSession.frame(2),
    ]
    .concat();
    let connected = timeout(
        deadline,
        open(&mut stream, &ConnectOptions::default(), &then),
    )
    .await;
    let id = Some(connected.ok()?.ok()?.credentials.id).filter(|id| *id != 0)?;
    Some((
        id,
        timeout(deadline, list(&mut stream)).await.ok().flatten(),
    ))
}

async fn list(stream: &mut (impl AsyncRead + Unpin)) -> Option<Result<Membership, Code>> {
    let body = read_frame(stream, "getData").await.ok()?;
    let mut decoder = Decoder::new(&body);
    let header = Header::decode(&mut decoder).ok().filter(|it| it.xid == 1)?;
    if header.error != 0 {
        return Some(Err(header.error.into()));
    }
    let (data, _) = reply::data(&mut decoder).ok()?;
    membership(&data, "getData").ok().map(Ok)
}
