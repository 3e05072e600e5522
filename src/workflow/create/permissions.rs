//! Lists the RBAC permissions (rights) that `create` requires.

use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;

pub(crate) const LIST_LIMIT_RANGES: Need =
    optional("limitranges", "list", "which default CPU request is valid");

pub(crate) const LIST_QUOTAS: Need =
    optional("resourcequotas", "list", "which default CPU request fits");

/// The permissions, in request order.
pub(crate) const CREATE_NEEDS: &[Need] = &[
    required(
        "configmaps",
        "get",
        "what exists already: intent, seal and configuration",
    ),
    required(DISKS, "list", "disks left by a deleted ensemble"),
    required("secrets", "get", "the identity that kept disks belong to"),
    required(
        BUDGETS,
        "get",
        "whether an existing one belongs to this ensemble",
    ),
    required(
        NETWORK_POLICIES,
        "get",
        "the same, if the ensemble has a policy",
    ),
    required(
        "services",
        "list",
        "other Services that would select the servers",
    ),
    required(
        STATEFUL_SETS,
        "list",
        "whether existing ones belong to this ensemble",
    ),
    required(
        "configmaps",
        "create",
        "the intent, which takes the name, and the seal",
    ),
    required(BUDGETS, "patch", "applied"),
    required(BUDGETS, "create", "applied for the first time"),
    required(
        NETWORK_POLICIES,
        "patch",
        "applied, if the ensemble has a policy",
    ),
    required(
        NETWORK_POLICIES,
        "create",
        "applied for the first time, if the ensemble has a policy",
    ),
    required("services", "get", "the version that an apply expects"),
    required("services", "patch", "applied"),
    required("services", "create", "applied for the first time"),
    required(
        "configmaps",
        "patch",
        "the servers' configuration, applied; the announced change",
    ),
    required("secrets", "create", "the identity and the certificates"),
    required(STATEFUL_SETS, "get", "the version that an apply expects"),
    required(STATEFUL_SETS, "patch", "applied"),
    required(STATEFUL_SETS, "create", "applied for the first time"),
    required("pods", "list", "the progress of the servers"),
    required(PORT_FORWARD, "get", WHY_PROBE),
    required(PORT_FORWARD, "create", WHY_PROBE),
    required(
        DISKS,
        "patch",
        "marks the disks as those of a founded ensemble; writes to the disks that it reuses",
    ),
    required(
        NETWORK_POLICIES,
        "list",
        "whether other policies select the pods, for the default policy",
    ),
    LIST_LIMIT_RANGES,
    LIST_QUOTAS,
    optional("configmaps", "list", "the status shown at the end"),
    optional(BUDGETS, "list", "the status shown at the end"),
    optional("events", "list", "why a server does not come up"),
    optional(
        "pods/log",
        "get",
        "the end of the log of a server that crashed",
    ),
];
