//! `status` on an 80-column terminal, with names as long as cloud providers generate.

use crate::fake::World;
use crate::fake::ensemble::Behaviour;

async fn in_a_cloud() -> World {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    world.api.store(|store| {
        for id in 1..=3 {
            store.change("pods", &format!("zk-server-{id}-0"), |pod| {
                pod["spec"]["nodeName"] = "ip-10-0-12-34.eu-central-1.compute.internal".into();
            });
        }
    });
    world
}

#[tokio::test(start_paused = true)]
async fn no_column_is_left_out() {
    let shown = in_a_cloud()
        .await
        .on_terminal(80, "status zk -o wide")
        .await;
    let (_time, shown) = shown.split_once('\n').unwrap();
    insta::assert_snapshot!(shown, @r"
    degraded · leader 2 · 2 of 3 voters in sync · survives no further failure
    cause: warning: server 3: connection refused
    next: the cause is unknown, so no command is known to cure it
    otherwise: investigate with this command, which only reads
      kubectl describe pod zk-server-3-0 -n default
    leader 2 was elected 14m ago, for epoch 1

    SERVER   ROLE       STATE         POD
    1        follower   serving       zk-server-1-0
    2        leader     serving       zk-server-2-0
    3        -          unreachable   zk-server-3-0

    SERVER NODE                                        LAG   CLIENTS LATENCY AGE
    1      ip-10-0-12-34.eu-central-1.compute.internal 0     1       3.7ms   3d1h
    2      ip-10-0-12-34.eu-central-1.compute.internal 0     1       11.0ms  3d1h
    3      ip-10-0-12-34.eu-central-1.compute.internal -     -       -       3d1h

    SERVER ZXID        EPOCH OUTSTANDING WATCHES ZNODES DATA  VERSION UPTIME DISK
    1      0x100000004 1     0           1       7      240   3.9.5   14m    64Mi
    2      0x100000004 1     0           1       7      240   3.9.5   14m    64Mi
    3      -           -     -           -       -      -     -       -      -

    SERVER   CAPACITY
    1        8Gi
    2        8Gi
    3        8Gi

    info: servers 1, 2 and 3 are on the same node
          ip-10-0-12-34.eu-central-1.compute.internal: they would fail together, and
          the others are no majority
    ");
}

#[tokio::test(start_paused = true)]
async fn the_list_marks_findings_for_people_alone() {
    let world = in_a_cloud().await;
    insta::assert_snapshot!(world.on_terminal(80, "status").await, @r"
    NAME   VERDICT     READY   LEADER   VERSION   AGE
    zk     degraded*   3/3     2        3.9.5     3d1h

    * has findings: `kubectl zk status NAME` shows them
    ");
    assert!(!world.zk("status").await.stdout.contains('*'));
}
