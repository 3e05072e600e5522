//! Tests each load rule at its threshold.

use super::*;

use crate::ensemble::Zxid;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::server_metrics::Latency;
use crate::ensemble::observed::server_metrics::Total;
use crate::health::checks::tests::finding_lines;
use crate::health::rule_outcomes::Outcome;
use crate::health::rule_outcomes::review;

/// Returns the findings when server 1, at transaction 1,000,000 of epoch 2, reports these values.
fn findings_with(rule: &Rule, tell: impl FnOnce(&mut Monitor, &mut AdminReport)) -> String {
    let (mut seen, mut report) = (fixture::ensemble(3, 3), AdminReport::default());
    let answer = fixture::response_mut(seen.members.values_mut().next().unwrap());
    answer.zxid = Zxid((2 << 32) + 1_000_000);
    tell(answer.monitor.get_or_insert_default(), &mut report);
    seen.inspection.admins = Fact::Known([(ServerId::any(1), report)].into());
    finding_lines(rule, &seen).concat()
}

#[test]
fn heaps() {
    let with = |size: u64| findings_with(&FILLING_HEAP, |it, _| it.data_size = Some(size << 20));
    assert_eq!(with(204), "");
    assert_eq!(
        with(205),
        "filling-heap: the data takes about 205Mi of a heap of 614Mi: when the heap is full, all servers stop [kubectl zk update zk --memory 2Gi -n default]"
    );
}

#[test]
fn disks() {
    let with = |took| findings_with(&SLOW_DISK, |it, _| it.slow_sync = Some(took));
    assert_eq!(with(99), "");
    assert!(with(100).starts_with("slow-disk: the disk of server 1 took 100 ms"));
}

#[test]
fn disks_without_a_measurement_are_unknown() {
    let outcome = |slow_sync| {
        let mut seen = fixture::ensemble(1, 1);
        if let Probe::Answered(answer) = &mut seen.members.values_mut().next().unwrap().probe {
            answer.monitor = Some(Monitor {
                slow_write: Some(1),
                slow_sync,
                ..Monitor::default()
            });
        }
        review(&seen)
            .into_iter()
            .find(|it| it.rule.id == SLOW_DISK.id)
            .unwrap()
            .outcome
    };
    assert_eq!(outcome(Some(1)), Outcome::Fine);
    assert!(matches!(outcome(None), Outcome::Unknown(_)));
}

#[test]
fn disks_without_the_prometheus_provider() {
    let with = |totals: [(u64, u64); 2]| {
        let mut seen = fixture::ensemble(1, 1);
        let [current, since_start] = totals.map(|(count, sum)| Total { count, sum });
        let metrics = fixture::known_mut(&mut seen.inspection.metrics).entry(ServerId::any(1));
        metrics.or_default().sync_latency = Some(Latency {
            since_start,
            current,
        });
        SLOW_DISK.findings(&seen).pop().map(|it| it.severity)
    };
    assert_eq!(with([(3, 299), (100, 9_999)]), None);
    assert_eq!(with([(2, 900), (99, 90_000)]), None);
    assert_eq!(with([(3, 300), (900, 900)]), Some(Severity::Warning));
    assert_eq!(with([(3, 3), (100, 10_000)]), Some(Severity::Info));
}

#[test]
fn snapshots() {
    let at = |epoch: u64, counter: u64| {
        findings_with(&OLD_SNAPSHOT, |_, it| {
            it.snapshot = Some(Zxid((epoch << 32) + counter));
        })
    };
    assert_eq!(at(2, 1) + &at(3, 0), "");
    assert!(
        at(1, 7)
            .starts_with("old-snapshot: server 1 has written no snapshot for at least 1000000 ")
    );
}

#[test]
fn sessions() {
    assert_eq!(
        findings_with(&LARGE_SESSION, |_, _| ()) + &findings_with(&SILENT_SESSION, |_, _| ()),
        ""
    );
    assert_eq!(
        findings_with(&LARGE_SESSION, |_, it| it.unlisted_watches = 10_000),
        "large-session: server 1 has 10000 watches; they were not listed by session [-]"
    );
    assert_eq!(
        findings_with(&LARGE_SESSION, |_, it| it.watches =
            LargestSession::Unlisted(90_000)),
        "large-session: server 1 has 90000 watches; they were not listed by session [-]"
    );
    let silent = findings_with(&SILENT_SESSION, |_, it| {
        it.silent.push("10.0.0.9:1".to_owned());
    });
    assert!(
        silent.starts_with(
            "silent-session: sessions at server 1 that do not ping, and will expire: 1,"
        )
    );
}

#[test]
fn sessions_are_judged_by_the_bytes_of_their_paths() {
    let ephemerals = |count, bytes| {
        findings_with(&LARGE_SESSION, |_, it| {
            (it.ephemerals, it.ephemeral_bytes) = (LargestSession::Of(255, count), bytes);
        })
    };
    assert_eq!(ephemerals(40_000, 16_500_000), "");
    assert_eq!(
        ephemerals(9_000, 30_000_000),
        "large-session: session 0xff has 9000 ephemeral znodes whose paths take 30000000 bytes, 72 % of the 41287679 that a server can read: a session ends with one transaction that lists them all, and servers stop if that is too large [kubectl zk update zk --memory 3Gi -n default]"
    );
    let unlisted = findings_with(&LARGE_SESSION, |monitor, it| {
        monitor.data_size = Some(22_000_000);
        it.ephemerals = LargestSession::Unlisted(200_000);
    });
    assert!(
        unlisted.contains("if one session has all 200000"),
        "{unlisted}"
    );
    let watches = findings_with(&LARGE_SESSION, |_, it| {
        (it.watches, it.watch_bytes) = (LargestSession::Of(255, 900), 838_860);
    });
    let expected =
        "large-session: session 0xff has 900 watches whose paths take 838860 bytes, 80 %";
    assert!(watches.starts_with(expected), "{watches}");
}

#[test]
fn the_limit_is_that_of_the_intent_or_else_of_the_servers() {
    let with = |flags: Option<&str>, max_buffer| {
        let mut seen = fixture::ensemble(3, 3);
        match (flags, &mut seen.intent) {
            (Some(flags), Intent::Known(it)) => {
                (it.jvm_flags, it.defaults.safeguards) = (flags.to_owned(), false);
            }
            (_, intent) => *intent = Intent::Absent,
        }
        let report = AdminReport {
            ephemerals: LargestSession::Of(255, 9_000),
            ephemeral_bytes: 2_331_000,
            max_buffer,
            ..AdminReport::default()
        };
        seen.inspection.admins = Fact::Known([(ServerId::any(1), report)].into());
        finding_lines(&LARGE_SESSION, &seen).concat()
    };
    assert_eq!(with(Some("-Djute.maxbuffer=8388608"), None), "");
    assert_eq!(with(None, Some(8 << 20)), "");
    let others_kept = "--jvm-flags='-XX:+UseZGC -Djute.maxbuffer=8388608' -n default]";
    assert!(with(Some("-XX:+UseZGC"), None).ends_with(others_kept));
    let assumed = with(None, None);
    assert!(assumed.contains("111 % of the 2097150"));
    assert!(assumed.ends_with("[kubectl zk exec zk cons -n default]"));
}

#[test]
fn paths_that_could_not_be_listed_are_unknown() {
    let mut seen = fixture::ensemble(1, 1);
    let answer = fixture::response_mut(seen.members.values_mut().next().unwrap());
    answer.monitor.get_or_insert_default();
    let report = AdminReport {
        ephemerals: LargestSession::Unlisted(9_000),
        ..AdminReport::default()
    };
    seen.inspection.admins = Fact::Known([(ServerId::any(1), report)].into());
    let mut all = review(&seen).into_iter();
    assert_eq!(
        all.find(|it| it.rule.id == LARGE_SESSION.id)
            .unwrap()
            .outcome,
        Outcome::Unknown("server 1 did not list them by session".to_owned())
    );
}
