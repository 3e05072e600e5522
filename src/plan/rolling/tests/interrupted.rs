//! Tests that a new run with no prior state resumes a plan interrupted after any step or wait.

use crate::ensemble::observed::Intent;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::sizes;
use crate::plan::rolling::tests::driver::run_to_goal;
use crate::plan::rolling::tests::model::Delays;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::all_requests;
use crate::plan::rolling::tests::request::assert_recreated_at_most_once;
use crate::plan::rolling::tests::request::recreated;
use crate::plan::rolling::tests::request::replacement;
use crate::plan::rolling::tests::request::update_to;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

/// One configuration with no delays, and one with all of them.
pub(crate) const PACES: [Delays; 2] = [
    Delays {
        late: 0,
        ending: 0,
        starting: 0,
        ready: 0,
        election: 0,
    },
    Delays {
        late: 2,
        ending: 2,
        starting: 1,
        ready: 1,
        election: 2,
    },
];

/// Calls `look` at every intermediate state of a run.
pub(crate) fn every_moment(
    order: &Request,
    mut world: World,
    mut look: impl FnMut(&TestDriver<World>, &World),
) {
    let mut plan = TestDriver::new(order.clone(), &world);
    loop {
        look(&plan, &world);
        match plan.advance(&mut world) {
            None => {}
            Some(end) => return assert_eq!(end, RunOutcome::Done, "{plan:#?}"),
        }
    }
}

/// Calls `each` for a sample of models and every request that is valid in them. The larger models
/// have a server in each role.
pub(crate) fn for_each_scenario(mut each: impl FnMut(&Request, World)) {
    for (voters, observers) in [(1, 0), (2, 0), (3, 1), (4, 0), (5, 1)] {
        for leader in [1, voters] {
            for pace in PACES {
                let mut world = World::new(goal(voters, observers), id(leader));
                world.pace = pace;
                for order in all_requests(&world) {
                    each(&order, world.clone());
                }
            }
        }
    }
}

/// Asserts that, across all runs, an update restarted no server twice and a replacement deleted one
/// disk.
pub(crate) fn assert_no_repeats(order: &Request, before: &World, after: &World) {
    let disks = before.servers.values().zip(after.servers.values());
    let emptied = disks.filter(|(before, after)| before.disk.uid != after.disk.uid);
    match order {
        Request::Restart(_) => assert_eq!(emptied.count(), 0),
        Request::Update(_) => {
            assert_recreated_at_most_once(&before.servers, after);
            assert_eq!(emptied.count(), 0);
        }
        Request::Move(_) => {
            assert_recreated_at_most_once(&before.servers, after);
            assert!(after.servers.values().all(|it| it.disk.uid == 2));
        }
        Request::Replace(goal) => {
            assert_eq!(recreated(&before.servers, after), [goal.id].into());
            assert_eq!(after.servers[&goal.id].disk.uid, 2);
        }
    }
}

#[test]
fn an_interrupted_change_resumes_without_repeats() {
    let mut cases = 0;
    for_each_scenario(|order, before| {
        every_moment(order, before.clone(), |_, world| {
            let mut world = world.clone();
            run_to_goal(order, &mut world);
            assert_no_repeats(order, &before, &world);
            cases += 1;
        });
    });
    println!("{cases} plans cut off");
}

/// Interrupts a replacement between deleting the claim and the pod. The claim remains as long as
/// the pod does.
#[test]
fn cut_off_in_the_middle_of_a_step() {
    for size in sizes(5, 1).filter(|size| 3 <= size.voters.get()) {
        for server in size.roles().into_keys() {
            let mut world = World::new(size, id(2));
            let before = world.clone();
            world.servers.get_mut(&server).unwrap().disk.deleting = true;
            world.observe();
            let order = replacement(server);
            run_to_goal(&order, &mut world);
            assert_no_repeats(&order, &before, &world);
        }
    }
}

/// Only some servers' objects were applied.
#[test]
fn cut_off_between_two_objects() {
    let mut world = World::new(goal(5, 1), id(3));
    let order = update_to(NEWER, &world);
    let Request::Update(desired) = &order else {
        unreachable!()
    };
    world.seen.intent = Intent::Known(desired.clone());
    let before = world.clone();
    for server in [2, 5] {
        let server = world.servers.get_mut(&id(server)).unwrap();
        server.renew(1, |template| template.image.clone_from(&desired.image));
    }
    world.observe();
    run_to_goal(&order, &mut world);
    assert_no_repeats(&order, &before, &world);
}
