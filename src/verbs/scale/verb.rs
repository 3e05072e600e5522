//! Examples and required permissions of `scale`.

use crate::rights::need::ASKS;
use crate::rights::need::BUDGETS;
use crate::rights::need::DISKS;
use crate::rights::need::ENDPOINTS;
use crate::rights::need::FORWARD;
use crate::rights::need::POLICIES;
use crate::rights::need::SETS;
use crate::rights::need::fails;
use crate::rights::need::less;
use crate::rights::verb::Group;
use crate::rights::verb::STEPS;
use crate::rights::verb::Verb;

/// Examples and required permissions of `scale`. Permissions are listed in request order.
pub const VERB: Verb = Verb {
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
        fails("pods", "list", "the servers; whether they are gone"),
        fails(
            "configmaps",
            "get",
            "the intent, as it is before it is changed",
        ),
        fails(DISKS, "list", "the disks, including those kept from before"),
        fails(
            "secrets",
            "get",
            "the superuser's password, needed to reconfigure",
        ),
        fails(BUDGETS, "get", "whether it belongs to this ensemble"),
        fails(
            POLICIES,
            "get",
            "whether an existing one belongs to this ensemble",
        ),
        fails(
            "services",
            "list",
            "the servers' addresses; other Services that would select the servers",
        ),
        fails(SETS, "list", "the existing servers"),
        fails("configmaps", "list", "intent and seal"),
        fails(BUDGETS, "list", "how many servers it protects"),
        fails(FORWARD, "get", ASKS),
        fails(FORWARD, "create", ASKS),
        fails("configmaps", "create", "the seal, if it is missing"),
        fails(
            "configmaps",
            "patch",
            "the intent, and the announced change",
        ),
        fails(
            BUDGETS,
            "patch",
            "raised before servers join, lowered after they are gone",
        ),
        fails("services", "patch", "those of new servers, applied"),
        fails("services", "create", "applied for the first time"),
        fails(SETS, "patch", "new servers, applied"),
        fails(SETS, "create", "applied for the first time"),
        fails(
            DISKS,
            "patch",
            "writes to the disks that it relies on; marks them with the current voters",
        ),
        fails(
            SETS,
            "delete",
            "servers that are removed; their pods are deleted with them",
        ),
        fails("services", "delete", "those of servers that were removed"),
        fails(
            DISKS,
            "delete",
            "disks of servers that were removed, with --delete-data",
        ),
        less("events", "list", "why a server does not come up"),
        ENDPOINTS,
    ],
    formats: STEPS,
};
