//! Tests the planner with observations that the model does not produce.

use crate::adopt::plan;
use crate::adopt::plan::AdoptNext;
use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::source_record::initial_record;
use crate::adopt::plan::tests::driver::State;
use crate::adopt::plan::tests::model::Side;
use crate::adopt::plan::tests::scenario::Scenario;
use crate::ensemble::Mode;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::observed::AdoptionState;
use crate::ensemble::adoption::observed::NewServer;
use crate::ensemble::adoption::observed::OldServer;
use crate::ensemble::adoption::observed::Serving;
use crate::ensemble::membership::ServerLine;
use crate::plan::adopt_step::AdoptStep;

fn decide(scenario: &Scenario, state: &State, change: impl Fn(&mut AdoptionState)) -> AdoptNext {
    let mut observed = state.world.observe(state.record.method);
    change(&mut observed);
    plan::next(
        &scenario.goal,
        &state.record,
        &observed,
        &state.planner_run(),
    )
}

/// Returns what the planner decides for three servers, if the observation before `step` is changed.
fn instead_of(method: Method, step: &AdoptStep, change: impl Fn(&mut AdoptionState)) -> AdoptNext {
    let scenario = Scenario::new(method, 1..=3, 3);
    let steps = State::new(&scenario).finish(&scenario);
    decide(
        &scenario,
        &steps.iter().find(|(it, _)| it == step).unwrap().1,
        change,
    )
}

fn swap() -> AdoptStep {
    AdoptStep::Swap {
        leave: [1, 2, 3].into(),
        version: 1,
    }
}

fn new(state: &mut AdoptionState, id: u8) -> &mut NewServer {
    state.new.get_mut(&id).unwrap()
}

#[track_caller]
fn assert_waits(next: &AdoptNext, reason: &str) {
    assert!(
        matches!(next, AdoptNext::Wait(it) if it.contains(reason)),
        "{next:?}"
    );
}

#[test]
fn a_voter_that_responds_without_being_in_sync_holds_up_every_disruption() {
    let of_leader: &[fn(&mut Serving)] = &[
        |it| it.synced_followers = Some(1),
        |it| it.mode = Mode::Follower,
        |it| it.mode = Mode::Standalone,
    ];
    let of_follower: &[fn(&mut Serving)] = &[
        |it| it.zxid = Zxid(1),
        |it| it.mode = Mode::Leader,
        |it| it.mode = Mode::Observer,
        |it| it.mode = Mode::ReadOnly,
    ];
    for method in [Method::Swap, Method::Seats] {
        let scenario = Scenario::new(method, 0..=2, 3);
        let mut steps = State::new(&scenario).finish(&scenario);
        steps.retain(|(it, _)| {
            matches!(
                it,
                AdoptStep::Commit
                    | AdoptStep::Swap { .. }
                    | AdoptStep::CloseSource { .. }
                    | AdoptStep::StopSource { .. }
                    | AdoptStep::RestartServer { .. }
            )
        });
        assert!(6 <= steps.len());
        for (_, state) in steps {
            for voter in state.world.voters() {
                for fault in if voter.leads { of_leader } else { of_follower } {
                    let next = decide(&scenario, &state, |it| {
                        let serving = match voter.side {
                            Side::Old => &mut it.old.get_mut(&voter.id).unwrap().serving,
                            Side::New => &mut new(it, voter.id).serving,
                        };
                        fault(serving.as_mut().unwrap());
                    });
                    assert_waits(&next, "");
                }
            }
        }
    }
}

#[test]
fn the_swap_and_the_names_wait_for_every_temporary_server() {
    let faults: [fn(&mut NewServer); 4] = [
        |it| it.is_ready = false,
        |it| it.serving.as_mut().unwrap().mode = Mode::Observer,
        |it| it.serving.as_mut().unwrap().zxid = Zxid(1),
        |it| it.member_list.as_mut().unwrap().version = Some(0),
    ];
    for step in [swap(), AdoptStep::MoveNames] {
        for fault in faults {
            assert_waits(
                &instead_of(Method::Swap, &step, |it| fault(new(it, 91))),
                "new server 91",
            );
        }
    }
}

#[test]
fn a_member_list_that_someone_changed_is_not_swapped() {
    for last in [2, 4] {
        let line = |id| {
            (
                ServerId::any(id),
                ServerLine::with_default_ports(String::new()),
            )
        };
        let next = instead_of(Method::Swap, &swap(), |state| {
            for server in state.new.values_mut() {
                server.member_list.as_mut().unwrap().servers = (1..=last).map(line).collect();
            }
        });
        assert!(matches!(next, AdoptNext::Refuse(_)), "{next:?}");
    }
}

#[test]
fn no_seat_is_vacated_during_a_rollout() {
    let stop = AdoptStep::CloseSource {
        servers: [3].into(),
    };
    assert_waits(
        &instead_of(Method::Seats, &stop, |it| {
            it.old.get_mut(&1).unwrap().has_stale_revision = true;
        }),
        "rollout",
    );
}

#[test]
fn a_stuck_server_is_restarted_only_with_a_new_template() {
    for (is_outdated, expected) in [
        (false, AdoptNext::Stuck(91)),
        (true, AdoptNext::Do(AdoptStep::RestartServer { server: 91 })),
    ] {
        let stuck = NewServer {
            is_stuck: true,
            is_outdated: Some(is_outdated),
            ..NewServer::default()
        };
        assert_eq!(
            instead_of(Method::Seats, &AdoptStep::Commit, |it| new(it, 91)
                .clone_from(&stuck)),
            expected
        );
    }
}

#[test]
fn the_leader_is_not_restarted_before_a_follower() {
    let next = instead_of(
        Method::Swap,
        &AdoptStep::RestartServer { server: 1 },
        |state| {
            for (id, server) in &mut state.new {
                server.serving.as_mut().unwrap().mode = if *id == 1 {
                    Mode::Leader
                } else {
                    Mode::Follower
                };
            }
        },
    );
    assert_eq!(next, AdoptNext::Do(AdoptStep::RestartServer { server: 2 }));
}

#[test]
fn a_gated_old_pod_may_return_only_before_the_swap() {
    let lose_pod = |state: &mut AdoptionState| {
        state.old.insert(
            1,
            OldServer {
                is_gated: true,
                ..OldServer::default()
            },
        );
    };
    for (step, expected) in [
        (swap(), AdoptStep::UngateSource),
        (AdoptStep::MoveNames, AdoptStep::MoveNames),
    ] {
        assert_eq!(
            instead_of(Method::Swap, &step, lose_pod),
            AdoptNext::Do(expected)
        );
    }
}

#[test]
fn an_outdated_seat_that_cannot_join_is_restarted_only_while_the_others_serve() {
    for others_serve in [true, false] {
        let next = instead_of(Method::Seats, &AdoptStep::MoveClients, |state| {
            *new(state, 3) = NewServer {
                is_outdated: Some(true),
                ..NewServer::default()
            };
            state.old.retain(|id, _| others_serve || *id != 1);
        });
        assert_eq!(
            next == AdoptNext::Do(AdoptStep::RestartServer { server: 3 }),
            others_serve
        );
    }
}

#[test]
fn without_a_quorum_the_gate_is_removed_only_if_no_disk_has_the_swap() {
    for on_last_disk in [Some(false), Some(true), None] {
        let next = instead_of(Method::Swap, &swap(), |state| {
            for server in state.old.values_mut() {
                *server = OldServer {
                    is_gated: true,
                    ..OldServer::default()
                };
            }
            for server in state.new.values_mut() {
                *server = NewServer {
                    has_vote_on_disk: Some(false),
                    ..NewServer::default()
                };
            }
            new(state, 93).has_vote_on_disk = on_last_disk;
        });
        if on_last_disk == Some(false) {
            assert_eq!(next, AdoptNext::Do(AdoptStep::UngateSource));
        } else {
            assert_waits(&next, "scheduling gate");
        }
    }
}

#[test]
fn a_closed_server_is_not_stopped_during_an_election() {
    let stop = AdoptStep::StopSource {
        servers: [3].into(),
    };
    let next = instead_of(Method::Seats, &stop, |state| {
        for server in state.old.values_mut() {
            server.serving = None;
        }
    });
    assert_waits(&next, "several voters");
}

#[test]
fn names_are_pinned_unless_a_server_would_bind_to_the_pinned_address() {
    for (host, listens_on_all, is_pinned) in [
        ("old-0.old-headless.demo.svc.cluster.local", false, true),
        ("0.0.0.0", false, true),
        ("old-0.old-headless", true, true),
        ("old-0.old-headless", false, false),
        ("old-0.old-headless.demo.svc", false, false),
        ("old-0.old-headless.demo.svc.cluster.local.", false, false),
    ] {
        let mut found = Inspection::chart(3);
        found.servers[0].config.add_entries(&format!(
            "server.1={host}:2888:3888\nquorumListenOnAllIPs={listens_on_all}"
        ));
        let record = initial_record(&found, &[].into());
        assert_eq!(record.pod_names.is_some(), is_pinned, "{host}");
    }
}

#[test]
fn a_closed_server_does_not_hold_up_the_repair_of_a_new_one() {
    let stop = AdoptStep::StopSource {
        servers: [2].into(),
    };
    let next = instead_of(Method::Seats, &stop, |state| {
        *new(state, 3) = NewServer {
            is_stuck: true,
            is_outdated: Some(true),
            ..NewServer::default()
        };
    });
    assert_eq!(next, AdoptNext::Do(AdoptStep::RestartServer { server: 3 }));
}
