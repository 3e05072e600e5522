//! Tests that `--dry-run` matches a real run in which nothing fails and down servers recover by
//! themselves.

use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::plan::rolling::tests::initial_states::for_each_initial_state;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::all_requests;
use crate::plan::rolling::tests::request::update_to;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

/// Returns the steps performed if all servers recover at the first wait.
fn done(order: &Request, world: &World) -> Result<Vec<Step>, RunOutcome> {
    let mut world = world.clone();
    let mut plan = TestDriver::new(order.clone(), &world);
    loop {
        let clock = world.clock;
        match plan.advance(&mut world) {
            Some(RunOutcome::Done) => return Ok(plan.steps),
            Some(end) => return Err(end),
            None if world.clock != clock => world.recover(),
            None => {}
        }
    }
}

fn check(order: &Request, world: &World) {
    let changes = world.changes_of(order);
    let next = |seen: &_, run: &Run| order.next(&changes, seen, run);
    let foretold = simulate::plan(world.seen.clone(), Run::default(), next);
    let foretold = foretold.map_err(RunOutcome::Refused);
    let done = done(order, world).map(|steps| simulate::Plan { steps, waits: None });
    let [foretold, done] = [foretold, done].map(|it| it.map(whoever_is_elected));
    assert_eq!(foretold, done, "{order:?}: {world:#?}");
}

/// Sorts the disks that a move replaces after the leader's restart. Their order depends on an
/// election, which no dry run can predict.
fn whoever_is_elected(mut plan: simulate::Plan) -> simulate::Plan {
    let is_election = |step: &Step| matches!(step, Step::Restart { leads: true, .. });
    if let Some(at) = plan.steps.iter().position(is_election) {
        plan.steps[at..].sort_by_key(|step| match step {
            Step::Empty { server, .. } => Some(*server),
            _ => None,
        });
    }
    plan
}

#[test]
fn the_dry_run_predicts_every_plan() {
    let mut cases = 0;
    for_each_initial_state(4, 61, |start| {
        if start.leader.is_some() {
            let world = start.world();
            let orders = all_requests(&world);
            for (number, order) in orders.iter().enumerate() {
                let turn = start.number % orders.len();
                if world.servers.len() <= 2 || number == turn {
                    check(order, &world);
                    cases += 1;
                }
            }
        }
    });
    println!("{cases} plans foretold");
}

#[test]
fn the_dry_run_predicts_new_disks_and_the_seal() {
    for_each_initial_state(2, 997, |start| {
        if start.leader.is_some() {
            let mut world = start.world();
            world.seen.sealed = Fact::Known(false);
            for server in world.servers.values_mut() {
                server.disk.marked = server.pod % 2 == 0;
            }
            world.small = start.all();
            world.observe();
            for order in all_requests(&world) {
                check(&order, &world);
            }
        }
    });
}

/// Undoing an update that failed on its first server restarts only that server.
#[test]
fn the_dry_run_predicts_a_rollback() {
    let mut cases = 0;
    for_each_initial_state(4, 61, |start| {
        let mut world = start.world();
        let back = update_to(&world.intent().image.clone(), &world);
        let Request::Update(desired) = update_to(NEWER, &world) else {
            unreachable!()
        };
        world.seen.intent = Intent::Known(desired);
        for server in world.servers.values_mut() {
            NEWER.clone_into(&mut server.template.image);
        }
        let bad = start.down.first().filter(|_| start.leader.is_some());
        let Some(bad) = bad.and_then(|id| world.servers.get_mut(id)) else {
            return;
        };
        bad.made_from = bad.template.clone();
        world.observe();
        check(&back, &world);
        cases += 1;
    });
    println!("{cases} ways back foretold");
    assert!(10 < cases);
}
