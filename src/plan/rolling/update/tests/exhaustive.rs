//! Tests updates for every small ensemble, set of down servers, leader, and set of outdated pods.
//! An update changes the intent, some or all templates, or neither.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Intent;
use crate::plan::rolling::tests::initial_states::InitialState;
use crate::plan::rolling::tests::initial_states::for_each_initial_state;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::Servers;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::assert_recreated_at_most_once;
use crate::plan::rolling::tests::request::recreated;
use crate::plan::step::Reason;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

/// A starting state, and the desired state.
struct Case<'a> {
    start: &'a InitialState,
    /// Whether the intent changes.
    intent: bool,
    /// The servers whose templates differ.
    templates: BTreeSet<ServerId>,
}

impl Case<'_> {
    fn new(start: &InitialState) -> Case<'_> {
        let templates = match start.number % 3 {
            0 => BTreeSet::new(),
            1 => start.all(),
            _ => start.subset(),
        };
        Case {
            start,
            intent: start.number % 4 < 3,
            templates,
        }
    }

    /// Builds the model. After an interrupted update, the intent or some objects are already as
    /// desired.
    fn world(&self) -> World {
        let mut world = self.start.world();
        for (id, server) in &mut world.servers {
            if !self.templates.contains(id) {
                server.set_image(NEWER);
            }
        }
        if !self.intent {
            world.seen.intent = Intent::Known(desired(&world));
        }
        let number = self.start.number;
        world.policy = number.is_multiple_of(2);
        if number.is_multiple_of(5) {
            world.small = self.start.all();
        }
        world.observe();
        world
    }

    /// Returns the servers due for a new pod.
    fn due(&self) -> BTreeSet<ServerId> {
        &self.start.old | &self.templates
    }

    /// Returns the servers that get a new pod when no server recovers.
    fn reached(&self) -> BTreeSet<ServerId> {
        match self.start.leader {
            Some(_) if !self.start.down.is_empty() => &self.due() & &self.start.down,
            _ => self.due(),
        }
    }

    /// Returns the server that the run waits for when no server recovers, unless there is nothing
    /// to do.
    fn awaited(&self, steps: &[Step]) -> Option<ServerId> {
        let idle = steps.is_empty() && self.due().is_empty();
        match self.start.leader {
            _ if idle => None,
            None => self.start.all().first().copied(),
            Some(_) => self.start.down.first().copied(),
        }
    }

    /// Asserts the expected outcome when no server recovers.
    fn check(&self) {
        let mut world = self.world();
        let before = world.servers.clone();
        let mut plan = TestDriver::new(Request::Update(desired(&world)), &world);
        match (plan.drive(&mut world), self.awaited(&plan.steps)) {
            (RunOutcome::Stuck(Reason::Unsynced(id, _)), Some(late)) => assert_eq!(id, late),
            (RunOutcome::Done, None) => {}
            (end, _) => panic!("{end:?}: {plan:#?}\n{before:#?}"),
        }
        assert_eq!(recreated(&before, &world), self.reached(), "{plan:#?}");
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

fn desired(world: &World) -> Box<Ensemble> {
    Box::new(Ensemble {
        image: NEWER.to_owned(),
        network_policy: true,
        ..world.intent().clone()
    })
}

#[test]
fn every_update_terminates() {
    let mut cases = 0;
    for_each_initial_state(4, 97, |start| {
        Case::new(start).check();
        cases += 1;
    });
    println!("{cases} updates");
}
