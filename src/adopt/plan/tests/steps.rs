//! Tests the steps of an undisturbed adoption, and that a dry run predicts them.

use crate::adopt::plan::simulate::remaining_steps;
use crate::adopt::plan::tests::driver::State;
use crate::adopt::plan::tests::scenario::Scenario;
use crate::ensemble::adoption::Method;
use crate::plan::adopt_step::AdoptStep;

fn steps_from(state: State, scenario: &Scenario) -> Vec<AdoptStep> {
    state
        .finish(scenario)
        .into_iter()
        .map(|(step, _)| step)
        .collect()
}

fn is_restart(step: &AdoptStep) -> bool {
    matches!(step, AdoptStep::RestartServer { .. })
}

/// Elections decide the order within a rolling restart.
fn with_sorted_restarts(mut steps: Vec<AdoptStep>) -> Vec<AdoptStep> {
    for round in steps.split_mut(|it| !is_restart(it)) {
        round.sort_by_key(ToString::to_string);
    }
    steps
}

#[test]
fn a_dry_run_predicts_the_remaining_steps() {
    for scenario in [Method::Swap, Method::Seats, Method::Copy]
        .into_iter()
        .flat_map(Scenario::all)
    {
        for (step, mut state) in State::new(&scenario).finish(&scenario) {
            state.run_again();
            let observed = state.world.observe(state.record.method);
            let predicted =
                remaining_steps(&scenario.goal, &state.record, &observed, |record, id| {
                    scenario.template(record, id)
                });
            assert_eq!(
                with_sorted_restarts(predicted),
                with_sorted_restarts(steps_from(state, &scenario)),
                "{}, before {step:?}",
                scenario.name()
            );
        }
    }
}

#[test]
fn observing_stops_before_the_point_of_no_return() {
    for (method, last) in [(Method::Swap, 95), (Method::Seats, 91)] {
        let mut scenario = Scenario::new(method, 1..=5, 3);
        scenario.goal.observe_only = true;
        let expected = [
            AdoptStep::Join {
                servers: (91..=last).collect(),
            },
            AdoptStep::TestDns,
            AdoptStep::BackUpSource,
        ];
        assert_eq!(steps_from(State::new(&scenario), &scenario), expected);
        scenario.goal.backs_up = false;
        assert_eq!(steps_from(State::new(&scenario), &scenario), expected[..2]);
    }
}

/// Restarting an only server would be another outage.
#[test]
fn three_servers_restart_once_each_and_a_single_one_never() {
    for (method, size, restarts) in [
        (Method::Copy, 1, 0),
        (Method::Swap, 1, 0),
        (Method::Swap, 3, 3),
        (Method::Seats, 3, 3),
    ] {
        let scenario = Scenario::new(method, 1..=size, size);
        let steps = steps_from(State::new(&scenario), &scenario);
        assert_eq!(
            steps.iter().filter(|it| is_restart(it)).count(),
            restarts,
            "{steps:?}"
        );
    }
}
