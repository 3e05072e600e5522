//! Tests scaling for every small ensemble, goal, set of down servers, and leader.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::quorum::Unverified;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::driver::assert_goal_reached;
use crate::plan::members::scale::tests::driver::run_to_goal;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::model::World;
use crate::plan::members::scale::tests::pairs;
use crate::plan::members::scale::tests::sizes;
use crate::plan::members::scale::tests::without_data;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::step::Reason;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;
use crate::sample::sample;

/// An initial state and a goal. There is a leader only if a majority is up.
struct Case {
    from: Goal,
    to: Goal,
    down: BTreeSet<ServerId>,
    leader: Option<ServerId>,
    /// The index of the case.
    number: usize,
}

impl Case {
    /// Returns the down voters that will remain voters.
    fn missing(&self) -> BTreeSet<ServerId> {
        let [current, wanted] = [self.from, self.to].map(Goal::roles);
        let votes = |id: &ServerId| {
            let roles = [current.get(id), wanted.get(id)];
            roles == [Some(&Role::Participant); 2]
        };
        self.down.iter().copied().filter(votes).collect()
    }

    /// Asserts the expected outcome when no server recovers.
    fn check(&self, mut world: World) {
        let mut plan = TestDriver::new(self.to, &world);
        let end = plan.drive(&mut world);
        let same = self.from.roles() == self.to.roles();
        let wanted = |id: &ServerId| self.to.roles().contains_key(id);
        match (self.leader, end) {
            (None, RunOutcome::Stuck(reason)) if same => {
                assert_eq!(reason, Reason::Quorum(Unverified::NoLeader));
            }
            (None, RunOutcome::Refused(Refusal::NoQuorum(Unverified::NoLeader))) if !same => {}
            (Some(_), RunOutcome::Done) if same => assert!(plan.steps.is_empty()),
            (Some(_), RunOutcome::Refused(Refusal::Unsynced { missing, .. })) => {
                assert_eq!(missing, self.missing());
            }
            (Some(_), RunOutcome::Stuck(Reason::Unsynced(late, _))) => {
                assert!(self.down.contains(&late) && wanted(&late));
            }
            (Some(_), RunOutcome::Done) => assert!(!self.down.iter().any(wanted)),
            (_, end) => panic!("{end:?}: {plan:#?}\n{world:#?}"),
        }
        self.check_recovery(plan, world);
    }

    /// Asserts that a refusal changed nothing, and that the goal is reached after all servers
    /// recover. A run that had not started then duplicates another case, so one in seven is enough.
    fn check_recovery(&self, mut plan: TestDriver<World>, mut world: World) {
        let refuses = self.leader.is_none() || !self.missing().is_empty();
        let idle = refuses || self.from.roles() == self.to.roles();
        assert_eq!(plan.steps.is_empty(), idle);
        if !idle || self.number.is_multiple_of(7) {
            world.recover();
            plan.run_to_goal(&mut world);
        }
    }
}

pub(crate) fn subsets(all: &[ServerId]) -> impl Iterator<Item = BTreeSet<ServerId>> {
    (0..1_u32 << all.len()).map(|mask| {
        let chosen = |(bit, id): (usize, &ServerId)| (mask >> bit & 1 == 1).then_some(*id);
        all.iter().enumerate().filter_map(chosen).collect()
    })
}

/// Returns every possible leader while `down` are down, or only `None` if no majority is left.
pub(crate) fn leaders(from: Goal, down: &BTreeSet<ServerId>) -> Vec<Option<ServerId>> {
    let voters = from.voters.ids();
    let up: Vec<Option<ServerId>> = voters.filter(|id| !down.contains(id)).map(Some).collect();
    if from.voters.quorum() <= up.len() {
        up
    } else {
        vec![None]
    }
}

/// Calls `each` for every small ensemble, set of down servers, and leader.
fn for_each_initial_state(mut each: impl FnMut(Goal, &BTreeSet<ServerId>, Option<ServerId>)) {
    for from in sizes(5, 2) {
        let all: Vec<ServerId> = from.roles().into_keys().collect();
        for down in subsets(&all) {
            for leader in leaders(from, &down) {
                each(from, &down, leader);
            }
        }
    }
}

#[test]
fn every_size_outage_and_goal_is_handled_safely() {
    let mut number = 0;
    let mut goals: Vec<_> = sizes(5, 2).collect();
    for_each_initial_state(|from, down, leader| {
        let mut world = World::new(from, leader.unwrap_or(id(1)));
        world.crash(down.iter().copied());
        world.tick();
        // Each state gets other goals, and the odd count varies their `delete_data`.
        goals.rotate_left(2);
        for &to in sample(5, &goals) {
            let case = Case {
                from,
                to: Goal {
                    delete_data: number % 2 == 0,
                    ..to
                },
                down: down.clone(),
                leader,
                number,
            };
            case.check(world.clone());
            number += 1;
        }
    });
    println!("{number} cases of servers that are down");
}

/// `--dry-run` shows the steps of the real run.
#[test]
fn the_dry_run_predicts_every_plan() {
    let mut cases = 0;
    for (from, to) in pairs(5, 2) {
        for leader in from.voters.ids() {
            let world = World::new(from, leader);
            let next = |seen: &_, run: &_| crate::plan::members::scale::next(to, seen, run);
            let foretold = simulate::plan(world.seen.clone(), Run::default(), next);
            let steps = run_to_goal(to, &mut world.clone()).steps;
            assert_eq!(foretold, Ok(simulate::Plan { steps, waits: None }));
            cases += 1;
        }
    }
    println!("{cases} plans foretold");
}

/// Retained disks are deleted on request, and reused if their servers return.
#[test]
fn kept_disks_wait() {
    for size in sizes(3, 1) {
        let mut world = World::new(goal(3, 1), id(1));
        run_to_goal(size, &mut world);
        assert_eq!(world.seen.disks.len(), 4);
        run_to_goal(without_data(size), &mut world);
        assert_eq!(world.seen.disks.len(), size.roles().len());
        run_to_goal(goal(3, 1), &mut world);
        assert_goal_reached(&world, goal(3, 1));
    }
}
