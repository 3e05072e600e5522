//! Checks what the kubelet and the scheduler would say of the pods that replace serving ones.
//! It refuses a contradictory security context, and a pod or claim that the cluster no longer
//! suits. It also finds a pod that fits no node.

use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::PersistentVolume;
use k8s_openapi::api::core::v1::Pod;

use crate::cluster::Fault;
use crate::cluster::change::admission_dry_run;
use crate::cluster::observe::node_candidates::add_offers;
use crate::cluster::observe::placement::all_nodes;
use crate::cluster::observe::placement::bound_volumes;
use crate::cluster::observe::placement::first_nodes;
use crate::engine::Context;
use crate::engine::incident_hints::with_step;
use crate::engine::pod_references;
use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::object_fields::label;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::obstacles::before_new_disk;
use crate::plan::incident::obstacles::before_new_pod;
use crate::plan::scheduling;
use crate::plan::scheduling::has_same_placement;
use crate::text::text;

/// The pod that a serving server gets when it is stopped.
pub(super) struct NextPod {
    pub(super) id: ServerId,
    pub(super) pod: Pod,
    /// The pod that its StatefulSet would create without the change.
    pub(super) unchanged: Pod,
    pub(super) keeps_disk: bool,
}

/// Refuses pods that the kubelet would not start. Returns the warnings about skipped checks.
pub(super) async fn require_startable(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    pods: &[NextPod],
) -> Result<Vec<String>, Error> {
    require_all_consistent(context, seen, desired, pods).await?;
    let pods: Vec<&Pod> = pods.iter().map(|it| &it.pod).collect();
    pod_references::check(context, seen.ensemble(), desired, &pods).await
}

/// Like `require_consistent`, for the pods with whose security context no server serves yet.
pub(super) async fn require_all_consistent(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    pods: &[NextPod],
) -> Result<(), Error> {
    for next in pods {
        let serves_with_it = root_container(&next.unchanged) == root_container(&next.pod)
            && !seen
                .members
                .get(&next.id)
                .is_some_and(Member::has_outdated_pod);
        if !serves_with_it {
            require_consistent(context, desired, &next.pod).await?;
        }
    }
    Ok(())
}

/// Refuses a security context that contradicts itself, unless admission corrects it.
pub(crate) async fn require_consistent(
    context: &Context<'_>,
    ensemble: &Ensemble,
    pod: &Pod,
) -> Result<(), Error> {
    let Some(name) = root_container(pod) else {
        return Ok(());
    };
    let admitted = admission_dry_run::admission(context.cluster, pod)
        .await
        .into_result();
    if admitted.is_ok_and(|it| root_container(&it).is_none()) {
        return Ok(());
    }
    let why = format!("container {name} has runAsUser: 0, which runAsNonRoot: true forbids");
    Err(pod_references::refusal(ensemble, &why).hint(text!(
        "update the ensemble with a {} that sets runAsNonRoot: false, or another user, \
         in the securityContext of that container",
        POD_TEMPLATE
    )))
}

/// Finds a container that must and must not run as root. The API server rejects the other
/// contradictions of a security context, but leaves this one to the kubelet.
fn root_container(pod: &Pod) -> Option<&str> {
    let spec = pod.spec.as_ref()?;
    let shared = spec.security_context.clone().unwrap_or_default();
    let mut containers = spec
        .init_containers
        .iter()
        .flatten()
        .chain(&spec.containers);
    let found = containers.find(|container| {
        let own = container.security_context.clone().unwrap_or_default();
        own.run_as_user.or(shared.run_as_user) == Some(0)
            && own.run_as_non_root.or(shared.run_as_non_root) == Some(true)
    });
    found.map(|it| it.name.as_str())
}

/// Refuses to delete a claim if its successor is known to get no volume, or its pod no node.
pub(crate) async fn require_new_disk(context: &Context<'_>, seen: &Observed) -> Result<(), Error> {
    let mut seen = Box::new(seen.clone());
    Box::pin(add_offers(context.cluster, &mut seen)).await;
    before_new_disk(&seen).map_or(Ok(()), |it| Err(refusal(it)))
}

/// Refuses to stop a server if the cluster has ceased to suit a part of its pod that the change
/// keeps. An autoscaler may still add a node for a new demand.
pub(super) async fn require_suitable_node(
    context: &Context<'_>,
    seen: &Observed,
    pods: &[NextPod],
) -> Result<(), Error> {
    let mut seen = Box::new(seen.clone());
    Box::pin(add_offers(context.cluster, &mut seen)).await;
    let volumes = bound_volumes(context.cluster, &seen)
        .await
        .unwrap_or_default();
    let obstacle = pods.iter().find_map(|next| {
        let volume = volumes.iter().find(|it| it.0 == next.id && next.keeps_disk);
        let nodes = seen.inspection.nodes.known()?.iter();
        let near = nodes.filter(|node| volume.is_none_or(|it| scheduling::can_mount(&it.1, node)));
        before_new_pod(&seen, near).filter(|_| has_same_placement(&next.pod, &next.unchanged))
    });
    obstacle.map_or(Ok(()), |it| Err(refusal(it)))
}

fn refusal(step: NextStep) -> Error {
    let text = "nothing was changed, because a server that stops would stay down";
    with_step(Error::new(Kind::Refused, text), Some(step))
}

/// Describes the first pod that no present node could run, even without other workloads.
pub(super) async fn find_unschedulable(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    pods: &[NextPod],
) -> Result<Option<String>, Fault> {
    let cluster = context.cluster;
    let (mut nodes, mut is_complete) = first_nodes(cluster).await?;
    if nodes.is_empty() {
        return Ok(None);
    }
    let volumes = bound_volumes(cluster, seen).await.unwrap_or_default();
    for next in pods {
        let volume = volumes
            .iter()
            .find(|it| it.0 == next.id && next.keeps_disk)
            .map(|it| &it.1);
        let judge =
            |pod: &Pod, nodes: &[Node]| obstacles(seen, desired, next.id, pod, volume, nodes);
        if judge(&next.pod, &nodes).is_none() {
            continue;
        }
        if !is_complete {
            (nodes, is_complete) = (all_nodes(cluster).await?, true);
        }
        // Admission may add tolerations or lower the requests.
        let admitted = admission_dry_run::admission(cluster, &next.pod)
            .await
            .into_result();
        if let Some(why) = judge(admitted.as_deref().unwrap_or(&next.pod), &nodes) {
            return Ok(Some(format!(
                "the new pod of server {} fits no present node, so the server would stay down until \
                 one is added: each node {why}",
                next.id
            )));
        }
    }
    Ok(None)
}

/// Returns why the nodes cannot run the pod of a server, or `None` if one can.
fn obstacles(
    seen: &Observed,
    desired: &Ensemble,
    id: ServerId,
    pod: &Pod,
    volume: Option<&PersistentVolume>,
    nodes: &[Node],
) -> Option<String> {
    let (spec, key) = (
        pod.spec.as_ref()?,
        desired.placement.required_topology_key(),
    );
    let domain = |node: &Node| label(&node.metadata, key?).map(str::to_owned);
    let others = seen
        .members
        .values()
        .filter(|it| it.id != id && desired.roles().contains_key(&it.id));
    let taken: Vec<String> = others
        .filter_map(|other| {
            nodes
                .iter()
                .find(|it| it.metadata.name.as_deref() == other.node())
        })
        .filter_map(domain)
        .collect();
    let obstacle = |node: &Node| {
        if volume.is_some_and(|it| !scheduling::can_mount(it, node)) {
            Some("cannot mount its volume")
        } else if domain(node).is_some_and(|it| taken.contains(&it)) {
            Some("is ruled out by its anti-affinity")
        } else {
            scheduling::obstacle(spec, node)
        }
    };
    let mut reasons: Vec<&str> = nodes.iter().map(obstacle).collect::<Option<_>>()?;
    reasons.sort_unstable();
    reasons.dedup();
    Some(reasons.join(" or "))
}
