//! A whole session in one round trip, to read the member list. A server reads no request before the session is open (ZooKeeper:
//! `ServerCnxn.disableRecv`). Its end is a write, and is not waited for. Must not know who is asked.

use std::time::Duration;

use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;
use tokio::time::timeout;

use crate::ensemble::Membership;
use crate::zookeeper::error::Code;
use crate::zookeeper::message::CONFIG_NODE;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::reply::Header;
use crate::zookeeper::session::ConnectOptions;
use crate::zookeeper::session::open;
use crate::zookeeper::session::operations::membership;
use crate::zookeeper::session::read_frame;
use crate::zookeeper::wire::Decoder;

/// The session's id, and the list, or what the server says instead; nothing if the server opens no session in time.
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
