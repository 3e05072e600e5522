//! Tests the preconditions, refusal messages and template marking of a restart.

use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture::response_mut;
use crate::plan::members::scale::tests::driver::refused;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::ids;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::tests::driver::first_decision;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::restart;
use crate::plan::rolling::tests::request::restart_of;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

fn world(voters: u8, observers: u8) -> World {
    World::new(goal(voters, observers), id(1))
}

fn mark(numbers: &[u8]) -> Next {
    let servers = ids(numbers);
    Next::Do(Step::Mark { servers })
}

#[test]
fn an_incomplete_observation_is_refused() {
    let refusal =
        |change: fn(&mut Observed)| refused(first_decision(&restart(), &world(3, 0), change));
    let unseen = refusal(|seen| seen.missing_rights = vec![Permission::new("list", "pods")]);
    assert!(matches!(unseen, Refusal::Unseen(_)));
    let by_hand = refusal(|seen| seen.intent = Intent::Absent);
    assert!(matches!(by_hand, Refusal::Unreadable(_)));
}

#[test]
fn only_servers_that_are_there_are_restarted() {
    let refusal = refused(first_decision(
        &restart_of(&[2, 5, 7]),
        &world(3, 1),
        |_| {},
    ));
    assert_eq!(refusal.to_string(), "it has no servers 5 and 7");
    let gone = first_decision(&restart_of(&[2]), &world(3, 0), |seen| {
        seen.members.get_mut(&id(2)).unwrap().workload = None;
    });
    assert_eq!(refused(gone).to_string(), "it has no server 2");
    let none = first_decision(&restart(), &world(3, 0), |seen| seen.members.clear());
    assert_eq!(refused(none), Refusal::NoServer(ids(&[])));
}

/// A member can have an id but no StatefulSet.
#[test]
fn all_are_those_that_have_a_stateful_set() {
    let next = first_decision(&restart(), &world(3, 0), |seen| {
        let stray = Member::new(id(9));
        seen.members.insert(id(9), stray);
    });
    assert_eq!(next, mark(&[1, 2, 3]));
}

#[test]
fn nothing_begins_while_members_change() {
    let text = "a membership change is not finished";
    let leaving = first_decision(&restart(), &world(3, 0), |seen| seen.leaving = ids(&[4]));
    assert_eq!(refused(leaving).to_string(), text);
    let grows = first_decision(&restart(), &world(3, 0), |seen| {
        if let Intent::Known(intent) = &mut seen.intent {
            intent.observers = 1;
        }
    });
    assert_eq!(refused(grows).to_string(), text);
}

#[test]
fn nothing_begins_without_one_leader() {
    let two = first_decision(&restart(), &world(3, 0), |seen| {
        response_mut(seen.members.get_mut(&id(3)).unwrap()).mode = Mode::Leader;
    });
    let text = "the ensemble has no quorum: servers 1 and 3 both claim to be the leader";
    assert_eq!(refused(two).to_string(), text);
}

#[test]
fn nothing_begins_while_an_address_is_another() {
    let moved = first_decision(&restart(), &world(3, 0), |seen| {
        seen.members.get_mut(&id(2)).unwrap().address = Some("10.9.9.9".to_owned());
    });
    let text = "the member list has a different address for server 2 than its Service";
    assert_eq!(refused(moved).to_string(), text);
}

#[test]
fn no_healthy_server_restarts_while_another_is_down() {
    let mut world = world(5, 1);
    world.crash(ids(&[2, 6]));
    let beside = refused(first_decision(&restart_of(&[1, 2]), &world, |_| {}));
    assert_eq!(
        beside.to_string(),
        "server 6 is not in sync, so no other server may be taken down: 4 of 5 voters are in sync, a majority is 3, 1 more may be lost"
    );
    assert!(beside.is_transient());
    assert_eq!(
        first_decision(&restart_of(&[2]), &world, |_| {}),
        mark(&[2])
    );
    assert_eq!(
        first_decision(&restart_of(&[2, 6]), &world, |_| {}),
        mark(&[2, 6])
    );
}

#[test]
fn the_seal_comes_first_and_with_a_quorum() {
    let unsealed = |seen: &mut Observed| seen.sealed = Fact::Known(false);
    let world = world(3, 0);
    assert_eq!(
        first_decision(&restart(), &world, unsealed),
        Next::Do(Step::Seal)
    );
    let unknown = |seen: &mut Observed| seen.sealed = Fact::Unknown;
    assert_eq!(
        first_decision(&restart(), &world, unknown),
        mark(&[1, 2, 3])
    );
    let mut down = world.clone();
    down.crash(ids(&[1, 2, 3]));
    assert_eq!(
        first_decision(&restart(), &down, unsealed),
        mark(&[1, 2, 3])
    );
}

/// An interrupted restart is resumed, regardless of the servers that are not targets.
#[test]
fn outdated_pods_are_not_marked_again() {
    let begun = World::with_state(goal(3, 0), Some(id(1)), &ids(&[]), &ids(&[3]));
    let next = first_decision(&restart(), &begun, |_| {});
    assert!(matches!(next, Next::Do(Step::Restart { server, .. }) if server == id(3)));
    assert_eq!(
        first_decision(&restart_of(&[1, 2]), &begun, |_| {}),
        mark(&[1, 2])
    );
}

/// Once the restart has begun, the failure of another server causes a wait instead of a refusal.
#[test]
fn a_started_restart_waits_instead_of_refusing() {
    let mut world = world(5, 0);
    let mut plan = TestDriver::new(restart_of(&[1, 2]), &world);
    assert_eq!(plan.advance(&mut world), None);
    world.crash([id(5)]);
    let end = plan.drive(&mut world);
    assert!(matches!(end, RunOutcome::Stuck(_)), "{end:?}");
    world.recover();
    plan.run_to_goal(&mut world);
}
