//! Examples and required permissions of `update`.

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

/// Examples and required permissions of `update`. Permissions are listed in request order.
pub const VERB: VerbSpec = VerbSpec {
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
        required("pods", "list", "the servers"),
        required("configmaps", "list", "intent and seal"),
        required(STATEFUL_SETS, "list", "the existing servers"),
        required(DISKS, "list", "the disks"),
        required("services", "list", "the servers' addresses"),
        required(BUDGETS, "list", "how many servers it protects"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        required(
            "configmaps",
            "get",
            "the intent, and the one before; configurations",
        ),
        required(BUDGETS, "get", "its current state"),
        required(
            NETWORK_POLICIES,
            "get",
            "its current state, or that there is none",
        ),
        required("services", "get", "their current state"),
        required(STATEFUL_SETS, "get", "their current state"),
        required(
            "controllerrevisions.apps",
            "get",
            "which servers run the new template already and need no restart",
        ),
        required(DISKS, "get", "whether they must grow"),
        required(
            "configmaps",
            "create",
            "the seal, if it is missing; a configuration, applied for the first time",
        ),
        required(
            "configmaps",
            "patch",
            "the intent; a configuration, applied",
        ),
        required("secrets", "get", "the identity of the disks"),
        required(
            "secrets",
            "patch",
            "its labels and annotations, with --label or --annotation",
        ),
        required(BUDGETS, "patch", "compared and applied"),
        required("services", "patch", "compared and applied"),
        required(STATEFUL_SETS, "patch", "compared and applied"),
        required(
            NETWORK_POLICIES,
            "patch",
            "compared and applied, with --network-policy",
        ),
        required(
            NETWORK_POLICIES,
            "create",
            "applied for the first time, with --network-policy",
        ),
        required(
            NETWORK_POLICIES,
            "list",
            "to be removed, with --network-policy=false",
        ),
        required(
            NETWORK_POLICIES,
            "delete",
            "removed, with --network-policy=false",
        ),
        required(
            DISKS,
            "patch",
            "written to, as they are relied on; grown, with --storage; a copy of the intent, in case the ensemble is deleted",
        ),
        required(
            STATEFUL_SETS,
            "delete",
            "recreated, with --storage, --label or --annotation",
        ),
        required(
            STATEFUL_SETS,
            "create",
            "recreated with the same flags, or if missing",
        ),
        required("services", "create", "if one is missing"),
        required(BUDGETS, "create", "if it is missing"),
        required(
            "configmaps",
            "delete",
            "configurations that no server runs any more",
        ),
        required(
            "pods/eviction",
            "create",
            "to restart a server that is serving",
        ),
        required("pods", "delete", "to restart a server that is not serving"),
        required(
            "pods",
            "get",
            "the time of the last restart, if a StatefulSet was recreated",
        ),
        optional("events", "list", "why a server does not come up"),
        REMOVE_FROM_ENDPOINTS,
    ],
    formats: STEP_FORMATS,
};
