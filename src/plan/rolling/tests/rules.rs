//! Tests the individual rules for restart order, with their waits and messages.

use crate::ensemble::Observed;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::fixture::response_mut;
use crate::plan::members::scale::tests::driver::refused;
use crate::plan::members::scale::tests::driver::waits;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::ids;
use crate::plan::rolling::has_quorum_without;
use crate::plan::rolling::tests::driver::first_decision;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::model_server::PodPhase;
use crate::plan::rolling::tests::request::restart;
use crate::plan::rolling::tests::request::restart_of;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;

/// Returns a model in which server 2 leads and all pods are outdated.
pub(crate) fn old(voters: u8, observers: u8) -> World {
    let size = goal(voters, observers);
    let all = size.roles().into_keys().collect();
    World::with_state(size, Some(id(2)), &ids(&[]), &all)
}

/// Returns the first decision of a restart after `change` is applied.
fn after(world: &World, change: impl FnOnce(&mut Observed)) -> Next {
    first_decision(&restart(), world, change)
}

pub(crate) fn leader(seen: &mut Observed) -> &mut Monitor {
    let answer = response_mut(seen.members.get_mut(&id(2)).unwrap());
    answer.monitor.as_mut().unwrap()
}

pub(crate) fn restarts(number: u8, serves: bool, leads: bool) -> Next {
    Next::Do(Step::Restart {
        server: id(number),
        serves,
        leads,
    })
}

fn without_leader(world: &World, elapsed: i64) -> Next {
    let run = Run {
        elapsed,
        leaderless: Some(0),
        ..Run::default()
    };
    restart().next(&world.changes_of(&restart()), &world.seen, &run)
}

#[test]
fn the_lowest_goes_first_and_the_leader_last() {
    let mut world = old(3, 1);
    for (number, leads) in [(1, false), (3, false), (4, false), (2, true)] {
        let next = after(&world, |_| {});
        assert_eq!(next, restarts(number, true, leads));
        let server = world.servers.get_mut(&id(number)).unwrap();
        server.made_from = server.template.clone();
        world.observe();
    }
}

#[test]
fn the_leader_counts_all() {
    let world = old(3, 0);
    let fewer = after(&world, |seen| leader(seen).synced_followers = Some(1));
    let text = "the leader has 1 of 2 followers in sync";
    assert_eq!(waits(fewer).to_string(), text);
    let voteless = after(&world, |seen| {
        leader(seen).synced_non_voting_followers = Some(1);
    });
    assert_eq!(waits(voteless).to_string(), text);
    let pending = after(&world, |seen| leader(seen).pending_syncs = Some(1));
    let text = "the leader is bringing 1 more into sync";
    assert_eq!(waits(pending).to_string(), text);
    let unknown = after(&world, |seen| leader(seen).pending_syncs = None);
    assert_eq!(unknown, restarts(1, true, false));
}

#[test]
fn a_leader_that_does_not_count_is_refused() {
    let world = old(3, 0);
    let text = "the leader does not report which servers are in sync: is `mntr` in 4lw.commands.whitelist?";
    let silent = after(&world, |seen| {
        response_mut(seen.members.get_mut(&id(2)).unwrap()).monitor = None;
    });
    assert_eq!(refused(silent).to_string(), text);
    let partial = after(&world, |seen| leader(seen).synced_followers = None);
    assert_eq!(refused(partial).to_string(), text);
}

#[test]
fn a_restart_waits_until_all_have_the_current_member_list() {
    let world = old(3, 1);
    let text =
        |number: u8| format!("server {number} is not in sync under the ensemble's member list");
    for number in [1, 3, 4] {
        let late = after(&world, |seen| {
            let answer = response_mut(seen.members.get_mut(&id(number)).unwrap());
            answer.config.as_mut().unwrap().version = Some(1);
        });
        assert_eq!(waits(late).to_string(), text(number));
    }
}

#[test]
fn a_terminating_pod_is_awaited_first() {
    let world = old(3, 0);
    let ends = |seen: &mut Observed| {
        let pod = seen.members.get_mut(&id(3)).unwrap().pod.as_mut();
        pod.unwrap().deleting = true;
    };
    let text = "the pod of server 3 is stopping";
    assert_eq!(waits(after(&world, ends)).to_string(), text);
    let other = first_decision(&restart_of(&[1]), &world, ends);
    assert_eq!(waits(other).to_string(), text);
}

/// Marks a server's pod as having been unready for `seconds`.
pub(crate) fn unready(seen: &mut Observed, number: u8, seconds: Option<i64>) {
    let since = seconds.map(|seconds| seen.now - seconds);
    let pod = seen.members.get_mut(&id(number)).unwrap().pod.as_mut();
    let pod = pod.unwrap();
    (pod.ready, pod.unready_since) = (false, since);
}

/// The wait is limited. A pod that stays unready is restarted first, because that may fix it and no
/// other pod can be evicted.
#[test]
fn a_pod_that_is_not_ready_is_waited_for() {
    let text = "server 3 is serving, but Kubernetes does not report it ready yet";
    for seconds in [None, Some(120)] {
        let next = after(&old(3, 0), |seen| unready(seen, 3, seconds));
        assert_eq!(waits(next).to_string(), text);
    }
    let next = after(&old(3, 0), |seen| unready(seen, 3, Some(121)));
    assert_eq!(next, restarts(3, true, false));
    let leads = after(&old(3, 0), |seen| unready(seen, 2, Some(121)));
    assert_eq!(leads, restarts(2, true, true));
    let other = first_decision(&restart_of(&[1]), &old(3, 0), |seen| {
        unready(seen, 3, Some(121));
    });
    assert_eq!(waits(other).to_string(), text);
}

#[test]
fn a_controller_that_is_late_is_waited_for() {
    let late = after(&old(3, 0), |seen| {
        let workload = seen.members.get_mut(&id(3)).unwrap().workload.as_mut();
        workload.unwrap().revision = None;
    });
    let text = "the StatefulSet controller has not seen the newest template of server 3 yet";
    assert_eq!(waits(late).to_string(), text);
}

/// The leader's count decides whether an unreachable server is serving. If all voters are counted,
/// one may be restarted.
#[test]
fn an_unreachable_server_restarts_only_if_the_leaders_count_is_conclusive() {
    let mut world = old(3, 0);
    world.mute.extend([id(3)]);
    world.observe();
    assert_eq!(after(&world, |_| {}), restarts(3, true, false));
    let unwell = waits(after(&world, |seen| unready(seen, 3, None))).to_string();
    assert!(unwell.starts_with("server 3 is not in sync"));
    let late = waits(after(&world, |seen| {
        response_mut(seen.members.get_mut(&id(1)).unwrap()).config = None;
    }));
    assert!(late.to_string().starts_with("server 3 is not in sync"));
    let uncounted = after(&world, |seen| leader(seen).synced_followers = Some(1));
    assert_eq!(uncounted, restarts(3, false, false));
    let unknown = after(&world, |seen| leader(seen).synced_followers = None);
    assert!(matches!(unknown, Next::Wait(_)));
}

/// Otherwise an update that raises `maxClientCnxns` would be blocked by the problem that it fixes.
#[test]
fn followers_whose_connections_are_used_up_go_while_the_leader_counts_all() {
    let used_up = Probe::UsedUp(String::new());
    let next = |third: &Probe, counted: u64| {
        after(&old(3, 0), |seen| {
            for (number, probe) in [(1, &used_up), (3, third)] {
                unready(seen, number, None);
                seen.members.get_mut(&id(number)).unwrap().probe = probe.clone();
            }
            leader(seen).synced_followers = Some(counted);
        })
    };
    assert_eq!(next(&used_up, 2), restarts(1, true, false));
    assert!(matches!(next(&used_up, 1), Next::Wait(_)));
    assert!(matches!(next(&Probe::Refused, 2), Next::Wait(_)));
}

#[test]
fn an_observer_that_cannot_be_asked_has_no_vote_to_miss() {
    let mut world = old(3, 1);
    for mute in [4, 3] {
        world.mute.extend([id(mute)]);
        world.observe();
        assert_eq!(after(&world, |_| {}), restarts(4, false, false));
    }
}

/// The planner never calls this for a serving server, but the result must still be safe.
#[test]
fn the_quorum_depends_on_a_counted_server() {
    assert!(!has_quorum_without(&old(3, 0).seen, id(1)));
}

/// Two of four are not a majority, whatever the leader reports.
#[test]
fn an_unreachable_server_stays_if_the_majority_may_need_it() {
    let mut world = old(4, 0);
    world.mute.extend([id(3), id(4)]);
    world.observe();
    let next = after(&world, |seen| leader(seen).synced_followers = Some(1));
    assert!(
        waits(next)
            .to_string()
            .starts_with("server 3 is not in sync")
    );
}

#[test]
fn an_outage_is_half_a_minute_without_a_leader() {
    let mut world = old(3, 0);
    world.depose(100);
    assert!(matches!(without_leader(&world, 29), Next::Wait(_)));
    assert_eq!(without_leader(&world, 30), restarts(1, false, false));
}

/// The new leader does not serve while it writes its snapshot.
#[test]
fn an_election_may_take_longer_with_a_large_heap() {
    let mut world = old(3, 0);
    world.depose(100);
    for member in world.seen.members.values_mut() {
        member.pod.as_mut().unwrap().memory_limit = "6Gi".parse().ok();
    }
    assert!(matches!(without_leader(&world, 90), Next::Wait(_)));
    assert_eq!(without_leader(&world, 91), restarts(1, false, false));
}

/// An unreachable server may be serving. A stopped one is not.
#[test]
fn in_an_outage_goes_only_who_is_known_not_to_serve() {
    let mut world = old(3, 0);
    world.depose(100);
    world.mute.extend([id(1), id(2)]);
    world.observe();
    assert_eq!(without_leader(&world, 99), restarts(3, false, false));
    world.mute.extend([id(3)]);
    world.observe();
    assert!(matches!(without_leader(&world, 99), Next::Wait(_)));
    world.servers.get_mut(&id(2)).unwrap().life = PodPhase::Starting(9);
    world.observe();
    assert_eq!(without_leader(&world, 99), restarts(2, false, false));
}

/// Without its revision label, a pod's template is unknown.
#[test]
fn a_pod_without_a_revision_is_not_old() {
    let next = after(&old(3, 0), |seen| {
        for id in ids(&[2, 3]) {
            let pod = seen.members.get_mut(&id).unwrap().pod.as_mut();
            pod.unwrap().revision = None;
        }
    });
    assert_eq!(next, restarts(1, true, false));
    let gone = after(&old(3, 0), |seen| {
        let member = seen.members.get_mut(&id(1)).unwrap();
        (member.pod, member.probe) = (None, Probe::NotAsked);
        leader(seen).synced_followers = Some(1);
    });
    let text = "its pod does not exist yet";
    assert!(waits(gone).to_string().ends_with(text));
}
