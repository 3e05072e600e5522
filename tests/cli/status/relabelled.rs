//! An ensemble that another tool has relabelled: its status, and that no verb changes it.

use crate::fake::World;
use crate::status::unhealthy::shown;

/// Relabels all objects except pods, claims and the Secret.
async fn relabelled() -> World {
    let world = World::with_zk().await;
    world.api.store(|store| {
        let stays = ["persistentvolumeclaims", "pods", "secrets"];
        let changed = store.objects.iter_mut();
        for (_, object) in changed.filter(|(key, _)| !stays.contains(&key.0.as_str())) {
            object["metadata"]["labels"]["app.kubernetes.io/instance"] = "app".into();
        }
    });
    world
}

/// The objects still belong to the ensemble, and no second one is listed.
#[tokio::test(start_paused = true)]
async fn objects_that_somebody_relabelled() {
    let world = relabelled().await;
    insta::assert_snapshot!(shown(&world).await, @"
    degraded · leader 2 · 3 of 3 voters in sync · survives 1 more failure
    cause: warning: the label app.kubernetes.io/instance of 15 of its objects was set to app: what selects by labels does not find them
    next: restore the labels
      kubectl label --overwrite statefulset/zk-server-1 statefulset/zk-server-2 statefulset/zk-server-3 service/zk-client service/zk-election-1 service/zk-election-2 service/zk-election-3 service/zk-peer-1 service/zk-peer-2 service/zk-peer-3 configmap/zk configmap/zk-addresses configmap/zk-config-fc75b72859 configmap/zk-founded poddisruptionbudget/zk networkpolicy/zk app.kubernetes.io/instance=zk -n default

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        follower   serving   zk-server-1-0   node-1   0     1         3.7ms     3d1h
    2        leader     serving   zk-server-2-0   node-2   0     1         11.0ms    3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h
    ");
    insta::assert_snapshot!(world.zk("status").await.succeeded().stdout, @r"
    NAME   VERDICT    READY   LEADER   VERSION   AGE
    zk     degraded   3/3     2        3.9.5     3d1h
    ");
    insta::assert_snapshot!(world.zk("status app").await.failed().stderr, @r#"
    error: ensemble "app" not found in namespace "default"
    hint: existing ensembles: zk
    "#);
    insta::assert_snapshot!(world.zk("delete zk --yes").await.failed().stderr, @"
    error: cannot delete ensemble zk: StatefulSet zk-server-1 exists, but is labelled app.kubernetes.io/instance=app: someone relabelled its objects
    hint: to restore the labels: kubectl label --overwrite statefulset/zk-server-1 statefulset/zk-server-2 statefulset/zk-server-3 service/zk-client service/zk-election-1 service/zk-election-2 service/zk-election-3 service/zk-peer-1 service/zk-peer-2 service/zk-peer-3 configmap/zk configmap/zk-addresses configmap/zk-config-fc75b72859 configmap/zk-founded poddisruptionbudget/zk networkpolicy/zk app.kubernetes.io/instance=zk -n default
    ");
}

/// A change finds objects by label, and would miss these.
#[tokio::test(start_paused = true)]
async fn nothing_changes_them() {
    let world = relabelled().await;
    for line in [
        "scale zk --replicas 5 --yes",
        "restart zk",
        "update zk --memory 2Gi",
        "replace zk --id 2 --yes",
        "repair zk --addresses",
        "diff zk",
    ] {
        world.api.reset();
        let said = world.zk(line).await.failed().stderr.clone();
        let why = "15 of its objects are labelled as another ensemble's\nhint: to restore the labels: kubectl label --overwrite ";
        assert!(said.contains(why), "{line}: {said}");
        assert_eq!(world.api.changes(), "", "{line}");
    }
    world.api.reset();
    let said = world.zk("delete zk --dry-run").await;
    let why = "someone relabelled its objects";
    assert!(said.failed().stderr.contains(why), "{said}");
    let said = world.zk("create zk").await.failed().stderr.clone();
    let why = "cannot create ensemble zk: StatefulSet zk-server-1 exists, but is labelled app.kubernetes.io/instance=app: someone relabelled its objects\nhint: to restore the labels: ";
    assert!(said.contains(why), "{said}");
    assert_eq!(world.api.changes(), "");
}
