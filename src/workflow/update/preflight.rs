//! Puts an update through the guard and the check of its Secrets, and asks about what is in doubt.

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::error::Error;
use crate::health::running;
use crate::plan::client_impact::Impact;
use crate::plan::guard::Transition;
use crate::plan::guard::data::update_drops_foreign_source;
use crate::plan::tls_migration::next_pass;
use crate::text::text;
use crate::ui::PromptError;
use crate::workflow::credentials::required_secrets;
use crate::workflow::guard::Guard;
use crate::workflow::update::options::UpdateOptions;

/// Refuses an update that cannot work or would do harm. Returns the desired state of its first pass.
pub(super) async fn check(
    context: &Context<'_>,
    options: &UpdateOptions,
    guard: &Guard<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<Ensemble, Error> {
    let (name, ui, current) = (
        &options.name,
        context.ui,
        seen.ensemble().unwrap_or(desired),
    );
    check_secrets(context, options, seen, desired).await?;
    if options.upgrades && options.how.is_dry_run() {
        ui.status("before these steps, the ACLs of the root and of the quotas are closed");
    }
    let review = guard
        .check(seen, &transition(options, seen, desired))
        .await?;
    let leaves_bad_secret = current.security.tls_secret.is_some()
        && desired.security.tls_secret != current.security.tls_secret
        && (options.goes_back || !desired.security.tls.is_on())
        && required_secrets::require_mountable(context, Some(current))
            .await
            .is_err();
    // No flag of an undo names what it removes. An unfinished update has not protected anything yet.
    let exposure = review.exposure.filter(|_| options.undo && !seen.updating);
    if let Some(exposure) = &exposure {
        ui.warning(&text!(
            "going back removes the protection of {}",
            exposure.flags
        ));
    }
    let is_confirmed = if options.force || options.how.is_dry_run() {
        true
    } else if review
        .clients
        .iter()
        .any(|(it, _)| matches!(it, Impact::Unknown(_)))
    {
        ui.confirm(&format!(
            "Update ensemble {name}, although those clients may be cut off?"
        ))?
    } else if let Some(exposure) = exposure.filter(|_| !leaves_bad_secret) {
        match ui.confirm(&format!("Remove that protection from ensemble {name}?")) {
            Err(PromptError::NotATerminal) if !exposure.is_grave => true,
            answer => answer?,
        }
    } else {
        true
    };
    if !is_confirmed {
        return Err(Error::declined("changed"));
    }
    let mut pass = next_pass(seen, desired);
    if leaves_bad_secret {
        // The stages on the way to plaintext would otherwise still mount it.
        pass.security
            .tls_secret
            .clone_from(&desired.security.tls_secret);
    }
    Ok(pass)
}

pub(super) fn transition(
    options: &UpdateOptions,
    seen: &Observed,
    desired: &Ensemble,
) -> Transition {
    let mut running = running::proven_servers(seen, options.goes_back);
    // If all StatefulSets are gone, only the intent says with which settings the disks were written.
    if let Some(current) = seen.ensemble().filter(|_| seen.members.is_empty()) {
        running = Transition::between(current, desired).running;
    }
    let wanted = if options.force_conflicts {
        desired.clone()
    } else {
        running::with_external_flags(seen, desired)
    };
    Transition {
        running,
        wanted,
        drops_foreign_source: update_drops_foreign_source(seen, options.force_conflicts),
    }
}

/// Checks the Secrets that new security settings name.
async fn check_secrets(
    context: &Context<'_>,
    options: &UpdateOptions,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<(), Error> {
    let ui = context.ui;
    let (current, wanted) = (
        &seen.ensemble().unwrap_or(desired).security,
        &desired.security,
    );
    if current == wanted {
        return Ok(());
    }
    required_secrets::check(context, desired).await?;
    if options.how.is_dry_run() && current.domains().len() < wanted.domains().len() {
        ui.status(
            "before these steps, any missing CA or certificate is issued and stored in a Secret",
        );
    }
    Ok(())
}
