//! Changes of the TLS mode: servers that run together can always connect, and no reconfiguration
//! moves a client port, wherever the command is cut off.

use std::time::Duration;

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::sample::sample;
use crate::security::created;
use crate::security::findings;
use crate::security::refusal;
use crate::security::restarts;

/// Every port of a fake server has a client, so the command needs `--force`.
fn update(mode: &str) -> String {
    format!("update zk --tls={mode} --force -q")
}

async fn assert_arrived(world: &World, mode: &str, when: &str) {
    world.servers.tls(|tls| {
        assert_eq!(tls.conflicts, [""; 0], "{when}");
        assert!(
            tls.stages.values().all(|it| it == mode),
            "{when}: {:?}",
            tls.stages
        );
    });
    world.servers.members(|members| {
        assert!(!members.has_moved_a_port, "{when}");
        for id in members.votes.keys() {
            assert_eq!(
                members.listed_on_loopback.contains(id)
                    && !members.listed_without_address.contains(id),
                mode == "only" && !members.has_static_port[id],
                "{when}"
            );
        }
    });
    assert_eq!(findings(world, "status zk").await, [""; 0], "{when}");
}

/// Returns the numbers of the mutating requests of a migration that contain any of `words`.
async fn changes(from: &str, to: &str, words: &[&str]) -> Vec<usize> {
    let world = created(&format!("--tls={from}")).await;
    world.zk(&update(to)).await.succeeded();
    let (log, applied) = (world.api.log(), world.api.applied_changes());
    let is_selected = |line: &str| {
        applied.lines().any(|it| it == line) && words.iter().any(|it| line.contains(it))
    };
    let numbers: Vec<usize> = (1..)
        .zip(log.lines())
        .filter(|it| is_selected(it.1))
        .map(|it| it.0)
        .collect();
    assert!(3 <= numbers.len(), "{applied}");
    numbers
}

/// Returns the cluster after a migration that was killed after this many requests.
async fn cut_off(from: &str, to: &str, requests: usize) -> World {
    let world = created(&format!("--tls={from}")).await;
    world.api.fault(Trigger::After(requests), ApiFault::Hangs);
    let line = update(to);
    tokio::select! {
        outcome = world.zk(&line) => panic!("ended before request {requests}: {outcome}"),
        () = world.api.await_requests(requests + 1) => {}
    }
    world.api.reset();
    world
}

#[tokio::test(start_paused = true)]
async fn every_change_of_mode_does_what_its_dry_run_says() {
    let world = created("").await;
    for (mode, passes) in [
        ("both", 1),
        ("only", 1),
        ("off", 2),
        ("only", 2),
        ("both", 1),
        ("off", 1),
        ("off", 0),
    ] {
        let steps = async |flag: &str| {
            let outcome = world.zk(&format!("{} -o json {flag}", update(mode))).await;
            serde_json::from_str::<Value>(&outcome.succeeded().stdout).unwrap()["steps"].take()
        };
        world.api.reset();
        let (before, planned) = (restarts(&world), steps("--dry-run").await);
        assert!(world.api.was_dry());
        assert_eq!(steps("").await.to_string(), planned.to_string(), "{mode}");
        assert_eq!(restarts(&world) - before, 3 * passes, "{mode}");
        assert_arrived(&world, mode, mode).await;
    }
}

async fn resumes(from: &str, to: &str, words: &[&str]) {
    for number in sample(3, changes(from, to, words).await) {
        let (world, when) = (
            cut_off(from, to, number - 1).await,
            format!("cut off before request {number}"),
        );
        world.zk(&update(to)).await.succeeded();
        assert_arrived(&world, to, &when).await;
        assert_eq!(restarts(&world), 6, "{when}");
    }
}

/// One Service and one StatefulSet stand for the others, which are applied in the same step.
#[tokio::test(start_paused = true)]
async fn turning_tls_on_resumes_at_each_change() {
    resumes(
        "off",
        "only",
        &[
            "secrets/",
            "configmaps/",
            "services/zk-client",
            "statefulsets/zk-server-2",
            "/eviction",
        ],
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn turning_tls_off_resumes_at_each_restart() {
    resumes("only", "off", &["/eviction"]).await;
}

#[tokio::test(start_paused = true)]
async fn undo_after_any_restart_returns_to_the_first_mode() {
    for (from, to) in [("off", "only"), ("only", "off")] {
        for number in sample(3, changes(from, to, &["/eviction"]).await) {
            let world = cut_off(from, to, number).await;
            world.zk("update zk --undo --force -q").await.succeeded();
            assert_arrived(
                &world,
                from,
                &format!("to {to}, undone after request {number}"),
            )
            .await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_update_without_flags_finishes_the_migration() {
    let world = cut_off(
        "off",
        "only",
        changes("off", "only", &["/eviction"]).await[1],
    )
    .await;
    insta::assert_snapshot!(refusal(&world, "user create zk app").await, @"
    $ user create zk app (exit 1)
    error: the TLS mode of ensemble zk is being changed
    hint: finish that first: kubectl zk update zk -n default
    ");
    world.zk("update zk --force").await.succeeded();
    assert_arrived(&world, "only", "finished").await;
    world.zk("update zk --undo --force").await.succeeded();
    assert_arrived(&world, "off", "undone").await;
}

#[tokio::test(start_paused = true)]
async fn new_servers_join_in_the_mode_of_the_ensemble() {
    let world = created("--tls=only").await;
    world.zk("scale zk --replicas 5 --yes").await.succeeded();
    assert_arrived(&world, "only", "scaled").await;
    let status = world.zk("tls status zk -o json").await;
    assert!(
        status.stdout.contains("zk-peer-5.default.svc") && status.stdout.contains("10.96.0.5"),
        "{status}"
    );
}

#[tokio::test(start_paused = true)]
async fn clients_that_would_be_cut_off_are_named() {
    let (plain, both) = (created("").await, created("--tls").await);
    let pod = json!({"metadata": {"name": "kafka-0"}, "spec": {"containers": []}, "status": {"podIP": "10.99.0.1", "phase": "Running"}});
    both.api.store(|store| store.put("pods", "shop", pod));
    let said = [
        refusal(&plain, "update zk --tls=only").await,
        refusal(&plain, "update zk --require-auth sasl").await,
        refusal(&both, "update zk --tls=only --yes").await,
        refusal(&both, "update zk --tls=off").await,
    ];
    insta::assert_snapshot!(said.concat(), @"
    $ update zk --tls=only (exit 1)
    Warning: client 10.99.0.1 uses the plaintext port
    error: cannot update ensemble zk: 1 client would be cut off
    hint: first serve both kinds of clients: kubectl zk update zk --tls=both -n default
    hint: reconfigure those clients and run the same command again, or add --force to cut them off
    $ update zk --require-auth sasl (exit 1)
    Warning: client 10.99.0.1 has no SASL login in its server's log
    error: cannot update ensemble zk: 1 client would be cut off
    hint: first serve both kinds of clients: kubectl zk update zk --sasl -n default
    hint: reconfigure those clients and run the same command again, or add --force to cut them off
    $ update zk --tls=only --yes (exit 1)
    Warning: pod shop/kafka-0 (10.99.0.1) uses the plaintext port
    error: cannot update ensemble zk: 1 client would be cut off
    hint: reconfigure those clients and run the same command again, or add --force to cut them off
    $ update zk --tls=off (exit 1)
    Warning: pod shop/kafka-0 (10.99.0.1) uses the TLS port
    error: cannot update ensemble zk: 1 client would be cut off
    hint: reconfigure those clients and run the same command again, or add --force to cut them off
    ");
}

#[tokio::test(start_paused = true)]
async fn a_server_that_cannot_list_its_clients_yet_is_waited_for() {
    let world = created("--tls").await;
    world.servers.change("zk-server-3-0", |server| {
        server.unlisted = &["cons"];
        server.admin = false;
    });
    let never = refusal(&world, "update zk --tls=only").await;
    let recover = async {
        tokio::time::sleep(Duration::from_secs(20)).await;
        world.servers.reset_server("zk-server-3-0", true);
    };
    let (later, ()) = tokio::join!(refusal(&world, "update zk --tls=only"), recover);
    insta::assert_snapshot!(never + &later, @r"
    $ update zk --tls=only (exit 1)
    waiting until every server lists its clients
    error: cannot tell which clients of server 3 would be cut off: its 4lw.commands.whitelist lacks cons, and its AdminServer does not answer
    hint: run the same command again when it answers, or add --force
    $ update zk --tls=only (exit 1)
    waiting until every server lists its clients
    Warning: client 10.99.0.1 uses the plaintext port
    error: cannot update ensemble zk: 1 client would be cut off
    hint: reconfigure those clients and run the same command again, or add --force to cut them off
    ");
}
