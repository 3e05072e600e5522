//! Port numbers and the superuser's name.
//!
//! `tests/layers` keeps port numbers out of all other Rust code. The scripts in `manifest/files`
//! repeat the client, peer and election ports.

/// The plaintext client port.
pub(crate) const CLIENT_PORT: u16 = 2181;
/// The client port that requires TLS.
pub(crate) const TLS_CLIENT_PORT: u16 = 2182;
/// The port on which the leader accepts followers and observers. Only the leader listens on it.
pub(crate) const PEER_PORT: u16 = 2888;
/// The leader election port.
pub(crate) const ELECTION_PORT: u16 = 3888;
/// ZooKeeper's default for `admin.serverPort`.
pub(crate) const ADMIN_PORT: u16 = 8080;
const METRICS_PORT: u16 = 7000;
/// The port on which the helper pod of a restore receives the data.
pub(crate) const RESTORE_PORT: u16 = 9000;

/// The ports that servers use among themselves.
pub(crate) const QUORUM_PORTS: [i32; 2] = [PEER.1, ELECTION.1];
/// The port on which a pod in Istio's ambient mode receives the mesh's traffic for all its ports.
pub(crate) const MESH_TUNNEL_PORT: i32 = 15008;
/// The inbound ports of Linkerd's and Istio's proxies, which no pod template declares.
pub(crate) const MESH_PORTS: [i32; 6] = [4143, 4191, MESH_TUNNEL_PORT, 15020, 15021, 15090];

/// The ports that no setting or sidecar may use.
pub(crate) const RESERVED_PORTS: [i64; 3] =
    [CLIENT_PORT as i64, PEER_PORT as i64, ELECTION_PORT as i64];

/// The usual client ports of third-party servers.
pub(crate) const KNOWN_CLIENT_PORTS: [u16; 2] = [CLIENT_PORT, 2282];
/// The TLS client ports in ZooKeeper's guide, Bitnami's chart and Adobe's operator.
pub(crate) const KNOWN_TLS_PORTS: [u16; 3] = [2281, 3181, 2182];
/// The plaintext client port that Strimzi's servers open but do not declare.
pub(crate) const STRIMZI_CLIENT_PORT: u16 = 12181;

// Text for constant tables, which cannot format a number.
pub(crate) const ADMIN_PORT_TEXT: &str = "8080";
pub(crate) const METRICS_PORT_TEXT: &str = "7000";
pub(crate) const FIXED_CLIENT_PORT_REASON: &str =
    "the client port is always 2181; expose another with --service-type";
/// The text that precedes the client port in a `server.N` line without a role.
pub(crate) const SERVER_LINE_CLIENT_PREFIX: &str = "3888;";

/// The name and number of a port, which are the same in containers and Services.
pub(crate) type NamedPort = (&'static str, i32);

pub(crate) const CLIENT: NamedPort = ("client", CLIENT_PORT as i32);
pub(crate) const TLS_CLIENT: NamedPort = ("client-tls", TLS_CLIENT_PORT as i32);
pub(crate) const PEER: NamedPort = ("peer", PEER_PORT as i32);
pub(crate) const ELECTION: NamedPort = ("election", ELECTION_PORT as i32);
pub(crate) const METRICS: NamedPort = ("metrics", METRICS_PORT as i32);

/// The user with all permissions (ZooKeeper: `DigestAuthenticationProvider.superDigest`).
pub(crate) const SUPERUSER: &str = "super";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_texts_match_the_numbers() {
        assert_eq!(ADMIN_PORT_TEXT, ADMIN_PORT.to_string());
        assert_eq!(METRICS_PORT_TEXT, METRICS_PORT.to_string());
        assert_eq!(SERVER_LINE_CLIENT_PREFIX, format!("{ELECTION_PORT};"));
        assert!(FIXED_CLIENT_PORT_REASON.contains(&CLIENT_PORT.to_string()));
    }
}
