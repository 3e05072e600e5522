//! The groups of RBAC permissions that several verbs share, such as those to probe servers, hold
//! the change lease and restart pods, and the macro that joins them.
//!
//! Some verbs also use permissions that they do not declare: `delete pods` retries a failed pod at
//! once, and `patch` on the identity Secret writes the seal's second copy. The Role of `create`
//! lacks the latter, and that of `tls` has it.

use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::IfDenied;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::REMOVE_FROM_ENDPOINTS;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_ACQUIRE_LEASE;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::WHY_READ_LEASE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;

/// The lists from which a complete observation is assembled.
pub(crate) const LIST_OBJECTS: &[Need] = &[
    required("pods", "list", "the servers"),
    required("configmaps", "list", "intent and seal"),
    required(STATEFUL_SETS, "list", "the existing servers"),
    required(DISKS, "list", "the disks"),
    required("services", "list", "the servers' addresses"),
    required(BUDGETS, "list", "the disruption budget"),
];

pub(crate) const PROBE_SERVERS: &[Need] = &each(PORT_FORWARD, ["get", "create"], WHY_PROBE);

pub(crate) const HOLD_LEASE: &[Need] = &[
    required("configmaps", "get", WHY_READ_LEASE),
    required("configmaps", "patch", WHY_ACQUIRE_LEASE),
];

/// What every verb that changes an ensemble uses to record that.
pub(crate) const RECORD_CHANGE: &[Need] = &[
    optional("configmaps", "patch", WHY_RECORD),
    optional("configmaps", "create", WHY_RECORD),
    optional("events", "create", WHY_RECORD),
];

const WHY_RECORD: &str = "records the change";

pub(crate) const RESTART_PODS: &[Need] = &[
    required(
        "pods/eviction",
        "create",
        "to restart a server that is serving",
    ),
    required("pods", "delete", "to restart a server that is not serving"),
];

/// The optional permissions that a verb uses while it waits for a stopped server to return.
pub(crate) const AWAIT_RESTART: &[Need] = &[
    optional("events", "list", "why a server does not come up"),
    REMOVE_FROM_ENDPOINTS,
];

/// What the guard reads before a verb starts a pod.
pub(crate) const READ_POLICIES: Need = optional(
    NETWORK_POLICIES,
    "list",
    "whether a new pod can reach the other servers",
);

/// Declares several required permissions on one resource.
pub(crate) const fn each<const N: usize>(
    resource: &'static str,
    rights: [&'static str; N],
    why: &'static str,
) -> [Need; N] {
    let mut all = [required(resource, "", why); N];
    let mut index = 0;
    while index < N {
        all[index].right = rights[index];
        index += 1;
    }
    all
}

/// Joins groups that have `N` permissions in all, and returns how many are distinct. Those come
/// first. A permission keeps its first reason, and is required if any group requires it.
pub(crate) const fn join<const N: usize>(mut groups: &[&[Need]]) -> ([Need; N], usize) {
    let (mut all, mut count) = ([required("", "", ""); N], 0);
    while let [group, other_groups @ ..] = groups {
        let mut rest = *group;
        while let [need, others @ ..] = rest {
            let mut index = 0;
            while index < count && !is_same_rule(&all[index], need) {
                index += 1;
            }
            if index == count {
                all[index] = *need;
                count += 1;
            } else if let (IfDenied::Less, IfDenied::Fails) = (all[index].without, need.without) {
                all[index] = *need;
            }
            rest = others;
        }
        groups = other_groups;
    }
    (all, count)
}

/// `==` is not available in constants.
const fn is_same_rule(one: &Need, other: &Need) -> bool {
    one.right.eq_ignore_ascii_case(other.right) && one.resource.eq_ignore_ascii_case(other.resource)
}

/// Returns the union of constant slices of permissions.
macro_rules! needs {
    ($($group:expr),+ $(,)?) => {{
        const TOTAL: usize = 0 $(+ $group.len())+;
        const JOINED: &([$crate::rights::requirement::Need; TOTAL], usize) =
            &$crate::rights::groups::join(&[$($group),+]);
        JOINED.0.split_at(JOINED.1).0
    }};
}
pub(crate) use needs;
