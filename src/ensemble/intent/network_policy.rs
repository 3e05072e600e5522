//! The settings of an ensemble's NetworkPolicy, which admits only members to the quorum ports.
//! These are the types of `--network-policy` and `--allow-from`, which `settings::values` parses.

use std::collections::BTreeMap;
use std::fmt;

use ipnet::IpNet;
use serde::Deserialize;
use serde::Serialize;

/// What the policy does about all other ports. Policies can only allow traffic, and the first one
/// that selects a pod denies the rest, so the right choice depends on the namespace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum PolicyMode {
    /// No other policy selects the pods, so this one keeps their other ports open.
    Open,
    /// The same, but the client ports admit only the own namespace, unless clients are named.
    Namespace,
    /// Other policies select the pods, and they decide about the other ports.
    Isolated,
}

/// Clients that may connect to the client ports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) enum ClientSource {
    /// The pods of a namespace that have all these labels.
    Pods {
        /// A namespace, `*` for all of them, or `None` for the ensemble's own.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        namespace: Option<String>,
        /// The required pod labels.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        labels: BTreeMap<String, String>,
    },
    /// An address range, for clients outside the cluster.
    Cidr(String),
}

impl ClientSource {
    /// All pods of the ensemble's namespace.
    pub(crate) const OWN_NAMESPACE: Self = Self::Pods {
        namespace: None,
        labels: BTreeMap::new(),
    };

    pub(crate) fn namespace(name: &str) -> Self {
        Self::Pods {
            namespace: Some(name.to_owned()),
            labels: BTreeMap::new(),
        }
    }
}

/// The notation of `--allow-from`.
impl fmt::Display for ClientSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cidr(range) => f.write_str(range),
            Self::Pods { namespace, labels } => {
                let pairs = labels
                    .iter()
                    .map(|(key, value)| format!("{key}={value}"))
                    .collect::<Vec<_>>();
                let selector = (!pairs.is_empty()).then(|| pairs.join(","));
                let parts: Vec<String> = namespace.iter().cloned().chain(selector).collect();
                f.write_str(&parts.join(":"))
            }
        }
    }
}

/// The namespace of a `ClientSource` that matches every namespace.
pub(crate) const ALL_NAMESPACES: &str = "*";

/// Whether the mode must still be detected from the namespace's policies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum PolicyDetection {
    /// The desired state is final.
    #[default]
    None,
    /// No policy was requested. A new ensemble must get one, and an existing one keeps what it has.
    Optional,
    /// A policy was requested, so a failure to detect its mode is an error.
    Required,
}

/// The combined effect of a namespace's policies on the ingress of an ensemble's pods.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ingress {
    /// Whether the ensemble's own policy exists.
    pub(crate) has_own_policy: bool,
    /// Whether an unrelated policy has the ensemble's name.
    pub(crate) is_name_taken: bool,
    /// The other policies that select the pods.
    pub(crate) isolating: Vec<String>,
    /// The policies that admit anything but members to a quorum port.
    pub(crate) exposing_quorum: Vec<String>,
    /// Whether another policy admits anything but members to a client port.
    pub(crate) admits_clients: bool,
    /// Whether policies select every server, and none of them, not even the ensemble's own, admits
    /// anything but members to a client port.
    pub(crate) blocks_clients: bool,
    /// The API group of other kinds of policy, which may admit them. Observed only if clients are
    /// blocked.
    pub(crate) unread_api: Option<String>,
    /// Whether other policies select only some of the servers, so that no mode is neutral.
    pub(crate) is_uneven: bool,
}

impl Ingress {
    /// Returns the mode that neither opens nor closes any port but the quorum's.
    pub(crate) fn neutral_mode(&self) -> PolicyMode {
        if self.isolating.is_empty() {
            PolicyMode::Open
        } else {
            PolicyMode::Isolated
        }
    }
}

/// Parses `ADDRESS/BITS`. Unlike ipnet's own parser, it rejects an IPv4 address with leading zeros,
/// as Go does.
pub(crate) fn parse_cidr(text: &str) -> Option<IpNet> {
    let (address, bits) = text.split_once('/')?;
    IpNet::new(address.parse().ok()?, bits.parse().ok()?).ok()
}
