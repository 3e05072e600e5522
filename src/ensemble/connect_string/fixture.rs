//! Connection string fixtures for tests.

use super::*;

/// Builds a connection string from `host:port` pairs and a chroot. Servers are numbered in order
/// from 1.
pub(crate) fn string(hosts: &[&str], chroot: &str) -> ConnectString {
    let route = |(host, id): (&&str, u8)| {
        let (host, port) = host.rsplit_once(':').unwrap();
        Route {
            address: Address::new(host, port.parse().unwrap()).unwrap(),
            service: format!("zk-peer-{id}"),
            server: Some(ServerId::try_from(id).unwrap()),
        }
    };
    ConnectString {
        routes: hosts.iter().zip(1..).map(route).collect(),
        chroot: chroot.parse().unwrap(),
    }
}
