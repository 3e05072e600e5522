//! Visits every state that faults or a second run can lead to, with every outcome of each election.
//! The invariants must hold throughout, and each state must lead to an end without further faults.

use std::collections::HashMap;
use std::rc::Rc;

use crate::adopt::plan::tests::driver::Action;
use crate::adopt::plan::tests::driver::State;
use crate::adopt::plan::tests::invariants;
use crate::adopt::plan::tests::invariants::Verdict;
use crate::adopt::plan::tests::model::Pod;
use crate::adopt::plan::tests::model::Side;
use crate::adopt::plan::tests::scenario::Scenario;
use crate::adopt::plan::tests::scenario::Template;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;

#[derive(Clone, Copy, Debug)]
enum Event {
    Run(usize),
    PodProgresses,
    RunAgain,
    Crash(Side, u8),
    BringBack(u8),
}

struct Node {
    state: Rc<State>,
    origin: Option<(usize, Event)>,
    /// The nodes that lead here without a fault.
    predecessors: Vec<usize>,
}

struct Search<'a> {
    scenario: &'a Scenario,
    nodes: Vec<Node>,
    known: HashMap<Rc<State>, usize>,
}

impl Search<'_> {
    fn add(&mut self, mut state: State, origin: Option<(usize, Event)>, is_fault: bool) {
        let candidates = state.world.call_election();
        for winner in &candidates {
            let mut elected = state.clone();
            elected.world.servers[*winner].leads = true;
            self.add(elected, origin, is_fault);
        }
        if candidates.is_empty() {
            let state = Rc::new(state);
            let index = *self
                .known
                .entry(Rc::clone(&state))
                .or_insert(self.nodes.len());
            if index == self.nodes.len() {
                self.nodes.push(Node {
                    state,
                    origin,
                    predecessors: Vec::new(),
                });
            }
            self.nodes[index]
                .predecessors
                .extend(origin.filter(|_| !is_fault).map(|it| it.0));
        }
    }

    fn follow(&mut self, index: usize, event: Event, is_fault: bool) {
        let mut state = State::clone(&self.nodes[index].state);
        match event {
            Event::Run(run) => self.check(index, state.advance(self.scenario, run)),
            Event::PodProgresses => {
                state.world.progress();
                self.check(index, invariants::check_logins(&state.world));
            }
            Event::RunAgain => state.run_again(),
            Event::Crash(side, id) => state.world.server(side, id).pod = Pod::Crashed,
            Event::BringBack(id) => {
                let server = state.world.server(Side::Old, id);
                (server.desired, server.is_brought_back) = (Some(Template::default()), true);
            }
        }
        self.add(state, Some((index, event)), is_fault);
    }

    /// Fails with the shortest history that leads to the node.
    fn check(&self, index: usize, verdict: Verdict) {
        let Err(invariant) = verdict else { return };
        let origins = std::iter::successors(self.nodes[index].origin, |it| self.nodes[it.0].origin);
        let describe = |(from, event): (usize, Event)| match event {
            Event::Run(run) => format!(
                "run {run}: {:.50}",
                format!("{:?}", self.nodes[from].state.runs[run])
            ),
            other => format!("{other:?}"),
        };
        let mut history: Vec<String> = origins.map(describe).collect();
        history.reverse();
        panic!(
            "{}: violated: {invariant}\n{}\n{:?}",
            self.scenario.name(),
            history.join(", "),
            self.nodes[index].state
        );
    }

    fn check_that_all_lead_to(&self, mut ends: Vec<usize>) {
        let mut can_end = vec![false; self.nodes.len()];
        while let Some(index) = ends.pop() {
            if !std::mem::replace(&mut can_end[index], true) {
                ends.extend(&self.nodes[index].predecessors);
            }
        }
        for (index, can_end) in can_end.into_iter().enumerate() {
            self.check(index, invariants::require(can_end, "the adoption can end"));
        }
    }
}

/// Returns the phases in which the adoption can end.
fn explore(scenario: &Scenario, first: State, faults: fn(&State) -> Vec<Event>) -> Vec<Phase> {
    let mut search = Search {
        scenario,
        nodes: Vec::new(),
        known: HashMap::new(),
    };
    search.add(first, None, false);
    let (mut index, mut ends) = (0, Vec::new());
    while let Some(state) = search.nodes.get(index).map(|it| Rc::clone(&it.state)) {
        assert!(index < 200_000, "{} has too many states", scenario.name());
        let running = (0..state.runs.len()).filter(|it| state.runs[*it] != Action::Exit);
        let mut events: Vec<Event> = running.map(Event::Run).collect();
        if events.is_empty() {
            if state.is_deleted {
                search.check(index, invariants::check_undone(scenario, &state.world));
                ends.push(index);
            } else if state.record.phase == Phase::Done {
                search.check(index, invariants::check_adopted(scenario, &state.world));
                ends.push(index);
            } else {
                events.push(Event::RunAgain);
            }
        }
        events.extend((!state.world.is_settled()).then_some(Event::PodProgresses));
        for event in events {
            search.follow(index, event, false);
        }
        for event in faults(&state) {
            search.follow(index, event, true);
        }
        index += 1;
    }
    let mut phases: Vec<Phase> = ends
        .iter()
        .map(|it| search.nodes[*it].state.record.phase)
        .collect();
    search.check_that_all_lead_to(ends);
    println!("{}: {index} states", scenario.name());
    phases.sort();
    phases.dedup();
    phases
}

/// A run may be killed before any request. Servers fail any number of times, but one at a time, and
/// not between an observation and its step, which no planner could allow for.
fn faults(state: &State) -> Vec<Event> {
    let world = &state.world;
    if !world.is_settled() || world.servers.iter().any(|it| it.is_brought_back) {
        return Vec::new();
    }
    let mut events = vec![Event::RunAgain];
    if state.runs[0] == Action::Decide {
        let running = world.servers.iter().filter(|it| it.pod == Pod::InSync);
        events.extend(running.map(|it| Event::Crash(it.side, it.id)));
        let lowest = world
            .servers
            .iter()
            .find(|it| it.side == Side::Old && !it.exists());
        events.extend(lowest.map(|it| Event::BringBack(it.id)));
    }
    events
}

fn survives_faults(method: Method, ends: &[Phase]) {
    for scenario in Scenario::all(method) {
        assert_eq!(explore(&scenario, State::new(&scenario), faults), ends);
    }
}

#[test]
fn a_swap_survives_every_fault() {
    survives_faults(Method::Swap, &[Phase::Done]);
}

#[test]
fn taking_seats_survives_every_fault() {
    survives_faults(Method::Seats, &[Phase::Done]);
}

/// The adoption is undone if the old server comes back after its disk was copied.
#[test]
fn a_copy_survives_every_fault() {
    survives_faults(Method::Copy, &[Phase::Undoing, Phase::Done]);
}

fn interleave(second: &Action, ends: &[Phase]) {
    for (method, ids) in [
        (Method::Swap, 1..=3),
        (Method::Seats, 0..=2),
        (Method::Copy, 1..=1),
    ] {
        let scenario = Scenario::new(method, ids, 3);
        let mut first = State::new(&scenario);
        first.runs.push(second.clone());
        assert_eq!(explore(&scenario, first, |_| Vec::new()), ends);
    }
}

#[test]
fn two_adoptions_may_interleave() {
    interleave(&Action::TakeLease { undoes: false }, &[Phase::Done]);
}

#[test]
fn an_undo_may_interleave_with_an_adoption() {
    interleave(
        &Action::TakeLease { undoes: true },
        &[Phase::Undoing, Phase::Done],
    );
}

#[test]
fn an_adoption_may_take_the_lease_from_an_undo() {
    for (method, ids) in [
        (Method::Swap, 1..=1),
        (Method::Seats, 1..=3),
        (Method::Copy, 1..=1),
    ] {
        let scenario = Scenario::new(method, ids, 1);
        let steps = State::new(&scenario).finish(&scenario);
        let (_, mut last) = steps
            .into_iter()
            .rfind(|(_, it)| it.record.can_undo())
            .unwrap();
        last.runs = vec![Action::RecordUndo, Action::TakeLease { undoes: false }];
        assert_eq!(
            explore(&scenario, last, |_| Vec::new()),
            [Phase::Undoing, Phase::Done]
        );
    }
}
