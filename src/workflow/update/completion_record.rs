//! Records an update as complete, unless its intent or StatefulSets were changed concurrently.

use std::cell::RefCell;

use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::compare;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::end_update;
use crate::cluster::observe::observe;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::deleted_error;
use crate::engine::last_transient_fault::LastTransientFault;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::refusal::Refusal;
use crate::poll;
use crate::workflow::update::options::UpdateOptions;
use crate::workflow::update::options::continue_hint;

/// Records that all servers run the desired state. Fails if the intent or the StatefulSets have
/// changed in the meantime.
pub(super) async fn record_completion(
    context: &Context<'_>,
    options: &UpdateOptions,
    desired: &Ensemble,
    seen: &mut Observed,
) -> Result<(), Error> {
    let force = options.force_conflicts;
    let compared = compare(context.cluster, desired, CompareMethod::DryRun { force });
    let compared = Box::pin(compared).await?;
    if compared.iter().any(|it| it.template.is_some()) {
        return Err(external_edit_error(options));
    }
    if !seen.updating {
        return Ok(());
    }
    let (looked, last_fault) = (RefCell::new(seen.clone()), LastTransientFault::default());
    let ended = poll::until(options.how.timeout, || async {
        let last = looked.borrow().clone();
        let set = last_fault.record(end_update(context.cluster, &last, desired).await.map(Some))?;
        if set == Some(Written::Stale) {
            looked.replace(observe_unchanged(context, options, desired).await?);
        }
        Ok::<_, Error>((set == Some(Written::Done)).then_some(()))
    });
    let ended = ended
        .await
        .map_err(|error| last_fault.attach_to_timeout(error));
    ended.map_err(|error| match error.kind {
        Kind::Deadline | Kind::Interrupted | Kind::Terminated => error.hint(continue_hint(options)),
        _ => error,
    })?;
    seen.updating = false;
    Ok(())
}

/// Observes again, and fails if the intent no longer matches `desired`.
async fn observe_unchanged(
    context: &Context<'_>,
    options: &UpdateOptions,
    desired: &Ensemble,
) -> Result<Observed, Error> {
    let now = observe(context.cluster, &options.name, ProbeOptions::default());
    let now = Box::pin(now).await?;
    let now = now.ok_or_else(|| deleted_error(&options.name))?;
    if now.ensemble() == Some(desired) {
        Ok(now)
    } else {
        Err(refused(options, &Refusal::Overtaken.to_string()))
    }
}

pub(super) fn external_edit_error(options: &UpdateOptions) -> Error {
    let error = refused(
        options,
        "someone else changed its StatefulSets or its ConfigMap while this command was running",
    );
    let diff = command!("kubectl zk diff {}", options.name);
    error.hint(diff).hint(continue_hint(options))
}

fn refused(options: &UpdateOptions, why: &str) -> Error {
    let text = format!("cannot update ensemble {}: {why}", options.name);
    let status = command!("kubectl zk status {}", options.name);
    Error::new(Kind::Refused, text).hint(status)
}
