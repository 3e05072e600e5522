//! Collects the steps that a restore performs, or would perform, and prints them for `--dry-run`
//! and `-o`.

use std::cell::RefCell;

use crate::engine::Context;
use crate::engine::plan_output::print_view;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::dry_run::DryRun;
use crate::flags::dry_run::StepFlags;
use crate::plan::restore::step::RestoreStep;
use crate::ui::Format;
use crate::view::steps::StepView;
use crate::view::steps::StepsView;

pub(crate) struct StepReport {
    dry_run: DryRun,
    output: Format,
    steps: RefCell<Vec<RestoreStep>>,
    /// The StatefulSets that an in-place restore deletes, in the format of `-o name`.
    pub(super) stateful_sets: RefCell<Vec<String>>,
}

impl StepReport {
    pub(crate) fn new(flags: &StepFlags) -> Self {
        Self {
            dry_run: flags.dry_run,
            output: flags.output.clone(),
            steps: RefCell::default(),
            stateful_sets: RefCell::default(),
        }
    }

    pub(crate) fn is_dry_run(&self) -> bool {
        self.dry_run != DryRun::None
    }

    /// Returns the format of the final status, or `None` if the steps take its place.
    pub(super) fn status_format(&self) -> Option<Format> {
        self.output.is_human_readable().then_some(Format::Table)
    }

    /// Records steps. A step that was repeated counts once.
    pub(super) fn record(&self, steps: impl IntoIterator<Item = RestoreStep>) {
        let mut all = self.steps.borrow_mut();
        all.extend(steps);
        all.dedup();
    }

    /// Prints the steps and returns `result`. `outcome` completes "ensemble/zk OUTCOME (dry run)".
    /// After a failure, only JSON and YAML show the completed steps.
    pub(crate) fn print(
        &self,
        context: &Context<'_>,
        name: &EnsembleName,
        outcome: &str,
        result: Result<Exit, Error>,
    ) -> Result<Exit, Error> {
        let error = result.as_ref().err().map(|it| context.ui.word(it));
        let claim = |id| format!("persistentvolumeclaim/{}", name.claim(id));
        let step_view = |step: RestoreStep| {
            let deletes = match &step {
                RestoreStep::StopAll => self.stateful_sets.borrow().clone(),
                RestoreStep::DeleteDisks { servers } => {
                    servers.iter().copied().map(claim).collect()
                }
                _ => Vec::new(),
            };
            StepView::deleting(step, deletes)
        };
        let steps: Vec<StepView> = self.steps.take().into_iter().map(step_view).collect();
        let mut view = StepsView::done(name, &context.cluster.namespace, steps, error);
        view.dry_run = self.is_dry_run();
        if result.is_err() {
            if !view.steps.is_empty() && matches!(self.output, Format::Json | Format::Yaml) {
                // A write error must not hide the original failure.
                drop(print_view(context, &self.output, &view));
            }
        } else if view.dry_run {
            print_view(context, &self.output, &view)?;
            let outcome = if view.steps.is_empty() {
                "unchanged"
            } else {
                outcome
            };
            context.ui.status(&format!(
                "ensemble/{name} {outcome}{}",
                self.dry_run.suffix()
            ));
        } else if !self.output.is_human_readable() {
            print_view(context, &self.output, &view)?;
        }
        result
    }
}
