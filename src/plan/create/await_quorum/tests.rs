//! Tests the bootstrap planner on synthetic observations.

use super::*;
use crate::ensemble::Mode;
use crate::ensemble::intent::Storage;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::fixture;

/// Returns the decision after all servers have been retried.
fn go(seen: &Observed, waited: i64) -> Next {
    let wait = Waiting {
        began: seen.now - waited,
        waited,
        retried: seen.members.keys().map(|id| (*id, 0)).collect(),
    };
    next(seen, &wait)
}

/// Covers every size, number of serving servers, and leader.
#[test]
fn seals_at_the_first_majority_and_ends_with_the_last_voter() {
    for size in 1..=9_u8 {
        for serving in 0..=size {
            let mut seen = fixture::ensemble(size, serving);
            let sealing = go(&seen, RETRY_GRACE_SECONDS);
            seen.sealed = Fact::Unknown;
            let unseen = go(&seen, RETRY_GRACE_SECONDS);
            seen.sealed = Fact::Known(true);
            let sealed = go(&seen, RETRY_GRACE_SECONDS);
            if serving * 2 <= size {
                assert!(
                    matches!(sealing, Next::Wait(_)),
                    "{serving} of {size}: {sealing:?}"
                );
                assert!(matches!(sealed, Next::Wait(_)));
            } else {
                assert_eq!(sealing, Next::Seal);
                let done = matches!(unseen, Next::Done(_));
                assert_eq!(done, serving == size, "{unseen:?}");
                assert!(done || unseen == Next::Seal, "{unseen:?}");
                assert_eq!(
                    matches!(sealed, Next::Done(_)),
                    serving == size,
                    "{serving} of {size}: {sealed:?}"
                );
            }
        }
    }
}

#[test]
fn stops_with_the_cause_and_seals_before_it_stops() {
    let mut seen = fixture::ensemble(3, 2);
    let last = seen.members.values_mut().last().unwrap();
    last.workload = Some(Workload {
        name: "zk-server-3".to_owned(),
        replicas: 1,
        revision: None,
        failed_create: Some("exceeded quota".to_owned()),
        marked: None,
        mark: None,
        ..Workload::default()
    });
    last.pod = None::<Pod>;
    assert_eq!(go(&seen, RETRY_GRACE_SECONDS), Next::Seal);
    seen.sealed = Fact::Known(true);
    assert!(
        matches!(go(&seen, RETRY_GRACE_SECONDS), Next::Stop(stuck) if stuck[0].1.what.contains("quota"))
    );
}

#[test]
fn two_leaders_and_differing_lists_are_no_quorum() {
    let mut seen = fixture::ensemble(3, 3);
    for member in seen.members.values_mut() {
        fixture::response_mut(member).mode = Mode::Leader;
    }
    assert!(matches!(
        go(&seen, RETRY_GRACE_SECONDS),
        Next::Wait(Unverified::TwoLeaders(_))
    ));
    let mut seen = fixture::ensemble(3, 3);
    seen.sealed = Fact::Known(true);
    fixture::response_mut(seen.members.values_mut().last().unwrap()).config = None;
    assert!(matches!(
        go(&seen, RETRY_GRACE_SECONDS),
        Next::Wait(Unverified::Differs(_))
    ));
    let mut seen = fixture::ensemble(3, 3);
    seen.sealed = Fact::Known(true);
    fixture::response_mut(seen.members.values_mut().next().unwrap())
        .monitor
        .as_mut()
        .unwrap()
        .synced_followers = Some(1);
    assert!(matches!(
        go(&seen, RETRY_GRACE_SECONDS),
        Next::Wait(Unverified::Unsynced {
            synced: 1,
            wanted: 2
        })
    ));
}

#[test]
fn an_earlier_failure_gets_a_retry_and_a_grace_period() {
    let mut seen = fixture::ensemble(3, 0);
    let first = seen.members.values_mut().next().unwrap();
    first.pod = None;
    first.workload = Some(Workload {
        name: "zk-server-1".to_owned(),
        replicas: 0,
        revision: None,
        failed_create: None,
        marked: None,
        mark: None,
        ..Workload::default()
    });
    let first = *seen.members.keys().next().unwrap();
    let first_look = Waiting {
        began: seen.now,
        ..Waiting::default()
    };
    let begun = next(&seen, &first_look);
    assert_eq!(begun, Next::Retry([first].into()));
    let waits = |waited| matches!(go(&seen, waited), Next::Wait(_));
    assert!(waits(0) && waits(RETRY_GRACE_SECONDS - 1) && !waits(RETRY_GRACE_SECONDS));
}

#[test]
fn a_failure_in_a_pod_of_this_run_is_final() {
    let mut seen = fixture::ensemble(3, 0);
    seen.now = 100;
    let first = seen.members.values_mut().next().unwrap();
    let pod = first.pod.as_mut().unwrap();
    pod.waiting = Some(("ImagePullBackOff".to_owned(), "not found".to_owned()));
    (pod.running, pod.was_started, pod.created) = (false, false, Some(90));
    first.probe = Probe::NotAsked;
    let began = |began| {
        let wait = Waiting {
            began,
            ..Waiting::default()
        };
        next(&seen, &wait)
    };
    assert!(matches!(began(90), Next::Stop(_)), "{:?}", began(90));
    assert!(matches!(began(91), Next::Retry(_)), "{:?}", began(91));
}

/// Returns three servers at time 100. The first has a pod of this age, whose container is waiting
/// for `reason`.
fn first_waits(age: i64, reason: &str, message: &str) -> (Observed, ServerId) {
    let mut seen = fixture::ensemble(3, 0);
    seen.now = 100;
    let first = seen.members.values_mut().next().unwrap();
    let pod = first.pod.as_mut().unwrap();
    pod.waiting = Some((reason.to_owned(), message.to_owned()));
    (pod.running, pod.was_started, pod.created) = (false, false, Some(100 - age));
    first.probe = Probe::NotAsked;
    let id = first.id;
    (seen, id)
}

#[test]
fn a_pod_that_came_before_the_identity_is_retried_at_once() {
    let missing = "secret \"zk-identity\" not found";
    for age in [0, 2, 60] {
        let (seen, id) = first_waits(age, "CreateContainerConfigError", missing);
        let wait = Waiting {
            began: seen.now,
            ..Waiting::default()
        };
        assert_eq!(next(&seen, &wait), Next::Retry([id].into()));
    }
}

#[test]
fn a_late_retry_also_gets_a_grace_period() {
    let (mut seen, id) = first_waits(40, "ImagePullBackOff", "not found");
    let mut wait = Waiting {
        began: 70,
        waited: 30,
        ..Waiting::default()
    };
    wait.record_retry(id);
    assert!(matches!(next(&seen, &wait), Next::Wait(_)));
    wait.waited += RETRY_GRACE_SECONDS;
    assert!(matches!(next(&seen, &wait), Next::Stop(_)));
    let pod = seen.members.get_mut(&id).unwrap().pod.as_mut().unwrap();
    (pod.deleting, pod.due) = (true, Some(150));
    assert!(matches!(next(&seen, &wait), Next::Wait(_)));
    seen.now = 151 + RETRY_GRACE_SECONDS;
    assert!(matches!(next(&seen, &wait), Next::Stop(_)), "it is overdue");
}

/// Without a disk, deleting the pod would lose the crashed container's data.
#[test]
fn a_pod_that_holds_data_is_never_recreated() {
    let retries = |ephemeral: bool, ran: bool| {
        let mut seen = fixture::ensemble(3, 0);
        let Intent::Known(ensemble) = &mut seen.intent else {
            panic!("the fixture has an intent");
        };
        if ephemeral {
            ensemble.storage = Storage::Ephemeral;
        }
        let first = seen.members.values_mut().next().unwrap();
        let pod = first.pod.as_mut().unwrap();
        pod.waiting = Some(("ImagePullBackOff".to_owned(), "not found".to_owned()));
        (pod.running, pod.was_started, pod.restarts) = (false, false, i32::from(ran));
        first.probe = Probe::NotAsked;
        let wait = Waiting {
            began: seen.now,
            ..Waiting::default()
        };
        matches!(next(&seen, &wait), Next::Retry(_))
    };
    assert!(retries(false, true) && retries(false, false) && retries(true, false));
    assert!(!retries(true, true));
}

/// Only the pod keeps a terminating claim from being removed.
#[test]
fn a_pod_whose_disk_is_being_deleted_is_left_alone() {
    let (mut seen, id) = first_waits(40, "ImagePullBackOff", "not found");
    let wait = Waiting {
        began: seen.now,
        ..Waiting::default()
    };
    assert_eq!(next(&seen, &wait), Next::Retry([id].into()));
    let claim = &mut seen.members.get_mut(&id).unwrap().claim;
    claim.get_or_insert_default().deleting = true;
    assert!(matches!(next(&seen, &wait), Next::Wait(_)));
}

/// The kubelet would wait for minutes before its next attempt.
#[test]
fn a_throttled_pull_is_retried_once_and_then_waited_for() {
    let (seen, id) = first_waits(40, "ImagePullBackOff", "429 Too Many Requests");
    let mut wait = Waiting {
        began: seen.now,
        ..Waiting::default()
    };
    assert_eq!(next(&seen, &wait), Next::Retry([id].into()));
    wait.record_retry(id);
    wait.waited = 1000;
    assert!(matches!(next(&seen, &wait), Next::Wait(_)));
}
