//! Tests address repair for every small ensemble, leader, and set of stale addresses.

use std::collections::BTreeSet;

use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture::response_mut;
use crate::ensemble::observed::quorum::voters;
use crate::plan::members::addresses::drifted;
use crate::plan::members::addresses::next;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::driver::refused;
use crate::plan::members::scale::tests::exhaustive::subsets;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::ids;
use crate::plan::members::scale::tests::model::World;
use crate::plan::members::scale::tests::sizes;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;

/// An upper bound on the steps and waits of a repair.
const ROUNDS: usize = 60;

fn moved(size: Goal, leader: ServerId, servers: &BTreeSet<ServerId>) -> World {
    let mut world = World::new(size, leader);
    for id in servers {
        let member = world.seen.members.get_mut(id).unwrap();
        member.address = Some(format!("new-{id}"));
    }
    world
}

/// Simulates a restart of `servers`, which gives them all current addresses.
fn restarted(world: &mut World, servers: &[ServerId]) {
    let mut list = world.list.clone();
    for (id, line) in &mut list.servers {
        line.host = world.seen.members[id].address.clone().unwrap();
    }
    for id in servers {
        response_mut(world.seen.members.get_mut(id).unwrap()).config = Some(list.clone());
    }
}

/// Asserts that a step resubmits one stale entry through another server. The leader's entry must
/// come last and be a change for every voter, so a voter that already has it is resubmitted first.
fn check(world: &World, step: &Step, wrote: bool) {
    let seen = &world.seen;
    let leader = seen.leader().map(|(leader, _)| leader.id).unwrap();
    let list_of = |id: &ServerId| {
        seen.response_of(*id)
            .filter(|it| it.votes())?
            .config
            .as_ref()
    };
    let by_it = |id: &ServerId| list_of(id).is_some_and(|it| it.version == world.list.version);
    let is_ahead = |id: &ServerId| list_of(id) != Some(&world.list);
    assert!(voters(&world.list).iter().all(by_it), "all are in sync");
    let differs = drifted(seen, &world.list);
    match step {
        Step::Restate {
            server,
            version,
            via,
        } => {
            assert!(differs.contains(server) || is_ahead(server));
            assert!(world.list.version == Some(*version) && by_it(via));
            if *server == leader {
                assert!(differs.len() == 1 && *via != leader, "the leader is last");
                assert!(!voters(&world.list).iter().any(is_ahead));
            }
        }
        Step::Barrier { via } => assert!(differs.is_empty() && by_it(via) && !wrote),
        other => panic!("{other:?}"),
    }
}

/// Runs the repair and returns the number of resubmitted entries.
fn drive(world: &mut World) -> usize {
    let (mut run, mut restated, mut wrote) = (Run::default(), 0, false);
    for _ in 0..ROUNDS {
        run.look(&world.seen, world.clock);
        match next(&world.seen, &run) {
            Next::Done => {
                assert_eq!(wrote, 0 < restated, "a write comes last");
                return restated;
            }
            Next::Wait(_) => world.tick(),
            Next::Refuse(refusal) => panic!("{refusal}"),
            Next::Do(step) => {
                check(world, &step, wrote);
                assert!(world.perform(&step));
                run.did(&step);
                wrote = matches!(step, Step::Barrier { .. });
                restated += usize::from(!wrote);
            }
        }
    }
    panic!("no end: {world:#?}");
}

#[test]
fn every_changed_address_reaches_the_member_list() {
    let mut cases = 0;
    for size in sizes(5, 1) {
        let all: Vec<ServerId> = size.roles().into_keys().collect();
        for servers in subsets(&all) {
            for leader in size.voters.ids() {
                let others = size.voters.ids().filter(|id| *id != leader);
                let others: Vec<ServerId> = others.collect();
                if others.is_empty() && servers.contains(&leader) {
                    let world = moved(size, leader, &servers);
                    let refusal = refused(next(&world.seen, &Run::default()));
                    assert_eq!(refusal, Refusal::Alone(leader));
                    continue;
                }
                for count in 0..=others.len() {
                    let mut world = moved(size, leader, &servers);
                    restarted(&mut world, &others[..count]);
                    let is_one_more = 0 < count && servers == [leader].into();
                    assert_eq!(drive(&mut world), servers.len() + usize::from(is_one_more));
                    let stated = |id: &ServerId| world.list.servers[id].host == format!("new-{id}");
                    assert!(all.iter().all(|id| stated(id) == servers.contains(id)));
                    cases += 1;
                }
            }
        }
    }
    println!("{cases} sets of addresses");
}

/// Returns the initial refusal after `change`, when server 2 has a stale address.
#[track_caller]
fn refusal(change: impl FnOnce(&mut Observed)) -> Refusal {
    let mut world = moved(goal(3, 0), id(1), &ids(&[2]));
    change(&mut world.seen);
    refused(next(&world.seen, &Run::default()))
}

#[test]
fn unmet_preconditions_are_refused() {
    let no_intent = refusal(|seen| seen.intent = Intent::Absent);
    assert_eq!(no_intent, Refusal::Unreadable("there is none".to_owned()));
    let observes = refusal(|seen| {
        response_mut(seen.members.get_mut(&id(3)).unwrap()).mode = Mode::Observer;
    });
    assert!(matches!(observes, Refusal::Unsynced { missing, .. } if missing == ids(&[3])));
    let no_address = refusal(|seen| {
        let member = seen.members.get_mut(&id(2)).unwrap();
        member.address = None;
        let list = response_mut(member).config.as_mut().unwrap();
        list.servers.get_mut(&id(2)).unwrap().host = "elsewhere".to_owned();
    });
    let text = "server 2 has no address: its Service is missing";
    assert_eq!(no_address.to_string(), text);
    let no_leader = refusal(|seen| {
        response_mut(seen.members.get_mut(&id(1)).unwrap()).mode = Mode::Follower;
    });
    assert!(matches!(no_leader, Refusal::NoQuorum(_)));
}
