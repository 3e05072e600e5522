//! The driver: previews and runs the planners that change a running ensemble, and prints the reason
//! for each wait. `control_loop` is the part that a restore shares.
//! This file has the grace period for a transient refusal, and the message of a timeout.

mod client_trial;
pub(crate) mod control_loop;
pub(crate) mod endpoint_removal;
mod observation;
mod state;

use std::cell::Cell;
use std::cell::RefCell;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::Instant;

use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::write_desired_state;
use crate::cluster::observe::poller::Decided;
use crate::cluster::observe::watch::watch_pods;
use crate::engine::Context;
use crate::engine::assumptions;
use crate::engine::driver::client_trial::ClientTrial;
use crate::engine::driver::control_loop::Decision;
use crate::engine::driver::control_loop::Reconciler;
use crate::engine::driver::control_loop::reconcile;
use crate::engine::driver::observation::DriverPoller;
use crate::engine::driver::state::DriverState;
use crate::engine::driver::state::show_wait_reason;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::executor::StepOptions;
use crate::engine::executor::StepOutcome;
use crate::engine::executor::outcome_of_intent_write;
use crate::engine::executor::perform;
use crate::engine::four_letter::require_probe_permission;
use crate::engine::incident_hints;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::engine::pod_references;
use crate::engine::quorum_wait::stage_fingerprint;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::engine::refusal_hints::refusal_error;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::update_record::UpdateProgress;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::plan::incident;
use crate::plan::members::scale::PERSIST_DELAY;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::client_checks::ClientChecks;
use crate::plan::rolling::client_checks::Verdict;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::simulate::Plan;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::poll;
use crate::poll::Pace;
use crate::text::text;
use crate::ui::Format;
use crate::ui::Progress;
use crate::ui::render;
use crate::view::steps::StepsView;

/// How long a transient refusal is retried, for example during an election or a server's restart.
const TRANSIENT_GRACE: Duration = Duration::from_secs(10);

/// The pause after a client's attempt has failed.
const CLIENT_RETRY_DELAY: Duration = Duration::from_secs(2);

/// The maximum age of an observation on which a reconfig is based. It is shorter than the time for
/// which the member list must be stable before a server is stopped, so by then any reconfig decided
/// by another run has completed or been abandoned.
pub(crate) const MAX_OBSERVATION_AGE: Duration =
    Duration::from_secs(PERSIST_DELAY.unsigned_abs() - 1);

/// Returns the progress of an update for each real observation, or an error that ends the run.
pub(crate) type Track<'a> = &'a dyn Fn(&Observed, &Run) -> Result<Option<UpdateProgress>, Error>;

/// Boxed, so that the driver is compiled once and not for each planner.
type Planner<'a> = Box<dyn Fn(&Observed, &Run) -> Next + 'a>;

/// Previews or runs a planner against one ensemble.
pub(crate) struct Drive<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) name: &'a EnsembleName,
    /// The operation's wording and hints for error messages.
    pub(crate) attempt: Attempt<'a>,
    pub(crate) next: Planner<'a>,
    /// Derives the desired state from the current one.
    pub(crate) desired: &'a dyn Fn(&Ensemble) -> Ensemble,
    pub(crate) apply_options: ApplyOptions<'a>,
    pub(crate) timeout: Duration,
    /// With JSON or YAML, the steps completed before a failure are printed in this format.
    pub(crate) output: &'a Format,
}

impl<'a> Drive<'a> {
    /// Returns a drive that keeps the desired state, and prints no steps after a failure.
    pub(crate) fn new(
        context: &'a Context<'a>,
        name: &'a EnsembleName,
        attempt: Attempt<'a>,
        timeout: Duration,
        next: impl Fn(&Observed, &Run) -> Next + 'a,
    ) -> Self {
        Self {
            context,
            name,
            attempt,
            next: Box::new(next),
            desired: &Ensemble::clone,
            apply_options: ApplyOptions::default(),
            timeout,
            output: &Format::Table,
        }
    }

    /// Simulates the plan from `seen` to its goal, assuming that no step fails. Observes again
    /// after a transient refusal.
    pub(crate) async fn preview(
        &self,
        goal: &ChangeGoal,
        seen: &Observed,
    ) -> Result<(Observed, Plan), Error> {
        let began = Instant::now();
        let progress = RefCell::new(Progress::new(self.context.ui));
        let state = RefCell::new(DriverState::default());
        let look = DriverPoller::new(self.context, self.name);
        let first = Cell::new(Some(seen.clone()));
        let step = || async {
            let seen = match first.take() {
                None => look.observe_fully(&state).await?,
                first => first,
            };
            let Some(seen) = seen else { return Ok(None) };
            state.borrow_mut().forecast = self.context.cluster.track_forecast(&seen);
            lease::check_conflict(self.context, &seen, goal, &self.attempt).await?;
            // `--force-conflicts` resets the replicas.
            if !self.apply_options.force && !goal.starts_or_stops() {
                incident_hints::require_started(&seen, self.attempt.action)?;
            }
            match simulate::plan(seen.clone(), Run::default(), &self.next) {
                Ok(plan) => Ok(Some((seen, plan))),
                Err(refusal) if refusal.is_transient() && began.elapsed() < TRANSIENT_GRACE => {
                    show_wait_reason(&state, &progress, &seen, refusal.to_string());
                    Ok(None)
                }
                Err(refusal) => {
                    Err(refusal_error(self.context, &seen, &refusal, &self.attempt).await)
                }
            }
        };
        // Not `until`: the user cannot be prompted once signal handlers are installed.
        let result = Box::pin(poll::within(self.timeout, step)).await;
        drop(progress);
        let (seen, plan) = result.map_err(|error| self.explain_error(error, state.into_inner()))?;
        let (force, verb) = (self.apply_options.force, self.attempt.action);
        assumptions::check_plan(self.context, &seen, &plan.steps, force, verb).await?;
        Ok((seen, plan))
    }

    /// Runs the plan until it completes or another change preempts it.
    pub(crate) async fn run(&self, lease: &ChangeLease<'_>) -> Result<DriveResult, Error> {
        self.run_checked(lease, &|_, _| Ok(None), async |_: &Observed, _: &Step| {
            Ok(true)
        })
        .await
    }

    /// Like `run`, but performs a step only if `is_cleared` agrees, and otherwise observes again.
    pub(crate) async fn run_checked(
        &self,
        lease: &ChangeLease<'_>,
        track: Track<'_>,
        is_cleared: impl AsyncFn(&Observed, &Step) -> Result<bool, Error>,
    ) -> Result<DriveResult, Error> {
        let state = RefCell::new(DriverState::default());
        let pace = Pace::with_notifications(watch_pods(self.context.cluster, self.name));
        let reconciler = EnsembleReconciler {
            drive: self,
            is_cleared,
            track,
            recorded: None,
            lease,
            pace: &pace,
            state: &state,
            trial: ClientTrial::new(self.context),
            client_checks: ClientChecks::default(),
            checked_step: None,
            poller: DriverPoller::new(self.context, self.name),
            progress: RefCell::new(Progress::new(self.context.ui)),
            began: Instant::now(),
        };
        let result = Box::pin(reconcile(
            self.context,
            self.name,
            Some(lease),
            &pace,
            self.timeout,
            reconciler,
        ))
        .await;
        let mut state = state.into_inner();
        let diagnosis = std::mem::take(&mut state.diagnosis);
        match result {
            Ok(seen) => Ok(DriveResult {
                seen,
                steps: state.steps,
            }),
            Err(error) => {
                let error = self.report_failure(error, state);
                Err(diagnosis.explain(self.context, error, incident::cure).await)
            }
        }
    }

    fn report_failure(&self, error: Error, state: DriverState) -> Error {
        let (steps, error) = (state.steps.clone(), self.explain_error(error, state));
        let namespace = &self.context.cluster.namespace;
        let view = StepsView::done(
            self.name,
            namespace,
            steps,
            Some(self.context.ui.word(&error)),
        );
        let is_wanted = matches!(self.output, Format::Json | Format::Yaml);
        if is_wanted && let Ok(text) = render(&view, self.output, true, false) {
            // A write error must not hide the original failure.
            let _ = self.context.ui.data(&text);
        }
        error
    }

    /// Renews the lease, or replaces `next` with a refusal if the lease was lost. `Done` stays
    /// valid without the lease, unless a running `delete` may be the reason for it.
    async fn check_lease(&self, lease: &ChangeLease<'_>, seen: &Observed, next: Next) -> Next {
        let other = seen.change.as_ref();
        let is_deleted = other.is_some_and(|it| it.aim.verb == Operation::Delete);
        match next {
            _ if lease.is_held_in(seen) => {
                lease.renew(seen).await;
                next
            }
            Next::Done if !is_deleted => next,
            Next::Refuse(_) => next,
            _ => Next::Refuse(lease::preempted_refusal(other, seen.now)),
        }
    }

    fn timeout_message(&self, last: &str) -> String {
        let (what, name) = (self.attempt.action, self.name);
        let colon = if last.is_empty() { "" } else { ": " };
        format!("could not {what} ensemble {name} in time{colon}{last}")
    }

    /// Adds context and hints to a timeout or an interruption.
    fn explain_error(&self, error: Error, state: DriverState) -> Error {
        let status = command!("kubectl zk status {}", self.name);
        let DriverState {
            last,
            missing,
            run,
            is_updating,
            ..
        } = state;
        let again = if run.acted {
            self.attempt.resume_hint.clone()
        } else {
            RUN_AGAIN.into()
        };
        let error = if missing.is_empty() || error.lacks.is_some() {
            error
        } else {
            error.hint(missing_permissions_hint(missing))
        };
        match error.kind {
            Kind::Deadline => {
                let error = Error {
                    message: self.timeout_message(&last).into(),
                    hints: error.hints.clone(),
                    ..Error::new(Kind::Deadline, "").caused_by(error)
                };
                let way_back = self.attempt.way_back().filter(|_| is_updating);
                way_back
                    .into_iter()
                    .fold(error.hint(status).hint(again), Error::hint)
            }
            Kind::Interrupted | Kind::Terminated => {
                error.hint(text!("nothing is lost: {}", again)).hint(status)
            }
            _ => error,
        }
    }
}

/// The final observation and the steps that were performed.
pub(crate) struct DriveResult {
    pub(crate) seen: Observed,
    pub(crate) steps: Vec<Step>,
}

impl DriveResult {
    pub(crate) fn unchanged(seen: Observed) -> Self {
        Self {
            seen,
            steps: Vec::new(),
        }
    }
}

/// One run of a `Drive`.
struct EnsembleReconciler<'a, C> {
    drive: &'a Drive<'a>,
    is_cleared: C,
    track: Track<'a>,
    /// The progress that this run has stored last. A partial observation may not show it yet.
    recorded: Option<UpdateProgress>,
    lease: &'a ChangeLease<'a>,
    pace: &'a Pace,
    state: &'a RefCell<DriverState>,
    trial: ClientTrial<'a>,
    client_checks: ClientChecks,
    /// The last step for which the references of the next pod were checked.
    checked_step: Option<Step>,
    poller: DriverPoller<'a>,
    progress: RefCell<Progress<'a>>,
    began: Instant,
}

impl<C> EnsembleReconciler<'_, C> {
    /// Returns whether `next` may take effect. After an attempt it may not, because a server can
    /// have failed meanwhile.
    async fn check_clients(&mut self, seen: &Observed, next: &Next) -> Result<bool, Error> {
        let context = self.drive.context;
        loop {
            let verdict = self
                .client_checks
                .judge(seen, next, &self.state.borrow().steps);
            match verdict {
                Verdict::Proceed => return Ok(true),
                Verdict::Try(members) => {
                    self.try_as_client(seen, members).await;
                    return Ok(false);
                }
                Verdict::Warn(id, why) => context.ui.warning(&format!(
                    "server {id}: {why}; continuing, because clients failed before this change too"
                )),
                Verdict::Stop(id, why) => {
                    let refusal = Refusal::Stuck(vec![(id, why)]);
                    let mut error =
                        refusal_error(context, seen, &refusal, &self.drive.attempt).await;
                    let logs = command!("kubectl zk logs {} --id {}", seen.name, id);
                    error.hints.insert(0, logs.into());
                    return Err(error.caused_by(Setback::RefusedClients));
                }
            }
        }
    }

    /// Stores the progress of an update for other commands. Returns whether the run may go on.
    async fn record_progress(&mut self, seen: &Observed) -> Result<bool, Error> {
        if let Some((current, progress)) = seen.ensemble().zip(seen.update_progress())
            && seen.updating
            && self.lease.is_held_in(seen)
            && self.recorded.as_ref() != Some(progress)
        {
            let cluster = self.drive.context.cluster;
            let written =
                write_desired_state::record_progress(cluster, seen, current, progress).await;
            if let StepOutcome::Unconfirmed(why) = outcome_of_intent_write(written)? {
                self.state.borrow_mut().last = why;
                return Ok(false);
            }
            self.recorded = Some(progress.clone());
        }
        Ok(true)
    }

    async fn try_as_client(&mut self, seen: &Observed, members: Vec<&Member>) {
        let trial = &self.trial;
        let attempts = members.into_iter().map(|it| async move {
            let pod = it.pod.as_ref()?;
            Some((
                it.id,
                pod,
                trial.run(seen, pod, seen.lacks_update(it)).await,
            ))
        });
        let mut reason = None;
        for (id, pod, result) in join_all(attempts).await.into_iter().flatten() {
            match result {
                Ok(failure) => {
                    reason = reason.or(failure
                        .as_ref()
                        .map(|it| format!("server {id}: {}", it.why)));
                    self.client_checks.record(pod, failure);
                }
                Err(fault) => reason = Some(fault.to_string()),
            }
        }
        if let Some(reason) = reason {
            show_wait_reason(self.state, &self.progress, seen, reason);
            tokio::time::sleep(CLIENT_RETRY_DELAY).await;
        }
        self.pace.skip_wait();
    }
}

impl<C> Reconciler for EnsembleReconciler<'_, C>
where
    C: AsyncFn(&Observed, &Step) -> Result<bool, Error>,
{
    /// The ensemble, and the time at which it was observed.
    type Observation = (Observed, Instant);
    type Step = Step;
    type Output = Observed;

    async fn decide(&mut self) -> Result<Decision<Self>, Error> {
        let Self {
            drive, pace, state, ..
        } = *self;
        let plan = |seen: &Observed| {
            let state = &mut *state.borrow_mut();
            state.record_observation(seen, self.began);
            (drive.next)(seen, &state.run)
        };
        let decided = self.poller.observe_and_decide(state, pace.is_quiet(), plan);
        let Some(Decided {
            mut seen,
            looked,
            next,
        }) = decided.await?
        else {
            return Ok(Decision::Wait);
        };
        pace.record_state(stage_fingerprint(&seen));
        state.borrow_mut().forecast = drive.context.fit_wait(pace, &seen);
        let next = drive.check_lease(self.lease, &seen, next).await;
        let progress = (self.track)(&seen, &state.borrow().run)?;
        let is_new = progress.is_some() && progress.as_ref() != seen.update_progress();
        if is_new {
            seen.update_progress = progress;
        }
        if !Box::pin(self.check_clients(&seen, &next)).await?
            || is_new && next != Next::Done && !Box::pin(self.record_progress(&seen)).await?
        {
            return Ok(Decision::Wait);
        }
        if !matches!(next, Next::Refuse(_)) {
            state.borrow_mut().refused_since = None;
        }
        if let Next::Do(step) = &next
            && self.checked_step.replace(step.clone()).as_ref() != Some(step)
            && Box::pin(pod_references::check_step(drive.context, &seen, step)).await?
        {
            // A server can have failed meanwhile.
            pace.skip_wait();
            return Ok(Decision::Wait);
        }
        match next {
            Next::Done => Ok(Decision::Done(seen)),
            Next::Do(step) if !(self.is_cleared)(&seen, &step).await? => {
                pace.skip_wait();
                Ok(Decision::Wait)
            }
            Next::Do(step) => Ok(Decision::Do(step, (seen, looked))),
            Next::Wait(reason) => {
                require_probe_permission(drive.context, &seen).await?;
                if reason.may_end_soon(&seen) {
                    pace.expect_change();
                }
                show_wait_reason(state, &self.progress, &seen, reason.to_string());
                let is_due = state.borrow_mut().diagnosis.record(&seen);
                if is_due
                    && let Some(why) =
                        incident_hints::stuck_server(drive.context, &seen, &reason).await
                {
                    return Err(refusal_error(drive.context, &seen, &why, &drive.attempt).await);
                }
                Ok(Decision::Wait)
            }
            Next::Refuse(refusal) => {
                show_wait_reason(state, &self.progress, &seen, refusal.to_string());
                let since = *state
                    .borrow_mut()
                    .refused_since
                    .get_or_insert_with(Instant::now);
                if refusal.is_transient() && since.elapsed() < TRANSIENT_GRACE {
                    Ok(Decision::Wait)
                } else {
                    Err(refusal_error(drive.context, &seen, &refusal, &drive.attempt).await)
                }
            }
        }
    }

    fn is_immediate(step: &Step) -> bool {
        step.is_immediate()
    }

    fn describe(&mut self, step: &Step, (seen, _): &Self::Observation) -> String {
        let position = self.state.borrow_mut().step_prefix(seen, &self.drive.next);
        format!("{position}{step}")
    }

    async fn perform(
        &mut self,
        step: Step,
        (seen, observed_at): Self::Observation,
    ) -> Result<StepOutcome, Error> {
        let Self {
            drive,
            lease,
            state,
            ..
        } = *self;
        let Some(current) = seen.ensemble() else {
            return Ok(StepOutcome::Unconfirmed(
                "the intent cannot be read".to_owned(),
            ));
        };
        let desired = (drive.desired)(current);
        let id = lease.id();
        let options = StepOptions {
            apply_options: ApplyOptions {
                held: Some(lease.fence_token(&id)),
                ..drive.apply_options
            },
            deadline: observed_at + MAX_OBSERVATION_AGE,
        };
        let outcome = perform(drive.context, &seen, &desired, &step, options).await?;
        match &outcome {
            StepOutcome::Done => {
                state.borrow_mut().record_step(step.clone());
                let warning = endpoint_removal::remove(drive.context, &seen, &step).await;
                if let Some(warning) = warning.filter(|_| !state.borrow().warned_of_endpoints) {
                    state.borrow_mut().warned_of_endpoints = true;
                    drive.context.ui.warning(&warning);
                }
            }
            StepOutcome::Unconfirmed(why) => {
                if state.borrow().last != *why {
                    drive.context.ui.status(&format!("  looking again: {why}"));
                }
                state.borrow_mut().record_retry(step, why.clone());
            }
        }
        Ok(outcome)
    }
}
