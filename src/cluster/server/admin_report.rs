//! Queries a server's AdminServer for its clients, watches, ephemeral znodes, digests, clock and
//! system properties, such as `jute.maxbuffer`. Holds the limit above which paths are not listed.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::Value;
use tokio::time::Instant;

use crate::cluster::server::access::Access;
use crate::cluster::server::client_limit_diagnosis::busiest_client;
use crate::ensemble::Mode;
use crate::ensemble::Zxid;
use crate::ensemble::intent::warnings::ineffective_login;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::LargestSession;
use crate::ensemble::observed::third_party::Properties;
use crate::ensemble::service_address_drift::is_loopback;
use crate::ensemble::zxid::parse_hex;
use crate::zookeeper::admin::command;
use crate::zookeeper::admin::command_with_date;

/// The connection lists. The TLS port has its own list and its own limit.
pub(crate) const CONNECTIONS: [&str; 2] = ["connections", "secure_connections"];

/// The commands that list paths by session, each with its response field (ZooKeeper: `Commands`).
pub(crate) const WATCHES: [&str; 2] = ["watches", "session_id_to_watched_paths"];
pub(crate) const EPHEMERALS: [&str; 2] = ["dump", "session_id_to_ephemeral_paths"];

/// Paths are not listed at or above this count, because the server copies them under a lock that
/// blocks writes.
pub(crate) const MAX_LISTED_PATHS: u64 = 50_000;

/// The date in a slower response is too stale to measure clock skew.
const MAX_CLOCK_LATENCY: Duration = Duration::from_secs(3);

/// Returns `None` if the AdminServer does not respond.
pub(crate) async fn report(
    server: &Access<'_>,
    said: &ProbeResponse,
    with_digests: bool,
) -> Option<AdminReport> {
    let (admin, asked) = (server.admin().await.ok()?, Instant::now());
    let (connections, date) = command_with_date(admin, "connections", server.deadline())
        .await
        .ok()?;
    let ahead = date
        .filter(|_| asked.elapsed() < MAX_CLOCK_LATENCY)
        .map(|date| date.as_second() - Timestamp::now().as_second());
    let counted = said.monitor.clone().unwrap_or_default();
    let ephemerals = counted
        .ephemerals
        .filter(|_| matches!(said.mode, Mode::Leader | Mode::Standalone));
    let configuration = match counted.most_connections {
        Some(limit) => serde_json::json!({"max_client_cnxns": limit}),
        None => admin_command(server, "configuration").await?,
    };
    let snapshot = if said.zxid.counter() < AdminReport::STALE_SNAPSHOT_TXNS {
        None
    } else {
        admin_command(server, "last_snapshot").await
    };
    let watches = list_by_session(server, counted.watches, WATCHES).await;
    let ephemerals = list_by_session(server, ephemerals, EPHEMERALS).await;
    Some(AdminReport {
        crowd: busiest_client(&connections, &CONNECTIONS, &configuration, |_| true)?,
        ahead,
        snapshot: snapshot
            .and_then(|it| parse_hex(it["zxid"].as_str()?))
            .map(Zxid),
        silent: silent_clients(&connections),
        digests: if with_digests {
            digests(server).await.unwrap_or_default()
        } else {
            BTreeMap::new()
        },
        watches: watches.share,
        ephemerals: ephemerals.share,
        watch_bytes: watches.bytes,
        ephemeral_bytes: ephemerals.bytes,
        unlisted_watches: watches.unlisted,
        max_buffer: None,
    })
}

async fn admin_command(server: &Access<'_>, name: &str) -> Option<Value> {
    command(server.admin().await.ok()?, name, server.deadline())
        .await
        .ok()
}

/// ZooKeeper: `DataTree.getDigestLog`.
async fn digests(server: &Access<'_>) -> Option<BTreeMap<Zxid, i64>> {
    let told = admin_command(server, "hash").await?;
    let digest = |it: &Value| Some((Zxid(it["zxid"].as_u64()?), it["digest"].as_i64()?));
    told["digests"].as_array()?.iter().map(digest).collect()
}

/// Returns the addresses of clients that have stopped pinging. Clients ping after a third of their
/// timeout. Times come from the server's own clock, so the latest one stands in for now.
fn silent_clients(connections: &Value) -> Vec<String> {
    let all = CONNECTIONS
        .iter()
        .filter_map(|it| connections[it].as_array())
        .flatten();
    let heard = |it: &Value| it["last_response_time"].as_i64().filter(|time| 0 < *time);
    let now = all.clone().filter_map(heard).max().unwrap_or(0);
    let silent = all.filter_map(|it| {
        let timeout = it["session_timeout"].as_i64().filter(|it| 0 < *it)?;
        let address = it["remote_socket_address"].as_str()?;
        (timeout / 3 * 2 < now - heard(it)?).then(|| address.to_owned())
    });
    silent.collect()
}

/// The summary of a list of paths by session.
#[derive(Debug, Default, PartialEq, Eq)]
struct Listing {
    /// The session whose paths take the most bytes.
    share: LargestSession,
    /// The encoded size of that session's paths.
    bytes: u64,
    /// How many paths the server counts beyond those in the list.
    unlisted: u64,
}

/// Lists paths by session, if there are any and few enough to be safe. The count alone does not
/// reveal their size.
async fn list_by_session(
    server: &Access<'_>,
    all: Option<u64>,
    [name, field]: [&str; 2],
) -> Listing {
    let all = all.unwrap_or(0);
    let listed = async { largest_session(&admin_command(server, name).await?[field], all) };
    let unlisted = Listing {
        share: LargestSession::Unlisted(all),
        ..Listing::default()
    };
    match all {
        0 => Listing::default(),
        MAX_LISTED_PATHS.. => unlisted,
        _ => listed.await.unwrap_or(unlisted),
    }
}

/// Child watches are counted in `all`, but appear in no list.
fn largest_session(by_session: &Value, all: u64) -> Option<Listing> {
    let mut listing = Listing {
        unlisted: all,
        ..Listing::default()
    };
    for (id, paths) in by_session.as_object()? {
        let paths = paths.as_array()?;
        let count = paths.len() as u64;
        let texts = paths.iter().filter_map(Value::as_str);
        let bytes = texts.map(max_buffer_errors::encoded_size).sum();
        listing.unlisted = listing.unlisted.saturating_sub(count);
        if listing.bytes < bytes {
            (listing.share, listing.bytes) = (LargestSession::Of(id.parse().ok()?, count), bytes);
        }
    }
    Some(listing)
}

/// Returns the server's effective `jute.maxbuffer`, or `None` if it does not respond.
pub(crate) async fn running_max_buffer(server: &Access<'_>) -> Option<u32> {
    let all = admin_command(server, "system_properties").await?;
    all.get("java.version")?;
    let set = all["jute.maxbuffer"]
        .as_str()
        .and_then(max_buffer_errors::parse);
    Some(set.unwrap_or(max_buffer_errors::DEFAULT))
}

/// Returns the security-related system properties and any warning about the required login, or `None`
/// if the server does not respond. The rest of the response may hold passwords and is discarded.
///
/// A zoo.cfg key unknown to `QuorumPeerConfig` becomes a system property. Without an address,
/// `JettyAdminServer` listens on all interfaces.
pub(crate) async fn properties(server: &Access<'_>) -> Option<(Properties, Option<String>)> {
    let all = admin_command(server, "system_properties").await?;
    all.get("java.version")?;
    let address = all["zookeeper.admin.serverAddress"].as_str();
    let properties = Properties {
        skips_acl: all["zookeeper.skipACL"] == "yes",
        opens_admin: !address.is_some_and(is_loopback),
    };
    Some((
        properties,
        ineffective_login(|key| all[format!("zookeeper.{key}")].as_str()),
    ))
}

/// The settings that decide how a server treats ACLs and quotas.
pub(crate) struct AccessSettings {
    pub(crate) skips_acl: bool,
    pub(crate) enforces_quotas: bool,
    /// The ACL schemes with which no client can log in.
    pub(crate) missing_schemes: Vec<&'static str>,
}

/// Returns `None` if the AdminServer does not respond.
pub(crate) async fn access_settings(server: &Access<'_>) -> Option<AccessSettings> {
    let all = admin_command(server, "system_properties").await?;
    all.get("java.version")?;
    let schemes = [
        ("sasl", "java.security.auth.login.config"),
        ("x509", "zookeeper.ssl.keyStore.location"),
    ];
    Some(AccessSettings {
        skips_acl: all["zookeeper.skipACL"] == "yes",
        enforces_quotas: all["zookeeper.enforceQuota"]
            .as_str()
            .is_some_and(|it| it.eq_ignore_ascii_case("true")),
        missing_schemes: schemes
            .into_iter()
            .filter_map(|(scheme, key)| all[key].is_null().then_some(scheme))
            .collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn silent_clients_are_found() {
        let one = |name: &str, heard: i64| json!({"remote_socket_address": name, "last_response_time": heard, "session_timeout": 30_000});
        let all = [
            one("busy", 90_000),
            one("idle", 79_000),
            one("mute", 65_000),
            one("reset", 0),
        ];
        assert_eq!(silent_clients(&json!({"connections": all})), ["mute"]);
    }

    #[test]
    fn the_largest_session_is_chosen_by_bytes_and_not_by_count() {
        let by_session = json!({"-7": ["/é".repeat(100)], "8": vec!["/b"; 50], "9": []});
        let expected = Listing {
            share: LargestSession::Of(-7, 1),
            bytes: 304,
            unlisted: 9,
        };
        assert_eq!(largest_session(&by_session, 60), Some(expected));
        assert_eq!(largest_session(&json!({}), 0), Some(Listing::default()));
        assert_eq!(largest_session(&Value::Null, 1), None);
    }
}
