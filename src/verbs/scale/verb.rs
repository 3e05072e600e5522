//! Examples and required permissions of `scale`.

use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::REMOVE_FROM_ENDPOINTS;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;

/// Examples and required permissions of `scale`. Permissions are listed in request order.
pub const VERB: VerbSpec = VerbSpec {
    name: "scale",
    group: Group::Change,
    place: 1,
    examples: &[
        (
            "The steps, without doing them",
            "scale zk --replicas 5 --dry-run",
        ),
        ("Five voters", "scale zk --replicas 5"),
        (
            "Three voters and two observers",
            "scale zk --replicas 3 --observers 2",
        ),
    ],
    needs: &[
        required("pods", "list", "the servers; whether they are gone"),
        required(
            "configmaps",
            "get",
            "the intent, as it is before it is changed",
        ),
        required(DISKS, "list", "the disks, including those kept from before"),
        required(
            "secrets",
            "get",
            "the superuser's password, needed to reconfigure",
        ),
        required(BUDGETS, "get", "whether it belongs to this ensemble"),
        required(
            NETWORK_POLICIES,
            "get",
            "whether an existing one belongs to this ensemble",
        ),
        required(
            "services",
            "list",
            "the servers' addresses; other Services that would select the servers",
        ),
        required(STATEFUL_SETS, "list", "the existing servers"),
        required("configmaps", "list", "intent and seal"),
        required(BUDGETS, "list", "how many servers it protects"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        required("configmaps", "create", "the seal, if it is missing"),
        required(
            "configmaps",
            "patch",
            "the intent, and the announced change",
        ),
        required(
            BUDGETS,
            "patch",
            "raised before servers join, lowered after they are gone",
        ),
        required("services", "patch", "those of new servers, applied"),
        required("services", "create", "applied for the first time"),
        required(STATEFUL_SETS, "patch", "new servers, applied"),
        required(STATEFUL_SETS, "create", "applied for the first time"),
        required(
            DISKS,
            "patch",
            "writes to the disks that it relies on; marks them with the current voters",
        ),
        required(
            STATEFUL_SETS,
            "delete",
            "servers that are removed; their pods are deleted with them",
        ),
        required("services", "delete", "those of servers that were removed"),
        required(
            DISKS,
            "delete",
            "disks of servers that were removed, with --delete-data",
        ),
        optional("events", "list", "why a server does not come up"),
        REMOVE_FROM_ENDPOINTS,
    ],
    formats: STEP_FORMATS,
};
