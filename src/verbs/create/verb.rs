//! Examples and required permissions of `create`.

use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;

/// Examples and required permissions of `create`. Permissions are listed in request order.
pub const VERB: VerbSpec = VerbSpec {
    name: "create",
    group: Group::Change,
    place: 0,
    examples: &[
        ("Three servers with a disk each", "create zk"),
        (
            "Five servers with 2 GiB each, on disks of a class",
            "create zk --replicas 5 --memory 2Gi --storage 20Gi --storage-class fast",
        ),
        (
            "With the data and the settings of a backup",
            "create zk2 --from zk.tgz",
        ),
        (
            "The manifests, without creating anything",
            "create zk --dry-run=client -o yaml",
        ),
    ],
    needs: &[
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
        required(NETWORK_POLICIES, "get", "the same, with --network-policy"),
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
        required(NETWORK_POLICIES, "patch", "applied, with --network-policy"),
        required(
            NETWORK_POLICIES,
            "create",
            "applied for the first time, with --network-policy",
        ),
        required("services", "patch", "applied"),
        required("services", "create", "applied for the first time"),
        required(
            "configmaps",
            "patch",
            "the servers' configuration, applied; the announced change",
        ),
        required("secrets", "create", "the identity"),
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
        optional("configmaps", "list", "the status shown at the end"),
        optional(BUDGETS, "list", "the status shown at the end"),
        optional("events", "list", "why a server does not come up"),
        optional(
            "pods/log",
            "get",
            "the end of the log of a server that crashed",
        ),
    ],
    formats: &["json", "name", "yaml"],
};
