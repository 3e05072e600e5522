//! The claim and the pods that try a new disk or image before a server needs it. None has the
//! ensemble's labels, so no command takes them for a server's.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::manifest::predicted_pod_and_claim;
use crate::manifest::restore_pods_and_claims::empty_claim;
use crate::manifest::restore_pods_and_claims::helper_pod;

/// Builds a claim like a server's, or returns `None` for ephemeral storage.
pub(crate) fn claim(ensemble: &Ensemble) -> Option<PersistentVolumeClaim> {
    let mut claim = empty_claim(ensemble)?;
    let own = [(labels::MANAGED_BY.to_owned(), labels::MANAGER.to_owned())];
    claim.metadata = labels::tracked_metadata(ensemble, ensemble.name.disk_trial(), own.into());
    Some(claim)
}

/// Builds a pod with a server's user, node constraints and resources, which writes a file and exits.
pub(crate) fn pod(ensemble: &Ensemble) -> Option<Pod> {
    let name = ensemble.name.disk_trial();
    let script = "echo trial >/data/trial && rm /data/trial";
    let mut pod = helper_pod(ensemble, ServerId::any(1), script, &[])?;
    pod.metadata.name = Some(name.clone());
    *pod.spec.as_mut()?.volumes.as_mut()?.first_mut()? = predicted_pod_and_claim::volume(name);
    Some(pod)
}

/// Returns the pod with so few resources that it fits beside the servers.
pub(crate) fn shrunk(mut pod: Pod) -> Pod {
    let containers = pod.spec.iter_mut().flat_map(|it| &mut it.containers);
    for resources in containers.filter_map(|it| it.resources.as_mut()) {
        let lists = [&mut resources.requests, &mut resources.limits];
        for (resource, amount) in lists.into_iter().flatten().flatten() {
            match resource.as_str() {
                "cpu" => *amount = Quantity("50m".to_owned()),
                "memory" => *amount = Quantity("64Mi".to_owned()),
                _ => {}
            }
        }
    }
    pod
}

/// Returns a pod without a disk, which succeeds if the image has the commands that start a server.
pub(crate) fn image_pod(ensemble: &Ensemble, node: Option<&str>) -> Option<Pod> {
    let script = "command -v zkServer.sh || { echo 'it has no zkServer.sh in its PATH'; exit 1; }";
    let mut pod = helper_pod(ensemble, ServerId::any(1), script, &[])?;
    let spec = pod.spec.as_mut()?;
    spec.node_name = node.map(str::to_owned);
    // It must not preempt another pod.
    spec.priority_class_name = None;
    spec.volumes = None;
    spec.init_containers = None;
    spec.containers.first_mut()?.volume_mounts = None;
    Some(pod)
}
