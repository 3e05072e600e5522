//! Removes terminating pods from their Services. A server's own Service publishes pods that are not
//! ready, so Kubernetes keeps the endpoint until after the pod's network is gone, and connections
//! that arrive in between hang.
//!
//! Only a pod whose deletion was accepted is removed: an interrupted command never leaves a running
//! server out of its Services.

use crate::cluster::Fault;
use crate::cluster::change::pod_and_claim_deletion::remove_from_services;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::settings::pods::DEFAULT_SHUTDOWN_DELAY;
use crate::ensemble::settings::pods::SHUTDOWN_DELAY;
use crate::plan::step::Step;
use crate::text::Text;
use crate::text::text;

const RISK: &str = "a connection to a stopping server can hang until the client's timeout";

/// Removes the pods that a step has just deleted. Returns a warning where the user can do something about a failure. Other
/// failures are ignored: usually the pod is gone already, and the change is safe without this.
pub(crate) async fn remove(context: &Context<'_>, seen: &Observed, step: &Step) -> Option<Text> {
    let pods = deleted_pods(seen, step);
    if pods.is_empty() {
        return None;
    }
    if seen.ensemble()?.shutdown_delay_seconds.is_none() {
        let name = &seen.name;
        let update = seen.advice(&SHUTDOWN_DELAY.set(format!("{DEFAULT_SHUTDOWN_DELAY}s")));
        return Some(text!(
            "{RISK}, because ensemble {name} has no shutdown delay; to add one with a rolling restart: {}",
            update
        ));
    }
    for pod in pods {
        match remove_from_services(context.cluster, pod).await {
            Err(Fault::Forbidden(denied)) if denied.right.is_named() => {
                return Some(text!(
                    "{RISK}, because its pod cannot be removed from its Services; this right is missing: patch pods"
                ));
            }
            Err(fault) => tracing::debug!("pod {} stays in its Services: {fault}", pod.name),
            Ok(()) => {}
        }
    }
    None
}

/// The pods that are terminating, or are about to, once this step is done.
fn deleted_pods<'a>(seen: &'a Observed, step: &Step) -> Vec<&'a Pod> {
    let pod = |id: &ServerId| seen.members.get(id)?.pod.as_ref();
    match step {
        Step::Restart { server, .. }
        | Step::Empty {
            server,
            force: false,
        } => pod(server).into_iter().collect(),
        Step::Stop { servers } => servers.iter().filter_map(pod).collect(),
        _ => Vec::new(),
    }
}
