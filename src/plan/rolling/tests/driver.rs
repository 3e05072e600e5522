//! A test driver that runs a planner against the model and checks the invariants of each step.

use crate::ensemble::Observed;
use crate::plan::members::scale::tests::driver::RunOutcome;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::tests::invariants::InvariantChecker;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::update_invariants::PendingUpdate;
use crate::plan::rolling::update::Changes;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;

/// An upper bound on the steps and waits of any plan, even in a slow model.
const TURNS: usize = 600;

#[derive(Clone, Debug)]
pub(crate) struct TestDriver {
    pub(crate) order: Request,
    pub(crate) changes: Changes,
    pub(crate) run: Run,
    pub(crate) steps: Vec<Step>,
    began: i64,
    witness: InvariantChecker,
    turns: usize,
    /// The number of consecutive waits without progress, limited by `patience`.
    waits: usize,
    pub(crate) patience: usize,
}

impl TestDriver {
    pub(crate) fn new(order: Request, world: &World) -> Self {
        let changes = world.changes_of(&order);
        Self {
            run: Run::default(),
            steps: Vec::new(),
            began: world.clock,
            witness: InvariantChecker::new(order.clone(), PendingUpdate::new(changes.clone())),
            changes,
            order,
            turns: 0,
            waits: 0,
            patience: world.patience(),
        }
    }

    /// Observes the model and calls the planner.
    #[track_caller]
    pub(crate) fn decide(&mut self, world: &World) -> Next {
        let elapsed = world.clock - self.began;
        self.run.look(&world.seen, elapsed);
        self.witness.look(&world.seen, elapsed);
        let next = self.order.next(&self.changes, &world.seen, &self.run);
        if let Next::Do(step) = &next {
            self.check(world, step);
        }
        next
    }

    /// Asserts that the step violates no invariant.
    #[track_caller]
    fn check(&self, world: &World, step: &Step) {
        if let Err(rule) = self.witness.check(&world.seen, step) {
            let Self { order, steps, .. } = self;
            panic!("{rule}: {step:?}\n{order:?} after {steps:#?}\n{world:#?}");
        }
    }

    pub(crate) fn perform(&mut self, world: &mut World, step: Step) {
        world.perform(&step);
        self.witness.did(&step);
        self.run.did(&step);
        self.steps.push(step);
    }

    /// Performs one step or waits once.
    #[track_caller]
    pub(crate) fn advance(&mut self, world: &mut World) -> Option<RunOutcome> {
        self.turns += 1;
        assert!(self.turns < TURNS, "no end: {self:#?}\n{world:#?}");
        match self.decide(world) {
            Next::Done => return Some(RunOutcome::Done),
            Next::Refuse(refusal) => return Some(RunOutcome::Refused(refusal)),
            Next::Wait(reason) if self.patience <= self.waits => {
                return Some(RunOutcome::Stuck(reason));
            }
            Next::Wait(_) => (self.waits, ()) = (self.waits + 1, world.tick()),
            Next::Do(step) => (self.waits, ()) = (0, self.perform(world, step)),
        }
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
        self.order.assert_done(world);
    }
}

/// Starts a new run and drives it to completion.
#[track_caller]
pub(crate) fn run_to_goal(order: &Request, world: &mut World) -> TestDriver {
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
