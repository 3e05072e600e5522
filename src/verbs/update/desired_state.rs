//! Computes the desired state of an update.

use crate::engine::Context;
use crate::engine::policy_detection::with_updated_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::apply_to_intent::apply_update;
use crate::flags::create::UpdateFlags;
use crate::plan::guard::data::keys_kept_by_undo;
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
        let previous = previous_intent(context, args, seen, current.clone()).await?;
        let previous = with_needed_ttl_keys(context, seen, previous);
        return with_current_users(context, &current, previous).await;
    }
    let detection = args
        .change
        .policy
        .detection(current.network_policy, PolicyDetection::None);
    let desired = apply_update(
        current.clone(),
        args.change.clone(),
        &args.unset,
        &args.disks,
    )?;
    let desired = with_current_users(context, &current, desired).await?;
    with_updated_policy_mode(context, desired, detection).await
}

/// Returns the previous intent with the current number of servers.
async fn previous_intent(
    context: &Context<'_>,
    args: &UpdateArgs,
    seen: &Observed,
    current: Ensemble,
) -> Result<Ensemble, Error> {
    if args.change != UpdateFlags::default()
        || !args.unset.is_empty()
        || args.disks.storage_class.is_some()
    {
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
    let mut desired = Ensemble {
        replicas: current.replicas,
        observers: current.observers,
        founders: current.founders,
        ..before
    };
    *desired.security = desired.security.at_goal();
    if args.disks.replace_disks {
        Ok(desired)
    } else {
        on_present_disks(context, seen, &current, desired).await
    }
}

/// Keeps the settings without which the servers might delete TTL znodes, and says so.
fn with_needed_ttl_keys(
    context: &Context<'_>,
    seen: &Observed,
    mut previous: Ensemble,
) -> Ensemble {
    let mut rest = SettingChange::default();
    for key in keys_kept_by_undo(seen, &previous) {
        context.ui.warning(&format!(
            "{key}=true is kept: without it the servers would delete TTL znodes, and no server \
             can show whether there are any"
        ));
        rest = rest.and(
            match previous.config.insert(key.to_owned(), "true".to_owned()) {
                Some(value) => CONFIG.set_entry(key, value),
                None => CONFIG.remove_entry(key),
            },
        );
    }
    if !rest.is_empty() {
        context.ui.hint(
            &context.in_namespace(
                &rest
                    .command(&previous.name)
                    .purpose("to roll that back too, once the ensemble serves"),
            ),
        );
    }
    previous
}

/// Keeps the current storage where going back would take new disks. The size of an expansion is
/// reverted only if no disk has grown yet.
async fn on_present_disks(
    context: &Context<'_>,
    seen: &Observed,
    current: &Ensemble,
    previous: Ensemble,
) -> Result<Ensemble, Error> {
    let (
        Storage::Claim { size, class },
        Storage::Claim {
            size: size_before,
            class: class_before,
        },
    ) = (&current.storage, &previous.storage)
    else {
        return Ok(previous);
    };
    let cluster = context.cluster;
    let kept = Ensemble {
        storage: current.storage.clone(),
        ..previous.clone()
    };
    let has_moved = seen.is_moving_disks()
        || class != class_before
        || size < size_before
            && cluster
                .undersized_disks(current, size_before, |_| true)
                .await
                .is_err_and(|it| it.is_resize_unsupported());
    if !has_moved {
        let largest = cluster.largest_disk(current).await?;
        let has_grown = largest.is_some_and(|it| *size_before < it);
        return Ok(if has_grown { kept } else { previous });
    }
    if kept == *current {
        let name = &current.name;
        let text = format!(
            "the last update of ensemble {name} is a move to new disks, and going back replaces them again"
        );
        let undo = command!("kubectl zk update {} --undo --replace-disks", name);
        return Err(Error::new(Kind::Refused, text).hint(context.in_namespace(&undo)));
    }
    context
        .ui
        .warning("the class and size of the disks are not rolled back without --replace-disks");
    Ok(kept)
}

fn unreadable(context: &Context<'_>, name: &EnsembleName) -> Error {
    let text = format!("cannot update ensemble {name}: its intent cannot be read");
    let look = context.in_namespace(&command!("kubectl get configmap {} -o yaml", name.intent()));
    Error::new(Kind::Refused, text).hint(look)
}
