//! Computes the desired state of an update.

use crate::engine::Context;
use crate::engine::policy_detection::with_updated_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::apply_to_intent::apply_update;
use crate::flags::apply_to_intent::disk_size;
use crate::flags::create::UpdateFlags;
use crate::verbs::update::args::UpdateArgs;
use crate::workflow::security::required_secrets::with_current_users;

/// Applies the flags to the current intent, or returns the previous intent for `--undo`.
pub(crate) async fn desired_ensemble(
    context: &Context<'_>,
    args: &UpdateArgs,
    seen: &Observed,
) -> Result<Ensemble, Error> {
    let current = seen
        .ensemble()
        .cloned()
        .ok_or_else(|| unreadable(context, &args.name))?;
    if args.undo {
        let previous = previous_intent(context, args, current.clone()).await?;
        return with_current_users(context, &current, previous).await;
    }
    let detection = args
        .change
        .policy
        .detection(current.network_policy, PolicyDetection::None);
    let desired = apply_update(current.clone(), args.change.clone(), &args.unset)?;
    let desired = with_current_users(context, &current, desired).await?;
    with_updated_policy_mode(context, desired, detection).await
}

/// Returns the previous intent with the current number of servers. Disks cannot shrink, so their
/// size is reverted only if none has grown yet.
async fn previous_intent(
    context: &Context<'_>,
    args: &UpdateArgs,
    current: Ensemble,
) -> Result<Ensemble, Error> {
    if args.change != UpdateFlags::default() || !args.unset.is_empty() {
        let text =
            "--undo goes back to the previous settings, and cannot be combined with other changes";
        return Err(Error::new(Kind::Usage, text));
    }
    let before = context.cluster.previous_intent(&args.name).await?;
    let Some(before) = before else {
        let text = format!(
            "ensemble {} has not been updated: there is nothing to undo",
            args.name
        );
        return Err(Error::new(Kind::Refused, text));
    };
    let largest = context.cluster.largest_disk(&current).await?;
    let grown =
        matches!((largest, disk_size(&before)), (Some(largest), Some(was)) if *was < largest);
    let storage = if grown {
        current.storage
    } else {
        before.storage.clone()
    };
    let mut desired = Ensemble {
        replicas: current.replicas,
        observers: current.observers,
        founders: current.founders,
        storage,
        ..before
    };
    *desired.security = desired.security.at_goal();
    Ok(desired)
}

fn unreadable(context: &Context<'_>, name: &EnsembleName) -> Error {
    let text = format!("cannot update ensemble {name}: its intent cannot be read");
    let look = context.in_namespace(&format!("kubectl get configmap {} -o yaml", name.intent()));
    Error::new(Kind::Refused, text).hint(look)
}
