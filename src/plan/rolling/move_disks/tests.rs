//! Tests a move from every initial state, and together with other changes. The shared tests of
//! `rolling` interrupt it and inject faults.

use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::rolling::tests::driver::run_to_goal;
use crate::plan::rolling::tests::initial_states::for_each_initial_state;
use crate::plan::rolling::tests::model::IMAGE;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::StartupFailure;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::move_with;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

fn new_disks(world: &World) -> usize {
    world.servers.values().filter(|it| it.disk.uid != 1).count()
}

#[test]
fn only_a_complete_ensemble_of_three_or_more_voters_moves() {
    for_each_initial_state(4, 23, |start| {
        let mut world = start.world();
        let mut plan = TestDriver::new(move_with(NEWER, &world), &world);
        let end = plan.drive(&mut world);
        if start.down.is_empty() && start.leader.is_some() && 3 <= start.size.voters.get() {
            assert_eq!(
                (end, new_disks(&world)),
                (RunOutcome::Done, world.servers.len())
            );
        } else {
            assert!(matches!(end, RunOutcome::Refused(_)), "{start:?}: {end:?}");
            let mut voters = start.size.voters.ids();
            assert!(
                voters.all(|id| world.servers[&id].disk.uid == 1),
                "{start:?}"
            );
        }
    });
}

#[test]
fn a_bad_image_costs_no_disk_and_a_failed_server_only_its_own() {
    for (image, bad, lost) in [
        (NEWER, StartupFailure::Image(NEWER.to_owned()), 0),
        (IMAGE, StartupFailure::Next(id(2)), 1),
    ] {
        let mut world = World::new(goal(5, 0), id(1));
        world.bad = Some(bad);
        for _ in 0..2 {
            let mut plan = TestDriver::new(move_with(image, &world), &world);
            assert_ne!(plan.drive(&mut world), RunOutcome::Done);
            assert_eq!(new_disks(&world), lost);
        }
    }
}

/// Without its annotation, a disk cannot be told from one that a failed move has created.
#[test]
fn a_server_that_fails_on_an_unmarked_disk_costs_only_that_disk() {
    let mut world = World::new(goal(5, 0), id(1));
    for server in world.servers.values_mut() {
        server.disk.marked = false;
    }
    world.bad = Some(StartupFailure::Next(id(2)));
    world.observe();
    for _ in 0..2 {
        let mut plan = TestDriver::new(move_with(NEWER, &world), &world);
        assert_ne!(plan.drive(&mut world), RunOutcome::Done);
        assert_eq!(new_disks(&world), 1);
        assert_ne!(world.servers[&id(2)].disk.uid, 1);
    }
}

#[test]
fn a_terminating_claim_goes_first_even_if_its_server_leads() {
    let mut world = World::new(goal(3, 0), id(3));
    world.servers.get_mut(&id(3)).unwrap().disk.deleting = true;
    world.observe();
    let plan = run_to_goal(&move_with(IMAGE, &world), &mut world);
    assert_eq!(
        plan.steps[1],
        Step::Empty {
            server: id(3),
            force: false
        }
    );
}

#[test]
fn a_pod_that_its_node_does_not_stop_is_deleted_by_force() {
    let mut world = World::new(goal(3, 0), id(1));
    world.servers.get_mut(&id(3)).unwrap().disk.deleting = true;
    world.observe();
    let request = Request::Move(Box::new(world.intent().clone()));
    let forced = Step::Empty {
        server: id(3),
        force: true,
    };
    for (overdue, expected) in [
        (0, Next::Wait(Reason::Ending([id(3)].into()))),
        (60, Next::Do(forced)),
    ] {
        let mut seen = world.seen.clone();
        let pod = seen.members.get_mut(&id(3)).unwrap().pod.as_mut().unwrap();
        pod.deleting = true;
        pod.due = Some(seen.now - overdue);
        let next = request.next(&world.changes_of(&request), &seen, &Run::default());
        assert_eq!(next, expected);
    }
}
