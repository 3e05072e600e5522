//! `update`: the changed objects and the restarted servers.

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::without_hash;
use crate::rolling::assert_matches_dry_run;
use crate::rolling::done;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::restarted;

pub(super) async fn updated(world: &World, flags: &str) -> Outcome {
    world.zk(&format!("update zk {flags}")).await
}

/// Returns a key of the intent ConfigMap.
pub(super) fn kept(world: &World, key: &str) -> String {
    let map = world.api.object("configmaps", "zk").unwrap();
    map["data"][key].as_str().unwrap_or_default().to_owned()
}

pub(super) fn said(outcome: &Outcome) -> String {
    without_hash(&outcome.succeeded().stderr)
}

#[tokio::test(start_paused = true)]
async fn image() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    let outcome = updated(&world, "--image zookeeper:3.9.7-jre-17").await;
    insta::assert_snapshot!(without_hash(&outcome.succeeded().to_string()), @r"
    exit 0
    --- stdout
    healthy · leader 1 · 3 of 3 voters in sync · survives 1 more failure

    SERVER   ROLE       STATE     POD             NODE     LAG   CLIENTS   LATENCY   AGE
    1        leader     serving   zk-server-1-0   node-1   0     1         11.0ms    3d1h
    2        follower   serving   zk-server-2-0   node-2   0     1         3.7ms     3d1h
    3        follower   serving   zk-server-3-0   node-3   0     1         3.7ms     3d1h
    --- stderr
    pull image zookeeper:3.9.7-jre-17 in a temporary pod
    (1 of 6) save the settings: image: docker.io/library/zookeeper:3.9.7 -> zookeeper:3.9.7-jre-17
    (2 of 6) apply 1 poddisruptionbudget, 1 networkpolicy, 7 services, 1 statefulset
    (3 of 6) restart server 2
    (4 of 6) apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    (5 of 6) restart server 3
    (6 of 6) restart server 1, the leader
    ensemble/zk updated
    ");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    create configmaps/zk-image-trial fieldManager=kubectl-zk
    create pods/zk-image-trial-35 fieldManager=kubectl-zk
    delete configmaps/zk-image-trial uid=configmaps/zk-image-trial#1
    patch configmaps/zk fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    patch poddisruptionbudgets/zk fieldManager=kubectl-zk fieldValidation=Strict
    patch networkpolicies/zk fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-peer-1 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-1 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-peer-2 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-2 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-peer-3 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-election-3 fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-client fieldManager=kubectl-zk fieldValidation=Strict
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk fieldManager=kubectl-zk
    create pods/zk-server-2-0/eviction uid=pods/zk-server-2-0#1
    patch pods/zk-server-2-0
    patch statefulsets/zk-server-1 fieldManager=kubectl-zk fieldValidation=Strict
    patch statefulsets/zk-server-3 fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk fieldManager=kubectl-zk
    create pods/zk-server-3-0/eviction uid=pods/zk-server-3-0#1
    patch pods/zk-server-3-0
    create pods/zk-server-1-0/eviction uid=pods/zk-server-1-0#1
    patch pods/zk-server-1-0
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
    for id in 1..=3 {
        let pod = world
            .api
            .object("pods", &format!("zk-server-{id}-0"))
            .unwrap();
        let image = &pod["spec"]["containers"][0]["image"];
        assert_eq!(image, "zookeeper:3.9.7-jre-17");
    }
}

#[tokio::test(start_paused = true)]
async fn dry_run() {
    let world = ensemble(3, 0).await;
    let outcome = updated(&world, "--memory 2Gi --config tickTime=3000 --dry-run").await;
    insta::assert_snapshot!(without_hash(&outcome.to_string()), @"
    exit 0
    --- stdout
    save the settings: config.initLimit: 10 (default) -> 13 (default), config.tickTime: <none> -> 3000, memory: 1Gi -> 2Gi
    apply configmap/zk-config-HASH, statefulset.apps/zk-server-2
    restart server 2
    apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    restart server 3
    restart server 1, the leader
    --- stderr
    ensemble/zk updated (dry run)
    ");
    assert!(world.api.was_dry());
    for flags in [
        "--memory 2Gi --config tickTime=3000",
        "--service-type NodePort --network-policy=open --storage 9Gi",
        "--network-policy --pod-label team=a",
        "--network-policy=false --pod-label team- --config tickTime-",
        "--undo",
    ] {
        assert_matches_dry_run(&world, &format!("update zk {flags}")).await;
    }
}

#[tokio::test(start_paused = true)]
async fn as_json() {
    let world = ensemble(1, 0).await;
    let outcome = updated(&world, "--storage 9Gi --memory 2Gi -o json").await;
    insta::assert_snapshot!(without_hash(&outcome.succeeded().stdout), @r#"
    {
        "apiVersion": "kubectl-zk/v1",
        "kind": "Steps",
        "name": "zk",
        "namespace": "default",
        "dryRun": false,
        "steps": [
            {
                "action": "wish",
                "changes": [
                    "defaults.config.initLimit: <none> -> 19",
                    "memory: 1Gi -> 2Gi",
                    "storage.claim.size: 8Gi -> 9Gi"
                ],
                "what": "save the settings: defaults.config.initLimit: <none> -> 19, memory: 1Gi -> 2Gi, storage.claim.size: 8Gi -> 9Gi"
            },
            {
                "action": "grow",
                "servers": [
                    1
                ],
                "size": "9Gi",
                "what": "grow the disk of server 1 to 9Gi"
            },
            {
                "action": "apply",
                "objects": [
                    "configmap/zk-config-HASH",
                    "configmap/zk-addresses",
                    "statefulset.apps/zk-server-1"
                ],
                "servers": [
                    1
                ],
                "what": "apply configmap/zk-config-HASH, configmap/zk-addresses, statefulset.apps/zk-server-1"
            },
            {
                "action": "restart",
                "server": 1,
                "serves": true,
                "leads": true,
                "what": "restart server 1, the leader"
            }
        ]
    }
    "#);
}

/// Sets settings, removes one, then removes all. The unused configuration is deleted last.
#[tokio::test(start_paused = true)]
async fn settings() {
    let world = ensemble(3, 0).await;
    let set = updated(&world, "--config tickTime=3000 --config syncLimit=8").await;
    insta::assert_snapshot!(said(&set), @r"
    (1 of 6) save the settings: config.syncLimit: <none> -> 8, config.tickTime: <none> -> 3000
    (2 of 6) apply configmap/zk-config-HASH, statefulset.apps/zk-server-2
    (3 of 6) restart server 2
    (4 of 6) apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    (5 of 6) restart server 3
    (6 of 6) restart server 1, the leader
    configmap/zk-config-HASH deleted: no server runs it any more
    ensemble/zk updated
    ");
    let last = done(&world);
    let [last, end] = [1, 0].map(|before| last.lines().nth_back(before).unwrap());
    assert!(last.starts_with("delete configmaps/zk-config-"), "{last}");
    assert!(end.starts_with("patch configmaps/zk "), "{end}");
    let removed = updated(&world, "--config syncLimit-").await;
    insta::assert_snapshot!(said(&removed), @r"
    (1 of 6) save the settings: config.syncLimit: 8 -> <none>
    (2 of 6) apply configmap/zk-config-HASH, statefulset.apps/zk-server-2
    (3 of 6) restart server 2
    (4 of 6) apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    (5 of 6) restart server 3
    (6 of 6) restart server 1, the leader
    configmap/zk-config-HASH deleted: no server runs it any more
    ensemble/zk updated
    ");
    let intent: serde_json::Value = serde_json::from_str(&kept(&world, "ensemble.json")).unwrap();
    assert_eq!(intent["config"], serde_json::json!({"tickTime": "3000"}));
    let unset = updated(&world, "--unset config").await;
    insta::assert_snapshot!(said(&unset), @"
    (1 of 6) save the settings: config.tickTime: 3000 -> <none>
    (2 of 6) apply configmap/zk-config-HASH, statefulset.apps/zk-server-2
    (3 of 6) restart server 2
    (4 of 6) apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    (5 of 6) restart server 3
    (6 of 6) restart server 1, the leader
    configmap/zk-config-HASH deleted: no server runs it any more
    ensemble/zk updated
    ");
    let maps = world.api.names().into_iter();
    let maps = maps.filter(|name| name.contains("/zk-config-"));
    assert_eq!(maps.count(), 1);
}

/// Objects that are up to date are not written.
#[tokio::test(start_paused = true)]
async fn the_same_again() {
    let world = ensemble(3, 0).await;
    let flags = "--image zookeeper:3.9.4 --memory 2Gi --config tickTime=3000";
    updated(&world, flags).await.succeeded();
    world.api.reset();
    for flags in [flags, "", "--config tickTime=3000 --config syncLimit-"] {
        let outcome = updated(&world, flags).await;
        assert_eq!(outcome.succeeded().stderr, "ensemble/zk unchanged\n");
    }
    assert_eq!(done(&world), "");
}

/// A server that is down comes first.
#[tokio::test(start_paused = true)]
async fn while_a_server_is_down() {
    let world = ensemble(3, 0).await;
    world.servers.set_behaviour(3, Behaviour::Hangs);
    let before = pods(&world);
    let rolled = updated(&world, "--memory 2Gi").await;
    insta::assert_snapshot!(said(&rolled), @r"
    (1 of 6) save the settings: config.initLimit: 10 (default) -> 19 (default), memory: 1Gi -> 2Gi
    (2 of 6) apply configmap/zk-config-HASH, statefulset.apps/zk-server-3
    (3 of 6) restart server 3, which is not serving
    (4 of 6) apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-2
    (5 of 6) restart server 2
    (6 of 6) restart server 1, the leader
    configmap/zk-config-HASH deleted: no server runs it any more
    ensemble/zk updated
    ");
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
}

#[tokio::test(start_paused = true)]
async fn labels_of_objects_restart_nobody_and_reach_new_servers() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    updated(&world, "--label team=a --annotation note=b")
        .await
        .succeeded();
    assert!(restarted(&world, &before).is_empty());
    world.zk("scale zk --replicas 5 --yes").await.succeeded();
    for (kind, name) in [
        ("statefulsets", "zk-server-1"),
        ("services", "zk-client"),
        ("services", "zk-peer-5"),
        ("poddisruptionbudgets", "zk"),
        ("configmaps", "zk"),
        ("configmaps", "zk-founded"),
        ("configmaps", "zk-addresses"),
        ("secrets", "zk-identity"),
        ("persistentvolumeclaims", "data-zk-server-1-0"),
    ] {
        let about = &world.api.object(kind, name).unwrap()["metadata"];
        assert!(
            about["labels"]["team"] == "a" && about["annotations"]["note"] == "b",
            "{about}"
        );
    }
    updated(&world, "--label team- --unset annotation")
        .await
        .succeeded();
    let secret = world.api.object("secrets", "zk-identity").unwrap()["metadata"].to_string();
    assert!(
        !secret.contains("team") && !secret.contains("note"),
        "{secret}"
    );
    for reserved in ["--label server=1", "--annotation kubectl-zk/change=1"] {
        assert_eq!(updated(&world, reserved).await.exit.code(), 2);
    }
}
