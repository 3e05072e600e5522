//! `diff`: external edits, and the changes that an update would make.

use serde_json::json;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::without_hash;
use crate::rolling::ensemble;
use crate::security::created;

#[tokio::test(start_paused = true)]
async fn nothing() {
    let world = ensemble(3, 0).await;
    insta::assert_snapshot!(world.zk("diff zk").await.succeeded(), @"
    exit 0
    --- stdout
    --- stderr
    ");
    insta::assert_snapshot!(world.zk("diff zk --memory 1Gi -o json").await.succeeded().stdout, @r#"
    {
        "apiVersion": "kubectl-zk/v1",
        "kind": "Diff",
        "name": "zk",
        "namespace": "default",
        "intent": [],
        "objects": []
    }
    "#);
    assert_eq!(world.zk("diff zk -o name").await.succeeded().stdout, "");
    assert!(world.api.was_dry());
}

/// An ensemble with edited fields, a deleted object and an unwanted one.
async fn changed() -> World {
    let world = ensemble(3, 0).await;
    world
        .zk("update zk --network-policy=false")
        .await
        .succeeded();
    world.api.reset();
    world.api.store(|store| {
        store.change("services", "zk-client", |service| {
            service["spec"]["type"] = "NodePort".into();
            service["metadata"]["labels"]["app.kubernetes.io/version"] = "3.8.0".into();
        });
        store.change("statefulsets", "zk-server-2", |set| {
            let container = &mut set["spec"]["template"]["spec"]["containers"][0];
            container["image"] = "zookeeper:3.8.0".into();
        });
        store.remove("services", "zk-election-3");
        let labels = json!({"app.kubernetes.io/instance": "zk", "app.kubernetes.io/managed-by": "kubectl-zk"});
        let policy = json!({"metadata": {"name": "zk", "labels": labels}, "spec": {}});
        store.put("networkpolicies", "default", policy);
    });
    world
}

#[tokio::test(start_paused = true)]
async fn shows_external_changes() {
    let world = changed().await;
    insta::assert_snapshot!(world.zk("diff zk").await.failed(), @r"
    exit 1
    --- stdout
    networkpolicy.networking.k8s.io/zk
      unwanted
    service/zk-election-3
      missing
    service/zk-client
      metadata.labels[app.kubernetes.io/version]: 3.8.0 -> 3.9.7
      spec.type: NodePort -> ClusterIP
    statefulset.apps/zk-server-2
      spec.template.spec.containers[zookeeper-server-2].image: zookeeper:3.8.0 -> docker.io/library/zookeeper:3.9.7
    --- stderr
    ");
    insta::assert_snapshot!(world.zk("diff zk -o name").await.failed().stdout, @"
    networkpolicy.networking.k8s.io/zk
    service/zk-election-3
    service/zk-client
    statefulset.apps/zk-server-2
    ");
    insta::assert_snapshot!(world.zk("diff zk -o json").await.failed().stdout, @r#"
    {
        "apiVersion": "kubectl-zk/v1",
        "kind": "Diff",
        "name": "zk",
        "namespace": "default",
        "intent": [],
        "objects": [
            {
                "object": "networkpolicy.networking.k8s.io/zk",
                "state": "unwanted",
                "restarts": false,
                "fields": []
            },
            {
                "object": "service/zk-election-3",
                "state": "missing",
                "restarts": false,
                "fields": []
            },
            {
                "object": "service/zk-client",
                "state": "differs",
                "restarts": false,
                "fields": [
                    {
                        "field": "metadata.labels[app.kubernetes.io/version]",
                        "have": "3.8.0",
                        "want": "3.9.7"
                    },
                    {
                        "field": "spec.type",
                        "have": "NodePort",
                        "want": "ClusterIP"
                    }
                ]
            },
            {
                "object": "statefulset.apps/zk-server-2",
                "state": "differs",
                "restarts": true,
                "fields": [
                    {
                        "field": "spec.template.spec.containers[0].image",
                        "have": "zookeeper:3.8.0",
                        "want": "docker.io/library/zookeeper:3.9.7"
                    }
                ]
            }
        ]
    }
    "#);
    insta::assert_snapshot!(world.zk("diff zk -o custom-columns=O:.objects[*].object,R:.objects[*].restarts").await.failed().stdout, @"
    O                                                                                                         R
    networkpolicy.networking.k8s.io/zk,service/zk-election-3,service/zk-client,statefulset.apps/zk-server-2   false,false,false,true
    ");
    assert!(world.api.was_dry());
}

/// `update NAME` without flags restores the desired state.
#[tokio::test(start_paused = true)]
async fn update_reverts_external_changes() {
    let world = changed().await;
    insta::assert_snapshot!(world.zk("update zk").await.succeeded().stderr, @"
    apply 1 networkpolicy, 2 services, 1 statefulset
    ensemble/zk updated
    ");
    assert_eq!(world.zk("diff zk").await.succeeded().stdout, "");
}

/// An unmanaged policy with the same name is not treated as the ensemble's.
#[tokio::test(start_paused = true)]
async fn an_unrelated_policy_is_ignored() {
    let world = ensemble(3, 0).await;
    world
        .zk("update zk --network-policy=false")
        .await
        .succeeded();
    world.api.reset();
    world.api.store(|store| {
        let policy = json!({"metadata": {"name": "zk"}, "spec": {}});
        store.put("networkpolicies", "default", policy);
    });
    assert_eq!(world.zk("diff zk").await.succeeded().stdout, "");
    world.zk("update zk --memory 2Gi -q").await.succeeded();
    assert!(world.api.object("networkpolicies", "zk").is_some());
}

#[tokio::test(start_paused = true)]
async fn previews_an_update() {
    let world = ensemble(3, 0).await;
    world
        .zk("update zk --network-policy=false")
        .await
        .succeeded();
    world.api.reset();
    let flags = "--memory 2Gi --config tickTime=3000 --storage 9Gi --network-policy";
    let outcome = world.zk(&format!("diff zk {flags}")).await;
    insta::assert_snapshot!(without_hash(&outcome.failed().stdout), @r#"
    intent
      config.initLimit: 10 (default) -> 13 (default)
      config.tickTime: <none> -> 3000
      memory: 1Gi -> 2Gi
      networkPolicy: false -> true
      storage: 8Gi -> 9Gi
    networkpolicy.networking.k8s.io/zk
      missing
    configmap/zk-config-HASH
      missing
    configmap/zk-addresses
      data.addresses: "ZK_NAMESPACE=default\nZK_VOLUME_KIB=8388608\nZK_PEER_1_SERVICE_HOST=10.96.0.1\nZK_PEER_1_SERVICE_PORT=2888\nZK_ELECTION_1_SERVICE_PORT=3888\nZK_PEER_2_SERVICE_HOST=10.96.0.2\nZK_PEER_2_SERVICE_PORT=2888\nZK_ELECTION_2_SERVICE_PORT=3888\nZK_PEER_3_SERVICE_HOST=10.96.0.3\nZK_PEER_3_SERVICE_PORT=2888\nZK_ELECTION_3_SERVICE_PORT=3888\n" -> "ZK_NAMESPACE=default\nZK_VOLUME_KIB=9437184\nZK_PEER_1_SERVICE_HOST=10.96.0.1\nZK_PEER_1_SERVICE_PORT=2888\nZK_ELECTION_1_SERVICE_PORT=3888\nZK_PEER_2_SERVICE_HOST=10.96.0.2\nZK_PEER_2_SERVICE_PORT=2888\nZK_ELECTION_2_SERVICE_PORT=3888\nZK_PEER_3_SERVICE_HOST=10.96.0.3\nZK_PEER_3_SERVICE_PORT=2888\nZK_ELECTION_3_SERVICE_PORT=3888\n"
    statefulset.apps/zk-server-1
      spec.template.spec.containers[zookeeper-server-1].env[ZK_SERVER_HEAP].value: 614 -> 1228
      spec.template.spec.containers[zookeeper-server-1].livenessProbe.failureThreshold: 8 -> 10
      spec.template.spec.containers[zookeeper-server-1].resources.limits.memory: 1Gi -> 2Gi
      spec.template.spec.containers[zookeeper-server-1].resources.requests.memory: 1Gi -> 2Gi
      spec.template.spec.volumes[config].configMap.name: zk-config-HASH -> zk-config-HASH
      spec.volumeClaimTemplates[0].spec.resources.requests.storage: 8Gi -> 9Gi
    statefulset.apps/zk-server-2
      spec.template.spec.containers[zookeeper-server-2].env[ZK_SERVER_HEAP].value: 614 -> 1228
      spec.template.spec.containers[zookeeper-server-2].livenessProbe.failureThreshold: 8 -> 10
      spec.template.spec.containers[zookeeper-server-2].resources.limits.memory: 1Gi -> 2Gi
      spec.template.spec.containers[zookeeper-server-2].resources.requests.memory: 1Gi -> 2Gi
      spec.template.spec.volumes[config].configMap.name: zk-config-HASH -> zk-config-HASH
      spec.volumeClaimTemplates[0].spec.resources.requests.storage: 8Gi -> 9Gi
    statefulset.apps/zk-server-3
      spec.template.spec.containers[zookeeper-server-3].env[ZK_SERVER_HEAP].value: 614 -> 1228
      spec.template.spec.containers[zookeeper-server-3].livenessProbe.failureThreshold: 8 -> 10
      spec.template.spec.containers[zookeeper-server-3].resources.limits.memory: 1Gi -> 2Gi
      spec.template.spec.containers[zookeeper-server-3].resources.requests.memory: 1Gi -> 2Gi
      spec.template.spec.volumes[config].configMap.name: zk-config-HASH -> zk-config-HASH
      spec.volumeClaimTemplates[0].spec.resources.requests.storage: 8Gi -> 9Gi
    "#);
    let unset = world
        .zk("diff zk --unset cpu-limit --config tickTime-")
        .await;
    assert_eq!(unset.succeeded().stdout, "");
}

/// Fields are compared regardless of their manager.
#[tokio::test(start_paused = true)]
async fn a_field_conflict_does_not_prevent_a_diff() {
    let world = created("--network-policy=open").await;
    let owned = ApiFault::FieldConflict("kubectl-edit", ".spec.type");
    world
        .api
        .fault(Trigger::Always("patch services/zk-client"), owned);
    let outcome = world
        .zk("diff zk --service-type NodePort --network-policy=open")
        .await;
    insta::assert_snapshot!(outcome.failed().stdout, @r"
    intent
      serviceType: ClusterIP -> NodePort
    service/zk-client
      spec.type: ClusterIP -> NodePort
    ");
}

#[tokio::test(start_paused = true)]
async fn faults() {
    let world = ensemble(3, 0).await;
    world
        .api
        .fault(Trigger::Always("get services"), ApiFault::Drop);
    insta::assert_snapshot!(world.zk("diff zk").await.failed(), @"
    exit 1
    --- stdout
    --- stderr
    Unable to connect to the server: connection reset
    ");
}
