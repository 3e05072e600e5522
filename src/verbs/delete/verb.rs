//! Examples and required permissions of `delete`.

use crate::rights::need::ANNOUNCED;
use crate::rights::need::ANNOUNCES;
use crate::rights::need::BUDGETS;
use crate::rights::need::DISKS;
use crate::rights::need::FORWARD;
use crate::rights::need::POLICIES;
use crate::rights::need::SETS;
use crate::rights::need::fails;
use crate::rights::need::less;
use crate::rights::verb::Group;
use crate::rights::verb::STEPS;
use crate::rights::verb::Verb;

/// Examples and required permissions of `delete`. Permissions are listed in request order.
pub const VERB: Verb = Verb {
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
        fails("pods", "list", "the servers; whether they are gone"),
        less(FORWARD, "get", "how many clients are connected"),
        less(FORWARD, "create", "how many clients are connected"),
        fails(SETS, "list", "what there is to delete"),
        fails("services", "list", "what there is to delete"),
        fails(POLICIES, "list", "what there is to delete"),
        fails(BUDGETS, "list", "what there is to delete"),
        fails(DISKS, "list", "what there is to delete, or to keep"),
        fails("secrets", "get", "the identity: to delete, or to keep"),
        fails("configmaps", "list", "what there is to delete"),
        fails(
            "configmaps",
            "create",
            "the seal, if `create` did not get that far",
        ),
        fails("configmaps", "get", ANNOUNCED),
        fails("configmaps", "patch", ANNOUNCES),
        fails(DISKS, "patch", "writes to the disks that stay"),
        fails(
            SETS,
            "delete",
            "the servers; their pods are deleted with them",
        ),
        fails("services", "delete", "deleted"),
        fails(POLICIES, "delete", "deleted"),
        fails(BUDGETS, "delete", "deleted"),
        fails(DISKS, "delete", "the disks, with --delete-data"),
        fails("secrets", "delete", "the identity, with --delete-data"),
        fails("configmaps", "delete", "deleted"),
    ],
    formats: STEPS,
};
