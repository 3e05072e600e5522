//! Tests that a rollout stops at the first server that fails to start while the others keep
//! serving, and that another update can fix it.

use crate::ensemble::ServerId;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::sizes;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::tests::driver::run_to_goal;
use crate::plan::rolling::tests::model::IMAGE;
use crate::plan::rolling::tests::model::StartupFailure;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::quorum_queries::missing;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::recreated;
use crate::plan::rolling::tests::request::restart;
use crate::plan::rolling::tests::request::update_to;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

/// An image that does not exist.
const NOWHERE: &str = "zookeeper:nowhere";

fn everywhere(mut each: impl FnMut(Goal, ServerId)) {
    for size in sizes(5, 2) {
        for leader in size.voters.ids() {
            each(size, leader);
        }
    }
}

/// Runs the request and returns the one server that gets stuck.
#[track_caller]
fn stuck_alone(order: Request, world: &mut World) -> ServerId {
    let end = TestDriver::new(order, world).drive(world);
    let RunOutcome::Refused(Refusal::Stuck(stuck)) = &end else {
        panic!("{end:?}: {world:#?}");
    };
    let [(id, _)] = stuck[..] else {
        panic!("{stuck:?}");
    };
    id
}

/// Like `stuck_alone`, and asserts that the others are serving if the ensemble tolerates a failure.
#[track_caller]
fn stuck(order: Request, world: &mut World) -> ServerId {
    let id = stuck_alone(order, world);
    if 3 <= world.intent().replicas.get() {
        assert!(world.leader.is_some(), "{world:#?}");
        assert_eq!(missing(&world.seen), [id].into(), "{world:#?}");
    }
    id
}

#[test]
fn an_image_that_is_not_there_costs_one_server_and_going_back_restarts_that_one() {
    everywhere(|size, leader| {
        let mut world = World::new(size, leader);
        let before = world.servers.clone();
        world.bad = Some(StartupFailure::Image(NOWHERE.to_owned()));
        let id = stuck(update_to(NOWHERE, &world), &mut world);
        assert_eq!(recreated(&before, &world), [id].into(), "{world:#?}");
        let before = world.servers.clone();
        run_to_goal(&update_to(IMAGE, &world), &mut world);
        assert_eq!(recreated(&before, &world), [id].into(), "{world:#?}");
    });
}

/// Whichever server fails, earlier ones are serving and later ones are untouched. The rollout
/// resumes after a fix.
#[test]
fn a_server_that_does_not_come_back_ends_it() {
    everywhere(|size, leader| {
        for bad in size.roles().into_keys() {
            let mut world = World::new(size, leader);
            let before = world.servers.clone();
            world.bad = Some(StartupFailure::Next(bad));
            assert_eq!(stuck(restart(), &mut world), bad);
            let gone = recreated(&before, &world);
            let first = size
                .roles()
                .into_keys()
                .filter(|id| *id <= bad || bad == leader);
            let expected = first.filter(|id| *id != leader || bad == leader);
            if 3 <= size.voters.get() {
                assert!(gone.into_iter().eq(expected), "{world:#?}");
            }
            world.recover();
            run_to_goal(&restart(), &mut world);
        }
    });
}

/// Two servers cannot start, and the last only lacks a quorum. The run stops at the first and
/// leaves the last untouched.
#[test]
fn servers_that_only_lack_a_quorum_are_not_restarted() {
    for size in sizes(5, 0).filter(|size| 3 <= size.voters.get()) {
        let mut world = World::new(size, size.voters.ids().last().unwrap());
        let broken: Vec<ServerId> = size.voters.ids().take(size.voters.quorum()).collect();
        for id in &broken {
            world.servers.get_mut(id).unwrap().set_image(NOWHERE);
        }
        world.bad = Some(StartupFailure::Image(NOWHERE.to_owned()));
        world.rest();
        assert_eq!(world.leader, None);
        let before = world.servers.clone();
        let id = stuck_alone(restart(), &mut world);
        assert_eq!(id, broken[0]);
        assert_eq!(recreated(&before, &world), [id].into(), "{world:#?}");
    }
}

/// An image update works even when every server is permanently down.
#[test]
fn an_update_repairs_a_total_outage() {
    for size in sizes(5, 2) {
        let mut world = World::new(size, size.voters.ids().next().unwrap());
        world
            .servers
            .values_mut()
            .for_each(|server| server.set_image(NOWHERE));
        world.bad = Some(StartupFailure::Image(NOWHERE.to_owned()));
        world.rest();
        assert_eq!(world.leader, None);
        let before = world.servers.clone();
        run_to_goal(&update_to(IMAGE, &world), &mut world);
        assert_eq!(recreated(&before, &world).len(), size.roles().len());
    }
}

/// Servers that were already broken are restarted first, while the others keep serving.
#[test]
fn a_broken_server_restarts_first() {
    for size in sizes(5, 2).filter(|size| 3 <= size.voters.get()) {
        for broken in size.roles().into_keys() {
            let mut world = World::new(size, size.voters.ids().last().unwrap());
            world.servers.get_mut(&broken).unwrap().set_image(NOWHERE);
            world.bad = Some(StartupFailure::Image(NOWHERE.to_owned()));
            world.rest();
            let plan = run_to_goal(&update_to("zookeeper:3.9.6", &world), &mut world);
            let Step::Restart { server, serves, .. } = &plan.steps[2] else {
                panic!("{plan:#?}");
            };
            assert_eq!((*server, *serves), (broken, false));
        }
    }
}
