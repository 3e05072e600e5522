//! A test driver that runs the scale planner against the model, checking each step and the final
//! state.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::next;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::invariants::InvariantChecker;
use crate::plan::members::scale::tests::invariants::InvariantResult;
use crate::plan::members::scale::tests::invariants::covers;
use crate::plan::members::scale::tests::invariants::is_intended;
use crate::plan::members::scale::tests::invariants::present;
use crate::plan::members::scale::tests::model::World;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// An upper bound on the steps and waits of any plan, even in a slow model.
const TURNS: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RunOutcome {
    Done,
    Refused(Refusal),
    /// The run waits without making progress.
    Stuck(Reason),
}

#[derive(Clone, Debug)]
pub(crate) struct TestDriver {
    pub(crate) goal: Goal,
    pub(crate) run: Run,
    pub(crate) steps: Vec<Step>,
    began: i64,
    witness: InvariantChecker,
    turns: usize,
    /// The number of consecutive waits without progress, limited by `patience`.
    waits: usize,
    patience: usize,
}

impl TestDriver {
    pub(crate) fn new(goal: Goal, world: &World) -> Self {
        Self {
            goal,
            run: Run::default(),
            steps: Vec::new(),
            began: world.clock,
            witness: InvariantChecker::new(goal),
            turns: 0,
            waits: 0,
            patience: if world.dice.is_some() { 40 } else { 5 },
        }
    }

    /// Observes the model and calls the planner.
    #[track_caller]
    pub(crate) fn decide(&mut self, world: &World) -> Next {
        let elapsed = world.clock - self.began;
        self.run.look(&world.seen, elapsed);
        self.witness.look(&world.seen, elapsed);
        let next = next(&self.goal, &world.seen, &self.run);
        if let Next::Do(step) = &next {
            self.check(world, step);
        }
        next
    }

    /// Asserts that the step violates no invariant.
    #[track_caller]
    pub(crate) fn check(&self, world: &World, step: &Step) {
        self.holds(world, step, self.witness.check(&world.seen, step));
    }

    /// Like `check`, but allows the intent to hold another run's goal.
    #[track_caller]
    pub(crate) fn check_but_intent(&self, world: &World, step: &Step) {
        self.holds(
            world,
            step,
            self.witness.check_but_intent(&world.seen, step),
        );
    }

    #[track_caller]
    fn holds(&self, world: &World, step: &Step, verdict: InvariantResult) {
        if let Err(rule) = verdict {
            let Self { goal, steps, .. } = self;
            panic!("{rule}: {step:?}\nto {goal:?} after {steps:#?}\n{world:#?}");
        }
    }

    /// Performs a step, unless the model rejects it as stale.
    pub(crate) fn perform(&mut self, world: &mut World, step: Step) {
        if world.perform(&step) {
            self.witness.did(&step);
            self.run.did(&step);
            self.steps.push(step);
        }
    }

    /// Performs one step or waits once. Asserts that a sufficient disruption budget stays
    /// sufficient.
    #[track_caller]
    pub(crate) fn advance(&mut self, world: &mut World) -> Option<RunOutcome> {
        self.turns += 1;
        assert!(self.turns < TURNS, "no end: {self:#?}\n{world:#?}");
        let covered = |world: &World| covers(&world.seen, present(&world.seen).len());
        let before = covered(world);
        match self.decide(world) {
            Next::Done => {
                let served = self.steps.is_empty() || self.witness.is_served(&world.seen);
                assert!(served, "done before all serve: {self:#?}\n{world:#?}");
                return Some(RunOutcome::Done);
            }
            Next::Refuse(refusal) => return Some(RunOutcome::Refused(refusal)),
            Next::Wait(reason) if self.patience <= self.waits => {
                return Some(RunOutcome::Stuck(reason));
            }
            Next::Wait(_) => (self.waits, ()) = (self.waits + 1, world.tick()),
            Next::Do(step) => (self.waits, ()) = (0, self.perform(world, step)),
        }
        assert!(
            !before || covered(world),
            "the budget is too low: {self:#?}"
        );
        None
    }

    #[track_caller]
    pub(crate) fn drive(&mut self, world: &mut World) -> RunOutcome {
        self.waits = 0;
        loop {
            if let Some(end) = self.advance(world) {
                return end;
            }
        }
    }

    /// Runs until a step that matches `kind` has been performed.
    #[track_caller]
    pub(crate) fn until(&mut self, world: &mut World, kind: fn(&Step) -> bool) {
        while !self.steps.last().is_some_and(kind) {
            assert_eq!(self.advance(world), None, "{self:#?}");
        }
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
pub(crate) fn run_to_goal(goal: Goal, world: &mut World) -> TestDriver {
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
    let again = next(&goal, seen, &Run::default());
    assert_eq!(again, Next::Done, "{world:#?}");
}

/// Returns the first decision after `change` is applied.
pub(crate) fn first_decision(
    to: Goal,
    mut world: World,
    change: impl FnOnce(&mut Observed),
) -> Next {
    change(&mut world.seen);
    next(&to, &world.seen, &Run::default())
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
pub(crate) fn before_the_change(from: Goal, to: Goal) -> (TestDriver, World) {
    let mut world = World::new(from, id(1));
    let mut plan = TestDriver::new(to, &world);
    loop {
        match plan.decide(&world) {
            Next::Do(Step::Reconfigure { .. }) => return (plan, world),
            _ => assert_eq!(plan.advance(&mut world), None),
        }
    }
}
