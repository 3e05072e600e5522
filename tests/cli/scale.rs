//! `scale`: output, order of steps, and resuming.

pub(crate) mod abandoned;
mod disks;
mod interrupted;
mod quotas;
mod refusals;
mod stopped;

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::members::Members;

/// A sealed ensemble of this size whose servers support reconfiguration.
pub(crate) async fn ensemble(voters: u8, observers: u8) -> World {
    let world = World::default();
    world
        .servers
        .set_members(Members::new(voters, observers, 1));
    let create = format!("create zk --replicas {voters} --observers {observers} -q");
    world.zk(&create).await.succeeded();
    world.api.reset();
    world
}

/// Runs `scale` with `--yes`.
pub(crate) async fn scaled(world: &World, flags: &str) -> Outcome {
    world.zk(&format!("scale zk {flags} --yes")).await
}

#[tokio::test(start_paused = true)]
async fn up() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(scaled(&world, "--replicas 5").await, @r"
    exit 0
    --- stdout
    healthy · leader 1 · 5 of 5 voters in sync · survives 2 more failures

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   0     1         11.0ms    3d1h
    2        follower   serving   zk-server-2-0   node-2   0     1         3.7ms     3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h
    4        follower   serving   zk-server-4-0   node-4   0     1         3.7ms     3d1h
    5        follower   serving   zk-server-5-0   node-5   0     1         3.7ms     3d1h
    --- stderr
    (1 of 5) set the goal: 5 voters
    (2 of 5) set the disruption budget: 4 of 5 servers must be there
    (3 of 5) start servers 4 and 5 without a vote
    (4 of 5) reconfigure: servers 4 and 5 vote
    (5 of 5) check that the servers accept writes
    ensemble/zk scaled: 5 voters
    ");
    insta::assert_snapshot!(crate::fake::without_hash(&world.api.changes()), @r"
    patch poddisruptionbudgets/zk dryRun=All fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    patch poddisruptionbudgets/zk fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk-config-HASHManager=kubectl-zk fieldValidation=Strict
    patch services/zk-peer-4 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-4 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-peer-5 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-5 fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk-addresses fieldManager=kubectl-zk fieldValidation=Strict force=true
    patch statefulsets/zk-server-4 fieldManager=kubectl-zk fieldValidation=Strict
    patch statefulsets/zk-server-5 fieldManager=kubectl-zk fieldValidation=Strict
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch persistentvolumeclaims/data-zk-server-4-0
    patch persistentvolumeclaims/data-zk-server-5-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    let asked = world.servers.queries();
    let change = asked.iter().filter(|line| {
        line.contains("reconfig") || line.contains("auth") || line.contains(" create ")
    });
    insta::assert_snapshot!(change.cloned().collect::<Vec<_>>().join("\n"), @"
    zk-server-1-0 auth
    zk-server-1-0 auth
    zk-server-1-0 reconfig server.1=10.96.0.1:2888:3888:participant,server.2=10.96.0.2:2888:3888:participant,server.3=10.96.0.3:2888:3888:participant,server.4=10.96.0.4:2888:3888:participant,server.5=10.96.0.5:2888:3888:participant|4294967296
    zk-server-1-0 auth
    zk-server-1-0 create /zookeeper/kubectl-zk-
    ");
}

#[tokio::test(start_paused = true)]
async fn down() {
    let world = ensemble(5, 0).await;
    insta::assert_snapshot!(scaled(&world, "--replicas 3").await, @r"
    exit 0
    --- stdout
    healthy · leader 1 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   0     1         11.0ms    3d1h
    2        follower   serving   zk-server-2-0   node-2   0     1         3.7ms     3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h

    info: the disks of servers 4 and 5, which were removed, are kept for when they return
    --- stderr
    (1 of 6) set the goal: 3 voters
    (2 of 6) reconfigure: servers 4 and 5 leave
    (3 of 6) check that the servers accept writes
    (4 of 6) stop servers 4 and 5
    (5 of 6) remove the Services of 4 and 5
    (6 of 6) set the disruption budget: 2 of 3 servers must be there
    ensemble/zk scaled: 3 voters
    hint: to delete the disks of the removed servers, with their data: kubectl zk scale zk --replicas 3 --delete-data -n default
    ");
    insta::assert_snapshot!(crate::fake::without_hash(&world.api.changes()), @r"
    patch poddisruptionbudgets/zk dryRun=All fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-4-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-5-0 fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    delete statefulsets/zk-server-4 uid=statefulsets/zk-server-4#1
    delete statefulsets/zk-server-5 uid=statefulsets/zk-server-5#1
    patch pods/zk-server-4-0
    patch pods/zk-server-5-0
    patch configmaps/zk fieldManager=kubectl-zk
    delete services/zk-election-4 uid=services/zk-election-4#1
    delete services/zk-election-5 uid=services/zk-election-5#1
    delete services/zk-peer-4 uid=services/zk-peer-4#1
    delete services/zk-peer-5 uid=services/zk-peer-5#1
    patch configmaps/zk-addresses fieldManager=kubectl-zk fieldValidation=Strict force=true
    patch configmaps/zk fieldManager=kubectl-zk
    patch poddisruptionbudgets/zk fieldManager=kubectl-zk fieldValidation=Strict
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch persistentvolumeclaims/data-zk-server-4-0
    patch persistentvolumeclaims/data-zk-server-5-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    assert_eq!(world.servers.members(|members| members.votes.len()), 3);
}

/// Voters become observers, and observers become voters.
#[tokio::test(start_paused = true)]
async fn roles() {
    let world = ensemble(3, 2).await;
    let steps = "-o custom-columns=DOES:.steps[*].what";
    for flags in [
        "--replicas 5 --observers 0",
        "--replicas 1 --observers 2",
        "--replicas 3 --observers 0",
    ] {
        let outcome = scaled(&world, &format!("{flags} {steps}")).await;
        outcome.succeeded();
    }
    insta::assert_snapshot!(world.servers.queries().iter().filter(|line| line.contains("reconfig")).cloned().collect::<Vec<_>>().join("\n"), @"
    zk-server-1-0 reconfig server.1=10.96.0.1:2888:3888:participant,server.2=10.96.0.2:2888:3888:participant,server.3=10.96.0.3:2888:3888:participant,server.4=10.96.0.4:2888:3888:participant,server.5=10.96.0.5:2888:3888:participant|4294967296
    zk-server-1-0 reconfig server.1=10.96.0.1:2888:3888:participant,server.2=10.96.0.2:2888:3888:observer,server.3=10.96.0.3:2888:3888:observer|4294967297
    zk-server-1-0 reconfig server.1=10.96.0.1:2888:3888:participant|4294967298
    zk-server-1-0 reconfig server.1=10.96.0.1:2888:3888:participant,server.2=10.96.0.2:2888:3888:participant,server.3=10.96.0.3:2888:3888:participant|4294967299
    ");
}

/// The real run performs the steps that the dry run printed.
#[tokio::test(start_paused = true)]
async fn dry_run() {
    let world = ensemble(3, 0).await;
    let outcome = world
        .zk("scale zk --replicas 5 --observers 1 --dry-run")
        .await;
    insta::assert_snapshot!(outcome, @"
    exit 0
    --- stdout
    set the goal: 5 voters and 1 observer
    set the disruption budget: 5 of 6 servers must be there
    start servers 4, 5 and 6 without a vote
    reconfigure: servers 4 and 5 vote, server 6 observes
    check that the servers accept writes
    --- stderr
    ensemble/zk scaled (dry run)
    ");
    for flags in [
        "--replicas 5",
        "--replicas 1 --observers 1",
        "--replicas 4 --observers 3",
        "--replicas 3 --observers 0",
    ] {
        let planned = world
            .zk(&format!("scale zk {flags} -o json --dry-run"))
            .await;
        let planned = planned
            .succeeded()
            .stdout
            .replace("\"dryRun\": true", "\"dryRun\": false");
        let done = scaled(&world, &format!("{flags} -o json")).await;
        assert_eq!(planned, done.succeeded().stdout, "{flags}");
    }
    world.api.reset();
    world
        .zk("scale zk --replicas 5 --dry-run=server")
        .await
        .succeeded();
    assert!(world.api.was_dry() && !world.api.changes().is_empty());
}

#[tokio::test(start_paused = true)]
async fn the_current_size_changes_nothing() {
    let world = ensemble(3, 1).await;
    let outcome = scaled(&world, "--replicas 3").await;
    assert!(
        outcome
            .succeeded()
            .stderr
            .ends_with("ensemble/zk unchanged\n"),
        "{outcome}"
    );
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn created_with_observers() {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    insta::assert_snapshot!(world.zk("create zk --observers 1").await, @"
    exit 0
    --- stdout
    healthy · leader 1 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   0     1         11.0ms    3d1h
    2        follower   serving   zk-server-2-0   node-2   0     1         3.7ms     3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h
    4        observer   serving   zk-server-4-0   node-4   0     1         3.7ms     3d1h

    clients connect to zk-client.default.svc:2181
    --- stderr
    ensemble/zk: 19 objects created
    (1 of 2) reconfigure: server 4 observes
    (2 of 2) check that the servers accept writes
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
}
