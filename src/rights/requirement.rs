//! An RBAC permission that a verb needs, its purpose, and the effect of a denial. It also has
//! single permissions and reasons that verbs share, and the list of those for assessing health.

pub(crate) const STATEFUL_SETS: &str = "statefulsets.apps";
pub(crate) const BUDGETS: &str = "poddisruptionbudgets.policy";
pub(crate) const NETWORK_POLICIES: &str = "networkpolicies.networking.k8s.io";
pub(crate) const DISKS: &str = "persistentvolumeclaims";
pub(crate) const PORT_FORWARD: &str = "pods/portforward";
pub(crate) const WHY_PROBE: &str = "queries the servers over a port-forward";
pub(crate) const WHY_READ_LEASE: &str = "the announced change";
pub(crate) const WHY_ACQUIRE_LEASE: &str = "announces the change, so that only one runs at a time";
pub(crate) const WHY_FENCE: &str =
    "writes to the disks that it relies on, so that changes decided earlier fail";

/// A permission and the reason why a verb needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Need {
    /// The resource in kubectl syntax: `pods`, `pods/portforward`, `statefulsets.apps`.
    pub resource: &'static str,
    /// RBAC's verb, such as `list`.
    pub right: &'static str,
    /// The verb's behaviour if the permission is denied.
    pub without: IfDenied,
    /// The purpose, as a clause.
    pub why: &'static str,
}

/// The behaviour of a verb that lacks a permission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IfDenied {
    /// The verb fails and names the permission.
    Fails,
    /// The verb reports less, and names the permission where output is missing.
    Less,
}

impl Need {
    /// Formats the permission as in findings and errors: `list poddisruptionbudgets.policy`.
    pub fn rule(&self) -> String {
        format!("{} {}", self.right, self.resource)
    }

    /// The API group, empty for the core group, and the resource.
    pub fn group_and_resource(&self) -> (&'static str, &'static str) {
        match self.resource.split_once('.') {
            Some((resource, group)) => (group, resource),
            None => ("", self.resource),
        }
    }
}

/// Declares a permission without which the verb fails.
pub(crate) const fn required(
    resource: &'static str,
    right: &'static str,
    why: &'static str,
) -> Need {
    Need {
        resource,
        right,
        without: IfDenied::Fails,
        why,
    }
}

/// Declares a permission without which the verb reports less.
pub(crate) const fn optional(
    resource: &'static str,
    right: &'static str,
    why: &'static str,
) -> Need {
    Need {
        resource,
        right,
        without: IfDenied::Less,
        why,
    }
}

/// The permission for discovering manually created ensembles.
pub(crate) const DISCOVER_UNMANAGED: Need = optional(
    "services",
    "list",
    "ensembles made by hand, which are found by their Services",
);

/// The permission for copying the leader's data. For one ensemble, it is granted on that Secret alone.
pub(crate) const READ_QUORUM_CERTIFICATE: Need =
    required("secrets", "get", "the certificate of the quorum ports");

/// The permission for keeping connections to a stopping server from hanging.
pub(crate) const REMOVE_FROM_ENDPOINTS: Need = optional(
    "pods",
    "patch",
    "removes a terminating pod from its Services, so that no connection to it hangs",
);

/// The permissions for assessing an ensemble's health.
pub(crate) const HEALTH_NEEDS: &[Need] = &[
    required("pods", "list", "the servers"),
    optional(PORT_FORWARD, "get", WHY_PROBE),
    optional(PORT_FORWARD, "create", WHY_PROBE),
    optional("configmaps", "list", "intent and seal"),
    optional(STATEFUL_SETS, "list", "servers without a pod"),
    optional(DISKS, "list", "the disks"),
    optional(
        "services",
        "list",
        "the servers' addresses; ensembles made by hand",
    ),
    optional(BUDGETS, "list", "whether it limits a drain"),
    optional(
        "events",
        "list",
        "why a server has no pod, or no disk; evictions",
    ),
    optional(
        "pods/log",
        "get",
        "what a server that does not serve logged last",
    ),
    optional(
        "cronjobs.batch",
        "get",
        "whether scheduled backups are made",
    ),
];
