//! The exit codes in the READMEs of all releases, which are the same.
//! `rolling/signals.rs` covers 130 and 143.

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::subprocess::zk;

#[tokio::test(start_paused = true)]
async fn each_outcome_keeps_its_code() {
    let world = World::with_zk().await;
    let exits_with = async |code: u8, line: &str| {
        let outcome = world.zk(line).await;
        assert_eq!(outcome.exit.code(), code, "{line}: {outcome}");
    };
    exits_with(0, "help status").await;
    exits_with(0, "status zk --exit-code").await;
    exits_with(0, "diff zk").await;
    exits_with(1, "status missing").await;
    exits_with(1, "delete zk").await;
    exits_with(2, "status --no-such-flag").await;
    exits_with(2, "scale zk --replicas many").await;

    world.servers.set_behaviour(3, Behaviour::Refuses);
    exits_with(0, "status zk").await;
    exits_with(1, "exec zk ruok").await;
    exits_with(3, "status zk --exit-code").await;
    exits_with(3, "status zk --fail-on warning").await;
    exits_with(3, "check zk --fail-on warning").await;
    exits_with(124, "status zk --wait --timeout 5s").await;

    world.api.store(|it| it.remove("services", "zk-client"));
    exits_with(1, "diff zk").await;
}

#[test]
fn an_invalid_kubeconfig_exits_with_2() {
    let output = zk(&["status", "--kubeconfig", "/nonexistent"]).output();
    assert_eq!(output.unwrap().status.code(), Some(2));
}
