//! Lists the RBAC permissions (rights) of the workflows that change a running ensemble: `scale`,
//! `update`, `user` and `tls`. A verb needs the union of those that it runs.
//! One that could stop halfway first checks that the user has them.

use crate::cluster::observe::access_review;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::rights::first_resource_name;
use crate::rights::groups::AWAIT_RESTART;
use crate::rights::groups::LIST_OBJECTS;
use crate::rights::groups::PROBE_SERVERS;
use crate::rights::groups::READ_POLICIES;
use crate::rights::groups::RESTART_PODS;
use crate::rights::groups::needs;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::IfDenied;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::text::text;

pub(crate) const SCALE_NEEDS: &[Need] = needs![
    LIST_OBJECTS,
    PROBE_SERVERS,
    &[
        required(
            "configmaps",
            "get",
            "the intent, as it is before it is changed",
        ),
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
        required("services", "get", "the version that an apply expects"),
        required(STATEFUL_SETS, "get", "the version that an apply expects"),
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
        optional("resourcequotas", "list", "whether the new servers fit")
    ],
    AWAIT_RESTART,
    &[READ_POLICIES]
];

/// An update of the pod templates alone, with its rolling restart.
const ROLLOUT_NEEDS: &[Need] = needs![
    LIST_OBJECTS,
    PROBE_SERVERS,
    &[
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
        required(BUDGETS, "patch", "compared and applied"),
        required("services", "patch", "compared and applied"),
        required(STATEFUL_SETS, "patch", "compared and applied"),
        required(NETWORK_POLICIES, "patch", "compared and applied",),
        required(
            DISKS,
            "patch",
            "written to, as they are relied on; a copy of the intent, in case the ensemble is deleted",
        ),
        required(
            "configmaps",
            "delete",
            "configurations that no server runs any more",
        )
    ],
    RESTART_PODS,
    AWAIT_RESTART,
    &[READ_POLICIES]
];

pub(crate) const UPDATE_NEEDS: &[Need] = needs![
    ROLLOUT_NEEDS,
    &[
        required(
            "secrets",
            "patch",
            "a certificate; labels and annotations, with --label or --annotation",
        ),
        required("secrets", "create", "a CA or a certificate that is missing"),
        required(
            NETWORK_POLICIES,
            "create",
            "applied for the first time, with --network-policy",
        ),
        required(
            NETWORK_POLICIES,
            "list",
            "the mode, with --network-policy=auto; to be removed, with --network-policy=false",
        ),
        required(
            NETWORK_POLICIES,
            "delete",
            "removed, with --network-policy=false",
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
        required(BUDGETS, "delete", "removed, with --disruption-budget=false"),
        required(
            "pods",
            "get",
            "the time of the last restart, if a StatefulSet was recreated",
        ),
        optional(
            "pods",
            "create",
            "a dry run of the new pod and a trial of its image, before an old one is stopped",
        ),
        optional("resourcequotas", "list", "whether all of the new pods fit")
    ]
];

pub(crate) const USER_NEEDS: &[Need] = needs![
    LIST_OBJECTS,
    &[
        required(PORT_FORWARD, "get", "queries the servers and changes ACLs"),
        required(
            PORT_FORWARD,
            "create",
            "queries the servers and changes ACLs",
        ),
        required("secrets", "get", "the users and the superuser's password"),
        required("secrets", "create", "a new user"),
        required("secrets", "patch", "a new password; the list of users"),
        required("secrets", "delete", "a deleted user")
    ],
    ROLLOUT_NEEDS
];

pub(crate) const READ_CERTIFICATES: &[Need] = needs![
    LIST_OBJECTS,
    &[
        required(PORT_FORWARD, "get", "performs handshakes with the servers"),
        required(
            PORT_FORWARD,
            "create",
            "performs handshakes with the servers",
        ),
        required("secrets", "get", "the certificates and keys")
    ]
];

pub(crate) const TLS_NEEDS: &[Need] = needs![
    READ_CERTIFICATES,
    &[
        required("secrets", "create", "a missing certificate, or a client's"),
        required("secrets", "patch", "a new certificate"),
        optional(
            "pods",
            "patch",
            "makes the kubelet update mounted Secrets at once",
        )
    ]
];

/// Fails if a permission is missing. `verbs` are those whose Role grants all of them.
pub(crate) async fn require_permissions(
    context: &Context<'_>,
    ensemble: &Ensemble,
    needs: &[&[Need]],
    verbs: &str,
) -> Result<(), Error> {
    let is_needed = |it: &Need| {
        it.without == IfDenied::Fails
            && (it.resource != NETWORK_POLICIES || ensemble.network_policy)
    };
    for need in needs.iter().copied().flatten().filter(|it| is_needed(it)) {
        let on = need.group_and_resource();
        if !access_review::may(
            context.cluster,
            need.right,
            on,
            first_resource_name(&ensemble.name, need.right, on),
        )
        .await?
        {
            let role = command!("kubectl zk rbac").args(verbs.split(' '));
            let error = Error::new(
                Kind::Refused,
                format!(
                    "nothing was changed; this right is missing: {}",
                    need.rule()
                ),
            );
            return Err(error.hint(text!("this Role has all that it takes: {}", role)));
        }
    }
    Ok(())
}
