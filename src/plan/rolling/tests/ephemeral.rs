//! Tests that a pod of an ephemeral ensemble is deleted only while a majority without it has the
//! data.

use crate::ensemble::Ensemble;
use crate::ensemble::intent::Storage;
use crate::ensemble::observed;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Probe;
use crate::plan::members::scale::tests::driver::refused;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::ids;
use crate::plan::members::scale::tests::sizes;
use crate::plan::rolling::tests::driver::first_decision;
use crate::plan::rolling::tests::driver::run_to_goal;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::StartupFailure;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::restart;
use crate::plan::rolling::tests::request::restart_of;
use crate::plan::rolling::tests::request::update_to;
use crate::plan::rolling::tests::rules::old;
use crate::plan::rolling::tests::rules::restarts;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

fn ephemeral(mut world: World) -> World {
    let intent = Ensemble {
        storage: Storage::Ephemeral,
        ..world.intent().clone()
    };
    world.seen.intent = Intent::Known(Box::new(intent));
    world
}

#[test]
fn one_or_two_voters_are_not_restarted() {
    for (voters, text) in [
        (
            1,
            "without server 1 there would be no majority in sync: 0 of 1 voters would be in sync, a majority is 1",
        ),
        (
            2,
            "without server 1 there would be no majority in sync: 1 of 2 voters would be in sync, a majority is 2",
        ),
    ] {
        let world = ephemeral(World::new(goal(voters, 1), id(1)));
        for order in [restart(), update_to(NEWER, &world)] {
            let refusal = refused(first_decision(&order, &world, |_| {}));
            assert_eq!(refusal.to_string(), text);
        }
        let observer = restart_of(&[voters + 1]);
        run_to_goal(&observer, &mut world.clone());
    }
}

/// If no server restarts, it does not matter where the data is.
#[test]
fn a_single_server_accepts_updates_without_a_restart() {
    let mut world = ephemeral(World::new(goal(1, 0), id(1)));
    let desired = Ensemble {
        network_policy: true,
        ..world.intent().clone()
    };
    run_to_goal(&Request::Update(Box::new(desired)), &mut world);
}

/// Covers a server that was down at the start and is serving now.
#[test]
fn a_resumed_restart_of_two_voters_is_refused() {
    let size = goal(2, 0);
    let mut world = ephemeral(World::with_state(size, None, &ids(&[1]), &ids(&[1, 2])));
    let mut plan = TestDriver::new(restart(), &world);
    plan.run.acted = true;
    world.recover();
    world.tick();
    assert!(matches!(plan.drive(&mut world), RunOutcome::Refused(_)));
}

#[test]
fn three_or_more_voters_are_restarted() {
    for size in sizes(5, 1).filter(|size| 3 <= size.voters.get()) {
        let mut world = ephemeral(World::new(size, id(2)));
        run_to_goal(&restart(), &mut world);
        run_to_goal(&update_to(NEWER, &world), &mut world);
    }
}

/// No server serves, and all of them may have the data.
#[test]
fn in_an_outage_pods_stay() {
    let mut world = ephemeral(old(3, 0));
    world.depose(100);
    let before = world.servers.clone();
    let end = TestDriver::new(restart(), &world).drive(&mut world);
    assert!(matches!(end, RunOutcome::Stuck(_)), "{end:?}");
    assert!(
        before
            .values()
            .zip(world.servers.values())
            .all(|(was, is)| was.pod == is.pod)
    );
}

/// A container that never ran has written nothing.
#[test]
fn pods_that_never_ran_are_recreated() {
    let mut world = ephemeral(World::new(goal(3, 0), id(1)));
    let nowhere = "zookeeper:nowhere";
    world
        .servers
        .values_mut()
        .for_each(|server| server.set_image(nowhere));
    world.bad = Some(StartupFailure::Image(nowhere.to_owned()));
    world.rest();
    run_to_goal(&update_to(NEWER, &world), &mut world);
}

/// A terminated container may have written data.
#[test]
fn pods_that_ran_once_stay() {
    let mut world = ephemeral(old(3, 0));
    world.depose(100);
    let run = Run {
        elapsed: 99,
        leaderless: Some(0),
        ..Run::default()
    };
    let after = |last_end: Option<observed::ContainerExit>| {
        let mut seen = world.seen.clone();
        let member = seen.members.get_mut(&id(3)).unwrap();
        let pod = member.pod.as_mut().unwrap();
        (pod.running, pod.last_end) = (false, last_end);
        member.probe = Probe::NotAsked;
        restart().next(&world.changes_of(&restart()), &seen, &run)
    };
    assert_eq!(after(None), restarts(3, false, false));
    let ended = observed::ContainerExit {
        reason: "Error".to_owned(),
        code: 137,
        message: String::new(),
    };
    assert!(matches!(after(Some(ended)), Next::Wait(_)));
}
