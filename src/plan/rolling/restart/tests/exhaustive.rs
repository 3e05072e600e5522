//! Tests full and partial restarts for every small ensemble, set of down servers, leader, and set
//! of outdated pods.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::restart::Targets;
use crate::plan::rolling::tests::initial_states::InitialState;
use crate::plan::rolling::tests::initial_states::for_each_initial_state;
use crate::plan::rolling::tests::model::Servers;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::assert_recreated_at_most_once;
use crate::plan::rolling::tests::request::recreated;
use crate::plan::step::Reason;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

/// A starting state, and the servers to restart.
struct Case<'a> {
    start: &'a InitialState,
    whom: Targets,
    chosen: BTreeSet<ServerId>,
}

impl Case<'_> {
    /// Returns whether any target is serving initially.
    fn serves(&self) -> bool {
        let InitialState { leader, down, .. } = self.start;
        leader.is_some() && !self.chosen.is_subset(down)
    }

    /// Returns the down servers that are not targets.
    fn down_non_targets(&self) -> BTreeSet<ServerId> {
        &self.start.down - &self.chosen
    }

    fn is_refused(&self) -> bool {
        self.serves() && !self.down_non_targets().is_empty()
    }

    /// Returns the targets due for a new pod: the outdated ones of an interrupted restart, or else
    /// all.
    fn due(&self) -> BTreeSet<ServerId> {
        let old = &self.start.old & &self.chosen;
        if old.is_empty() {
            self.chosen.clone()
        } else {
            old
        }
    }

    /// An interrupted restart does not mark the templates again.
    fn is_marked(&self) -> bool {
        self.start.old.is_disjoint(&self.chosen) && !self.is_refused()
    }

    /// Returns the servers that get a new pod when no server recovers.
    fn reached(&self) -> BTreeSet<ServerId> {
        let InitialState { leader, down, .. } = self.start;
        match leader {
            _ if self.is_refused() => BTreeSet::new(),
            Some(_) if !down.is_empty() => &self.due() & down,
            _ => self.due(),
        }
    }

    /// Returns the server that the run waits for when no server recovers.
    fn awaited(&self) -> Option<ServerId> {
        let InitialState { leader, down, .. } = self.start;
        match leader {
            None => self.chosen.first().copied(),
            Some(_) => (&self.chosen & down).first().copied(),
        }
    }

    /// Asserts the expected outcome when no server recovers.
    fn check(&self) {
        let mut world = self.start.world();
        let before = world.servers.clone();
        let mut plan = TestDriver::new(Request::Restart(self.whom.clone()), &world);
        match (plan.drive(&mut world), self.awaited()) {
            (RunOutcome::Refused(Refusal::Beside { missing, .. }), _) => {
                assert!(self.is_refused() && plan.steps.is_empty());
                assert_eq!(missing, self.down_non_targets());
            }
            (RunOutcome::Stuck(Reason::Unsynced(id, _)), Some(late)) => assert_eq!(id, late),
            (RunOutcome::Done, None) => {}
            (end, _) => panic!("{end:?}: {plan:#?}\n{before:#?}"),
        }
        assert_eq!(recreated(&before, &world), self.reached(), "{plan:#?}");
        let steps = plan.steps.iter();
        let marks = steps.filter(|step| matches!(step, Step::Mark { .. }));
        assert_eq!(marks.count(), usize::from(self.is_marked()), "{plan:#?}");
        self.check_recovery(plan, world, &before);
    }

    /// Asserts that the run finishes after all servers recover. Samples one case in seven.
    fn check_recovery(&self, mut plan: TestDriver<World>, mut world: World, before: &Servers) {
        if self.start.number.is_multiple_of(7) {
            world.recover();
            plan.run_to_goal(&mut world);
            assert_recreated_at_most_once(before, &world);
            assert_eq!(recreated(before, &world), self.due(), "{plan:#?}");
        }
    }
}

fn check(start: &InitialState, targets: Targets) {
    let chosen = match &targets {
        Targets::All => start.all(),
        Targets::These(ids) => ids.clone(),
    };
    let case = Case {
        start,
        whom: targets,
        chosen,
    };
    case.check();
}

#[test]
fn all_are_restarted() {
    let mut cases = 0;
    for_each_initial_state(4, 71, |start| {
        check(start, Targets::All);
        cases += 1;
    });
    println!("{cases} restarts of all");
}

#[test]
fn some_are_restarted() {
    let mut cases = 0;
    for_each_initial_state(4, 89, |start| {
        let some = start.subset();
        if !some.is_empty() {
            check(start, Targets::These(some));
            cases += 1;
        }
    });
    println!("{cases} restarts of some");
}
