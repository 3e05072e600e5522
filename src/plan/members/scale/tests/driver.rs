//! Connects the test driver to the scale planner, its model and its invariants.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::next;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::invariants::InvariantChecker;
use crate::plan::members::scale::tests::invariants::covers;
use crate::plan::members::scale::tests::invariants::is_intended;
use crate::plan::members::scale::tests::invariants::present;
use crate::plan::members::scale::tests::model::World;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;
use crate::plan::tests::Model;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

impl Model for World {
    type Goal = Goal;
    type State = InvariantChecker;

    const TURNS: usize = 400;

    fn begin_run(&self, goal: &Goal) -> (InvariantChecker, usize) {
        let patience = if self.dice.is_some() { 40 } else { 5 };
        (InvariantChecker::new(*goal), patience)
    }

    fn observation(&self) -> (&Observed, i64) {
        (&self.seen, self.clock)
    }

    fn wait_once(&mut self) {
        self.tick();
    }

    fn checked_next(&self, driver: &mut TestDriver<Self>, elapsed: i64) -> Next {
        driver.state.look(&self.seen, elapsed);
        let next = next(driver.goal, &self.seen, &driver.run);
        if let Next::Do(step) = &next {
            driver.assert_holds(self, step, driver.state.check(&self.seen, step));
        }
        next
    }

    fn take_step(&mut self, checker: &mut InvariantChecker, step: &Step) -> bool {
        let is_accepted = self.perform(step);
        if is_accepted {
            checker.did(step);
        }
        is_accepted
    }

    fn has_sufficient_budget(&self) -> bool {
        covers(&self.seen, present(&self.seen).len())
    }

    fn may_finish(&self, driver: &TestDriver<Self>) -> bool {
        driver.steps.is_empty() || driver.state.is_served(&self.seen)
    }
}

impl TestDriver<World> {
    /// Asserts that the step violates no invariant, but allows the intent to hold another run's goal.
    #[track_caller]
    pub(crate) fn check_but_intent(&self, world: &World, step: &Step) {
        self.assert_holds(world, step, self.state.check_but_intent(&world.seen, step));
    }

    /// Runs until the goal is reached, retrying transient refusals as the command does.
    #[track_caller]
    pub(crate) fn run_to_goal(&mut self, world: &mut World) {
        let mut end = self.drive(world);
        while let RunOutcome::Refused(refusal) = &end
            && refusal.is_transient()
            && self.waits < self.patience
        {
            let waits = self.waits + 1;
            world.tick();
            end = self.drive(world);
            self.waits += waits;
        }
        assert_eq!(end, RunOutcome::Done, "{self:#?}\n{world:#?}");
        assert_goal_reached(world, self.goal);
    }
}

/// Starts a new run and drives it to the goal.
#[track_caller]
pub(crate) fn run_to_goal(goal: Goal, world: &mut World) -> TestDriver<World> {
    let mut plan = TestDriver::new(goal, world);
    plan.run_to_goal(world);
    plan
}

/// Asserts that the model matches the goal and no step remains.
#[track_caller]
pub(crate) fn assert_goal_reached(world: &World, goal: Goal) {
    let (seen, wanted) = (&world.seen, goal.roles());
    let is_wanted = |id: &ServerId| wanted.contains_key(id);
    assert_eq!(world.list.roles(), wanted, "the list: {world:#?}");
    assert!(is_intended(seen, goal), "the intent: {world:#?}");
    assert!(present(seen).iter().eq(wanted.keys()), "{world:#?}");
    assert!(seen.services.iter().eq(wanted.keys()), "{world:#?}");
    assert!(!goal.delete_data || seen.disks.iter().all(is_wanted));
    assert!(wanted.keys().all(|id| seen.disks.contains(id)));
    assert!(seen.leaving.is_empty(), "the note: {world:#?}");
    let kept = i32::try_from(wanted.len()).unwrap() - 1;
    assert_eq!(seen.budget, Fact::Known(Some(kept)), "{world:#?}");
    let again = next(goal, seen, &Run::default());
    assert_eq!(again, Next::Done, "{world:#?}");
}

/// Returns the first decision after `change` is applied.
pub(crate) fn first_decision(
    to: Goal,
    mut world: World,
    change: impl FnOnce(&mut Observed),
) -> Next {
    change(&mut world.seen);
    next(to, &world.seen, &Run::default())
}

#[track_caller]
pub(crate) fn refused(next: Next) -> Refusal {
    match next {
        Next::Refuse(refusal) => refusal,
        other => panic!("{other:?}"),
    }
}

#[track_caller]
pub(crate) fn waits(next: Next) -> Reason {
    match next {
        Next::Wait(reason) => reason,
        other => panic!("{other:?}"),
    }
}

/// Returns a run that is about to reconfigure, and its model.
pub(crate) fn before_the_change(from: Goal, to: Goal) -> (TestDriver<World>, World) {
    let mut world = World::new(from, id(1));
    let mut plan = TestDriver::new(to, &world);
    loop {
        match plan.decide(&world) {
            Next::Do(Step::Reconfigure { .. }) => return (plan, world),
            _ => assert_eq!(plan.advance(&mut world), None),
        }
    }
}
