//! Observes what decides how to recover from lost or failing disks: the persistent volumes of
//! deleted claims, write errors such as a full disk, and whether more servers would fit.
//! A healthy ensemble costs no request, and what cannot be read stays unknown.

use std::time::Duration;

use futures::future::join_all;
use k8s_openapi::api::core::v1::Namespace;
use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::PersistentVolume;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ListParams;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists::list;
use crate::cluster::observe::logs;
use crate::cluster::observe::logs::Container;
use crate::cluster::observe::logs::Tail;
use crate::cluster::observe::placement::all_nodes;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::observed::disks_and_rescue_hints::NO_SPACE;
use crate::ensemble::observed::disks_and_rescue_hints::PERMISSION_DENIED;
use crate::ensemble::observed::disks_and_rescue_hints::READ_ONLY;
use crate::ensemble::observed::live_objects::persistent_volumes::Binding;
use crate::ensemble::observed::live_objects::persistent_volumes::REATTACHED;
use crate::ensemble::observed::live_objects::persistent_volumes::ServerVolume;
use crate::manifest;
use crate::manifest::predicted_pod_and_claim;
use crate::observation::object_facts;
use crate::plan::durable_majority_checks::rescue_size;
use crate::plan::quota_room;
use crate::plan::scheduling::can_mount;
use crate::plan::scheduling::node_problem;

/// The timeout for a lookup that the command can do without.
const DEADLINE: Duration = Duration::from_secs(10);

pub(super) async fn explain_volumes(cluster: &Cluster, seen: &mut Observed) {
    if seen.ensemble().is_none_or(Ensemble::is_ephemeral) {
        return;
    }
    add_write_errors(cluster, seen).await;
    let is_idle = !seen
        .change
        .as_ref()
        .is_some_and(|it| it.is_lease_held(seen.now));
    let is_unmarked = |it: &Member| it.claim.as_ref().is_none_or(|claim| !claim.marked);
    let is_down = is_idle && seen.sealed.is(&true) && seen.serving().next().is_none();
    let mut volumes = volumes_of_deleted_claims(cluster, seen).await;
    if is_down && seen.members.values().any(is_unmarked) {
        let listed = server_volumes(cluster, &seen.namespace, &seen.name).await;
        volumes.extend(listed.unwrap_or_default());
    }
    // A reattached volume has the data, although its claim is new.
    for volume in volumes.iter().filter(|it| it.is_reattached) {
        if seen.volume_name(volume.server) == Some(volume.name.as_str())
            && let Some(member) = seen.members.get_mut(&volume.server)
            && let Some(claim) = &mut member.claim
        {
            claim.marked = true;
        }
    }
    seen.persistent_volumes = volumes;
    if is_idle && let Some(fits) = rescue_scale_fits(cluster, seen).await {
        seen.rescue_scale_fits = fits;
    }
}

/// Lists the volumes that refer to the claims of an ensemble, which need not exist.
pub(crate) async fn server_volumes(
    cluster: &Cluster,
    namespace: &str,
    name: &EnsembleName,
) -> Result<Vec<ServerVolume>, Fault> {
    let (api, params) = (
        Api::<PersistentVolume>::all(cluster.client.clone()),
        ListParams::default(),
    );
    let listed = timeout(DEADLINE, Box::pin(list(&api, &params))).await;
    let all = listed.map_err(|_| Fault::Deadline {
        what: "listing the persistent volumes".to_owned(),
        after: DEADLINE,
    })??;
    let own: Vec<_> = all
        .iter()
        .filter_map(|it| Some((it, server_volume(it, namespace, name)?)))
        .collect();
    let mut nodes = None;
    if own.iter().any(|(_, it)| it.binding != Binding::Bound) {
        let api = Api::<Node>::all(cluster.client.clone());
        nodes = timeout(DEADLINE, Box::pin(list(&api, &params)))
            .await
            .ok()
            .and_then(Result::ok);
    }
    Ok(own
        .into_iter()
        .map(|(volume, facts)| ServerVolume {
            is_stranded: is_local(volume)
                && nodes
                    .as_ref()
                    .is_some_and(|all| !all.iter().any(|it| can_mount(volume, it))),
            ..facts
        })
        .collect())
}

pub(crate) async fn is_namespace_missing(cluster: &Cluster) -> bool {
    let api = Api::<Namespace>::all(cluster.client.clone());
    matches!(api.get_metadata_opt(&cluster.namespace).await, Ok(None))
}

async fn volumes_of_deleted_claims(cluster: &Cluster, seen: &Observed) -> Vec<ServerVolume> {
    let api = Api::<PersistentVolume>::all(cluster.client.clone());
    let names = seen
        .losing_disks()
        .into_iter()
        .filter_map(|id| seen.volume_name(id));
    let requests: Vec<_> = names.map(|name| api.get(name)).collect();
    let found = join_all(requests).await.into_iter().flatten();
    found
        .filter_map(|it| server_volume(&it, &seen.namespace, &seen.name))
        .collect()
}

/// Whether the nodes and quotas admit the servers of [`rescue_size`]. Nodes that cannot be read
/// are assumed to, unless each server needs its own.
async fn rescue_scale_fits(cluster: &Cluster, seen: &Observed) -> Option<bool> {
    let grown = Ensemble {
        replicas: rescue_size(seen)?,
        ..seen.ensemble()?.clone()
    };
    let nodes = all_nodes(cluster).await.unwrap_or_default();
    let has_nodes = if nodes.is_empty() {
        grown.placement.anti_affinity != AntiAffinity::Required
    } else {
        node_problem(&grown, &nodes).is_none()
    };
    let api = Api::namespaced(cluster.client.clone(), &seen.namespace);
    let quotas = list(&api, &ListParams::default()).await.unwrap_or_default();
    let set = manifest::build(&grown).stateful_sets.pop()?;
    let (pod, claim) =
        predicted_pod_and_claim::pod(&set).zip(predicted_pod_and_claim::disk(&set))?;
    let mut new = Vec::new();
    for id in grown.roles().keys() {
        let has_pod = seen.members.get(id).is_some_and(|it| it.pod.is_some());
        new.extend((!has_pod).then(|| quota_room::pod_usage(&pod)));
        new.extend((!seen.disks.contains(id)).then(|| quota_room::claim_usage(&claim)));
    }
    Some(has_nodes && quota_room::shortfall_of_new(&quota_room::limits(quotas), &new).is_none())
}

/// The start script guesses why it cannot write, but its log has the reason.
async fn add_write_errors(cluster: &Cluster, seen: &mut Observed) {
    let api = Api::namespaced(cluster.client.clone(), &seen.namespace);
    for pod in seen.members.values_mut().filter_map(|it| it.pod.as_mut()) {
        if !pod.running
            && let Some(end) = &mut pod.last_end
            && let Some((what, _)) = end.message.split_once(": is the disk full")
        {
            let container = Container {
                pod: &pod.name,
                name: &pod.container,
            };
            let tail = Tail {
                lines: 3,
                bytes: 4096,
                since: None,
                previous: false,
            };
            let log = timeout(DEADLINE, logs::tail(&api, container, tail)).await;
            let is_logged = |it: &&str| matches!(&log, Ok(Ok(log)) if log.contains(it));
            if let Some(why) = [PERMISSION_DENIED, READ_ONLY, NO_SPACE]
                .into_iter()
                .find(is_logged)
            {
                end.message = format!("{what}: {why}");
            }
        }
    }
}

/// Whether a volume is tied to a node. An autoscaler can give an empty zone a new one.
fn is_local(volume: &PersistentVolume) -> bool {
    let spec = volume.spec.as_ref();
    let required = spec.and_then(|it| it.node_affinity.as_ref()?.required.as_ref());
    required
        .into_iter()
        .flat_map(|it| &it.node_selector_terms)
        .flat_map(|it| it.match_expressions.iter().flatten())
        .any(|it| {
            ["/hostname", "/node", "/nodename"]
                .iter()
                .any(|end| it.key.ends_with(end))
        })
}

fn server_volume(
    volume: &PersistentVolume,
    namespace: &str,
    name: &EnsembleName,
) -> Option<ServerVolume> {
    // A volume that is itself being deleted cannot be bound again.
    if volume.metadata.deletion_timestamp.is_some() {
        return None;
    }
    let (spec, status) = (
        volume.spec.as_ref()?,
        volume.status.clone().unwrap_or_default(),
    );
    let claim = spec
        .claim_ref
        .as_ref()
        .filter(|it| it.namespace.as_deref() == Some(namespace))?;
    Some(ServerVolume {
        name: volume.name_any(),
        server: name.server_of("PersistentVolumeClaim", claim.name.as_ref()?)?,
        binding: match (&claim.uid, status.phase.as_deref()) {
            (None, _) => Binding::Reserved,
            (_, Some("Released")) => Binding::Released,
            _ => Binding::Bound,
        },
        is_retained: spec.persistent_volume_reclaim_policy.as_deref() == Some("Retain"),
        is_reattached: volume.annotations().contains_key(REATTACHED),
        is_stranded: false,
        created: object_facts::created(&volume.metadata),
        changed: status.last_phase_transition_time.map(|it| it.0.as_second()),
        size: spec
            .capacity
            .as_ref()
            .and_then(|it| it.get("storage")?.0.parse().ok()),
        class: spec.storage_class_name.clone(),
    })
}
