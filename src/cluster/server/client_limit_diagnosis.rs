//! Detects that a server closes connections because an address has reached its limit (ZooKeeper:
//! `maxClientCnxns`). The server reports this only in its log, but the AdminServer, which has no
//! such limit, lists the connections and the limit.
//! Holds the message that explains the connection limit to the user.

use std::collections::BTreeMap;
use std::net::IpAddr;

use futures::future::join;
use serde_json::Value;

use crate::cluster::server::access::Access;
use crate::ensemble::observed::inspection::BusiestClient;
use crate::zookeeper::admin::command;

/// Returns an explanation if the limit is reached. Only loopback addresses matter, since a
/// port-forward connects from there.
pub(crate) async fn check_connection_limit(server: &Access<'_>) -> Option<String> {
    let deadline = server.deadline();
    let [connections, configuration] = server.admins().await.ok()?;
    let (connections, configuration) = join(
        command(connections, "connections", deadline),
        command(configuration, "configuration", deadline),
    )
    .await;
    limit_message(&connections.ok()?, &configuration.ok()?)
}

fn limit_message(connections: &Value, configuration: &Value) -> Option<String> {
    let is_own = |address: &str| {
        let address = address.trim_matches(['[', ']']).parse::<IpAddr>();
        address.is_ok_and(|address| address.is_loopback())
    };
    let BusiestClient {
        address,
        connections,
        limit,
    } = busiest_client(connections, &["connections"], configuration, is_own)?;
    (0 < limit && limit <= connections).then(|| {
        format!(
            "{address} has {connections} connections to it, as many as one address may have \
             (maxClientCnxns={limit}), and a port-forward comes from there"
        )
    })
}

/// Returns the `wanted` address with the most connections in any one list. A limit of 0 means
/// unlimited.
pub(crate) fn busiest_client(
    connections: &Value,
    lists: &[&str],
    configuration: &Value,
    wanted: impl Fn(&str) -> bool,
) -> Option<BusiestClient> {
    let limit = configuration["max_client_cnxns"].as_u64()?;
    connections["connections"].as_array()?;
    let mut count: BTreeMap<(&str, &str), u64> = BTreeMap::new();
    for list in lists {
        for connection in connections[*list].as_array().into_iter().flatten() {
            let address = connection["remote_socket_address"].as_str()?;
            let (address, _port) = address.rsplit_once(':')?;
            *count.entry((address, *list)).or_default() += 1;
        }
    }
    let counts = count
        .into_iter()
        .map(|((address, _), count)| (address, count));
    let counts = counts.filter(|(address, _)| wanted(address));
    let (address, connections) = counts.max_by_key(|(_, count)| *count).unwrap_or_default();
    Some(BusiestClient {
        address: address.to_owned(),
        connections,
        limit,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const BOTH: [&str; 2] = ["connections", "secure_connections"];

    fn seen(addresses: &[&str], limit: i64) -> Option<String> {
        let one = |address: &str| json!({"remote_socket_address": address, "session_id": 0});
        let all: Vec<Value> = addresses.iter().map(|it| one(it)).collect();
        limit_message(
            &json!({"connections": all, "error": null}),
            &json!({"max_client_cnxns": limit}),
        )
    }

    #[test]
    fn the_pods_own_address_has_all_that_it_may_have() {
        let two = ["127.0.0.1:1", "10.0.0.9:1", "127.0.0.1:2"];
        assert_eq!(
            seen(&two, 2).unwrap(),
            "127.0.0.1 has 2 connections to it, as many as one address may have (maxClientCnxns=2), and a port-forward comes from there"
        );
        let six = ["[0:0:0:0:0:0:0:1]:80", "[0:0:0:0:0:0:0:1]:81"];
        assert!(seen(&six, 2).is_some_and(|told| told.starts_with("[0:0:0:0:0:0:0:1] has 2")));
    }

    #[test]
    fn the_most_connections_by_port() {
        let one = |address: &str| json!({"remote_socket_address": address});
        let list = |addresses: &[&str]| addresses.iter().map(|it| one(it)).collect::<Vec<Value>>();
        let connections = json!({
            "connections": list(&["10.0.0.9:1", "10.0.0.9:2", "10.0.0.8:1"]),
            "secure_connections": list(&["10.0.0.8:2", "10.0.0.8:3", "10.0.0.8:4"]),
        });
        let busiest = busiest_client(
            &connections,
            &BOTH,
            &json!({"max_client_cnxns": 60}),
            |_| true,
        )
        .unwrap();
        let found = (busiest.address.as_str(), busiest.connections, busiest.limit);
        assert_eq!(found, ("10.0.0.8", 3, 60));
        let nobody = json!({"connections": []});
        let busiest =
            busiest_client(&nobody, &BOTH, &json!({"max_client_cnxns": 0}), |_| true).unwrap();
        assert_eq!((busiest.connections, busiest.limit), (0, 0));
        assert_eq!(
            busiest_client(&json!({"error": "x"}), &BOTH, &json!({}), |_| true),
            None
        );
    }

    #[test]
    fn the_limit_is_not_blamed_without_evidence() {
        let two = ["127.0.0.1:1", "127.0.0.1:2"];
        assert_eq!(seen(&two, 3), None);
        assert_eq!(seen(&two, 0), None, "no limit");
        assert_eq!(seen(&["10.0.0.9:1", "10.0.0.9:2"], 2), None, "another's");
        let other = ["[2001:db8:0:0:0:0:0:1]:1"; 2];
        assert_eq!(seen(&other, 2), None, "another's");
        assert_eq!(seen(&[], 1), None);
        assert_eq!(limit_message(&json!({"error": "off"}), &json!({})), None);
    }
}
