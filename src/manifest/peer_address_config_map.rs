//! The ConfigMap with the peer Service addresses, which pods read on startup. It replaces service
//! links, which would put every Service of the namespace into the environment. With hundreds of
//! ports, a probe then takes a second of CPU time, and with thousands, no container starts.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use k8s_openapi::api::core::v1::ConfigMap;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::settings::servers::default_storage;

/// The data key, which is also the name of the mounted file.
pub(crate) const ADDRESSES: &str = "addresses";

/// The prefix of the line that records the namespace. In a copy of the ensemble in another
/// namespace, the addresses would still be the original's.
const NAMESPACE: &str = "ZK_NAMESPACE=";

/// The address of each server's peer Service.
pub(crate) type Addresses = BTreeMap<ServerId, String>;

/// Builds the ConfigMap with the namespace, the size of a disk and the convention's variables, one per
/// line. A running server sees a new size.
pub(crate) fn config_map(ensemble: &Ensemble, namespace: &str, addresses: &Addresses) -> ConfigMap {
    let name = &ensemble.name;
    let mut text = format!("{NAMESPACE}{namespace}\n");
    if ensemble.purges_by_age() {
        // Ephemeral servers share the disk of their node, so they keep to the size of a default claim.
        let size = ensemble
            .disk_size()
            .cloned()
            .unwrap_or_else(default_storage);
        let _ = writeln!(text, "ZK_VOLUME_KIB={}", size.units() >> 10);
    }
    for (id, host) in addresses {
        let _ = writeln!(text, "ZK_PEER_{id}_SERVICE_HOST={host}");
        let _ = writeln!(text, "ZK_PEER_{id}_SERVICE_PORT={PEER_PORT}");
        let _ = writeln!(text, "ZK_ELECTION_{id}_SERVICE_PORT={ELECTION_PORT}");
    }
    ConfigMap {
        metadata: labels::tracked_metadata(ensemble, name.addresses(), labels::common(name)),
        data: Some([(ADDRESSES.to_owned(), text)].into()),
        ..ConfigMap::default()
    }
}

/// Returns the namespace for which the addresses were recorded.
pub(crate) fn recorded_namespace(map: &ConfigMap) -> Option<&str> {
    let mut lines = map.data.as_ref()?.get(ADDRESSES)?.lines();
    lines.find_map(|line| line.strip_prefix(NAMESPACE))
}

/// Parses the addresses. Like the start script, it ignores those recorded for another namespace.
pub(crate) fn read(map: &ConfigMap) -> Addresses {
    let text = map.data.as_ref().and_then(|data| data.get(ADDRESSES));
    let text = text.map_or("", String::as_str);
    let of = recorded_namespace(map);
    let is_ours = map
        .metadata
        .namespace
        .as_deref()
        .is_none_or(|namespace| of == Some(namespace));
    let lines = text.lines().filter(|_| is_ours);
    let address = |line: &str| {
        let (name, host) = line.split_once('=')?;
        let id = name
            .strip_prefix("ZK_PEER_")?
            .strip_suffix("_SERVICE_HOST")?;
        Some((id.parse().ok()?, host.to_owned()))
    };
    lines.filter_map(address).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_round_trip_within_their_namespace() {
        let id = |number: u8| ServerId::try_from(number).unwrap();
        let addresses: Addresses = [
            (id(2), "10.96.0.2".to_owned()),
            (id(11), "fd00::b".to_owned()),
        ]
        .into();
        let map = config_map(&Ensemble::new("my-zk".parse().unwrap()), "demo", &addresses);
        assert_eq!(map.metadata.name.as_deref(), Some("my-zk-addresses"));
        assert_eq!(
            map.data.as_ref().unwrap()[ADDRESSES],
            "ZK_NAMESPACE=demo\nZK_PEER_2_SERVICE_HOST=10.96.0.2\nZK_PEER_2_SERVICE_PORT=2888\nZK_ELECTION_2_SERVICE_PORT=3888\nZK_PEER_11_SERVICE_HOST=fd00::b\nZK_PEER_11_SERVICE_PORT=2888\nZK_ELECTION_11_SERVICE_PORT=3888\n"
        );
        assert_eq!(read(&map), addresses);
        let mut copied = map.clone();
        copied.metadata.namespace = Some("demo".to_owned());
        assert_eq!(read(&copied), addresses);
        copied.metadata.namespace = Some("copy".to_owned());
        assert_eq!(read(&copied), Addresses::new());
        assert_eq!(read(&ConfigMap::default()), Addresses::new());
    }
}
