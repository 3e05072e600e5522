//! Tests that a scale can be finished or reverted after interruptions and external changes.

use crate::ensemble::ServerId;
use crate::ensemble::membership::Role;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::driver::assert_goal_reached;
use crate::plan::members::scale::tests::driver::run_to_goal;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::model::World;
use crate::plan::members::scale::tests::pairs;
use crate::plan::members::scale::tests::without_data;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

fn last(size: Goal) -> ServerId {
    id(size.voters.get())
}

/// Calls `look` at every intermediate state of a scale.
pub(super) fn every_moment(from: Goal, to: Goal, mut look: impl FnMut(&TestDriver<World>, &World)) {
    let mut world = World::new(from, last(from));
    let mut plan = TestDriver::new(to, &world);
    loop {
        look(&plan, &world);
        match plan.advance(&mut world) {
            None => {}
            Some(end) => return assert_eq!(end, RunOutcome::Done),
        }
    }
}

#[test]
fn an_interrupted_scale_resumes_or_reverts() {
    let mut cases = 0;
    for (from, to) in pairs(5, 2) {
        let to = match cases % 2 {
            0 => to,
            _ => without_data(to),
        };
        every_moment(from, to, |_, world| {
            run_to_goal(to, &mut world.clone());
            run_to_goal(from, &mut world.clone());
            cases += 2;
        });
    }
    println!("{cases} plans cut off");
}

/// The member list is rewritten between observation and step, either unchanged or without one
/// server.
#[test]
fn others_change_the_list_meanwhile() {
    let mut cases = 0;
    let sizes = [(1, 0), (3, 0), (3, 2), (5, 1)].map(|(voters, more)| goal(voters, more));
    for (from, to) in sizes
        .into_iter()
        .flat_map(|from| sizes.map(|to| (from, to)))
    {
        every_moment(from, to, |plan, world| {
            for id in [None]
                .into_iter()
                .chain(world.list.servers.keys().copied().map(Some))
            {
                changed_meanwhile(plan.clone(), world.clone(), id);
                cases += 1;
            }
        });
    }
    println!("{cases} lists changed by others");
}

fn changed_meanwhile(mut plan: TestDriver<World>, mut world: World, removed: Option<ServerId>) {
    let next = plan.decide(&world);
    let leads = world.seen.leader().map(|(leader, _)| leader.id);
    let others = world.list.voters().any(|(id, _)| Some(id) != removed);
    if removed.is_none() || removed != leads && others {
        world.reconfigure(|list| list.servers.retain(|id, _| Some(*id) != removed));
    }
    if let Next::Do(step) = next {
        let version = world.list.version;
        plan.perform(&mut world, step);
        assert!(
            world.list.version == version || removed == leads,
            "{plan:#?}"
        );
    }
    plan.run_to_goal(&mut world);
}

/// A desired server is recreated. A surplus one is not.
#[test]
fn a_stateful_set_is_deleted_by_hand() {
    let mut cases = 0;
    for (from, to) in pairs(4, 1) {
        every_moment(from, to, |plan, world| {
            for lost in world.seen.members.keys() {
                let (mut plan, mut world) = (plan.clone(), world.clone());
                world.delete_stateful_set(*lost);
                world.tick();
                cases += 1;
                after_a_loss(&mut plan, &mut world);
            }
        });
    }
    println!("{cases} StatefulSets deleted by hand");
}

fn after_a_loss(plan: &mut TestDriver<World>, world: &mut World) {
    let begun = !plan.steps.is_empty();
    match plan.drive(world) {
        RunOutcome::Done => {}
        RunOutcome::Refused(refusal) => {
            assert!(!begun && refusal.is_transient(), "{refusal}: {plan:#?}");
        }
        RunOutcome::Stuck(Reason::Quorum(_)) => {
            let wanted = |id| plan.goal.roles().contains_key(&id);
            let lost = world.list.voters().any(|(id, _)| !wanted(id));
            assert!(lost && world.up().len() * 2 <= world.list.voters().count());
        }
        end @ RunOutcome::Stuck(_) => panic!("{end:?}: {plan:#?}\n{world:#?}"),
    }
}

fn joiners(from: Goal, to: Goal) -> Vec<ServerId> {
    let current = from.roles();
    let wanted = to.roles().into_keys();
    wanted.filter(|id| !current.contains_key(id)).collect()
}

#[test]
fn a_joiner_crashes_before_it_is_on_the_list() {
    let grows = |(from, to): &(Goal, Goal)| !joiners(*from, *to).is_empty();
    for (from, to) in pairs(5, 2).filter(grows) {
        let mut world = World::new(from, last(from));
        let mut plan = TestDriver::new(to, &world);
        plan.until(&mut world, |step| matches!(step, Step::Start { .. }));
        let crashed = joiners(from, to)[0];
        world.crash([crashed]);
        let end = plan.drive(&mut world);
        assert!(matches!(end, RunOutcome::Stuck(Reason::Joining(late, _)) if late == crashed));
        assert!(!world.list.servers.contains_key(&crashed));
        world.recover();
        plan.run_to_goal(&mut world);
    }
}

#[test]
fn a_joiner_crashes_after_it_is_on_the_list() {
    let grows = |(from, to): &(Goal, Goal)| !joiners(*from, *to).is_empty();
    for (from, to) in pairs(5, 2).filter(grows) {
        let crashed = joiners(from, to)[0];
        let mut world = World::new(from, last(from));
        let mut plan = TestDriver::new(to, &world);
        while !world.list.servers.contains_key(&crashed) {
            assert_eq!(plan.advance(&mut world), None);
        }
        world.crash([crashed]);
        let end = plan.drive(&mut world);
        assert!(matches!(end, RunOutcome::Stuck(_)), "{end:?}");
        let back = arrive_back(from, world.clone());
        assert!(back || to.roles()[&crashed] == Role::Participant);
        world.recover();
        plan.run_to_goal(&mut world);
    }
}

/// Scales back to `from`, and returns whether that succeeded before the joining server recovered.
fn arrive_back(from: Goal, mut world: World) -> bool {
    let mut plan = TestDriver::new(from, &world);
    let end = plan.drive(&mut world);
    if end != RunOutcome::Done {
        world.recover();
        plan.run_to_goal(&mut world);
    }
    assert_goal_reached(&world, from);
    end == RunOutcome::Done
}
