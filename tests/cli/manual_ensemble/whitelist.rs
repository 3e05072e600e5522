//! Manually created servers with a short four-letter-word whitelist, as is ZooKeeper's default.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::manual_ensemble::status;
use crate::manual_ensemble::world;

fn unlisted(world: &World, words: &'static [&'static str], admin: bool) {
    for id in 1..=3 {
        world.servers.change(&format!("old-{id}"), |server| {
            server.unlisted = words;
            server.admin = admin;
        });
    }
}

/// The default whitelist allows only `srvr`, and sessions with these servers reveal nothing either.
#[tokio::test(start_paused = true)]
async fn servers_that_answer_srvr_alone() {
    let world = world();
    unlisted(&world, &["conf", "mntr", "dirs", "ruok", "stat"], false);
    insta::assert_snapshot!(world.zk("status old").await.succeeded(), @r"
    exit 0
    --- stdout
    unknown · leader 2 · 3 of 3 servers serve · voters unknown

    SERVER   ROLE       STATE     POD     NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   old-1   node-1   0     1         3.7ms     3d1h
    2        leader     serving   old-2   node-2   0     1         11.0ms    3d1h
    3        follower   serving   old-3   node-3   0     1         3.7ms     3d1h

    warning: no server reports its member list, so the voters are unknown: add conf to 4lw.commands.whitelist in zoo.cfg
    info: server 2 leads but does not answer mntr, so it is unknown whether all servers are in sync: add mntr to 4lw.commands.whitelist in zoo.cfg
    info: made by hand, not by kubectl zk, so its intended size, its disks, and whether a server that lost its disk would vote with no data are unknown
    --- stderr
    ");
    let status = status(&world, "old").await;
    assert_eq!(
        (&status["verdict"], &status["inSync"]),
        (&json!("unknown"), &Value::Null)
    );
    assert_eq!(world.zk("status old --exit-code").await.exit.code(), 3);
    insta::assert_snapshot!(world.zk("exec old ruok --id 1").await.failed().stderr, @r"
    error: server 1 does not answer ruok: the word is not in its 4lw.commands.whitelist, and its AdminServer does not provide it either: the connection to the AdminServer broke (connection refused)
    hint: add the word to 4lw.commands.whitelist in zoo.cfg
    ");
}

#[tokio::test(start_paused = true)]
async fn exec_falls_back_to_the_admin_server() {
    let world = world();
    unlisted(&world, &["ruok"], true);
    let said = world.zk("exec old ruok --id 1").await;
    assert!(said.succeeded().stderr.contains("AdminServer"), "{said}");
}
