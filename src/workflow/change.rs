//! The runner. It orders `restart`, `replace`, `repair --addresses`, `scale`, `update` and the rotation
//! of the superuser's password:
//!
//! 1. Predict the steps.
//! 2. Have the guard judge them, and try the servers' next pods.
//! 3. Make the verb's own checks.
//! 4. In a dry run, print the steps and stop.
//! 5. Ask the user, and make the writes that need no lease.
//! 6. Stop if there is nothing to do.
//! 7. Acquire the lease, perform the steps, and release it.

use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::engine::plan_output::print_dry_run;
use crate::engine::plan_output::print_result;
use crate::engine::plan_output::require_complete_plan;
use crate::engine::rolling_flags::warn_of_outage;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::error::Error;
use crate::flags::dry_run::DryRun;
use crate::plan::simulate::Plan;
use crate::plan::step::Step;
use crate::workflow::admission::restarted_pods;
use crate::workflow::guard::Guard;
use crate::workflow::guard::verdict::Route;

/// A change of a running ensemble.
pub(crate) struct Change<'a> {
    pub(crate) drive: Drive<'a>,
    pub(crate) goal: ChangeGoal,
    pub(crate) guard: Guard<'a>,
    /// The objects on which the steps rely.
    pub(crate) fence: FenceScope,
    pub(crate) dry_run: DryRun,
    /// Completes "ensemble/zk DONE".
    pub(crate) done: &'a str,
    /// The change of a calling verb, which holds the lease and releases it.
    pub(crate) held: Option<Announcement>,
}

/// A plan, and the observation that it is for.
pub(crate) struct Preview {
    pub(crate) seen: Observed,
    pub(crate) plan: Plan,
}

/// What a verb does in the runner's phases, in their order.
pub(crate) trait Phases {
    /// Refuses steps that would harm the data or stop a server for a pod that cannot start.
    async fn check_servers(&self, change: &Change<'_>, preview: &Preview) -> Result<(), Error> {
        change.check_servers(preview, &preview.plan.steps).await
    }

    /// Makes the checks that only this verb needs. A dry run makes them too.
    async fn check(&self, _: &Preview) -> Result<(), Error> {
        Ok(())
    }

    async fn dry_run(&self, change: &Change<'_>, preview: Preview) -> Result<(), Error> {
        change.print_plan(preview)
    }

    /// Asks for confirmation, and makes the writes that need no lease.
    async fn prepare(&self, _: &Preview) -> Result<(), Error> {
        Ok(())
    }

    /// Returns whether `perform` has work to do even if the plan has none.
    fn has_other_work(&self, _: &Observed) -> bool {
        false
    }

    /// Performs the steps, and whatever else needs the lease.
    async fn perform(
        &self,
        change: &Change<'_>,
        lease: &ChangeLease<'_>,
        _: &Preview,
    ) -> Result<DriveResult, Error> {
        change.guard.run(&change.drive, lease).await
    }
}

impl<'a> Change<'a> {
    pub(crate) fn new(
        drive: Drive<'a>,
        (goal, fence): (ChangeGoal, FenceScope),
        dry_run: DryRun,
        done: &'a str,
    ) -> Self {
        Self {
            guard: Guard::new(drive.context, drive.attempt.action, Route::Pending),
            drive,
            goal,
            fence,
            dry_run,
            done,
            held: None,
        }
    }

    /// Runs the first two phases, which change nothing.
    pub(crate) async fn preview(
        &self,
        phases: &impl Phases,
        first: &Observed,
    ) -> Result<Preview, Error> {
        let (seen, plan) = self.drive.preview(&self.goal, first).await?;
        let preview = Preview { seen, plan };
        Box::pin(phases.check_servers(self, &preview)).await?;
        Ok(preview)
    }

    /// Runs all phases. A dry run prints its steps, and has no result.
    pub(crate) async fn run(
        &self,
        phases: &impl Phases,
        first: &Observed,
    ) -> Result<Option<DriveResult>, Error> {
        let preview = Box::pin(self.preview(phases, first)).await?;
        Box::pin(phases.check(&preview)).await?;
        if self.dry_run != DryRun::None {
            Box::pin(phases.dry_run(self, preview)).await?;
            return Ok(None);
        }
        warn_of_outage(self.drive.context, &preview.seen, &preview.plan.steps);
        Box::pin(phases.prepare(&preview)).await?;
        if preview.is_idle() && !phases.has_other_work(&preview.seen) {
            return Ok(Some(DriveResult::unchanged(preview.seen)));
        }
        let lease = self.acquire_lease().await?;
        let work = async {
            let mut result = Box::pin(phases.perform(self, &lease, &preview)).await?;
            if self.held.is_none() {
                lease.release_and_update(&mut result.seen).await?;
            }
            Ok(Some(result))
        };
        lease.abandon_on_error(Box::pin(work)).await
    }

    /// Has the guard judge steps that keep the pod templates, and tries the next pods. `foreseen` also
    /// has the steps that a plan omits if it ends at a wait.
    pub(crate) async fn check_servers(
        &self,
        Preview { seen, plan }: &Preview,
        foreseen: &[Step],
    ) -> Result<(), Error> {
        let context = self.drive.context;
        self.guard.check_steps(seen, foreseen, &self.goal).await?;
        restarted_pods::check_unchanged(context, seen, &plan.steps, foreseen, self.dry_run).await
    }

    /// Prints the steps of a dry run. Fails if they cannot all be predicted.
    pub(crate) fn print_plan(&self, Preview { seen, plan }: Preview) -> Result<(), Error> {
        let Drive {
            context, output, ..
        } = self.drive;
        let steps = require_complete_plan(context, &seen, plan)?;
        print_dry_run(context, output, &seen, steps, (self.done, self.dry_run))
    }

    /// Prints the final status, or the performed steps in a machine-readable format.
    pub(crate) async fn print_result(&self, result: &DriveResult) -> Result<(), Error> {
        print_result(self.drive.context, self.drive.output, result, self.done).await
    }

    async fn acquire_lease(&self) -> Result<ChangeLease<'a>, Error> {
        let Drive {
            context,
            name,
            ref attempt,
            ..
        } = self.drive;
        match self.held.clone() {
            Some(change) => Ok(ChangeLease::new(context, name, change, true)),
            None => lease::acquire(context, name, &self.goal, self.fence, attempt).await,
        }
    }
}

impl Preview {
    /// Returns true if there is nothing to do or wait for.
    fn is_idle(&self) -> bool {
        let Self { seen, plan } = self;
        plan.steps.is_empty() && plan.waits.is_none() && seen.change.is_none() && !seen.updating
    }
}
