//! Tests each capacity rule at its threshold.

use super::*;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::incident::Incident;
use crate::health::checks::tests::finding_lines;

/// Returns the findings when server 1 has these `mntr` values and a 1Gi disk.
fn findings_with(rule: &Rule, monitor: Monitor) -> Vec<String> {
    let mut seen = fixture::ensemble(3, 3);
    seen.now = 100_000;
    let member = seen.members.values_mut().next().unwrap();
    fixture::response_mut(member).monitor = Some(monitor);
    member.pod.as_mut().unwrap().running_since = Some(10_000);
    member.claim = Some(Claim {
        source: None,
        uuid: None,
        name: "data-zk-server-1-0".to_owned(),
        uid: String::new(),
        version: String::new(),
        deleting: false,
        marked: true,
        phase: "Bound".to_owned(),
        reason: None,
        size: "1Gi".to_owned(),
    });
    finding_lines(rule, &seen)
}

#[test]
fn disks() {
    let with = |mebibytes: u64| Monitor {
        disk: Some(mebibytes << 20),
        ..Monitor::default()
    };
    assert!(findings_with(&FILLING_DISK, with(800)).is_empty());
    assert_eq!(
        findings_with(&FILLING_DISK, with(922)),
        [
            "filling-disk: the data of server 1 takes 90 % of its disk of 1Gi [kubectl zk update zk --storage 2Gi -n default]"
        ]
    );
}

#[test]
fn files() {
    let with = |open| Monitor {
        open_files: Some(open),
        most_files: Some(1000),
        ..Monitor::default()
    };
    assert!(findings_with(&OPEN_FILES, with(799)).is_empty());
    assert_eq!(
        findings_with(&OPEN_FILES, with(800)),
        [
            "open-files: server 1 has 800 files and connections open, of at most 1000: then it accepts no more clients [kubectl zk exec zk cons --id 1 -n default]"
        ]
    );
}

#[test]
fn requests() {
    let mut seen = fixture::ensemble(3, 3);
    assert!(finding_lines(&WAITING_REQUESTS, &seen).is_empty());
    let member = seen.members.values_mut().next().unwrap();
    fixture::response_mut(member).outstanding = 900;
    assert_eq!(
        finding_lines(&WAITING_REQUESTS, &seen),
        [
            "waiting-requests: server 1 has 900 requests waiting: it cannot keep up with its clients [-]"
        ]
    );
}

#[test]
fn writes() {
    let with = |took| Monitor {
        slow_write: Some(took),
        ..Monitor::default()
    };
    assert!(findings_with(&SLOW_WRITES, with(999)).is_empty());
    assert_eq!(
        findings_with(&SLOW_WRITES, with(2000)),
        [
            "slow-writes: one in a hundred recent writes through server 1 took 2000 ms or longer: its disk or its processor is too slow, or busy with something else [kubectl zk exec zk mntr --id 1 -n default]"
        ]
    );
}

#[test]
fn elections() {
    let mut seen = fixture::ensemble(3, 3);
    seen.members
        .values_mut()
        .last()
        .unwrap()
        .pod
        .as_mut()
        .unwrap()
        .running_since = Some(50_003);
    assert_eq!(
        coinciding_start(&seen, 50_000).unwrap(),
        "; server 3 started at that time (a new pod)"
    );
    let with = |seconds: u64| Monitor {
        uptime: Some(seconds * 1_000),
        ..Monitor::default()
    };
    for quiet in [3_600, 89_900] {
        assert!(findings_with(&RECENT_ELECTION, with(quiet)).is_empty());
    }
    assert_eq!(
        findings_with(&RECENT_ELECTION, with(600)),
        [
            "recent-election: server 1 has served for only 10 minutes, but has run for longer: it had no leader before [kubectl zk logs zk --since 1h --grep ELECTION -n default]"
        ]
    );
}

#[test]
fn an_election_is_explained_from_the_logs() {
    let following = "WARN - Exception when following the leader";
    let stall = "fsync-ing the write ahead log in SyncThread:1 took 12000ms which will adversely";
    for (previous, line, cause, cure) in [
        (
            "",
            stall,
            "took 12000 ms on the disk of server 1",
            "syncLimit=9",
        ),
        (
            following,
            "SocketTimeoutException: Read timed out",
            "heard nothing",
            "--grep",
        ),
        (
            following,
            "IOException: Unreasonable length = 2403548",
            "2403548 bytes",
            "--memory 2Gi",
        ),
    ] {
        let mut seen = fixture::ensemble(3, 3);
        let member = seen.members.values_mut().next().unwrap();
        member.pod.as_mut().unwrap().running_since = Some(seen.now - 60);
        fixture::response_mut(member)
            .monitor
            .get_or_insert_default()
            .uptime = Some(10_000);
        assert!(finding_lines(&RECENT_ELECTION, &seen).is_empty());
        let logged = Vec::from_iter(Incident::parse(previous, line));
        seen.inspection.incidents = Fact::Known([(ServerId::any(1), Some(logged))].into());
        let said = finding_lines(&RECENT_ELECTION, &seen).concat();
        assert!(said.contains(cause) && said.contains(cure), "{said}");
    }
}
