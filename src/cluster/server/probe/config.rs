//! A server's list and id as any client may read them, where `conf` is not allowed. Must not know the words.

use std::time::Duration;

use serde_json::Value;

use crate::cluster::server::access::Access;
use crate::cluster::server::stream::Stream;
use crate::ensemble::Membership;
use crate::ensemble::ServerId;
use crate::zookeeper::admin::command;
use crate::zookeeper::error::Code;
use crate::zookeeper::session;

/// What a server tells of its configuration.
#[derive(Default)]
pub(super) struct Config {
    pub(super) list: Option<Membership>,
    pub(super) id: Option<ServerId>,
    pub(super) needs_sasl: bool,
    pub(super) most_connections: Option<u64>,
}

/// By a session over this stream. The server may not have taken it, which a port-forward does not tell: after `patience`, another
/// is tried beside it.
pub(super) async fn over(server: Access<'_>, spare: Box<dyn Stream>, patience: Duration) -> Config {
    let mut first = Box::pin(read(server, spare));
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
    read(server, server.client().await.ok()?).await
}

/// The first byte of every session's id is that of the server which gave it (`ZooKeeper`: `SessionTrackerImpl`).
async fn read(server: Access<'_>, stream: Box<dyn Stream>) -> Option<Config> {
    let (session, list) = session::config::read(stream, server.deadline()).await?;
    let [id, ..] = session.to_be_bytes();
    let needs_sasl = matches!(list, Some(Err(Code::SessionClosedRequireSaslAuth)));
    let list = if needs_sasl {
        voters(server).await
    } else {
        list.and_then(Result::ok)
    };
    Some(Config {
        list: list.filter(|it| !it.servers.is_empty()),
        id: Some(ServerId::any(id)),
        needs_sasl,
        most_connections: None,
    })
}

/// As the AdminServer tells them, from 3.6 on.
async fn voters(server: Access<'_>) -> Option<Membership> {
    let told = command(
        server.admin().await.ok()?,
        "voting_view",
        server.deadline() / 3,
    )
    .await
    .ok()?;
    let line = |(id, it): (&String, &Value)| {
        let (_, election) = it["election_addresses"][0].as_str()?.rsplit_once(':')?;
        Some(format!(
            "server.{id}={}:{election}:participant\n",
            it["server_addresses"][0].as_str()?
        ))
    };
    told["current_config"]
        .as_object()?
        .iter()
        .map(line)
        .collect::<Option<String>>()?
        .parse()
        .ok()
}
