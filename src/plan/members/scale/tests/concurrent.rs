//! Tests two concurrent scales with different goals.
//!
//! The other run may act between a decision and its execution. The tests apply the same
//! preconditions as production: writing the intent, stopping and removing require an unchanged
//! intent and record of leaving servers, and reconfiguring requires an unchanged list version. A
//! step is dropped if it is delayed beyond the time that servers get to persist a member list.

use std::collections::BTreeSet;

use fastrand::Rng;

use crate::ensemble::ServerId;
use crate::ensemble::observed::Intent;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::PERSIST_DELAY;
use crate::plan::members::scale::tests::driver::assert_goal_reached;
use crate::plan::members::scale::tests::driver::run_to_goal;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::invariants::is_intended;
use crate::plan::members::scale::tests::model::World;
use crate::plan::members::scale::tests::randomized::seed;
use crate::plan::members::scale::tests::without_data;
use crate::plan::refusal::Refusal;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;
use crate::sample::sample;

/// The number of random interleavings per pair of runs.
const CASES: usize = 40;

/// An upper bound on the iterations of two runs.
const TURNS: usize = 400;

/// A step that has been decided but not yet performed.
#[derive(Clone, Debug)]
struct Pending {
    step: Step,
    at: i64,
    intent: Intent,
    leaving: BTreeSet<ServerId>,
}

impl Pending {
    /// Returns whether production would still perform the step.
    fn is_fresh(&self, world: &World) -> bool {
        let same = self.intent == world.seen.intent && self.leaving == world.seen.leaving;
        let compared = matches!(
            self.step,
            Step::Intend { .. } | Step::Stop { .. } | Step::Remove { .. }
        );
        world.clock - self.at < PERSIST_DELAY && (same || !compared)
    }
}

#[derive(Clone, Debug)]
struct Runner {
    plan: TestDriver<World>,
    pending: Option<Pending>,
    end: Option<RunOutcome>,
    /// The number of transient refusals so far.
    refused: usize,
}

impl Runner {
    fn new(goal: Goal, world: &World) -> Self {
        Self {
            plan: TestDriver::new(goal, world),
            pending: None,
            end: None,
            refused: 0,
        }
    }

    /// Performs the pending step, or else decides the next one. Returns whether a step was
    /// performed.
    fn turn(&mut self, world: &mut World) -> bool {
        if self.end.is_some() {
            return false;
        }
        if let Some(pending) = self.pending.take() {
            return self.perform(pending, world);
        }
        match self.plan.decide(world) {
            Next::Do(step) => self.pending = Some(pending(step, world)),
            Next::Wait(_) => world.tick(),
            Next::Refuse(refusal) if refusal.is_transient() && self.refused < 20 => {
                self.refused += 1;
                world.tick();
            }
            Next::Refuse(refusal) => self.end = Some(RunOutcome::Refused(refusal)),
            Next::Done => self.end = Some(RunOutcome::Done),
        }
        false
    }

    fn perform(&mut self, pending: Pending, world: &mut World) -> bool {
        let fresh = pending.is_fresh(world);
        if fresh {
            let step = pending.step;
            self.still_holds(world, &step);
            self.plan.perform(world, step);
        }
        fresh
    }

    /// Asserts that a step guarded by preconditions is still safe when it is performed.
    fn still_holds(&self, world: &World, step: &Step) {
        let stale = matches!(step, Step::Reconfigure { version, .. } if world.list.version != Some(*version));
        let strict = matches!(
            step,
            Step::Reconfigure { .. } | Step::Stop { .. } | Step::Remove { .. }
        );
        if strict && !stale {
            self.plan.check_but_intent(world, step);
        }
    }
}

fn pending(step: Step, world: &World) -> Pending {
    Pending {
        step,
        at: world.clock,
        intent: world.seen.intent.clone(),
        leaving: world.seen.leaving.clone(),
    }
}

/// Two concurrent runs on one model.
struct Race {
    world: World,
    runners: [Runner; 2],
    /// Whether a step was performed after the other run reported completion.
    late: bool,
}

impl Race {
    fn new(from: Goal, goals: [Goal; 2]) -> Self {
        let world = World::new(from, id(from.voters.get()));
        let runners = goals.map(|goal| Runner::new(goal, &world));
        Self {
            world,
            runners,
            late: false,
        }
    }

    fn turn(&mut self, which: usize) {
        let before = self.runners[1 - which].end.clone();
        let did = self.runners[which].turn(&mut self.world);
        let own = is_intended(&self.world.seen, self.runners[which].plan.goal);
        self.late |= did && before == Some(RunOutcome::Done) && !own;
    }

    /// Advances the runs in `order`, and then alternately.
    fn run(&mut self, order: impl Iterator<Item = usize>) {
        for which in order.chain([0, 1].into_iter().cycle()).take(TURNS) {
            self.turn(which);
            if self.runners.iter().all(|runner| runner.end.is_some()) {
                return self.check();
            }
        }
        panic!("no end: {:#?}", self.runners);
    }

    /// Asserts that the run whose goal is in the intent reached it, and that the other finished
    /// earlier or was superseded.
    fn check(&mut self) {
        let [first, second] = &self.runners;
        let (winner, loser) = if is_intended(&self.world.seen, first.plan.goal) {
            (first, second)
        } else {
            (second, first)
        };
        let told = format!("{:#?}", self.runners);
        assert_eq!(winner.end, Some(RunOutcome::Done), "{told}");
        let superseded =
            |end| matches!(end, &Some(RunOutcome::Refused(Refusal::Superseded { .. })));
        assert!(
            loser.end == Some(RunOutcome::Done) || superseded(&loser.end),
            "{told}"
        );
        if self.late {
            drop(run_to_goal(winner.plan.goal, &mut self.world));
        } else {
            assert_goal_reached(&self.world, winner.plan.goal);
        }
    }
}

/// Returns the initial size and the two goals of each race.
fn races() -> Vec<(Goal, [Goal; 2])> {
    let sizes = [(1, 0), (3, 0), (3, 1), (5, 0)].map(|(voters, more)| goal(voters, more));
    let mut races = Vec::new();
    for from in sizes {
        for one in sizes {
            let others = sizes.into_iter().filter(|it| it.roles() != one.roles());
            races.extend(others.map(|other| (from, [one, without_data(other)])));
        }
    }
    races
}

/// Interleaves the runs in blocks: an optional early observation by the second, then the first, the
/// second, and the first again.
#[test]
fn the_later_of_two_concurrent_goals_wins() {
    let (mut cases, mut late) = (0, 0);
    for (from, goals) in races() {
        for (some, more) in (0..24).flat_map(|some| (1..24).map(move |more| (some, more))) {
            // Adjacent cases are similar, so sample them.
            if (some + more + cases) % 11 == 0 {
                let blocks = [(1, cases % 2), (0, some), (1, more), (0, 1 + cases % 5)];
                let order = blocks
                    .into_iter()
                    .flat_map(|(which, times)| vec![which; times]);
                let mut race = Race::new(from, goals);
                race.run(order);
                late += usize::from(race.late);
                cases += 1;
            }
        }
    }
    println!("{cases} orders of two runs, {late} with a step that came too late");
}

#[test]
fn one_of_two_goals_wins_in_any_interleaving() {
    println!("PLAN_SEED={}", seed());
    let mut cases = 0;
    let mut dice = Rng::with_seed(seed());
    for (from, goals) in races() {
        for _ in sample(5, 0..CASES) {
            let mut race = Race::new(from, goals);
            race.world.dice = Some(dice.clone());
            let mut blocks: Vec<(usize, u8)> = vec![(0, dice.u8(..8))];
            blocks.extend((1..16).map(|block| (block % 2, 1 + dice.u8(..9))));
            let turns = |(which, times): &(usize, u8)| vec![*which; usize::from(*times)];
            let order: Vec<usize> = blocks.iter().flat_map(turns).collect();
            race.run(order.into_iter());
            cases += 1;
        }
    }
    println!("{cases} orders of two runs by chance");
}

/// The first run's step is delayed until the second, which observed earlier, has finished. The
/// second must not have stopped a server that this step adds to the list.
#[test]
fn a_pending_step_finishes_before_any_server_stops() {
    let mut race = Race::new(goal(3, 0), [goal(5, 0), goal(3, 0)]);
    let order = [(0, 6), (1, 1), (0, 2), (1, 6), (0, 1)];
    race.run(
        order
            .into_iter()
            .flat_map(|(which, times)| vec![which; times]),
    );
}

/// The second run finds its goal already stored by an interrupted run.
#[test]
fn a_goal_that_was_found_is_superseded_too() {
    let (up, down) = (goal(5, 0), goal(1, 0));
    let mut world = World::new(goal(3, 0), id(1));
    world.intend(up);
    let mut found = TestDriver::new(up, &world);
    found.decide(&world);
    TestDriver::new(down, &world).until(&mut world, |step| matches!(step, Step::Intend { .. }));
    let superseded = Refusal::Superseded {
        voters: 1,
        observers: 0,
    };
    assert_eq!(found.decide(&world), Next::Refuse(superseded));
}
