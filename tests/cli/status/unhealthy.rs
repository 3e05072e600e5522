//! `status` of unhealthy ensembles, and for users with limited permissions.

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

pub(super) async fn shown(world: &World) -> String {
    world.zk("status zk").await.succeeded().stdout.clone()
}

/// Sets the status of a server's pod.
fn pod(world: &World, id: u8, fate: &PodOutcome) {
    world.api.store(|store| {
        store.change("pods", &format!("zk-server-{id}-0"), |pod| {
            let container = pod["spec"]["containers"][0]["name"].clone();
            pod["status"] = status(&container, fate);
        });
    });
}

/// The server's last warning is shown below the finding, unless logs are turned off.
#[tokio::test(start_paused = true)]
async fn the_last_log_warning_is_shown() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Electing(99));
    world.api.store(|store| {
        store.log = "\
            2026-12-18 21:13:04,123 [myid:3] - WARN  [Worker-1:o.a.z.Q@401] - Cannot open channel to 2 at election address /10.96.0.9:3888\n\
            java.net.ConnectException: Connection refused\n\
            2026-12-18 21:13:05,123 [myid:3] - INFO  [main:o.a.z.Q@1] - LOOKING\n";
    });
    for line in ["status zk", "check zk", "status zk --no-logs"] {
        let said = world.zk(line).await.succeeded().stdout.clone();
        let below = said
            .lines()
            .skip_while(|it| !it.contains("server 3: it is"));
        let below: Vec<&str> = below.take(3).map(str::trim).collect();
        let shown =
            below.contains(&"| WARN Cannot open channel to 2 at election address /10.96.0.9:3888");
        assert_eq!(shown, !line.ends_with("--no-logs"), "{said}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_is_down() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    insta::assert_snapshot!(shown(&world).await, @r"
    degraded · leader 2 · 2 of 3 voters in sync · survives no further failure
    cause: warning: server 3: connection refused
    next: the cause is unknown, so no command is known to cure it
    otherwise: investigate with this command, which only reads
      kubectl describe pod zk-server-3-0 -n default

    SERVER   ROLE       STATE         POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving       zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving       zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        -          unreachable   zk-server-3-0   node-3   -     -         -         3d1h
    ");
    pod(
        &world,
        3,
        &PodOutcome::Ended(78, "this disk belongs to another ensemble"),
    );
    insta::assert_snapshot!(shown(&world).await, @r"
    degraded · leader 2 · 2 of 3 voters in sync · survives no further failure
    cause: critical: server 3: it refuses to start: this disk belongs to another ensemble
    next: no command is known to cure this
    otherwise: investigate with this command, which only reads
      kubectl logs zk-server-3-0 -n default

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        -          crashed   zk-server-3-0   node-3   -     -         -         3d1h
    ");
    world
        .api
        .store(|store| store.remove("pods", "zk-server-3-0"));
    insta::assert_snapshot!(shown(&world).await, @r"
    degraded · leader 2 · 2 of 3 voters in sync · survives no further failure
    cause: server 3 has not been down for long, and shows no lasting fault
    next: wait for it
      kubectl zk status zk --wait --timeout 90s -n default

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        -          no pod    -               -        -     -         -         -

    warning: server 3: its pod does not exist yet
    ");
}

#[tokio::test(start_paused = true)]
async fn no_quorum() {
    let world = World::with_zk().await;
    world
        .servers
        .set_behaviour(1, Behaviour::Electing(usize::MAX));
    world.servers.set_behaviour(2, Behaviour::Refuses);
    world.servers.set_behaviour(3, Behaviour::Closes);
    insta::assert_snapshot!(shown(&world).await, @r"
    no quorum · no leader · 0 of 3 voters in sync · needs 2 to serve
    cause: warning: server 2: connection refused
    next: the cause is unknown, so no command is known to cure it
    otherwise: investigate with this command, which only reads
      kubectl describe pod zk-server-2-0 -n default

    SERVER   ROLE   STATE         POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        -      looking       zk-server-1-0   node-1   -     -         -         3d1h
    2        -      unreachable   zk-server-2-0   node-2   -     -         -         3d1h
    3        -      unreachable   zk-server-3-0   node-3   -     -         -         3d1h

    warning: server 1: it is running and looking for a quorum
      kubectl logs zk-server-1-0 -n default
    warning: server 3: the server closed the connection without an answer
      kubectl describe pod zk-server-3-0 -n default
    ");
}

/// A server that accepts and never responds costs only the probe timeout.
#[tokio::test(start_paused = true)]
async fn a_server_hangs() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(1, Behaviour::Hangs);
    let began = tokio::time::Instant::now();
    insta::assert_snapshot!(shown(&world).await, @r"
    degraded · leader 2 · 3 of 3 voters in sync · not all could be asked
    cause: warning: server 1: no answer within 3s
    next: no command is known to cure this
    otherwise: investigate with this command, which only reads
      kubectl describe pod zk-server-1-0 -n default

    SERVER   ROLE       STATE         POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        -          unreachable   zk-server-1-0   node-1   -     -         -         3d1h
    2        leader     serving       zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        follower   serving       zk-server-3-0   node-3   0     1         3.7ms     3d1h
    ");
    assert_eq!(began.elapsed().as_secs(), 3);
    let began = tokio::time::Instant::now();
    world.zk("status zk --probe-timeout 1s").await.succeeded();
    assert_eq!(began.elapsed().as_secs(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_user_who_may_only_view() {
    let world = World::with_zk().await;
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Forbidden);
    }
    insta::assert_snapshot!(shown(&world).await, @r"
    unknown · the servers could not be asked

    SERVER   ROLE   STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        -      unknown   zk-server-1-0   node-1   -     -         -         3d1h
    2        -      unknown   zk-server-2-0   node-2   -     -         -         3d1h
    3        -      unknown   zk-server-3-0   node-3   -     -         -         3d1h

    info: not everything could be seen; these rights are missing: get and create pods/portforward
      kubectl zk rbac status -n default
    ");
    for list in [
        "list configmaps",
        "list statefulsets",
        "list persistentvolumeclaims",
        "list services",
        "list poddisruptionbudgets",
    ] {
        world.api.fault(Trigger::Always(list), ApiFault::Forbidden);
    }
    insta::assert_snapshot!(shown(&world).await, @r"
    unknown · the servers could not be asked

    SERVER   ROLE   STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        -      unknown   zk-server-1-0   node-1   -     -         -         3d1h
    2        -      unknown   zk-server-2-0   node-2   -     -         -         3d1h
    3        -      unknown   zk-server-3-0   node-3   -     -         -         3d1h

    info: not everything could be seen; these rights are missing: get and create pods/portforward, list configmaps, list persistentvolumeclaims, list poddisruptionbudgets.policy, list services, list statefulsets.apps
      kubectl zk rbac status -n default
    ");
    world
        .api
        .fault(Trigger::Always("list pods"), ApiFault::Forbidden);
    insta::assert_snapshot!(world.zk("status zk").await.failed(), @r#"
    exit 1
    --- stdout
    --- stderr
    Error from server (Forbidden): pods is forbidden: User "dev" cannot list resource "pods" in API group "" in the namespace "default"
    hint: this needs the verb list on pods in the namespace default
    hint: an administrator can grant all rights that status needs: kubectl zk rbac status --for user dev -n default | kubectl apply -f -
    "#);
}

/// A handover briefly shows two leaders, so they are probed again before that is reported.
#[tokio::test(start_paused = true)]
async fn two_leaders() {
    let world = World::with_zk().await;
    world
        .servers
        .change("zk-server-1-0", |server| server.leads = true);
    let (follows, leads) = ("zk-server-3-0 srvr", "zk-server-1-0 mntr");
    let before = world.servers.query_count(follows);
    insta::assert_snapshot!(shown(&world).await, @r"
    degraded · 2 leaders · 3 of 3 servers serve · their data may differ
    cause: critical: servers 1 and 2 both claim to be the leader: clients may be writing to two diverging copies
    next: restart no server; save and compare the trees, and choose the one to keep
      kubectl zk repair zk --data -n default

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   -     1         11.0ms    3d1h
    2        leader     serving   zk-server-2-0   node-2   -     1         11.0ms    3d1h
    3        follower   serving   zk-server-3-0   node-3   -     1         3.7ms     3d1h
    ");
    assert_eq!(world.servers.query_count(follows), before + 2);
    let before = world.servers.query_count(leads);
    let (text, ()) = tokio::join!(shown(&world), async {
        // It claims to lead in the first observation.
        world.servers.await_queries(leads, before + 1).await;
        world
            .servers
            .change("zk-server-1-0", |server| server.leads = false);
    });
    assert!(text.starts_with("healthy · leader 2"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_follower_far_behind() {
    let world = World::with_zk().await;
    world
        .servers
        .change("zk-server-3-0", |server| server.zxid = "0x100000001");
    world
        .servers
        .change("zk-server-2-0", |server| server.zxid = "0x100001000");
    let (text, ()) = tokio::join!(shown(&world), async {
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
        for pod in ["zk-server-1-0", "zk-server-3-0"] {
            world.servers.change(pod, |it| it.zxid = "0x100000800");
        }
    });
    insta::assert_snapshot!(text, @r"
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG    CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   4092   1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-2   0      1         11.0ms    3d1h
    3        follower   serving   zk-server-3-0   node-3   4095   1         3.7ms     3d1h

    info: server 1 is 4092 transactions behind the leader
    info: server 3 is 4095 transactions behind the leader
    ");
}

#[tokio::test(start_paused = true)]
async fn missing_and_changed_objects_are_reported() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.remove("configmaps", "zk-founded");
        store.remove("poddisruptionbudgets", "zk");
        store.change("statefulsets", "zk-server-3", |set| {
            set["spec"]["replicas"] = 2.into();
        });
        store.change("statefulsets", "zk-server-1", |set| {
            set["status"]["updateRevision"] = "r2".into();
        });
        store.change("pods", "zk-server-2-0", |pod| {
            pod["spec"]["nodeName"] = "node-1".into();
        });
    });
    world
        .servers
        .change("zk-server-3-0", |server| server.voters = 2);
    insta::assert_snapshot!(shown(&world).await, @"
    degraded · leader 2 · 3 of 3 voters in sync · survives 1 more failure, but not the loss of node node-1
    cause: critical: ConfigMap zk-founded (the seal) is missing: a server that loses its disk could vote with no data
    next: create the missing objects again, which keeps all data
      kubectl zk create zk -n default

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-1   0     1         11.0ms    3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h

    critical: StatefulSet zk-server-3 has 2 replicas: each server's own must have 1
      kubectl scale statefulset zk-server-3 --replicas 1 -n default
    warning: server 3 has the same version of the member list as the ensemble, but with other members or addresses
      kubectl zk repair zk --addresses -n default
    warning: PodDisruptionBudget zk is missing: a drain may take more servers than the ensemble survives
    info: the pods of server 1 run an older template: no restart changed it; if the new one is as it should be: kubectl zk restart zk -n default
      kubectl zk diff zk -n default
    info: servers 1 and 2 are on the same node node-1: they would fail together, and the others are no majority
    ");
}

#[tokio::test(start_paused = true)]
async fn faults_of_the_api_server() {
    let world = World::with_zk().await;
    let busy = || ApiFault::Status(503, "ServiceUnavailable");
    world.api.fault(Trigger::Once("list services"), busy());
    world.zk("status zk").await.succeeded();
    world.api.fault(Trigger::Always("list services"), busy());
    insta::assert_snapshot!(world.zk("status zk").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    Error from server (ServiceUnavailable): not now
    ");
    world.api.reset();
    world
        .api
        .fault(Trigger::Always("list pods"), ApiFault::Drop);
    insta::assert_snapshot!(world.zk("status").await.failed().stderr, @"Unable to connect to the server: connection reset");
}
