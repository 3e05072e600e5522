//! The settings of an ensemble's client Service.

use std::collections::BTreeMap;
use std::num::NonZeroU16;

use serde::Deserialize;
use serde::Serialize;

/// The settings of the client Service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Exposure {
    /// The Service type.
    #[serde(default, rename = "type")]
    pub(crate) kind: ServiceType,
    /// The Service's annotations.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) annotations: BTreeMap<String, String>,
    /// The CIDRs that the load balancer admits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) source_ranges: Vec<String>,
}

/// The type of the client Service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ServiceType {
    /// Reachable only inside the cluster.
    #[default]
    #[serde(rename = "ClusterIP")]
    ClusterIp,
    /// Exposed on a port of every node.
    NodePort,
    /// Exposed through an external load balancer.
    LoadBalancer,
}

/// Further fields of the client Service, for which `Exposure` has no room.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct Routing {
    /// The fixed node ports, by the name of the Service's port.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) node_ports: BTreeMap<String, NonZeroU16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) external_traffic_policy: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) ip_family_policy: Option<String>,
}

impl Routing {
    pub(crate) fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Whether an external client may lose the address that it uses under `before`.
    pub(crate) fn narrows(&self, before: &Self) -> bool {
        let is_local = |it: &Self| it.external_traffic_policy.as_deref() == Some("Local");
        self.node_ports
            .iter()
            .any(|(name, port)| before.node_ports.get(name) != Some(port))
            || is_local(self) && !is_local(before)
    }
}
