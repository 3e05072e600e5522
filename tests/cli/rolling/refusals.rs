//! Cases in which the rolling verbs refuse and change nothing.

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::rolling::done;
use crate::rolling::ensemble;

pub(super) async fn refused(world: &World, line: &str) -> String {
    let outcome = world.zk(line).await;
    outcome.failed();
    assert_eq!(done(world), "", "{line}");
    outcome.stderr
}

#[tokio::test(start_paused = true)]
async fn a_server_that_there_is_not() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(refused(&world, "restart zk --id 2 --id 9 --id 7").await, @"
    error: cannot restart ensemble zk: it has no servers 7 and 9
    hint: kubectl zk status zk -n default
    ");
    insta::assert_snapshot!(refused(&world, "replace zk --id 9 --yes").await, @"
    error: cannot replace server 9 of ensemble zk: it has no server 9
    hint: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_that_there_is_not_or_not_ours() {
    let world = ensemble(3, 0).await;
    world.add_manual_ensemble("old");
    let mut said = String::new();
    for line in ["restart", "update", "replace --id 1", "diff"] {
        let (verb, flags) = line.split_once(' ').unwrap_or((line, ""));
        for name in ["zx", "old"] {
            said += &refused(&world, &format!("{verb} {name} {flags}")).await;
        }
    }
    insta::assert_snapshot!(said, @r#"
    error: ensemble "zx" not found in namespace "default"
    hint: did you mean zk?
    error: cannot restart ensemble old: it was made by hand, not by kubectl zk, which changes only what it created
    hint: kubectl zk status old -n default
    error: ensemble "zx" not found in namespace "default"
    hint: did you mean zk?
    error: cannot update ensemble old: it was made by hand, not by kubectl zk, which changes only what it created
    hint: kubectl zk status old -n default
    error: ensemble "zx" not found in namespace "default"
    hint: did you mean zk?
    error: cannot replace a server of ensemble old: it was made by hand, not by kubectl zk, which changes only what it created
    hint: kubectl zk status old -n default
    error: ensemble "zx" not found in namespace "default"
    hint: did you mean zk?
    error: cannot diff ensemble old: it was made by hand, not by kubectl zk, which changes only what it created
    hint: kubectl zk status old -n default
    "#);
}

/// A serving server is not stopped while another is down.
#[tokio::test(start_paused = true)]
async fn another_server_is_down() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    insta::assert_snapshot!(refused(&world, "restart zk --id 2").await, @"
    error: cannot restart ensemble zk: server 3 is not in sync, so no other server may be taken down: 2 of 3 voters are in sync, a majority is 2, no more may be lost
    hint: kubectl zk status zk -n default
    ");
    insta::assert_snapshot!(refused(&world, "replace zk --id 2 --yes").await, @"
    error: cannot replace server 2 of ensemble zk: without server 2 there would be no majority in sync: 1 of 3 voters would be in sync, a majority is 2
    hint: kubectl zk status zk -n default
    hint: bring another server back first: emptying this one now could destroy the last copy of some writes
    ");
    world.zk("restart zk --id 3").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_scale_is_not_finished() {
    let world = ensemble(3, 0).await;
    world
        .servers
        .members(|members| members.refusals = vec![-14; 9999]);
    world.zk("scale zk --replicas 5 --timeout 20s -q").await;
    world.api.reset();
    let said = refused(&world, "update zk --tls").await;
    assert!(
        said.contains("a membership change is not finished"),
        "{said}"
    );
    insta::assert_snapshot!(refused(&world, "update zk --sasl").await, @"
    error: cannot update ensemble zk: a membership change is not finished
    hint: cause: scaling to 5 voters is not finished: servers 4 and 5 are not members yet
    hint: next: finish that change: kubectl zk scale zk --replicas 5 -n default
    hint: otherwise: go back: kubectl zk scale zk --replicas 3 -n default
    hint: for the step after that: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn an_unreachable_leader_makes_the_quorum_unknown() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(1, Behaviour::Hangs);
    for verb in ["restart zk", "replace zk --id 1", "scale zk --replicas 5"] {
        let told = refused(&world, &format!("{verb} --yes")).await;
        let why = "it is not known whether the ensemble has a quorum: server 1 could not be asked";
        assert!(told.contains(why) && !told.contains("no quorum"), "{told}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_quorum() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(1, Behaviour::Refuses);
    world.servers.set_behaviour(3, Behaviour::Refuses);
    world
        .servers
        .set_behaviour(2, Behaviour::Electing(usize::MAX));
    insta::assert_snapshot!(refused(&world, "replace zk --id 1 --yes").await, @"
    error: cannot replace server 1 of ensemble zk: the ensemble has no quorum: no server leads
    hint: kubectl zk status zk -n default
    ");
    insta::assert_snapshot!(refused(&world, "restart zk --dry-run").await, @"
    error: cannot tell what would be done to ensemble zk: server 1 is not in sync under the ensemble's member list: connection refused
    hint: kubectl zk status zk -n default
    ");
}

/// The leader still counts the server; only its kubelet is down.
#[tokio::test(start_paused = true)]
async fn a_silent_server_that_follows() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(3, Behaviour::KubeletDown);
    insta::assert_snapshot!(refused(&world, "replace zk --id 3 --yes").await, @"
    error: cannot replace server 3 of ensemble zk: server 3 cannot be asked, but the leader counts it as in sync: its node's kubelet does not answer, but the server runs
    hint: kubectl zk status zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn data_that_is_only_in_the_pods() {
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    world
        .zk("create zk --replicas 1 --ephemeral -q")
        .await
        .succeeded();
    world.api.reset();
    insta::assert_snapshot!(refused(&world, "restart zk").await, @"
    error: cannot restart ensemble zk: without server 1 there would be no majority in sync: 0 of 1 voters would be in sync, a majority is 1
    hint: kubectl zk scale zk --replicas 3 -n default
    ");
    insta::assert_snapshot!(refused(&world, "update zk --memory 2Gi").await, @"
    error: cannot update ensemble zk: without server 1 there would be no majority in sync: 0 of 1 voters would be in sync, a majority is 1
    hint: kubectl zk scale zk --replicas 3 -n default
    ");
    insta::assert_snapshot!(world.zk("update zk --storage 9Gi").await.stderr, @"error: --storage sets the size of a disk, but this ensemble keeps its data in its pods");
    world
        .zk("update zk --service-type NodePort --network-policy=open")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn disks_that_do_not_grow_or_shrink() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| store.fixed_disks = true);
    insta::assert_snapshot!(refused(&world, "update zk --storage 9Gi").await, @r#"
    Error from server (Forbidden): persistentvolumeclaims "data-zk-server-1-0" is forbidden: only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize
    hint: the disks cannot grow to 9Gi: their StorageClass has no allowVolumeExpansion (kubectl get storageclass)
    hint: add --replace-disks to move the servers to larger disks, one at a time
    "#);
    insta::assert_snapshot!(world.zk("update zk --storage 7Gi").await, @"
    exit 2
    --- stdout
    --- stderr
    error: a disk of 8Gi cannot shrink to 7Gi
    hint: add --replace-disks to move the servers to smaller disks, one at a time
    ");
    assert_eq!(done(&world), "");
    assert!(world.zk("diff zk").await.succeeded().stdout.is_empty());
}

#[tokio::test(start_paused = true)]
async fn invalid_settings_are_refused() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(refused(&world, "update zk --image zookeeper:3.7.2").await, @"
    error: ZooKeeper 3.7.2 is too old: its release line gets no more fixes, and has known defects that lose data and were fixed later
    hint: for example --image docker.io/library/zookeeper:3.9.7
    ");
    let mut said = String::new();
    for flags in [
        "--undo --memory 2Gi",
        "--undo --unset cpu",
        "--heap 2Gi",
        "--memory 64Mi",
        "--load-balancer-source-range 10.0.0.0/8",
        "--config ticktime=5",
        "--config server.4=a",
        "--image Zookeeper",
        "--cpu 2 --cpu-limit 1",
        "--pod-label server=7",
        "--jvm-flags=-Dzookeeper.forceSync=no",
    ] {
        let outcome = world.zk(&format!("update zk {flags}")).await;
        assert_eq!(outcome.exit.code(), 2, "{outcome}");
        said += &outcome.stderr;
    }
    insta::assert_snapshot!(said, @r#"
    error: --undo goes back to the previous settings, and cannot be combined with other changes
    error: --undo goes back to the previous settings, and cannot be combined with other changes
    error: a heap of 2Gi leaves too little of 1Gi of memory for the JVM itself: at most 921Mi
    error: 64Mi of memory is too little for a server: at least 128Mi
    error: --load-balancer-source-range needs --service-type LoadBalancer
    error: ZooKeeper has no setting ticktime, did you mean tickTime?
    error: server.4 cannot be set: the members are changed by reconfiguration; see --replicas
    error: "Zookeeper" is not a valid image name
    hint: for example --image docker.io/library/zookeeper:3.9.7
    error: a CPU limit of 1 is below the request of 2
    error: the label server is reserved for the plugin
    error: zookeeper.forceSync cannot be set: it must stay on: without it, a write is acknowledged before it is on disk, and is lost in a power failure
    "#);
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn missing_rights() {
    for (verb, words) in [
        ("restart zk", "list poddisruptionbudgets"),
        ("restart zk", "create pods/zk-server-2-0/eviction"),
        ("update zk --memory 2Gi", "patch services/zk-peer-1"),
        ("diff zk", "list services"),
        ("replace zk --id 2 --yes", "delete persistentvolumeclaims"),
    ] {
        let world = ensemble(3, 0).await;
        world.api.fault(Trigger::Always(words), ApiFault::Forbidden);
        let outcome = world.zk(verb).await;
        let name = verb.split(' ').next().unwrap();
        let role = format!("kubectl zk rbac {name} --for user dev -n default");
        assert!(outcome.failed().stderr.contains(&role), "{outcome}");
        let again = outcome.stderr.contains("run the same command again");
        assert_eq!(again, name != "diff", "{outcome}");
    }
    let world = ensemble(3, 0).await;
    world
        .api
        .fault(Trigger::Always("create pods"), ApiFault::Forbidden);
    insta::assert_snapshot!(world.zk("restart zk").await.failed().stderr, @r#"
    (1 of 4) mark servers 1, 2 and 3 for a restart
    (2 of 4) restart server 2
    Error from server (Forbidden): pods "zk-server-2-0" is forbidden: User "dev" cannot create resource "pods/eviction" in API group "" in the namespace "default"
    hint: this needs the verb create on pods/eviction in the namespace default
    hint: an administrator can grant all rights that restart needs: kubectl zk rbac restart --for user dev -n default | kubectl apply -f -
    hint: then run the same command again
    "#);
}

/// A timeout before the first observation prints no reason rather than an empty one.
#[tokio::test(start_paused = true)]
async fn a_timeout_says_how_to_continue() {
    let world = ensemble(3, 0).await;
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Hangs);
    }
    let outcome = world.zk("restart zk --timeout 1s").await;
    insta::assert_snapshot!(outcome.stderr, @r"
    error: could not restart ensemble zk in time: timed out after 1s
    hint: kubectl zk status zk -n default
    hint: run the same command again to continue
    ");
}

/// A restarted server could not reach that peer. The suggested command fixes the Service.
#[tokio::test(start_paused = true)]
async fn a_service_that_leads_elsewhere() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("services", "zk-peer-2", |service| {
            service["spec"]["selector"]["server"] = "9".into();
        });
    });
    insta::assert_snapshot!(refused(&world, "restart zk --id 3").await, @r"
    error: cannot restart ensemble zk: the Service of server 2 is missing, has other labels, or does not lead to it: a server that restarts could not reach it
    hint: kubectl zk update zk --force-conflicts -n default
    ");
    let update = "update zk --force-conflicts";
    world.zk(update).await.succeeded();
    world.zk("restart zk --id 3").await.succeeded();
}
