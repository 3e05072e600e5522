//! `exec` with servers that do not respond.

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

#[tokio::test(start_paused = true)]
async fn a_word_off_the_whitelist_is_asked_of_the_admin_server() {
    let world = World::with_zk().await;
    world.servers.change("zk-server-1-0", |server| {
        server.unlisted = &["srvr", "wchp"];
    });
    // Without an owner, the pod counts as one that the user configures.
    world.api.store(|store| {
        store.change("pods", "zk-server-1-0", |pod| {
            pod["metadata"]["ownerReferences"] = serde_json::json!([]);
        });
    });
    let outcome = world.zk("exec zk srvr --id 1").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @"server 1: srvr is not in 4lw.commands.whitelist; this is the AdminServer's server_stats instead");
    let json: serde_json::Value = serde_json::from_str(&outcome.stdout).unwrap();
    assert_eq!(json["command"], "server_stats");
    let json = world.zk("exec zk srvr --id 1 -o json").await;
    let json: serde_json::Value = serde_json::from_str(&json.stdout).unwrap();
    assert_eq!(json["items"][0]["answer"]["command"], "server_stats");
    insta::assert_snapshot!(world.zk("exec zk wchp --id 1").await.failed().stderr, @r"
    error: server 1 does not answer wchp: the word is not in its 4lw.commands.whitelist, and its AdminServer does not provide it either (the AdminServer answered: Unknown command: nosuchcommand)
    hint: add the word to 4lw.commands.whitelist in zoo.cfg
    ");
    world
        .servers
        .change("zk-server-1-0", |server| server.admin = false);
    insta::assert_snapshot!(world.zk("exec zk srvr --id 1").await.failed().stderr, @r"
    error: server 1 does not answer srvr: the word is not in its 4lw.commands.whitelist, and its AdminServer does not provide it either: the connection to the AdminServer broke (connection refused)
    hint: add the word to 4lw.commands.whitelist in zoo.cfg
    ");
}

/// The server may be at its connection limit; the AdminServer has none.
#[tokio::test(start_paused = true)]
async fn a_server_that_closes_is_asked_by_its_admin_server() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Closes);
    let outcome = world.zk("exec zk srvr --id 3").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @"server 3: the server closed the connection without an answer; this is the AdminServer's server_stats instead");
}

/// Each kind of failure has its own message, and none hides the other servers' responses.
#[tokio::test(start_paused = true)]
async fn the_kinds_of_silence() {
    let world = World::with_zk().await;
    world
        .servers
        .change("zk-server-3-0", |server| server.admin = false);
    let began = tokio::time::Instant::now();
    let mut said = String::new();
    for mood in [
        Behaviour::Refuses,
        Behaviour::Closes,
        Behaviour::Electing(9),
        Behaviour::Hangs,
        Behaviour::Forbidden,
    ] {
        world.servers.set_behaviour(3, mood);
        said += &world.zk("exec zk srvr --id 3").await.failed().stderr;
    }
    insta::assert_snapshot!(said, @r"
    error: server 3 does not answer srvr: the connection was refused
    error: server 3 does not answer srvr: the server closed the connection without an answer: the connection to the AdminServer broke (connection refused)
    error: server 3 does not answer srvr: the server is not serving requests
    error: server 3 does not answer srvr: no answer in time
    error: server 3 does not answer srvr: forbidden; this right is missing: get and create pods/portforward
    hint: an administrator can grant all rights that exec needs: kubectl zk rbac exec --for user dev -n default | kubectl apply -f -
    ");
    assert_eq!(began.elapsed().as_secs(), 5);
    world.servers.set_behaviour(2, Behaviour::Refuses);
    insta::assert_snapshot!(world.zk("exec zk ruok").await.failed(), @r"
    exit 1
    --- stdout
    --- ruok of server 1 ---
    imok
    --- stderr
    error: server 2 does not answer ruok: the connection was refused
    error: server 3 does not answer ruok: forbidden; this right is missing: get and create pods/portforward
    hint: an administrator can grant all rights that exec needs: kubectl zk rbac exec --for user dev -n default | kubectl apply -f -
    ");
    insta::assert_snapshot!(world.zk("exec zk ruok -o json").await.failed().stdout, @r#"
    {
        "apiVersion": "kubectl-zk/v1",
        "kind": "AnswerList",
        "ensemble": "zk",
        "items": [
            {
                "server": 1,
                "word": "ruok",
                "answer": {
                    "imok": true
                }
            },
            {
                "server": 2,
                "word": "ruok",
                "error": "server 2 does not answer ruok: the connection was refused"
            },
            {
                "server": 3,
                "word": "ruok",
                "error": "server 3 does not answer ruok: forbidden; this right is missing: get and create pods/portforward"
            }
        ]
    }
    "#);
}

#[tokio::test(start_paused = true)]
async fn faults_of_the_api_server() {
    let world = World::with_zk().await;
    world.api.fault(
        Trigger::Once("list pods"),
        ApiFault::Status(429, "TooManyRequests"),
    );
    world.zk("exec zk ruok").await.succeeded();
    world
        .api
        .fault(Trigger::Always("list pods"), ApiFault::Forbidden);
    insta::assert_snapshot!(world.zk("exec zk ruok").await.failed().stderr, @r#"
    Error from server (Forbidden): pods is forbidden: User "dev" cannot list resource "pods" in API group "" in the namespace "default"
    hint: this needs the verb list on pods in the namespace default
    hint: an administrator can grant all rights that exec needs: kubectl zk rbac exec --for user dev -n default | kubectl apply -f -
    "#);
}

#[tokio::test(start_paused = true)]
async fn of_the_plugins_own_pods_the_hint_names_update() {
    let world = World::with_zk().await;
    world
        .servers
        .change("zk-server-1-0", |server| server.unlisted = &["wchp"]);
    let said = world.zk("exec zk wchp --id 1").await;
    let cure = "update zk --config 4lw.commands.whitelist=srvr,mntr,ruok,conf,stat,envi,dirs,wchs,isro,wchp";
    assert!(said.stderr.contains(cure), "{said}");
    world.zk(&format!("{cure} --dry-run")).await.succeeded();
}
