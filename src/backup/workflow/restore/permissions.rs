//! Lists the RBAC permissions that a restore requires: to a new disk, with `--path` or in place.

use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::required;
use crate::workflow::create::permissions::LIST_LIMIT_RANGES;
use crate::workflow::create::permissions::LIST_QUOTAS;

const CHECKS_NAME: &str = "whether the name is free";

const SENDS: &str = "sends the data over a port-forward";

/// The permissions for filling the first disk of a new ensemble, and for `--path`.
pub(crate) const RESTORE_NEEDS: &[Need] = &[
    required("pods", "list", "the servers, with --path"),
    required(STATEFUL_SETS, "list", CHECKS_NAME),
    required("services", "list", CHECKS_NAME),
    required(NETWORK_POLICIES, "list", CHECKS_NAME),
    required(BUDGETS, "list", CHECKS_NAME),
    required(DISKS, "list", CHECKS_NAME),
    required("secrets", "get", CHECKS_NAME),
    required("configmaps", "list", CHECKS_NAME),
    required(DISKS, "create", "the disk"),
    required(DISKS, "get", "whether an earlier run made the disk"),
    required("pods", "get", "how far the pod is that fills the disk"),
    required("pods", "create", "a pod that fills the disk"),
    required(PORT_FORWARD, "get", SENDS),
    required(PORT_FORWARD, "create", SENDS),
    required("pods", "delete", "removes that pod"),
    required(DISKS, "patch", "marks the disk as filled"),
    LIST_LIMIT_RANGES,
    LIST_QUOTAS,
];

/// Permissions needed in addition to those of `create` and `restore`.
pub(super) const IN_PLACE_NEEDS: &[Need] = &[
    required(STATEFUL_SETS, "delete", "stops the servers"),
    required(DISKS, "delete", "the old disks"),
    required("secrets", "patch", "the new UUID"),
];
