//! Tests for unreadable data and unreachable disks. An intact disk is never discarded.

use super::*;
use crate::ensemble::observed::Intent;

/// Returns a member that terminated with this data load error.
fn member_with_load_error(said: &str) -> Member {
    let message = format!(
        "java.lang.RuntimeException: Unable to run quorum server \n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)\nCaused by: java.io.IOException: {said}\n\tat A.b(A.java:1)\n"
    );
    Member {
        workload: Some(Workload {
            name: "zk-server-1".to_owned(),
            replicas: 1,
            revision: None,
            failed_create: None,
            marked: None,
            mark: None,
            ..Workload::default()
        }),
        ..ended(1, "Error", &message, 3)
    }
}

#[test]
fn no_disk_is_given_up_for_a_limit_that_is_too_small() {
    let long = member_with_load_error("Unreasonable length = 3000090");
    let what = "its data is larger than jute.maxbuffer allows, and not damaged: Unreasonable length = 3000090";
    check(&long, 0, what, true);
    let fix = |seen: &Observed| long.trouble(seen).unwrap().fix.unwrap();
    let mut seen = fixture::ensemble(1, 0);
    assert_eq!(fix(&seen), "kubectl zk update zk --memory 2Gi");
    fixture::intent_mut(&mut seen).defaults.safeguards = false;
    assert_eq!(
        fix(&seen),
        "kubectl zk update zk --jvm-flags=-Djute.maxbuffer=8388608"
    );
    let Intent::Known(ensemble) = &mut seen.intent else {
        panic!("the fixture has an intent");
    };
    ensemble.jvm_flags = "-XX:+UseZGC -Djute.maxbuffer=1000".to_owned();
    assert_eq!(
        fix(&seen),
        "kubectl zk update zk --jvm-flags='-XX:+UseZGC -Djute.maxbuffer=8388608'"
    );
    seen.intent = Intent::Absent;
    assert_eq!(long.trouble(&seen).unwrap().fix, None);
}

#[test]
fn snapshots_that_cannot_be_read_have_two_causes() {
    let snapshots = member_with_load_error("Not able to find valid snapshots in /data/version-2");
    let what = "Not able to find valid snapshots in /data/version-2; see its log: if it says Unreasonable length, jute.maxbuffer is too small; otherwise they are damaged";
    check(&snapshots, 0, what, true);
    let fix = trouble(&snapshots, 0).unwrap().fix;
    assert_eq!(fix.unwrap(), "kubectl logs zk-server-1-0");
}

/// The port is briefly open in each round of the crash loop. A server that runs for longer has
/// loaded its data and hangs for another reason.
#[test]
fn damaged_data_is_also_reported_between_crashes() {
    let between = |since| {
        let mut member = member_with_load_error("CRC check failed");
        let pod = member.pod.as_mut().unwrap();
        (pod.running, pod.was_started, pod.running_since) = (true, true, Some(since));
        member.probe = Probe::Unreachable("connection refused".to_owned());
        trouble(&member, 100).unwrap().what
    };
    assert_eq!(between(95), "its data is damaged: CRC check failed");
    assert_eq!(between(50), "connection refused");
}

#[test]
fn damaged_data_is_replaced() {
    let damaged = member_with_load_error("CRC check failed");
    check(&damaged, 0, "its data is damaged: CRC check failed", true);
    let fix = trouble(&damaged, 0).unwrap().fix;
    assert_eq!(fix.unwrap(), "kubectl zk replace zk --id 1");
}

/// `replace` would refuse and refer back to `status`.
#[test]
fn no_empty_disk_where_nobody_could_fill_it() {
    let damaged = member_with_load_error("CRC check failed");
    let trouble = damaged.trouble(&fixture::ensemble(3, 0)).unwrap();
    let why = "no majority of other servers runs that could fill an empty disk";
    assert!(trouble.what.ends_with(why), "{trouble:?}");
    assert_eq!(trouble.fix.unwrap(), "kubectl logs zk-server-1-0");
}

#[test]
fn a_single_server_is_repaired_from_its_own_disk() {
    let mut cut = member_with_load_error("null");
    let end = cut.pod.as_mut().unwrap().last_end.as_mut().unwrap();
    end.message = end.message.replace("IOException", "EOFException");
    let trouble = cut.trouble(&fixture::ensemble(1, 0)).unwrap();
    let what = "its data is damaged: java.io.EOFException";
    assert_eq!(trouble.what, what);
    assert_eq!(trouble.fix.unwrap(), "kubectl zk repair zk --quorum");
}

/// A cordoned node returns with its data, so the diagnosis alone never discards the disk.
#[test]
fn a_disk_that_is_bound_to_other_nodes() {
    let mut bound = member_with_load_error("");
    let pod = bound.pod.as_mut().unwrap();
    pod.last_end = None;
    pod.unschedulable =
        Some("0/3 nodes are available: 3 node(s) had volume node affinity conflict.".to_owned());
    let what = "its pod cannot be scheduled: 0/3 nodes are available: 3 node(s) had volume node affinity conflict";
    check(&bound, 99, what, false);
    let fix = trouble(&bound, 99).unwrap().fix;
    assert_eq!(fix.unwrap(), "kubectl describe pod zk-server-1-0");
}
