//! A server's list and id as any client may read them, where `conf` is not allowed. Must not know the words.

use std::time::Duration;

use crate::cluster::server::access::Access;
use crate::cluster::server::access::Opened;
use crate::cluster::server::stream::Stream;
use crate::ensemble::Membership;
use crate::ensemble::ServerId;

/// The list that a server uses, and its own id.
pub(super) type Config = (Option<Membership>, Option<ServerId>);

/// By a session over this stream. The server may not have taken it, which a port-forward does not tell: after `patience`, another
/// is tried beside it.
pub(super) async fn over(server: Access<'_>, spare: Box<dyn Stream>, patience: Duration) -> Config {
    let mut first = Box::pin(server.session_over(spare));
    let session = match tokio::time::timeout(patience, &mut first).await {
        Ok(Ok(session)) => Some(session),
        Ok(Err(_)) => server.session().await.ok(),
        Err(_) => tokio::select! {
            Ok(session) = first => Some(session),
            Ok(session) = server.session() => Some(session),
            else => None,
        },
    };
    read(session).await
}

/// The first byte of every session's id is that of the server which gave it (`ZooKeeper`: `SessionTrackerImpl`).
pub(super) async fn read(session: Option<Opened>) -> Config {
    let Some(session) = session else {
        return Config::default();
    };
    let [id, ..] = session.credentials().id.to_be_bytes();
    let config = session.get_config_and_close().await.ok();
    (
        config.filter(|it| !it.servers.is_empty()),
        Some(ServerId::any(id)),
    )
}
