//! Tests the steps, waits and messages of individual scale rules.

use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::fixture::response_mut;
use crate::plan::members::scale::tests::driver::before_the_change;
use crate::plan::members::scale::tests::driver::first_decision;
use crate::plan::members::scale::tests::driver::refused;
use crate::plan::members::scale::tests::driver::waits;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::ids;
use crate::plan::members::scale::tests::model::World;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;
use crate::plan::tests::TestDriver;

fn world(voters: u8, observers: u8) -> World {
    World::new(goal(voters, observers), id(1))
}

fn leader(seen: &mut Observed) -> &mut Monitor {
    let answer = response_mut(seen.members.get_mut(&id(1)).unwrap());
    answer.monitor.as_mut().unwrap()
}

/// Both the leader's count and each server's own response must show it in sync.
#[test]
fn the_leader_counts_who_is_in_sync() {
    let (mut plan, world) = before_the_change(goal(3, 0), goal(5, 0));
    let mut after = |change: fn(&mut Observed)| {
        let mut world = world.clone();
        change(&mut world.seen);
        plan.decide(&world)
    };
    let uncounted = after(|seen| leader(seen).synced_non_voting_followers = Some(1));
    let text = "the leader has 1 of 2 joining servers in sync";
    assert_eq!(waits(uncounted).to_string(), text);
    let unsynced = after(|seen| leader(seen).synced_followers = Some(3));
    let text = "the leader has 1 of 2 followers in sync";
    assert_eq!(waits(unsynced).to_string(), text);
    let silent = refused(after(|seen| {
        response_mut(seen.members.get_mut(&id(1)).unwrap()).monitor = None;
    }));
    let text = "the leader does not report which servers are in sync: is `mntr` in 4lw.commands.whitelist?";
    assert_eq!(silent.to_string(), text);
    assert!(silent.is_transient(), "a new leader does so in a moment");
}

#[test]
fn joiners_must_follow_under_the_current_member_list() {
    let (mut plan, world) = before_the_change(goal(3, 0), goal(4, 1));
    let mut joiner = |change: fn(&mut crate::ensemble::observed::ProbeResponse)| {
        let mut world = world.clone();
        change(response_mut(world.seen.members.get_mut(&id(5)).unwrap()));
        waits(plan.decide(&world))
    };
    assert_eq!(
        joiner(|it| it.mode = Mode::Observer),
        Reason::Joining(id(5), None)
    );
    assert_eq!(joiner(|it| it.config = None), Reason::Joining(id(5), None));
    let another = joiner(|it| it.config.as_mut().unwrap().version = Some(1));
    assert_eq!(another, Reason::Joining(id(5), None));
}

#[test]
fn an_observer_votes_once_it_is_in_sync() {
    for from in [goal(1, 1), goal(3, 1)] {
        let to = goal(from.voters.get() + 1, 0);
        let (mut plan, mut world) = before_the_change(from, to);
        let observer = id(to.voters.get());
        world.crash([observer]);
        let reason = waits(plan.decide(&world));
        assert!(matches!(reason, Reason::Unsynced(late, _) if late == observer));
        assert_eq!(
            reason.to_string(),
            format!(
                "server {observer} is not in sync under the ensemble's member list: it is running and looking for a quorum"
            )
        );
    }
}

/// Leaving voters need to be in sync only if the old list's majority depends on them.
#[test]
fn a_majority_of_the_old_voters_is_in_sync() {
    let of_another = |seen: &mut Observed, number: u8| {
        let answer = response_mut(seen.members.get_mut(&id(number)).unwrap());
        answer.config.as_mut().unwrap().version = Some(1);
    };
    let (mut plan, mut world) = before_the_change(goal(4, 0), goal(1, 0));
    of_another(&mut world.seen, 4);
    assert!(matches!(plan.decide(&world), Next::Do(_)));
    of_another(&mut world.seen, 3);
    let text = "the leader has 1 of 2 followers in sync";
    assert_eq!(waits(plan.decide(&world)).to_string(), text);
}

#[test]
fn a_started_scale_waits_for_the_remaining_servers() {
    let (mut plan, mut world) = before_the_change(goal(5, 0), goal(3, 0));
    world.crash([id(2)]);
    let late = waits(plan.decide(&world));
    assert!(matches!(late, Reason::Unsynced(late, _) if late == id(2)));
    world.crash([id(3), id(4)]);
    let none = waits(plan.decide(&world)).to_string();
    assert_eq!(none, "no server leads");
}

/// The delay restarts with a new run, because the previous one may have been interrupted right
/// after reconfiguring.
#[test]
fn servers_get_time_to_persist_the_member_list() {
    let (mut plan, mut world) = before_the_change(goal(5, 0), goal(3, 1));
    plan.until(&mut world, |step| matches!(step, Step::Reconfigure { .. }));
    world.tick();
    let mut fresh = TestDriver::new(goal(3, 1), &world);
    let told = "giving the servers a few seconds to write the new member list to disk";
    assert_eq!(waits(fresh.decide(&world)).to_string(), told);
    world.clock += 9;
    assert_eq!(waits(fresh.decide(&world)), Reason::Guard);
    world.clock += 1;
    assert!(matches!(
        fresh.decide(&world),
        Next::Do(Step::Barrier { .. })
    ));
    world.crash([id(4)]);
    let late = waits(plan.decide(&world));
    assert!(matches!(late, Reason::Unsynced(late, _) if late == id(4)));
}

/// The member list alone does not prove that a demoted server has stopped voting.
#[test]
fn a_demoted_voter_must_report_observer_mode() {
    let mut world = world(3, 0);
    let mut plan = TestDriver::new(goal(2, 1), &world);
    plan.until(&mut world, |step| matches!(step, Step::Reconfigure { .. }));
    world.tick();
    let still_follows = response_mut(world.seen.members.get_mut(&id(3)).unwrap());
    still_follows.mode = Mode::Follower;
    assert_eq!(waits(plan.decide(&world)), Reason::Unsynced(id(3), None));
}

#[test]
fn a_write_counts_under_its_list_alone() {
    let mut world = world(5, 0);
    let mut plan = TestDriver::new(goal(3, 0), &world);
    plan.until(&mut world, |step| matches!(step, Step::Barrier { .. }));
    assert!(
        matches!(plan.decide(&world), Next::Do(Step::Stop { servers }) if servers == ids(&[4, 5]))
    );
    world.reconfigure(|_| {});
    world.tick();
    assert_eq!(waits(plan.decide(&world)), Reason::Guard);
    world.clock += 10;
    assert!(matches!(
        plan.decide(&world),
        Next::Do(Step::Barrier { .. })
    ));
}

/// Covers servers recorded as leaving that a later run desires again, or finds in the member list.
#[test]
fn a_started_removal_finishes_before_scaling_back_up() {
    let mut world = world(5, 0);
    let mut plan = TestDriver::new(goal(3, 0), &world);
    plan.until(&mut world, |step| matches!(step, Step::Stop { .. }));
    let mut back = TestDriver::new(goal(5, 0), &world);
    back.until(&mut world, |step| matches!(step, Step::Intend { .. }));
    let text = "the pods of servers 4 and 5 are stopping";
    assert_eq!(waits(back.decide(&world)).to_string(), text);
    let mut again = world.clone();
    again.perform(&Step::Start { servers: ids(&[4]) });
    assert_eq!(
        back.decide(&again),
        Next::Do(Step::Stop { servers: ids(&[4]) })
    );
    world.tick();
    let forget = Step::Remove {
        services: ids(&[]),
        disks: ids(&[]),
    };
    assert_eq!(
        forget.to_string(),
        "clear the record of the removed servers"
    );
    assert_eq!(back.decide(&world), Next::Do(forget.clone()));
    let listed = first_decision(goal(3, 0), self::world(3, 0), |seen| {
        seen.leaving = ids(&[3]);
    });
    assert_eq!(listed, Next::Do(forget));
}

#[test]
fn the_budget_is_created_and_corrected() {
    let kept = |kept| {
        first_decision(goal(3, 1), world(3, 1), |seen| {
            seen.budget = Fact::Known(kept);
        })
    };
    let set = Next::Do(Step::Budget { servers: 4 });
    assert_eq!(kept(Some(3)), Next::Done);
    for wrong in [None, Some(2), Some(4)] {
        assert_eq!(kept(wrong), set);
    }
}

#[test]
fn completion_requires_every_server_in_sync() {
    let mut world = world(1, 0);
    let mut plan = TestDriver::new(goal(1, 1), &world);
    plan.until(&mut world, |step| matches!(step, Step::Barrier { .. }));
    assert_eq!(plan.decide(&world), Next::Done);
    world.crash([id(2)]);
    assert!(matches!(waits(plan.decide(&world)), Reason::Unsynced(late, _) if late == id(2)));
    world.crash([id(1)]);
    assert!(matches!(waits(plan.decide(&world)), Reason::Quorum(_)));
}

/// Every voter reports that it follows, but the leader's count disagrees.
#[test]
fn completion_requires_the_leaders_follower_count() {
    let mut world = world(1, 0);
    let mut plan = TestDriver::new(goal(2, 0), &world);
    plan.until(&mut world, |step| matches!(step, Step::Barrier { .. }));
    leader(&mut world.seen).synced_followers = Some(0);
    let text = "the leader has 0 of 1 followers in sync";
    assert_eq!(waits(plan.decide(&world)).to_string(), text);
}
