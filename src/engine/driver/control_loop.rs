//! The loop that runs a reconciler: observe, decide, print the step, perform it, and repeat until
//! the goal is reached, the deadline passes or a signal arrives.
//! It has the delay before a step is retried.

use std::fmt::Display;
use std::time::Duration;

use tokio::sync::Mutex;

use crate::engine::Context;
use crate::engine::executor::StepOutcome;
use crate::engine::lease::ChangeLease;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::poll;
use crate::poll::Pace;

/// The delay after an unconfirmed step. An attempt may open a session, which is a write.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Connects a pure planner to the observations that it needs and the code that performs its steps.
pub(crate) trait Reconciler {
    type Observation;
    type Step: Clone + Display + PartialEq;
    type Output;

    /// Observes the ensemble, checks the lease and consults the planner.
    async fn decide(&mut self) -> Result<Decision<Self>, Error>;

    /// Returns whether the step's effect can be observed at once.
    fn is_immediate(step: &Self::Step) -> bool;

    /// Returns the line that announces a step.
    fn describe(&mut self, step: &Self::Step, _: &Self::Observation) -> String {
        step.to_string()
    }

    async fn perform(
        &mut self,
        step: Self::Step,
        observation: Self::Observation,
    ) -> Result<StepOutcome, Error>;
}

pub(crate) enum Decision<R: Reconciler + ?Sized> {
    /// Perform this step on the objects as they were observed.
    Do(R::Step, R::Observation),
    Wait,
    Done(R::Output),
}

/// Runs a reconciler to its goal. A step that is retried is printed and recorded only once.
pub(crate) async fn reconcile<R: Reconciler>(
    context: &Context<'_>,
    name: &EnsembleName,
    lease: Option<&ChangeLease<'_>>,
    pace: &Pace,
    timeout: Duration,
    reconciler: R,
) -> Result<R::Output, Error> {
    // The lock is never contended. It lends the state to each round's future.
    let state = Mutex::new((reconciler, None::<R::Step>));
    let round = || async {
        let (reconciler, last_step) = &mut *state.lock().await;
        let (step, observation) = match reconciler.decide().await? {
            Decision::Do(step, observation) => (step, observation),
            Decision::Wait => return Ok(None),
            Decision::Done(output) => return Ok(Some(output)),
        };
        if let Some(lease) = lease {
            lease.mark_begun();
        }
        pace.record_state(step.to_string());
        if last_step.replace(step.clone()).as_ref() != Some(&step) {
            context.record_step(name, &step);
            context.ui.status(&reconciler.describe(&step, &observation));
            if R::is_immediate(&step) {
                pace.skip_wait();
            }
        }
        if let StepOutcome::Unconfirmed(_) = reconciler.perform(step, observation).await? {
            tokio::time::sleep(RETRY_DELAY).await;
        }
        Ok(None)
    };
    poll::until_with_pace(pace, timeout, round).await
}
