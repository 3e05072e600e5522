//! Examples and required permissions of `create`.

use crate::rights::need::ASKS;
use crate::rights::need::BUDGETS;
use crate::rights::need::DISKS;
use crate::rights::need::FORWARD;
use crate::rights::need::POLICIES;
use crate::rights::need::SETS;
use crate::rights::need::fails;
use crate::rights::need::less;
use crate::rights::verb::Group;
use crate::rights::verb::Verb;

/// Examples and required permissions of `create`. Permissions are listed in request order.
pub const VERB: Verb = Verb {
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
        fails(
            "configmaps",
            "get",
            "what exists already: intent, seal and configuration",
        ),
        fails(DISKS, "list", "disks left by a deleted ensemble"),
        fails("secrets", "get", "the identity that kept disks belong to"),
        fails(
            BUDGETS,
            "get",
            "whether an existing one belongs to this ensemble",
        ),
        fails(POLICIES, "get", "the same, with --network-policy"),
        fails(
            "services",
            "list",
            "other Services that would select the servers",
        ),
        fails(
            SETS,
            "list",
            "whether existing ones belong to this ensemble",
        ),
        fails(
            "configmaps",
            "create",
            "the intent, which takes the name, and the seal",
        ),
        fails(BUDGETS, "patch", "applied"),
        fails(BUDGETS, "create", "applied for the first time"),
        fails(POLICIES, "patch", "applied, with --network-policy"),
        fails(
            POLICIES,
            "create",
            "applied for the first time, with --network-policy",
        ),
        fails("services", "patch", "applied"),
        fails("services", "create", "applied for the first time"),
        fails(
            "configmaps",
            "patch",
            "the servers' configuration, applied; the announced change",
        ),
        fails("secrets", "create", "the identity"),
        fails(SETS, "patch", "applied"),
        fails(SETS, "create", "applied for the first time"),
        fails("pods", "list", "the progress of the servers"),
        fails(FORWARD, "get", ASKS),
        fails(FORWARD, "create", ASKS),
        fails(
            DISKS,
            "patch",
            "marks the disks as those of a founded ensemble; writes to the disks that it reuses",
        ),
        less("configmaps", "list", "the status shown at the end"),
        less(BUDGETS, "list", "the status shown at the end"),
        less("events", "list", "why a server does not come up"),
        less(
            "pods/log",
            "get",
            "the end of the log of a server that crashed",
        ),
    ],
    formats: &["json", "name", "yaml"],
};
