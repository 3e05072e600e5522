//! `create`: the successful cases.

mod addresses;
mod api_errors;
mod concurrent;
mod defaults;
mod dry_run;
mod interrupted;
mod platforms;
mod recommended;
mod refusals;
mod rerun_after_fix;
mod retained_addresses;
mod retained_disks;
mod seal_copy;
mod setting_spellings;
mod slow_startup;
mod startup_failures;

use crate::backup::point_in_time::hinted;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;

#[tokio::test(start_paused = true)]
async fn makes_an_ensemble() {
    let world = World::default();
    let outcome = world.zk("create zk").await;
    insta::assert_snapshot!(outcome, @"
    exit 0
    --- stdout
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h

    clients connect to zk-client.default.svc:2181
    --- stderr
    ensemble/zk: 16 objects created
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
}

#[tokio::test(start_paused = true)]
#[expect(clippy::too_many_lines, reason = "the snapshot has a line per request")]
async fn sends_these_requests() {
    let world = World::default();
    world.zk("create zk").await.succeeded();
    insta::assert_snapshot!(world.api.log(), @"
    get secrets/zk-identity
    get secrets/zk-quorum-ca
    get secrets/zk-quorum-tls
    get configmaps/zk
    list networkpolicies
    get networkpolicies/zk
    patch networkpolicies/zk dryRun=All fieldManager=kubectl-zk force=true
    get discovery/groups in all
    get configmaps/zk
    list limitranges
    list resourcequotas
    get configmaps/zk
    list persistentvolumeclaims
    get configmaps/zk-founded
    get secrets/zk-identity
    get configmaps/zk-config-HASH
    get configmaps/zk-addresses
    get poddisruptionbudgets/zk
    get networkpolicies/zk
    list services
    list statefulsets
    list persistentvolumes in all
    create selfsubjectreviews in all
    create configmaps/zk fieldManager=kubectl-zk
    get configmaps/zk
    patch poddisruptionbudgets/zk fieldManager=kubectl-zk fieldValidation=Strict
    get configmaps/zk
    get configmaps/zk
    patch networkpolicies/zk fieldManager=kubectl-zk fieldValidation=Strict
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    patch services/zk-peer-1 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-1 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-peer-2 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-2 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-peer-3 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-3 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-client fieldManager=kubectl-zk fieldValidation=Strict
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    get configmaps/zk
    patch configmaps/zk-config-HASH fieldManager=kubectl-zk fieldValidation=Strict
    get configmaps/zk
    get configmaps/zk-addresses
    list services labelSelector=managed-by=kubectl-zk,instance=zk
    get configmaps/zk
    patch configmaps/zk-addresses fieldManager=kubectl-zk fieldValidation=Strict force=true
    get configmaps/zk
    create secrets/zk-identity fieldManager=kubectl-zk
    get secrets/zk-identity
    get secrets/zk-identity
    create secrets/zk-quorum-ca fieldManager=kubectl-zk
    create secrets/zk-quorum-tls fieldManager=kubectl-zk
    get secrets/zk-quorum-ca
    get secrets/zk-quorum-tls
    get cronjobs/zk-backup
    get configmaps/zk
    patch statefulsets/zk-server-1 fieldManager=kubectl-zk fieldValidation=Strict
    get configmaps/zk
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk fieldValidation=Strict
    get configmaps/zk
    patch statefulsets/zk-server-3 fieldManager=kubectl-zk fieldValidation=Strict
    get configmaps/zk
    list pods labelSelector=name=zookeeper-pod,instance=zk
    list configmaps labelSelector=managed-by=kubectl-zk,instance=zk
    list statefulsets labelSelector=managed-by=kubectl-zk,instance=zk
    list persistentvolumeclaims labelSelector=managed-by=kubectl-zk,instance=zk
    list services labelSelector=managed-by=kubectl-zk,instance=zk
    list poddisruptionbudgets
    get secrets/zk-identity
    create configmaps/zk-founded fieldManager=kubectl-zk
    get secrets/zk-identity
    patch secrets/zk-identity fieldManager=kubectl-zk
    list persistentvolumeclaims labelSelector=managed-by=kubectl-zk,instance=zk
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    get configmaps/zk
    get configmaps/zk
    patch configmaps/zk fieldManager=kubectl-zk
    get secrets/zk-quorum-ca
    get secrets/zk-quorum-tls
    list networkpolicies
    list services labelSelector=kubectl-zk/adopted-by
    get secrets/zk-identity
    get secrets/zk-quorum-ca
    get secrets/zk-quorum-tls
    ");
}

#[tokio::test(start_paused = true)]
async fn says_how_far_every_server_is() {
    let world = World::default();
    world.servers.set_behaviour(1, Behaviour::Refuses);
    world.servers.set_behaviour(2, Behaviour::Electing(3));
    world.servers.set_behaviour(3, Behaviour::Electing(1));
    let (outcome, ()) = tokio::join!(world.zk("create zk -v 1"), async {
        // Only the leader gets `mntr`, so by now server 1 has refused a probe.
        world.servers.await_queries("zk-server-2-0 mntr", 1).await;
        world.servers.set_behaviour(1, Behaviour::Serves);
    });
    insta::assert_snapshot!(outcome.succeeded().stderr, @"
    ensemble/zk: 16 objects created
    server 1: unreachable: connection refused
    server 2: looking
    server 3: looking
    server 3: follower
    server 1: follower
    server 2: leader
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
}

#[tokio::test(start_paused = true)]
async fn a_repeated_create_changes_nothing() {
    let world = World::with_zk().await;
    let outcome = world.zk("create zk").await;
    insta::assert_snapshot!(outcome, @"
    exit 0
    --- stdout
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h

    clients connect to zk-client.default.svc:2181
    --- stderr
    ensemble/zk unchanged
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
    assert!(!world.api.changes().contains("create"));
    let names = world.api.names();
    world.zk("create zk").await.succeeded();
    assert_eq!(world.api.names(), names);
}

/// The seal is created as soon as a majority serves, without waiting for the last server.
#[tokio::test(start_paused = true)]
async fn seals_with_the_first_quorum() {
    let world = World::default();
    world
        .servers
        .set_behaviour(3, Behaviour::Electing(usize::MAX));
    let outcome = world.zk("create zk --timeout 10s").await;
    assert_eq!(outcome.exit.code(), 124);
    assert!(world.api.object("configmaps", "zk-founded").is_some());
    let disk = world
        .api
        .object("persistentvolumeclaims", "data-zk-server-3-0");
    let marks = &disk.unwrap()["metadata"]["annotations"];
    assert_eq!(marks["kubectl-zk/voters"], "1,2,3");
}

#[tokio::test(start_paused = true)]
async fn a_missing_object_is_made_again() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.remove("services", "zk-peer-2");
        store.remove("configmaps", "zk-founded");
    });
    let outcome = world.zk("create zk").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @"
    ensemble/zk: 2 objects created, 13 unchanged
    the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    ");
    assert!(world.api.object("configmaps", "zk-founded").is_some());
}

#[tokio::test(start_paused = true)]
async fn without_waiting_no_server_is_asked() {
    let world = World::default();
    world.servers.set_behaviour(1, Behaviour::Hangs);
    let outcome = world.zk("create zk --no-wait").await;
    insta::assert_snapshot!(outcome, @r"
    exit 0
    --- stdout
    --- stderr
    ensemble/zk: 16 objects created
    hint: it will be sealed when its quorum is verified: kubectl zk create zk -n default
    ");
    assert_eq!(world.servers.queries(), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn risky_flags_warn_and_still_apply() {
    let world = World::default();
    world.servers.size(4);
    let outcome = world
        .zk("create zk --replicas 4 --ephemeral --service-type LoadBalancer --network-policy=open")
        .await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @"
    Warning: 4 servers survive the loss of 1, as 3 would: an even number adds a server that can fail, but no safety
    Warning: --ephemeral keeps the data in the pods: if all of them are lost at once, the data is gone, and only a new ensemble can take its place
    ensemble/zk: 19 objects created
    the NetworkPolicy admits every client
    ");
    assert!(
        !world
            .api
            .names()
            .iter()
            .any(|name| name.starts_with("persistentvolumeclaims"))
    );
}

/// Invalid input is refused before any request.
#[tokio::test(start_paused = true)]
async fn nonsense_is_refused_first() {
    let world = World::default();
    for arguments in [
        "create Zk",
        "create zk --replicas 10",
        "create zk --config clientPort=1",
        "create zk --memory 1Gi --heap 2Gi",
        "create zk -o wide",
        "create",
    ] {
        let outcome = world.zk(arguments).await;
        assert_eq!(outcome.exit.code(), 2, "{arguments}: {outcome}");
    }
    assert_eq!(world.api.count(), 0);
    insta::assert_snapshot!(world.zk("create zk --config clientPort=1 --config ticktime=5").await, @r"
    exit 2
    --- stdout
    --- stderr
    error: clientPort cannot be set: the client port is always 2181; expose another with --service-type
    ");
}

#[tokio::test(start_paused = true)]
async fn a_terminal_is_told_that_the_creation_has_begun() {
    let said = World::default().zk_answering("", "create zk").await;
    let first = said.succeeded().stderr.lines().next();
    assert_eq!(first, Some("ensemble/zk: creating its objects"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_reused_directory_leads_to_a_deletion_of_its_data() {
    let world = World::default();
    let refusal = PodOutcome::Ended(78, "this disk belongs to 'earlier 1', not to 'new 1'");
    world
        .api
        .store(|it| it.controllers.set_outcome("zk-server-1", refusal));
    let failed = world.zk("create zk --replicas 1").await;
    assert!(
        failed.failed().stderr.contains("reused its directory"),
        "{failed}"
    );
    world
        .zk(&format!("{} --yes", hinted(&failed).last().unwrap()))
        .await
        .succeeded();
    assert_eq!(
        world
            .api
            .object("persistentvolumeclaims", "data-zk-server-1-0"),
        None
    );
}

#[tokio::test(start_paused = true)]
async fn a_quiet_change_prints_only_what_was_asked_for() {
    let world = World::default();
    for line in ["create zk -q", "update zk --memory 2Gi -q", "restart zk -q"] {
        let outcome = world.zk(line).await;
        assert_eq!([&outcome.succeeded().stdout, &outcome.stderr], ["", ""]);
    }
    assert_eq!(
        world.zk("restart zk -q -o name").await.stdout,
        "ensemble/zk\n"
    );
}
