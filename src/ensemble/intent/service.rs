//! The settings of an ensemble's client Service.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::Serialize;

/// The settings of the client Service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Exposure {
    /// The Service type.
    #[serde(default, rename = "type")]
    pub kind: ServiceType,
    /// The Service's annotations.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
    /// The CIDRs that the load balancer admits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub source_ranges: Vec<String>,
}

/// The type of the client Service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServiceType {
    /// Reachable only inside the cluster.
    #[default]
    #[serde(rename = "ClusterIP")]
    ClusterIp,
    /// Exposed on a port of every node.
    NodePort,
    /// Exposed through an external load balancer.
    LoadBalancer,
}
