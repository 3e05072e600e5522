//! The scheduling constraints and user of an ensemble's pods: anti-affinity, tolerations, and the
//! default topology keys and user id.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::Serialize;

/// Kubernetes' well-known zone label for nodes.
pub(crate) const ZONE: &str = "topology.kubernetes.io/zone";

/// The user of the official image.
pub(crate) const DEFAULT_USER: i64 = 1000;

/// The scheduling constraints and user of the pods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Placement {
    /// The anti-affinity between servers.
    #[serde(default)]
    pub(crate) anti_affinity: AntiAffinity,
    /// The topology keys of the anti-affinity.
    #[serde(default = "default_topology_keys")]
    pub(crate) topology_keys: Vec<String>,
    /// The topology key over which servers are spread evenly.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) topology_spread: Option<String>,
    /// Labels that a node must have.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) node_selector: BTreeMap<String, String>,
    /// Taints that are tolerated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) tolerations: Vec<Toleration>,
    /// The pods' PriorityClass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) priority_class: Option<String>,
    /// The user and group that own the data; none leaves them to the cluster (OpenShift).
    #[serde(default = "default_user")]
    pub(crate) run_as_user: Option<i64>,
}

/// The strictness of the anti-affinity between servers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum AntiAffinity {
    /// Servers are scheduled apart if possible.
    #[default]
    Preferred,
    /// A server stays pending unless it can be scheduled apart.
    Required,
    /// No anti-affinity.
    None,
}

/// A taint that is tolerated: `key=value:effect`, `key:effect`, `key` or `*` for all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Toleration {
    /// The taint key. `None` matches every taint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) key: Option<String>,
    /// The taint value. `None` matches every value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) value: Option<String>,
    /// The taint effect. `None` matches every effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) effect: Option<String>,
}

impl Default for Placement {
    fn default() -> Self {
        Self {
            anti_affinity: AntiAffinity::default(),
            topology_keys: default_topology_keys(),
            topology_spread: None,
            node_selector: BTreeMap::new(),
            tolerations: Vec::new(),
            priority_class: None,
            run_as_user: default_user(),
        }
    }
}

impl Placement {
    /// Returns the label of the topology domain that no two servers may share.
    pub(crate) fn required_topology_key(&self) -> Option<&str> {
        let key = self.topology_keys.first()?;
        (self.anti_affinity == AntiAffinity::Required).then_some(key)
    }
}

fn default_topology_keys() -> Vec<String> {
    vec!["kubernetes.io/hostname".to_owned(), ZONE.to_owned()]
}

#[expect(clippy::unnecessary_wraps, reason = "serde wants the field's type")]
fn default_user() -> Option<i64> {
    Some(DEFAULT_USER)
}
