//! Extracts facts about a server from Kubernetes objects, without further requests. This file reads
//! pods (waiting reason, last crash, owner), claims and nodes; `stateful_set` reads StatefulSets.

pub(crate) mod apply_preview;
pub(crate) mod container_ports_and_failures;
pub(crate) mod controller_spec;
pub(crate) mod externally_edited_fields;
pub(crate) mod launch;
pub(crate) mod server_detection;
pub(crate) mod stateful_set;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::Metadata;
use k8s_openapi::api::core::v1::ContainerState;
use k8s_openapi::api::core::v1::ContainerStatus;
use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::ObjectRef;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::intent::labels;
pub(crate) use crate::ensemble::object_fields::cluster_ip;
pub(crate) use crate::ensemble::object_fields::is_ours;
pub(crate) use crate::ensemble::object_fields::label;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::observed;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::trouble::exception::without_password;
use crate::observation::object_facts::container_ports_and_failures::server;

/// The label that holds the revision of a pod's template.
const REVISION: &str = "controller-revision-hash";

/// Parses the convention's `server: N` label.
pub(crate) fn server_id(metadata: &ObjectMeta) -> Option<ServerId> {
    label(metadata, labels::SERVER)?.parse().ok()
}

/// Parses an annotation that lists server ids, such as `4,5`.
pub(crate) fn ids(metadata: &ObjectMeta, annotation: &str) -> BTreeSet<ServerId> {
    let annotations = metadata.annotations.as_ref();
    let list = annotations.and_then(|all| all.get(annotation));
    let ids = list.map(String::as_str).unwrap_or_default().split(',');
    ids.filter_map(|id| id.parse().ok()).collect()
}

/// Returns a disruption budget's `minAvailable`, or 0 if that is not an integer.
pub(crate) fn min_available(budget: &PodDisruptionBudget) -> i32 {
    let least = budget
        .spec
        .as_ref()
        .and_then(|spec| spec.min_available.clone());
    match least {
        Some(IntOrString::Int(number)) => number,
        _ => 0,
    }
}

/// Returns a value that changes whenever an apply modifies the object. For objects with a
/// `generation`, status updates do not affect it.
pub(crate) fn version(metadata: &ObjectMeta) -> String {
    let (labels, annotations) = (&metadata.labels, &metadata.annotations);
    let uid = metadata.uid.as_deref().unwrap_or_default();
    match metadata.generation {
        Some(generation) => format!("{uid} {generation} {labels:?} {annotations:?}"),
        None => format!(
            "{uid} {}",
            metadata.resource_version.as_deref().unwrap_or_default()
        ),
    }
}

/// Returns the creation time in Unix seconds.
pub(crate) fn created(metadata: &ObjectMeta) -> Option<i64> {
    metadata
        .creation_timestamp
        .as_ref()
        .map(|time| time.0.as_second())
}

pub(crate) fn pod(pod: &Pod) -> observed::Pod {
    let (no_spec, no_status) = Default::default();
    let spec = pod.spec.as_ref().unwrap_or(&no_spec);
    let status = pod.status.as_ref().unwrap_or(&no_status);
    let container = server(spec);
    let name = container
        .map(|container| container.name.clone())
        .unwrap_or_default();
    let after_others = spec.containers.first().is_some_and(|it| it.name != name);
    let other = container_ports_and_failures::trouble(status, &name);
    let mut statuses = status.container_statuses.iter().flatten();
    let state = statuses.find(|status| status.name == name);
    let condition = |kind: &str| {
        let mut conditions = status.conditions.iter().flatten();
        conditions.find(|condition| condition.type_ == kind)
    };
    let current = state.and_then(|state| state.state.as_ref());
    observed::Pod {
        name: pod.metadata.name.clone().unwrap_or_default(),
        uid: pod.metadata.uid.clone().unwrap_or_default(),
        version: pod.metadata.resource_version.clone().unwrap_or_default(),
        image: container
            .and_then(|container| container.image.clone())
            .unwrap_or_default(),
        container: name,
        has_no_disk: !spec
            .volumes
            .iter()
            .flatten()
            .any(container_ports_and_failures::outlives_pod),
        volume_mounts: container
            .map(|it| container_ports_and_failures::volume_mounts(spec, it))
            .unwrap_or_default(),
        data_directories: Vec::new(),
        mounts: container
            .map(|it| container_ports_and_failures::mounts(spec, it))
            .unwrap_or_default(),
        has_no_probe: container.is_some_and(|it| it.readiness_probe.is_none()),
        cpu_limit: container.and_then(|it| container_ports_and_failures::limit(it, "cpu")),
        memory_limit: container.and_then(|it| container_ports_and_failures::limit(it, "memory")),
        client_port: None,
        admin_port: None,
        tls: None,
        security: container
            .map(server_detection::security)
            .unwrap_or_default(),
        node: spec.node_name.clone(),
        phase: status.phase.clone().unwrap_or_default(),
        ready: condition("Ready").is_some_and(|ready| ready.status == "True"),
        unready_since: condition("Ready")
            .filter(|ready| ready.status != "True")
            .and_then(|ready| Some(ready.last_transition_time.as_ref()?.0.as_second())),
        after_others,
        other,
        deleting: pod.metadata.deletion_timestamp.is_some(),
        is_edited: externally_edited_fields::has_several_spec_managers(&pod.metadata),
        finalizers: pod.metadata.finalizers.clone().unwrap_or_default(),
        due: pod
            .metadata
            .deletion_timestamp
            .as_ref()
            .map(|time| time.0.as_second()),
        unschedulable: condition("PodScheduled")
            .filter(|scheduled| scheduled.status == "False")
            .map(|scheduled| {
                scheduled
                    .message
                    .clone()
                    .or(scheduled.reason.clone())
                    .unwrap_or_default()
            }),
        makes_room: status.nominated_node_name.is_some(),
        node_trouble: None,
        waiting: current.and_then(waiting),
        event: None,
        missing: Vec::new(),
        exception: None,
        peer_contacts: BTreeMap::new(),
        running: current.is_some_and(|state| state.running.is_some()),
        running_since: current
            .and_then(|state| state.running.as_ref()?.started_at.as_ref())
            .map(|time| time.0.as_second()),
        was_started: state.is_some_and(|state| state.started == Some(true)),
        // Uses the container status: on an unreachable node it stays unchanged, while the control
        // plane rewrites the pod's condition.
        fails_probe: state.is_some_and(|state| state.started == Some(true) && !state.ready),
        restarts: state.map_or(0, |state| state.restart_count),
        last_end: state.and_then(last_termination),
        revision: label(&pod.metadata, REVISION).map(str::to_owned),
        created: created(&pod.metadata),
        owner: owner(&pod.metadata),
        owner_uid: controller(&pod.metadata).map(|it| it.uid.clone()),
    }
}

/// Returns an object's controller as `kind/name`. A `ReplicaSet` is resolved to its Deployment by
/// stripping the template hash from its name.
pub(crate) fn owner(metadata: &ObjectMeta) -> Option<String> {
    let owner = controller(metadata)?;
    let hash = label(metadata, "pod-template-hash").unwrap_or_default();
    let deployment = owner
        .name
        .strip_suffix(hash)
        .and_then(|name| name.strip_suffix('-'));
    Some(match (owner.kind.as_str(), deployment) {
        ("ReplicaSet", Some(name)) => ObjectRef::new("deployment", name).to_string(),
        (kind, _) => ObjectRef::new(&kind.to_lowercase(), &owner.name).to_string(),
    })
}

fn controller(metadata: &ObjectMeta) -> Option<&OwnerReference> {
    let owners = metadata.owner_references.as_ref()?;
    owners.iter().find(|owner| owner.controller == Some(true))
}

/// Returns why a node is not ready, if it is not. `Ready` is `Unknown` when the kubelet has stopped
/// reporting.
pub(crate) fn node_trouble(node: &Node) -> Option<String> {
    let conditions = node.status.as_ref()?.conditions.as_ref()?;
    let ready = conditions
        .iter()
        .find(|condition| condition.type_ == "Ready")?;
    let why = ready.message.clone().or(ready.reason.clone());
    let why = why.unwrap_or_default().trim_end_matches('.').to_owned();
    (ready.status != "True").then_some(why)
}

fn waiting(state: &ContainerState) -> Option<(String, String)> {
    let waiting = state.waiting.clone()?;
    Some((
        waiting.reason.unwrap_or_default(),
        waiting.message.unwrap_or_default(),
    ))
}

/// Returns the container's latest termination, from its current or previous state.
pub(super) fn last_termination(status: &ContainerStatus) -> Option<ContainerExit> {
    let ended = |state: &Option<ContainerState>| state.as_ref()?.terminated.clone();
    let end = ended(&status.state).or_else(|| ended(&status.last_state))?;
    Some(ContainerExit {
        reason: end.reason.unwrap_or_default(),
        code: end.exit_code,
        message: without_password(end.message.unwrap_or_default()),
    })
}

pub(crate) fn claim(claim: &PersistentVolumeClaim) -> observed::Claim {
    let storage = |amounts: &Option<std::collections::BTreeMap<String, _>>| {
        amounts
            .as_ref()
            .and_then(|amounts| amounts.get("storage").cloned())
    };
    let status = claim.status.clone().unwrap_or_default();
    let wanted = claim
        .spec
        .as_ref()
        .and_then(|spec| spec.resources.as_ref())
        .and_then(|resources| storage(&resources.requests));
    let size: Option<k8s_openapi::apimachinery::pkg::api::resource::Quantity> =
        storage(&status.capacity).or(wanted);
    let annotations = claim.metadata.annotations.as_ref();
    observed::Claim {
        name: claim.metadata.name.clone().unwrap_or_default(),
        uid: claim.metadata.uid.clone().unwrap_or_default(),
        version: claim.metadata.resource_version.clone().unwrap_or_default(),
        source: claim.spec.as_ref().and_then(|spec| {
            let local = spec.data_source.as_ref().map(|it| (&it.kind, &it.name));
            let (kind, name) =
                local.or(spec.data_source_ref.as_ref().map(|it| (&it.kind, &it.name)))?;
            Some(format!("{kind} {name}"))
        }),
        deleting: claim.metadata.deletion_timestamp.is_some(),
        marked: annotations.is_some_and(|all| all.contains_key(labels::FOUNDED)),
        uuid: annotations.and_then(|all| all.get(labels::FOUNDED).cloned()),
        phase: status.phase.unwrap_or_default(),
        reason: None,
        size: size.map(|size| size.0).unwrap_or_default(),
    }
}

/// Splits a peer Service's name into prefix and id: `zk-peer-1` gives `zk` and 1.
pub(crate) fn peer_service(service: &Service) -> Option<(&str, ServerId)> {
    if label(&service.metadata, ADOPTED_BY).is_some() {
        return None;
    }
    let (prefix, id) = service.metadata.name.as_deref()?.rsplit_once("-peer-")?;
    Some((prefix, id.parse().ok()?))
}

/// The versions of the objects that existed before an apply, by `kind/name`.
pub(crate) type Versions = BTreeMap<String, String>;

/// Names an object as `-o name` does: `service/zk-client`, `statefulset.apps/zk-server-1`.
pub(crate) fn qualified_name<K: Metadata<Ty = ObjectMeta>>(object: &K) -> String {
    let kind = K::KIND.to_lowercase();
    let kind = match K::GROUP {
        "" => kind,
        group => format!("{kind}.{group}"),
    };
    ObjectRef::new(&kind, &object_name(object.metadata())).to_string()
}

/// Whether a claim has no volume, and names no source of data.
pub(crate) fn is_blank_claim(claim: &PersistentVolumeClaim) -> bool {
    let phase = claim.status.as_ref().and_then(|it| it.phase.as_deref());
    phase == Some("Pending")
        && claim.spec.as_ref().is_some_and(|it| {
            it.volume_name.is_none() && it.data_source.is_none() && it.data_source_ref.is_none()
        })
}
#[cfg(test)]
mod tests;
