//! Tests the refusals of the replace planner, and its rules for sealing, forced deletion and
//! syncing disks.

use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::fixture::response_mut;
use crate::plan::members::scale::tests::driver::refused;
use crate::plan::members::scale::tests::driver::waits;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::ids;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::tests::driver::first_decision;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::replacement;
use crate::plan::rolling::tests::rules::leader;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tests::TestDriver;

/// Server 2 leads.
fn world(voters: u8, observers: u8) -> World {
    World::new(goal(voters, observers), id(2))
}

fn empty(number: u8, force: bool) -> Next {
    let server = id(number);
    Next::Do(Step::Empty { server, force })
}

/// Returns the first decision for replacing server 3, after `change` is applied.
fn after(world: &World, change: impl FnOnce(&mut Observed)) -> Next {
    first_decision(&replacement(id(3)), world, change)
}

fn pod(seen: &mut Observed, number: u8) -> &mut Pod {
    let member = seen.members.get_mut(&id(number)).unwrap();
    member.pod.as_mut().unwrap()
}

#[test]
fn missing_permissions_and_unknown_servers_are_refused() {
    let unseen = after(&world(3, 0), |seen| {
        seen.missing_rights = vec![Permission::new("list", "pods")];
    });
    assert!(matches!(refused(unseen), Refusal::Unseen(_)));
    let nobody = refused(first_decision(&replacement(id(9)), &world(3, 0), |_| {}));
    assert_eq!(nobody.to_string(), "it has no server 9");
    let no_set = after(&world(3, 0), |seen| {
        seen.members.get_mut(&id(3)).unwrap().workload = None;
    });
    assert_eq!(refused(no_set).to_string(), "it has no server 3");
}

#[test]
fn a_server_that_is_being_stopped_is_not_replaced() {
    let leaving = |number| after(&world(3, 0), |seen| seen.leaving = ids(&[number]));
    assert_eq!(refused(leaving(3)), Refusal::Scaling);
    assert_eq!(leaving(4), empty(3, false));
}

#[test]
fn the_others_are_a_majority() {
    let text = "without server 3 there would be no majority in sync: 2 of 5 voters would be in sync, a majority is 3";
    let mut world = world(5, 0);
    world.crash(ids(&[4, 5]));
    let refusal = refused(after(&world, |_| {}));
    assert_eq!(refusal.to_string(), text);
    assert!(refusal.is_transient());
    world.recover();
    world.crash([id(4)]);
    assert_eq!(after(&world, |_| {}), empty(3, false));
}

/// A terminating pod keeps serving briefly.
#[test]
fn terminating_pods_do_not_count_towards_a_majority() {
    let mut world = world(5, 0);
    world.crash([id(4)]);
    let ends = |seen: &mut Observed| pod(seen, 5).deleting = true;
    let refusal = refused(after(&world, ends));
    let text = "without server 3 no majority remains: the pod of server 5 is stopping";
    assert_eq!(refusal.to_string(), text);
    assert!(refusal.is_transient());
    world.recover();
    assert_eq!(after(&world, ends), empty(3, false));
    let own = |seen: &mut Observed| pod(seen, 3).deleting = true;
    assert_eq!(after(&world, own), empty(3, false));
}

#[test]
fn lost_disks_and_terminating_pods_are_counted_together() {
    let decision = |loses_disk, terminates| {
        after(&world(5, 0), |seen| {
            let member = seen.members.get_mut(&id(loses_disk)).unwrap();
            member.claim.as_mut().unwrap().deleting = true;
            pod(seen, terminates).deleting = true;
        })
    };
    let expected = Refusal::Ending {
        id: id(3),
        ending: ids(&[5]),
    };
    assert_eq!(refused(decision(4, 5)), expected);
    assert_eq!(decision(5, 5), empty(3, false));
}

#[test]
fn an_unreachable_voter_that_is_in_sync_is_not_replaced() {
    let mut world = world(3, 1);
    world.mute.extend(ids(&[3, 4]));
    world.observe();
    let text = "server 3 cannot be asked, but the leader counts it as in sync: its node's kubelet does not answer, but the server runs";
    assert_eq!(refused(after(&world, |_| {})).to_string(), text);
    let uncounted = after(&world, |seen| leader(seen).synced_followers = Some(1));
    assert_eq!(uncounted, empty(3, false));
    let observer = first_decision(&replacement(id(4)), &world, |_| {});
    assert_eq!(observer, empty(4, false));
}

#[test]
fn a_leader_that_does_not_count_is_refused() {
    let silent = after(&world(3, 0), |seen| leader(seen).synced_followers = None);
    assert_eq!(refused(silent), Refusal::NoMonitor);
}

#[test]
fn the_seal_comes_first() {
    for sealed in [Fact::Known(false), Fact::Unknown] {
        let next = after(&world(3, 0), |seen| seen.sealed = sealed);
        assert_eq!(next, Next::Do(Step::Seal));
    }
}

/// A pod is force-deleted if its node is unresponsive, or 30 s after its grace period.
#[test]
fn a_node_that_is_away_is_not_waited_for() {
    let world = world(3, 0);
    let away = after(&world, |seen| {
        pod(seen, 3).node_trouble = Some("NotReady".to_owned());
    });
    assert_eq!(away, empty(3, true));
    for (late, force) in [(30, false), (31, true)] {
        let overdue = after(&world, |seen| pod(seen, 3).due = Some(seen.now - late));
        assert_eq!(overdue, empty(3, force));
    }
}

/// An unmarked disk is new and is left alone, unless it is terminating or its server cannot start.
#[test]
fn a_disk_that_is_being_filled_is_left_alone() {
    let mut world = world(3, 0);
    world.servers.get_mut(&id(3)).unwrap().disk.marked = false;
    world.crash([id(3)]);
    let text =
        "server 3 is not in sync with the leader yet: it is running and looking for a quorum";
    assert_eq!(waits(after(&world, |_| {})).to_string(), text);
    let goes = after(&world, |seen| {
        let claim = seen.members.get_mut(&id(3)).unwrap().claim.as_mut();
        claim.unwrap().deleting = true;
    });
    assert_eq!(goes, empty(3, false));
    let stuck = after(&world, |seen| {
        pod(seen, 3).waiting = Some(("ImagePullBackOff".to_owned(), "not found".to_owned()));
    });
    assert_eq!(stuck, empty(3, false));
    let none = after(&world, |seen| {
        seen.members.get_mut(&id(3)).unwrap().claim = None;
    });
    assert_eq!(none, empty(3, false));
}

/// The disk is deleted at most once. The run fails if the target cannot start, but not if other
/// servers fail.
#[test]
fn nothing_is_emptied_twice() {
    let mut world = world(3, 0);
    world.pace.ending = 1;
    let mut plan = TestDriver::new(replacement(id(3)), &world);
    assert_eq!(plan.advance(&mut world), None);
    assert_eq!(
        waits(plan.decide(&world)).to_string(),
        "the pod of server 3 is stopping"
    );
    world.tick();
    world.crash(ids(&[1, 2]));
    assert!(matches!(plan.decide(&world), Next::Wait(_)));
    world.recover();
    world.tick();
    pod(&mut world.seen, 3).waiting = Some(("ImagePullBackOff".to_owned(), "not found".to_owned()));
    world.seen.members.get_mut(&id(3)).unwrap().probe = Probe::NotAsked;
    assert!(matches!(refused(plan.decide(&world)), Refusal::Stuck(_)));
    world.rest();
    plan.run_to_goal(&mut world);
}

/// Only the replaced server has to be serving.
#[test]
fn completion_requires_the_replaced_server_in_sync() {
    let mut world = world(5, 1);
    world.servers.get_mut(&id(3)).unwrap().disk.marked = false;
    world.crash(ids(&[5, 6]));
    assert_eq!(after(&world, |_| {}), Next::Done);
    let late = after(&world, |seen| {
        let member = seen.members.get_mut(&id(3)).unwrap();
        let answer = response_mut(member);
        answer.config.as_mut().unwrap().version = Some(1);
    });
    let text = "server 3 is not in sync with the leader yet";
    assert_eq!(waits(late).to_string(), text);
}
