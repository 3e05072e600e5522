//! The driver: observes the ensemble, gets the next step from a planner, performs it, and repeats.
//! It prints each step before performing it, and the reason for each wait.

mod driven;
mod endpoints;
mod look;
mod memory;

use std::cell::Cell;
use std::cell::RefCell;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::change::announce::Relied;
use crate::cluster::change::making::ApplyOptions;
use crate::cluster::observe::again::Decided;
use crate::engine::Context;
use crate::engine::ask::may_ask;
use crate::engine::drive::look::Look;
use crate::engine::drive::memory::Memory;
use crate::engine::drive::memory::note;
use crate::engine::perform::How;
use crate::engine::perform::Outcome;
use crate::engine::perform::perform;
use crate::engine::quorum::stages;
use crate::engine::refused::Attempt;
use crate::engine::refused::RUN_AGAIN;
use crate::engine::refused::refused;
use crate::engine::target::unseen;
use crate::engine::turn;
use crate::engine::turn::Taken;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Verb;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::members::scale::GUARD;
use crate::plan::run::Run;
use crate::plan::simulate;
use crate::plan::simulate::Plan;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::poll;
use crate::poll::Pace;
use crate::ui::Format;
use crate::ui::Progress;
use crate::ui::render;
use crate::view::steps::StepsView;

pub(crate) use crate::engine::drive::driven::Driven;

/// How long a transient refusal is retried, for example during an election or a server's restart.
const GRACE: Duration = Duration::from_secs(10);

/// The delay after an unconfirmed step. Each attempt opens a session, which is a write.
const AGAIN: Duration = Duration::from_secs(1);

/// The maximum age of an observation on which a reconfig is based. It is shorter than the time for
/// which the member list must be stable before a server is stopped, so by then any reconfig decided
/// by another run has completed or been abandoned.
const FRESH: Duration = Duration::from_secs(GUARD.unsigned_abs() - 1);

/// Previews or runs a planner against one ensemble.
pub(crate) struct Drive<'a, N> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) name: &'a EnsembleName,
    /// The operation's wording and hints for error messages.
    pub(crate) attempt: Attempt<'a>,
    /// The planner.
    pub(crate) next: N,
    /// Derives the desired state from the current one.
    pub(crate) desired: &'a dyn Fn(&Ensemble) -> Ensemble,
    pub(crate) making: ApplyOptions<'a>,
    pub(crate) timeout: Duration,
    /// With JSON or YAML, the steps completed before a failure are printed in this format.
    pub(crate) output: &'a Format,
}

/// Returns true if there is nothing to do or wait for, so no change lease is needed.
pub(crate) fn is_idle(seen: &Observed, plan: &Plan) -> bool {
    plan.steps.is_empty() && plan.waits.is_none() && seen.change.is_none() && !seen.updating
}

impl<'a, N: Fn(&Observed, &Run) -> Next> Drive<'a, N> {
    /// Simulates the plan from `seen` to its goal, assuming that no step fails. Observes again
    /// after a transient refusal.
    pub(crate) async fn preview(
        &self,
        aim: &Aim,
        seen: &Observed,
    ) -> Result<(Observed, Plan), Error> {
        let began = Instant::now();
        let progress = RefCell::new(Progress::new(self.context.ui));
        let memory = RefCell::new(Memory::default());
        let look = Look::new(self.context, self.name);
        let first = Cell::new(Some(seen.clone()));
        let step = || async {
            let seen = match first.take() {
                None => look.whole(&memory).await?,
                first => first,
            };
            let Some(seen) = seen else { return Ok(None) };
            turn::check(self.context, &seen, aim, &self.attempt).await?;
            match simulate::plan(seen.clone(), Run::default(), &self.next) {
                Ok(plan) => Ok(Some((seen, plan))),
                Err(refusal) if refusal.may_pass() && began.elapsed() < GRACE => {
                    note(&memory, &progress, &seen, refusal.to_string());
                    Ok(None)
                }
                Err(refusal) => Err(refused(self.context, &seen, &refusal, &self.attempt).await),
            }
        };
        // Not `until`: the user cannot be prompted once signal handlers are installed.
        let result = poll::within(self.timeout, step).await;
        result.map_err(|error| self.explained(error, memory.into_inner()))
    }

    /// Acquires the change lease.
    pub(crate) async fn take(&self, aim: &Aim, relied: Relied) -> Result<Taken<'a>, Error> {
        turn::take(self.context, self.name, aim, relied, &self.attempt).await
    }

    /// Runs the plan until it completes or another change preempts it.
    pub(crate) async fn run(&self, taken: &Taken<'_>) -> Result<Driven, Error> {
        let began = Instant::now();
        let progress = RefCell::new(Progress::new(self.context.ui));
        let memory = RefCell::new(Memory::default());
        let pace = Pace::told_by(self.context.cluster.news(self.name));
        let look = Look::new(self.context, self.name);
        let decide = |seen: &Observed| {
            let memory = &mut *memory.borrow_mut();
            memory.look(seen, began);
            (self.next)(seen, &memory.run)
        };
        let step = || async {
            let Some(decided) = look.decided(&memory, pace.is_quiet(), decide).await? else {
                return Ok(None);
            };
            let Decided { seen, looked, next } = decided;
            pace.saw(stages(&seen));
            let next = self.still_ours(taken, &seen, next).await;
            if !matches!(next, Next::Refuse(_)) {
                memory.borrow_mut().refused = None;
            }
            match next {
                Next::Done => Ok(Some(seen)),
                Next::Wait(reason) => {
                    may_ask(self.context, &seen).await?;
                    if reason.is_near(&seen) {
                        pace.expect();
                    }
                    note(&memory, &progress, &seen, reason.to_string());
                    Ok(None)
                }
                Next::Refuse(refusal) => {
                    note(&memory, &progress, &seen, refusal.to_string());
                    let since = *memory.borrow_mut().refused.get_or_insert_with(Instant::now);
                    if refusal.may_pass() && since.elapsed() < GRACE {
                        Ok(None)
                    } else {
                        Err(refused(self.context, &seen, &refusal, &self.attempt).await)
                    }
                }
                Next::Do(step) => {
                    taken.begins();
                    pace.saw(step.to_string());
                    let is_new = memory.borrow().tried.as_ref() != Some(&step);
                    if is_new && step.is_immediate() {
                        pace.go_on();
                    }
                    self.act(&memory, taken, &seen, step, looked).await?;
                    Ok(None)
                }
            }
        };
        let result = poll::until_at(&pace, self.timeout, step).await;
        drop(progress);
        let memory = memory.into_inner();
        match result {
            Ok(seen) => Ok(Driven {
                seen,
                steps: memory.steps,
            }),
            Err(error) => Err(self.failed(error, memory)),
        }
    }

    fn failed(&self, error: Error, memory: Memory) -> Error {
        let (steps, error) = (memory.steps.clone(), self.explained(error, memory));
        let namespace = &self.context.cluster.namespace;
        let view = StepsView::done(self.name, namespace, steps, Some(error.to_string()));
        let is_wanted = matches!(self.output, Format::Json | Format::Yaml);
        if is_wanted && let Ok(text) = render(&view, self.output, true, false) {
            // A write error must not hide the original failure.
            let _ = self.context.ui.data(&text);
        }
        error
    }

    /// Renews the lease, or replaces `next` with a refusal if the lease was lost. `Done` stays
    /// valid without the lease, unless a running `delete` may be the reason for it.
    async fn still_ours(&self, taken: &Taken<'_>, seen: &Observed, next: Next) -> Next {
        let other = seen.change.as_ref();
        let is_deleted = other.is_some_and(|it| it.aim.verb == Verb::Delete);
        match next {
            _ if taken.is_in(seen) => {
                taken.is_alive(seen).await;
                next
            }
            Next::Done if !is_deleted => next,
            Next::Refuse(_) => next,
            _ => Next::Refuse(turn::taken_over(other, seen.now)),
        }
    }

    /// Prints and performs a step. A retry prints neither the step nor an unchanged reason again.
    async fn act(
        &self,
        memory: &RefCell<Memory>,
        taken: &Taken<'_>,
        seen: &Observed,
        step: Step,
        looked: Instant,
    ) -> Result<(), Error> {
        let Some(have) = seen.ensemble() else {
            return Ok(());
        };
        let again = memory.borrow_mut().tried.replace(step.clone());
        if again.as_ref() != Some(&step) {
            let place = memory.borrow_mut().place(seen, &self.next);
            self.context.ui.status(&format!("{place}{step}"));
        }
        let desired = (self.desired)(have);
        let id = taken.id();
        let making = ApplyOptions {
            held: Some(taken.held(&id)),
            ..self.making
        };
        let how = How {
            making,
            by: looked + FRESH,
        };
        match perform(self.context, seen, &desired, &step, how).await? {
            Outcome::Done => {
                memory.borrow_mut().did(step.clone());
                let warning = endpoints::remove(self.context, seen, &step).await;
                if let Some(warning) = warning.filter(|_| !memory.borrow().warned_of_endpoints) {
                    memory.borrow_mut().warned_of_endpoints = true;
                    self.context.ui.warning(&warning);
                }
            }
            Outcome::Look(why) => {
                if memory.borrow().last != why {
                    self.context.ui.status(&format!("  looking again: {why}"));
                }
                memory.borrow_mut().look_again(step, why);
                tokio::time::sleep(AGAIN).await;
            }
        }
        Ok(())
    }

    fn late(&self, last: &str) -> String {
        let (what, name) = (self.attempt.what, self.name);
        let colon = if last.is_empty() { "" } else { ": " };
        format!("could not {what} ensemble {name} in time{colon}{last}")
    }

    /// Adds context and hints to a timeout or an interruption.
    fn explained(&self, error: Error, memory: Memory) -> Error {
        let status = format!("kubectl zk status {}", self.name);
        let status = self.context.in_namespace(&status);
        let Memory {
            last, missing, run, ..
        } = memory;
        let again = if run.acted {
            &self.attempt.again
        } else {
            RUN_AGAIN
        };
        let error = if missing.is_empty() || error.lacks.is_some() {
            error
        } else {
            error.hint(unseen(missing))
        };
        match error.kind {
            Kind::Deadline => Error {
                message: self.late(&last),
                hints: error.hints.clone(),
                ..Error::new(Kind::Deadline, "").caused_by(error)
            }
            .hint(status)
            .hint(again),
            Kind::Interrupted | Kind::Terminated => {
                error.hint(format!("nothing is lost: {again}")).hint(status)
            }
            _ => error,
        }
    }
}
