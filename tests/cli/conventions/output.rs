//! Output is the answer first. Advice appears only where it applies, details wait for `-o wide`,
//! and a pipe gets the steps and the waits that last.

use std::time::Duration;

use kubectl_zk::testing::size;
use tempfile::NamedTempFile;

use crate::apply::applied;
use crate::apply::apply;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::leader_sync::SnapshotSupport;
use crate::fake::pod_delays::PodDelays;
use crate::security::created;
use crate::third_party::make;

/// Runs the command of the last line, which must be a hint.
async fn run_last_hint(world: &World, stderr: &str) -> String {
    let hint = stderr
        .lines()
        .last()
        .unwrap()
        .strip_prefix("hint: ")
        .expect(stderr);
    let (_, command) = hint.split_once("kubectl zk ").unwrap();
    let outcome = world.zk(&command.replace("USER", "app")).await;
    outcome.succeeded().stdout.clone()
}

#[tokio::test(start_paused = true)]
async fn a_tls_update_prints_its_steps_and_ends_with_what_is_left_to_do() {
    let world = created("").await;
    world.api.store(|store| {
        store.controllers.pace = PodDelays {
            ending: 2,
            starting: 3,
            seeing: 2,
        };
    });
    let updated = world.zk("update zk --tls").await;
    let stderr = &updated.succeeded().stderr;
    assert_eq!(stderr.matches("restart server ").count(), 3, "{stderr}");
    let is_wait = |line: &str| line.starts_with("server ") || line.starts_with("waiting");
    assert!(!stderr.lines().any(is_wait), "{stderr}");
    assert!(stderr.lines().count() <= 15, "{stderr}");
    assert!(run_last_hint(&world, stderr).await.contains("secure=true"));
    assert_eq!(
        world.zk("update zk --tls").await.stderr,
        "ensemble/zk unchanged\n"
    );
}

#[tokio::test(start_paused = true)]
async fn an_apply_that_turns_on_tls_ends_with_the_same_advice() {
    let world = applied("").await;
    let changed = apply(&world, "tls: both", "--yes").await;
    let settings = run_last_hint(&world, &changed.succeeded().stderr).await;
    assert!(settings.contains("secure=true"), "{settings}");
}

#[tokio::test(start_paused = true)]
async fn a_sasl_update_ends_with_advice_only_if_there_are_other_logins() {
    let without_users = created("").await.zk("update zk --sasl").await;
    assert!(
        !without_users.succeeded().stderr.contains("hint: "),
        "{without_users}"
    );
    let world = created("").await;
    world.zk("user create zk app").await.succeeded();
    let updated = world.zk("update zk --sasl").await;
    run_last_hint(&world, &updated.succeeded().stderr).await;
    let acl = world.servers.tree(|it| it.nodes["/PATH"].acl.clone());
    assert!(acl.iter().any(|it| it.scheme == "sasl" && it.id == "app"));
}

#[tokio::test(start_paused = true)]
async fn a_wait_is_printed_once_if_it_lasts() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    for (timeout, expected) in [
        ("5s", ""),
        ("40s", "server 3: unreachable: connection refused\n"),
    ] {
        let waited = world
            .zk(&format!("status zk --wait --timeout {timeout}"))
            .await;
        assert_eq!(waited.stderr.split_once("error: ").unwrap().0, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn connection_string_advises_only_the_client_that_was_named() {
    let world = created("--tls=only --sasl").await;
    world.zk("user create zk app --yes").await.succeeded();
    insta::assert_snapshot!(world.zk("connection-string zk --for java --login app").await.stderr, @"
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    hint: to write the TLS files (or a Secret, with --secret instead of -o): kubectl zk tls client zk app -o /etc/zookeeper/tls -n default
    hint: to print /etc/zookeeper/jaas.conf: kubectl zk connection-string zk --for jaas --login app --show-password -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn tls_status_lists_the_names_only_on_request() {
    let world = created("--tls").await;
    for (flags, has_names) in [("", false), ("-o wide", true), ("-o json", true)] {
        let status = world.zk(&format!("tls status zk {flags}")).await;
        assert_eq!(
            status.succeeded().stdout.contains("zk-peer-1.default.svc"),
            has_names,
            "{status}"
        );
    }
}

#[test]
fn one_byte_is_singular() {
    assert_eq!([0, 1, 2].map(size), ["0 bytes", "1 byte", "2 bytes"]);
}

#[tokio::test(start_paused = true)]
async fn a_backup_outlasts_a_short_rate_limit_and_explains_a_long_one() {
    let (world, file) = (World::with_zk().await, NamedTempFile::new().unwrap());
    let set = |sends| world.servers.change("zk-server-2-0", |it| it.sends = sends);
    let backup = format!("backup zk -o {}", file.path().display());
    set(SnapshotSupport::RateLimited);
    insta::assert_snapshot!(world.zk(&backup).await.failed().stderr, @"
    the server takes no observer: asking its AdminServer for a snapshot
    error: cannot copy the data of server 2: its AdminServer limits the rate of snapshots, and has just taken one, probably for another backup
    hint: run the same command again when that has finished; the limit can last five minutes (admin.rateLimiterIntervalInMS)
    ");
    let requests = || world.servers.query_count("zk-server-2-0 admin");
    let before = requests();
    let limit_ends = async {
        tokio::time::sleep(Duration::from_millis(300)).await;
        set(SnapshotSupport::Snapshot);
    };
    let (second, ()) = tokio::join!(world.zk(&backup), limit_ends);
    assert!(second.succeeded().stderr.contains("4 znodes"), "{second}");
    assert_eq!(requests() - before, 2);
}

#[tokio::test(start_paused = true)]
async fn only_unmanaged_servers_are_told_to_listen_on_all_addresses() {
    let world = World::with_zk().await;
    make(&world, "a");
    for (name, leader, is_told) in [("zk", "zk-server-2-0", false), ("a", "a-1", true)] {
        world.servers.change(leader, |it| {
            (it.leads, it.sends) = (true, SnapshotSupport::Nothing);
        });
        let backup = world.zk(&format!("backup {name} -o -")).await;
        assert_eq!(
            backup.failed().stderr.contains("quorumListenOnAllIPs"),
            is_told,
            "{backup}"
        );
    }
}
