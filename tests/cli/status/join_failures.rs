//! `status` and `check` of a server that keeps running and cannot join.

use crate::fake::ensemble::Behaviour;
use crate::scale::ensemble;

const LOG: &str = "\
    2026-12-18 21:13:04,123 [myid:3] - WARN  [QuorumPeer:o.a.z.s.q.Follower@131] - Exception when following the leader\n\
    java.io.IOException: Leaders epoch, 1 is less than accepted epoch, 7\n\
    2026-12-18 21:13:05,123 [myid:3] - WARN  [QuorumPeer:o.a.z.s.q.Follower@131] - Exception when following the leader\n\
    java.io.IOException: Leaders epoch, 1 is less than accepted epoch, 7\n";

#[tokio::test(start_paused = true)]
async fn the_cause_is_in_every_format_and_needs_the_log() {
    let world = ensemble(3, 0).await;
    world
        .servers
        .set_behaviour(3, Behaviour::Electing(usize::MAX));
    world.api.store(|store| store.log = LOG);
    for line in [
        "status zk",
        "status zk -o json",
        "status -o json",
        "check zk -o json",
    ] {
        let said = world.zk(line).await;
        for text in [
            "critical",
            "is less than accepted epoch, 7",
            "kubectl zk replace zk --id 3 -n default",
        ] {
            assert!(said.stdout.contains(text), "{line}: {said}");
        }
    }
    world.api.deny("get pods/log");
    let said = world.zk("status zk").await;
    for text in [
        "warning: server 3: it is running and looking",
        "this right is missing: get pods/log",
    ] {
        assert!(said.stdout.contains(text), "{said}");
    }
}
