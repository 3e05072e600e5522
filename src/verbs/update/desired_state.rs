//! Computes the desired state of `update` from the flags, or takes the previous one for `--undo`.

use crate::engine::Context;
use crate::engine::policy_detection::with_updated_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::settings::quantity;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::apply_to_intent::apply_update;
use crate::flags::update::UpdateFlags;
use crate::verbs::update::args::UpdateArgs;
use crate::workflow::credentials::required_secrets::with_current_users;
use crate::workflow::update::undo::on_present_disks;
use crate::workflow::update::undo::previous_intent;

/// Applies the flags to the current intent, or returns the previous intent for `--undo`.
pub(crate) async fn desired_ensemble(
    context: &Context<'_>,
    args: &UpdateArgs,
    seen: &Observed,
) -> Result<Ensemble, Error> {
    let current = seen
        .ensemble()
        .cloned()
        .ok_or_else(|| unreadable(&args.name))?;
    if args.undo {
        // Another budget may block the restarts, and a separate update would replace the way back.
        let drops_budget = args.change.besides_dropping_budget() == Some(UpdateFlags::default());
        if args.change != UpdateFlags::default() && !drops_budget
            || !args.unset.is_empty()
            || args.disks.storage_class.is_some()
        {
            let text = "--undo goes back to the previous settings, and cannot be combined with other changes";
            return Err(Error::new(Kind::Usage, text));
        }
        let mut previous =
            previous_intent(context, seen, &current, args.disks.replace_disks).await?;
        if drops_budget {
            previous.disruption_budget_disabled = true;
        }
        return with_current_users(context, &current, previous).await;
    }
    let detection = args
        .change
        .policy_detection(current.network_policy, PolicyDetection::None);
    let (mut base, mut change) = (current.clone(), args.change.clone());
    // The size before an unfinished expansion means what it means for `--undo`.
    if let Some(before) = seen.intent_before_update()
        && before.disk_size() < current.disk_size()
        && !args.disks.replace_disks
        && !seen.is_moving_disks()
        && let Some(Ok(asked)) = change.get(STORAGE).map(quantity::storage)
        && Some(&asked) == before.disk_size()
    {
        change.set(STORAGE, None);
        base.storage = on_present_disks(context, seen, &current, before.clone())
            .await?
            .storage;
        if let Some(size) = base.disk_size().filter(|it| asked < **it) {
            context.ui.warning(&format!(
                "the disks stay at {size}, because they cannot shrink back to {asked} in place"
            ));
        }
    }
    let mut desired = apply_update(base, change, &args.unset, &args.disks)?;
    seen.take_back_implied(&mut desired);
    let desired = with_current_users(context, &current, desired).await?;
    with_updated_policy_mode(context, desired, detection).await
}

fn unreadable(name: &EnsembleName) -> Error {
    let text = format!("cannot update ensemble {name}: its intent cannot be read");
    let look = command!("kubectl get configmap {} -o yaml", name.intent());
    Error::new(Kind::Refused, text).hint(look)
}
