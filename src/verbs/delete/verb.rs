//! Examples and required permissions of `delete`.

use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_ACQUIRE_LEASE;
use crate::rights::requirement::WHY_READ_LEASE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;

/// Examples and required permissions of `delete`. Permissions are listed in request order.
pub const VERB: VerbSpec = VerbSpec {
    name: "delete",
    group: Group::Change,
    place: 6,
    examples: &[
        (
            "What would be deleted, and what kept",
            "delete zk --dry-run=client",
        ),
        ("Delete it; its disks are kept", "delete zk"),
        ("Delete it with its data", "delete zk --delete-data"),
    ],
    needs: &[
        required("pods", "list", "the servers; whether they are gone"),
        optional(PORT_FORWARD, "get", "how many clients are connected"),
        optional(PORT_FORWARD, "create", "how many clients are connected"),
        required(STATEFUL_SETS, "list", "what there is to delete"),
        required("services", "list", "what there is to delete"),
        required(NETWORK_POLICIES, "list", "what there is to delete"),
        required(BUDGETS, "list", "what there is to delete"),
        required(DISKS, "list", "what there is to delete, or to keep"),
        required("secrets", "get", "the identity: to delete, or to keep"),
        required("configmaps", "list", "what there is to delete"),
        required(
            "configmaps",
            "create",
            "the seal, if `create` did not get that far",
        ),
        required("configmaps", "get", WHY_READ_LEASE),
        required("configmaps", "patch", WHY_ACQUIRE_LEASE),
        required(DISKS, "patch", "writes to the disks that stay"),
        required(
            STATEFUL_SETS,
            "delete",
            "the servers; their pods are deleted with them",
        ),
        required("services", "delete", "deleted"),
        required(NETWORK_POLICIES, "delete", "deleted"),
        required(BUDGETS, "delete", "deleted"),
        required(DISKS, "delete", "the disks, with --delete-data"),
        required("secrets", "delete", "the identity, with --delete-data"),
        required("configmaps", "delete", "deleted"),
    ],
    formats: STEP_FORMATS,
};
