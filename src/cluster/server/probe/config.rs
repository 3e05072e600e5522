//! A server's list and id as any client may read them, where `conf` is not allowed. Must not know the words.

use std::time::Duration;

use crate::cluster::server::access::Access;
use crate::cluster::server::stream::Stream;
use crate::ensemble::Membership;
use crate::ensemble::ServerId;
use crate::zookeeper::session;

/// The list that a server uses, and its own id.
pub(super) type Config = (Option<Membership>, Option<ServerId>);

/// By a session over this stream. The server may not have taken it, which a port-forward does not tell: after `patience`, another
/// is tried beside it.
pub(super) async fn over(server: Access<'_>, spare: Box<dyn Stream>, patience: Duration) -> Config {
    let mut first = Box::pin(read(spare, server.deadline()));
    let config = match tokio::time::timeout(patience, &mut first).await {
        Ok(None) => anew(server).await,
        Ok(config) => config,
        Err(_) => tokio::select! {
            config @ Some(_) = first => config,
            config @ Some(_) = anew(server) => config,
            else => None,
        },
    };
    config.unwrap_or_default()
}

/// By a session over a stream of its own.
pub(super) async fn anew(server: Access<'_>) -> Option<Config> {
    read(server.client().await.ok()?, server.deadline()).await
}

/// The first byte of every session's id is that of the server which gave it (`ZooKeeper`: `SessionTrackerImpl`).
async fn read(stream: Box<dyn Stream>, deadline: Duration) -> Option<Config> {
    let (session, list) = session::config::read(stream, deadline).await?;
    let [id, ..] = session.to_be_bytes();
    Some((
        list.filter(|it| !it.servers.is_empty()),
        Some(ServerId::any(id)),
    ))
}
