//! Converts a planner's refusal into an error with recovery hints.

pub(crate) mod create;

use crate::cluster::observe::check_list_access;
use crate::engine::Context;
use crate::engine::four_letter::require_probe_permission;
use crate::engine::incident_hints;
use crate::ensemble::Observed;
use crate::ensemble::announcement::LEASE_DURATION_SECS;
use crate::ensemble::service_address_drift::address_repair_command;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::plan::incident;
use crate::plan::refusal::Refusal;
use crate::text::Text;
use crate::text::text;

/// Describes an operation for error messages.
#[derive(Clone)]
pub(crate) struct Attempt<'a> {
    /// Completes "cannot WHAT ensemble zk".
    pub(crate) action: &'a str,
    /// The hint shown when a server cannot start.
    pub(crate) stuck_hint: Text,
    /// The hint shown after an interruption.
    pub(crate) resume_hint: Text,
}

/// The default hint after an interruption.
pub(crate) const RUN_AGAIN: &str = "run the same command again to continue";

/// The purpose of the command that reverts an update.
pub(crate) const GO_BACK: &str = "to go back";

impl<'a> Attempt<'a> {
    /// Describes an operation that the same command continues.
    pub(crate) fn of(action: &'a str) -> Self {
        Self {
            action,
            stuck_hint: RUN_AGAIN.into(),
            resume_hint: RUN_AGAIN.into(),
        }
    }

    /// Describes an operation that stops at a server which cannot start.
    pub(crate) fn rolling(action: &'a str) -> Self {
        Self {
            stuck_hint: "once the cause is fixed, run the same command again".into(),
            ..Self::of(action)
        }
    }

    /// Returns the hint that reverts the operation, if there is one.
    pub(crate) fn way_back(&self) -> Option<&Text> {
        Some(&self.stuck_hint).filter(|it| it.unscoped().starts_with(GO_BACK))
    }

    /// Describes a change of the member list.
    pub(crate) fn members() -> Self {
        Self {
            stuck_hint: "once the cause is fixed, run the same command again, or scale back".into(),
            ..Self::of("change the members of")
        }
    }
}

/// Builds the error for a refusal, with recovery hints.
pub(crate) async fn refusal_error(
    context: &Context<'_>,
    seen: &Observed,
    refusal: &Refusal,
    attempt: &Attempt<'_>,
) -> Error {
    // The request that needs a missing permission gives the best error for it.
    if let Err(error) = require_probe_permission(context, seen).await {
        return error;
    }
    let text = format!(
        "cannot {} ensemble {}: {refusal}",
        attempt.action, seen.name
    );
    let error = Error::new(Kind::Refused, text);
    let choose = match refusal {
        Refusal::Scaling => incident::next_step,
        Refusal::DisksGo { .. }
        | Refusal::NoAddress(_)
        | Refusal::NoServer(_)
        | Refusal::Busy { driven: false, .. } => incident::cure,
        _ if refusal.is_transient() => incident::cure,
        _ => return with_own_hints(context, seen, refusal, attempt, error).await,
    };
    let Some(step) = choose(&*incident_hints::examine(context, seen).await) else {
        return with_own_hints(context, seen, refusal, attempt, error).await;
    };
    let status = command!("kubectl zk status {}", seen.name).purpose("for the step after that");
    let error = incident_hints::with_step(error, Some(step)).hint(status);
    match refusal {
        Refusal::Stuck(_) => error.caused_by(Setback::StuckServer),
        _ => error,
    }
}

/// Adds the hints for a refusal that no known incident explains.
async fn with_own_hints(
    context: &Context<'_>,
    seen: &Observed,
    refusal: &Refusal,
    attempt: &Attempt<'_>,
    error: Error,
) -> Error {
    let status = command!("kubectl zk status {}", seen.name);
    match refusal {
        Refusal::Unseen(_) => match check_list_access(context.cluster, &seen.name).await {
            Err(fault) => fault.into(),
            Ok(()) => error.hint("run the same command again"),
        },
        Refusal::Relabelled(_) => {
            let back = seen
                .relabel_command()
                .map(|it| it.purpose("to restore the labels"));
            back.into_iter().fold(error, Error::hint)
        }
        Refusal::Unreadable(_) => {
            let intent = seen.name.intent();
            error.hint(command!("kubectl get configmap {} -o yaml", intent))
        }
        Refusal::Busy {
            go_on,
            back,
            driven,
            ..
        } => {
            let wait = driven.then(|| {
                format!(
                    "wait until it is done; a command that was killed counts as gone after \
                     {LEASE_DURATION_SECS} seconds"
                )
            });
            let finish = go_on
                .iter()
                .map(|command| text!("to finish that: {}", command));
            let back = back
                .iter()
                .map(|command| text!("or to revert it: {}", command));
            wait.into_iter()
                .map(Text::from)
                .chain(finish)
                .chain(back)
                .fold(error, Error::hint)
        }
        Refusal::Drifted(_) | Refusal::Alone(_) => error.hint(address_repair_command(seen)),
        Refusal::Misled(_) | Refusal::OtherImage(_) => error.hint(command!(
            "kubectl zk update {} --force-conflicts",
            seen.name
        )),
        Refusal::Stuck(stuck) => {
            let trouble = |id| {
                seen.members
                    .get(id)?
                    .trouble(seen)
                    .filter(|it| it.fix.is_some())
            };
            let trouble = stuck.iter().find_map(|(id, _)| trouble(id));
            let hints = trouble
                .into_iter()
                .flat_map(|it| [it.advice, it.fix])
                .flatten();
            hints
                .fold(error, Error::hint)
                .caused_by(Setback::StuckServer)
                .hint(status)
                .hint(&attempt.stuck_hint)
        }
        Refusal::NoMajority { voters: 1 | 2, .. } => {
            error.hint(seen.advice(&REPLICAS.set(3).urgent()))
        }
        Refusal::Ending { .. } => error
            .hint(status)
            .hint("when it is back, run the same command again"),
        Refusal::NoMajority { .. } => error.hint(status).hint(
            "bring another server back first: emptying this one now could destroy the last copy \
             of some writes",
        ),
        _ => error.hint(status),
    }
}
