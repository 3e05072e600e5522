//! Lets a command that is refused, or that waits in vain, say what `status` would say.
//! It has the interval and the timeout of that diagnosis, and refuses if the servers are stopped.

use std::time::Duration;

use tokio::time::Instant;

use crate::engine::Context;
use crate::engine::observation_for_reports::Depth;
use crate::engine::observation_for_reports::add_details;
use crate::ensemble::Observed;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::incident;
use crate::plan::incident::next_step::NextStep;
use crate::plan::refusal::Refusal;
use crate::plan::step::Reason;

/// The time for the further requests of a diagnosis. Without their answers, it is less exact.
const DIAGNOSIS_TIMEOUT: Duration = Duration::from_secs(5);

/// The time between two diagnoses. It exceeds every wait that a planner ends by itself.
const DIAGNOSIS_INTERVAL: Duration = Duration::from_secs(45);

/// Adds the facts that only reports observe.
pub(crate) async fn examine(context: &Context<'_>, seen: &Observed) -> Box<Observed> {
    let mut seen = Box::new(seen.clone());
    let details = Box::pin(add_details(context, &mut seen, Depth::Status));
    let _ = tokio::time::timeout(DIAGNOSIS_TIMEOUT, details).await;
    seen
}

/// Puts the step before the error's other hints.
pub(crate) fn with_step(mut error: Error, step: Option<NextStep>) -> Error {
    error
        .hints
        .splice(..0, step.into_iter().flat_map(|it| it.hints()));
    error
}

/// Refuses at once if the servers were stopped. `action` completes "cannot ACTION ensemble zk".
pub(crate) fn require_started(seen: &Observed, action: &str) -> Result<(), Error> {
    if !seen.is_stopped() {
        return Ok(());
    }
    let text = format!("cannot {action} ensemble {}: no server runs", seen.name);
    Err(with_step(
        Error::new(Kind::Refused, text),
        incident::cure(seen),
    ))
}

/// Remembers what a command has been waiting for.
#[derive(Default)]
pub(crate) struct WaitDiagnosis {
    last: Option<Box<Observed>>,
    since: Option<Instant>,
}

impl WaitDiagnosis {
    /// Records an observation of the wait, and returns whether it is time for `stuck_server`.
    pub(crate) fn record(&mut self, seen: &Observed) -> bool {
        self.last = Some(Box::new(seen.clone()));
        self.since.get_or_insert_with(Instant::now);
        self.since
            .take_if(|it| DIAGNOSIS_INTERVAL <= it.elapsed())
            .is_some()
    }

    /// Adds the step that `choose` finds to a timeout.
    pub(crate) async fn explain(
        self,
        context: &Context<'_>,
        error: Error,
        choose: fn(&Observed) -> Option<NextStep>,
    ) -> Error {
        match self.last.filter(|_| error.kind == Kind::Deadline) {
            Some(seen) => with_step(error, choose(&*examine(context, &seen).await)),
            None => error,
        }
    }
}

/// Returns a refusal if waiting cannot help.
pub(crate) async fn stuck_server(
    context: &Context<'_>,
    seen: &Observed,
    reason: &Reason,
) -> Option<Refusal> {
    seen.members.values().find(|it| it.answer().is_none())?;
    let seen = examine(context, seen).await;
    let member = incident::waits_in_vain(&seen, reason)?;
    let why = member
        .trouble(&seen)
        .map_or_else(|| reason.to_string(), |it| it.what);
    Some(Refusal::Stuck(vec![(member.id, why)]))
}
