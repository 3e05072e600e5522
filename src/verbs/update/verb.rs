//! Examples and required permissions of `update`.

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

/// Examples and required permissions of `update`. Permissions are listed in request order.
pub const VERB: Verb = Verb {
    name: "update",
    group: Group::Change,
    place: 2,
    examples: &[
        (
            "What would change, and which servers would be restarted",
            "update zk --image docker.io/library/zookeeper:3.9.7 --dry-run",
        ),
        (
            "A different release",
            "update zk --image docker.io/library/zookeeper:3.9.7",
        ),
        (
            "More memory, one setting changed, another removed",
            "update zk --memory 2Gi --config tickTime=3000 --config syncLimit-",
        ),
        ("Larger disks", "update zk --storage 20Gi"),
        ("Back to what it was before", "update zk --undo"),
    ],
    needs: &[
        fails("pods", "list", "the servers"),
        fails("configmaps", "list", "intent and seal"),
        fails(SETS, "list", "the existing servers"),
        fails(DISKS, "list", "the disks"),
        fails("services", "list", "the servers' addresses"),
        fails(BUDGETS, "list", "how many servers it protects"),
        fails(FORWARD, "get", ASKS),
        fails(FORWARD, "create", ASKS),
        fails(
            "configmaps",
            "get",
            "the intent, and the one before; configurations",
        ),
        fails(BUDGETS, "get", "its current state"),
        fails(POLICIES, "get", "its current state, or that there is none"),
        fails("services", "get", "their current state"),
        fails(SETS, "get", "their current state"),
        fails(
            "controllerrevisions.apps",
            "get",
            "which servers run the new template already and need no restart",
        ),
        fails(DISKS, "get", "whether they must grow"),
        fails(
            "configmaps",
            "create",
            "the seal, if it is missing; a configuration, applied for the first time",
        ),
        fails(
            "configmaps",
            "patch",
            "the intent; a configuration, applied",
        ),
        fails("secrets", "get", "the identity of the disks"),
        fails(
            "secrets",
            "patch",
            "its labels and annotations, with --label or --annotation",
        ),
        fails(BUDGETS, "patch", "compared and applied"),
        fails("services", "patch", "compared and applied"),
        fails(SETS, "patch", "compared and applied"),
        fails(
            POLICIES,
            "patch",
            "compared and applied, with --network-policy",
        ),
        fails(
            POLICIES,
            "create",
            "applied for the first time, with --network-policy",
        ),
        fails(
            POLICIES,
            "list",
            "to be removed, with --network-policy=false",
        ),
        fails(POLICIES, "delete", "removed, with --network-policy=false"),
        fails(
            DISKS,
            "patch",
            "written to, as they are relied on; grown, with --storage; a copy of the intent, in case the ensemble is deleted",
        ),
        fails(
            SETS,
            "delete",
            "recreated, with --storage, --label or --annotation",
        ),
        fails(
            SETS,
            "create",
            "recreated with the same flags, or if missing",
        ),
        fails("services", "create", "if one is missing"),
        fails(BUDGETS, "create", "if it is missing"),
        fails(
            "configmaps",
            "delete",
            "configurations that no server runs any more",
        ),
        fails(
            "pods/eviction",
            "create",
            "to restart a server that is serving",
        ),
        fails("pods", "delete", "to restart a server that is not serving"),
        fails(
            "pods",
            "get",
            "the time of the last restart, if a StatefulSet was recreated",
        ),
        less("events", "list", "why a server does not come up"),
        ENDPOINTS,
    ],
    formats: STEPS,
};
