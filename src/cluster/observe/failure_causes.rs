//! Finds out why a server is not up, from events and node conditions. These are fetched only when
//! something is wrong, and skipped without permission.
//! Holds the autoscaler's event reasons and the grace period for provisioning a volume.

pub(crate) mod incidents;
pub(crate) mod log_exceptions;
pub(crate) mod missing_references;
pub(crate) mod rejected_secrets;

use std::net::IpAddr;

use k8s_openapi::api::core;
use k8s_openapi::api::core::v1::Event;
use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::observe::failure_causes::log_exceptions::add_store_exception;
use crate::cluster::observe::failure_causes::missing_references::explain_references;
use crate::cluster::observe::lists;
use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::trouble::error_patterns;
use crate::observation::object_facts;

/// The event reasons with which the cluster autoscaler and Karpenter report whether they add a node
/// for a pod.
const AUTOSCALER_REASONS: [&str; 3] = ["TriggeredScaleUp", "NotTriggerScaleUp", "Nominated"];

/// The provisioner's grace period, in seconds, before a missing volume is reported.
const PROVISIONING_GRACE: i64 = 2;

/// Adds the known causes to each server that is not serving.
pub(crate) async fn explain(cluster: &Cluster, seen: &mut Observed) {
    let namespace = seen.namespace.clone();
    let has_disks = !seen.ensemble().is_none_or(Ensemble::is_ephemeral);
    let disks: Vec<String> = seen.members.keys().map(|id| seen.disk_name(*id)).collect();
    for (member, disk) in seen.members.values_mut().zip(disks) {
        if let Some(pod) = member
            .pod
            .as_ref()
            .filter(|_| has_disks && member.claim.is_none())
        {
            member.claim = unlisted_claim(cluster, &namespace, disk, pod).await;
            let own = member
                .claim
                .as_ref()
                .filter(|it| !it.is_deleted() && it.name == seen.name.claim(member.id));
            seen.disks.extend(own.map(|_| member.id));
        }
        if let (None, Some(workload)) = (&member.pod, &mut member.workload) {
            explain_workload(cluster, &namespace, workload).await;
            let labels = labels::server_selector(&seen.name, member.id);
            workload.unlabelled = lost_labels(cluster, &namespace, workload, &labels).await;
        }
        let unplaced = is_unscheduled(member, seen.now);
        if let Some(claim) = member.claim.as_mut().filter(|_| unplaced) {
            explain_claim(cluster, &namespace, claim).await;
        }
        explain_pod(cluster, &namespace, member, seen.now).await;
    }
    Box::pin(explain_references(cluster, seen)).await;
}

/// Records why a StatefulSet cannot create its pod. Only the latest event counts, and only once
/// the controller has observed the current template.
async fn explain_workload(cluster: &Cluster, namespace: &str, workload: &mut Workload) {
    if workload.revision.is_none() {
        return;
    }
    let about = ("StatefulSet", &*workload.name, &*workload.uid);
    let last = lists::last_event(&cluster.client, namespace, about, |_| true).await;
    workload.failed_create = last
        .filter(|event| event.reason.as_deref() == Some("FailedCreate"))
        .and_then(|event| event.message);
}

/// Whether the StatefulSet's pod exists but lacks some of these labels.
async fn lost_labels(
    cluster: &Cluster,
    namespace: &str,
    workload: &Workload,
    labels: &Labels,
) -> bool {
    let pods: Api<core::v1::Pod> = Api::namespaced(cluster.client.clone(), namespace);
    let named = format!("metadata.name={}-0", workload.name);
    let found = lists::list(&pods, &ListParams::default().fields(&named)).await;
    let found = found.unwrap_or_default();
    let has = |pod: &core::v1::Pod| {
        let current = pod.labels();
        labels
            .iter()
            .all(|(key, value)| current.get(key) == Some(value))
    };
    let stays = |pod: &core::v1::Pod| pod.metadata.deletion_timestamp.is_none();
    found.iter().filter(|it| stays(it)).any(|pod| !has(pod))
}

/// Looks up by name a claim that was not found by its labels. Returns a placeholder if it was
/// deleted under the pod, which keeps its volume between container restarts.
pub(super) async fn unlisted_claim(
    cluster: &Cluster,
    namespace: &str,
    name: String,
    pod: &Pod,
) -> Option<Claim> {
    let claims: Api<PersistentVolumeClaim> = Api::namespaced(cluster.client.clone(), namespace);
    let named = ListParams::default().fields(&format!("metadata.name={name}"));
    let found = lists::list(&claims, &named).await.ok()?;
    let deleted = (pod.phase == "Running" && !pod.deleting).then(|| Claim::deleted(name));
    found.first().map(object_facts::claim).or(deleted)
}

/// Records the latest warning about a pending claim. Any later event shows that a missing
/// StorageClass has since been created.
pub(crate) async fn explain_claim(cluster: &Cluster, namespace: &str, claim: &mut Claim) {
    if claim.phase != "Pending" {
        return;
    }
    let events = lists::events(
        &cluster.client,
        namespace,
        "PersistentVolumeClaim",
        &claim.name,
    );
    let mut events = events.await.unwrap_or_default();
    events.retain(|it| {
        it.involved_object
            .uid
            .as_ref()
            .is_none_or(|uid| *uid == claim.uid)
    });
    let newest = events.iter().map(lists::time_of).max().flatten();
    let is_current = |event: &Event| match &event.message {
        Some(text) if error_patterns::is_storage_class_missing(text) => {
            lists::time_of(event) == newest
        }
        _ => is_warning(event),
    };
    let last = events
        .into_iter()
        .filter(is_current)
        .max_by_key(lists::time_of);
    claim.reason = last.and_then(|event| event.message);
}

/// Returns the event message that reports a pending claim's StorageClass as missing. `None` if
/// there is none or the lookup fails.
pub(crate) async fn missing_storage_class(cluster: &Cluster, claim: &str) -> Option<String> {
    let found = cluster
        .api::<PersistentVolumeClaim>()
        .get(claim)
        .await
        .ok()?;
    let mut claim = object_facts::claim(&found);
    explain_claim(cluster, &cluster.namespace, &mut claim).await;
    claim
        .reason
        .filter(|it| error_patterns::is_storage_class_missing(it))
}

/// Returns an event message that explains why a container has not started: the error behind a
/// back-off, a mount failure, or a pull in progress.
pub(crate) async fn start_event(
    cluster: &Cluster,
    namespace: &str,
    pod: &Pod,
    now: i64,
) -> Option<String> {
    let about = ("Pod", &*pod.name, &*pod.uid);
    let own = pod.waiting.iter().map(|(_, message)| message);
    let mut messages = own.chain(pod.other.iter().map(|it| &it.what));
    if messages.any(|it| error_patterns::is_bare_back_off(it)) {
        let failed = |event: &Event| {
            let message = event.message.as_deref().unwrap_or_default();
            message.starts_with("Failed to pull image")
        };
        return lists::last_event(&cluster.client, namespace, about, failed)
            .await?
            .message;
    }
    if !pod.is_container_pending() || !pod.is_overdue(now) || pod.fails_to_pull() {
        return None;
    }
    let of_node = |it: &Event| it.reason.as_deref() != Some("FailedScheduling");
    let last = lists::last_event(&cluster.client, namespace, about, of_node).await?;
    let tells = is_warning(&last) || last.reason.as_deref() == Some("Pulling");
    last.message.filter(|_| tells)
}

/// Adds events and node trouble to a member's pod. The node is not checked while the pod is
/// still within its normal startup time.
pub(super) async fn explain_pod(cluster: &Cluster, namespace: &str, member: &mut Member, now: i64) {
    let silent = member.probe.failure_reason().is_some();
    let Some(pod) = &mut member.pod else {
        return;
    };
    if pod.unschedulable.is_some() && !pod.makes_room {
        pod.makes_room = is_adding_node(cluster, namespace, pod).await;
    }
    pod.event = Box::pin(start_event(cluster, namespace, pod, now)).await;
    let begins = !pod.has_started() && !pod.is_overdue(now);
    let mute = (silent || !pod.running) && !begins;
    if let Some(node) = pod.node.as_ref().filter(|_| mute) {
        let nodes: Api<Node> = Api::all(cluster.client.clone());
        let node = nodes.get(node).await.ok();
        pod.node_trouble = node.as_ref().and_then(object_facts::node_trouble);
    }
    if silent {
        Box::pin(add_store_exception(cluster, namespace, pod, now)).await;
    }
}

/// Returns the pod's latest event, if it is a warning that the pod status does not already
/// show.
pub(crate) async fn last_warning(cluster: &Cluster, pod: &Pod) -> Option<String> {
    let is_news = |it: &Event| {
        !matches!(
            it.reason.as_deref(),
            Some("Unhealthy" | "BackOff" | "FailedScheduling")
        )
    };
    let last = lists::last_event(
        &cluster.client,
        &cluster.namespace,
        ("Pod", &pod.name, &pod.uid),
        is_news,
    )
    .await
    .filter(|it| is_warning(it) && it.reason.as_deref() != Some("Failed"))?;
    Some(format!("event {}: {}", last.reason?, last.message?))
}

/// Returns the running pod with this IP, if it is the only one in the namespace and does not
/// use the host network.
pub(crate) async fn pod_at(cluster: &Cluster, address: IpAddr) -> Option<String> {
    let existing =
        ListParams::default().fields(&format!("status.podIP={address},status.phase=Running"));
    let [pod]: [core::v1::Pod; 1] = lists::list(&cluster.api(), &existing)
        .await
        .ok()?
        .try_into()
        .ok()?;
    pod.metadata
        .name
        .filter(|_| pod.spec.is_some_and(|it| it.host_network != Some(true)))
}

/// Whether the latest autoscaler event reports that a node is being added for the pod.
async fn is_adding_node(cluster: &Cluster, namespace: &str, pod: &Pod) -> bool {
    let of_scaling = |event: &Event| {
        let reason = event.reason.as_deref().unwrap_or_default();
        AUTOSCALER_REASONS.contains(&reason)
    };
    let about = ("Pod", &*pod.name, &*pod.uid);
    let said = lists::last_event(&cluster.client, namespace, about, of_scaling).await;
    said.is_some_and(|event| event.reason.as_deref() != Some("NotTriggerScaleUp"))
}

/// Whether the member's pod is still unscheduled after the grace period.
pub(crate) fn is_unscheduled(member: &Member, now: i64) -> bool {
    let pod = member.pod.as_ref().filter(|pod| pod.node.is_none());
    pod.is_some_and(|pod| {
        pod.created
            .is_none_or(|created| created + PROVISIONING_GRACE < now)
    })
}

fn is_warning(event: &Event) -> bool {
    event.type_.as_deref() == Some("Warning")
}
