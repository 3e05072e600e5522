//! `restart`: the affected servers, their order, and the requests.

use serde_json::json;

use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::pod_delays::PodDelays;
use crate::rolling::assert_matches_dry_run;
use crate::rolling::done;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::restarted;

#[tokio::test(start_paused = true)]
async fn restarts_all_servers() {
    let world = ensemble(3, 1).await;
    let before = pods(&world);
    insta::assert_snapshot!(world.zk("restart zk").await, @r"
    exit 0
    --- stdout
    healthy · leader 1 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   0     1         11.0ms    3d1h
    2        follower   serving   zk-server-2-0   node-2   0     1         3.7ms     3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h
    4        observer   serving   zk-server-4-0   node-4   0     1         3.7ms     3d1h
    --- stderr
    (1 of 5) mark servers 1, 2, 3 and 4 for a restart
    (2 of 5) restart server 2
    (3 of 5) restart server 3
    (4 of 5) restart server 4
    (5 of 5) restart server 1, the leader
    ensemble/zk restarted
    ");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-4-0 fieldManager=kubectl-zk
    patch statefulsets/zk-server-1 fieldManager=kubectl-zk
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk
    patch statefulsets/zk-server-3 fieldManager=kubectl-zk
    patch statefulsets/zk-server-4 fieldManager=kubectl-zk
    create pods/zk-server-2-0/eviction uid=pods/zk-server-2-0#1
    patch pods/zk-server-2-0
    create pods/zk-server-3-0/eviction uid=pods/zk-server-3-0#1
    patch pods/zk-server-3-0
    create pods/zk-server-4-0/eviction uid=pods/zk-server-4-0#1
    patch pods/zk-server-4-0
    create pods/zk-server-1-0/eviction uid=pods/zk-server-1-0#1
    patch pods/zk-server-1-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    assert_eq!(restarted(&world, &before), [1, 2, 3, 4]);
}

#[tokio::test(start_paused = true)]
async fn some_of_them() {
    for (flags, wanted) in [
        ("--id 3", &[3][..]),
        ("--id 1", &[1]),
        ("--id 3 --id 2 --id 3", &[2, 3]),
    ] {
        let world = ensemble(3, 0).await;
        let before = pods(&world);
        world.zk(&format!("restart zk {flags}")).await.succeeded();
        assert_eq!(restarted(&world, &before), wanted, "{flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn dry_run() {
    let world = ensemble(3, 0).await;
    let outcome = world.zk("restart zk --id 1 --id 2 --dry-run").await;
    insta::assert_snapshot!(outcome, @"
    exit 0
    --- stdout
    mark servers 1 and 2 for a restart
    restart server 2
    restart server 1, the leader
    --- stderr
    ensemble/zk restarted (dry run)
    ");
    assert_eq!(world.api.changes(), "");
    for flags in ["", "--id 2", "--id 1 --id 3"] {
        assert_matches_dry_run(&world, &format!("restart zk {flags}")).await;
    }
}

#[tokio::test(start_paused = true)]
async fn as_json() {
    let world = ensemble(1, 0).await;
    let outcome = world.zk("restart zk -o json").await;
    insta::assert_snapshot!(outcome, @r#"
    exit 0
    --- stdout
    {
        "apiVersion": "kubectl-zk/v1",
        "kind": "Steps",
        "name": "zk",
        "namespace": "default",
        "dryRun": false,
        "steps": [
            {
                "action": "mark",
                "servers": [
                    1
                ],
                "what": "mark server 1 for a restart"
            },
            {
                "action": "restart",
                "server": 1,
                "serves": true,
                "leads": true,
                "what": "restart server 1, the leader"
            }
        ]
    }
    --- stderr
    Warning: with 1 voter, nothing can be written while one restarts; with three voters, writes continue
    (1 of 2) mark server 1 for a restart
    (2 of 2) restart server 1, the leader
    ensemble/zk restarted
    "#);
    let named = world.zk("restart zk -o name -q").await;
    assert_eq!(named.succeeded().stdout, "ensemble/zk\n");
}

/// A frozen server goes first and bypasses the budget, which would refuse its eviction forever.
#[tokio::test(start_paused = true)]
async fn a_failed_server_restarts_first() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(3, Behaviour::Hangs);
    world.api.store(|store| {
        let ready = json!([{"type": "Ready", "status": "False"}]);
        store.change("pods", "zk-server-3-0", |pod| {
            pod["status"]["conditions"] = ready;
        });
    });
    insta::assert_snapshot!(world.zk("restart zk").await.succeeded().stderr, @r"
    (1 of 4) mark servers 1, 2 and 3 for a restart
    (2 of 4) restart server 3, which is not serving
    (3 of 4) restart server 2
    (4 of 4) restart server 1, the leader
    ensemble/zk restarted
    ");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch statefulsets/zk-server-1 fieldManager=kubectl-zk
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk
    patch statefulsets/zk-server-3 fieldManager=kubectl-zk
    delete pods/zk-server-3-0 uid=pods/zk-server-3-0#1 gracePeriodSeconds=10
    patch pods/zk-server-3-0
    create pods/zk-server-2-0/eviction uid=pods/zk-server-2-0#1
    patch pods/zk-server-2-0
    create pods/zk-server-1-0/eviction uid=pods/zk-server-1-0#1
    patch pods/zk-server-1-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
}

/// With `-v 1`, each wait is shown with its reason.
#[tokio::test(start_paused = true)]
async fn everything_takes_its_time() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.controllers.pace = PodDelays {
            ending: 2,
            starting: 3,
            seeing: 2,
        };
    });
    insta::assert_snapshot!(world.zk("restart zk --id 2 --id 1 -v 1").await.succeeded().stderr, @r"
    (1 of 3) mark servers 1 and 2 for a restart
    server 1: leader
    server 2: follower
    server 3: follower
    waiting: the StatefulSet controller has not seen the newest template of server 1 yet
    (2 of 3) restart server 2
    server 2: stopping
    waiting: the pod of server 2 is stopping
    server 2: preparing: node node-2 has not created its container yet
    waiting: server 2 is not in sync under the ensemble's member list: node node-2 has not created its container yet
    (3 of 3) restart server 1, the leader
    server 1: stopping
    server 2: follower
    waiting: the pod of server 1 is stopping
    server 1: preparing: node node-1 has not created its container yet
    waiting: server 1 is not in sync under the ensemble's member list: node node-1 has not created its container yet
    ensemble/zk restarted
    ");
}

/// The restart stops at the first server that does not come back.
#[tokio::test(start_paused = true)]
async fn the_first_does_not_come_back() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    let fate = PodOutcome::Ended(78, "this disk belongs to another ensemble");
    world
        .api
        .store(|store| store.controllers.set_outcome("zk-server-2", fate));
    insta::assert_snapshot!(world.zk("restart zk").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    (1 of 4) mark servers 1, 2 and 3 for a restart
    (2 of 4) restart server 2
    server 2: crashed: it refuses to start: this disk belongs to another ensemble
    waiting: server 2: it refuses to start: this disk belongs to another ensemble
    error: cannot restart ensemble zk: server 2: it refuses to start: this disk belongs to another ensemble
    hint: kubectl logs zk-server-2-0 -n default
    hint: kubectl zk status zk -n default
    hint: once the cause is fixed, run the same command again
    ");
    assert_eq!(restarted(&world, &before), [2]);
}

#[tokio::test(start_paused = true)]
async fn with_one_or_two_nothing_can_be_written_meanwhile() {
    for voters in [1, 2] {
        let world = ensemble(voters, 0).await;
        let outcome = world.zk("restart zk").await;
        let warning = outcome.succeeded().stderr.lines().next().unwrap();
        let told = format!("Warning: with {voters} voter");
        assert!(warning.starts_with(&told), "{outcome}");
    }
    let world = ensemble(1, 0).await;
    insta::assert_snapshot!(world.zk("restart zk").await.succeeded().stderr, @r"
    Warning: with 1 voter, nothing can be written while one restarts; with three voters, writes continue
    (1 of 2) mark server 1 for a restart
    (2 of 2) restart server 1, the leader
    ensemble/zk restarted
    ");
}

/// An ensemble that was never sealed is sealed first.
#[tokio::test(start_paused = true)]
async fn the_seal_comes_first() {
    let world = ensemble(3, 0).await;
    world
        .api
        .store(|store| store.remove("configmaps", "zk-founded"));
    let steps = world.zk("restart zk --id 2 -o custom-columns=DOES:.steps[*].what --dry-run");
    insta::assert_snapshot!(steps.await.succeeded().stdout, @"
    DOES
    create the seal,mark server 2 for a restart,restart server 2
    ");
    world.zk("restart zk --id 2").await.succeeded();
    let done = done(&world);
    let at = |words: &str| done.find(words).unwrap();
    assert!(at("create configmaps/zk-founded") < at("patch statefulsets/"));
}

#[tokio::test(start_paused = true)]
async fn a_program_learns_how_far_a_failed_run_came() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store
            .controllers
            .set_outcome("zk-server-2", PodOutcome::Ended(78, "no"));
    });
    let said = world.zk("restart zk -o json").await;
    let view: serde_json::Value = serde_json::from_str(&said.failed().stdout).unwrap();
    assert_eq!(view["steps"][1]["what"], "restart server 2");
    assert!(view["steps"][2].is_null(), "{view}");
    assert!(
        said.stderr.contains(view["error"].as_str().unwrap()),
        "{said}"
    );
}
