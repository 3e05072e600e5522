//! Keeps the driver's state between iterations, and shows its progress: the number of each step
//! and the reason for a wait.

use std::cell::RefCell;

use tokio::time::Instant;

use crate::engine::incident_hints::WaitDiagnosis;
use crate::engine::quorum_wait;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::forecast::Forecast;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::ui::Progress;

/// State carried between iterations. Everything else is read from the cluster.
#[derive(Default)]
pub(crate) struct DriverState {
    pub(crate) run: Run,
    pub(crate) steps: Vec<Step>,
    /// The number of steps printed, including those whose response was lost.
    printed_steps: usize,
    /// A reconfig with an unknown outcome, and the member list's version before it.
    pub(crate) pending: Option<(Step, Option<u64>)>,

    pub(crate) refused_since: Option<Instant>,
    /// The most recent reason for waiting.
    pub(crate) last: String,
    pub(crate) diagnosis: WaitDiagnosis,
    pub(crate) forecast: Option<Forecast>,
    /// Missing permissions that limit the observation.
    pub(crate) missing: Vec<Permission>,
    /// Whether an update was unfinished when last observed, so that an undo would revert that one.
    pub(crate) is_updating: bool,
    /// Whether the user was told that terminating pods stay in their Services.
    pub(crate) warned_of_endpoints: bool,
}

impl DriverState {
    /// Records an observation. A changed member list version means that the pending reconfig
    /// succeeded.
    pub(crate) fn record_observation(&mut self, seen: &Observed, began: Instant) {
        let elapsed = began.elapsed().as_secs();
        self.run
            .look(seen, i64::try_from(elapsed).unwrap_or(i64::MAX));
        self.missing.clone_from(&seen.missing_rights);
        self.is_updating = seen.updating;
        let now = self.run.version;
        if let Some((step, _)) = self.pending.take_if(|(_, before)| *before != now) {
            self.record_step(step);
        }
    }

    /// Returns the prefix for the next step, such as `(2 of 5) `. It is empty if there is only one
    /// step or the total cannot be predicted.
    pub(crate) fn step_prefix(
        &mut self,
        seen: &Observed,
        next: impl Fn(&Observed, &Run) -> Next,
    ) -> String {
        let plan = simulate::plan(seen.clone(), self.run.clone(), next).ok();
        let plan = plan.filter(|plan| plan.waits.is_none());
        let before = self.printed_steps;
        self.printed_steps += 1;
        match plan.map_or(0, |plan| before + plan.steps.len()) {
            0 | 1 => String::new(),
            all => format!("({} of {all}) ", self.printed_steps),
        }
    }

    /// Records a completed step. Replaces the reason for waiting, which described the step's
    /// precondition.
    pub(crate) fn record_step(&mut self, step: Step) {
        self.pending = None;
        self.diagnosis = WaitDiagnosis::default();
        self.last = format!("the last step was to {step}");
        self.run.did(&step);
        self.steps.push(step);
    }

    pub(crate) fn record_retry(&mut self, step: Step, why: String) {
        if matches!(step, Step::Reconfigure { .. } | Step::Restate { .. }) {
            self.pending = Some((step, self.run.version));
        }
        self.last = why;
    }
}

pub(crate) fn show_wait_reason(
    state: &RefCell<DriverState>,
    progress: &RefCell<Progress<'_>>,
    seen: &Observed,
    reason: String,
) {
    let forecast = state.borrow().forecast;
    let activity = seen.members.values().find_map(|it| {
        let activity = it.long_activity(seen, forecast)?;
        Some(format!("; server {} is {activity}", it.id))
    });
    let text = format!("{reason}{}", activity.unwrap_or_default());
    let lines = quorum_wait::progress_lines(seen, forecast);
    progress.borrow_mut().wait(lines, &text);
    state.borrow_mut().last = reason;
}
