//! Connects the test driver to the rolling planners, their model and their invariants.

use crate::ensemble::Observed;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::tests::invariants::InvariantChecker;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::update_invariants::PendingUpdate;
use crate::plan::rolling::update::Pass;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tests::Model;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

#[derive(Clone, Debug)]
pub(crate) struct Rollout {
    pub(crate) pass: Pass,
    checker: InvariantChecker,
}

impl Model for World {
    type Goal = Request;
    type State = Rollout;

    const TURNS: usize = 600;

    fn begin_run(&self, goal: &Request) -> (Rollout, usize) {
        let pass = self.changes_of(goal);
        let checker = InvariantChecker::new(
            goal.clone(),
            PendingUpdate::new(pass.changes.clone(), &self.seen),
        );
        (Rollout { pass, checker }, self.patience())
    }

    fn observation(&self) -> (&Observed, i64) {
        (&self.seen, self.clock)
    }

    fn wait_once(&mut self) {
        self.tick();
    }

    fn checked_next(&self, driver: &mut TestDriver<Self>, elapsed: i64) -> Next {
        driver.state.checker.look(&self.seen, elapsed);
        let Rollout { pass, checker } = &driver.state;
        let next = driver.goal.next(pass, &self.seen, &driver.run);
        if let Next::Do(step) = &next {
            driver.assert_holds(self, step, checker.check(&self.seen, step));
        }
        next
    }

    fn take_step(&mut self, state: &mut Rollout, step: &Step) -> bool {
        self.perform(step);
        state.checker.did(step);
        true
    }
}

impl TestDriver<World> {
    /// Runs to completion. Like the command, retries transient refusals, but waits at most ten
    /// seconds for a permanent failure.
    #[track_caller]
    pub(crate) fn run_to_goal(&mut self, world: &mut World) {
        let mut end = self.drive(world);
        let mut waits = 0;
        while let RunOutcome::Refused(refusal) = &end
            && refusal.is_transient()
            && !matches!(refusal, Refusal::Stuck(_))
            && waits < self.patience
        {
            waits += 1;
            world.tick();
            end = self.drive(world);
        }
        assert_eq!(end, RunOutcome::Done, "{self:#?}\n{world:#?}");
        // Servers that are not targets may start later.
        if self.steps.is_empty() || world.dice.is_some() {
            world.rest();
        }
        self.goal.assert_done(world);
    }
}

/// Starts a new run and drives it to completion.
#[track_caller]
pub(crate) fn run_to_goal(order: &Request, world: &mut World) -> TestDriver<World> {
    let mut plan = TestDriver::new(order.clone(), world);
    plan.run_to_goal(world);
    plan
}

/// Returns the first decision of a new run after `change` is applied.
pub(crate) fn first_decision(
    order: &Request,
    world: &World,
    change: impl FnOnce(&mut Observed),
) -> Next {
    let mut seen = world.seen.clone();
    change(&mut seen);
    order.next(&world.changes_of(order), &seen, &Run::default())
}
