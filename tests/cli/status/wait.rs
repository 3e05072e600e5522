//! `status --wait` and `--fail-on`.

use crate::fake::World;
use crate::fake::ensemble::Behaviour;

#[tokio::test(start_paused = true)]
async fn it_prints_when_it_is_reached() {
    let world = World::with_zk().await;
    let began = tokio::time::Instant::now();
    let at_once = world.zk("status zk --wait").await;
    assert!(at_once.succeeded().stdout.starts_with("healthy"));
    assert_eq!(began.elapsed().as_secs(), 0);
    world.servers.set_behaviour(1, Behaviour::Electing(7));
    let at_last = world.zk("status zk --wait=synced --timeout 60s -v 1").await;
    let head = "healthy · leader 2 · 3 of 3 voters in sync";
    assert!(at_last.succeeded().stdout.starts_with(head), "{at_last}");
    assert_eq!(
        at_last.stderr,
        "server 1: looking\nserver 2: leader\nserver 3: follower\nserver 1: follower\n"
    );
}

#[tokio::test(start_paused = true)]
async fn it_says_what_was_missing_and_changes_nothing() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    let quorum = world.zk("status zk --wait=quorum").await;
    assert!(quorum.succeeded().stdout.starts_with("degraded"));
    let before = world.api.log();
    assert!(!before.contains("watch"), "no right more");
    insta::assert_snapshot!(world.zk("status zk --wait --timeout 9s").await, @"
    exit 124
    --- stdout
    --- stderr
    error: ensemble zk is not healthy: degraded · leader 2 · 2 of 3 voters in sync · survives no further failure: timed out after 9s
    hint: cause: server 3: connection refused
    hint: next: the cause is unknown, so no command is known to cure it
    hint: otherwise: investigate with this command, which only reads: kubectl describe pod zk-server-3-0 -n default
    hint: kubectl zk status zk -n default
    ");
    let log = world.api.log();
    let changes = log
        .lines()
        .filter(|line| !line.starts_with("list ") && !line.starts_with("get "));
    assert_eq!(changes.count(), 0, "{log}");
}

#[tokio::test(start_paused = true)]
async fn invalid_flags_and_names_are_refused() {
    let world = World::with_zk().await;
    for line in [
        "status --wait",
        "status zk --wait -w",
        "status zk --timeout 3s",
        "status zk --fail-on info",
    ] {
        assert_eq!(world.zk(line).await.exit.code(), 2, "{line}");
    }
    let missing = world.zk("status kz --wait").await;
    assert!(
        missing.failed().stderr.contains("\"kz\" not found"),
        "{missing}"
    );
}

#[tokio::test(start_paused = true)]
async fn findings_set_the_exit_code_on_request() {
    let world = World::with_zk().await;
    let codes = async |world: &World| {
        let mut codes = Vec::new();
        for flag in ["", "--exit-code", "--fail-on warning", "--fail-on critical"] {
            codes.push(world.zk(&format!("status {flag}")).await.exit.code());
        }
        codes
    };
    assert_eq!(codes(&world).await, [0, 0, 0, 0]);
    world
        .api
        .store(|store| store.remove("poddisruptionbudgets", "zk"));
    assert_eq!(codes(&world).await, [0, 3, 3, 0]);
    world
        .api
        .store(|store| store.remove("services", "zk-client"));
    assert_eq!(codes(&world).await, [0, 3, 3, 3]);
}
