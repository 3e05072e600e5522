//! Tests rollouts of larger ensembles under seeded random faults.

use fastrand::Rng;

use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::randomized::seed;
use crate::plan::rolling::tests::model::StartupFailure;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::model_server::PodPhase;
use crate::plan::rolling::tests::model_server::Server;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::all_requests;
use crate::plan::tests::TestDriver;

const CASES: u64 = 200;

/// Returns a slow model of up to nine voters and three observers, with some outdated pods and new
/// disks.
fn any_world(dice: &mut Rng) -> World {
    let size = goal(1 + dice.u8(..9), dice.u8(..4));
    let mut world = World::new(size, id(1 + dice.u8(..size.voters.get())));
    world.dice = Some(dice.clone());
    world.seen.sealed = Fact::Known(dice.u8(..4) != 0);
    world.pace.late = dice.u8(..3);
    world.pace.ending = dice.u8(..3);
    world.pace.election = dice.u8(..3);
    for server in world.servers.values_mut() {
        server.made_from.mark = dice.u8(..3).min(1);
        server.disk.marked = dice.u8(..5) != 0;
    }
    world.observe();
    world
}

fn any_server(world: &World, dice: &mut Rng) -> ServerId {
    let all = u8::try_from(world.servers.len()).unwrap();
    let chosen = usize::from(dice.u8(..all));
    *world.servers.keys().nth(chosen).unwrap()
}

fn any_order(world: &World, dice: &mut Rng) -> Request {
    let mut orders = all_requests(world);
    let which = dice.u8(..u8::try_from(orders.len()).unwrap());
    orders.swap_remove(usize::from(which))
}

/// Injects a random fault, recovery, or change of goal.
fn event(plan: &mut TestDriver<World>, world: &mut World, dice: &mut Rng) {
    let server = any_server(world, dice);
    match dice.u8(..32) {
        0..3 => world.crash([server]),
        3..6 => world.recover(),
        6 => world.lead(server),
        7 => world.depose(dice.u8(..9)),
        8 => world.bad = Some(StartupFailure::Next(server)),
        9 => world.mute.extend([server]),
        10 => *plan = TestDriver::new(plan.goal.clone(), world),
        11 => *plan = TestDriver::new(any_order(world, dice), world),
        _ => {}
    }
    world.observe();
}

fn check(seed: u64) {
    let mut dice = Rng::with_seed(seed);
    let mut world = any_world(&mut dice);
    let mut plan = TestDriver::new(any_order(&world, &mut dice), &world);
    for _ in 0..dice.u8(..50) {
        event(&mut plan, &mut world, &mut dice);
        if plan.advance(&mut world).is_some() {
            plan = TestDriver::new(plan.goal.clone(), &world);
            world.tick();
        }
    }
    world.recover();
    // Other changes are refused until the pod of an abandoned replacement has stopped.
    let is_going = |it: &Server| it.disk.deleting && matches!(it.life, PodPhase::Ending(_));
    while world.servers.values().any(is_going) {
        world.tick();
    }
    let mut plan = TestDriver::new(plan.goal.clone(), &world);
    plan.run_to_goal(&mut world);
}

#[test]
fn random_faults_cause_no_unsafe_step_and_the_change_finishes() {
    let first = seed() * CASES;
    println!("{CASES} cases with PLAN_SEED={}", seed());
    for seed in first..first + CASES {
        let told = std::panic::catch_unwind(|| check(seed));
        assert!(told.is_ok(), "case {seed}");
    }
}
