//! Tests that a new run with no prior state resumes a plan interrupted after any step or wait.

use crate::ensemble::observed::Intent;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::plan::End;
use crate::plan::members::scale::tests::sizes;
use crate::plan::rolling::tests::order::Order;
use crate::plan::rolling::tests::order::once;
use crate::plan::rolling::tests::order::orders;
use crate::plan::rolling::tests::order::remade;
use crate::plan::rolling::tests::order::replacement;
use crate::plan::rolling::tests::order::update_to;
use crate::plan::rolling::tests::plan::Plan;
use crate::plan::rolling::tests::plan::arrive;
use crate::plan::rolling::tests::world::NEWER;
use crate::plan::rolling::tests::world::Pace;
use crate::plan::rolling::tests::world::World;

/// One configuration with no delays, and one with all of them.
pub(crate) const PACES: [Pace; 2] = [
    Pace {
        late: 0,
        ending: 0,
        starting: 0,
        ready: 0,
        election: 0,
    },
    Pace {
        late: 2,
        ending: 2,
        starting: 1,
        ready: 1,
        election: 2,
    },
];

/// Calls `look` at every intermediate state of a run.
pub(crate) fn every_moment(order: &Order, mut world: World, mut look: impl FnMut(&Plan, &World)) {
    let mut plan = Plan::new(order.clone(), &world);
    loop {
        look(&plan, &world);
        match plan.turn(&mut world) {
            None => {}
            Some(end) => return assert_eq!(end, End::Done, "{plan:#?}"),
        }
    }
}

/// Calls `each` for a sample of models and every request that is valid in them. The larger models
/// have a server in each role.
pub(crate) fn ways(mut each: impl FnMut(&Order, World)) {
    for (voters, observers) in [(1, 0), (2, 0), (3, 1), (4, 0), (5, 1)] {
        for leader in [1, voters] {
            for pace in PACES {
                let mut world = World::new(goal(voters, observers), id(leader));
                world.pace = pace;
                for order in orders(&world) {
                    each(&order, world.clone());
                }
            }
        }
    }
}

/// Asserts that, across all runs, an update restarted no server twice and a replacement deleted one
/// disk.
pub(crate) fn has_done_no_more(order: &Order, before: &World, after: &World) {
    let disks = before.servers.values().zip(after.servers.values());
    let emptied = disks.filter(|(before, after)| before.disk.uid != after.disk.uid);
    match order {
        Order::Restart(_) => assert_eq!(emptied.count(), 0),
        Order::Update(_) => {
            once(&before.servers, after);
            assert_eq!(emptied.count(), 0);
        }
        Order::Replace(goal) => {
            assert_eq!(remade(&before.servers, after), [goal.id].into());
            assert_eq!(after.servers[&goal.id].disk.uid, 2);
        }
    }
}

#[test]
fn cut_off_anywhere_it_goes_on() {
    let mut cases = 0;
    ways(|order, before| {
        every_moment(order, before.clone(), |_, world| {
            let mut world = world.clone();
            arrive(order, &mut world);
            has_done_no_more(order, &before, &world);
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
            world.show();
            let order = replacement(server);
            arrive(&order, &mut world);
            has_done_no_more(&order, &before, &world);
        }
    }
}

/// Only some servers' objects were applied.
#[test]
fn cut_off_between_two_objects() {
    let mut world = World::new(goal(5, 1), id(3));
    let order = update_to(NEWER, &world);
    let Order::Update(desired) = &order else {
        return;
    };
    world.seen.intent = Intent::Known(desired.clone());
    let before = world.clone();
    for server in [2, 5] {
        let server = world.servers.get_mut(&id(server)).unwrap();
        server.renew(1, |template| template.image.clone_from(&desired.image));
    }
    world.show();
    arrive(&order, &mut world);
    has_done_no_more(&order, &before, &world);
}
