//! The script restarts a leader that proposes transactions but commits none.

use crate::pod::Pod;
use crate::pod::RUNS;
use crate::script_process::eventually;
use crate::stub_server::Stub;

/// Starts a server whose counters grow by these amounts at each query.
fn watched(mode: &'static str, proposals: i32, commits: i32) -> (Pod, Stub) {
    let mut queries = 0;
    let stub = Stub::new(move |word| {
        queries += i32::from(word == b"mntr");
        Some(match word {
            b"conf" => "tickTime=100\nsyncLimit=2\n",
            b"srvr" => format!("Zxid: {:#x}\nMode: {mode}\n", queries * commits).leak(),
            _ => format!(
                "zk_proposal_count\t{:E}\n",
                16_809_112 + queries * proposals
            )
            .leak(),
        })
    });
    let mut pod = Pod::new();
    for number in 1..=3 {
        pod.service(number, "127.0.0.1");
    }
    pod.set("ZK_KEEP_PORT", &stub.port);
    (pod, stub)
}

#[test]
fn a_leader_that_commits_nothing_is_restarted() {
    let (pod, _stub) = watched("leader", 1, 0);
    let end = pod.start(RUNS).end();
    assert!(end.said.contains("has committed nothing"), "{end:?}");
}

#[test]
fn an_idle_reset_or_working_leader_and_a_follower_keep_running() {
    for (mode, proposals, commits) in [
        ("leader", 0, 0),
        ("leader", -1, 0),
        ("leader", 1, 1),
        ("follower", 1, 0),
    ] {
        let (pod, stub) = watched(mode, proposals, commits);
        let mut running = pod.start(RUNS);
        eventually("several rounds pass", || 24 < stub.requests());
        assert!(running.is_running(), "{mode} {proposals} {commits}");
    }
}
