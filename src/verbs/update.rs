//! `update`: changes the desired state, applies the objects, and restarts the servers one at a
//! time.

mod args;
mod desired_state;

use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::file_warning::warn_if_declared;
use crate::engine::rolling_flags::warn_of_drift;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::value_parsers::check_release;
use crate::rights::groups::AWAIT_RESTART;
use crate::rights::groups::LIST_OBJECTS;
use crate::rights::groups::PROBE_SERVERS;
use crate::rights::groups::RESTART_PODS;
use crate::rights::groups::needs;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
pub(crate) use crate::verbs::update::args::UpdateArgs;
pub(crate) use crate::verbs::update::desired_state::desired_ensemble;
use crate::workflow::pod_admission::MissingRights;
use crate::workflow::update;
use crate::workflow::update::options::UpdateOptions;

/// Examples and required permissions of `update`. Permissions are listed in request order.
pub const VERB: VerbSpec = VerbSpec {
    name: "update",
    group: Group::Change,
    place: 2,
    examples: &[
        (
            "Show what would change and which servers would restart",
            "update zk --image docker.io/library/zookeeper:3.9.7 --dry-run",
        ),
        (
            "Change the ZooKeeper version",
            "update zk --image docker.io/library/zookeeper:3.9.7",
        ),
        (
            "Add memory, change one setting and remove another",
            "update zk --memory 2Gi --config tickTime=3000 --config syncLimit-",
        ),
        (
            "Turn TLS on, and keep serving plaintext clients",
            "update zk --tls",
        ),
        ("Expand the disks", "update zk --storage 20Gi"),
        (
            "Move the servers to disks of another StorageClass",
            "update zk --storage-class fast --replace-disks",
        ),
        ("Roll back the last update", "update zk --undo"),
    ],
    needs: needs![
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
                "the mode, with --network-policy=auto; to be removed, with --network-policy=false",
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
            )
        ],
        RESTART_PODS,
        &[
            required(
                "pods",
                "get",
                "the time of the last restart, if a StatefulSet was recreated",
            ),
            optional(
                "pods",
                "create",
                "a dry run of the new pod, before an old one is stopped",
            ),
            optional("resourcequotas", "list", "whether all of the new pods fit")
        ],
        AWAIT_RESTART,
    ],
    formats: STEP_FORMATS,
};

/// Applies the update. Stops at the first server that does not come back.
pub async fn run(context: &Context<'_>, args: UpdateArgs) -> Result<Exit, Error> {
    let first = require_managed(context, &args.name, "update").await?;
    let desired = desired_ensemble(context, &args, &first).await?;
    if first.ensemble().is_some_and(|it| it.image != desired.image) {
        check_release(&desired.image)?;
    }
    advise(context, &first, &desired);
    if first.ensemble() != Some(&desired) {
        warn_if_declared(context, &first);
    }
    if !args.force_conflicts {
        warn_of_drift(context, &first, |_| true);
    }
    let UpdateArgs {
        name,
        undo,
        force_conflicts,
        force,
        how,
        disks,
        change,
        ..
    } = args;
    let options = UpdateOptions {
        held: None,
        name,
        undo,
        force_conflicts,
        force,
        replace_disks: disks.replace_disks,
        sets_disk_size: change.storage.is_some(),
        follows_changes: false,
        missing_rights: MissingRights::Named,
        how,
    };
    Box::pin(update::run(context, &options, &first, &desired)).await
}

/// Warns about new settings that are valid but unwise.
fn advise(context: &Context<'_>, seen: &Observed, desired: &Ensemble) {
    let before = seen.ensemble().map(Ensemble::warnings).unwrap_or_default();
    for advice in desired.warnings().iter().filter(|it| !before.contains(it)) {
        context.ui.warning(advice);
    }
}
