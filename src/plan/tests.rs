//! The test driver, which runs a planner against a model and checks the invariants of each step.

use std::fmt::Debug;

use crate::ensemble::Observed;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// A simulated ensemble, with the planner and the invariants that are tested on it.
pub(crate) trait Model: Debug + Sized {
    type Goal: Clone + Debug;
    /// The state that one run keeps for the planner's input and the invariants.
    type State: Clone + Debug;

    /// An upper bound on the steps and waits of any plan, even in a slow model.
    const TURNS: usize;

    /// Returns the state of a new run, and how many consecutive waits it tolerates.
    fn begin_run(&self, goal: &Self::Goal) -> (Self::State, usize);

    /// Returns the observation and its time.
    fn observation(&self) -> (&Observed, i64);

    /// Calls the planner, and asserts that its step violates no invariant.
    fn checked_next(&self, driver: &mut TestDriver<Self>, elapsed: i64) -> Next;

    /// Returns false if the model rejects the step as stale.
    fn take_step(&mut self, state: &mut Self::State, step: &Step) -> bool;

    fn wait_once(&mut self);

    fn has_sufficient_budget(&self) -> bool {
        true
    }

    fn may_finish(&self, _: &TestDriver<Self>) -> bool {
        true
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RunOutcome {
    Done,
    Refused(Refusal),
    /// The run waits without making progress.
    Stuck(Reason),
}

#[derive(Clone, Debug)]
pub(crate) struct TestDriver<M: Model> {
    pub(crate) goal: M::Goal,
    pub(crate) state: M::State,
    pub(crate) run: Run,
    pub(crate) steps: Vec<Step>,
    /// The number of consecutive waits without progress, limited by `patience`.
    pub(crate) waits: usize,
    pub(crate) patience: usize,
    began: i64,
    turns: usize,
}

impl<M: Model> TestDriver<M> {
    pub(crate) fn new(goal: M::Goal, world: &M) -> Self {
        let (state, patience) = world.begin_run(&goal);
        Self {
            goal,
            state,
            run: Run::default(),
            steps: Vec::new(),
            waits: 0,
            patience,
            began: world.observation().1,
            turns: 0,
        }
    }

    /// Observes the model and calls the planner.
    pub(crate) fn decide(&mut self, world: &M) -> Next {
        let (seen, now) = world.observation();
        let elapsed = now - self.began;
        self.run.look(seen, elapsed);
        world.checked_next(self, elapsed)
    }

    #[track_caller]
    pub(crate) fn assert_holds(&self, world: &M, step: &Step, verdict: Result<(), &str>) {
        if let Err(rule) = verdict {
            let Self { goal, steps, .. } = self;
            panic!("{rule}: {step:?}\nto {goal:?} after {steps:#?}\n{world:#?}");
        }
    }

    /// Performs a step, unless the model rejects it as stale.
    pub(crate) fn perform(&mut self, world: &mut M, step: Step) {
        if world.take_step(&mut self.state, &step) {
            self.run.did(&step);
            self.steps.push(step);
        }
    }

    /// Performs one step or waits once. Asserts that a sufficient disruption budget stays
    /// sufficient.
    #[track_caller]
    pub(crate) fn advance(&mut self, world: &mut M) -> Option<RunOutcome> {
        self.turns += 1;
        assert!(self.turns < M::TURNS, "no end: {self:#?}\n{world:#?}");
        let before = world.has_sufficient_budget();
        match self.decide(world) {
            Next::Done => {
                let served = world.may_finish(self);
                assert!(served, "done before all serve: {self:#?}\n{world:#?}");
                return Some(RunOutcome::Done);
            }
            Next::Refuse(refusal) => return Some(RunOutcome::Refused(refusal)),
            Next::Wait(reason) if self.patience <= self.waits => {
                return Some(RunOutcome::Stuck(reason));
            }
            Next::Wait(_) => (self.waits, ()) = (self.waits + 1, world.wait_once()),
            Next::Do(step) => (self.waits, ()) = (0, self.perform(world, step)),
        }
        assert!(
            !before || world.has_sufficient_budget(),
            "the budget is too low: {self:#?}"
        );
        None
    }

    #[track_caller]
    pub(crate) fn drive(&mut self, world: &mut M) -> RunOutcome {
        self.waits = 0;
        loop {
            if let Some(end) = self.advance(world) {
                return end;
            }
        }
    }

    /// Runs until a step that matches `kind` has been performed.
    #[track_caller]
    pub(crate) fn until(&mut self, world: &mut M, kind: fn(&Step) -> bool) {
        while !self.steps.last().is_some_and(kind) {
            assert_eq!(self.advance(world), None, "{self:#?}");
        }
    }
}
