//! Computes the settings to which a rollback such as `update --undo` returns, and treats every way
//! of going back alike. It keeps the settings that TTL znodes need, and the present disks.

use crate::cluster::change::update;
use crate::cluster::change::update::largest_disk;
use crate::cluster::change::update::undersized_disks;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Operation;
use crate::ensemble::intent::Storage;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::guard::data::keys_kept_by_undo;
use crate::plan::unattended::WaitLimits;
use crate::workflow::update::options::UpdateOptions;

/// Returns the previous intent with the current number of servers.
pub(crate) async fn previous_intent(
    context: &Context<'_>,
    seen: &Observed,
    current: &Ensemble,
    replace_disks: bool,
) -> Result<Ensemble, Error> {
    let before = update::previous_intent(context.cluster, &seen.name).await?;
    let Some(before) = before else {
        let text = format!(
            "ensemble {} has not been updated: there is nothing to undo",
            seen.name
        );
        return Err(Error::new(Kind::Refused, text));
    };
    let mut desired = Ensemble {
        replicas: current.replicas,
        observers: current.observers,
        founders: current.founders,
        ..before
    };
    desired.security = desired.security.at_goal();
    if !replace_disks {
        desired = on_present_disks(context, seen, current, desired).await?;
    }
    Ok(desired)
}

/// Returns the options and the settings with which an update runs. They differ from the given ones if
/// it goes back, whether by `--undo`, by flags, by a file or by the automatic revert.
pub(super) fn resolve(
    context: &Context<'_>,
    options: &UpdateOptions,
    seen: &Observed,
    desired: &Ensemble,
) -> (UpdateOptions, Ensemble) {
    let (mut options, announced) = (options.clone(), seen.change.as_ref());
    let continues_undo = seen.ensemble() == Some(desired)
        && announced.is_some_and(|it| it.aim.verb == Operation::Undo);
    let is_way_back = !options.follows_changes && seen.is_way_back(desired);
    options.goes_back = options.undo || continues_undo || is_way_back;
    if is_way_back {
        options.limits = WaitLimits::for_going_back(seen);
    }
    let desired = if options.goes_back {
        with_needed_ttl_keys(context, seen, desired.clone())
    } else {
        desired.clone()
    };
    (options, desired)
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
            &rest
                .command(&previous.name)
                .purpose("to roll that back too, once the ensemble serves"),
        );
    }
    previous
}

/// Keeps the current storage where going back would take new disks. The size of an expansion is
/// reverted only if no disk has grown yet.
pub(crate) async fn on_present_disks(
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
            && undersized_disks(cluster, current, size_before, |_| true)
                .await
                .is_err_and(|it| it.is_resize_unsupported());
    if !has_moved {
        let largest = largest_disk(cluster, current).await?;
        let has_grown = largest.is_some_and(|it| *size_before < it);
        return Ok(if has_grown { kept } else { previous });
    }
    if kept == *current {
        let name = &current.name;
        let text = format!(
            "the last update of ensemble {name} is a move to new disks, and going back replaces them again"
        );
        let undo = command!("kubectl zk update {} --undo --replace-disks", name);
        return Err(Error::new(Kind::Refused, text).hint(undo));
    }
    context
        .ui
        .warning("the class and size of the disks are not rolled back without --replace-disks");
    Ok(kept)
}
