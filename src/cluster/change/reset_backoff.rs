//! Makes controllers retry a failed server immediately. Their backoff otherwise grows to minutes,
//! during which the old failure is still reported.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use kube::api::DeleteParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::Preconditions;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::Member;
use crate::ensemble::intent::labels;

/// Deletes the pod of a server that is not running. If there is no pod, annotates the
/// StatefulSet to trigger its controller. A failure only delays the retry.
pub(crate) async fn retry(cluster: &Cluster, member: &Member) -> Result<(), Fault> {
    if let Some(pod) = &member.pod {
        let preconditions = Preconditions {
            uid: Some(pod.uid.clone()),
            resource_version: Some(pod.version.clone()),
        };
        let params = DeleteParams::default().preconditions(preconditions);
        cluster.api::<Pod>().delete(&pod.name, &params).await?;
    } else if let Some(workload) = &member.workload {
        let touched =
            json!({"metadata": {"annotations": {labels::RETRIED: cluster.now().to_string()}}});
        let params = PatchParams::default();
        cluster
            .api::<StatefulSet>()
            .patch(&workload.name, &params, &Patch::Merge(touched))
            .await?;
    }
    Ok(())
}
