//! Tests replacing each server, serving or not, for every small ensemble, set of down servers, and
//! leader. The disk may be old, already new, or protected from deletion.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::replace::Goal;
use crate::plan::rolling::tests::initial_states::InitialState;
use crate::plan::rolling::tests::initial_states::for_each_initial_state;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::recreated;
use crate::plan::step::Reason;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

/// A starting state, and the server to replace.
struct Case<'a> {
    start: &'a InitialState,
    goal: Goal,
    /// Whether the disk predates the replacement.
    marked: bool,
}

impl Case<'_> {
    fn is_down(&self) -> bool {
        self.start.down.contains(&self.goal.id)
    }

    /// Counts the serving voters other than the target.
    fn others(&self) -> usize {
        let voters: BTreeSet<ServerId> = self.start.size.voters.ids().collect();
        let mut serving = &voters - &self.start.down;
        serving.remove(&self.goal.id);
        serving.len()
    }

    fn is_emptied(&self) -> bool {
        self.marked && self.goal.may_empty
    }

    /// Asserts the expected outcome when no server recovers.
    fn check(&self) {
        let mut world = self.start.world();
        let Goal { id, .. } = self.goal;
        world.servers.get_mut(&id).unwrap().disk.marked = self.marked;
        world.observe();
        let before = world.servers.clone();
        let mut plan = TestDriver::new(Request::Replace(self.goal), &world);
        match plan.drive(&mut world) {
            RunOutcome::Refused(Refusal::NoQuorum(_)) => assert_eq!(self.start.leader, None),
            RunOutcome::Refused(Refusal::NoMajority { id: of, synced, .. }) => {
                assert_eq!((of, synced), (id, self.others()));
                assert!(self.others() < self.start.size.voters.quorum());
            }
            RunOutcome::Stuck(Reason::Joining(late, _)) => assert!(late == id && self.is_down()),
            RunOutcome::Done => assert!(!self.is_down()),
            end => panic!("{end:?}: {plan:#?}\n{world:#?}"),
        }
        let reached =
            self.others() >= self.start.size.voters.quorum() && self.start.leader.is_some();
        let gone = if reached && self.is_emptied() {
            [id].into()
        } else {
            BTreeSet::new()
        };
        assert_eq!(recreated(&before, &world), gone, "{plan:#?}");
        self.check_recovery(plan, world);
    }

    /// Asserts that the run finishes after all servers recover, if the others can form a majority.
    fn check_recovery(&self, mut plan: TestDriver<World>, mut world: World) {
        if self.start.number.is_multiple_of(7) && 3 <= self.start.size.voters.get() {
            world.recover();
            plan.run_to_goal(&mut world);
            let uid = world.servers[&self.goal.id].disk.uid;
            assert_eq!(uid, 1 + u8::from(self.is_emptied()), "{plan:#?}");
        }
    }
}

/// Outdated pods are irrelevant here, so their count selects the kind of disk: old, new, or
/// protected.
fn kind(start: &InitialState) -> Option<usize> {
    let first = start.all().into_iter().take(start.old.len());
    let kind = start.old.len();
    (kind < 3 && start.old.iter().copied().eq(first)).then_some(kind)
}

#[test]
fn each_server_is_replaced() {
    let (mut number, mut cases) = (0, 0);
    for_each_initial_state(7, 1, |start| {
        let Some(kind) = kind(start) else { return };
        for id in start.all() {
            number += 1;
            if start.all().len() <= 4 || number % 5 == start.number % 5 {
                let may_empty = kind != 2;
                let goal = Goal {
                    id,
                    may_empty,
                    made_since: false,
                };
                let marked = kind != 1;
                Case {
                    start,
                    goal,
                    marked,
                }
                .check();
                cases += 1;
            }
        }
    });
    println!("{cases} replacements");
    assert!(100 < cases);
}
