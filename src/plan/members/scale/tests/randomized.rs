//! Tests scaling of larger ensembles under seeded random faults.

use fastrand::Rng;

use crate::ensemble::ServerId;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::model::World;
use crate::plan::members::scale::tests::without_data;
use crate::plan::tests::TestDriver;
use crate::sample::sample;

const CASES: u64 = 2000;

/// Returns the random seed. Set `PLAN_SEED` to run different cases.
pub(crate) fn seed() -> u64 {
    std::env::var("PLAN_SEED").map_or(1, |it| it.parse().expect("PLAN_SEED is a number"))
}

fn any_size(dice: &mut Rng) -> Goal {
    let [voters, observers, data] = [9, 4, 2].map(|sides| dice.u8(..sides));
    match goal(voters + 1, observers) {
        size if data == 0 => size,
        size => without_data(size),
    }
}

fn any_server(world: &World, dice: &mut Rng) -> ServerId {
    let members = u8::try_from(world.seen.members.len()).unwrap();
    let chosen = usize::from(dice.u8(..members));
    *world.seen.members.keys().nth(chosen).unwrap()
}

/// Injects a random fault, recovery, or change of goal.
fn event(plan: &mut TestDriver<World>, world: &mut World, dice: &mut Rng) {
    let server = any_server(world, dice);
    match dice.u8(..24) {
        0 | 1 => world.crash([server]),
        2..5 => world.recover(),
        5 => world.delete_stateful_set(server),
        6 => world.reconfigure(|_| {}),
        7 => *plan = TestDriver::new(plan.goal, world),
        8 => *plan = TestDriver::new(any_size(dice), world),
        _ => {}
    }
}

fn check(seed: u64) {
    let mut dice = Rng::with_seed(seed);
    let from = any_size(&mut dice);
    let leader = id(dice.u8(..from.voters.get()) + 1);
    let mut world = World::new(from, leader);
    world.dice = Some(dice.clone());
    let mut plan = TestDriver::new(any_size(&mut dice), &world);
    for _ in 0..dice.u8(..40) {
        event(&mut plan, &mut world, &mut dice);
        if plan.advance(&mut world).is_some() {
            plan = TestDriver::new(plan.goal, &world);
            world.tick();
        }
    }
    world.heal();
    let mut plan = TestDriver::new(plan.goal, &world);
    plan.run_to_goal(&mut world);
}

#[test]
fn random_faults_cause_no_unsafe_step_and_the_goal_is_reached() {
    let first = seed() * CASES;
    println!("{CASES} cases with PLAN_SEED={}", seed());
    for seed in sample(100, first..first + CASES) {
        let told = std::panic::catch_unwind(|| check(seed));
        assert!(told.is_ok(), "case {seed}");
    }
}
