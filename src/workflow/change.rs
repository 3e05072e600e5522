//! The runner. It orders the change of an ensemble:
//!
//! 1. Predict the steps, and check them.
//! 2. In a dry run, show the steps and stop.
//! 3. Ask the user, and make the writes that need no lease.
//! 4. Stop if nothing is left that needs the lease.
//! 5. Acquire the lease, perform the steps, and release it. After a failure, abandon it.
//!
//! `Change` does all of that for a planner of `Step`s. `create`, `delete`, `user`, `adopt` and
//! `restore` have other steps, so they make their own checks, and enter at 2 with `run`. Work that has
//! been confirmed elsewhere, as in `apply`, enters at 5 with `LeaseRequest::hold`.

use std::time::Duration;

use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::engine::plan_output::print_dry_run;
use crate::engine::plan_output::print_result;
use crate::engine::plan_output::require_complete_plan;
use crate::engine::refusal_hints::Attempt;
use crate::engine::rolling_flags::warn_of_outage;
use crate::ensemble::EnsembleName;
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

/// Runs a change that has passed its checks. A dry run awaits only `show`, and has no result.
///
/// `prepare` asks the user, and makes the writes that need no lease. Another command can run until
/// the lease is acquired, so `perform` must repeat the checks that protect data.
pub(crate) async fn run<'a, T>(
    is_dry_run: bool,
    show: impl Future<Output = Result<(), Error>>,
    prepare: impl Future<Output = Result<Ready<'a, T>, Error>>,
    perform: impl AsyncFnOnce(&ChangeLease<'_>) -> Result<T, Error>,
    release: Release,
) -> Result<Option<T>, Error> {
    if is_dry_run {
        Box::pin(show).await?;
        return Ok(None);
    }
    let result = match Box::pin(prepare).await? {
        Ready::Done(result) => result,
        Ready::Acquire(request) => request.hold(perform, release).await?,
        Ready::Held(lease) => under_lease(&lease, perform, release).await?,
    };
    Ok(Some(result))
}

/// How a prepared change goes on.
pub(crate) enum Ready<'a, T> {
    /// Nothing is left that needs the lease.
    Done(T),
    Acquire(LeaseRequest<'a>),
    /// The change is announced already, by a calling verb or together with a new intent.
    Held(Box<ChangeLease<'a>>),
}

/// What becomes of the announcement after the work has succeeded.
#[derive(Clone, Copy)]
pub(crate) enum Release {
    Clear,
    /// An unfinished change that this one has overtaken is announced again.
    HandBack,
    /// It stays for a later run, unless the work has cleared it.
    Abandon,
    /// The work deletes it, passes it on, or releases it at a point of its own.
    ByWork,
}

/// Runs `work` and releases the lease, or abandons it if either fails.
async fn under_lease<T>(
    lease: &ChangeLease<'_>,
    work: impl AsyncFnOnce(&ChangeLease<'_>) -> Result<T, Error>,
    release: Release,
) -> Result<T, Error> {
    let work = async {
        let result = Box::pin(work(lease)).await?;
        match release {
            Release::Clear => lease.release().await?,
            Release::HandBack => lease.hand_back().await?,
            Release::Abandon => lease.abandon().await,
            Release::ByWork => {}
        }
        Ok(result)
    };
    lease.abandon_on_error(Box::pin(work)).await
}

/// The lease that a change needs.
pub(crate) struct LeaseRequest<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) name: &'a EnsembleName,
    pub(crate) goal: ChangeGoal,
    /// The objects on which the steps rely.
    pub(crate) fence: FenceScope,
    pub(crate) attempt: Attempt<'a>,
    /// How long to wait for a running change that keeps the data.
    pub(crate) patience: Duration,
    /// Whether to take a new id, so that another run of the same change stops before its next step.
    pub(crate) preempts: bool,
}

impl<'a> LeaseRequest<'a> {
    /// Returns a request that fences all objects and does not wait.
    pub(crate) fn new(
        context: &'a Context<'a>,
        name: &'a EnsembleName,
        goal: ChangeGoal,
        attempt: Attempt<'a>,
    ) -> Self {
        Self {
            context,
            name,
            goal,
            fence: FenceScope::All,
            attempt,
            patience: Duration::ZERO,
            preempts: false,
        }
    }

    /// Runs `work` under the lease.
    pub(crate) async fn hold<T>(
        self,
        work: impl AsyncFnOnce(&ChangeLease<'_>) -> Result<T, Error>,
        release: Release,
    ) -> Result<T, Error> {
        let lease = Box::pin(self.acquire()).await?;
        under_lease(&lease, work, release).await
    }

    async fn acquire(self) -> Result<ChangeLease<'a>, Error> {
        let (context, name, fence) = (self.context, self.name, self.fence);
        let (goal, attempt) = (&self.goal, &self.attempt);
        let lease = lease::acquire(context, name, goal, fence, attempt, self.patience).await?;
        if self.preempts {
            lease.reannounce(lease.change()).await?;
            lease.fence(fence).await?;
        }
        Ok(lease)
    }
}

/// A change of a running ensemble by a planner.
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
#[derive(Clone)]
pub(crate) struct Preview {
    pub(crate) seen: Observed,
    pub(crate) plan: Plan,
}

/// What a verb adds to a `Change`, in the order of the calls.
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

    /// Predicts the steps and checks the servers, which changes nothing.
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
        let show = async { Box::pin(phases.dry_run(self, preview.clone())).await };
        let prepare = async {
            let Drive { context, name, .. } = self.drive;
            warn_of_outage(context, &preview.seen, &preview.plan.steps);
            Box::pin(phases.prepare(&preview)).await?;
            if preview.is_idle() && !phases.has_other_work(&preview.seen) {
                return Ok(Ready::Done(DriveResult::unchanged(preview.seen.clone())));
            }
            if let Some(change) = self.held.clone() {
                let lease = ChangeLease::new(context, name, change, true);
                return Ok(Ready::Held(lease.into()));
            }
            let (goal, attempt) = (self.goal.clone(), self.drive.attempt.clone());
            Ok(Ready::Acquire(LeaseRequest {
                fence: self.fence,
                ..LeaseRequest::new(context, name, goal, attempt)
            }))
        };
        // The release judges by the last observation, and updates it.
        let perform = async |lease: &ChangeLease<'_>| {
            let mut result = Box::pin(phases.perform(self, lease, &preview)).await?;
            if self.held.is_none() {
                lease.release_and_update(&mut result.seen).await?;
            }
            Ok(result)
        };
        let is_dry_run = self.dry_run != DryRun::None;
        Box::pin(run(is_dry_run, show, prepare, perform, Release::ByWork)).await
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
        let steps = require_complete_plan(&seen, plan)?;
        print_dry_run(context, output, &seen, steps, (self.done, self.dry_run))
    }

    /// Prints the final status, or the performed steps in a machine-readable format.
    pub(crate) async fn print_result(&self, result: &DriveResult) -> Result<(), Error> {
        print_result(self.drive.context, self.drive.output, result, self.done).await
    }
}

impl Preview {
    /// Returns true if there is nothing to do or wait for.
    fn is_idle(&self) -> bool {
        let Self { seen, plan } = self;
        plan.steps.is_empty() && plan.waits.is_none() && seen.change.is_none() && !seen.updating
    }
}
