//! Observes the servers' nodes, zones and volumes, and whether their StorageClasses allow
//! expansion. It needs cluster-wide rights, which no printed Role has.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use futures::future::try_join_all;
use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::PersistentVolume;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::storage::v1::StorageClass;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists::CHUNK;
use crate::cluster::observe::lists::list;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::placement::ZONE;
use crate::plan::scheduling;

/// The labels of the servers' nodes, by node name.
pub(crate) type NodeLabels = BTreeMap<String, Labels>;

/// Reads the metadata of the servers' nodes concurrently.
pub(crate) async fn node_labels(
    cluster: &Cluster,
    names: &BTreeSet<String>,
) -> Result<NodeLabels, String> {
    let api = Api::<Node>::all(cluster.client.clone());
    let requests: Vec<_> = names.iter().map(|it| api.get_metadata_opt(it)).collect();
    let nodes = try_join_all(requests)
        .await
        .map_err(|_| unread("get", "nodes"))?;
    Ok(nodes
        .iter()
        .flatten()
        .map(|it| (it.name_any(), it.labels().clone()))
        .collect())
}

/// Returns one page of nodes, and whether there are no more.
pub(crate) async fn first_nodes(cluster: &Cluster) -> Result<(Vec<Node>, bool), Fault> {
    let api = Api::<Node>::all(cluster.client.clone());
    let page = api.list(&ListParams::default().limit(CHUNK)).await?;
    Ok((
        page.items,
        page.metadata.continue_.is_none_or(|it| it.is_empty()),
    ))
}

pub(crate) async fn all_nodes(cluster: &Cluster) -> Result<Vec<Node>, Fault> {
    list(&Api::all(cluster.client.clone()), &ListParams::default()).await
}

/// Returns the servers for which another node would be suitable, although no such node can mount
/// their disks. The error names what could not be read.
pub(crate) async fn bound_disks(
    cluster: &Cluster,
    seen: &Observed,
) -> Result<Vec<ServerId>, String> {
    let pod = admitted_pod(cluster, seen)
        .await
        .ok_or_else(|| unread("list", "pods"))?;
    let mut nodes = all_nodes(cluster)
        .await
        .map_err(|_| unread("list", "nodes"))?;
    nodes.retain(|it| scheduling::obstacle(&pod, it).is_none());
    let is_bound = |(id, volume): &(ServerId, PersistentVolume)| {
        let own = seen.members.get(id).and_then(Member::node);
        let mut others = nodes
            .iter()
            .filter(|it| it.metadata.name.as_deref() != own)
            .peekable();
        others.peek().is_some() && !others.any(|it| scheduling::can_mount(volume, it))
    };
    let volumes = bound_volumes(cluster, seen).await?.into_iter();
    Ok(volumes.filter(is_bound).map(|(id, _)| id).collect())
}

/// Whether the classes of all of the servers' disks allow expansion, if they can be read.
pub(crate) async fn can_expand_disks(cluster: &Cluster, seen: &Observed) -> Option<bool> {
    let (claims, classes) =
        futures::try_join!(claims_in_use(cluster, seen), whole_classes(cluster)).ok()?;
    Some(claims.values().all(|claim| {
        let name = claim
            .spec
            .as_ref()
            .and_then(|it| it.storage_class_name.as_ref());
        classes
            .iter()
            .any(|it| it.metadata.name.as_ref() == name && it.allow_volume_expansion == Some(true))
    }))
}

/// Returns a server's pod, because admission may have added a node selector or sidecars.
async fn admitted_pod(cluster: &Cluster, seen: &Observed) -> Option<PodSpec> {
    let pod = seen.members.values().find_map(|it| it.pod.as_ref())?;
    let named = ListParams::default().fields(&format!("metadata.name={}", pod.name));
    list(&cluster.api::<Pod>(), &named).await.ok()?.pop()?.spec
}

async fn claims_in_use(
    cluster: &Cluster,
    seen: &Observed,
) -> Result<BTreeMap<ServerId, PersistentVolumeClaim>, String> {
    let params = ListParams::default().labels(&format!("{}={}", labels::INSTANCE, seen.name));
    let claims = list(&cluster.api::<PersistentVolumeClaim>(), &params).await;
    let claims = claims.map_err(|_| unread("list", "persistentvolumeclaims"))?;
    let in_use = claims.into_iter().filter_map(|claim| {
        let mut ids = seen.members.keys().copied();
        Some((
            ids.find(|id| seen.name.claim(*id) == claim.name_any())?,
            claim,
        ))
    });
    Ok(in_use.collect())
}

pub(crate) async fn bound_volumes(
    cluster: &Cluster,
    seen: &Observed,
) -> Result<Vec<(ServerId, PersistentVolume)>, String> {
    let api = &Api::<PersistentVolume>::all(cluster.client.clone());
    let claims = claims_in_use(cluster, seen).await?;
    let volumes = claims.into_iter().filter_map(|(id, claim)| {
        let name = claim.spec?.volume_name?;
        Some(async move { api.get(&name).await.map(|volume| (id, volume)) })
    });
    try_join_all(volumes)
        .await
        .map_err(|_| unread("get", "persistentvolumes"))
}

async fn whole_classes(cluster: &Cluster) -> Result<Vec<StorageClass>, String> {
    let all = list(
        &Api::<StorageClass>::all(cluster.client.clone()),
        &ListParams::default(),
    )
    .await;
    all.map_err(|_| unread("list", "storageclasses"))
}

/// Returns the zone of each server whose node has one.
pub(crate) fn zones(seen: &Observed, nodes: &NodeLabels) -> BTreeMap<ServerId, String> {
    let zone = |it: &Member| Some((it.id, nodes.get(it.node()?)?.get(ZONE)?.clone()));
    seen.members.values().filter_map(zone).collect()
}

fn unread(verb: &str, resource: &str) -> String {
    format!("could not {verb} {resource}")
}
