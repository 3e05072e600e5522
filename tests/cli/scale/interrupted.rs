//! After an interruption or a lost response, `scale` resumes and never repeats a reconfiguration.

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::fake::objects::Store;
use crate::sample::sample;
use crate::scale::ensemble;
use crate::scale::scaled;

fn reconfigurations(world: &World) -> usize {
    let asked = world.servers.queries();
    asked
        .iter()
        .filter(|line| line.contains("reconfig"))
        .count()
}

/// The positions of the mutating requests in the log.
fn turning_points(world: &World) -> Vec<usize> {
    let log = world.api.log();
    let looks = |line: &str| line.starts_with("get ") || line.starts_with("list ");
    let changes = log.lines().enumerate().filter(|(_, line)| !looks(line));
    changes.map(|(before, _)| before).collect()
}

/// The API server fails permanently before each change. A rerun reaches the same objects.
#[tokio::test(start_paused = true)]
async fn cut_off_at_each_change() {
    for (from, goal) in [(3, 5), (5, 3)] {
        let flags = format!("--replicas {goal} -q");
        let whole = ensemble(from, 0).await;
        scaled(&whole, &flags).await.succeeded();
        let names = whole.api.names();
        let points = turning_points(&whole);
        assert!(8 < points.len());
        for number in sample(3, points) {
            let world = ensemble(from, 0).await;
            world.api.fault(Trigger::After(number), ApiFault::Drop);
            scaled(&world, &format!("{flags} --timeout 12s")).await;
            world.api.reset();
            scaled(&world, &flags).await.succeeded();
            assert_eq!(
                world.api.names(),
                names,
                "{from} to {goal}, cut off after {number}"
            );
            assert_eq!(reconfigurations(&world), 1, "cut off after {number}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_answer_to_a_reconfiguration_is_lost() {
    let world = ensemble(3, 0).await;
    world.servers.members(|members| members.drops_answer = true);
    let outcome = scaled(&world, "--replicas 5").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @r"
    (1 of 5) set the goal: 5 voters
    (2 of 5) set the disruption budget: 4 of 5 servers must be there
    (3 of 5) start servers 4 and 5 without a vote
    (4 of 5) reconfigure: servers 4 and 5 vote
      looking again: server 1: the connection to the server was lost during reconfig
    (5 of 5) check that the servers accept writes
    ensemble/zk scaled: 5 voters
    ");
    assert_eq!(reconfigurations(&world), 1);
}

/// Reconfig in progress, no quorum in the new list and a version mismatch are transient. An
/// authorization error is not.
#[tokio::test(start_paused = true)]
async fn refused_reconfigurations_are_retried_or_explained() {
    let world = ensemble(3, 0).await;
    world
        .servers
        .members(|members| members.refusals = vec![-14, -13, -103]);
    let outcome = scaled(&world, "--replicas 5").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @r"
    (1 of 5) set the goal: 5 voters
    (2 of 5) set the disruption budget: 4 of 5 servers must be there
    (3 of 5) start servers 4 and 5 without a vote
    (4 of 5) reconfigure: servers 4 and 5 vote
      looking again: server 1: the server answered ReconfigInProgress (-14): another reconfiguration is under way
      looking again: server 1: the server answered NewConfigNoQuorum (-13): no majority of the new voters is connected and in sync with the leader
      looking again: server 1: the server answered BadVersion (-103): the version is not the expected one: it was changed in the meantime
    (5 of 5) check that the servers accept writes
    ensemble/zk scaled: 5 voters
    ");
    // One server does not know a new password, and the next one does.
    world
        .servers
        .members(|members| members.refusals = vec![-102]);
    scaled(&world, "--replicas 3").await.succeeded();
    world
        .servers
        .members(|members| members.refusals = vec![-102; 3]);
    insta::assert_snapshot!(scaled(&world, "--replicas 5").await.failed().stderr, @r"
    (1 of 5) set the goal: 5 voters
    (2 of 5) set the disruption budget: 4 of 5 servers must be there
    (3 of 5) start servers 4 and 5 without a vote
    (4 of 5) reconfigure: servers 4 and 5 vote
    error: the members of ensemble zk cannot be changed: server 1: the server answered NoAuth (-102): the znode's ACL does not allow it
    hint: the servers do not accept the password in Secret zk-identity: was it recreated? Servers learn a new password only when they restart
    hint: kubectl zk restart zk -n default
    ");
}

/// The number of the last request with this prefix before the first server is deleted.
fn before_the_stop(world: &World, words: &str) -> usize {
    let log = world.api.log();
    let (before, _) = log.split_once("delete statefulsets/").unwrap();
    let found = (1..)
        .zip(before.lines())
        .filter(|(_, line)| line.starts_with(words));
    found.map(|(number, _)| number).last().unwrap()
}

/// Sets five replicas in the intent, as `kubectl zk scale` would.
fn five_again(store: &mut Store) {
    store.change("configmaps", "zk", |map| {
        let text = map["data"]["ensemble.json"].as_str().unwrap();
        let text = text.replace("\"replicas\": 3", "\"replicas\": 5");
        map["data"]["ensemble.json"] = text.into();
        map["metadata"]["resourceVersion"] = "another".into();
    });
}

/// No server is stopped once another command has set a new target, whether before the intent is
/// reread or before it is written.
#[tokio::test(start_paused = true)]
async fn another_goal_at_the_last_moment() {
    let flags = "--replicas 3 -q";
    let whole = ensemble(5, 0).await;
    scaled(&whole, flags).await.succeeded();
    for words in ["get configmaps/zk", "patch configmaps/zk"] {
        let world = ensemble(5, 0).await;
        let moment = Trigger::At(before_the_stop(&whole, words));
        world.api.fault(moment, ApiFault::Meanwhile(five_again));
        let told = scaled(&world, flags).await;
        let why = "someone else set the goal to 5 voters while this command was running";
        assert!(told.failed().stderr.contains(why), "{words}: {told}");
        assert!(!world.api.log().contains("delete "), "{words}");
    }
}

/// The later command wins. The other has either finished or reports the conflict.
#[tokio::test(start_paused = true)]
async fn two_at_once() {
    let world = ensemble(3, 0).await;
    let (up, down) = tokio::join!(
        scaled(&world, "--replicas 5 -q"),
        scaled(&world, "--replicas 1 -q")
    );
    let told = [&up, &down].map(|it| it.stderr.contains("someone else set the goal to"));
    let voters = world.servers.members(|members| members.votes.len());
    match told {
        [true, true] => panic!("{up}{down}"),
        [true, false] => assert_eq!(voters, 1),
        [false, true] => assert_eq!(voters, 5),
        [false, false] => assert!([1, 5].contains(&voters)),
    }
    let sets = world
        .api
        .names()
        .iter()
        .filter(|name| name.starts_with("statefulsets/"))
        .count();
    assert_eq!(sets, voters);
}

/// An interrupted scale is reported with the command that finishes it. Scaling to the old size
/// reverts it.
#[tokio::test(start_paused = true)]
async fn half_done() {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk("create zk -q").await.succeeded();
    world
        .servers
        .members(|members| members.refusals = vec![-14; 9999]);
    let late = scaled(&world, "--replicas 5 --timeout 20s").await;
    insta::assert_snapshot!(late.stderr.lines().rev().take(5).collect::<Vec<_>>().join("\n"), @r"
    hint: run the same command again to continue
    hint: kubectl zk status zk -n default
    error: could not change the members of ensemble zk in time: server 1: the server answered ReconfigInProgress (-14): another reconfiguration is under way (timed out after 20s)
      looking again: server 1: the server answered ReconfigInProgress (-14): another reconfiguration is under way
    (4 of 5) reconfigure: servers 4 and 5 vote
    ");
    insta::assert_snapshot!(world.zk("status zk").await.stdout, @"
    degraded · leader 1 · 3 of 3 voters in sync · survives 1 more failure
    cause: warning: scaling to 5 voters is not finished: servers 4 and 5 are not members yet
    next: finish that change
      kubectl zk scale zk --replicas 5 -n default
    otherwise: go back
      kubectl zk scale zk --replicas 3 -n default

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   0     1         11.0ms    3d1h
    2        follower   serving   zk-server-2-0   node-2   0     1         3.7ms     3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h
    4        follower   serving   zk-server-4-0   node-4   0     1         3.7ms     3d1h
    5        follower   serving   zk-server-5-0   node-5   0     1         3.7ms     3d1h
    ");
    world.servers.members(|members| members.refusals.clear());
    scaled(&world, "--replicas 3 -q").await.succeeded();
    let status = world.zk("status zk").await;
    assert!(
        status.stdout.starts_with("healthy") && !status.stdout.contains("unfinished"),
        "{status}"
    );
}
