//! Observes where the servers run, and the room that the cluster has for them and their disks. It
//! needs cluster-wide rights, which no printed Role has.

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
use crate::cluster::observe::cluster_inventory;
use crate::cluster::observe::cluster_inventory::DEFAULT_CLASS;
use crate::cluster::observe::lists::CHUNK;
use crate::cluster::observe::lists::list;
use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::room::NodeRoom;
use crate::ensemble::observed::room::Room;
use crate::ensemble::observed::room::ZONE;
use crate::observation::object_facts;
use crate::observation::object_facts::scheduling;
use crate::plan::create::scheduling::tolerates;

/// The most nodes of one zone whose pods are listed in the search for room.
const MAX_NODES_PER_ZONE: usize = 20;

/// The labels of the servers' nodes, by node name.
pub(crate) type NodeLabels = BTreeMap<String, Labels>;

/// Whether a node takes a server and has no untolerated taint. For the scheduler, even
/// `PreferNoSchedule` outweighs preferred anti-affinity.
fn welcomes(node: &Node, ensemble: &Ensemble) -> bool {
    let node = cluster_inventory::node(node.clone());
    let tolerations = &ensemble.placement.tolerations;
    node.takes(ensemble)
        && node
            .taints
            .iter()
            .all(|taint| tolerations.iter().any(|it| tolerates(it, taint)))
}

impl Cluster {
    /// Reads the metadata of the servers' nodes concurrently.
    pub(crate) async fn node_labels(&self, names: &BTreeSet<String>) -> Result<NodeLabels, String> {
        let api = Api::<Node>::all(self.client.clone());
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

    /// Whether the cluster is known to have no zone but these.
    pub(crate) async fn has_only_zones(&self, zones: &[&str]) -> bool {
        let others = zones.iter().map(|zone| format!("{ZONE}!={zone}"));
        let terms: Vec<String> = others.chain([ZONE.to_owned()]).collect();
        let params = ListParams::default().labels(&terms.join(",")).match_any();
        let found = Api::<Node>::all(self.client.clone())
            .list_metadata(&params)
            .await;
        found.is_ok_and(|it| it.items.is_empty())
    }

    /// Returns one page of nodes, and whether there are no more.
    pub(crate) async fn first_nodes(&self) -> Result<(Vec<Node>, bool), Fault> {
        let api = Api::<Node>::all(self.client.clone());
        let page = api.list(&ListParams::default().limit(CHUNK)).await?;
        Ok((
            page.items,
            page.metadata.continue_.is_none_or(|it| it.is_empty()),
        ))
    }

    pub(crate) async fn all_nodes(&self) -> Result<Vec<Node>, Fault> {
        list(&Api::all(self.client.clone()), &ListParams::default()).await
    }

    /// Looks for nodes that could take a server. The error names what could not be read.
    pub(crate) async fn room(
        &self,
        seen: &Observed,
        ensemble: &Ensemble,
        current: NodeLabels,
    ) -> Result<Room, String> {
        let pod = self
            .admitted_pod(seen)
            .await
            .ok_or_else(|| unread("list", "pods"))?;
        let mut zones = self.eligible_nodes(seen, ensemble, &pod).await?;
        let shares_node = current.len() < seen.members.len();
        let used = current.values().filter_map(|it| it.get(ZONE));
        let usable: BTreeSet<&String> = used.chain(zones.keys().flatten()).collect();
        // With fewer than three zones, one of them always has half of the voters.
        if !shares_node && usable.len() < 3 {
            zones.clear();
        }
        let eligible = zones
            .values()
            .flatten()
            .filter(|_| shares_node)
            .cloned()
            .collect::<Vec<_>>();
        let searches = zones
            .into_values()
            .map(|nodes| self.vacant_nodes(seen, &pod, nodes));
        let vacant = try_join_all(searches).await?.concat();
        let occupied = |(name, labels)| {
            (
                name,
                NodeRoom {
                    labels,
                    ..NodeRoom::default()
                },
            )
        };
        let mut room: Room = current.into_iter().map(occupied).collect();
        if vacant.is_empty() && eligible.len() < 2 {
            return Ok(room);
        }
        let volumes = match self.bound_volumes(seen).await {
            Err(_) if vacant.is_empty() => return Ok(room),
            volumes => volumes?,
        };
        let unreachable = |node: &Node| -> BTreeSet<ServerId> {
            let elsewhere = volumes
                .iter()
                .filter(|(_, it)| !scheduling::can_mount(it, node));
            elsewhere.map(|(id, _)| *id).collect()
        };
        let supply = if vacant.iter().all(|(node, _)| unreachable(node).is_empty()) {
            None
        } else {
            self.volume_supply(ensemble).await?
        };
        // Nodes without room still show whether the disks could ever move.
        let mut nearest = eligible;
        nearest.sort_by_cached_key(|it| unreachable(it).len());
        let full = nearest
            .iter()
            .take(seen.members.len() + 1)
            .map(|it| (it, &0));
        let vacant = vacant.iter().map(|(node, pods)| (node, pods));
        room.extend(full.chain(vacant).map(|(node, pods)| {
            let room = NodeRoom {
                is_compared: true,
                labels: node.labels().clone(),
                pods: *pods,
                new_disks: supply.as_ref().map_or(0, |(class, available)| {
                    scheduling::new_disks(class, available, node)
                }),
                unreachable_disks: unreachable(node),
            };
            (node.name_any(), room)
        }));
        Ok(room)
    }

    /// Whether the classes of all of the servers' disks allow expansion, if they can be read.
    pub(crate) async fn can_expand_disks(&self, seen: &Observed) -> Option<bool> {
        let (claims, classes) =
            futures::try_join!(self.claims_in_use(seen), self.whole_classes()).ok()?;
        Some(claims.values().all(|claim| {
            let name = claim
                .spec
                .as_ref()
                .and_then(|it| it.storage_class_name.as_ref());
            classes.iter().any(|it| {
                it.metadata.name.as_ref() == name && it.allow_volume_expansion == Some(true)
            })
        }))
    }

    /// Returns a server's pod, because admission may have added a node selector or sidecars.
    async fn admitted_pod(&self, seen: &Observed) -> Option<PodSpec> {
        let pod = seen.members.values().find_map(|it| it.pod.as_ref())?;
        let named = ListParams::default().fields(&format!("metadata.name={}", pod.name));
        list(&self.api::<Pod>(), &named).await.ok()?.pop()?.spec
    }

    /// Returns the nodes that accept the pod and have fewer servers than the fullest one, by zone.
    /// Only one page of nodes is read.
    async fn eligible_nodes(
        &self,
        seen: &Observed,
        ensemble: &Ensemble,
        pod: &PodSpec,
    ) -> Result<BTreeMap<Option<String>, Vec<Node>>, String> {
        let mut params = ListParams::default().limit(CHUNK);
        params.label_selector = pod.node_selector.as_ref().map(labels::query);
        let nodes = Api::<Node>::all(self.client.clone()).list(&params).await;
        let mut nodes = nodes.map_err(|_| unread("list", "nodes"))?.items;
        let used = || seen.members.values().filter_map(Member::node);
        let servers = |node: &str| used().filter(|it| *it == node).count();
        let most = used().map(servers).max().unwrap_or(0);
        nodes.retain(|it| {
            servers(&it.name_any()) < most
                && object_facts::node_trouble(it).is_none()
                && scheduling::has_affinity(pod, it)
                && welcomes(it, ensemble)
        });
        nodes.sort_by_key(|it| servers(&it.name_any()));
        let mut zones = BTreeMap::<_, Vec<Node>>::new();
        for node in nodes {
            zones
                .entry(node.labels().get(ZONE).cloned())
                .or_default()
                .push(node);
        }
        Ok(zones)
    }

    /// Returns enough nodes for all servers but one, each with the number of servers that still fit.
    async fn vacant_nodes(
        &self,
        seen: &Observed,
        pod: &PodSpec,
        nodes: Vec<Node>,
    ) -> Result<Vec<(Node, usize)>, String> {
        let (api, mut vacant) = (Api::<Pod>::all(self.client.clone()), Vec::new());
        for node in nodes.into_iter().take(MAX_NODES_PER_ZONE) {
            let fields = format!(
                "spec.nodeName={},status.phase!=Succeeded,status.phase!=Failed",
                node.name_any()
            );
            // The API server's cache indexes pods by node. With a page size, kube would bypass it.
            let running = api
                .list(&ListParams::default().fields(&fields).match_any())
                .await;
            let running = running.map_err(|_| unread("list", "pods of all namespaces"))?;
            let count = scheduling::fitting_pods(pod, &node, &running.items);
            vacant.extend((0 < count).then_some((node, count)));
            if seen.members.len() <= vacant.len() + 1 {
                break;
            }
        }
        Ok(vacant)
    }

    async fn claims_in_use(
        &self,
        seen: &Observed,
    ) -> Result<BTreeMap<ServerId, PersistentVolumeClaim>, String> {
        let params = ListParams::default().labels(&format!("{}={}", labels::INSTANCE, seen.name));
        let claims = list(&self.api::<PersistentVolumeClaim>(), &params).await;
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
        &self,
        seen: &Observed,
    ) -> Result<Vec<(ServerId, PersistentVolume)>, String> {
        let api = &Api::<PersistentVolume>::all(self.client.clone());
        let claims = self.claims_in_use(seen).await?;
        let volumes = claims.into_iter().map(|(id, claim)| async move {
            let name = claim.spec.and_then(|it| it.volume_name).unwrap_or_default();
            api.get(&name).await.map(|volume| (id, volume))
        });
        try_join_all(volumes)
            .await
            .map_err(|_| unread("get", "persistentvolumes"))
    }

    /// Returns the class of a new claim, with its available volumes if it provisions none.
    async fn volume_supply(
        &self,
        ensemble: &Ensemble,
    ) -> Result<Option<(StorageClass, Vec<PersistentVolume>)>, String> {
        let Storage::Claim { size, class } = &ensemble.storage else {
            return Ok(None);
        };
        let classes = self
            .whole_classes()
            .await?
            .into_iter()
            .filter(|it| match class {
                Some(name) => it.name_any() == *name,
                None => it
                    .annotations()
                    .get(DEFAULT_CLASS)
                    .is_some_and(|it| it == "true"),
            });
        // The newest of several default classes applies.
        let Some(class) = classes.max_by_key(|it| object_facts::created(&it.metadata)) else {
            return Ok(None);
        };
        let mut available = Vec::new();
        if class.provisioner == scheduling::NO_PROVISIONER {
            let all = list(
                &Api::<PersistentVolume>::all(self.client.clone()),
                &ListParams::default(),
            )
            .await;
            available = all.map_err(|_| unread("list", "persistentvolumes"))?;
            available.retain(|it| scheduling::is_available(it, &class, size));
        }
        Ok(Some((class, available)))
    }

    async fn whole_classes(&self) -> Result<Vec<StorageClass>, String> {
        let all = list(
            &Api::<StorageClass>::all(self.client.clone()),
            &ListParams::default(),
        )
        .await;
        all.map_err(|_| unread("list", "storageclasses"))
    }
}

/// Returns the zone of each server whose node has one.
pub(crate) fn zones(seen: &Observed, nodes: &NodeLabels) -> BTreeMap<ServerId, String> {
    let zone = |it: &Member| Some((it.id, nodes.get(it.node()?)?.get(ZONE)?.clone()));
    seen.members.values().filter_map(zone).collect()
}

fn unread(verb: &str, resource: &str) -> String {
    format!("could not {verb} {resource}")
}
