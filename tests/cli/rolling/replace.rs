//! `replace`: output, prompts and deleted objects.

use crate::backup::point_in_time::hinted;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::objects::Store;
use crate::fake::pod_delays::PodDelays;
use crate::rolling::assert_matches_dry_run;
use crate::rolling::done;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::restarted;

/// Three servers, of which the second does not answer.
pub(super) async fn broken() -> World {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(2, Behaviour::Refuses);
    world
}

pub(super) fn disk(world: &World, id: u8) -> String {
    let name = format!("data-zk-server-{id}-0");
    let disk = world.api.object("persistentvolumeclaims", &name).unwrap();
    disk["metadata"]["uid"].as_str().unwrap().to_owned()
}

/// Gives server 2 the termination message of a ZooKeeper that cannot load its data.
pub(super) fn damaged(store: &mut Store) {
    let said = "java.lang.RuntimeException: Unable to run quorum server \n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)\nCaused by: java.io.IOException: The current epoch, 1, is older than the last zxid, 17179869184\n";
    store.change("pods", "zk-server-2-0", |pod| {
        let container = pod["spec"]["containers"][0]["name"].clone();
        pod["status"] = crate::fake::controllers::status(&container, &PodOutcome::Ended(1, said));
    });
}

#[tokio::test(start_paused = true)]
async fn asks_and_does_it() {
    let world = broken().await;
    world.api.store(damaged);
    let (before, old) = (pods(&world), disk(&world, 2));
    let outcome = world.zk_answering("y", "replace zk --id 2").await;
    insta::assert_snapshot!(outcome.succeeded(), @r"
    exit 0
    --- stdout
    healthy · leader 1 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   0     1         11.0ms    3d1h
    2        follower   serving   zk-server-2-0   node-2   0     1         3.7ms     3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h
    --- stderr
    server 2 (node node-2): its data is damaged: The current epoch, 1, is older than the last zxid, 17179869184; in sync,
      with all data: 1 and 3
      delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    Replace server 2 of ensemble zk in namespace default, context test? ALL DATA ON ITS DISK data-zk-server-2-0 WILL BE
      DELETED. (y/N): delete the disk and the pod of server 2
    ensemble/zk server 2 replaced
    ");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    delete persistentvolumeclaims/data-zk-server-2-0 uid=persistentvolumeclaims/data-zk-server-2-0#1
    delete pods/zk-server-2-0 uid=pods/zk-server-2-0#1
    patch pods/zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    assert_eq!(restarted(&world, &before), [2]);
    assert_ne!(disk(&world, 2), old);
}

#[tokio::test(start_paused = true)]
async fn a_declined_prompt_changes_nothing() {
    let world = broken().await;
    for answer in ["n", "", "what?"] {
        let outcome = world.zk_answering(answer, "replace zk --id 2").await;
        let end = "(y/N): error: nothing was changed\n";
        assert!(outcome.failed().stderr.ends_with(end), "{outcome}");
    }
    insta::assert_snapshot!(world.zk("replace zk --id 2").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    server 2 (node node-2): connection refused; in sync, with all data: 1 and 3
      delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    error: cannot ask for confirmation without a terminal; pass --yes to go ahead
    ");
    assert_eq!(world.api.changes(), "");
}

/// A serving server may be replaced too, with a note that it is healthy.
#[tokio::test(start_paused = true)]
async fn a_healthy_server_can_be_replaced() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(world.zk("replace zk --id 1").await.failed().stderr, @r"
    server 1 (node node-1): it is serving as leader; in sync, with all data: 2 and 3
      delete the disk and the pod of server 1 (deletes persistentvolumeclaim/data-zk-server-1-0, pod/zk-server-1-0)
    error: cannot ask for confirmation without a terminal; pass --yes to go ahead
    ");
    let before = pods(&world);
    insta::assert_snapshot!(world.zk("replace zk --id 1 --yes").await.succeeded().stderr, @r"
    server 1 (node node-1): it is serving as leader; in sync, with all data: 2 and 3
      delete the disk and the pod of server 1 (deletes persistentvolumeclaim/data-zk-server-1-0, pod/zk-server-1-0)
    delete the disk and the pod of server 1
    ensemble/zk server 1 replaced
    ");
    assert_eq!(restarted(&world, &before), [1]);
}

#[tokio::test(start_paused = true)]
async fn dry_run() {
    let world = broken().await;
    insta::assert_snapshot!(world.zk("replace zk --id 2 --dry-run").await, @r"
    exit 0
    --- stdout
    delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    --- stderr
    ensemble/zk server 2 replaced (dry run)
    ");
    assert_eq!(world.api.changes(), "");
    assert_matches_dry_run(&world, "replace zk --id 2 --yes").await;
    let json = world.zk("replace zk --id 3 --yes -q -o json").await;
    insta::assert_snapshot!(json.succeeded().stdout, @r#"
    {
        "apiVersion": "kubectl-zk/v1",
        "kind": "Steps",
        "name": "zk",
        "namespace": "default",
        "dryRun": false,
        "steps": [
            {
                "action": "empty",
                "server": 3,
                "force": false,
                "what": "delete the disk and the pod of server 3",
                "deletes": [
                    "persistentvolumeclaim/data-zk-server-3-0",
                    "pod/zk-server-3-0"
                ]
            }
        ]
    }
    "#);
}

/// The node is unreachable, so no kubelet would terminate the pod.
#[tokio::test(start_paused = true)]
async fn a_node_that_is_gone() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(3, Behaviour::Hangs);
    world.api.store(|store| store.lose_node("node-3"));
    insta::assert_snapshot!(world.zk("replace zk --id 3 --yes").await.succeeded().stderr, @r"
    server 3 (node node-3): no answer within 3s; node node-3 is not ready: Kubelet stopped posting node status; in sync, with all data: 1 and 2
      delete the disk and the pod of server 3, without waiting for its node (deletes persistentvolumeclaim/data-zk-server-3-0, pod/zk-server-3-0)
    delete the disk and the pod of server 3, without waiting for its node
    ensemble/zk server 3 replaced
    ");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    delete persistentvolumeclaims/data-zk-server-3-0 uid=persistentvolumeclaims/data-zk-server-3-0#1
    delete pods/zk-server-3-0 uid=pods/zk-server-3-0#1 gracePeriodSeconds=0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
}

/// A long overdue pod is force-deleted. One that may still terminate is waited for.
#[tokio::test(start_paused = true)]
async fn a_pod_that_does_not_end() {
    let world = broken().await;
    world.api.store(|store| {
        store.change("pods", "zk-server-2-0", |pod| {
            pod["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z".into();
        });
    });
    world.zk("replace zk --id 2 --yes").await.succeeded();
    let forced = "delete pods/zk-server-2-0 uid=pods/zk-server-2-0#1 gracePeriodSeconds=0";
    assert!(done(&world).contains(forced), "{}", done(&world));
    let world = broken().await;
    world.api.store(|store| {
        store.controllers.pace = PodDelays {
            ending: 3,
            starting: 2,
            seeing: 0,
        };
    });
    insta::assert_snapshot!(world.zk("replace zk --id 2 --yes -v 1").await.succeeded().stderr, @r"
    server 2 (node node-2): connection refused; in sync, with all data: 1 and 3
      delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    delete the disk and the pod of server 2
    server 1: leader
    server 2: stopping
    server 3: follower
    waiting: the pod of server 2 is stopping
    server 2: preparing: node node-2 has not created its container yet
    waiting: server 2 is not in sync with the leader yet: node node-2 has not created its container yet
    ensemble/zk server 2 replaced
    ");
    assert!(!done(&world).contains("gracePeriodSeconds"));
}

/// A rerun neither deletes the new disk, which is syncing, nor prompts.
#[tokio::test(start_paused = true)]
async fn a_second_run_resumes() {
    let world = broken().await;
    world
        .api
        .store(|store| store.controllers.pace.starting = usize::MAX);
    let late = world.zk("replace zk --id 2 --yes --timeout 20s").await;
    insta::assert_snapshot!(late, @r"
    exit 124
    --- stdout
    --- stderr
    server 2 (node node-2): connection refused; in sync, with all data: 1 and 3
      delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    delete the disk and the pod of server 2
    waiting: server 2 is not in sync with the leader yet: node node-2 has not created its container yet
    error: could not replace server 2 of ensemble zk in time: server 2 is not in sync with the leader yet: node node-2 has not created its container yet (timed out after 20s)
    hint: kubectl zk status zk -n default
    hint: run the same command again to continue
    ");
    let new = disk(&world, 2);
    world.api.store(|store| {
        store.controllers.starting.clear();
        store.controllers.pace = PodDelays::default();
        let key = ["pods", "default", "zk-server-2-0"].map(str::to_owned);
        store.start_pod(&key.into());
    });
    world.api.reset();
    insta::assert_snapshot!(world.zk("replace zk --id 2").await.succeeded().stderr, @"ensemble/zk unchanged");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    assert_eq!(disk(&world, 2), new);
}

/// A server whose new pod cannot come up either.
#[tokio::test(start_paused = true)]
async fn it_does_not_come_back() {
    let world = broken().await;
    let fate = PodOutcome::Waits("ErrImagePull", "not found");
    world
        .api
        .store(|store| store.controllers.set_outcome("zk-server-2", fate));
    insta::assert_snapshot!(world.zk("replace zk --id 2 --yes").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    server 2 (node node-2): connection refused; in sync, with all data: 1 and 3
      delete the disk and the pod of server 2 (deletes persistentvolumeclaim/data-zk-server-2-0, pod/zk-server-2-0)
    delete the disk and the pod of server 2
    server 2: preparing: image docker.io/library/zookeeper:3.9.7 cannot be pulled: not found
    waiting: server 2: image docker.io/library/zookeeper:3.9.7 cannot be pulled: not found
    error: cannot replace server 2 of ensemble zk: server 2: image docker.io/library/zookeeper:3.9.7 cannot be pulled: not found
    hint: cause: server 2: image docker.io/library/zookeeper:3.9.7 cannot be pulled: not found
    hint: next: change --image, which is docker.io/library/zookeeper:3.9.7, with a value of your choice for IMAGE; that restarts every server: kubectl zk update zk --image IMAGE -n default
    hint: otherwise: ask the cluster's administrator to make image docker.io/library/zookeeper:3.9.7 available to the nodes; the server then starts by itself
    hint: for the step after that: kubectl zk status zk -n default
    ");
}

/// An ensemble that keeps its data in the pods has no disk to delete.
#[tokio::test(start_paused = true)]
async fn without_disks() {
    let world = World::default();
    world
        .servers
        .set_members(crate::fake::members::Members::new(3, 0, 1));
    world.zk("create zk --ephemeral -q").await.succeeded();
    world.api.reset();
    insta::assert_snapshot!(world.zk("replace zk --id 2 --yes").await.succeeded().stderr, @r"
    server 2 (node node-2): it is serving as follower; in sync, with all data: 1 and 3
      delete the disk and the pod of server 2 (deletes pod/zk-server-2-0)
    delete the disk and the pod of server 2
    ensemble/zk server 2 replaced
    ");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    delete pods/zk-server-2-0 uid=pods/zk-server-2-0#1
    patch pods/zk-server-2-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
}

#[tokio::test(start_paused = true)]
async fn a_new_claim_with_the_old_files_is_a_failure() {
    let world = broken().await;
    let log = "2026-01-01T00:00:00Z INFO - Reading snapshot /data/version-2/snapshot.0\n";
    world.api.store(|it| it.log = log);
    let failed = world.zk("replace zk --id 2 --yes").await;
    assert!(
        failed
            .failed()
            .stderr
            .contains("started with its earlier data"),
        "{failed}"
    );
    world.api.store(|it| it.log = "");
    let reused = disk(&world, 2);
    world
        .zk_answering("y", hinted(&failed)[0])
        .await
        .succeeded();
    assert_ne!(disk(&world, 2), reused);
}
