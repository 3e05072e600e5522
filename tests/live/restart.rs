//! `restart` under writers: all servers, one server, a server that is down, and refusals.

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

#[live_test(tier = full, area = rolling, minutes = 5)]
fn restarts_all_servers_one_server_and_a_frozen_server() {
    let namespace = Namespace::new("restart");
    let zk = namespace.create("zk", &["--observers", "1"]);
    let writers = zk.start_writers(1..=3);
    let connections = zk.start_connecting("lagging", &["client", "peer-1", "peer-2", "peer-3"]);
    the_budget_is_honoured(&zk);
    writers.lap("restart of all, held back at first");
    zk.roll_as_planned(&format!("restart --id {}", zk.leader()));
    writers.lap("restart of the leader");
    connections.none_was_swallowed("five restarts");
    let frozen = zk.follower();
    zk.in_pod(frozen, &["pkill", "-STOP", "java"]).ok();
    zk.await_state(frozen, "unreachable");
    let hint = format!("kubectl zk restart zk --id {frozen} -n {}", namespace.name);
    await_until("status tells what heals it", || {
        zk.status()["findings"].to_string().contains(&hint)
    });
    let other = if frozen == 2 { 3 } else { 2 };
    refused_beside(&namespace, other);
    let healed = zk.roll(&format!("restart --id {frozen}")).exits_with(0);
    healed.stderr_contains(&format!("restart server {frozen}, which is not serving"));
    zk.await_no_findings();
    writers.lap("restart of a frozen one");
    writers.stop("restart");
}

/// No server is restarted while another is out of sync.
#[track_caller]
fn refused_beside(namespace: &Namespace, id: u8) {
    let id = id.to_string();
    let restart = ["restart", "zk", "--id", &id, "--probe-timeout", "10s"];
    let refused = namespace.zk(&restart).exits_with(1);
    refused
        .stderr_contains("cannot restart ensemble zk: server ")
        .stderr_contains("so no other server may be taken down: 2 of 3 voters are in sync");
    let unknown = namespace.zk(&["restart", "zk", "--id", "9"]).exits_with(1);
    unknown.stderr_contains("cannot restart ensemble zk: it has no server 9");
}

/// A disruption budget that blocks all evictions causes a wait, with its reason.
#[track_caller]
fn the_budget_is_honoured(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let tight = |kept| {
        let patch = format!("{{\"spec\":{{\"minAvailable\":{kept}}}}}");
        namespace
            .kubectl(&["patch", "pdb", "zk", "--type=merge", "-p", &patch])
            .ok();
    };
    tight(4);
    await_until("the budget lets nobody go", || {
        namespace.field("pdb", "zk", ".status.disruptionsAllowed") == "0"
    });
    let before = zk.uids();
    let waited = namespace
        .zk(&["restart", "zk", "--timeout", "15s"])
        .exits_with(124);
    waited
        .stderr_contains("Cannot evict pod as it would violate the pod's disruption budget")
        .stderr_contains("run the same command again to continue");
    assert_eq!(zk.uids(), before);
    tight(3);
    // The servers are already marked, so the restart resumes.
    let left = zk.roll("restart --dry-run").exits_with(0);
    assert!(!format!("{left:?}").contains("mark servers"), "{left:?}");
    zk.roll_as_planned("restart");
    let after = zk.uids();
    assert!(before.iter().all(|(id, uid)| after[id] != *uid));
}
