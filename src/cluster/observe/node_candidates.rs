//! Finds the nodes that can mount the disks of unschedulable pods, because the scheduler only
//! counts nodes. No printed Role may read nodes or volumes, so those are optional.
//! Also reads what the cluster offers to a new pod and claim, and finds a quota that has no room for
//! a helper pod.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::PersistentVolume;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::cluster_inventory::free_volumes;
use crate::cluster::observe::cluster_inventory::storage_classes;
use crate::cluster::observe::failure_causes::explain_pod;
use crate::cluster::observe::failure_causes::unlisted_claim;
use crate::cluster::observe::placement::all_nodes;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::node_candidates::NodeCandidates;
use crate::ensemble::observed::node_candidates::NodeState;
use crate::manifest::restore_pods_and_claims::swap_pod;
use crate::observation::object_facts;
use crate::plan::quota_room;
use crate::plan::scheduling;

const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

/// Reads the nodes and the StorageClasses.
pub(crate) async fn add_offers(cluster: &Cluster, seen: &mut Observed) {
    let (nodes, classes) = futures::join!(all_nodes(cluster), storage_classes(cluster));
    seen.inspection.nodes = nodes.map_or(Fact::Unknown, |it| Fact::Known(it.into()));
    let (Ok(classes), Some(ensemble)) = (classes, seen.ensemble()) else {
        return;
    };
    // A cluster without any StorageClass gets its volumes from an administrator, as they are needed.
    let class = ensemble.named_storage_class();
    let is_missing = !ensemble.is_ephemeral()
        && !classes.is_empty()
        && scheduling::storage_class_problem(class, &classes).is_some();
    seen.inspection.lacks_storage_class = if is_missing {
        let free = free_volumes(cluster, class).await;
        free.map_or(Fact::Unknown, |it| Fact::Known(it == 0))
    } else {
        Fact::Known(false)
    };
    seen.inspection.storage_classes = Fact::Known(classes);
}

pub(crate) async fn add_node_candidates(cluster: &Cluster, seen: &mut Observed) {
    let helper = restore_helper(cluster, seen).await;
    seen.inspection.restore_helper = helper.as_ref().map_or(Fact::Unknown, |helper| {
        let parts = |it: Member| Some(Box::new((it.id, it.pod?, it.claim)));
        Fact::Known(helper.clone().and_then(parts))
    });
    let helper = helper.unwrap_or_default();
    seen.inspection.restore_quota = quota_against_helper(cluster, seen, helper.is_some()).await;
    let pending = seen
        .members
        .values()
        .chain(&helper)
        .filter(|it| it.scheduler_message(seen).is_some());
    let pending: Vec<ServerId> = pending.map(|it| it.id).collect();
    let is_down = |it: &Member| it.is_in_trouble(seen) || it.root_cause(seen).is_some();
    let is_restoring = seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb.reseeds_data());
    if is_restoring || !seen.losing_disks().is_empty() || seen.members.values().any(is_down) {
        Box::pin(add_offers(cluster, seen)).await;
    }
    if pending.is_empty() {
        return;
    }
    let Ok(claims) = cluster.list_all::<PersistentVolumeClaim>().await else {
        return;
    };
    let nodes = seen.inspection.nodes.known();
    let volumes = Api::<PersistentVolume>::all(cluster.client.clone());
    let mut all = BTreeMap::new();
    for id in pending {
        let claim = claims.iter().find(|it| it.name_any() == seen.disk_name(id));
        let volume = match claim.and_then(|it| it.spec.as_ref()?.volume_name.as_ref()) {
            Some(name) => volumes.get(name).await.ok(),
            None => Some(PersistentVolume::default()),
        };
        let nodes = nodes.zip(volume).map(|(nodes, volume)| {
            let near = nodes.iter().filter(|it| scheduling::can_mount(&volume, it));
            near.map(state).collect()
        });
        let selected = claim.and_then(|it| it.annotations().get(SELECTED_NODE).cloned());
        all.insert(id, NodeCandidates { selected, nodes });
    }
    seen.inspection.node_candidates = Fact::Known(all);
}

/// Returns a quota that has no room for the next helper pod, although the servers have stopped.
async fn quota_against_helper(
    cluster: &Cluster,
    seen: &Observed,
    has_helper: bool,
) -> Fact<Option<String>> {
    let is_waiting = seen.change.as_ref().is_some_and(|it| {
        it.aim.verb.reseeds_data() && it.seeded.is_none() && seen.members.is_empty()
    });
    let ensemble = seen.ensemble().filter(|_| is_waiting);
    let Some(pod) = ensemble.and_then(|it| swap_pod(it, "")) else {
        return Fact::Known(None);
    };
    let new = quota_room::pod_usage(&pod);
    let old = [if has_helper {
        new.clone()
    } else {
        quota_room::Usage::new()
    }];
    cluster.list_all().await.map_or(Fact::Unknown, |quotas| {
        let mut limits = quota_room::limits(quotas).into_iter();
        let full = limits.find(|it| it.shortfall(&old, &new).is_some());
        Fact::Known(full.map(|it| it.quota))
    })
}

async fn restore_helper(cluster: &Cluster, seen: &Observed) -> Result<Option<Member>, Fault> {
    if !seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb.reseeds_data())
    {
        return Ok(None);
    }
    let named = ListParams::default().fields(&format!("metadata.name={}", seen.name.restore_pod()));
    Ok(match cluster.api::<Pod>().list(&named).await?.items.pop() {
        Some(pod) => as_member(cluster, seen, pod).await,
        None => None,
    })
}

/// Describes a helper pod as the server whose disk it mounts.
async fn as_member(cluster: &Cluster, seen: &Observed, pod: Pod) -> Option<Member> {
    let disk = pod.spec.as_ref()?.volumes.as_ref()?.first()?;
    let name = &disk.persistent_volume_claim.as_ref()?.claim_name;
    let mut helper = Member::new(seen.name.server_of("PersistentVolumeClaim", name)?);
    let pod = helper.pod.insert(object_facts::pod(&pod));
    helper.claim = unlisted_claim(cluster, &seen.namespace, name.clone(), pod).await;
    explain_pod(cluster, &seen.namespace, &mut helper, seen.now).await;
    Some(helper)
}

fn state(node: &Node) -> NodeState {
    NodeState {
        name: node.name_any(),
        is_ready: object_facts::node_trouble(node).is_none(),
        is_cordoned: node
            .spec
            .as_ref()
            .is_some_and(|it| it.unschedulable == Some(true)),
    }
}
