//! Servers that keep running and cannot join.

use super::*;

const EPOCH: &str = "java.io.IOException: Leaders epoch, 1 is less than accepted epoch, 7";
const LENGTH: &str = "java.io.IOException: Unreasonable length = 2331048";

fn log(exceptions: &[&str]) -> String {
    let entry = |thrown: &&str| {
        format!(
            "12:00 - WARN  [QuorumPeer] - Exception when following the leader\n{thrown}\n\tat a.B.c(B.java:1)"
        )
    };
    exceptions.iter().map(entry).collect::<Vec<_>>().join("\n")
}

#[test]
fn only_a_repeated_cause_counts() {
    let (closed, other) = (
        "java.net.SocketException: Socket closed",
        "a.b.SaslException: no",
    );
    let found = |all: &[&str]| exception::find_repeated(&log(all)).map(str::to_owned);
    assert_eq!(found(&[EPOCH]), None);
    assert_eq!(found(&[closed, closed, EPOCH]), None);
    assert_eq!(found(&[other, closed, other, closed]).unwrap(), other);
    assert_eq!(found(&[LENGTH, other, LENGTH, other]).unwrap(), LENGTH);
    let later = EPOCH.replace('1', "2");
    assert_eq!(found(&[EPOCH, &later]).unwrap(), later);
    let joined = log(&[EPOCH, EPOCH]) + "\nINFO - Peer state changed: following - broadcast";
    assert_eq!(exception::find_repeated(&joined), None);
}

/// Diagnoses server 3, which repeats the exception `thrown` while `serving` others are serving.
fn diagnose_exception(thrown: &str, serving: u8) -> (Trouble, bool) {
    let mut seen = fixture::ensemble(3, serving);
    let last = seen.members.values_mut().next_back().unwrap();
    last.probe = Probe::NotServing;
    last.pod.as_mut().unwrap().exception = Some(thrown.to_owned());
    let last = last.clone();
    (last.trouble(&seen).unwrap(), last.is_election_stuck(&seen))
}

#[test]
fn a_later_epoch_is_replaced_only_beside_a_quorum() {
    let (beside, _) = diagnose_exception(EPOCH, 2);
    assert!(beside.lasting && beside.what.ends_with(EPOCH), "{beside:?}");
    assert_eq!(beside.fix.unwrap(), "kubectl zk replace zk --id 3");
    assert_eq!(
        diagnose_exception(EPOCH, 1).0.fix.unwrap(),
        "kubectl logs zk-server-3-0"
    );
}

#[test]
fn a_record_that_is_too_long() {
    let (trouble, _) = diagnose_exception(LENGTH, 0);
    assert!(
        trouble.lasting && trouble.what.ends_with(LENGTH),
        "{trouble:?}"
    );
    let update = "kubectl zk update zk --memory 2Gi";
    assert_eq!(trouble.fix.unwrap(), update);
}

#[test]
fn any_other_exception_is_quoted_and_is_critical_without_a_quorum() {
    let (trouble, is_critical) = diagnose_exception("a.b.SaslException: no", 2);
    assert_eq!(
        trouble.what,
        "it is running and cannot join: a.b.SaslException: no"
    );
    assert!(!trouble.lasting && !is_critical);
    assert!(diagnose_exception("a.b.SaslException: no", 0).1);
}

#[test]
fn an_election_that_does_not_end() {
    let fails = |looking: usize, seconds: i64| {
        let mut seen = fixture::ensemble(3, 0);
        for member in seen.members.values_mut().take(looking) {
            member.probe = Probe::NotServing;
            member.pod.as_mut().unwrap().unready_since = Some(seen.now - seconds);
        }
        seen.members.values().any(|it| it.is_election_stuck(&seen))
    };
    assert!(fails(2, 61) && !fails(2, 60) && !fails(1, 61));
}

#[test]
fn a_server_with_a_large_heap_has_longer_to_load_and_to_join() {
    for (memory, load, join) in [("512Mi", 300, 60), ("1Gi", 300, 60), ("6Gi", 423, 245)] {
        let mut server = member(Pod {
            memory_limit: memory.parse().ok(),
            running_since: Some(0),
            ..Pod::default()
        });
        server.probe = Probe::NotServing;
        let pod = server.pod.as_ref().unwrap();
        assert!(pod.may_be_loading(load - 1) && !pod.may_be_loading(load));
        assert!(!server.has_looked_long(join) && server.has_looked_long(join + 1));
    }
}
