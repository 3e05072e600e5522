//! Tests replacing each server, serving or not, for every small ensemble, set of down servers, and
//! leader. The disk may be old, already new, or protected from deletion.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::plan::members::scale::tests::plan::End;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::replace::Goal;
use crate::plan::rolling::tests::cases::Beginning;
use crate::plan::rolling::tests::cases::beginnings;
use crate::plan::rolling::tests::order::Order;
use crate::plan::rolling::tests::order::remade;
use crate::plan::rolling::tests::plan::Plan;
use crate::plan::rolling::tests::world::World;
use crate::plan::step::Reason;

/// A starting state, and the server to replace.
struct Case<'a> {
    start: &'a Beginning,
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
        world.show();
        let before = world.servers.clone();
        let mut plan = Plan::new(Order::Replace(self.goal), &world);
        match plan.drive(&mut world) {
            End::Refused(Refusal::NoQuorum(_)) => assert_eq!(self.start.leader, None),
            End::Refused(Refusal::NoMajority { id: of, synced, .. }) => {
                assert_eq!((of, synced), (id, self.others()));
                assert!(self.others() < self.start.size.voters.quorum());
            }
            End::Stuck(Reason::Joining(late, _)) => assert!(late == id && self.is_down()),
            End::Done => assert!(!self.is_down()),
            end => panic!("{end:?}: {plan:#?}\n{world:#?}"),
        }
        let reached =
            self.others() >= self.start.size.voters.quorum() && self.start.leader.is_some();
        let gone = if reached && self.is_emptied() {
            [id].into()
        } else {
            BTreeSet::new()
        };
        assert_eq!(remade(&before, &world), gone, "{plan:#?}");
        self.goes_on(plan, world);
    }

    /// Asserts that the run finishes after all servers recover, if the others can form a majority.
    fn goes_on(&self, mut plan: Plan, mut world: World) {
        if self.start.number.is_multiple_of(7) && 3 <= self.start.size.voters.get() {
            world.recover();
            plan.arrive(&mut world);
            let uid = world.servers[&self.goal.id].disk.uid;
            assert_eq!(uid, 1 + u8::from(self.is_emptied()), "{plan:#?}");
        }
    }
}

/// Outdated pods are irrelevant here, so their count selects the kind of disk: old, new, or
/// protected.
fn kind(start: &Beginning) -> Option<usize> {
    let first = start.all().into_iter().take(start.old.len());
    let kind = start.old.len();
    (kind < 3 && start.old.iter().copied().eq(first)).then_some(kind)
}

#[test]
fn each_server_is_replaced() {
    let (mut number, mut cases) = (0, 0);
    beginnings(7, 1, |start| {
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
}
