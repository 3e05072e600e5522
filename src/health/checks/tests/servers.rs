//! Tests the rules for individual servers.

use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::Version;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::FailingContainer;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::fixture::response_mut;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::checks::tests::check;
use crate::health::checks::tests::findings_after;
use crate::health::checks::tests::first;
use crate::health::checks::tests::last;
use crate::health::checks::tests::workload;
use crate::health::finding::Severity;

#[test]
fn servers() {
    let down = findings_after(|seen| {
        *seen = Observed {
            sealed: Fact::Known(true),
            ..fixture::ensemble(3, 2)
        }
    });
    assert_eq!(
        down,
        [
            "server-down: server 3: connection refused [kubectl describe pod zk-server-3-0 -n default]"
        ]
    );
    check(
        |seen| {
            response_mut(last(seen)).monitor = Some(Monitor {
                digest_mismatches: Some(2),
                ..Monitor::default()
            });
        },
        &[
            "digest-mismatch: server 3 counted 2 transactions whose digest differs from the leader's: that is normal after it has synced under load, but its data is damaged if the number rises [kubectl zk repair zk --data -n default]",
        ],
    );
    check(
        |seen| {
            let pod = last(seen).pod.as_mut().unwrap();
            pod.restarts = 2;
            pod.last_end = Some(ContainerExit {
                reason: "Error".to_owned(),
                code: 1,
                message: "a\nboom\n".to_owned(),
            });
            pod.name = "zk-server-3-0".to_owned();
        },
        &[
            "restarted: server 3 was restarted 2 times, most recently after exit code 1: boom [kubectl logs zk-server-3-0 --previous -n default]",
        ],
    );
    let read_only = findings_after(|seen| response_mut(last(seen)).mode = Mode::ReadOnly);
    assert!(
        read_only[0].starts_with("read-only: server 3 is read-only"),
        "{read_only:?}"
    );
}

#[test]
fn servers_that_have_not_all_yet() {
    check(|seen| response_mut(last(seen)).zxid.0 -= 4, &[]);
    check(
        |seen| response_mut(first(seen)).zxid.0 += 1_001,
        &[
            "behind: server 2 is 1001 transactions behind the leader [-]",
            "behind: server 3 is 1001 transactions behind the leader [-]",
        ],
    );
    check(
        |seen| {
            let monitor = response_mut(first(seen)).monitor.as_mut();
            monitor.unwrap().synced_followers = Some(1);
        },
        &["unsynced: the leader has 1 of 2 followers in sync [-]"],
    );
}

#[test]
fn a_server_that_does_not_come_back_is_critical() {
    let mut seen = fixture::ensemble(3, 2);
    let severity = |seen: &Observed| SERVER_DOWN.findings(seen)[0].severity;
    assert_eq!(severity(&seen), Severity::Warning);
    last(&mut seen).pod = None;
    last(&mut seen).workload = Some(workload(0, "a"));
    assert_eq!(severity(&seen), Severity::Critical);
}

#[test]
fn a_standalone_server() {
    check(
        |seen| {
            *seen = Observed {
                sealed: Fact::Known(true),
                ..fixture::ensemble(1, 1)
            };
            let answer = response_mut(first(seen));
            (answer.mode, answer.config) = (Mode::Standalone, None);
        },
        &[
            "size: a single server survives no failure [-]",
            "standalone: server 1 runs standalone (standaloneEnabled): it cannot be scaled without losing data [-]",
        ],
    );
}

#[test]
fn different_releases() {
    check(
        |seen| response_mut(last(seen)).version = Some(Version(3, 8, 6)),
        &[
            "mixed-versions: servers run different releases: server 3 runs 3.8.6, servers 1 and 2 run 3.9.5 [-]",
        ],
    );
}

/// A brief readiness probe failure is not reported.
#[test]
fn servers_that_serve_and_get_no_clients() {
    let unready = |seen: &mut Observed, since: i64, other: Option<FailingContainer>| {
        let now = seen.now;
        let pod = last(seen).pod.as_mut().unwrap();
        (pod.ready, pod.unready_since, pod.other) = (false, Some(now - since), other);
    };
    check(|seen| unready(seen, 120, None), &[]);
    check(
        |seen| {
            unready(seen, 121, None);
            last(seen).pod.as_mut().unwrap().deleting = true;
        },
        &[],
    );
    check(
        |seen| unready(seen, 121, None),
        &[
            "not-ready: server 3 serves, but its pod is not ready yet, so Services send it no clients: its readiness probe has not passed [kubectl zk restart zk --id 3 -n default]",
        ],
    );
    let mesh = |has_ended| {
        Some(FailingContainer {
            name: "mesh".to_owned(),
            what: "container mesh: it exited with code 4".to_owned(),
            has_ended,
            holds_up: false,
        })
    };
    check(|seen| unready(seen, 30, mesh(true)), &[]);
    check(
        |seen| unready(seen, 31, mesh(true)),
        &[
            "not-ready: server 3 serves, but its pod is not ready yet, so Services send it no clients: container mesh: it exited with code 4 [kubectl logs zk-server-3-0 -c mesh -n default]",
        ],
    );
}

#[test]
fn a_full_heap_is_named_and_cured() {
    let said = "# java.lang.OutOfMemoryError: Java heap space\n#   Executing /bin/sh -c \"kill -9 71\"...\n/zk/start: line 326:    71 Killed";
    let restarted = |seen: &mut Observed| {
        let pod = first(seen).pod.as_mut().unwrap();
        pod.restarts = 1;
        pod.last_end = Some(ContainerExit {
            reason: "Error".to_owned(),
            code: 137,
            message: said.to_owned(),
        });
    };
    check(
        restarted,
        &[
            "restarted: server 1 was restarted once, most recently after exit code 137: java.lang.OutOfMemoryError: Java heap space; if the data is small, the Prometheus metrics of many top-level znodes may have filled the heap: give clients a chroot, or turn the metrics off [kubectl zk update zk --memory 2Gi -n default]",
        ],
    );
    check(
        |seen| {
            restarted(seen);
            fixture::intent_mut(seen).set_metrics(false);
        },
        &[
            "restarted: server 1 was restarted once, most recently after exit code 137: java.lang.OutOfMemoryError: Java heap space [kubectl zk update zk --memory 2Gi -n default]",
        ],
    );
}

#[test]
fn one_eviction_is_no_loop() {
    let evicted = |seen: &mut Observed, count| {
        let id = last(seen).id;
        seen.inspection.evictions =
            Fact::Known([(id, vec!["Too large. ".to_owned(); count])].into());
    };
    check(|seen| evicted(seen, 1), &[]);
    check(
        |seen| evicted(seen, 2),
        &[
            "evicted: server 3 was evicted 2 times in the last 10 minutes: Too large [kubectl get events --field-selector reason=Evicted -n default]",
        ],
    );
}
