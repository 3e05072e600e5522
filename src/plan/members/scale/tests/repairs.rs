//! Tests abandoning a scale and replacing a server at every moment of it, with every set of servers
//! that are down or losing their disks.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::quorum::voters;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::driver::assert_goal_reached;
use crate::plan::members::scale::tests::driver::before_the_change;
use crate::plan::members::scale::tests::exhaustive::subsets;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::interrupted::every_moment;
use crate::plan::members::scale::tests::model::World;
use crate::plan::members::scale::tests::pairs;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::replace;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;
use crate::sample::sample;

type Ids = BTreeSet<ServerId>;

/// Calls `check` with the original size, the damaged ensemble, its intact servers, and the voters
/// that the interrupted run's next step would have left.
fn every_incident(mut check: impl FnMut(Goal, World, &Ids, &Ids)) {
    let chosen = [(3, 5), (5, 3), (3, 1)].map(|(from, to)| (goal(from, 0), goal(to, 0)));
    for (from, to) in chosen.into_iter().chain(sample(3, pairs(5, 1))) {
        every_moment(from, to, |plan, world| {
            let first_leader = world.seen.leader().map(|(it, _)| it.id);
            let mut later = world.clone();
            plan.clone().advance(&mut later);
            let all: Vec<ServerId> = world.seen.members.keys().copied().collect();
            for (hit, crashes) in subsets(&all).flat_map(|it| [(it.clone(), true), (it, false)]) {
                let mut world = world.clone();
                world.crash(hit.iter().copied().filter(|_| crashes));
                world.tick();
                for member in world.seen.members.values_mut() {
                    member.claim = Some(Claim {
                        marked: true,
                        deleting: !crashes && hit.contains(&member.id),
                        ..Claim::default()
                    });
                }
                let voting = world.seen.serving().filter(|(_, it)| it.votes());
                let voting: Ids = voting.map(|(it, _)| it.id).collect();
                // A new leader has committed or discarded the proposals of the old one.
                let is_pending = world.seen.leader().map(|(it, _)| it.id) == first_leader;
                let proposed = voters(if is_pending { &later.list } else { &world.list });
                check(from, world, &(&voting - &hit), &proposed);
            }
        });
    }
}

#[test]
fn a_scale_that_has_moved_no_vote_can_be_abandoned() {
    every_incident(|from, mut world, intact, _| {
        if world.list.roles() != from.roles() || world.seen.leader().is_none() {
            return;
        }
        let (list, disks) = (world.list.clone(), world.seen.disks.clone());
        let stops_last_copy = intact.is_disjoint(&voters(&list))
            && intact.iter().any(|id| !list.servers.contains_key(id));
        let mut plan = TestDriver::new(from, &world);
        let end = plan.drive(&mut world);
        if stops_last_copy {
            assert!(matches!(end, RunOutcome::Refused(Refusal::DisksGo { .. })));
            assert_eq!(plan.steps, []);
        } else {
            assert_eq!(end, RunOutcome::Done, "{plan:#?}");
            assert_goal_reached(&world, from);
        }
        assert_eq!((world.list, world.seen.disks), (list, disks));
    });
}

#[test]
fn a_replacement_leaves_a_majority_of_the_committed_and_the_proposed_list() {
    every_incident(|_, world, intact, proposed| {
        let seen = &world.seen;
        let intended: Ids = seen.ensemble().unwrap().replicas.ids().collect();
        for &id in seen.members.keys() {
            let others = intact - &Ids::from([id]);
            let holds = |list: &Ids| list.len() < 2 * (list & &others).len();
            let goal = replace::Goal {
                id,
                may_empty: true,
                made_since: false,
            };
            let next = replace::next(goal, seen, &Run::default());
            let is_safe = holds(&voters(&world.list)) && holds(proposed);
            let is_known =
                |id: &ServerId| intended.contains(id) || world.list.servers.contains_key(id);
            if matches!(next, Next::Do(Step::Empty { .. })) {
                assert!(is_safe, "{id} {proposed:?} {world:#?}");
            } else if seen.members.keys().all(is_known) {
                let has_leader = seen.leader().is_some_and(|(it, _)| others.contains(&it.id));
                assert!(
                    !(is_safe && holds(&intended) && has_leader),
                    "{id} {next:?}"
                );
            }
        }
    });
}

/// The reconfiguration is committed as late as possible, just before the test write.
#[test]
fn a_delayed_reconfiguration_ends_the_abandonment() {
    for (from, to) in [(3, 5), (5, 3)].map(|(from, to)| (goal(from, 0), goal(to, 0))) {
        let (mut first, mut world) = before_the_change(from, to);
        let Next::Do(delayed) = first.decide(&world) else {
            unreachable!()
        };
        world.crash([id(2)]);
        let mut back = TestDriver::new(from, &world);
        back.until(&mut world, |it| matches!(it, Step::Barrier { .. }));
        assert!(world.perform(&delayed));
        assert!(matches!(back.drive(&mut world), RunOutcome::Stuck(_)));
        assert!(world.seen.members.values().all(|it| it.workload.is_some()));
        world.recover();
        back.run_to_goal(&mut world);
    }
}
