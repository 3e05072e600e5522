//! Updates that need no restart: Services, the network policy, larger disks.

use crate::rolling::done;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::restarted;
use crate::rolling::update::said;
use crate::rolling::update::updated;

/// Adding or removing Services and the network policy restarts no server.
#[tokio::test(start_paused = true)]
async fn service_and_policy_changes_restart_no_server() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    let there = "--service-annotation a/b=c --network-policy --service-type LoadBalancer --load-balancer-source-range 10.0.0.0/8";
    let there = updated(&world, there).await;
    insta::assert_snapshot!(said(&there), @r#"
    (1 of 2) save the settings: externalTrafficPolicy: <none> -> Local, loadBalancerSourceRanges: <none> -> ["10.0.0.0/8"], networkPolicy: namespace -> true, serviceAnnotations.a/b: <none> -> c, serviceType: ClusterIP -> LoadBalancer
    (2 of 2) apply networkpolicy.networking.k8s.io/zk, service/zk-client
    ensemble/zk updated
    the NetworkPolicy admits every client
    "#);
    let back = "--unset service-type --unset load-balancer-source-range --service-annotation a/b- --network-policy=false";
    let back = updated(&world, back).await;
    insta::assert_snapshot!(said(&back), @r#"
    Warning: client 10.99.0.1 may use an external address that the client Service would close to it
    (1 of 2) save the settings: externalTrafficPolicy: Local -> <none>, loadBalancerSourceRanges: ["10.0.0.0/8"] -> <none>, networkPolicy: true -> false, serviceAnnotations.a/b: c -> <none>, serviceType: LoadBalancer -> ClusterIP
    (2 of 2) apply networkpolicy.networking.k8s.io/zk, service/zk-client
    ensemble/zk updated
    "#);
    assert_eq!(pods(&world), before);
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    patch networkpolicies/zk fieldManager=kubectl-zk fieldValidation=Strict
    patch services/zk-client fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch configmaps/zk fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    delete networkpolicies/zk uid=networkpolicies/zk#1
    patch services/zk-client fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    let service = world.api.object("services", "zk-client").unwrap();
    assert!(service["metadata"]["annotations"].is_null());
    assert_eq!(service["spec"]["type"], "ClusterIP");
}

/// The claims grow, and the StatefulSets are recreated while their pods keep running.
#[tokio::test(start_paused = true)]
async fn larger_disks() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    world.zk("restart zk --id 2 -q").await.succeeded();
    world.api.reset();
    let outcome = updated(&world, "--storage 16Gi").await;
    insta::assert_snapshot!(said(&outcome), @"
    (1 of 3) save the settings: storage: 8Gi -> 16Gi
    (2 of 3) grow the disks of servers 1, 2 and 3 to 16Gi
    (3 of 3) apply 1 configmap, 3 statefulsets
    ensemble/zk updated
    ");
    insta::assert_snapshot!(done(&world), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch configmaps/zk-addresses fieldManager=kubectl-zk fieldValidation=Strict force=true
    delete statefulsets/zk-server-1 uid=statefulsets/zk-server-1#1 propagationPolicy=Orphan
    patch statefulsets/zk-server-1 fieldManager=kubectl-zk fieldValidation=Strict
    delete statefulsets/zk-server-2 uid=statefulsets/zk-server-2#1 propagationPolicy=Orphan
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk fieldValidation=Strict
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk
    delete statefulsets/zk-server-3 uid=statefulsets/zk-server-3#1 propagationPolicy=Orphan
    patch statefulsets/zk-server-3 fieldManager=kubectl-zk fieldValidation=Strict
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    patch configmaps/zk fieldManager=kubectl-zk
    ");
    assert_eq!(restarted(&world, &before), [2]);
    let disk = world
        .api
        .object("persistentvolumeclaims", "data-zk-server-3-0")
        .unwrap();
    assert_eq!(disk["spec"]["resources"]["requests"]["storage"], "16Gi");
    let again = updated(&world, "--storage 16Gi").await;
    assert_eq!(again.succeeded().stderr, "ensemble/zk unchanged\n");
}
