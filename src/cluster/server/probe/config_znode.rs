//! Reads a server's member list and id through a client session, when `conf` is not allowed.

use std::time::Duration;

use serde_json::Value;

use crate::cluster::server::access::Access;
use crate::cluster::server::stream::Stream;
use crate::ensemble::Membership;
use crate::ensemble::ServerId;
use crate::zookeeper::admin::command;
use crate::zookeeper::error::Code;
use crate::zookeeper::session;

/// The configuration that a server reports.
#[derive(Default)]
pub(super) struct Config {
    pub(super) list: Option<Membership>,
    pub(super) id: Option<ServerId>,
    pub(super) needs_sasl: bool,
    pub(super) most_connections: Option<u64>,
}

/// Reads through a session on `spare`. A port-forward does not report that the server rejected a
/// stream, so after `timeout` a second stream is tried concurrently.
pub(super) async fn read_on_spare(
    server: Access<'_>,
    spare: Box<dyn Stream>,
    timeout: Duration,
) -> Config {
    let mut first = Box::pin(read(server, spare));
    let config = match tokio::time::timeout(timeout, &mut first).await {
        Ok(None) => read_on_new_stream(server).await,
        Ok(config) => config,
        Err(_) => tokio::select! {
            config @ Some(_) = first => config,
            config @ Some(_) = read_on_new_stream(server) => config,
            else => None,
        },
    };
    config.unwrap_or_default()
}

/// Reads through a session on a new stream.
pub(super) async fn read_on_new_stream(server: Access<'_>) -> Option<Config> {
    read(server, server.client().await.ok()?).await
}

/// The first byte of a session id is the id of the server that issued it (ZooKeeper:
/// `SessionTrackerImpl`).
async fn read(server: Access<'_>, stream: Box<dyn Stream>) -> Option<Config> {
    let (session, list) = session::member_list::read(stream, server.deadline()).await?;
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

/// Reads the voters from the AdminServer (3.6 and later).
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
