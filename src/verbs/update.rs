//! `update`: changes the desired state, applies the objects, and restarts the servers one at a
//! time. It warns of unwise settings. The flags are in `args`, and `workflow::update` does the
//! work.
//!
//! `--label` and `--annotation` reach retained claims and Secrets at the next update, and a backup
//! schedule when that is next written. They are also in the claim templates, which `update` can
//! change by recreating a StatefulSet, but `kubectl apply` cannot.

mod args;
mod deletion_protection;
mod desired_state;

use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::file_warning::warn_if_declared;
use crate::engine::rolling_flags::warn_of_drift;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Operation;
use crate::ensemble::settings::pods::DISRUPTION_BUDGET;
use crate::ensemble::settings::servers::DELETION_PROTECTION;
use crate::ensemble::settings::servers::STORAGE;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::security::protect;
use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers::check_release;
use crate::plan::unattended::WaitLimits;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::text::Text;
pub(crate) use crate::verbs::update::args::UpdateArgs;
pub(crate) use crate::verbs::update::desired_state::desired_ensemble;
use crate::workflow::admission::restarted_pods::MissingRights;
use crate::workflow::permissions::UPDATE_NEEDS;
use crate::workflow::update;
use crate::workflow::update::options::UpdateOptions;

/// Examples and required permissions of `update`. Permissions are listed in request order.
pub(crate) const VERB: VerbSpec = VerbSpec {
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
    needs: needs![UPDATE_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// Applies the update. Stops at the first server that does not come back.
pub(crate) async fn run(context: &Context<'_>, args: UpdateArgs) -> Result<Exit, Error> {
    let first = require_managed(context, &args.name, "update").await?;
    if let Some(current) = first.ensemble().filter(|it| it.deletion_protection)
        && only_unprotects(&args)
    {
        return Box::pin(deletion_protection::remove(
            context, &first, current, &args.how,
        ))
        .await;
    }
    let mut desired = desired_ensemble(context, &args, &first).await?;
    let is_changed = first.ensemble() != Some(&desired);
    let is_due = desired.needs_upgrade() && has_only_a_name(&args);
    let upgrades = is_due && is_at_rest(&first);
    if upgrades {
        desired = protect(desired)?;
    } else if is_due {
        context.ui.warning(
            "the ensemble gets the protections of a new one only while all of its \
             servers serve and no change is unfinished; run this command again then",
        );
    }
    if first.ensemble().is_some_and(|it| it.image != desired.image) {
        check_release(&desired.image)?;
    }
    advise(context, &first, &desired);
    if is_changed {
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
        upgrades,
        goes_back: false,
        limits: WaitLimits::default(),
        name,
        undo,
        force_conflicts,
        force,
        replace_disks: disks.replace_disks,
        sets_disk_size: change.has(STORAGE),
        follows_changes: false,
        missing_rights: MissingRights::Named,
        how,
    };
    let result = Box::pin(update::run(context, &options, &first, &desired)).await;
    result.map_err(|mut error| {
        // On its own, that cure would become the update that `--undo` reverts.
        let cure = DISRUPTION_BUDGET.set(false).command(&first.name);
        if undo && error.hints.contains(&Text::from(&cure)) {
            let both = cure
                .args(["--undo"])
                .arg_if(options.replace_disks, "--replace-disks");
            error.hints = vec![both.into()];
        }
        error
    })
}

fn has_only_a_name(args: &UpdateArgs) -> bool {
    args.change == UpdateFlags::default() && has_only_settings(args)
}

fn only_unprotects(args: &UpdateArgs) -> bool {
    let mut flags = UpdateFlags::default();
    flags.set(DELETION_PROTECTION, ["false".to_owned()]);
    args.change == flags && has_only_settings(args)
}

fn has_only_settings(args: &UpdateArgs) -> bool {
    args.unset.is_empty()
        && args.disks.storage_class.is_none()
        && !(args.undo || args.force_conflicts || args.disks.replace_disks)
}

/// Whether there is nothing to continue or to cure. The three rolling restarts of an upgrade must not
/// delay anything else.
fn is_at_rest(seen: &Observed) -> bool {
    !seen.updating
        && seen
            .change
            .as_ref()
            .is_none_or(|it| it.aim.verb == Operation::Update)
        && seen.serving().count() == seen.members.len()
}

/// Warns about new settings that are valid but unwise.
fn advise(context: &Context<'_>, seen: &Observed, desired: &Ensemble) {
    let before = seen.ensemble().map(Ensemble::warnings).unwrap_or_default();
    for advice in desired.warnings().iter().filter(|it| !before.contains(it)) {
        context.ui.warning(advice);
    }
}
